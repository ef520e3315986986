/**
 * etcd's errors, with their exact texts and codes. Each refused request fails with an {@link
 * dev.rondo.etcd.companion.error.EtcdError}. {@code FutureFailures} finds the error of a failed
 * future.
 */
@NullMarked
package dev.rondo.etcd.companion.error;

import org.jspecify.annotations.NullMarked;
