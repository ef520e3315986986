package dev.rondo.etcd.testing.run;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * The annotations for tests that the CI build leaves to the long run, {@code .ci/full}. Maven runs
 * these tests only if {@code -Dtest} names them, or {@code -Drondo.tags} selects their tag.
 */
public final class FullRun {
  private FullRun() {}

  /**
   * Scenarios on clusters that take long, or whose outcome depends on a machine that keeps up with
   * short deadlines and leases. They run in parallel, and on each back end.
   */
  @Tag("scenarios")
  @Target({ElementType.TYPE, ElementType.METHOD})
  @Retention(RetentionPolicy.RUNTIME)
  public @interface Scenarios {}

  /**
   * Tests that need the machine to themselves, for example because they load the CPU cores or fill
   * a heap. They run one at a time. A class that uses Lincheck must be named {@code *RacesTest}, so
   * that Lincheck's agent does not slow down the JVM of the other tests.
   */
  @Tag("heavy")
  @Target({ElementType.TYPE, ElementType.METHOD})
  @Retention(RetentionPolicy.RUNTIME)
  public @interface Heavy {}

  /**
   * Tests that start whole applications or builds, or that take minutes. Only {@code .ci/full all}
   * runs them, one at a time.
   */
  @Tag("before-release")
  @Target({ElementType.TYPE, ElementType.METHOD})
  @Retention(RetentionPolicy.RUNTIME)
  public @interface BeforeRelease {}
}
