package dev.rondo.etcd.integration.jetcd.program;

import dev.rondo.etcd.testing.TcpProxy;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Lease;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.options.OptionsUtil;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchResponse;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Building and closing a client. */
final class ClientScenarios extends Scenarios {

  public void endpointsAndTargets() {
    String address = URI.create(endpoint).getAuthority();
    for (String form : List.of("ip:///%", "ip://name/%,%", "dns:///%")) {
      note(form, read(Client.builder().target(form.replace("%", address))));
    }
    for (String form : List.of("http://%/path?query", "https://%", "grpc://user@%")) {
      note(form, read(Client.builder().endpoints(form.replace("%", address), endpoint)));
    }
    note(
        "target",
        Client.builder()
            .authority("name")
            .endpoints("http://a:1", "http://c", "http://[::1]:2")
            .target());
    note("no host", thrown(() -> Client.builder().endpoints("localhost:2379")));
    note("no endpoint", thrown(() -> Client.builder().endpoints(List.of())));
    note("nothing set", thrown(() -> Client.builder().build()));
  }

  private static String read(ClientBuilder builder) {
    try (Client other = builder.build()) {
      return "failure " + failure(other.getKVClient().get(bytes("key")));
    }
  }

  public void settings() {
    ClientBuilder first = Client.builder();
    ClientBuilder copy = first.copy().retryDelay(1);
    note(
        "retries",
        first.retryDelay(),
        first.retryMaxDelay(),
        first.retryMaxAttempts(),
        first.retryChronoUnit(),
        first.retryMaxDuration());
    note(
        "keep-alive",
        first.keepaliveTime(),
        first.keepaliveTimeout(),
        first.keepaliveWithoutCalls());
    note(
        "others",
        first.waitForReady(),
        first.headers(),
        first.interceptors(),
        first.namespace().isEmpty());
    note("copy", copy.retryDelay());
    put("large", "x".repeat(5000));
    try (Client small = builder().maxInboundMessageSize(1000).build()) {
      note("too large", failure(small.getKVClient().get(bytes("settings/large"))));
    }
  }

  public void callbacksMayBlock() {
    List<KeyValue> found =
        await(kv.put(bytes("key"), bytes("value")).thenApply(put -> under("key")));
    note("read in a callback", texts(found));
  }

  public void afterClose() {
    Recorder<WatchResponse> changes = watch(client, "key", WatchOption.builder());
    Recorder<LeaseKeepAliveResponse> renewals = new Recorder<>();
    Watch watches = client.getWatchClient();
    Lease leases = client.getLeaseClient();
    leases.keepAlive(grant(60), renewals);
    renewals.next();

    client.close();

    note("open watch", changes.end());
    note("open keepAlive", renewals.end());
    note("put", failure(kv.put(bytes("key"), bytes("value"))));
    note("grant", failure(leases.grant(5)));
    note("lock", failure(client.getLockClient().lock(bytes("name"), MISSING)));
    note("listMember", failure(client.getClusterClient().listMember()));
    note("watch", thrown(() -> watches.watch(bytes("key"), changes::onNext)));
    note("keepAlive", thrown(() -> leases.keepAlive(MISSING, renewals)));
  }

  public void whileEtcdIsAway() {
    URI member = URI.create(endpoint);
    try (TcpProxy proxy = TcpProxy.to(member.getHost(), member.getPort())) {
      ClientBuilder builder =
          Client.builder()
              .endpoints("http://" + proxy.authority())
              .retryMaxDuration(Duration.ofSeconds(3));
      try (Client cutOff = builder.build()) {
        outage(cutOff, proxy);
      }
      proxy.refuse();
      try (Client hasty = builder.waitForReady(false).build()) {
        note(
            "without waitForReady", failure(hasty.getKVClient().put(bytes("key"), bytes("value"))));
      }
    }
  }

  private void outage(Client cutOff, TcpProxy proxy) {
    Recorder<WatchResponse> changes = watch(cutOff, "whileEtcdIsAway/", WatchOption.builder());
    Recorder<LeaseKeepAliveResponse> renewals = new Recorder<>();
    cutOff.getLeaseClient().keepAlive(grant(6), renewals);
    renewals.next();

    proxy.refuse();
    put("key", "meanwhile");
    CompletableFuture<?> get = cutOff.getKVClient().get(bytes("key"));
    note("keepAlive", renewals.end());
    note("get", failure(get.orTimeout(4, TimeUnit.SECONDS)));
    proxy.heal();

    note(
        "watch delivers",
        Stream.generate(changes::next)
            .flatMap(response -> response.getEvents().stream())
            .findFirst()
            .orElseThrow()
            .getKeyValue()
            .getValue());
    note("watch was told", changes.hasEnd() ? changes.end() : "nothing");
  }

  public void byteSequences() {
    ByteSequence joined = bytes("grü").concat(bytes("ße"));
    note(
        "parts",
        joined.size(),
        joined.substring(0, 2),
        joined.startsWith(bytes("gr")),
        joined.startsWith(null));
    note("equality", joined.equals(bytes("grüße")), joined.hashCode());
    for (byte[] prefix : new byte[][] {{}, {1, -1}, {-1, -1}}) {
      note(
          "end of " + Arrays.toString(prefix),
          Arrays.toString(OptionsUtil.prefixEndOf(ByteSequence.from(prefix)).getBytes()));
    }
  }
}
