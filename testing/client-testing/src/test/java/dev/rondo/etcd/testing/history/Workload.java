package dev.rondo.etcd.testing.history;

import static dev.rondo.etcd.testing.history.TxnCondition.ConditionOperator.EQUAL;
import static dev.rondo.etcd.testing.history.TxnCondition.ConditionOperator.GREATER;
import static dev.rondo.etcd.testing.history.TxnCondition.ConditionOperator.LESS;
import static dev.rondo.etcd.testing.history.TxnCondition.ConditionOperator.NOT_EQUAL;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

/** Generates random operations of one client, which use the responses that it received. */
final class Workload {
  private final Random random;
  private final int keys;
  private final AtomicInteger values; // shared by all clients
  private final Map<String, KeyState> seen = new HashMap<>();

  Workload(Random random, int keys, AtomicInteger values) {
    this.random = random;
    this.keys = keys;
    this.values = values;
  }

  void learn(OperationResponse operationResponse) {
    operationResponse.result().entries().forEach(keyState -> seen.put(keyState.key(), keyState));
  }

  Operation next() {
    int roll = random.nextInt(100);
    if (roll < 30) {
      return put(random.nextInt(keys));
    }
    if (roll < 55) {
      return new Operation.Get(someKeys(), false);
    }
    if (roll < 65) {
      return new Operation.Get(someKeys(), true);
    }
    if (roll < 75) {
      return new Operation.Delete(someKeys(), random.nextBoolean());
    }
    return txn(true);
  }

  static Operation.Get everything() {
    return new Operation.Get(KeySpan.startingWith("k"), false);
  }

  private Operation.Put put(int key) {
    return new Operation.Put(key(key), "v" + values.incrementAndGet(), random.nextBoolean());
  }

  private KeySpan someKeys() {
    int first = random.nextInt(keys);
    if (random.nextInt(3) > 0) {
      return KeySpan.one(key(first));
    }
    return new KeySpan(key(first), key(first + 1 + random.nextInt(3)));
  }

  private Operation txn(boolean outer) {
    int first = random.nextInt(keys);
    int second = (first + 1 + random.nextInt(keys - 2)) % keys;
    var get = new Operation.Get(KeySpan.one(key(first)), false);
    return switch (random.nextInt(outer ? 6 : 5)) {
      case 0 -> new Operation.Txn(List.of(), List.of(put(first), put(second)), List.of());
      case 1 ->
          new Operation.Txn(List.of(condition(first)), List.of(get, put(first), get), List.of(get));
      case 2 ->
          new Operation.Txn(
              List.of(condition(first), condition(second)),
              List.of(put(first), put(second)),
              List.of(put(second)));
      case 3 ->
          new Operation.Txn(
              List.of(condition(first)),
              List.of(new Operation.Delete(KeySpan.one(key(first)), true), put(second)),
              List.of());
      case 4 -> new Operation.Txn(List.of(condition(first)), List.of(get), List.of());
      default ->
          new Operation.Txn(
              List.of(condition(first)), List.of(get, txn(false)), List.of(txn(false)));
    };
  }

  private TxnCondition condition(int number) {
    var key = key(number);
    var keyState = seen.get(key);
    if (keyState == null) {
      return TxnCondition.version(key, EQUAL, 0);
    }
    return switch (random.nextInt(6)) {
      case 0 ->
          TxnCondition.version(key, random.nextBoolean() ? GREATER : LESS, keyState.version());
      case 1 -> TxnCondition.value(key, EQUAL, keyState.value());
      case 2 -> TxnCondition.value(key, NOT_EQUAL, "v" + random.nextInt(values.get() + 1));
      case 3 -> TxnCondition.createRevision(key, EQUAL, keyState.createRevision());
      default -> TxnCondition.modRevision(key, EQUAL, keyState.modRevision());
    };
  }

  private static String key(int number) {
    return String.format(Locale.ROOT, "k%04d", number);
  }
}
