package dev.rondo.etcd.balancer.libraries;

import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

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
  private static final String READER_OF_SWITCH = "io.netty.util.internal.PlatformDependent";

  private NettyFlightRecorder() {}

  /**
   * Initializes Netty with its flight recorder events disabled, if Netty's class loader can be
   * unloaded. Has no effect if the system property is already set, or if the application has
   * already used Netty.
   */
  public static void disableIfUndeployable() {
    try {
      ClassLoader ownLoader = NettyFlightRecorder.class.getClassLoader();
      ClassLoader nettyLoader = Class.forName(READER_OF_SWITCH, false, ownLoader).getClassLoader();
      if (System.getProperty(SWITCH) == null && !isPermanent(nettyLoader)) {
        initializeWithSwitchOff(ownLoader);
      }
    } catch (ClassNotFoundException | SecurityException e) {
      // Ignored. LibraryCheck reports it if Netty is missing, and a security manager may deny
      // access to the property.
    }
  }

  /**
   * Sets the property only while Netty initializes, because other applications in this JVM would
   * read it too.
   */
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
