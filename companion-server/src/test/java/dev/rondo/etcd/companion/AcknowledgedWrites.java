package dev.rondo.etcd.companion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.wire.Compare;
import dev.rondo.etcd.wire.LeaseGrantRequest;
import dev.rondo.etcd.wire.LeaseLeasesRequest;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.TxnRequest;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** Eight writers that put keys, grant leases and take locks, and what was acknowledged to them. */
final class AcknowledgedWrites {
  private static final int WRITERS = 8;
  private static final long TTL = 3600;

  /** A key with itself as its value. A lock is a key with a lease; its revision is its rank. */
  private record WrittenKey(ByteString key, ByteString value, long revision, long lease) {}

  private final Set<WrittenKey> keys = ConcurrentHashMap.newKeySet();
  private final Set<Long> leases = ConcurrentHashMap.newKeySet();
  private final AtomicLong numbers = new AtomicLong();

  /** Writes until {@code crash} has ended the cluster, which it does in the middle of the load. */
  void writeUntil(List<String> endpoints, Runnable crash) {
    int enough = keys.size() + ThreadLocalRandom.current().nextInt(100, 400);
    var writers = new ArrayList<CompletableFuture<Void>>();
    var hasCrashed = new AtomicBoolean();
    for (int i = 0; i < WRITERS; i++) {
      var endpoint = endpoints.get(i % endpoints.size());
      writers.add(
          CompletableFuture.runAsync(
              () -> write(endpoint, hasCrashed), task -> new Thread(task).start()));
    }
    try {
      await()
          .atMost(Duration.ofSeconds(60))
          .pollInterval(Duration.ofMillis(5))
          .until(() -> keys.size() >= enough);
      crash.run();
    } finally {
      hasCrashed.set(true);
      writers.forEach(CompletableFuture::join);
    }
  }

  private void write(String endpoint, AtomicBoolean hasCrashed) {
    try (var client = CompanionClient.of(endpoint)) {
      while (!hasCrashed.get()) {
        try {
          writeOne(client, numbers.incrementAndGet());
        } catch (StatusRuntimeException e) {
          // not acknowledged, so it may be kept or lost
        }
      }
    }
  }

  private void writeOne(CompanionClient client, long number) {
    var key = ByteString.copyFromUtf8("key/" + number);
    var put = PutRequest.newBuilder().setKey(key).setValue(key);
    var header = number % 4 == 0 ? lock(client, put) : client.kv().put(put.build()).getHeader();
    keys.add(new WrittenKey(key, key, header.getRevision(), put.getLease()));
  }

  /** Takes a lock as etcd's clients do: creates a key with a lease if it does not exist. */
  private ResponseHeader lock(CompanionClient client, PutRequest.Builder put) {
    long lease =
        client.leases().leaseGrant(LeaseGrantRequest.newBuilder().setTTL(TTL).build()).getID();
    leases.add(lease);
    var txn = TxnRequest.newBuilder();
    txn.addCompareBuilder()
        .setKey(put.getKey())
        .setTarget(Compare.CompareTarget.CREATE)
        .setCreateRevision(0);
    txn.addSuccessBuilder().setRequestPut(put.setLease(lease));
    return client.kv().txn(txn.build()).getHeader();
  }

  /** Checks that each member has everything. */
  void assertKeptBy(List<String> endpoints) {
    for (var endpoint : endpoints) {
      try (var client = CompanionClient.of(endpoint)) {
        var lost = new HashSet<Object>(keys);
        lost.addAll(leases);
        var all =
            CompanionClient.range("key/").toBuilder().setRangeEnd(ByteString.copyFromUtf8("key0"));
        for (var found : client.kv().range(all.build()).getKvsList()) {
          lost.remove(
              new WrittenKey(
                  found.getKey(), found.getValue(), found.getCreateRevision(), found.getLease()));
        }
        client
            .leases()
            .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
            .getLeasesList()
            .forEach(lease -> lost.remove(lease.getID()));
        assertThat(lost).as("lost keys and leases").isEmpty();
      }
    }
  }
}
