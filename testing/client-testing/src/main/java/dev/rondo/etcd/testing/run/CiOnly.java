package dev.rondo.etcd.testing.run;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks checks of the project itself: its architecture, its pages and its compatibility. They run
 * with {@code -Pci}, and the long run does not repeat them with other back ends or libraries.
 */
@Tag("ci")
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface CiOnly {}
