package dev.rondo.etcd.api.internal;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method that is public only so that Rondo's other packages can call it. Applications
 * should not call such a method. The method's comment also has the tag {@code @hidden}, which keeps
 * the method out of the published Javadoc.
 */
@Retention(RetentionPolicy.CLASS)
@Target(ElementType.METHOD)
public @interface Internal {}
