package dev.rondo.etcd.api;

import dev.rondo.etcd.api.internal.Internal;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The error code of an {@link EtcdException}, which tells why a call failed. To handle a particular
 * error, compare the code with a constant such as {@link #LEASE_NOT_FOUND}. For all other errors,
 * use the code's {@link #category}.
 *
 * <p>There are three groups of codes:
 *
 * <ul>
 *   <li><b>etcd's errors</b>, from {@link #EMPTY_KEY} to {@link #DUPLICATE_WATCH_ID}. Each error
 *       that etcd defines in its {@code rpctypes} package has a code. The client recognizes these
 *       errors by their {@linkplain #text text}, because many errors share one gRPC status code,
 *       and because etcd 3.6 gave three errors a different status code.
 *   <li><b>gRPC status codes</b>, from {@link #CANCELLED} to {@link #UNAUTHENTICATED}. If the
 *       client does not recognize the text of an error, it uses the code for the gRPC status, and
 *       includes the text in the exception's message. A later release may give such an error its
 *       own code.
 *   <li><b>Errors that the client detects itself</b>, starting with {@link #CLOSED}.
 * </ul>
 *
 * <p>Later releases may add constants, so give every {@code switch} over a code a {@code default}
 * branch.
 */
public enum Code {
  /** {@code etcdserver: key is not provided}. */
  EMPTY_KEY("etcdserver: key is not provided", Category.INVALID_REQUEST),
  /**
   * {@code etcdserver: key not found}: a put with {@code ignoreValue} or {@code ignoreLease} refers
   * to a key that does not exist. A get of a missing key does not fail, but returns an empty
   * result.
   */
  KEY_NOT_FOUND("etcdserver: key not found", Category.CONFLICT),
  /**
   * {@code etcdserver: value is provided}: a put has both a value and the option {@code
   * ignoreValue}.
   */
  VALUE_PROVIDED("etcdserver: value is provided", Category.INVALID_REQUEST),
  /**
   * {@code etcdserver: lease is provided}: a put has both a lease and the option {@code
   * ignoreLease}.
   */
  LEASE_PROVIDED("etcdserver: lease is provided", Category.INVALID_REQUEST),
  /**
   * {@code etcdserver: too many operations in txn request}: a transaction exceeds the server's
   * {@code --max-txn-ops}.
   */
  TOO_MANY_OPS("etcdserver: too many operations in txn request", Category.INVALID_REQUEST),
  /**
   * {@code etcdserver: duplicate key given in txn request}: a transaction writes the same key
   * twice.
   */
  DUPLICATE_KEY("etcdserver: duplicate key given in txn request", Category.INVALID_REQUEST),
  /** {@code etcdserver: invalid client api version}. */
  INVALID_CLIENT_API_VERSION("etcdserver: invalid client api version", Category.INVALID_REQUEST),
  /** {@code etcdserver: invalid sort option}. */
  INVALID_SORT_OPTION("etcdserver: invalid sort option", Category.INVALID_REQUEST),
  /**
   * {@code etcdserver: mvcc: required revision has been compacted}: etcd has removed the requested
   * revision from its history.
   */
  COMPACTED("etcdserver: mvcc: required revision has been compacted", Category.CONFLICT),
  /**
   * {@code etcdserver: mvcc: required revision is a future revision}: etcd has not reached the
   * requested revision yet.
   */
  FUTURE_REVISION("etcdserver: mvcc: required revision is a future revision", Category.CONFLICT),
  /**
   * {@code etcdserver: mvcc: database space exceeded}: etcd's storage quota is used up. The write
   * may still have been applied, because if etcd detects the problem only while it is applying a
   * write, it completes the write and then returns this error.
   */
  NO_SPACE(
      "etcdserver: mvcc: database space exceeded", Category.NEEDS_OPERATOR, WriteOutcome.UNKNOWN),
  /**
   * {@code etcdserver: requested lease not found}: the lease has expired, was revoked, or never
   * existed.
   */
  LEASE_NOT_FOUND("etcdserver: requested lease not found", Category.CONFLICT),
  /** {@code etcdserver: lease already exists}. */
  LEASE_EXIST("etcdserver: lease already exists", Category.CONFLICT),
  /** {@code etcdserver: too large lease TTL}. */
  LEASE_TTL_TOO_LARGE("etcdserver: too large lease TTL", Category.INVALID_REQUEST),
  /** {@code etcdserver: watch canceled}. */
  WATCH_CANCELED("etcdserver: watch canceled", Category.CANCELLED, WriteOutcome.UNKNOWN),
  /** {@code etcdserver: member ID already exist}. */
  MEMBER_EXIST("etcdserver: member ID already exist", Category.CONFLICT),
  /** {@code etcdserver: Peer URLs already exists}. */
  PEER_URL_EXIST("etcdserver: Peer URLs already exists", Category.CONFLICT),
  /** {@code etcdserver: re-configuration failed due to not enough started members}. */
  MEMBER_NOT_ENOUGH_STARTED(
      "etcdserver: re-configuration failed due to not enough started members", Category.CONFLICT),
  /** {@code etcdserver: given member URLs are invalid}. */
  MEMBER_BAD_URLS("etcdserver: given member URLs are invalid", Category.INVALID_REQUEST),
  /** {@code etcdserver: member not found}. */
  MEMBER_NOT_FOUND("etcdserver: member not found", Category.CONFLICT),
  /** {@code etcdserver: can only promote a learner member}. */
  MEMBER_NOT_LEARNER("etcdserver: can only promote a learner member", Category.CONFLICT),
  /** {@code etcdserver: can only promote a learner member which is in sync with leader}. */
  LEARNER_NOT_READY(
      "etcdserver: can only promote a learner member which is in sync with leader",
      Category.CONFLICT),
  /** {@code etcdserver: too many learner members in cluster}. */
  TOO_MANY_LEARNERS("etcdserver: too many learner members in cluster", Category.CONFLICT),
  /**
   * {@code etcdserver: cluster ID mismatch}. The client also reports this code itself if an
   * endpoint belongs to a different cluster than the one that the client uses, or if another
   * cluster has answered a write, which it may then have applied. For a cluster that was restored
   * from a backup, see {@code ConnectionBuilder.allowNewCluster}.
   */
  CLUSTER_ID_MISMATCH(
      "etcdserver: cluster ID mismatch", Category.NEEDS_OPERATOR, WriteOutcome.UNKNOWN),
  /**
   * {@code etcdserver: request is too large}: the request exceeds the server's {@code
   * --max-request-bytes}.
   */
  REQUEST_TOO_LARGE("etcdserver: request is too large", Category.INVALID_REQUEST),
  /** {@code etcdserver: too many requests}: etcd is overloaded. */
  TOO_MANY_REQUESTS("etcdserver: too many requests", Category.RETRY_LATER),
  /** {@code etcdserver: root user does not exist}. */
  ROOT_USER_NOT_EXIST("etcdserver: root user does not exist", Category.CONFLICT),
  /** {@code etcdserver: root user does not have root role}. */
  ROOT_ROLE_NOT_EXIST("etcdserver: root user does not have root role", Category.CONFLICT),
  /** {@code etcdserver: user name already exists}. */
  USER_ALREADY_EXIST("etcdserver: user name already exists", Category.CONFLICT),
  /**
   * {@code etcdserver: user name is empty}: the cluster requires authentication, but the client
   * sent no credentials.
   */
  USER_EMPTY("etcdserver: user name is empty", Category.ACCESS_DENIED),
  /** {@code etcdserver: user name not found}. */
  USER_NOT_FOUND("etcdserver: user name not found", Category.CONFLICT),
  /** {@code etcdserver: role name already exists}. */
  ROLE_ALREADY_EXIST("etcdserver: role name already exists", Category.CONFLICT),
  /** {@code etcdserver: role name not found}. */
  ROLE_NOT_FOUND("etcdserver: role name not found", Category.CONFLICT),
  /** {@code etcdserver: role name is empty}. */
  ROLE_EMPTY("etcdserver: role name is empty", Category.INVALID_REQUEST),
  /**
   * {@code etcdserver: authentication failed, invalid user ID or password}. The client also reports
   * this code if it sends a password for a user that was created without one.
   */
  AUTH_FAILED(
      "etcdserver: authentication failed, invalid user ID or password", Category.ACCESS_DENIED),
  /**
   * {@code etcdserver: permission not given}: a request to grant a permission to a role does not
   * contain a permission.
   */
  PERMISSION_NOT_GIVEN("etcdserver: permission not given", Category.INVALID_REQUEST),
  /** {@code etcdserver: permission denied}. */
  PERMISSION_DENIED("etcdserver: permission denied", Category.ACCESS_DENIED),
  /** {@code etcdserver: role is not granted to the user}. */
  ROLE_NOT_GRANTED("etcdserver: role is not granted to the user", Category.CONFLICT),
  /** {@code etcdserver: permission is not granted to the role}. */
  PERMISSION_NOT_GRANTED("etcdserver: permission is not granted to the role", Category.CONFLICT),
  /** {@code etcdserver: authentication is not enabled}. */
  AUTH_NOT_ENABLED("etcdserver: authentication is not enabled", Category.CONFLICT),
  /** {@code etcdserver: invalid auth token}. */
  INVALID_AUTH_TOKEN("etcdserver: invalid auth token", Category.ACCESS_DENIED),
  /**
   * {@code etcdserver: invalid auth management}: etcd does not allow this change to users or roles,
   * such as deleting the root user while authentication is enabled.
   */
  INVALID_AUTH_MANAGEMENT("etcdserver: invalid auth management", Category.INVALID_REQUEST),
  /**
   * {@code etcdserver: revision of auth store is old}: users or roles have changed since the
   * request was authenticated.
   */
  AUTH_OLD_REVISION("etcdserver: revision of auth store is old", Category.ACCESS_DENIED),
  /** {@code etcdserver: no leader}. */
  NO_LEADER("etcdserver: no leader", Category.RETRY_LATER),
  /**
   * {@code etcdserver: not leader}: only the leader can handle the request, but it was sent to
   * another member.
   */
  NOT_LEADER("etcdserver: not leader", Category.RETRY_LATER),
  /** {@code etcdserver: leader changed}. */
  LEADER_CHANGED("etcdserver: leader changed", Category.RETRY_LATER, WriteOutcome.UNKNOWN),
  /** {@code etcdserver: not capable}. */
  NOT_CAPABLE("etcdserver: not capable", Category.RETRY_LATER),
  /** {@code etcdserver: server stopped}. */
  STOPPED("etcdserver: server stopped", Category.RETRY_LATER, WriteOutcome.UNKNOWN),
  /**
   * {@code etcdserver: request timed out}: etcd's own timeout expired, not the call's timeout. As
   * with the other {@code TIMEOUT} codes, a write may have been applied.
   */
  TIMEOUT("etcdserver: request timed out", Category.RETRY_LATER, WriteOutcome.UNKNOWN),
  /** {@code etcdserver: request timed out, possibly due to previous leader failure}. */
  TIMEOUT_DUE_TO_LEADER_FAIL(
      "etcdserver: request timed out, possibly due to previous leader failure",
      Category.RETRY_LATER,
      WriteOutcome.UNKNOWN),
  /** {@code etcdserver: request timed out, possibly due to connection lost}. */
  TIMEOUT_DUE_TO_CONNECTION_LOST(
      "etcdserver: request timed out, possibly due to connection lost",
      Category.RETRY_LATER,
      WriteOutcome.UNKNOWN),
  /** {@code etcdserver: request timed out, waiting for the applied index took too long}. */
  TIMEOUT_WAIT_APPLIED_INDEX(
      "etcdserver: request timed out, waiting for the applied index took too long",
      Category.RETRY_LATER,
      WriteOutcome.UNKNOWN),
  /**
   * {@code etcdserver: unhealthy cluster}: too few members are healthy, for example to add or
   * remove a member safely.
   */
  UNHEALTHY("etcdserver: unhealthy cluster", Category.RETRY_LATER),
  /**
   * {@code etcdserver: corrupt cluster}. The client also reports this code itself if a read or a
   * cache may return damaged data, and no other member can confirm that data.
   */
  CORRUPT("etcdserver: corrupt cluster", Category.NEEDS_OPERATOR),
  /** {@code etcdserver: rpc not supported for learner}. */
  NOT_SUPPORTED_FOR_LEARNER("etcdserver: rpc not supported for learner", Category.RETRY_LATER),
  /**
   * {@code etcdserver: bad leader transferee}: the member that was to become the leader is not a
   * voting member.
   */
  BAD_LEADER_TRANSFEREE("etcdserver: bad leader transferee", Category.INVALID_REQUEST),
  /** {@code etcdserver: wrong downgrade target version format}. */
  WRONG_DOWNGRADE_VERSION_FORMAT(
      "etcdserver: wrong downgrade target version format", Category.INVALID_REQUEST),
  /** {@code etcdserver: invalid downgrade target version}. */
  INVALID_DOWNGRADE_TARGET_VERSION(
      "etcdserver: invalid downgrade target version", Category.INVALID_REQUEST),
  /** {@code etcdserver: cluster version not found during downgrade}. */
  CLUSTER_VERSION_UNAVAILABLE(
      "etcdserver: cluster version not found during downgrade", Category.CONFLICT),
  /** {@code etcdserver: cluster has a downgrade job in progress}. */
  DOWNGRADE_IN_PROCESS("etcdserver: cluster has a downgrade job in progress", Category.CONFLICT),
  /** {@code etcdserver: no inflight downgrade job}. */
  NO_INFLIGHT_DOWNGRADE("etcdserver: no inflight downgrade job", Category.CONFLICT),
  /** {@code etcdserver: request canceled}. */
  SERVER_CANCELED("etcdserver: request canceled", Category.RETRY_LATER, WriteOutcome.UNKNOWN),
  /** {@code etcdserver: context deadline exceeded}. */
  SERVER_DEADLINE_EXCEEDED(
      "etcdserver: context deadline exceeded", Category.RETRY_LATER, WriteOutcome.UNKNOWN),
  /** {@code raft proposal dropped}: the member could not forward the change to a leader. */
  RAFT_PROPOSAL_DROPPED("raft proposal dropped", Category.RETRY_LATER),
  /**
   * {@code not a primary lessor}: the member is no longer the leader, so it cannot renew leases.
   */
  NOT_PRIMARY_LESSOR("not a primary lessor", Category.RETRY_LATER),
  /** {@code mvcc: watcher range is empty}. */
  EMPTY_WATCH_RANGE("mvcc: watcher range is empty", Category.INVALID_REQUEST),
  /** {@code mvcc: duplicate watch ID provided on the WatchStream}. */
  DUPLICATE_WATCH_ID(
      "mvcc: duplicate watch ID provided on the WatchStream", Category.INVALID_REQUEST),

  /** The call was cancelled, by its caller or by the server. */
  CANCELLED(Category.CANCELLED, WriteOutcome.UNKNOWN),
  /** The server sent an error that the client does not recognize. */
  UNKNOWN(Category.UNKNOWN, WriteOutcome.UNKNOWN),
  /** The request was malformed. */
  INVALID_ARGUMENT(Category.INVALID_REQUEST, WriteOutcome.NOT_APPLIED),
  /** The call's timeout expired. */
  DEADLINE_EXCEEDED(Category.RETRY_LATER, WriteOutcome.UNKNOWN),
  /** Something that the request refers to does not exist. */
  NOT_FOUND(Category.CONFLICT, WriteOutcome.NOT_APPLIED),
  /** Something that the request would create already exists. */
  ALREADY_EXISTS(Category.CONFLICT, WriteOutcome.NOT_APPLIED),
  /** A resource limit or a quota was reached. */
  RESOURCE_EXHAUSTED(Category.NEEDS_OPERATOR, WriteOutcome.UNKNOWN),
  /** The server is not in a state in which it can perform the operation. */
  FAILED_PRECONDITION(Category.CONFLICT, WriteOutcome.NOT_APPLIED),
  /** The server aborted the operation. */
  ABORTED(Category.UNKNOWN, WriteOutcome.UNKNOWN),
  /** A number in the request is outside the valid range. */
  OUT_OF_RANGE(Category.INVALID_REQUEST, WriteOutcome.NOT_APPLIED),
  /**
   * The server does not support this operation: its version is too old, or the service is disabled.
   */
  UNIMPLEMENTED(Category.INVALID_REQUEST, WriteOutcome.NOT_APPLIED),
  /** The transport or the server violated its own protocol. */
  INTERNAL(Category.RETRY_LATER, WriteOutcome.UNKNOWN),
  /** No endpoint could be reached, or the connection was lost. */
  UNAVAILABLE(Category.RETRY_LATER, WriteOutcome.UNKNOWN),
  /**
   * Data was lost. The client reports this code if a write was answered by a member whose data
   * differs from the other members' data.
   */
  DATA_LOSS(Category.NEEDS_OPERATOR, WriteOutcome.UNKNOWN),
  /** The caller is not authenticated, or its credentials cannot be read. */
  UNAUTHENTICATED(Category.ACCESS_DENIED, WriteOutcome.NOT_APPLIED),

  /** The client was closed. */
  CLOSED(Category.CANCELLED, WriteOutcome.UNKNOWN),
  /**
   * A library that the client needs is missing from the class path or module path, or is too old.
   * The exception's message includes the missing class or method. "Supported versions" in the
   * manual lists the library versions that work.
   */
  INCOMPATIBLE_LIBRARY(Category.NEEDS_OPERATOR, WriteOutcome.UNKNOWN),
  /** The response exceeded the maximum size that the client or a proxy accepts. */
  RESPONSE_TOO_LARGE(Category.INVALID_REQUEST, WriteOutcome.UNKNOWN),
  /**
   * The server responded, but the response is not one that etcd would send. For example, the
   * endpoint is a web server, or its URL has the wrong scheme.
   */
  NOT_ETCD(Category.RETRY_LATER, WriteOutcome.UNKNOWN),
  /** The server's response is inconsistent, or does not match the request. */
  MALFORMED_RESPONSE(Category.UNKNOWN, WriteOutcome.UNKNOWN),
  /**
   * The write was not applied, because a guard does not hold. A guard is a condition that a guarded
   * client adds to each of its writes. You get a guarded client from {@code KvClient.guardedBy}, or
   * from {@code HeldLock.kv()}, whose guard is that the lock is still held.
   */
  GUARD_FAILED(Category.CONFLICT, WriteOutcome.NOT_APPLIED),
  /**
   * The client cannot tell whether an {@linkplain CallSettings.Builder#exactlyOnce exactly-once
   * write} was applied. The write's slot (the helper key that records the outcome) is gone, and the
   * slot's history has been compacted or cannot be read. The write may have been applied already,
   * but it cannot be applied later.
   */
  SLOT_LOST(Category.UNKNOWN, WriteOutcome.UNKNOWN),
  /**
   * An exactly-once write was applied, but its response was lost and the client cannot reconstruct
   * it. See {@link ResultLostException}.
   */
  RESULT_LOST(Category.UNKNOWN, WriteOutcome.UNKNOWN),
  /**
   * A key or a value cannot be decoded. If a {@link Codec} has failed, the exception is a {@link
   * DecodingException}. {@code KvClient.children} also uses this code, with a plain {@link
   * EtcdException}, if a child's name is not valid UTF-8.
   */
  UNDECODABLE(Category.UNKNOWN, WriteOutcome.NOT_APPLIED);

  /**
   * A group of error codes that a caller can handle in the same way. No categories will be added,
   * so a {@code switch} over them needs no {@code default} branch.
   */
  public enum Category {
    /** The cluster is unreachable, has no leader or is overloaded. Retry later. */
    RETRY_LATER,
    /** The request is invalid and cannot succeed unchanged. */
    INVALID_REQUEST,
    /**
     * The object that the request refers to does not exist, already exists, or is in the wrong
     * state. Read the current state, and then decide how to continue.
     */
    CONFLICT,
    /** The client is not authenticated, or the user lacks a permission. */
    ACCESS_DENIED,
    /** An operator must fix the cluster, its disks, or the application's libraries. */
    NEEDS_OPERATOR,
    /** The application or the server cancelled the call, or the application closed the client. */
    CANCELLED,
    /** There is no general advice for this error. Read the exception's message and its cause. */
    UNKNOWN
  }

  private static final String GO_PREFIX = "rpc error: code = ";
  private static final String GO_TEXT = " desc = ";
  private static final Map<String, Code> BY_TEXT = new HashMap<>();
  private static final Code[] BY_GRPC_CODE = {
    UNKNOWN, // status 0 is OK, which is not valid for an error
    CANCELLED,
    UNKNOWN,
    INVALID_ARGUMENT,
    DEADLINE_EXCEEDED,
    NOT_FOUND,
    ALREADY_EXISTS,
    PERMISSION_DENIED,
    RESOURCE_EXHAUSTED,
    FAILED_PRECONDITION,
    ABORTED,
    OUT_OF_RANGE,
    UNIMPLEMENTED,
    INTERNAL,
    UNAVAILABLE,
    DATA_LOSS,
    UNAUTHENTICATED
  };

  static {
    for (Code code : values()) {
      if (code.text != null) {
        BY_TEXT.put(code.text, code);
      }
    }
    // etcd 3.4 and older pass on these Go context errors without translating them.
    BY_TEXT.put("context deadline exceeded", SERVER_DEADLINE_EXCEEDED);
    BY_TEXT.put("context canceled", SERVER_CANCELED);
    // A member passes on this Raft error without translating it while the member shuts down, for
    // example after it has been removed from the cluster.
    BY_TEXT.put("raft: stopped", STOPPED);
    // For maintenance calls that require the root role, etcd passes on these internal errors
    // without translating them, at least up to version 3.5.
    BY_TEXT.put("auth: permission denied", PERMISSION_DENIED);
    BY_TEXT.put("auth: invalid auth token", INVALID_AUTH_TOKEN);
    BY_TEXT.put("auth: revision in header is old", AUTH_OLD_REVISION);
    BY_TEXT.put("auth: user name is empty", USER_EMPTY);
    BY_TEXT.put("auth: user not found", USER_NOT_FOUND);
    // No etcd version translates this authentication error into an error of its rpctypes package.
    BY_TEXT.put(
        "auth: authentication failed, password was given for no password user", AUTH_FAILED);
  }

  private final @Nullable String text;
  private final Category category;
  private final WriteOutcome outcome;

  /** Creates a code for an error that etcd returns only for requests that it has not applied. */
  Code(String text, Category category) {
    this(text, category, WriteOutcome.NOT_APPLIED);
  }

  Code(Category category, WriteOutcome outcome) {
    this(null, category, outcome);
  }

  Code(@Nullable String text, Category category, WriteOutcome outcome) {
    this.text = text;
    this.category = category;
    this.outcome = outcome;
  }

  /**
   * Returns the code for an error that a server sent. The text determines the code if it is a known
   * etcd error. Otherwise the gRPC status does.
   *
   * @param grpcCode the number of the gRPC status, from 1 to 16. Any other number is treated as 2
   *     ({@code UNKNOWN}).
   * @param text the text of the error. The prefix {@code rpc error: …}, which Go's gRPC library
   *     adds, is ignored.
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
  public static Code of(int grpcCode, @Nullable String text) {
    Code known = text == null ? null : BY_TEXT.get(withoutGoPrefix(text));
    if (known != null) {
      return known;
    }
    return grpcCode > 0 && grpcCode < BY_GRPC_CODE.length ? BY_GRPC_CODE[grpcCode] : UNKNOWN;
  }

  private static String withoutGoPrefix(String text) {
    if (!text.startsWith(GO_PREFIX)) {
      return text;
    }
    int start = text.indexOf(GO_TEXT);
    return start < 0 ? text : text.substring(start + GO_TEXT.length());
  }

  /**
   * Returns etcd's error text for this code, such as {@code etcdserver: no leader}. Returns null
   * for gRPC status codes, and for errors that the client detects itself.
   */
  public @Nullable String text() {
    return text;
  }

  /**
   * Returns {@link WriteOutcome#UNKNOWN} if a write that failed with this code may have been
   * applied, judging by the code alone. When you handle a failed call, use {@link
   * EtcdException#outcome} instead, which also takes the request and all its attempts into account.
   */
  public WriteOutcome outcome() {
    return outcome;
  }

  /** Returns the category of this code, which tells what a caller can do about the error. */
  public Category category() {
    return category;
  }

  /**
   * Returns whether this is a temporary error after which the client retries automatically, within
   * the call's timeout. By default, the client still does not retry a write that may have been
   * applied.
   */
  public boolean isTransient() {
    return category == Category.RETRY_LATER && this != DEADLINE_EXCEEDED;
  }
}
