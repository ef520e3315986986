package dev.rondo.etcd.integration.rig;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs a class once for each back end, with a {@link FaultRig} as its parameter. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.integration.rig.FaultRig#all")
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
public @interface WithFaultRig {}
