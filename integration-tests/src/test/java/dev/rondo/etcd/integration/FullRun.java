package dev.rondo.etcd.integration;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.condition.EnabledIf;

/** Marks tests that have no brief form. They are skipped without {@code -Plong}. */
@EnabledIf(
    value = "dev.rondo.etcd.integration.Lengths#areFull",
    disabledReason = "needs a full run (mvn verify -Pci -Plong)")
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface FullRun {}
