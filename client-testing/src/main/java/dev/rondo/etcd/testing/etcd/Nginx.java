package dev.rondo.etcd.testing.etcd;

import dev.rondo.etcd.testing.MissingPrerequisite;
import dev.rondo.etcd.testing.Ports;
import dev.rondo.etcd.testing.ShutdownHook;
import dev.rondo.etcd.testing.TemporaryFolder;
import dev.rondo.etcd.testing.program.OutsideProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** An nginx that spreads gRPC calls over the members of a cluster. It uses no TLS. */
public final class Nginx implements AutoCloseable {

  private final int port;
  private final TemporaryFolder folder;
  private final EtcdProcess process;

  private Nginx(Path program, EtcdCluster cluster, String nextUpstream) {
    port = Ports.take();
    folder = TemporaryFolder.create("nginx");
    Path config = folder.path().resolve("nginx.conf");
    try {
      Files.writeString(config, config(cluster, nextUpstream));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write " + config, e);
    }
    process =
        new EtcdProcess(
            "nginx",
            List.of(
                program.toString(),
                "-p",
                folder.path().toString(),
                "-e",
                "stderr",
                "-c",
                config.toString()),
            folder.path().resolve("nginx.log"),
            new PeerPort(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)));
    ShutdownHook.close(this);
  }

  /**
   * Starts an nginx, and returns once it listens.
   *
   * @param nextUpstream the value of {@code grpc_next_upstream}: when it tries another member
   * @throws MissingPrerequisite if none is installed
   */
  public static Nginx start(EtcdCluster cluster, String nextUpstream) {
    Path program = Path.of(OutsideProgram.NGINX.require());
    Nginx nginx = new Nginx(program, cluster, nextUpstream);
    nginx.process.start();
    return nginx;
  }

  private String config(EtcdCluster cluster, String nextUpstream) {
    String servers =
        cluster.endpoints().stream()
            .map(endpoint -> "server " + URI.create(endpoint).getAuthority() + ";")
            .collect(Collectors.joining(" "));
    return """
        daemon off;
        master_process off;
        pid nginx.pid;
        events { worker_connections 1000; }
        http {
          access_log off;
          client_body_temp_path body; proxy_temp_path proxy; fastcgi_temp_path fastcgi;
          scgi_temp_path scgi; uwsgi_temp_path uwsgi;
          upstream etcd { %s }
          server {
            listen 127.0.0.1:%d http2;
            location / { grpc_pass grpc://etcd; grpc_next_upstream %s; }
          }
        }
        """
        .formatted(servers, port, nextUpstream);
  }

  /** Returns the URL for clients. */
  public String endpoint() {
    return "http://127.0.0.1:" + port;
  }

  @Override
  public void close() {
    process.close();
    Ports.release(port);
    folder.close();
    ShutdownHook.forget(this);
  }
}
