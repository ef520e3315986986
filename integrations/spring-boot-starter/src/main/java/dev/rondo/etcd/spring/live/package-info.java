/**
 * Applies a changed environment to {@code Live} records, beans and loggers. This package works only
 * with Spring environments, and knows nothing about etcd. Start with {@code LiveRecords}.
 */
@NullMarked
package dev.rondo.etcd.spring.live;

import org.jspecify.annotations.NullMarked;
