package dev.rondo.etcd.integration.futures;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.cluster.ClusterClient;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.jetcd.RondoJetcd;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.lease.LeaseClient;
import dev.rondo.etcd.testing.program.JavaProgram;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Exports;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReader;
import java.lang.module.ModuleReference;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Finds the methods of the public API that return a future. */
final class AsyncMethods {
  private static final List<Class<?>> ONE_OF_EACH_MODULE =
      List.of(
          Bytes.class,
          Connection.class,
          KvClient.class,
          LeaseClient.class,
          ClusterClient.class,
          CoordinationClient.class,
          Etcd.class,
          RondoJetcd.class);

  private AsyncMethods() {}

  static List<Method> all() throws Exception {
    List<Method> found = new ArrayList<>();
    for (Class<?> member : ONE_OF_EACH_MODULE) {
      Path location = JavaProgram.locationOf(member);
      for (String name : exportedClasses(ModuleFinder.of(location).findAll().iterator().next())) {
        Class<?> type = Class.forName(name, false, member.getClassLoader());
        if (isVisible(type)) {
          found.addAll(List.of(type.getDeclaredMethods()));
        }
      }
    }
    return found.stream()
        .filter(method -> Modifier.isPublic(method.getModifiers()))
        .filter(method -> CompletionStage.class.isAssignableFrom(method.getReturnType()))
        .sorted(Comparator.comparing(Method::toString))
        .toList();
  }

  /** A record in an interface is public even if users cannot see the interface. */
  private static boolean isVisible(Class<?> type) {
    Class<?> outer = type.getEnclosingClass();
    return Modifier.isPublic(type.getModifiers()) && (outer == null || isVisible(outer));
  }

  private static List<String> exportedClasses(ModuleReference module) throws IOException {
    List<String> packages =
        module.descriptor().exports().stream()
            .filter(export -> !export.isQualified())
            .map(Exports::source)
            .toList();
    try (ModuleReader reader = module.open()) {
      return reader
          .list()
          .filter(file -> file.endsWith(".class") && !file.contains("-"))
          .map(file -> file.replace(".class", "").replace('/', '.'))
          .filter(name -> packages.contains(name.substring(0, name.lastIndexOf('.'))))
          .toList();
    }
  }
}
