package dev.rondo.etcd.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks tests that start clusters or processes, wait for real time to pass, or compute for seconds.
 * {@code mvn test} leaves them to {@code mvn verify}, like all of {@code integration-tests}.
 */
@Tag("slow")
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
public @interface Slow {}
