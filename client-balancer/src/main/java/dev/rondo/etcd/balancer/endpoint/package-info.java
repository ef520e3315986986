/**
 * Value types that describe the client's endpoints and the members behind them.
 *
 * <p>{@link dev.rondo.etcd.balancer.endpoint.Endpoint} is a URL of etcd, and {@link
 * dev.rondo.etcd.balancer.endpoint.PickPolicy} selects how calls are balanced over the endpoints.
 * To monitor the client, start with {@link dev.rondo.etcd.balancer.endpoint.EndpointStatus} for the
 * current state, and {@link dev.rondo.etcd.balancer.endpoint.ConnectionEvent} for changes.
 */
@NullMarked
package dev.rondo.etcd.balancer.endpoint;

import org.jspecify.annotations.NullMarked;
