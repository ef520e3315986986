/**
 * What applications use of the starter for Spring Boot, besides the {@code Etcd} bean. Start with
 * {@link dev.rondo.etcd.spring.Live}. The packages below this one are not for applications, and may
 * change in any release.
 */
@NullMarked
package dev.rondo.etcd.spring;

import org.jspecify.annotations.NullMarked;
