/**
 * Binds, validates and replaces the records behind {@code Live}. It knows environments, but not
 * etcd. Start with {@code LiveRecords}.
 */
@NullMarked
package dev.rondo.etcd.spring.live;

import org.jspecify.annotations.NullMarked;
