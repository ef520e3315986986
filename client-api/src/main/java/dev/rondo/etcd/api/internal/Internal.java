package dev.rondo.etcd.api.internal;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method that is public only because other packages of Rondo call it. Not for applications.
 * Its comment has the tag {@code @hidden}, which keeps it out of the Javadoc.
 */
@Retention(RetentionPolicy.CLASS)
@Target(ElementType.METHOD)
public @interface Internal {}
