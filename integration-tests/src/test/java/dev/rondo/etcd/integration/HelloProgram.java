package dev.rondo.etcd.integration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.CertificateFiles;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdClusterBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A user's first program, saved in a folder as Getting started says, with a server that is new. */
public final class HelloProgram implements AutoCloseable {
  public static final String SOURCE = "src/main/java/Hello.java";
  public static final String OUTPUT = "order 17 is paid";

  private static final String ADDRESS = "localhost:2379";

  private final Certificates certificates = Certificates.create();
  private final EtcdCluster server;

  /**
   * @param code as it stands on a page; the server uses TLS if the code does
   */
  public HelloProgram(String code, Path folder) throws IOException {
    assertThat(code).containsOnlyOnce(ADDRESS);
    EtcdClusterBuilder builder = EtcdBackend.companion().cluster();
    if (code.contains("https://")) {
      CertificateFiles client = certificates.client();
      Files.copy(certificates.ca(), folder.resolve("ca.pem"));
      Files.copy(client.certificate(), folder.resolve("client.pem"));
      Files.copy(client.key(), folder.resolve("client-key.pem"));
      builder.tls(certificates).clientAuth();
    }
    Path source = folder.resolve(SOURCE);
    Files.createDirectories(source.getParent());
    server = builder.start();
    Files.writeString(
        source, code.replace(ADDRESS, server.endpoints().get(0).replaceFirst(".*//", "")));
  }

  @Override
  public void close() {
    try (certificates) {
      server.close();
    }
  }
}
