package dev.rondo.etcd.integration.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.kv.Compare;
import java.io.OutputStream;
import java.lang.reflect.Array;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.lang.reflect.Proxy;
import java.lang.reflect.TypeVariable;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Calls each public method of the client with null in place of each of its arguments. */
@Timeout(180) // a null that gets through may block its call forever
class NullArgumentsTest {
  /** The builder of a connection names the setting, and asks for its environment variable. */
  private static final String SETTING = "|.+ must not be null \\(is its environment.*";

  @AutoClose private final ApiSamples samples = new ApiSamples();
  private final Set<String> faults = new TreeSet<>();
  private final Set<Method> called = new HashSet<>();
  @TempDir private Path folder;

  @Test
  void rejectsNullArgumentsImmediatelyAndNamesTheParameter() {
    PublicApi.TYPES.stream()
        .flatMap(NullArgumentsTest::methodsOf)
        .filter(method -> Modifier.isStatic(method.getModifiers()))
        .forEach(method -> check(null, method));
    samples.forEach(
        sample ->
            PublicApi.typesOf(sample)
                .flatMap(NullArgumentsTest::methodsOf)
                .filter(method -> !Modifier.isStatic(method.getModifiers()))
                .forEach(method -> check(sample, method)));

    assertThat(String.join("\n", faults)).isEmpty();
    assertThat(called.size()).isGreaterThan(200);
  }

  /** Leaves out the companion, and methods whose contract is the JDK's. */
  private static Stream<Method> methodsOf(Class<?> type) {
    if (type.getPackageName().contains(".companion")) {
      return Stream.empty();
    }
    return Stream.of(type.getDeclaredMethods())
        .filter(method -> Modifier.isPublic(method.getModifiers()) && !method.isSynthetic())
        .filter(method -> !Set.of("equals", "valueOf").contains(method.getName()))
        .filter(method -> method.getParameterCount() > 0 && !PublicApi.isInternal(method));
  }

  private void check(@Nullable Object target, Method method) {
    Parameter[] parameters = method.getParameters();
    for (int i = 0; i < parameters.length; i++) {
      if (mustNotBeNull(parameters[i])) {
        Object[] arguments = new Object[parameters.length];
        List<Class<?>> types = parameterTypes(target, method).toList();
        for (int other = 0; other < arguments.length; other++) {
          arguments[other] = other == i ? null : valid(types.get(other));
        }
        called.add(method);
        Throwable thrown = thrownBy(target, method, arguments);
        String name = parameters[i].getName();
        if (!(thrown instanceof NullPointerException
            && String.valueOf(thrown.getMessage()).matches(name + SETTING))) {
          String on = target == null ? "" : " on " + target.getClass().getName();
          faults.add("%s of %s%s: %s".formatted(name, describe(method), on, thrown));
        }
      }
    }
  }

  /** The class of the target may have put a type in place of a type variable. */
  private static Stream<Class<?>> parameterTypes(@Nullable Object target, Method method) {
    boolean isGeneric = target != null && method.getDeclaringClass() == Compare.Subject.class;
    if (!isGeneric) {
      return Stream.of(method.getParameterTypes());
    }
    Class<?> attribute =
        Stream.of(target.getClass().getDeclaredMethods())
            .filter(own -> own.getName().equals("is") && !own.isBridge())
            .findAny()
            .orElseThrow()
            .getParameterTypes()[1];
    return Stream.of(method.getParameterTypes())
        .map(type -> type == Object.class ? attribute : type);
  }

  /** Whether a value of the application's own type may be null is up to its codec. */
  private static boolean mustNotBeNull(Parameter parameter) {
    return !parameter.getType().isPrimitive()
        && !parameter.getAnnotatedType().isAnnotationPresent(Nullable.class)
        && !(parameter.getParameterizedType() instanceof TypeVariable<?> && takesCodec(parameter));
  }

  private static boolean takesCodec(Parameter parameter) {
    var method = parameter.getDeclaringExecutable();
    return method.getDeclaringClass() == Codec.class
        || List.of(method.getParameterTypes()).contains(Codec.class);
  }

  private static @Nullable Throwable thrownBy(
      @Nullable Object target, Method method, Object[] arguments) {
    try {
      method.invoke(target, arguments);
      return null;
    } catch (InvocationTargetException e) {
      return e.getCause();
    } catch (IllegalAccessException e) {
      throw new LinkageError(e.getMessage(), e);
    }
  }

  private static String describe(Method method) {
    return method.getDeclaringClass().getName()
        + "."
        + method.getName()
        + Stream.of(method.getParameterTypes()).map(Class::getSimpleName).toList();
  }

  /** Returns an argument that a method accepts. */
  private Object valid(Class<?> type) {
    if (type.isArray()) {
      Object one = Array.newInstance(type.getComponentType(), 1);
      Array.set(one, 0, valid(type.getComponentType()));
      return one;
    }
    Object plain =
        Map.<Class<?>, Object>of(
                int.class,
                1,
                long.class,
                1L,
                boolean.class,
                true,
                byte.class,
                (byte) 1,
                char.class,
                'x',
                Object.class,
                "x")
            .get(type);
    if (plain != null) {
      return plain;
    }
    if (type.isEnum()) {
      return type.getEnumConstants()[0];
    }
    return Stream.of(
            "x",
            Codec.utf8(),
            Duration.ofSeconds(10),
            folder.resolve("file"),
            URI.create("http://127.0.0.1:1"),
            InetSocketAddress.createUnresolved("127.0.0.1", 1),
            ByteBuffer.allocate(1),
            OutputStream.nullOutputStream(),
            CompletableFuture.completedFuture(true))
        .filter(value -> type.isInstance(value) && type != Iterable.class)
        .map(Object.class::cast)
        .findFirst()
        .orElseGet(() -> other(type));
  }

  private Object other(Class<?> type) {
    if (type.isAssignableFrom(List.class)) {
      return List.of();
    }
    if (type == Map.class) {
      return Map.of();
    }
    Object sample = samples.find(type);
    if (sample != null) {
      return sample;
    }
    assertThat(type).as("a type without a sample").isInterface();
    return Proxy.newProxyInstance(
        getClass().getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> null);
  }
}
