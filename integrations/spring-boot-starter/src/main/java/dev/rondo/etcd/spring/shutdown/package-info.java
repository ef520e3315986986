/**
 * Keeps the etcd client open until the rest of the application has shut down. Start with {@code
 * ClientCloser}.
 */
@NullMarked
package dev.rondo.etcd.spring.shutdown;

import org.jspecify.annotations.NullMarked;
