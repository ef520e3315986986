package dev.rondo.etcd.testing.run;

import dev.rondo.etcd.testing.timing.Measured;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * The marks of tests that the gate leaves to {@code .ci/full}. Maven runs them only if {@code
 * -Dtest} names them, or {@code -Drondo.tags} their tag.
 */
public final class FullRun {
  private FullRun() {}

  /**
   * Scenarios on clusters that take long, or whose outcome depends on a machine that keeps up with
   * short deadlines and leases. They run on each back end.
   */
  @Tag("full")
  @Tag("scenarios")
  @Target({ElementType.TYPE, ElementType.METHOD})
  @Retention(RetentionPolicy.RUNTIME)
  public @interface Scenarios {}

  /** Tests that assert nothing but times, so that only the part {@code figures} runs them. */
  @Tag("full")
  @Measured
  @Target({ElementType.TYPE, ElementType.METHOD})
  @Retention(RetentionPolicy.RUNTIME)
  public @interface Figures {}

  /** Tests that load the processors or fill a heap. They run one at a time. */
  @Tag("full")
  @Tag("heavy")
  @Target({ElementType.TYPE, ElementType.METHOD})
  @Retention(RetentionPolicy.RUNTIME)
  public @interface Heavy {}

  /** Tests that take minutes and have no brief form. They run with {@code -Plong}. */
  @Tag("full")
  @Tag("lengthy")
  @Target({ElementType.TYPE, ElementType.METHOD})
  @Retention(RetentionPolicy.RUNTIME)
  public @interface Lengthy {}

  /** Tests with Lincheck, whose agent slows the JVM down for all others. */
  @Tag("full")
  @Tag("races")
  @Target({ElementType.TYPE, ElementType.METHOD})
  @Retention(RetentionPolicy.RUNTIME)
  public @interface ModelChecking {}

  /** Tests of class paths, of packaged programs and in the browser. Each starts JVMs or builds. */
  @Tag("full")
  @Tag("programs")
  @Target({ElementType.TYPE, ElementType.METHOD})
  @Retention(RetentionPolicy.RUNTIME)
  public @interface Programs {}

  /** Tests that build a release, or install the project as a new user does. */
  @Tag("full")
  @Tag("release")
  @Target({ElementType.TYPE, ElementType.METHOD})
  @Retention(RetentionPolicy.RUNTIME)
  public @interface Release {}

  /**
   * Tests that read the log and the meters of services for many minutes. They run one at a time.
   */
  @Tag("full")
  @Tag("on-call")
  @Target({ElementType.TYPE, ElementType.METHOD})
  @Retention(RetentionPolicy.RUNTIME)
  public @interface OnCall {}

  /** Tests that start whole applications or builds, or that take minutes. */
  @Tag("full")
  @Tag("programs")
  @Target({ElementType.TYPE, ElementType.METHOD})
  @Retention(RetentionPolicy.RUNTIME)
  public @interface BeforeRelease {}
}
