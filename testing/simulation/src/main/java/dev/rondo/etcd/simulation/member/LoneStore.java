package dev.rondo.etcd.simulation.member;

import com.google.protobuf.MessageLite;
import dev.rondo.etcd.companion.engine.apply.Ranges;
import dev.rondo.etcd.companion.engine.apply.View;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.wire.RangeRequest;

/** The store of a simulated member without its network, log and clock. It responds at once. */
public final class LoneStore {
  private static final ClusterSetup SETUP = ClusterSetup.of("3.6.5");

  private final StoreCopy copy = new StoreCopy(new EventLoop(1), SETUP, ClusterOrigin.of(SETUP), 1);

  /** Returns the response to a read, a write, a transaction or the grant of a lease. */
  public MessageLite answer(Object request) {
    return request instanceof RangeRequest range
        ? Ranges.range(new View.Newest(copy.store), range, copy.headers::at)
        : copy.apply((MessageLite) request);
  }
}
