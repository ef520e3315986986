package dev.rondo.etcd.balancer.internal.runtime;

import static java.util.stream.Collectors.joining;

import com.google.protobuf.ByteString;
import java.lang.reflect.Field;
import java.util.List;

/**
 * Detects that the JVM denies access to {@code sun.misc.Unsafe}, and builds the advice for the
 * libraries that need it.
 */
final class UnsafeAccess {
  private UnsafeAccess() {}

  /**
   * Returns whether the JVM denies memory access through {@code Unsafe}. This method tries such an
   * access itself, because the default depends on the JDK version, and because a class that fails
   * to initialize reports the cause only the first time.
   */
  static boolean isDenied() {
    try {
      Class<?> unsafe = Class.forName("sun.misc.Unsafe");
      Field instance = unsafe.getDeclaredField("theUnsafe");
      instance.setAccessible(true);
      unsafe.getMethod("arrayBaseOffset", Class.class).invoke(instance.get(null), byte[].class);
      return false;
    } catch (ReflectiveOperationException | RuntimeException e) {
      return e.getCause() instanceof UnsupportedOperationException;
    }
  }

  static String advice(List<Library> denied) {
    boolean isShaded = ByteString.class.getName().startsWith("dev.rondo.shaded.");
    return "a library needs sun.misc.Unsafe, which this JVM denies. Start the JVM with"
        + " --sun-misc-unsafe-memory-access=allow, or "
        + (isShaded ? "replace rondo-client-shaded with rondo-client and " : "")
        + denied.stream()
            .map(
                each ->
                    each == Library.PROTOBUF ? "protobuf-java 4.35 or newer" : "the newest " + each)
            .collect(joining(" and ", "use ", ""));
  }
}
