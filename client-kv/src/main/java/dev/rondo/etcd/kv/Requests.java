package dev.rondo.etcd.kv;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.kv.range.RangeReader;
import dev.rondo.etcd.wire.Compare.CompareResult;
import dev.rondo.etcd.wire.Compare.CompareTarget;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.TxnRequest;
import java.util.List;
import java.util.stream.Stream;

/**
 * Makes the messages of calls and of operations in transactions, and adds the prefix of the
 * namespace to their keys. Options come as a message that has only them.
 */
final class Requests {
  private final Calls calls;
  private final Namespace namespace;

  Requests(Calls calls, Namespace namespace) {
    this.calls = calls;
    this.namespace = namespace;
  }

  RangeRequest get(KeyRange range, RangeRequest options) {
    return RangeReader.request(namespace, range).mergeFrom(options).build();
  }

  PutRequest put(Bytes key, Bytes value, PutRequest options) {
    requireNotEmpty(key);
    return PutRequest.newBuilder()
        .setKey(Wire.bytes(namespace.addPrefix(key)))
        .setValue(Wire.bytes(value))
        .mergeFrom(options)
        .build();
  }

  /** Checks a key to put. In a namespace, etcd would not notice that it is empty. */
  static void requireNotEmpty(Bytes key) {
    if (key.isEmpty()) {
      throw new IllegalArgumentException("a key must have at least one byte, was empty");
    }
  }

  DeleteRangeRequest delete(KeyRange range, DeleteRangeRequest options) {
    if (namespace.mayIncludeNeighbours(range)) {
      calls.shared(MissingSeparatorWarning.class, MissingSeparatorWarning::new).logOnce();
    }
    KeyRange keys = namespace.addPrefix(range);
    return DeleteRangeRequest.newBuilder()
        .setKey(Wire.bytes(keys.start()))
        .setRangeEnd(Wire.bytes(keys.end()))
        .mergeFrom(options)
        .build();
  }

  TxnRequest txn(Txn txn) {
    TxnRequest.Builder request = TxnRequest.newBuilder();
    txn.compares().forEach(compare -> request.addCompare(compare(compare)));
    txn.success().forEach(op -> request.addSuccess(op.message(this)));
    txn.failure().forEach(op -> request.addFailure(op.message(this)));
    return request.build();
  }

  List<dev.rondo.etcd.wire.Compare> compares(Compare... compares) {
    return Stream.of(compares).map(this::compare).toList();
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
