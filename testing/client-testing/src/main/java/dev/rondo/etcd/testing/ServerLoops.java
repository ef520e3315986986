package dev.rondo.etcd.testing;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;

/** Creates event loops for the servers of a test. */
public final class ServerLoops {
  private ServerLoops() {}

  /** Returns a group with this many event loops, whose threads start on first use. */
  @SuppressWarnings("deprecation") // the replacement is missing before Netty 4.2
  public static EventLoopGroup of(int threads) {
    return new NioEventLoopGroup(threads);
  }
}
