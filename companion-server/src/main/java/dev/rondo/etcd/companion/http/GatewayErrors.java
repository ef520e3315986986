package dev.rondo.etcd.companion.http;

import static java.util.Objects.requireNonNullElse;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.netty.handler.codec.http.HttpResponseStatus;

/**
 * Formats a gRPC status for the gateway. Builds of etcd differ in the names of the fields, and so
 * do their clients; errors have the fields of all.
 */
final class GatewayErrors {
  private GatewayErrors() {}

  /** Returns the response of a failed unary call. */
  static HttpReply reply(Status status) {
    return reply(httpStatus(status), status);
  }

  static HttpReply reply(HttpResponseStatus httpStatus, Status status) {
    var error = new JsonObject();
    error.addProperty("error", message(status));
    error.addProperty("code", status.getCode().value());
    error.addProperty("message", message(status));
    return HttpReply.json(httpStatus, error);
  }

  /** Returns the last line of a failed stream. */
  static ByteString streamLine(Status status) {
    var error = new JsonObject();
    error.addProperty("code", status.getCode().value());
    error.addProperty("grpc_code", status.getCode().value());
    error.addProperty("http_code", httpStatus(status).code());
    error.addProperty("message", message(status));
    error.addProperty("http_status", httpStatus(status).reasonPhrase());
    return ByteString.copyFromUtf8("{\"error\":" + error + "}\n");
  }

  private static String message(Status status) {
    return requireNonNullElse(status.getDescription(), status.getCode().name());
  }

  static HttpResponseStatus httpStatus(Status status) {
    return switch (status.getCode()) {
      case OK -> HttpResponseStatus.OK;
      case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> HttpResponseStatus.BAD_REQUEST;
      case UNAUTHENTICATED -> HttpResponseStatus.UNAUTHORIZED;
      case PERMISSION_DENIED -> HttpResponseStatus.FORBIDDEN;
      case NOT_FOUND -> HttpResponseStatus.NOT_FOUND;
      case CANCELLED -> HttpResponseStatus.REQUEST_TIMEOUT;
      case ALREADY_EXISTS, ABORTED -> HttpResponseStatus.CONFLICT;
      case RESOURCE_EXHAUSTED -> HttpResponseStatus.TOO_MANY_REQUESTS;
      case UNKNOWN, INTERNAL, DATA_LOSS -> HttpResponseStatus.INTERNAL_SERVER_ERROR;
      case UNIMPLEMENTED -> HttpResponseStatus.NOT_IMPLEMENTED;
      case UNAVAILABLE -> HttpResponseStatus.SERVICE_UNAVAILABLE;
      case DEADLINE_EXCEEDED -> HttpResponseStatus.GATEWAY_TIMEOUT;
    };
  }
}
