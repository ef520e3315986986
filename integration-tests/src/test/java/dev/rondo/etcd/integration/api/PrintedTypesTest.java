package dev.rondo.etcd.integration.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.balancer.observer.CallObservation;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Prints the public types, and the handles that the clients return. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PrintedTypesTest {
  private static final Pattern CLASS_AT_HASH = Pattern.compile("[\\w;]@\\p{XDigit}+\\b");

  private static final Pattern CLASS_WITHOUT_SUPERCLASS =
      Pattern.compile("(?m)^public (final )?class \\w+\\s+(implements|\\{)");

  /** Interfaces for the lambdas and classes of applications, which print as these please. */
  private static final List<Class<?>> BY_APPLICATIONS = List.of(Codec.class, CallObservation.class);

  private final ApiSamples samples = new ApiSamples();

  @AfterAll
  void close() {
    samples.close();
  }

  @Test
  void everyInstantiablePublicClassOverridesToString() {
    assertThat(PublicApi.TYPES).hasSizeGreaterThan(100);
    assertThat(PublicApi.TYPES.stream().filter(PrintedTypesTest::hasInstances))
        .filteredOn(type -> toStringOf(type).getDeclaringClass() == Object.class)
        .isEmpty();
  }

  /** The integrations are not on the class path of this module. */
  @Test
  void everyIntegrationClassOverridesToString() throws IOException {
    Set<String> packages =
        Set.of("micrometer", "naming", "testcontainers", "spring", "integration");
    List<Path> classes = new ArrayList<>();
    List<Path> silent = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Path.of("../integrations"))) {
      for (Path file :
          files.filter(any -> any.toString().matches(".*/src/main/.*\\.java")).toList()) {
        String source = Files.readString(file);
        if (packages.contains(file.getParent().getFileName().toString())
            && CLASS_WITHOUT_SUPERCLASS.matcher(source).find()) {
          classes.add(file);
          if (!source.contains("public String toString()")) {
            silent.add(file);
          }
        }
      }
    }

    assertThat(classes).hasSizeGreaterThan(5);
    assertThat(silent).isEmpty();
  }

  @Test
  void noPublicRecordHasAnArrayComponent() {
    assertThat(PublicApi.TYPES.stream().filter(Class::isRecord))
        .flatMap(type -> List.of(type.getRecordComponents()))
        .filteredOn(component -> component.getType().isArray())
        .isEmpty();
  }

  /** Without a sample, a handle would escape the other tests, here and of null arguments. */
  @Test
  void everyReturnedClientOrHandleTypeHasASampleInstance() {
    List<Object> all = new ArrayList<>();
    samples.forEach(all::add);

    Stream<Class<?>> returned =
        PublicApi.TYPES.stream()
            .flatMap(type -> Stream.of(type.getMethods()))
            .<Class<?>>map(Method::getReturnType)
            .filter(PublicApi.TYPES::contains)
            .filter(
                type ->
                    !type.isRecord() && !type.isEnum() && !Throwable.class.isAssignableFrom(type))
            .filter(type -> !BY_APPLICATIONS.contains(type))
            .distinct();

    assertThat(returned).filteredOn(type -> all.stream().noneMatch(type::isInstance)).isEmpty();
  }

  @Test
  void toStringNeverShowsAnIdentityHashOrASecret() {
    Bytes secret = Bytes.utf8(ApiSamples.SECRET);
    List<String> texts = new ArrayList<>();

    samples.forEach(sample -> texts.add(sample.toString()));

    assertThat(texts).filteredOn(CLASS_AT_HASH.asPredicate()).isEmpty();
    for (String form :
        List.of(secret.utf8(), secret.hex(), Arrays.toString(secret.toByteArray()))) {
      assertThat(texts).filteredOn(text -> text.contains(form)).isEmpty();
    }
  }

  private static boolean hasInstances(Class<?> type) {
    return !type.isInterface()
        && Stream.of(type.getDeclaredFields())
            .anyMatch(field -> !Modifier.isStatic(field.getModifiers()));
  }

  private static Method toStringOf(Class<?> type) {
    try {
      return type.getMethod("toString");
    } catch (NoSuchMethodException e) {
      throw new LinkageError(e.getMessage(), e);
    }
  }
}
