package io.etcd.jetcd.op;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.support.Util;

/** A condition of a transaction. */
public class Cmp {
  /** How what is stored must relate to the target. */
  public enum Op {
    EQUAL,
    GREATER,
    LESS,
    NOT_EQUAL
  }

  private final ByteString key;
  private final Op relation;
  private final CmpTarget<?> target;

  /** Compares a field of {@code key} with {@code target}. */
  public Cmp(ByteSequence key, Op relation, CmpTarget<?> target) {
    this.key = key.toByteString();
    this.relation = relation;
    this.target = target;
  }

  Compare message(ByteSequence namespace) {
    Compare.Builder compare =
        Compare.newBuilder()
            .setKey(Util.prefixNamespace(key, namespace))
            .setResult(Compare.CompareResult.valueOf(relation.name()))
            .setTarget(target.getTarget());
    Object operand = target.getTargetValue();
    switch (target.getTarget()) {
      case VALUE -> compare.setValue((ByteString) operand);
      case VERSION -> compare.setVersion((Long) operand);
      case CREATE -> compare.setCreateRevision((Long) operand);
      case MOD -> compare.setModRevision((Long) operand);
      default -> compare.setLease((Long) operand);
    }
    return compare.build();
  }
}
