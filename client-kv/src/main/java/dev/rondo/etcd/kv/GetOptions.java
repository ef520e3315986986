package dev.rondo.etcd.kv;

import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.wire.RangeRequest;
import java.util.function.Consumer;

/**
 * Options for reading a key or range. By default, a read is linearizable and returns all keys at
 * the newest revision, in key order, with their values.
 *
 * <pre>{@code
 * RangeResult newest =
 *     kv.get(KeyRange.prefix("jobs/"), get -> get.limit(10).sort(SortTarget.MOD, SortOrder.DESCEND));
 * }</pre>
 */
public final class GetOptions {
  private final RangeRequest.Builder request = RangeRequest.newBuilder();

  private GetOptions() {}

  /** Returns a request with these options, but without keys. */
  static RangeRequest request(Consumer<GetOptions> options) {
    GetOptions chosen = new GetOptions();
    options.accept(chosen);
    RangeRequest request = chosen.request.build();
    if (request.getCountOnly() && hasBounds(request)) {
      throw new IllegalArgumentException(
          "countOnly must come without bounds of mod and create revisions,"
              + " because etcd counts the whole range, was with some");
    }
    return request;
  }

  private static boolean hasBounds(RangeRequest request) {
    return request.getMinModRevision() != 0
        || request.getMaxModRevision() != 0
        || request.getMinCreateRevision() != 0
        || request.getMaxCreateRevision() != 0;
  }

  /**
   * Limits the number of keys in the result. If there are more, {@link RangeResult#more} is true.
   *
   * @param limit at least 0; 0, the default, means no limit
   */
  public GetOptions limit(long limit) {
    if (limit < 0) {
      throw new IllegalArgumentException("limit must be at least 0, was " + limit);
    }
    request.setLimit(limit);
    return this;
  }

  /**
   * Reads the store at this revision. The call fails with {@code COMPACTED} if the revision was
   * compacted, and with {@code FUTURE_REVISION} if it does not exist yet.
   *
   * @param revision {@link Revision#NONE}, the default, for the newest
   */
  public GetOptions revision(Revision revision) {
    request.setRevision(revision.value());
    return this;
  }

  /**
   * Sorts the keys; by default they are in ascending key order. The limit applies after sorting, so
   * the server reads the whole range for any other order.
   */
  public GetOptions sort(SortTarget target, SortOrder order) {
    // For any explicit sort, even in key order, etcd reads the whole range.
    boolean isDefault = target == SortTarget.KEY && order == SortOrder.ASCEND;
    request.setSortTarget(RangeRequest.SortTarget.valueOf(target.name()));
    request.setSortOrder(
        isDefault ? RangeRequest.SortOrder.NONE : RangeRequest.SortOrder.valueOf(order.name()));
    return this;
  }

  /**
   * Allows the member that receives the request to respond from its local state. This is faster and
   * works without a leader, but the data may be stale. By default reads are linearizable.
   */
  public GetOptions serializable() {
    return serializable(true);
  }

  /** Sets or unsets {@link #serializable()}. */
  public GetOptions serializable(boolean isSet) {
    request.setSerializable(isSet);
    return this;
  }

  /** Omits the values. Servers from etcd 3.7 on also omit the leases. */
  public GetOptions keysOnly() {
    return keysOnly(true);
  }

  /** Sets or unsets {@link #keysOnly()}. */
  public GetOptions keysOnly(boolean isSet) {
    request.setKeysOnly(isSet);
    return this;
  }

  /**
   * Returns only the number of keys in the range. Cannot be combined with revision bounds, because
   * etcd would ignore them.
   */
  public GetOptions countOnly() {
    return countOnly(true);
  }

  /** Sets or unsets {@link #countOnly()}. */
  public GetOptions countOnly(boolean isSet) {
    request.setCountOnly(isSet);
    return this;
  }

  /** Omits keys whose mod revision is lower than {@code revision}. */
  public GetOptions minModRevision(Revision revision) {
    request.setMinModRevision(revision.value());
    return this;
  }

  /** Omits keys whose mod revision is higher than {@code revision}. */
  public GetOptions maxModRevision(Revision revision) {
    request.setMaxModRevision(revision.value());
    return this;
  }

  /** Omits keys whose create revision is lower than {@code revision}. */
  public GetOptions minCreateRevision(Revision revision) {
    request.setMinCreateRevision(revision.value());
    return this;
  }

  /** Omits keys whose create revision is higher than {@code revision}. */
  public GetOptions maxCreateRevision(Revision revision) {
    request.setMaxCreateRevision(revision.value());
    return this;
  }
}
