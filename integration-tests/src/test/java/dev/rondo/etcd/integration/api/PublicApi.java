package dev.rondo.etcd.integration.api;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import dev.rondo.etcd.api.internal.Internal;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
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

  private static final Pattern IN_A_PACKAGE =
      Pattern.compile(".*/(" + String.join("|", PACKAGES).replace('.', '/') + ")/[^/]+");

  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .withImportOption(file -> file.matches(IN_A_PACKAGE))
          .importPackages(PACKAGES);

  /** All public types in these packages, nested ones included. */
  static final List<Class<?>> TYPES =
      CLASSES.stream()
          .<Class<?>>map(JavaClass::reflect)
          .filter(PublicApi::isPublic)
          .sorted(Comparator.comparing(Class::getName))
          .toList();

  private PublicApi() {}

  /** Returns whether a method is public only for Rondo's own use. */
  static boolean isInternal(Method method) {
    return CLASSES
        .get(method.getDeclaringClass())
        .getMethod(method.getName(), method.getParameterTypes())
        .isAnnotatedWith(Internal.class);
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
