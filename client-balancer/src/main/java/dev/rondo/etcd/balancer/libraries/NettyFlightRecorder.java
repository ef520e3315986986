package dev.rondo.etcd.balancer.libraries;

import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps Netty's support for Java Flight Recorder from leaking the class loader of an application.
 *
 * <p>Since 4.2.20, Netty adds a listener to the JVM's flight recorder, and nobody can remove that
 * listener. It keeps Netty's class loader alive after the application has been undeployed. The only
 * switch is a system property, which Netty reads once, when it initializes.
 */
public final class NettyFlightRecorder {
  // The shaded client relocates both names together with Netty's classes.
  private static final String SWITCH = "io.netty.jfr.enabled";
  private static final String READER_OF_SWITCH = "io.netty.util.internal.PlatformDependent";

  private NettyFlightRecorder() {}

  /**
   * Initializes Netty without its flight recorder events, if Netty's class loader can be unloaded.
   * Has no effect if the property is set, or if the application has used Netty before.
   */
  public static void disableIfUndeployable() {
    try {
      ClassLoader ownLoader = NettyFlightRecorder.class.getClassLoader();
      ClassLoader nettyLoader = Class.forName(READER_OF_SWITCH, false, ownLoader).getClassLoader();
      if (System.getProperty(SWITCH) == null && !isPermanent(nettyLoader)) {
        initializeWithSwitchOff(ownLoader);
      }
    } catch (ClassNotFoundException | SecurityException e) {
      // LibraryCheck reports a missing Netty, and a security manager may forbid the property.
    }
  }

  /** The property must not stay set, because other applications in this JVM would read it too. */
  private static void initializeWithSwitchOff(ClassLoader loader) throws ClassNotFoundException {
    System.setProperty(SWITCH, "false");
    try {
      Class.forName(READER_OF_SWITCH, true, loader);
    } finally {
      System.clearProperty(SWITCH);
    }
  }

  private static boolean isPermanent(@Nullable ClassLoader loader) {
    return loader == null
        || Stream.iterate(
                ClassLoader.getSystemClassLoader(), Objects::nonNull, ClassLoader::getParent)
            .anyMatch(loader::equals);
  }
}
