package dev.rondo.etcd.kv;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.kv.GetOptions.ChosenGet;
import dev.rondo.etcd.kv.PutOptions.ChosenPut;
import dev.rondo.etcd.kv.range.KeyRanges;
import dev.rondo.etcd.kv.range.RangeReader;
import dev.rondo.etcd.kv.write.TtlLeases;
import dev.rondo.etcd.wire.Compare.CompareResult;
import dev.rondo.etcd.wire.Compare.CompareTarget;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.TxnRequest;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Builds the protobuf requests for single calls and for the operations in a transaction, and adds
 * the namespace prefix to their keys.
 */
final class Requests {
  private final Calls calls;
  private final Namespace namespace;

  Requests(Calls calls, Namespace namespace) {
    this.calls = calls;
    this.namespace = namespace;
  }

  RangeRequest get(KeyRange range, ChosenGet options) {
    return keysAfter(requireNonNull(range, "range"), options)
        .map(keys -> RangeReader.request(namespace, keys))
        .orElseGet(() -> noKeys(range))
        .mergeFrom(options.request())
        .build();
  }

  private static Optional<KeyRange> keysAfter(KeyRange range, ChosenGet options) {
    if (options.after().isEmpty()) {
      return Optional.of(range);
    }
    return options.isDescending()
        ? KeyRanges.before(range, options.after())
        : KeyRanges.after(range, options.after());
  }

  /**
   * Returns a request for an empty interval, for when no key of {@code range} comes after the
   * pagination cursor. The interval starts and ends at the start of {@code range}, so the user
   * needs no additional permission to read it.
   */
  private RangeRequest.Builder noKeys(KeyRange range) {
    Bytes start = namespace.addPrefix(range.start());
    // Avoid a single zero byte as the range end, which etcd takes to mean "no upper bound".
    Bytes bound = start.equals(KeyRange.all().end()) ? start.append(start) : start;
    return RangeRequest.newBuilder().setKey(Wire.bytes(bound)).setRangeEnd(Wire.bytes(bound));
  }

  /**
   * Returns an empty {@link TtlLeases}, which collects the leases that one call needs for its puts
   * with the {@code ttl} option.
   */
  TtlLeases newLeases() {
    return new TtlLeases(() -> calls.scheduler().uniqueId());
  }

  PutRequest put(Bytes key, Bytes value, ChosenPut options, TtlLeases leases) {
    PutRequest put = put(key, value, options.request());
    return options.ttlSeconds() == 0
        ? put
        : put.toBuilder().setLease(leases.idFor(options.ttlSeconds())).build();
  }

  PutRequest put(Bytes key, Bytes value, PutRequest options) {
    requireNotEmpty(key);
    return PutRequest.newBuilder()
        .setKey(Wire.bytes(namespace.addPrefix(key)))
        .setValue(Wire.bytes(requireNonNull(value, "value")))
        .mergeFrom(options)
        .build();
  }

  /**
   * Rejects an empty key. etcd cannot do this check in a namespace, because the key is no longer
   * empty once the prefix has been added.
   */
  static void requireNotEmpty(Bytes key) {
    if (requireNonNull(key, "key").isEmpty()) {
      throw new IllegalArgumentException("a key must not be empty");
    }
  }

  DeleteRangeRequest delete(KeyRange range, DeleteRangeRequest options) {
    KeyRange keys = namespace.addPrefix(requireNonNull(range, "range"));
    return DeleteRangeRequest.newBuilder()
        .setKey(Wire.bytes(keys.start()))
        .setRangeEnd(Wire.bytes(keys.end()))
        .mergeFrom(options)
        .build();
  }

  TxnRequest txn(Txn txn, TtlLeases leases) {
    TxnRequest.Builder request = TxnRequest.newBuilder();
    txn.compares().forEach(compare -> request.addCompare(compare(compare)));
    txn.success().forEach(op -> request.addSuccess(op.message(this, leases)));
    txn.failure().forEach(op -> request.addFailure(op.message(this, leases)));
    return request.build();
  }

  List<dev.rondo.etcd.wire.Compare> compares(Compare... conditions) {
    return Stream.of(requireNonNull(conditions, "conditions")).map(this::compare).toList();
  }

  private dev.rondo.etcd.wire.Compare compare(Compare compare) {
    KeyRange keys = namespace.addPrefix(compare.range());
    dev.rondo.etcd.wire.Compare.Builder request =
        dev.rondo.etcd.wire.Compare.newBuilder()
            .setResult(CompareResult.valueOf(compare.relation().name()))
            .setKey(Wire.bytes(keys.start()))
            .setRangeEnd(Wire.bytes(keys.end()));
    if (compare instanceof Compare.Version version) {
      request.setTarget(CompareTarget.VERSION).setVersion(version.version());
    } else if (compare instanceof Compare.CreateRevision create) {
      request.setTarget(CompareTarget.CREATE).setCreateRevision(create.revision().value());
    } else if (compare instanceof Compare.ModRevision mod) {
      request.setTarget(CompareTarget.MOD).setModRevision(mod.revision().value());
    } else if (compare instanceof Compare.Value value) {
      request.setTarget(CompareTarget.VALUE).setValue(Wire.bytes(value.value()));
    } else if (compare instanceof Compare.Lease lease) {
      request.setTarget(CompareTarget.LEASE).setLease(lease.lease().value());
    }
    return request.build();
  }
}
