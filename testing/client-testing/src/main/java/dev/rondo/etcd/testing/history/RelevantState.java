package dev.rondo.etcd.testing.history;

import dev.rondo.etcd.testing.history.TxnCondition.Field;
import java.util.ArrayList;
import java.util.List;

/** Reduces a store to the part that can still affect a response of the history. */
final class RelevantState {
  private final Observations observations;
  private final ConditionIndex conditionIndex;

  RelevantState(Observations observations, ConditionIndex conditionIndex) {
    this.observations = observations;
    this.conditionIndex = conditionIndex;
  }

  /** Returns a list that is equal for two stores if all later responses are the same for both. */
  List<KeyState> of(StoreModel storeModel, long revision) {
    var entries = new ArrayList<KeyState>();
    storeModel.entries().forEach(keyState -> entries.add(of(keyState, revision)));
    return entries;
  }

  private KeyState of(KeyState keyState, long revision) {
    var key = keyState.key();
    if (observations.show(keyState, revision)) {
      return keyState;
    }
    boolean alive = observations.showLife(keyState, revision);
    return new KeyState(
        key,
        conditionIndex.areAbout(key, keyState.value()) ? keyState.value() : "",
        alive
            ? keyState.createRevision()
            : ifAsked(key, Field.CREATE_REVISION, keyState.createRevision()),
        ifAsked(key, Field.MOD_REVISION, keyState.modRevision()),
        alive ? keyState.version() : ifAsked(key, Field.VERSION, keyState.version()));
  }

  private long ifAsked(String key, Field field, long number) {
    return conditionIndex.areAbout(key, field, number) ? number : 0;
  }
}
