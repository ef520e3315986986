package dev.rondo.etcd.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks tests that start clusters or processes, wait for real time to pass, or compute for seconds.
 * They are left to the CI build, like all of {@code integration-tests}, unless they are also marked
 * with {@link dev.rondo.etcd.testing.run.Smoke}.
 */
@Tag("slow")
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
public @interface Slow {}
