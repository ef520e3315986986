package dev.rondo.etcd.testing.etcd;

import static dev.rondo.etcd.testing.program.OutsideProgram.IP;
import static dev.rondo.etcd.testing.program.OutsideProgram.IPTABLES;

import dev.rondo.etcd.testing.Closing;
import dev.rondo.etcd.testing.Command;
import dev.rondo.etcd.testing.MissingPrerequisite;
import dev.rondo.etcd.testing.TcpProxy;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A private network on this machine with one network namespace per member.
 *
 * <p>In each namespace, a rule redirects connections to the peer port of another member to a {@link
 * TcpProxy} in this JVM, which forwards them. There is one proxy for each ordered pair of members.
 */
final class PeerNetwork implements AutoCloseable {
  private static final int CLIENT_PORT = 2379;
  private static final int PEER_PORT = 2380;
  private static final int ATTEMPTS = 20;

  private record Pair(MemberAddress from, MemberAddress to) {}

  private final String subnet; // the first three bytes of its addresses
  private final String tag; // part of all names; unique for each network

  // all guarded by this
  private final List<MemberAddress> addresses = new ArrayList<>();
  private final Map<Pair, TcpProxy> proxies = new HashMap<>();

  private PeerNetwork(int number) {
    this.subnet = "10." + (number >> 8) + "." + (number & 0xff);
    this.tag = String.format(Locale.ROOT, "rondo%04x", number);
  }

  static PeerNetwork create() {
    requirePrivileges();
    for (int attempt = 1; ; attempt++) {
      var network = new PeerNetwork(ThreadLocalRandom.current().nextInt(0x0100, 0xff00));
      try {
        network.open();
        return network;
      } catch (IllegalStateException e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private static void requirePrivileges() {
    MissingPrerequisite.assumeRootOnLinux();
    IP.require();
    IPTABLES.require();
  }

  private void open() {
    if (overlapsAnother()) {
      throw new IllegalStateException(subnet + ".0/24 is in use");
    }
    // Only one of two networks with the same number can create this device.
    IP.run("link", "add", tag, "type", "bridge");
    try {
      IP.run("address", "add", gateway() + "/24", "dev", tag);
      IP.run("link", "set", tag, "up");
    } catch (IllegalStateException e) {
      close();
      throw e;
    }
  }

  private boolean overlapsAnother() {
    try {
      return NetworkInterface.networkInterfaces()
          .flatMap(device -> device.getInterfaceAddresses().stream())
          .anyMatch(this::overlaps);
    } catch (SocketException e) {
      throw new IllegalStateException("cannot list the addresses of this machine", e);
    }
  }

  private boolean overlaps(InterfaceAddress used) {
    var numbers = used.getAddress().getAddress();
    if (numbers.length != 4 || numbers[0] != 10) {
      return false;
    }
    int shared = Math.min(24, used.getNetworkPrefixLength());
    return (asNumber(numbers) ^ subnetNumber()) >>> (32 - shared) == 0;
  }

  private int subnetNumber() {
    var parts = subnet.split("\\.", -1);
    return asNumber(
        new byte[] {
          (byte) Integer.parseInt(parts[0]),
          (byte) Integer.parseInt(parts[1]),
          (byte) Integer.parseInt(parts[2]),
          0
        });
  }

  private static int asNumber(byte[] address) {
    return ByteBuffer.wrap(address).getInt();
  }

  private String gateway() {
    return subnet + ".1";
  }

  /** Creates a namespace for another member, and links it to the existing ones. */
  synchronized MemberAddress newAddress() {
    int index = addresses.size();
    var namespace = tag + "-m" + index;
    var device = device(index);
    var address = subnet + "." + (index + 2);
    var seat = new MemberAddress(address, CLIENT_PORT, PEER_PORT, Optional.of(namespace));
    IP.run("netns", "add", namespace);
    addresses.add(seat);
    IP.run("link", "add", device, "type", "veth", "peer", "name", "eth0", "netns", namespace);
    IP.run("link", "set", device, "master", tag, "up");
    IP.run("-n", namespace, "address", "add", address + "/24", "dev", "eth0");
    IP.run("-n", namespace, "link", "set", "eth0", "up");
    IP.run("-n", namespace, "link", "set", "lo", "up");
    for (var other : addresses.subList(0, index)) {
      join(seat, other);
      join(other, seat);
    }
    return seat;
  }

  private void join(MemberAddress from, MemberAddress to) {
    var bridge = TcpProxy.between(gateway(), to.host(), to.peerPort());
    proxies.put(new Pair(from, to), bridge);
    var command =
        new ArrayList<>(List.of(IP.require(), "netns", "exec", from.namespace().orElseThrow()));
    command.addAll(List.of(IPTABLES.require(), "--wait", "--table", "nat", "--append", "OUTPUT"));
    command.addAll(List.of("--protocol", "tcp", "--destination", to.host()));
    command.addAll(List.of("--dport", Integer.toString(to.peerPort())));
    command.addAll(List.of("--jump", "DNAT", "--to-destination", bridge.authority()));
    Command.run(command);
  }

  synchronized PeerLink link(MemberAddress from, MemberAddress to) {
    var opened = proxies.get(new Pair(from, to));
    var answered = proxies.get(new Pair(to, from));
    if (opened == null || answered == null) {
      throw new IllegalArgumentException("no link between " + from + " and " + to);
    }
    return new ProxiedPeerLink(opened, answered);
  }

  @Override
  public synchronized void close() {
    var closings = new ArrayList<Runnable>();
    proxies.values().forEach(bridge -> closings.add(bridge::close));
    // A namespace also deletes its devices, but with a delay.
    for (int i = 0; i < addresses.size(); i++) {
      var device = device(i);
      var namespace = addresses.get(i).namespace().orElseThrow();
      closings.add(() -> IP.run("link", "delete", device));
      closings.add(() -> IP.run("netns", "delete", namespace));
    }
    closings.add(() -> IP.run("link", "delete", tag));
    proxies.clear();
    addresses.clear();
    Closing.all(closings);
  }

  private String device(int index) {
    return tag + "-" + index;
  }
}
