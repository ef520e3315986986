package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import dev.rondo.etcd.balancer.internal.Causes;
import dev.rondo.etcd.balancer.libraries.LibraryAdvice;
import io.grpc.Status;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.ssl.NotSslRecordException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Describes a failure in one line, with gRPC's description and the root cause. */
public final class FailureReason {
  /** The text that gRPC adds about Netty's handlers, which does not help users. */
  private static final Pattern PIPELINE = Pattern.compile("\nChannel Pipeline: \\[[^]]*]");

  private static final Pattern HTTP_OUTAGE = Pattern.compile("HTTP status code (5\\d\\d|429)");

  private FailureReason() {}

  /** Returns the description of {@code status} in one line. */
  public static String of(Status status) {
    LinkageError incompatible = linkageError(status);
    if (incompatible != null) {
      return LibraryAdvice.of(incompatible);
    }
    String description = description(status);
    String cause = cause(status);
    if (cause == null) {
      return description == null ? status.getCode().name() : description;
    }
    // gRPC describes most broken connections only as "io exception"
    return description == null || description.equals("io exception") || description.equals(cause)
        ? cause
        : description + " (" + cause + ")";
  }

  /** Returns whether something failed because a library is missing or incompatible. */
  public static boolean isIncompatibleLibrary(Status status) {
    return linkageError(status) != null;
  }

  private static @Nullable LinkageError linkageError(Status status) {
    return Causes.ofType(LinkageError.class, status.getCause()).findFirst().orElse(null);
  }

  /** Returns the status of a call that failed because of {@code error}. */
  public static Status incompatibleLibrary(LinkageError error) {
    return Status.INTERNAL.withDescription(LibraryAdvice.of(error)).withCause(error);
  }

  /** Describes the end of a call whose channel gRPC has given up ("panic mode"). */
  public static Status withoutPanic(Status status) {
    String description = status.getDescription();
    return description != null && description.startsWith("Panic!") && status.getCause() != null
        ? Status.UNAVAILABLE
            .withDescription("the gRPC channel has failed, and the client is replacing it")
            .withCause(status.getCause())
        : status;
  }

  private static @Nullable String description(Status status) {
    String description = status.getDescription();
    if (description == null) {
      return null;
    }
    return oneLine(PIPELINE.matcher(description).replaceAll(""));
  }

  private static @Nullable String cause(Status status) {
    Throwable bottom =
        Causes.ofType(Throwable.class, status.getCause())
            .reduce((outer, inner) -> inner)
            .orElse(null);
    if (bottom == null
        || (bottom instanceof ClosedChannelException && status.getDescription() != null)) {
      return null; // the description says that the channel is closed
    }
    String text = bottom.getMessage();
    return text == null ? bottom.getClass().getSimpleName() : oneLine(text);
  }

  /** Returns why {@code endpoint} could not be reached. */
  public static EndpointFailure failure(Endpoint endpoint, Status status) {
    String reason = of(status);
    Optional<Throwable> cause = Optional.ofNullable(status.getCause());
    if (isHttpOutage(reason)) {
      return new EndpointFailure(
          Code.UNAVAILABLE,
          "a proxy answers in place of etcd: "
              + reason.replaceFirst("; invalid content-type.*", ""), // without its HTML page
          cause);
    }
    if (isForeign(status)) {
      return new EndpointFailure(
          Code.NOT_ETCD, "the server is not etcd, or does not use this scheme: " + reason, cause);
    }
    if (isIncompatibleLibrary(status)) {
      return new EndpointFailure(Code.INCOMPATIBLE_LIBRARY, reason, cause);
    }
    Code code = code(status);
    return new EndpointFailure(
        code.text() == null ? Code.UNAVAILABLE : code,
        isClosedWithoutResponse(status)
            ? reason
                + " (if this is a proxy, etcd may be down; otherwise it may expect "
                + otherScheme(endpoint)
                + ")"
            : reason,
        cause);
  }

  /**
   * Returns whether the server accepted the connection and closed it without a response. Servers do
   * so if they expect TLS and the client uses plaintext, or the other way round. So does a TCP
   * proxy that reaches no member.
   */
  public static boolean isClosedWithoutResponse(Status status) {
    String reason = of(status);
    return reason.startsWith("Network closed for unknown reason")
        || reason.startsWith("Connection closed while performing TLS negotiation")
        || isFailedReadOrWrite(status.getCause());
  }

