package dev.rondo.etcd.integration.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The calls that are tested under each fault. */
public enum KvCall {
  PUT,
  DELETE,
  TXN,
  GET,
  LOCAL_GET,
  LOCAL_TXN;

  /**
   * The result of one call.
   *
   * @param header the header of the response; null if the call failed
   * @param failure null if the call succeeded
   */
  public record KvCallResult(
      @Nullable ResponseHeader header, @Nullable EtcdException failure, Duration took) {
    /** Returns the time that the slowest of at least one call took. */
    public static Duration longest(List<KvCallResult> calls) {
      return calls.stream().map(KvCallResult::took).max(Duration::compareTo).orElseThrow();
    }

    /** Checks that no call has failed, and returns the IDs of the members that have responded. */
    public static List<Long> servers(List<KvCallResult> calls) {
      assertThat(calls).map(KvCallResult::failure).containsOnlyNulls();
      return calls.stream().map(call -> call.header().memberId().value()).toList();
    }

    public boolean hasFailed() {
      return failure != null;
    }

    /**
     * Returns whether the cluster rejected the call with {@code code} until its timeout ended, even
     * if one more attempt was in flight then.
     */
    public boolean wasRefused(Code code) {
      return failure != null
          && (failure.code() == code
              || (failure.code() == Code.DEADLINE_EXCEEDED
                  && Arrays.stream(failure.getSuppressed())
                      .anyMatch(earlier -> earlier.getMessage().endsWith(code.text()))));
    }
  }

  public ResponseHeader of(KvClient kv, String key) {
    return switch (this) {
      case PUT -> kv.put(key, "value").header();
      case DELETE -> kv.delete(key).header();
      case TXN -> kv.txn(Txn.of(Op.put(key, "value"))).header();
      case GET -> kv.get(KeyRange.key(key)).header();
      case LOCAL_GET -> kv.get(KeyRange.key(key), get -> get.serializable()).header();
      case LOCAL_TXN ->
          kv.txn(Txn.of(Op.get(KeyRange.key(key), get -> get.serializable()))).header();
    };
  }

  /** Makes the call this many times, one after another. */
  public List<KvCallResult> tried(int times, KvClient kv) {
    return Stream.generate(() -> tried(kv, "key")).limit(times).toList();
  }

  /** Makes the call and returns its result. */
  public KvCallResult tried(KvClient kv, String key) {
    long start = System.nanoTime();
    ResponseHeader header = null;
    EtcdException failure = null;
    try {
      header = of(kv, key);
    } catch (EtcdException e) {
      failure = e;
    }
    return new KvCallResult(header, failure, Duration.ofNanos(System.nanoTime() - start));
  }
}
