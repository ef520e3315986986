/**
 * Carries a changed environment to the records behind {@code Live}, to beans and to loggers. It
 * knows environments, but not etcd. Start with {@code LiveRecords}.
 */
@NullMarked
package dev.rondo.etcd.spring.live;

import org.jspecify.annotations.NullMarked;
