package io.etcd.jetcd.op;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.api.Compare;

/**
 * A field of a key, and what it is compared with.
 *
 * @param <T> the type of the field
 */
public abstract class CmpTarget<T> {
  private final Compare.CompareTarget field;
  private final T operand;

  /** Compares {@code field} with {@code operand}. */
  protected CmpTarget(Compare.CompareTarget field, T operand) {
    this.field = field;
    this.operand = operand;
  }

  /** Compares the number of writes since the key was created; 0 if it is missing. */
  public static VersionCmpTarget version(long operand) {
    return new VersionCmpTarget(operand);
  }

  /** Compares the revision that created the key; 0 if it is missing. */
  public static CreateRevisionCmpTarget createRevision(long operand) {
    return new CreateRevisionCmpTarget(operand);
  }

  /** Compares the revision of the last write; 0 if the key is missing. */
  public static ModRevisionCmpTarget modRevision(long operand) {
    return new ModRevisionCmpTarget(operand);
  }

  /** Compares the value, which is always false if the key is missing. */
  public static ValueCmpTarget value(ByteSequence operand) {
    return new ValueCmpTarget(operand.toByteString());
  }

  /** Returns the field. */
  public Compare.CompareTarget getTarget() {
    return field;
  }

  /** Returns what the field is compared with. */
  public T getTargetValue() {
    return operand;
  }

  /** See {@link CmpTarget#version}. */
  public static final class VersionCmpTarget extends CmpTarget<Long> {
    private VersionCmpTarget(long operand) {
      super(Compare.CompareTarget.VERSION, operand);
    }
  }

  /** See {@link CmpTarget#createRevision}. */
  public static final class CreateRevisionCmpTarget extends CmpTarget<Long> {
    private CreateRevisionCmpTarget(long operand) {
      super(Compare.CompareTarget.CREATE, operand);
    }
  }

  /** See {@link CmpTarget#modRevision}. */
  public static final class ModRevisionCmpTarget extends CmpTarget<Long> {
    private ModRevisionCmpTarget(long operand) {
      super(Compare.CompareTarget.MOD, operand);
    }
  }

  /** See {@link CmpTarget#value}. */
  public static final class ValueCmpTarget extends CmpTarget<ByteString> {
    private ValueCmpTarget(ByteString operand) {
      super(Compare.CompareTarget.VALUE, operand);
    }
  }
}
