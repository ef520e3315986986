package io.etcd.jetcd.op;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.support.Util;

/** A transaction condition, which compares one field of a key with a given value. Immutable. */
public class Cmp {
  /**
   * The comparison operator. The stored field is its left operand, and the given value is its right
   * operand.
   */
  public enum Op {
    EQUAL,
    GREATER,
    LESS,
    NOT_EQUAL
  }

  private final ByteString key;
  private final Op relation;
  private final CmpTarget<?> target;

  /**
   * Creates a condition on {@code key}. {@code target} selects the field, and supplies the value to
   * compare it with.
   */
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
