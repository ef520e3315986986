package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import dev.rondo.etcd.balancer.internal.Causes;
import dev.rondo.etcd.balancer.internal.runtime.LibraryAdvice;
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

/**
 * Interprets the status of a failed gRPC call or connection attempt. It describes the failure in
 * one line, and recognizes causes that the status code alone does not reveal, such as a proxy's
 * error or a server that is not etcd. Many of these causes can only be recognized by the text of
 * gRPC's description.
 */
public final class FailureReason {
  /** Matches the list of Netty handlers that gRPC appends, which is of no use to users. */
  private static final Pattern PIPELINE = Pattern.compile("\nChannel Pipeline: \\[[^]]*]");

  private static final Pattern HTTP_OUTAGE = Pattern.compile("HTTP status code (5\\d\\d|429)");

  private FailureReason() {}

  /** Describes {@code status} in one line, with gRPC's description and the root cause. */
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

  /**
   * Rewrites the status that gRPC gives to calls after their channel has failed permanently ("panic
   * mode"). The new status is {@code UNAVAILABLE} and keeps the cause. Any other status is returned
   * unchanged.
   */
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
      return null; // no cause, or the description already says that the channel is closed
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
              + reason.replaceFirst("; invalid content-type.*", ""), // drop the HTML page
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
   * Returns whether the server accepted the TCP connection and then closed it without a response. A
   * server does that if it expects TLS and the client uses plaintext, or the other way round. A TCP
   * proxy does it if it cannot reach any member.
   */
  public static boolean isClosedWithoutResponse(Status status) {
    String reason = of(status);
    return reason.startsWith("Network closed for unknown reason")
        || reason.startsWith("Connection closed while performing TLS negotiation")
        || isFailedReadOrWrite(status.getCause());
  }

  /**
   * Returns whether a read or write on an open socket has failed, for example with "Connection
   * reset" or "Broken pipe". The text cannot be used to recognize these errors, because the C
   * library translates it, and they have no exception types of their own. This method therefore
   * works by elimination: Netty reports all errors that occur before a socket is open as subclasses
   * of {@link SocketException}, so an exception of an unspecific type must come from an open
   * socket.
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
        || type.getSimpleName().equals("NativeIoException"); // by name: epoll is optional
  }

  /**
   * Returns the TLS scheme for a plaintext endpoint, and the plaintext scheme for a TLS endpoint.
   */
  public static String otherScheme(Endpoint endpoint) {
    return switch (endpoint.scheme()) {
      case HTTP -> "https";
      case HTTPS -> "http";
      case UNIX -> "unixs";
      case UNIXS -> "unix";
    };
  }

  /**
   * Returns whether the server refused a call's HTTP/2 stream. It either reset the stream with
   * {@code REFUSED_STREAM}, or closed the connection with a {@code GOAWAY} that excludes the
   * stream. In both cases, HTTP/2 guarantees that the request was not processed.
   *
   * @param status the status of a stream on which the server has sent no headers or trailers, so
   *     that the description is known to come from gRPC itself
   */
  static boolean isRefusedStream(Status status) {
    String description = status.getDescription();
    return description != null
        && (description.startsWith("RST_STREAM closed stream. HTTP/2 error code: REFUSED_STREAM")
            || description.startsWith(
                "Abrupt GOAWAY closed sent stream. HTTP/2 error code: NO_ERROR"));
  }

  /**
   * Returns whether the server ended the call without a gRPC status. etcd serves TLS connections
   * with Go's HTTP server, which ends open calls in this way when it shuts down.
   */
  public static boolean isDisconnect(String description) {
    return description.startsWith("HTTP status code 200")
        && description.contains("missing content-type");
  }

  /**
   * Returns whether {@code description} is gRPC's message for a response that exceeds the client's
   * size limit.
   */
  public static boolean isResponseTooLarge(String description) {
    return description.contains("exceeds maximum size");
  }

  /**
   * Returns whether a call's status looks like the error of a proxy that cannot reach the member.
   * This is any {@code UNAVAILABLE} except etcd's own errors, which contain {@code etcdserver:},
   * and rate limiting, which has the HTTP status 429.
   */
  public static boolean isProxyError(Status status) {
    String description = Objects.requireNonNullElse(status.getDescription(), "");
    return status.getCode() == Status.Code.UNAVAILABLE
        && !description.contains("etcdserver: ")
        && !description.startsWith("HTTP status code 429");
  }

  /**
   * Returns whether trailers with this status must have come from etcd, and so prove that the
   * member is alive. A timeout does not count, because a proxy may report one too.
   */
  static boolean isSignOfLife(Status status) {
    return !isProxyError(status) && status.getCode() != Status.Code.DEADLINE_EXCEEDED;
  }

  /**
   * Returns whether {@code description} reports the HTTP status 5xx or 429, which a proxy returns
   * when the members are down or overloaded.
   */
  public static boolean isHttpOutage(String description) {
    return HTTP_OUTAGE.matcher(description).find();
  }

  /** Returns whether the server answered a call with an HTTP/2 response that is not gRPC. */
  public static boolean isForeignAnswer(String description) {
    return description.contains("invalid content-type")
        || (description.startsWith("HTTP status code") && !isDisconnect(description));
  }

  /**
   * Returns whether the server responded in the wrong protocol: it does not speak gRPC, HTTP/2 or
   * TLS where the client expects it.
   */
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

  /** Returns Rondo's error code for the gRPC status of a failed call. */
  public static Code code(Status status) {
    return Code.of(status.getCode().value(), status.getDescription());
  }
}
