package dev.rondo.etcd.integration;

import dev.rondo.etcd.testing.CiOnly;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks tests that measure times or load the machine. They run after all others, three classes at a
 * time. Maven skips them without {@code -Pci}.
 */
@Tag("quiet")
@CiOnly
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface QuietMachine {}
