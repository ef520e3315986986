package dev.rondo.etcd.integration.batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;

/** A client whose calls a test can make gather, beside a plain one, on an empty store. */
@Timeout(120)
abstract class BatchingClient {
  static final int CALLS = 100;

  /** The number of a call in the middle of a burst. */
  static final int ODD = 50;

  static final KeyRange KEYS = KeyRange.prefix("a/k");

  @Parameter BatchServer server;

  final Gathering gathering = new Gathering();
  Etcd etcd;
  AsyncKvClient kv;
  KvClient plain;

  @BeforeEach
  void connect() {
    plain = server.root.kv();
    plain.delete(KeyRange.all());
    etcd = gathering.connect(server.client());
    etcd.kv().getAll(Collections.nCopies(CALLS, "a/connected")); // batches of gets begin small
    kv = etcd.kv().async();
  }

  @AfterEach
  void close() {
    gathering.release();
    etcd.close();
  }

  static String key(int number) {
    return "a/k" + number;
  }

  /** Returns a client that writes exactly once, and has slots for the first few writes. */
  AsyncKvClient once() {
    AsyncKvClient once = kv.with(call -> call.exactlyOnce(true));
    gathering.burst(3, i -> once.put("a/warm" + i, "")).forEach(CompletableFuture::join);
    return once;
  }

  /** Puts the keys with numbers below {@code count}; the value of each is its number. */
  void fill(int count) {
    plain.putAll(
        IntStream.range(0, count)
            .boxed()
            .collect(Collectors.toMap(BatchingClient::key, String::valueOf)));
  }

  List<KeyValue> stored() {
    return plain.get(KEYS).kvs();
  }

  static EtcdException failure(CompletableFuture<?> call) {
    return catchThrowableOfType(EtcdException.class, () -> Blocking.await(call));
  }

  /** Checks that the odd call was in a batch, was refused, and has taken no other call along. */
  void assertOnlyOddCallFails(List<? extends CompletableFuture<?>> calls, String key, Code code) {
    assertThat(gathering.batchedKeys()).contains(key);
    assertThat(calls).filteredOn(CompletableFuture::isCompletedExceptionally).hasSize(1);
    assertThat(failure(calls.get(ODD)).code()).isEqualTo(code);
    assertThat(failure(calls.get(ODD)).outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
  }

  void assertWrittenOnce(int keys) {
    assertThat(stored()).hasSize(keys).allMatch(each -> each.version() == 1);
  }
}
