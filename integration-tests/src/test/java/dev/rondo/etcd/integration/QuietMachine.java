package dev.rondo.etcd.integration;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

/**
 * Marks tests that measure times or load the machine. They run after all others, two classes at a
 * time. Maven skips them without {@code -Pci}.
 */
@Tag("quiet")
@DisabledIfSystemProperty(
    named = "rondo.ci",
    matches = "false",
    disabledReason = "needs a quiet machine (mvn verify -Pci)")
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface QuietMachine {}
