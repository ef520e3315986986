package dev.rondo.etcd.companion.program;

import dev.rondo.etcd.companion.CompanionClusterBuilder;
import dev.rondo.etcd.companion.CompanionTls;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The flags for TLS between clients and members. */
final class TlsFlags {
  @Option(
      names = "--cert-file",
      paramLabel = "FILE",
      description = "Serve https with this certificate (PEM).")
  private String certificate = "";

  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description = "The certificate's private key (PEM, unencrypted).")
  private String key = "";

  @Option(
      names = "--trusted-ca-file",
      paramLabel = "FILE",
      description = "Require client certificates that these authorities have signed.")
  private String clientCa = "";

  @Option(names = "--client-cert-auth", description = "Refuse to start without --trusted-ca-file.")
  private boolean requiresClientCa;

  boolean isEnabled() {
    return !certificate.isEmpty();
  }

  void configure(CompanionClusterBuilder cluster, Findings findings) {
    if (isEnabled() && key.isEmpty()) {
      findings.refuse("--cert-file needs --key-file");
    }
    if (!isEnabled() && !key.isEmpty()) {
      findings.refuse("--key-file needs --cert-file");
    }
    if (!isEnabled() && !clientCa.isEmpty()) {
      findings.refuse("--trusted-ca-file needs --cert-file");
    }
    if (requiresClientCa && clientCa.isEmpty()) {
      findings.refuse("--client-cert-auth needs --trusted-ca-file");
    }
    if (isEnabled() && !key.isEmpty()) {
      var tls = CompanionTls.builder();
      findings.check(() -> tls.identity(Path.of(certificate), Path.of(key)));
      if (!clientCa.isEmpty()) {
        findings.check(() -> tls.clientCa(Path.of(clientCa)));
      }
      cluster.tls(tls.build());
    }
  }

  /** Returns the flags that etcdctl needs, with placeholders for the client's files. */
  String forEtcdctl() {
    return (isEnabled() ? " --cacert=CA_FILE" : "")
        + (clientCa.isEmpty() ? "" : " --cert=CERT_FILE --key=KEY_FILE");
  }
}
