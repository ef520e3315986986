package dev.rondo.etcd.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.condition.EnabledIf;

/**
 * Marks tests of what is packaged, of class paths and in the browser, and tests that load the
 * machine or depend on its speed. Maven skips them without {@code -Pci}, unless {@code -Dtest}
 * names them.
 */
@EnabledIf(
    value = "dev.rondo.etcd.testing.timing.Timed#isChecked",
    disabledReason = "needs mvn verify -Pci")
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface CiOnly {}
