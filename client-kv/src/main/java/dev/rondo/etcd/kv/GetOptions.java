package dev.rondo.etcd.kv;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.internal.KeyText;
import dev.rondo.etcd.wire.RangeRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Options for reading a key or range. By default, a read is linearizable and returns all keys at
 * the newest revision, in key order, with their values.
 *
 * <pre>{@code
 * RangeResult newest =
 *     kv.get(KeyRange.prefix("jobs/"), get -> get.limit(10).sort(SortTarget.MOD, SortOrder.DESCEND));
 * }</pre>
 *
 * <p>Set the options in the lambda that you pass to {@code get}. This object is not thread-safe,
 * and must not be used after the lambda has returned.
 */
public final class GetOptions {
  private final RangeRequest.Builder request = RangeRequest.newBuilder();
  private Bytes after = Bytes.EMPTY;

  private GetOptions() {}

  /**
   * An immutable copy of the options that the application's lambda has set.
   *
   * @param request a request that has the options, but no keys yet
   * @param after the pagination cursor; empty if none was set
   */
  record ChosenGet(RangeRequest request, Bytes after) {
    static final ChosenGet DEFAULT = new ChosenGet(RangeRequest.getDefaultInstance(), Bytes.EMPTY);

    boolean isDescending() {
      return request.getSortOrder() == RangeRequest.SortOrder.DESCEND;
    }

    List<String> describe() {
      List<String> set = new ArrayList<>();
      addNumber(set, "limit", request.getLimit());
      if (!after.isEmpty()) {
        set.add("after=" + KeyText.of(after));
      }
      addNumber(set, "revision", request.getRevision());
      if (request.getSortOrder() != RangeRequest.SortOrder.NONE) {
        set.add("sort=" + request.getSortTarget() + " " + request.getSortOrder());
      }
      if (request.getSerializable()) {
        set.add("serializable");
      }
      if (request.getKeysOnly()) {
        set.add("keysOnly");
      }
      if (request.getCountOnly()) {
        set.add("countOnly");
      }
      addNumber(set, "minModRevision", request.getMinModRevision());
      addNumber(set, "maxModRevision", request.getMaxModRevision());
      addNumber(set, "minCreateRevision", request.getMinCreateRevision());
      addNumber(set, "maxCreateRevision", request.getMaxCreateRevision());
      return set;
    }

    private static void addNumber(List<String> set, String name, long number) {
      if (number != 0) {
        set.add(name + "=" + number);
      }
    }
  }

  static ChosenGet chosen(Consumer<GetOptions> options) {
    GetOptions get = new GetOptions();
    requireNonNull(options, "options").accept(get);
    RangeRequest request = get.request.build();
    if (!get.after.isEmpty() && request.getSortTarget() != RangeRequest.SortTarget.KEY) {
      throw new IllegalArgumentException(
          "after(...) requires sorting by KEY, but the sort target was " + request.getSortTarget());
    }
    if (request.getCountOnly() && hasRevisionFilters(request)) {
      throw new IllegalArgumentException(
          "countOnly cannot be combined with revision filters,"
              + " because etcd always counts the whole range");
    }
    return new ChosenGet(request, get.after);
  }

  private static boolean hasRevisionFilters(RangeRequest request) {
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
      throw new IllegalArgumentException("limit must be at least 0, but was " + limit);
    }
    request.setLimit(limit);
    return this;
  }

  /**
   * Reads only the keys after {@code key}, which is encoded in UTF-8; see {@link #after(Bytes)}.
   */
  public GetOptions after(String key) {
    return after(Bytes.utf8(requireNonNull(key, "key")));
  }

  /**
   * Reads only the keys in the range that come after {@code key}. Use this option for pagination:
   * set a {@link #limit}, and pass the last key of the previous page.
   *
   * <p>"After" refers to the order of the result, so a read in descending order returns the keys
   * that are smaller than {@code key}. {@link RangeResult#count} counts only the keys after {@code
   * key}. This option cannot be combined with {@linkplain #sort sorting} by anything other than the
   * key.
   *
   * <p>Each page is read at the newest revision. If all pages must form a consistent snapshot, set
   * the same {@link #revision} for each of them.
   *
   * @param key the cursor, which does not have to exist or lie inside the range. The default is an
   *     empty key, which reads the first page.
   */
  public GetOptions after(Bytes key) {
    after = requireNonNull(key, "key");
    return this;
  }

  /**
   * Reads the keys as they were at the given revision. The call fails with {@code COMPACTED} if the
   * revision has been compacted, and with {@code FUTURE_REVISION} if it does not exist yet.
   *
   * @param revision the revision to read at; the default, {@link Revision#NONE}, means the newest
   */
  public GetOptions revision(Revision revision) {
    requireNonNull(revision, "revision");
    request.setRevision(revision.value());
    return this;
  }

  /**
   * Sets the sort order of the result. The default is ascending key order. For any other order,
   * etcd has to read the whole range even if a {@link #limit} is set, because it applies the limit
   * after sorting.
   */
  public GetOptions sort(SortTarget target, SortOrder order) {
    requireNonNull(target, "target");
    requireNonNull(order, "order");
    // Do not request the default order explicitly: etcd reads the whole range for any explicit
    // sort, even in ascending key order.
    boolean isDefault = target == SortTarget.KEY && order == SortOrder.ASCEND;
    request.setSortTarget(RangeRequest.SortTarget.valueOf(target.name()));
    request.setSortOrder(
        isDefault ? RangeRequest.SortOrder.NONE : RangeRequest.SortOrder.valueOf(order.name()));
    return this;
  }

  /**
   * Makes this a serializable read, which the receiving member answers from its local data. Such a
   * read is faster and works even when the cluster has no leader, but it may return stale data. By
   * default, reads are linearizable.
   */
  public GetOptions serializable() {
    return serializable(true);
  }

  /** Sets or unsets {@link #serializable()}. */
  public GetOptions serializable(boolean isSet) {
    request.setSerializable(isSet);
    return this;
  }

  /** Returns the keys without their values. etcd 3.7 and later also omit the lease IDs. */
  public GetOptions keysOnly() {
    return keysOnly(true);
  }

  /** Sets or unsets {@link #keysOnly()}. */
  public GetOptions keysOnly(boolean isSet) {
    request.setKeysOnly(isSet);
    return this;
  }

  /**
   * Returns only the number of keys in the range, in {@link RangeResult#count}. This option cannot
   * be combined with revision filters such as {@link #minModRevision}, because etcd would ignore
   * the filters when counting.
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
    requireNonNull(revision, "revision");
    request.setMinModRevision(revision.value());
    return this;
  }

  /** Omits keys whose mod revision is higher than {@code revision}. */
  public GetOptions maxModRevision(Revision revision) {
    requireNonNull(revision, "revision");
    request.setMaxModRevision(revision.value());
    return this;
  }

  /** Omits keys whose create revision is lower than {@code revision}. */
  public GetOptions minCreateRevision(Revision revision) {
    requireNonNull(revision, "revision");
    request.setMinCreateRevision(revision.value());
    return this;
  }

  /** Omits keys whose create revision is higher than {@code revision}. */
  public GetOptions maxCreateRevision(Revision revision) {
    requireNonNull(revision, "revision");
    request.setMaxCreateRevision(revision.value());
    return this;
  }

  /** Returns the options that are set. */
  @Override
  public String toString() {
    return "GetOptions" + new ChosenGet(request.build(), after).describe();
  }
}
