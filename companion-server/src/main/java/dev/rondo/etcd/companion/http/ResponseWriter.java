package dev.rondo.etcd.companion.http;

import com.google.protobuf.ByteString;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;

/** Writes the response to one request. All methods but {@link #loop} are for the event loop. */
public interface ResponseWriter {
  /** Returns the event loop of the connection. */
  Executor loop();

  /** Writes the status and the headers. */
  void begin(HttpResponseStatus status, Map<String, String> headers);

  /** Writes a part of the body. The future completes when the socket has taken it. */
  ChannelFuture write(ByteString part);

  /** Writes the last part of the body. */
  void end(ByteString part);

  /** Sets what runs when the client is gone. It may also run after the end of the response. */
  void onClose(Runnable listener);

  /** Writes the whole response. */
  default void send(HttpReply reply) {
    var headers = new HashMap<>(reply.headers());
    headers.put("content-length", Integer.toString(reply.body().size()));
    begin(reply.status(), headers);
    end(reply.body());
  }
}
