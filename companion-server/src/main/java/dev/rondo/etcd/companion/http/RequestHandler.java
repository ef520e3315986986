package dev.rondo.etcd.companion.http;

import dev.rondo.etcd.companion.engine.RequestLimits;
import io.netty.channel.ChannelPipeline;

/** Answers HTTP requests. */
public interface RequestHandler {
  /** Starts to answer a complete request. Called on the event loop. */
  void serve(IncomingRequest request, ResponseWriter writer);

  /** Returns the limits of gRPC requests, from which those of a body follow. */
  default RequestLimits limits() {
    return RequestLimits.DEFAULT;
  }

  /** Serves HTTP/1 at the end of a pipeline. */
  default void serveHttp1(ChannelPipeline pipeline) {
    Http1Connection.install(pipeline, this);
  }
}
