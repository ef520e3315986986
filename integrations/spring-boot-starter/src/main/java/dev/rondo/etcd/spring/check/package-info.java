/**
 * Finds {@code rondo.etcd.*} properties that Spring would ignore or misread. Start with {@code
 * PropertyCheck}.
 */
@NullMarked
package dev.rondo.etcd.spring.check;

import org.jspecify.annotations.NullMarked;
