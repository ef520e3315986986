package dev.rondo.etcd.api;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.internal.Internal;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a call fails. {@link #code} is the reason; {@link #outcome} is whether a write may
 * have been applied nevertheless.
 *
 * <p>The message is one line with the operation, the {@link #reason}, the endpoint and the number
 * of attempts. It never contains a value or a credential, and a key only where that is the reason:
 * a missing permission, the holder of a lock, or a value that cannot be decoded. Failures of
 * earlier attempts are attached as suppressed exceptions.
 */
public class EtcdException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final Code code;
  private final WriteOutcome outcome;
  private final String operation;
  private final String reason;
  private final @Nullable String endpoint;
  private final int attempts;

  /**
   * Creates an exception for your own unit tests, for example to be thrown by a mock. It stands for
   * a call that has failed with {@code code} and has not changed anything.
   *
   * <pre>{@code
   * EtcdException failure = EtcdException.forTest(Code.NO_LEADER);
   * }</pre>
   */
  public static EtcdException forTest(Code code) {
    return forTest(code, WriteOutcome.NOT_APPLIED);
  }

  /**
   * Creates an exception with the given code and outcome for your own unit tests. Its {@link
   * #operation} is {@code test}, and it has no endpoint and no attempts.
   *
   * @return an {@link OutcomeUnknownException} if {@code outcome} is {@link WriteOutcome#UNKNOWN},
   *     and otherwise a plain {@code EtcdException}
   */
  public static EtcdException forTest(Code code, WriteOutcome outcome) {
    requireNonNull(code, "code");
    requireNonNull(outcome, "outcome");
    return of(code, outcome, "test", "simulated failure with code " + code, null);
  }

  /**
   * Returns the exception for a failed call. This is an {@link OutcomeUnknownException} if the
   * write may have been applied.
   *
   * @param code the reason
   * @param outcome whether the write may have been applied
   * @param call the operation, its last endpoint and the number of attempts
   * @param detail one sentence about what happened
   * @param cause the underlying exception, if any
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
  public static EtcdException of(
      Code code, WriteOutcome outcome, Call call, String detail, @Nullable Throwable cause) {
    return outcome == WriteOutcome.UNKNOWN
        ? new OutcomeUnknownException(code, call, detail, cause)
        : new EtcdException(code, outcome, call, detail, cause);
  }

  /**
   * Returns the exception for an operation that failed outside of a call. The endpoint and the
   * number of attempts are those of {@code cause}, if it is the failure of a call. A {@link
   * MisconfigurationException} stays one.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
  public static EtcdException of(
      Code code, WriteOutcome outcome, String operation, String detail, @Nullable Throwable cause) {
    Call call =
        cause instanceof EtcdException failed
            ? Call.of(operation, failed)
            : new Call(operation, null, 0);
    return cause instanceof MisconfigurationException && outcome == WriteOutcome.NOT_APPLIED
        ? new MisconfigurationException(code, call, detail, cause)
        : of(code, outcome, call, detail, cause);
  }

  /** Creates an exception for a subclass; {@code detail} becomes its {@link #reason}. */
  protected EtcdException(
      Code code, WriteOutcome outcome, Call call, String detail, @Nullable Throwable cause) {
    super(call.operation + ": " + detail + call.where(), cause);
    this.code = code;
    this.outcome = outcome;
    this.operation = call.operation;
    this.reason = detail;
    this.endpoint = call.endpoint;
    this.attempts = call.attempts;
  }

  /** Returns why the call failed. */
  public Code code() {
    return code;
  }

  /**
   * Returns whether a write may have been applied. For reads this is always {@link
   * WriteOutcome#NOT_APPLIED}.
   */
  public WriteOutcome outcome() {
    return outcome;
  }

  /** Returns the operation, such as {@code put}. */
  public String operation() {
    return operation;
  }

  /**
   * Returns what happened, and what helps if that is known: the message without the operation, the
   * endpoint and the attempts. The text is for people, and may change.
   */
  public String reason() {
    return reason;
  }

  /** Returns the endpoint of the last attempt, or empty if it reached none. */
  public Optional<String> endpoint() {
    return Optional.ofNullable(endpoint);
  }

  /**
   * Returns the number of attempts, including those that reached no endpoint; 0 if the call failed
   * before the first one.
   */
  public int attempts() {
    return attempts;
  }

  /**
   * Identifies a failed call.
   *
   * @param operation the operation, such as {@code put}
   * @param endpoint the endpoint of the last attempt, or null if it reached none
   * @param attempts the number of attempts
   */
  public record Call(String operation, @Nullable String endpoint, int attempts) {
    /**
     * Returns the call of {@code failure} under the name of another operation.
     *
     * @hidden
     */
    @Internal
    @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
    public static Call of(String operation, EtcdException failure) {
      return new Call(operation, failure.endpoint, failure.attempts);
    }

    private String where() {
      if (endpoint == null && attempts == 0) {
        return "";
      }
      String at = endpoint == null ? "no endpoint" : "endpoint " + endpoint;
      return " [" + at + ", attempts " + attempts + "]";
    }
  }
}
