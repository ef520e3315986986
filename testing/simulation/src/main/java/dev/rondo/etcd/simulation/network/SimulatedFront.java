package dev.rondo.etcd.simulation.network;

import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.loop.Lane;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import io.grpc.HandlerRegistry;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.inprocess.InProcessSocketAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What stands between one process and the members. A balancer chooses at random, as one that has
 * many clients seems to, and checks nobody's health.
 */
public final class SimulatedFront {
  /** The endpoint of all kinds but {@link Addressing#ENDPOINTS}. */
  public static final String ENDPOINT = "http://127.0.0.100:2379";

  /** The address of a member that was replaced. Nothing listens there. */
  public static final String RETIRED = "http://127.0.0.99:2379";

  private static final SocketAddress NOBODY = new InProcessSocketAddress("nobody");
  private static final Status BAD_GATEWAY =
      Status.UNAVAILABLE.withDescription("HTTP status code 502");
  private static final Status NO_UPSTREAM =
      Status.UNAVAILABLE.withDescription("no healthy upstream");

  private final EventLoop loop;
  private final Lane lane;
  private final Addressing kind;
  private final List<NetworkLink> links;
  private final Map<SocketAddress, NetworkLink> routes = new HashMap<>();
  private List<NetworkLink> offered;
  private List<SocketAddress> deadAddresses = List.of();
  private int maxConnections = Integer.MAX_VALUE;
  private int turn = -1; // -1 while the choice is random
  private int dialed;
  private boolean hasSidecar;
  private Supplier<Status> admission = () -> Status.OK;
  private boolean hasRetiredEndpoint;

  /** Creates a front that offers all members. */
  public SimulatedFront(EventLoop loop, Addressing kind, List<NetworkLink> all) {
    this.loop = loop;
    this.lane = new Lane(loop, "front", () -> false);
    this.kind = kind;
    this.offered = all;
    this.links = all;
  }

  private SocketAddress address(NetworkLink link) {
    int network = hasSidecar && kind == Addressing.NAME ? link.member.starts() : 0;
    return address("127." + network + ".0." + link.member.id());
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
        ? offered.stream()
            .map(
                link ->
                    hasRetiredEndpoint && link.equals(offered.get(0))
                        ? RETIRED
                        : link.member.endpoint())
            .toList()
        : List.of(ENDPOINT);
  }

  /**
   * Has new connections to an endpoint use this link, which may lead to another cluster. Breaks the
   * connections of the link that the endpoint has used so far.
   */
  public void route(String endpoint, NetworkLink link) {
    SocketAddress address = address(URI.create(endpoint).getHost());
    loop.note(endpoint, "leads to", link.member);
    at(address).ifPresent(NetworkLink::cut);
    routes.put(address, link);
  }

  /** Gives clients the address of a replaced member, instead of that of its successor. */
  public void retireFirstEndpoint() {
    hasRetiredEndpoint = true;
  }

  /**
   * Puts the sidecar of a service mesh into the way. It accepts each connection, keeps it, and
   * answers for a dead member. Behind a name, members are then pods, which return at new addresses.
   */
  public void addSidecar() {
    hasSidecar = true;
  }

  /** Has a proxy of HTTP/2 refuse each request for which {@code verdicts} returns an error. */
  public void shedLoad(Supplier<Status> verdicts) {
    admission = verdicts;
  }

  public boolean hasSidecar() {
    return hasSidecar;
  }

  /** Offers only these members from now on. Connections and streams to others stay. */
  public void offer(List<SimulatedMember> members) {
    offered = links.stream().filter(link -> members.contains(link.member)).toList();
  }

  /** Adds a backend to the balancer, which may belong to another cluster, until the next offer. */
  public void addBackend(NetworkLink link) {
    loop.note("the balancer also leads to", link.member);
    offered = Stream.concat(offered.stream(), Stream.of(link)).toList();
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
    int open = links.stream().mapToInt(NetworkLink::connections).sum();
    if (deadAddresses.contains(address) || open >= maxConnections) {
      return NOBODY;
    }
    if (kind == Addressing.REQUESTS) {
      return new ProxySocket(() -> offered).listen();
    }
    SocketAddress target = kind == Addressing.CONNECTIONS ? address(choose(offered)) : address;
    if (hasSidecar) {
      return new ProxySocket(() -> at(target).stream().toList()).listen();
    }
    return at(target).map(NetworkLink::accept).orElse(NOBODY);
  }

  private Optional<NetworkLink> at(SocketAddress address) {
    return Optional.ofNullable(routes.get(address))
        .or(() -> links.stream().filter(link -> address(link).equals(address)).findFirst());
  }

  private NetworkLink choose(List<NetworkLink> among) {
    return turn < 0 ? loop.oneOf(among) : among.get(turn++ % among.size());
  }

  /** One connection to a proxy of HTTP/2, which has its own to the members. */
  private final class ProxySocket extends HandlerRegistry {
    private final Map<NetworkLink, SimulatedSocket> upstream = new LinkedHashMap<>();

    private final Supplier<List<NetworkLink>> targets;

    ProxySocket(Supplier<List<NetworkLink>> targets) {
      this.targets = targets;
    }

    SocketAddress listen() {
      return new SocketServer(loop, this, () -> upstream.values().forEach(SimulatedSocket::closed))
          .address();
    }

    @Override
    public @Nullable ServerMethodDefinition<?, ?> lookupMethod(
        String name, @Nullable String authority) {
      Status verdict = admission.get();
      if (!verdict.isOk()) {
        return SimulatedSocket.refusing(name, verdict, lane);
      }
      Status refusal = hasSidecar ? NO_UPSTREAM : BAD_GATEWAY;
      List<NetworkLink> alive =
          targets.get().stream().filter(link -> !link.member.isDead()).toList();
      if (alive.isEmpty()) {
        return SimulatedSocket.refusing(name, refusal, lane);
      }
      return upstream
          .compute(
              choose(alive),
              (link, open) ->
                  open == null || open.isReset() ? link.connect().ofProxy(refusal) : open)
          .lookupMethod(name, authority);
    }
  }
}
