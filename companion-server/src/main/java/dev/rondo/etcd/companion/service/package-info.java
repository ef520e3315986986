/**
 * etcd's gRPC services, one class each.
 *
 * <p>Start at {@link dev.rondo.etcd.companion.service.EtcdServices}. A service validates a request
 * as etcd 3.5 does, and passes it to the engine.
 */
@NullMarked
package dev.rondo.etcd.companion.service;

import org.jspecify.annotations.NullMarked;
