package dev.rondo.etcd.balancer.internal.runtime;

import io.netty.util.internal.PlatformDependent;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Keeps Netty's support for Java Flight Recorder from leaking an application's class loader.
 *
 * <p>Since version 4.2.20, Netty adds a listener to the JVM's flight recorder, and there is no way
 * to remove that listener. The listener keeps Netty's class loader alive after the application has
 * been undeployed. The only way to turn this off is a system property, which Netty reads once,
 * during its initialization.
 */
public final class NettyFlightRecorder {
  // The shaded client relocates both names together with Netty's classes.
  private static final String SWITCH = "io.netty.jfr.enabled";
  private static final String LISTENER = "io.netty.buffer.JfrEventRegistration";

  private NettyFlightRecorder() {}

  /**
   * Initializes Netty with its flight recorder events disabled, if Netty's class loader can be
   * unloaded. Has no effect if the system property is already set. If the application has already
   * used Netty, it is too late, and this method warns instead.
   */
  public static void disableIfUndeployable() {
    try {
      ClassLoader netty = PlatformDependent.class.getClassLoader();
      if (System.getProperty(SWITCH) == null && isUnloadable(netty)) {
        initializeWithSwitchOff(netty);
        if (hasListener(netty) && isWebApplication(netty)) {
          LoggerFactory.getLogger(NettyFlightRecorder.class)
              .warn(
                  "Netty's flight recorder listener will keep this application in memory after it"
                      + " is undeployed, because Netty was used before the first client was built."
                      + " Start the server with -D{}=false",
                  SWITCH);
        }
      }
    } catch (ReflectiveOperationException | SecurityException e) {
      // Ignored. Netty has no listener before 4.2.20, and a security manager may deny access to
      // the property.
    }
  }

  /**
   * Sets the property only while Netty initializes, because other applications in this JVM would
   * read it too.
   */
  private static void initializeWithSwitchOff(ClassLoader netty) throws ClassNotFoundException {
    System.setProperty(SWITCH, "false");
    try {
      Class.forName(PlatformDependent.class.getName(), true, netty);
    } finally {
      System.clearProperty(SWITCH);
    }
  }

  /** Uses reflection, because older Netty versions have neither the method nor the listener. */
  private static boolean hasListener(ClassLoader netty) throws ReflectiveOperationException {
    return (boolean) PlatformDependent.class.getMethod("isJfrEnabled").invoke(null)
        && Class.forName(LISTENER, false, netty) != null;
  }

  /**
   * Returns whether a server provides the Servlet API to this class loader. That is not so in an
   * executable jar, which has its own class loader too, but is never undeployed.
   */
  private static boolean isWebApplication(ClassLoader loader) {
    for (String api : List.of("jakarta.servlet.Servlet", "javax.servlet.Servlet")) {
      try {
        return Class.forName(api, false, loader).getClassLoader() != loader;
      } catch (ClassNotFoundException e) {
        // try the other name
      }
    }
    return false;
  }

  /**
   * Returns whether {@code loader} can be garbage collected, unlike the JVM's own class loaders.
   */
  static boolean isUnloadable(@Nullable ClassLoader loader) {
    return loader != null
        && Stream.iterate(
                ClassLoader.getSystemClassLoader(), Objects::nonNull, ClassLoader::getParent)
            .noneMatch(loader::equals);
  }
}
