package dev.rondo.etcd.companion.consensus.ratis;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import javax.management.ObjectName;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.JmxRegister;
import org.apache.ratis.util.JvmPauseMonitor;
import org.apache.ratis.util.Timestamp;

/**
 * Gives a server of Ratis another log, keeps it away from files, and lets it survive pauses. Ratis
 * has no API for that, so this class, and no other, uses its private members. It finds them all
 * when a member starts.
 */
final class RatisInternals {
  /** Ends the messages about faults that a different version of Ratis could cause. */
  static final String FAULT_ADVICE =
      ". The likely cause is a different Apache Ratis version on the class path"
          + " than the companion's POM declares; otherwise this is a bug in the companion";

  private static final long CENTURY_MILLIS = Duration.ofDays(36_500).toMillis();

  private final RaftServer.Division division;
  private final Object state;
  private final Object role;
  private final Method submitUpdateCommitEvent;
  private final Method updateConfiguration;
  private final Method getLeaderState;
  private final Method checkReady;
  private final Object roleSince;

  RatisInternals(RaftServer.Division division) {
    this.division = division;
    try {
      state = read(division, "state");
      role = read(division, "role");
      roleSince = read(role, "transitionTime");
      var leaderState = Class.forName("org.apache.ratis.server.impl.LeaderStateImpl");
      submitUpdateCommitEvent = method(division.getClass(), "submitUpdateCommitEvent");
      updateConfiguration = method(state.getClass(), "updateConfiguration", List.class);
      getLeaderState = method(role.getClass(), "getLeaderState");
      checkReady = method(leaderState, "checkReady", LogEntryProto.class);
    } catch (ReflectiveOperationException e) {
      throw otherVersion(e);
    }
  }

  /**
   * Starts the server with a log, and with a storage that is never opened. Leaves out its JMX bean,
   * which slows the start, and its monitor of pauses of the JVM, which affect all members alike.
   */
  void start(RaftLog log) throws IOException {
    var server = division.getRaftServer();
    var storage = RaftStorage.newBuilder().setDirectory(RatisProperties.NO_DIRECTORY).build();
    try {
      memoize(read(state, "log"), log);
      memoize(read(state, "raftStorage"), storage);
      var bean = read(division, "jmxAdapter");
      var beanName = field(JmxRegister.class, "registeredName");
      beanName.set(bean, ObjectName.WILDCARD); // it seems to be registered already
      server.start();
      beanName.set(bean, null);
      ((JvmPauseMonitor) read(server, "pauseMonitor")).stop();
    } catch (ReflectiveOperationException e) {
      throw otherVersion(e);
    }
  }

  /** Makes the leader check whether it can commit more. */
  void leaderAppended() {
    invoke(submitUpdateCommitEvent, division);
  }

  /**
   * Keeps Ratis from checking the quorum of this leader until its role changes. Ratis would depose
   * it after a pause of the JVM, in which no member could respond. It spares a leader that is new.
   */
  @SuppressWarnings("unchecked") // the type of the field
  void skipQuorumChecks() {
    synchronized (division) { // under which Ratis changes the role
      if (division.getInfo().isLeaderReady()) {
        var future = Timestamp.currentTime().addTimeMs(CENTURY_MILLIS);
        ((AtomicReference<Timestamp>) roleSince).set(future);
      }
    }
  }

  /** Replaces the configurations from the first of these entries on by those among them. */
  void configure(List<LogEntryProto> entries) {
    invoke(updateConfiguration, state, entries);
  }

  /** Makes the leader ready if this configuration is the first entry of its term. */
  void configurationApplied(LogEntryProto entry) {
    ((Optional<?>) invoke(getLeaderState, role))
        .ifPresent(leader -> invoke(checkReady, leader, entry));
  }

  private static void memoize(Object supplier, Object value) throws ReflectiveOperationException {
    field(supplier.getClass().getSuperclass(), "value").set(supplier, value);
  }

  private static Object read(Object owner, String name) throws ReflectiveOperationException {
    return field(owner.getClass(), name).get(owner);
  }

  private static Field field(Class<?> type, String name) throws NoSuchFieldException {
    var field = type.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  private static Method method(Class<?> type, String name, Class<?>... parameters)
      throws NoSuchMethodException {
    var method = type.getDeclaredMethod(name, parameters);
    method.setAccessible(true);
    return method;
  }

  private static Object invoke(Method method, Object target, Object... arguments) {
    try {
      return method.invoke(target, arguments);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "internal error: Ratis failed in " + method.getName() + FAULT_ADVICE, e);
    }
  }

  /** Returns the exception for a method that Ratis is never expected to call. */
  static UnsupportedOperationException unexpectedCall(String method) {
    return new UnsupportedOperationException(
        "internal error: Ratis has unexpectedly called " + method + FAULT_ADVICE);
  }

  private static IllegalStateException otherVersion(ReflectiveOperationException cause) {
    return new IllegalStateException(
        "the companion works only with the Apache Ratis version that its POM declares; do not"
            + " override that version",
        cause);
  }
}
