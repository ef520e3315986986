package dev.rondo.etcd.companion.console;

import com.google.gson.JsonObject;
import dev.rondo.etcd.companion.http.HttpReply;
import io.netty.handler.codec.http.HttpResponseStatus;

/** A request that the console refuses. The message is for the client. */
final class ConsoleRefusal extends Exception {
  private static final long serialVersionUID = 1;

  private final int status;

  ConsoleRefusal(HttpResponseStatus status, String reason) {
    super(reason);
    this.status = status.code();
  }

  HttpReply reply() {
    var body = new JsonObject();
    body.addProperty("error", getMessage());
    var reply = HttpReply.json(HttpResponseStatus.valueOf(status), body);
    return status == HttpResponseStatus.UNAUTHORIZED.code()
        ? reply.with("www-authenticate", "Bearer")
        : reply;
  }
}
