package dev.rondo.etcd.benchmarks.shortfaults;

import dev.rondo.etcd.testing.dns.DnsServer;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.program.OutsideProgram;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The loopback network inside {@code benchmarks/failover/sandbox}, whose firewall drops packets
 * between clients and members. Packets between members are not affected.
 *
 * <p>The rules drop packets on arrival. The sender therefore gets no error, and TCP retransmits as
 * it does after a loss on the wire.
 */
final class SandboxNetwork {
  private SandboxNetwork() {}

  /**
   * Brings the network up.
   *
   * @throws IllegalStateException outside the sandbox, where the rules would affect the machine
   */
  static SandboxNetwork open() throws IOException {
    Path namespace = Path.of("/proc/self/ns/net");
    String sandbox = System.getenv("RONDO_SANDBOX");
    if (sandbox == null || !sandbox.equals(Files.readSymbolicLink(namespace).toString())) {
      throw new IllegalStateException(
          "this benchmark changes firewall rules, so start it with benchmarks/run short-faults");
    }
    OutsideProgram.IP.run("link", "set", "lo", "up");
    return new SandboxNetwork();
  }

  /** Drops all packets between the clients and these members, until {@link #heal}. */
  void cut(List<EtcdMember> members) {
    drop(members, "");
  }

  /** Drops this share of the packets in each direction at random, until {@link #heal}. */
  void lose(List<EtcdMember> members, double share) {
    drop(members, " --match statistic --mode random --probability " + share);
  }

  /** Uses one command, so that the fault begins for all members at once. */
  private void drop(List<EtcdMember> members, String condition) {
    List<String> ports = members.stream().map(member -> Integer.toString(port(member))).toList();
    iptables(
        "--append INPUT --protocol tcp --match multiport --ports %s%s --jump DROP"
            .formatted(String.join(",", ports), condition));
  }

  void heal() {
    iptables("--flush INPUT");
  }

  /** Sends the queries of the system's resolver to {@code server}. */
  void resolveWith(DnsServer server) {
    iptables("--table nat --flush OUTPUT");
    iptables(
        "--table nat --append OUTPUT --protocol udp --dport 53 --jump DNAT --to-destination :"
            + server.address().getPort());
  }

  static int port(EtcdMember member) {
    return URI.create(member.endpoint()).getPort();
  }

  private static void iptables(String arguments) {
    OutsideProgram.IPTABLES.run(("--wait " + arguments).split(" ", -1));
  }
}