  /**
   * Returns whether an open socket failed, as with "Connection reset" or "Broken pipe". The C
   * library translates these texts, and the errors have no types of their own. But all errors from
   * before a socket is open have: Netty gives them subclasses of {@link SocketException}.
   */
  private static boolean isFailedReadOrWrite(@Nullable Throwable failure) {
    List<IOException> causes = Causes.ofType(IOException.class, failure).toList();
    return causes.stream().anyMatch(FailureReason::isUnspecific)
        && causes.stream().allMatch(cause -> isUnspecific(cause) || cause instanceof SSLException);
  }

  private static boolean isUnspecific(IOException failure) {
    Class<?> type = failure.getClass();
    return type == IOException.class
        || type == SocketException.class
        || type.getSimpleName().equals("NativeIoException"); // of epoll, which may be missing
  }

  /** Returns the scheme with TLS for an endpoint without, and the other way round. */
  public static String otherScheme(Endpoint endpoint) {
    return switch (endpoint.scheme()) {
      case HTTP -> "https";
      case HTTPS -> "http";
      case UNIX -> "unixs";
      case UNIXS -> "unix";
    };
  }

  /**
   * Returns whether the server refused the stream of a call: it reset the stream with the code for
   * that, or closed the connection with a {@code GOAWAY} that excludes the stream. HTTP/2
   * guarantees that such a request was not processed.
   *
   * @param status of a stream on which the server has sent nothing, so the text is gRPC's own
   */
  static boolean isRefusedStream(Status status) {
    String description = status.getDescription();
    return description != null
        && (description.startsWith("RST_STREAM closed stream. HTTP/2 error code: REFUSED_STREAM")
            || description.startsWith(
                "Abrupt GOAWAY closed sent stream. HTTP/2 error code: NO_ERROR"));
  }

  /**
   * Returns whether the server ended the call without a gRPC status. Go's HTTP server, which etcd
   * uses for TLS, ends open calls like that when it stops.
   */
  public static boolean isDisconnect(String description) {
    return description.startsWith("HTTP status code 200")
        && description.contains("missing content-type");
  }

  /** Returns whether this status description is gRPC's for a response above the client's limit. */
  public static boolean isResponseTooLarge(String description) {
    return description.contains("exceeds maximum size");
  }

  /**
   * Returns whether a call has ended as it does when a proxy cannot reach the member. Each {@code
   * UNAVAILABLE} of etcd itself names a reason of its own, and so does a rate limit.
   */
  public static boolean isProxyError(Status status) {
    String description = Objects.requireNonNullElse(status.getDescription(), "");
    return status.getCode() == Status.Code.UNAVAILABLE
        && !description.contains("etcdserver: ")
        && !description.startsWith("HTTP status code 429");
  }

  /** Returns whether trailers with this status come from etcd. A proxy may report a timeout too. */
  static boolean isSignOfLife(Status status) {
    return !isProxyError(status) && status.getCode() != Status.Code.DEADLINE_EXCEEDED;
  }

  /** Returns whether this is an HTTP status of a proxy whose members are down or busy. */
  public static boolean isHttpOutage(String description) {
    return HTTP_OUTAGE.matcher(description).find();
  }

  /** Returns whether the server responded to a call with HTTP/2, but not with gRPC. */
  public static boolean isForeignAnswer(String description) {
    return description.contains("invalid content-type")
        || (description.startsWith("HTTP status code") && !isDisconnect(description));
  }

  /** Returns whether the server responded, but without the expected gRPC, HTTP/2 or TLS. */
  public static boolean isForeign(Status status) {
    String description = status.getDescription();
    return (description != null && isForeignAnswer(description))
        || Causes.ofType(Exception.class, status.getCause())
            .anyMatch(
                cause -> cause instanceof Http2Exception || cause instanceof NotSslRecordException);
  }

  private static String oneLine(String text) {
    return text.strip().replaceAll("\\s*\\R\\s*", "; ");
  }

  /** Returns the code for the status of a call that has failed. */
  public static Code code(Status status) {
    return Code.of(status.getCode().value(), status.getDescription());
  }
}
