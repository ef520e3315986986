package io.etcd.jetcd.op;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.api.Compare;

/**
 * The part of a {@link Cmp} that selects a key's field, such as its version, and holds the value to
 * compare that field with.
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

  /**
   * Compares the key's version, which counts its writes since it was created. A missing key has
   * version 0.
   */
  public static VersionCmpTarget version(long operand) {
    return new VersionCmpTarget(operand);
  }

  /** Compares the revision at which the key was created. For a missing key, that revision is 0. */
  public static CreateRevisionCmpTarget createRevision(long operand) {
    return new CreateRevisionCmpTarget(operand);
  }

  /**
   * Compares the revision at which the key was last written. For a missing key, that revision is 0.
   */
  public static ModRevisionCmpTarget modRevision(long operand) {
    return new ModRevisionCmpTarget(operand);
  }

  /** Compares the key's value. For a missing key, the condition is false with every operator. */
  public static ValueCmpTarget value(ByteSequence operand) {
    return new ValueCmpTarget(operand.toByteString());
  }

  /** Returns the field to compare. */
  public Compare.CompareTarget getTarget() {
    return field;
  }

  /** Returns the value that the field is compared with. */
  public T getTargetValue() {
    return operand;
  }

  /** A comparison of a key's version; see {@link CmpTarget#version}. */
  public static final class VersionCmpTarget extends CmpTarget<Long> {
    private VersionCmpTarget(long operand) {
      super(Compare.CompareTarget.VERSION, operand);
    }
  }

  /** A comparison of a key's create revision; see {@link CmpTarget#createRevision}. */
  public static final class CreateRevisionCmpTarget extends CmpTarget<Long> {
    private CreateRevisionCmpTarget(long operand) {
      super(Compare.CompareTarget.CREATE, operand);
    }
  }

  /** A comparison of a key's mod revision; see {@link CmpTarget#modRevision}. */
  public static final class ModRevisionCmpTarget extends CmpTarget<Long> {
    private ModRevisionCmpTarget(long operand) {
      super(Compare.CompareTarget.MOD, operand);
    }
  }

  /** A comparison of a key's value; see {@link CmpTarget#value}. */
  public static final class ValueCmpTarget extends CmpTarget<ByteString> {
    private ValueCmpTarget(ByteString operand) {
      super(Compare.CompareTarget.VALUE, operand);
    }
  }
}
