package dev.rondo.etcd.testing.front;

import dev.rondo.etcd.testing.CertificateFiles;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.program.OutsideProgram;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * An nginx that passes each gRPC call to the next member in turn. With TLS, it ends the client's
 * session and opens its own to the member.
 */
public final class Nginx implements Front {
  private final FrontProcess process;

  private Nginx(FrontProcess process) {
    this.process = process;
  }

  /** Starts an nginx that never passes a call to a second member, as the manual advises. */
  public static Nginx start(EtcdCluster cluster) {
    return start(cluster, "off");
  }

  /**
   * Starts an nginx, and returns once it listens.
   *
   * @param nextUpstream the value of {@code grpc_next_upstream}: when it tries another member
   * @param serverParameters for each member, such as {@code fail_timeout=1s}
   */
  public static Nginx start(EtcdCluster cluster, String nextUpstream, String... serverParameters) {
    return launch(cluster, nextUpstream, upstream(cluster, serverParameters), "");
  }

  /**
   * As {@link #start(EtcdCluster, String, String...)}, but nginx reuses its connections to the
   * members. By default it opens one for each call.
   */
  public static Nginx startWithKeepAlive(
      EtcdCluster cluster, String nextUpstream, String... serverParameters) {
    return launch(
        cluster, nextUpstream, upstream(cluster, serverParameters) + " keepalive 64;", "");
  }

  /** Starts an nginx that sends a KV call once more if its connection to a member breaks. */
  public static Nginx startRetrying(EtcdCluster cluster) {
    String members = upstream(cluster, "max_fails=0");
    // nginx makes one try for each entry, but only if it has buffered the request, as for a mirror.
    return launch(
        cluster,
        "error non_idempotent",
        members + members,
        "location = /none { return 204; } location /etcdserverpb.KV/ { mirror /none; PASS }");
  }

  /**
   * Starts an nginx that answers each transaction with these directives, such as {@code return
   * 404;}.
   */
  public static Nginx startBlockingTransactions(EtcdCluster cluster, String directives) {
    String location = "location = /etcdserverpb.KV/Txn { %s }".formatted(directives);
    return launch(cluster, "off", upstream(cluster), location);
  }

  private static Nginx launch(
      EtcdCluster cluster, String nextUpstream, String upstream, String locations) {
    String program = OutsideProgram.NGINX.require();
    var process = new FrontProcess("nginx", cluster);
    String config = config(cluster, process.authority(), nextUpstream, upstream, locations);
    process.start(
        List.of(program, "-p", process.folder(), "-e", "stderr", "-c", process.configure(config)));
    return new Nginx(process);
  }

  private static String upstream(EtcdCluster cluster, String... serverParameters) {
    return FrontProcess.authorities(cluster).stream()
        .map(member -> "server %s %s;".formatted(member, String.join(" ", serverParameters)))
        .collect(Collectors.joining(" "));
  }

  private static String config(
      EtcdCluster cluster,
      String authority,
      String nextUpstream,
      String upstream,
      String locations) {
    Optional<CertificateFiles> own = cluster.certificates().map(all -> all.member(0));
    String tls =
        own.map(
                files ->
                    "ssl_certificate %s; ssl_certificate_key %s;"
                        .formatted(files.certificate(), files.key()))
            .orElse("");
    String pass =
        "grpc_pass %s://etcd; grpc_next_upstream %s;"
            .formatted(own.isPresent() ? "grpcs" : "grpc", nextUpstream);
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
            listen %s http2 %s;
            %s
            location / { %s }
            %s
          }
        }
        """
        .formatted(
            upstream,
            authority,
            own.isPresent() ? "ssl" : "",
            tls,
            pass,
            locations.replace("PASS", pass));
  }

  @Override
  public String endpoint() {
    return process.endpoint();
  }

  @Override
  public void close() {
    process.close();
  }

  @Override
  public String toString() {
    return process.toString();
  }
}
