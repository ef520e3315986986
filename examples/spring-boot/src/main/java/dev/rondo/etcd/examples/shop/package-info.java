/**
 * A web shop on Spring Boot. {@code Orders} writes to etcd, and follows the {@code Limits} there.
 */
@NullMarked
package dev.rondo.etcd.examples.shop;

import org.jspecify.annotations.NullMarked;
