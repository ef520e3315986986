/**
 * The public API of Rondo's Spring Boot starter, apart from the {@code Etcd} bean itself. Start
 * with {@link dev.rondo.etcd.spring.Live}, which gives beans the current configuration from etcd.
 *
 * <p>The subpackage {@code integration} has locks and leader election for Spring Integration, and
 * the subpackage {@code test} comes with the test starter. All other subpackages are internal, and
 * may change in any release.
 */
@NullMarked
package dev.rondo.etcd.spring;

import org.jspecify.annotations.NullMarked;
