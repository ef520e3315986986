package dev.rondo.etcd.testing;

/**
 * For an assertion that holds only on a machine that keeps up, such as "within two seconds" or "no
 * endpoint was dropped", in a test whose other assertions hold on any machine.
 */
public final class Timed {
  private Timed() {}

  /** Runs the assertion where tests with {@link CiOnly} run. */
  public static void check(Runnable assertion) {
    if (isChecked()) {
      assertion.run();
    }
  }

  static boolean isChecked() {
    return !"false".equals(System.getProperty("rondo.isCi")); // an IDE does not set it
  }
}
