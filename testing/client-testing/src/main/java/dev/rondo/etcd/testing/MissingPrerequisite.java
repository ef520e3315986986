package dev.rondo.etcd.testing;

import java.util.List;
import org.opentest4j.TestAbortedException;

/**
 * This machine lacks what the current test needs, such as a program or a privilege. JUnit reports
 * the test as skipped, and {@code mvn verify} lists what was missing at its end.
 */
public final class MissingPrerequisite extends TestAbortedException {
  private static final long serialVersionUID = 1L;

  /**
   * @param what what is missing and how to get it: "etcd (Debian: etcd-server)"
   */
  public MissingPrerequisite(String what) {
    super("needs " + what);
  }

  /**
   * Skips the test unless the etcd of this run fits. Another run has one that does.
   *
   * @param versions those that fit, in words
   */
  public static void assumeVersion(boolean fits, String versions) {
    if (!fits) {
      throw new MissingPrerequisite("another version of etcd: " + versions);
    }
  }

  /** Skips the test unless it may create network namespaces. */
  public static void assumeRootOnLinux() {
    if (!System.getProperty("os.name").equals("Linux")
        || !Command.run("id", "-u").strip().equals("0")) {
      throw new MissingPrerequisite("root on Linux, for network namespaces");
    }
  }

  /**
   * Returns {@code found}, which are the arguments of a test.
   *
   * @throws MissingPrerequisite if there are none, so that the test is counted as skipped
   */
  public static <T> List<T> ifNone(List<T> found, String what) {
    if (found.isEmpty()) {
      throw new MissingPrerequisite(what);
    }
    return found;
  }
}
