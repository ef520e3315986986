/**
 * What a member serves on its client port beside gRPC: etcd's JSON gateway, {@code /health}, {@code
 * /livez}, {@code /readyz}, {@code /version} and {@code /metrics}.
 *
 * <p>Start at {@link dev.rondo.etcd.companion.http.HttpApi}. {@code Http1Connection} and {@code
 * Http2Streams} read requests and write responses; nothing else depends on the version of HTTP. A
 * {@code GatewayCall} passes a request to the same services and interceptors that gRPC calls.
 *
 * <p>{@code GatewayPaths} has the paths of the gateway. {@code JsonRequests} parses its requests,
 * {@code GatewayResponse} writes its responses in pieces, and both stay within the {@code
 * MemoryBudget}.
 */
@NullMarked
package dev.rondo.etcd.companion.http;

import org.jspecify.annotations.NullMarked;
