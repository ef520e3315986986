package dev.rondo.etcd.testing.front;

import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.program.OutsideProgram;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * An {@code etcd gateway}, which passes each connection to the next member in turn. It leaves out a
 * member that has refused a connection, by default for up to a minute.
 */
public final class EtcdGateway implements Front {
  private final FrontProcess process;

  private EtcdGateway(FrontProcess process) {
    this.process = process;
  }

  /**
   * Starts a gateway from the executable of the members, or else from the installed etcd. Returns
   * once it listens.
   *
   * @param flags additional flags, such as {@code --retry-delay=1s}
   */
  public static EtcdGateway start(EtcdCluster cluster, String... flags) {
    String program =
        cluster.executable().map(Path::toString).orElseGet(OutsideProgram.ETCD::require);
    var process = new FrontProcess("etcd-gateway", cluster);
    var command = new ArrayList<>(List.of(program, "gateway", "start"));
    command.add("--listen-addr=" + process.authority());
    command.add("--endpoints=" + String.join(",", FrontProcess.authorities(cluster)));
    command.addAll(List.of(flags));
    process.start(command);
    return new EtcdGateway(process);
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
