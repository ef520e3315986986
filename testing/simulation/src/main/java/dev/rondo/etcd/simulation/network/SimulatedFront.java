package dev.rondo.etcd.simulation.network;

import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import io.grpc.HandlerRegistry;
import io.grpc.ServerMethodDefinition;
import io.grpc.inprocess.InProcessSocketAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What stands between one process and the members. A balancer chooses at random, as one that has
 * many clients seems to, and checks nobody's health.
 */
public final class SimulatedFront {
  /** The endpoint of all kinds but {@link Addressing#ENDPOINTS}. */
  public static final String ENDPOINT = "http://127.0.0.100:2379";

  private final EventLoop loop;
  private final Addressing kind;
  private final Map<SocketAddress, NetworkLink> links = new LinkedHashMap<>();
  private List<NetworkLink> offered;
  private List<SocketAddress> deadAddresses = List.of();
  private int maxConnections = Integer.MAX_VALUE;
  private int turn = -1; // -1 while the choice is random
  private int dialed;

  /** Creates a front that offers all members. */
  public SimulatedFront(EventLoop loop, Addressing kind, List<NetworkLink> all) {
    this.loop = loop;
    this.kind = kind;
    this.offered = all;
    all.forEach(link -> links.put(address(link), link));
  }

  private static SocketAddress address(NetworkLink link) {
    return address("127.0.0." + link.member.id());
  }

  private static SocketAddress address(String host) {
    return InetSocketAddress.createUnresolved(host, 2379);
  }

  public Addressing kind() {
    return kind;
  }

  /** Returns the endpoints that a client is given. */
  public List<String> endpoints() {
    return kind == Addressing.ENDPOINTS
        ? offered.stream().map(link -> link.member.endpoint()).toList()
        : List.of(ENDPOINT);
  }

  /** Offers only these members from now on. Connections and streams to others stay. */
  public void offer(List<SimulatedMember> members) {
    offered = links.values().stream().filter(link -> members.contains(link.member)).toList();
  }

  /** Has a balancer take the members in turn, as it does for its only client. */
  public void goRound() {
    turn = 0;
  }

  /** Refuses connections while so many are open. */
  public void limitConnections(int count) {
    maxConnections = count;
  }

  /** Puts addresses at which nothing listens before those of the members. */
  public void addDeadAddresses(int count) {
    deadAddresses = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      deadAddresses.add(address("127.0.1." + i));
    }
  }

  /** Returns how often the process has tried to connect. */
  public int dialed() {
    return dialed;
  }

  /** Returns the addresses of a host. */
  public List<SocketAddress> lookUp(String host) {
    if (kind != Addressing.NAME) {
      return List.of(address(host));
    }
    List<SocketAddress> found = new ArrayList<>(deadAddresses);
    int first = loop.random().nextInt(offered.size());
    for (int i = 0; i < offered.size(); i++) {
      found.add(address(offered.get((first + i) % offered.size())));
    }
    return found;
  }

  /** Returns where gRPC gets one connection to this address. */
  public SocketAddress dial(SocketAddress address) {
    dialed++;
    int open = links.values().stream().mapToInt(NetworkLink::connections).sum();
    if (deadAddresses.contains(address) || open >= maxConnections) {
      return new InProcessSocketAddress("nobody");
    }
    return switch (kind) {
      case ENDPOINTS, NAME -> Objects.requireNonNull(links.get(address)).accept();
      case CONNECTIONS -> choose(offered).accept();
      case REQUESTS -> new BalancedSocket().listen();
    };
  }

  private NetworkLink choose(List<NetworkLink> among) {
    return turn < 0 ? loop.oneOf(among) : among.get(turn++ % among.size());
  }

  /** One connection to a balancer of requests, which has its own to the members. */
  private final class BalancedSocket extends HandlerRegistry {
    private final Map<NetworkLink, SimulatedSocket> upstream = new LinkedHashMap<>();

    SocketAddress listen() {
      return new SocketServer(loop, this, () -> upstream.values().forEach(SimulatedSocket::closed))
          .address();
    }

    @Override
    public @Nullable ServerMethodDefinition<?, ?> lookupMethod(
        String name, @Nullable String authority) {
      List<NetworkLink> alive = offered.stream().filter(link -> !link.member.isDead()).toList();
      if (alive.isEmpty()) {
        return SimulatedSocket.refusing(name);
      }
      return upstream
          .compute(
              choose(alive), (link, open) -> open == null || open.isCut() ? link.connect() : open)
          .lookupMethod(name, authority);
    }
  }
}
