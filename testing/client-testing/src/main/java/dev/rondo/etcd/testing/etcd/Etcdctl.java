package dev.rondo.etcd.testing.etcd;

import dev.rondo.etcd.testing.Command;
import dev.rondo.etcd.testing.CommandResult;
import dev.rondo.etcd.testing.MissingPrerequisite;
import dev.rondo.etcd.testing.program.OutsideProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** etcd's command line client, as a local program. */
public record Etcdctl(Path program) {
  /**
   * Returns the {@code etcdctl} on the PATH.
   *
   * @throws MissingPrerequisite if there is none
   */
  public static Etcdctl onPath() {
    return new Etcdctl(Path.of(OutsideProgram.ETCDCTL.require()));
  }

  /** Returns the {@code etcdctl} in the directory of an etcd, or else the one on the PATH. */
  static Etcdctl beside(Path etcd) {
    var sibling = etcd.resolveSibling("etcdctl");
    return Files.isExecutable(sibling) ? new Etcdctl(sibling) : onPath();
  }

  /**
   * Runs a command and returns its output.
   *
   * @throws IllegalStateException if the command fails, with its error output
   */
  public String run(List<String> arguments) {
    return Command.run(command(arguments));
  }

  /**
   * Runs a command with {@code input}, such as a transaction, as its standard input, and returns
   * its result.
   */
  public CommandResult end(List<String> arguments, String input) {
    return Command.end(command(arguments), input);
  }

  /**
   * Runs a command until it has printed this many lines, and returns them. For watches, which do
   * not end by themselves.
   *
   * @throws IllegalStateException if the command prints fewer lines
   */
  public List<String> firstLines(List<String> arguments, int count) {
    return Command.firstLines(command(arguments), count);
  }

  private List<String> command(List<String> arguments) {
    return Stream.concat(Stream.of(program.toString()), arguments.stream()).toList();
  }

  /**
   * Returns the program that reads snapshots: this one, or since 3.6 the {@code etcdutl} in the
   * same directory.
   */
  Etcdctl forSnapshots(EtcdVersion version) {
    return version.isAtLeast(3, 6) ? new Etcdctl(program().resolveSibling("etcdutl")) : this;
  }
}
