package dev.rondo.etcd.integration;

import static java.util.stream.Collectors.toSet;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.testing.MissingPrerequisite;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Looks at the sockets of other processes, as Linux lists them in {@code /proc}. */
public final class OpenSockets {
  private static final Path PROC = Path.of("/proc");
  private static final int REMOTE_ADDRESS = 2;
  private static final int INODE = 9;

  private OpenSockets() {}

  /**
   * Kills members, and returns when the clients have noticed and closed their sockets. A write that
   * is sent before that fails on any client.
   */
  public static void killAndAwaitClosed(List<EtcdMember> members, List<Process> clients) {
    // Listed first: a socket that is reset leaves the table while its owner still has it open.
    Set<String> doomed = connectedTo(members);
    members.forEach(EtcdMember::kill);
    await("the clients close their sockets to " + members)
        .atMost(Duration.ofMinutes(1))
        .until(() -> clients.stream().allMatch(one -> Collections.disjoint(of(one), doomed)));
  }

  private static Set<String> connectedTo(List<EtcdMember> members) {
    Set<Integer> ports =
        members.stream().map(member -> URI.create(member.endpoint()).getPort()).collect(toSet());
    return table().stream()
        .map(line -> line.strip().split(" +", -1))
        .filter(columns -> ports.contains(port(columns[REMOTE_ADDRESS])))
        .map(columns -> "socket:[" + columns[INODE] + "]")
        .collect(toSet());
  }

  private static int port(String address) {
    return Integer.parseInt(address.substring(address.indexOf(':') + 1), 16);
  }

  /** Returns a line for each TCP socket of the machine. */
  private static List<String> table() {
    if (!Files.exists(PROC.resolve("net/tcp"))) {
      throw new MissingPrerequisite("Linux");
    }
    List<String> table = new ArrayList<>();
    for (String file : List.of("net/tcp", "net/tcp6")) {
      try (Stream<String> lines = Files.lines(PROC.resolve(file))) {
        lines.skip(1).forEach(table::add);
      } catch (NoSuchFileException e) {
        // a machine without IPv6
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return table;
  }

  /** Returns what the file descriptors of a process refer to. */
  private static Set<String> of(Process process) {
    Set<String> open = new HashSet<>();
    try (var descriptors = Files.newDirectoryStream(PROC.resolve(process.pid() + "/fd"))) {
      for (Path descriptor : descriptors) {
        try {
          open.add(Files.readSymbolicLink(descriptor).toString());
        } catch (NoSuchFileException e) {
          // closed just now
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return open;
  }
}
