package dev.rondo.etcd.balancer.member;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer.Subchannel;
import java.util.List;

/** A subchannel without a connection. */
final class UnconnectedSubchannel extends Subchannel {
  @Override
  public void shutdown() {}

  @Override
  public void requestConnection() {}

  @Override
  public List<EquivalentAddressGroup> getAllAddresses() {
    return List.of();
  }

  @Override
  public Attributes getAttributes() {
    return Attributes.EMPTY;
  }
}
