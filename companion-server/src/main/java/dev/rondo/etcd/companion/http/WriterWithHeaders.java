package dev.rondo.etcd.companion.http;

import com.google.protobuf.ByteString;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;

/** Adds headers to a response. */
record WriterWithHeaders(ResponseWriter writer, Map<String, String> added)
    implements ResponseWriter {
  @Override
  public Executor loop() {
    return writer.loop();
  }

  @Override
  public void begin(HttpResponseStatus status, Map<String, String> headers) {
    var all = new HashMap<>(headers);
    all.putAll(added);
    writer.begin(status, all);
  }

  @Override
  public ChannelFuture write(ByteString part) {
    return writer.write(part);
  }

  @Override
  public void end(ByteString part) {
    writer.end(part);
  }

  @Override
  public void onClose(Runnable listener) {
    writer.onClose(listener);
  }
}
