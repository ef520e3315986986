package dev.rondo.etcd.companion.service;

import dev.rondo.etcd.companion.engine.Engine;
import dev.rondo.etcd.companion.watch.WatchHub;
import io.grpc.BindableService;
import java.util.List;

/** Creates the services of a member. */
public final class EtcdServices {
  private EtcdServices() {}

  /** Returns all services of etcd that the companion has. */
  public static List<BindableService> of(Engine engine, WatchHub watches) {
    return List.of(
        new KvService(engine),
        new WatchService(watches),
        new LeaseService(engine),
        new ClusterService(engine),
        new MaintenanceService(engine));
  }
}
