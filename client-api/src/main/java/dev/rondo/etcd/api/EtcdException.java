package dev.rondo.etcd.api;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.internal.Internal;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a call to etcd fails. {@link #code} tells why the call failed, and {@link #outcome}
 * tells whether a write may have been applied despite the failure. If the write may have been
 * applied, the exception is an {@link OutcomeUnknownException}. Bulk operations such as {@code
 * putAll} differ: they can succeed in part, and throw a {@code BulkException}.
 *
 * <pre>{@code
 * try {
 *   kv.put("orders/17", "paid");
 * } catch (OutcomeUnknownException e) {
 *   System.out.println("the write may have been applied: " + e.getMessage());
 * } catch (EtcdException e) { // the write was not applied
 *   switch (e.code().category()) {
 *     case RETRY_LATER -> System.out.println("etcd is unavailable, try again later");
 *     case ACCESS_DENIED -> System.out.println("check the credentials and permissions");
 *     default -> throw e;
 *   }
 * }
 * }</pre>
 *
 * <p>The message is one line that consists of the operation, the {@link #reason}, the endpoint and
 * the number of attempts. If the call made several attempts, the earlier failures are attached as
 * suppressed exceptions.
 *
 * <p>The message never contains a value or a credential. It contains a key only if the key explains
 * the failure:
 *
 * <ul>
 *   <li>The user lacks a permission for the key.
 *   <li>The key identifies the holder of a lock.
 *   <li>The key's value cannot be decoded.
 *   <li>The key's name cannot be decoded, because {@code KvClient.children} found that it is not
 *       valid UTF-8.
 * </ul>
 *
 * <p>To simulate a failure in your own unit tests, create an exception with {@link #forTest(Code)}.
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
   * Creates an exception for your own unit tests, for example for a mock to throw. The exception
   * represents a call that has failed with {@code code} and has not changed anything.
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
   * #operation} is {@code test}, and it has no endpoint and no attempts. For a {@link
   * ResultLostException} or a {@link MisconfigurationException}, call the constructor of that class
   * instead.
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
   * Creates the exception for a failed call. The result is an {@link OutcomeUnknownException} if
   * the write may have been applied.
   *
   * @param code the error code
   * @param outcome whether the write may have been applied
   * @param call the operation, its last endpoint and the number of attempts
   * @param detail a description of what happened, which becomes the {@link #reason}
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
   * Creates the exception for a failure that has no endpoint or attempts of its own, such as the
   * failure of an operation that consists of several calls. If {@code cause} is an {@code
   * EtcdException}, the endpoint and the number of attempts are copied from it. If {@code cause} is
   * a {@link MisconfigurationException} and nothing was applied, the result is also a {@code
   * MisconfigurationException}.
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

  /** The constructor for subclasses. {@code detail} becomes the exception's {@link #reason}. */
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

  /** Returns the error code, which tells why the call failed. */
  public Code code() {
    return code;
  }

  /**
   * Returns {@link WriteOutcome#NOT_APPLIED} if the call certainly changed nothing, which is always
   * true for a read. Otherwise returns {@link WriteOutcome#UNKNOWN}.
   *
   * <p>There is no separate outcome for a write that was applied, but whose response was lost. A
   * {@link ResultLostException}, which reports that case, therefore also returns {@code UNKNOWN}.
   */
  public WriteOutcome outcome() {
    return outcome;
  }

  /** Returns the name of the operation that failed, such as {@code put}. */
  public String operation() {
    return operation;
  }

  /**
   * Returns a description of what happened, including advice if the client has any. This is the
   * exception's message without the operation, the endpoint and the number of attempts. The text is
   * meant for people and may change between releases, so use {@link #code} to handle errors in
   * code.
   */
  public String reason() {
    return reason;
  }

  /**
   * Returns the endpoint of the last attempt, or empty if that attempt did not reach an endpoint.
   */
  public Optional<String> endpoint() {
    return Optional.ofNullable(endpoint);
  }

  /**
   * Returns the number of attempts, including attempts that did not reach an endpoint. Returns 0 if
   * the call failed before its first attempt.
   */
  public int attempts() {
    return attempts;
  }

  /**
   * The details of a failed call that an {@link EtcdException} reports in addition to the reason.
   *
   * @param operation the name of the operation, such as {@code put}
   * @param endpoint the endpoint of the last attempt, or null if that attempt did not reach an
   *     endpoint
   * @param attempts the number of attempts
   */
  public record Call(String operation, @Nullable String endpoint, int attempts) {
    /**
     * Returns a {@code Call} that has the given operation name, and the endpoint and the number of
     * attempts of {@code failure}.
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
