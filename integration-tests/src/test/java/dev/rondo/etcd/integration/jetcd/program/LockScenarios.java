package dev.rondo.etcd.integration.jetcd.program;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Lock;
import io.etcd.jetcd.election.CampaignResponse;
import io.etcd.jetcd.election.LeaderKey;
import io.etcd.jetcd.election.LeaderResponse;
import io.etcd.jetcd.lock.LockResponse;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Locks and elections. */
final class LockScenarios extends Scenarios {

  private static final ByteSequence NAME = bytes("name");

  public void lock() {
    Lock locks = client.getLockClient();
    long lease = grant(60);
    LockResponse held = await(locks.lock(NAME, lease));
    note(
        "key", held.getKey().toString().replace(Long.toHexString(lease), "<lease>"), isWhole(held));
    note("same lease again", await(locks.lock(NAME, lease)).getKey().equals(held.getKey()));
    long next = grant(60);
    CompletableFuture<LockResponse> second = queued(() -> locks.lock(NAME, next));
    CompletableFuture<LockResponse> third = queued(() -> locks.lock(NAME, 0));
    note("others hold", second.isDone(), third.isDone());
    note("unlocked", isWhole(await(locks.unlock(held.getKey()))), failure(second), third.isDone());
    await(client.getLeaseClient().revoke(next));
    note("revoked", failure(third));
    note(
        "lease for 0",
        await(
                client
                    .getLeaseClient()
                    .timeToLive(under("name").get(0).getLease(), LeaseOption.DEFAULT))
            .getGrantedTTL());
    note("unlocked twice", failure(locks.unlock(held.getKey())));
    note("no lease", failure(locks.lock(NAME, MISSING)));
  }

  /** Makes a call, and waits until its key is in the queue. */
  private <T> CompletableFuture<T> queued(Supplier<CompletableFuture<T>> call) {
    Recorder<WatchResponse> queue = watch(client, "name/", WatchOption.builder());
    CompletableFuture<T> waiting = call.get();
    queue.next();
    return waiting;
  }

  public void cancelledLock() {
    Lock locks = client.getLockClient();
    LockResponse held = await(locks.lock(NAME, grant(60)));
    queued(() -> locks.lock(NAME, grant(60))).cancel(true);
    await(locks.unlock(held.getKey()));
    note(
        "failure of the next one",
        failure(locks.lock(NAME, grant(60)).orTimeout(4, TimeUnit.SECONDS)));
  }

  public void election() {
    Election elections = client.getElectionClient();
    note("nobody", failure(elections.leader(NAME)));
    Recorder<LeaderResponse> leaders = Recorder.observing(elections, NAME);
    long lease = grant(60);
    LeaderKey first = await(elections.campaign(NAME, lease, bytes("first"))).getLeader();
    KeyValue stored = leaders.next().getKv();
    note(
        "leader",
        first.getName(),
        first.getLease() == lease,
        first.getRevision() == stored.getCreateRevision(),
        stored.getValue());
    note(
        "keys",
        (first.getKey() + " " + stored.getKey()).replace(Long.toHexString(lease), "<lease>"));
    CompletableFuture<CampaignResponse> second =
        queued(() -> elections.campaign(NAME, grant(60), bytes("second")));
    await(elections.proclaim(first, bytes("proclaimed")));
    note("proclaimed", leaders.next().getKv().getValue(), second.isDone());
    await(elections.campaign(NAME, lease, bytes("again")));
    note(
        "campaigned again",
        leaders.next().getKv().getValue(),
        await(elections.leader(NAME)).getKv().getLease() == lease);
    await(elections.resign(first));
    note("resigned", failure(second), leaders.next().getKv().getValue());
    note("former leader proclaims", failure(elections.proclaim(first, bytes("late"))));
    note(
        "former leader resigns",
        failure(elections.resign(first)),
        await(elections.leader(NAME)).getKv().getValue());
    note("no lease", failure(elections.campaign(NAME, MISSING, bytes(""))));
    client.close();
    note("closed", leaders.end());
  }
}
