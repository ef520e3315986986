package dev.rondo.etcd.testing.front;

import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.program.OutsideProgram;
import java.util.List;
import java.util.function.Consumer;

/**
 * An HAProxy. By default it passes each TCP connection to a random member, and has no health
 * checks.
 */
public final class Haproxy implements Front {
  private final FrontProcess process;

  private Haproxy(FrontProcess process) {
    this.process = process;
  }

  /** Starts an HAProxy with the default options, and returns once it listens. */
  public static Haproxy start(EtcdCluster cluster) {
    return start(cluster, options -> {});
  }

  /** Starts an HAProxy, and returns once it listens. */
  public static Haproxy start(EtcdCluster cluster, Consumer<HaproxyOptions> configure) {
    return start(cluster, FrontProcess.authorities(cluster), configure);
  }

  static Haproxy start(
      EtcdCluster cluster, List<String> authorities, Consumer<HaproxyOptions> configure) {
    String program = OutsideProgram.HAPROXY.require();
    var options = new HaproxyOptions();
    configure.accept(options);
    var process = new FrontProcess("haproxy", cluster);
    String config = options.config(process, authorities);
    process.start(List.of(program, "-db", "-f", process.configure(config)));
    return new Haproxy(process);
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
