package dev.rondo.etcd.integration.api;

import com.google.common.reflect.ClassPath;
import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.rondo.etcd.api.internal.Internal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** The types that {@link PrintedTypesTest} and {@link NullArgumentsTest} walk. */
final class PublicApi {
  /** A package that is added here needs samples of its handles in {@link ApiSamples}. */
  private static final Set<String> PACKAGES =
      Set.of(
          "dev.rondo.etcd",
          "dev.rondo.etcd.api",
          "dev.rondo.etcd.balancer",
          "dev.rondo.etcd.balancer.endpoint",
          "dev.rondo.etcd.balancer.grpc",
          "dev.rondo.etcd.balancer.observer",
          "dev.rondo.etcd.cluster",
          "dev.rondo.etcd.cluster.auth",
          "dev.rondo.etcd.cluster.maintenance",
          "dev.rondo.etcd.companion",
          "dev.rondo.etcd.companion.activity",
          "dev.rondo.etcd.kv",
          "dev.rondo.etcd.kv.bulk",
          "dev.rondo.etcd.kv.cache",
          "dev.rondo.etcd.kv.transact",
          "dev.rondo.etcd.kv.typed",
          "dev.rondo.etcd.kv.watch",
          "dev.rondo.etcd.lease");

  /** All public types in these packages, nested ones included. */
  static final List<Class<?>> TYPES = publicTypes();

  private static final Map<Class<?>, JavaClass> CLASS_FILES = new ConcurrentHashMap<>();

  private PublicApi() {}

  private static List<Class<?>> publicTypes() {
    try {
      return ClassPath.from(PublicApi.class.getClassLoader()).getAllClasses().stream()
          .filter(type -> PACKAGES.contains(type.getPackageName()))
          .<Class<?>>map(ClassPath.ClassInfo::load)
          .filter(PublicApi::isPublic)
          .sorted(Comparator.comparing(Class::getName))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns whether a method is public only for Rondo's own use. Only its class file tells. */
  static boolean isInternal(Method method) {
    return CLASS_FILES
        .computeIfAbsent(method.getDeclaringClass(), PublicApi::readAlone)
        .getMethod(method.getName(), method.getParameterTypes())
        .isAnnotatedWith(Internal.class);
  }

  /** By default, ArchUnit also reads all that a class depends on, which takes seconds. */
  private static JavaClass readAlone(Class<?> type) {
    return ArchConfiguration.withThreadLocalScope(
        configuration -> {
          configuration.setResolveMissingDependenciesFromClassPath(false);
          return new ClassFileImporter().importClass(type);
        });
  }

  private static boolean isPublic(Class<?> type) {
    Class<?> outer = type.getEnclosingClass();
    return Modifier.isPublic(type.getModifiers()) && (outer == null || isPublic(outer));
  }

  /** Returns the public types of which {@code sample} is an instance. */
  static Stream<Class<?>> typesOf(Object sample) {
    return TYPES.stream().filter(type -> type.isInstance(sample));
  }
}
