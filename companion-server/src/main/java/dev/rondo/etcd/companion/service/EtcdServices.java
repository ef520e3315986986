package dev.rondo.etcd.companion.service;

import dev.rondo.etcd.companion.engine.Engine;
import dev.rondo.etcd.companion.watch.WatchHub;
import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import java.util.List;
import java.util.stream.Stream;

/** Creates the services of a member. */
public final class EtcdServices {
  private EtcdServices() {}

  /** Returns all services of etcd that the companion has. */
  public static List<BindableService> of(Engine engine, WatchHub watches) {
    var callers = new Callers(engine.auth().hasNewerRules());
    return Stream.<BindableService>of(
            new KvService(engine)::definition,
            new WatchService(
                watches,
                engine.auth()::awaitLogin,
                (caller, keys) -> engine.auth().rights(caller).checkRead(keys)),
            new LeaseService(engine),
            new ClusterService(engine),
            new MaintenanceService(engine),
            new AuthService(engine),
            new LockService(engine, watches),
            new ElectionService(engine, watches))
        .<BindableService>map(service -> () -> ServerInterceptors.intercept(service, callers))
        .toList();
  }
}
