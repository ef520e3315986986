package dev.rondo.etcd.seeds.identity;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.MemberSync;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.ClusterSetup;
import dev.rondo.etcd.simulation.member.ConsensusModel;
import dev.rondo.etcd.simulation.member.LoginSetup;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.NetworkLink;
import dev.rondo.etcd.wire.StatusRequest;
import dev.rondo.etcd.wire.TxnRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A client that reads and writes while some of its URLs lead to a second cluster. Checks that no
 * read, write or password reaches that cluster, and that the client works again after its outages.
 */
public final class MisroutedRun {
  private static final Duration CALL_INTERVAL = Duration.ofMillis(400);
  private static final Duration RECOVERY = Duration.ofSeconds(30);

  final EventLoop loop;
  final SimulatedProcess process;
  private final ClusterSetup setup;
  private final SimulatedCluster cluster;
  private final ConsensusModel foreign;
  private final List<NetworkLink> ownLinks; // all that lead to the client's cluster
  private @Nullable Etcd etcd;
  private boolean isCalling = true;

  private MisroutedRun(EventLoop loop) {
    var logins = new LoginSetup(Duration.ofMinutes(5), loop.chance(0.5), /* isStrict= */ true);
    this.loop = loop;
    this.setup =
        new ClusterSetup(
            "3.7.4",
            3,
            Integer.MAX_VALUE,
            loop.chance(0.3) ? Optional.of(logins) : Optional.empty());
    this.cluster = new SimulatedCluster(loop, setup);
    this.foreign = ConsensusModel.foreign(loop, setup);
    this.process = cluster.newProcess();
    this.ownLinks = new ArrayList<>(process.links());
    foreign.members().forEach(member -> member.load().onRequest(this::checkIsProbe));
  }

  /** Runs the misrouting of a seed. */
  public static void run(long seed, EventLoop loop) {
    List<Misrouting> all = List.of(Misrouting.values());
    Misrouting misrouting = all.get(Math.floorMod(seed, all.size()));
    loop.note(misrouting);
    MisroutedRun run = new MisroutedRun(loop);
    misrouting.happen(run);
    run.checkRecovery();
  }

  /** The client may only ask a foreign member who it is. */
  private void checkIsProbe(MessageLite request) {
    if (!(request instanceof StatusRequest) && !request.equals(TxnRequest.getDefaultInstance())) {
      String kind = request.getClass().getSimpleName();
      loop.fail(new AssertionError("a " + kind + " has reached the foreign cluster"));
    }
  }

  /** Returns the URLs that the members of the client's cluster advertise. */
  List<String> memberUrls() {
    return cluster.members().stream().map(SimulatedMember::endpoint).toList();
  }

  List<SimulatedMember> foreignMembers() {
    return foreign.members();
  }

  /** Returns further URLs for the first members, which these members do not advertise. */
  List<String> tunnels(int count) {
    List<String> urls = new ArrayList<>();
    for (SimulatedMember member : cluster.members().subList(0, count)) {
      String url = "http://127.0.2." + member.id() + ":2379";
      ownLinks.add(process.route(url, member));
      urls.add(url);
    }
    return urls;
  }

  /** Has each URL lead to another member of the foreign cluster. */
  void takeOver(List<String> urls) {
    for (int i = 0; i < urls.size(); i++) {
      process.route(urls.get(i), foreignMembers().get(i));
    }
  }

  /** Builds the client, and lets it work until it has reached all members that it can. */
  Etcd connect(List<String> endpoints, boolean followsMembers) {
    boolean allowsNewCluster = loop.chance(0.5);
    loop.note(
        setup, endpoints, "followMembers", followsMembers, "allowNewCluster", allowsNewCluster);
    ConnectionBuilder<Etcd> builder =
        Etcd.builder()
            .allowNewCluster(allowsNewCluster)
            .policy(loop.oneOf(List.of(PickPolicy.values())))
            .listener(event -> loop.note(process, event));
    if (followsMembers) {
      builder.followMembers(MemberSync.builder().interval(loop.millis(1_000, 60_000)).build());
    }
    setup.logins().ifPresent(logins -> builder.user("shop", "password"));
    Etcd client = process.connect(builder, endpoints);
    etcd = client;
    callSteadily(client);
    work(1_000, 3_000);
    return client;
  }

  private void callSteadily(Etcd client) {
    if (isCalling) {
      var kv = client.kv().async();
      CompletableFuture<?> unused = loop.chance(0.5) ? kv.put("key", "value") : kv.get("key");
      process.after(CALL_INTERVAL, () -> callSteadily(client));
    }
  }

  /** Lets the client work for a random number of milliseconds. */
  void work(int atLeast, int atMost) {
    cluster.advance(loop.millis(atLeast, atMost));
  }

  /** Keeps the client from its whole cluster once or twice, while the foreign cluster responds. */
  void haveOutages() {
    for (int outages = 1 + loop.random().nextInt(2); outages > 0; outages--) {
      work(1, 2_000);
      loop.<Runnable>oneOf(
              List.of(
                  () -> cluster.members().forEach(SimulatedMember::kill),
                  () -> cluster.members().forEach(SimulatedMember::freeze),
                  () -> ownLinks.forEach(NetworkLink::block)))
          .run();
      work(500, 15_000);
      cluster.members().forEach(SimulatedMember::heal);
      ownLinks.forEach(NetworkLink::heal);
    }
  }

  private void checkRecovery() {
    isCalling = false;
    try (Etcd client = Objects.requireNonNull(etcd)) {
      client.kv().with(call -> call.timeout(RECOVERY).exactlyOnce(true)).put("recovered", "yes");
    }

    assertThat(cluster.history().current().get("recovered")).isPresent();
    assertThat(foreign.history().current().range("")).as("the foreign cluster's keys").isEmpty();
  }
}
