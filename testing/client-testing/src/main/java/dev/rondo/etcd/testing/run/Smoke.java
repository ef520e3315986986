package dev.rondo.etcd.testing.run;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks the few slow tests that {@code mvn verify} runs too, to show each feature on a cluster.
 * They need nothing but a JDK.
 */
@Tag("smoke")
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface Smoke {}
