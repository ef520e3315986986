/**
 * gRPC's channel, resolver and load balancer over all endpoints. Not for users.
 *
 * <p>Start at {@code EndpointChannel}. Its {@code ChannelKeeper} replaces a channel that gRPC has
 * given up. {@code EndpointBalancer} has a connector for each endpoint, and publishes a new picker
 * whenever one of them changes.
 */
@NullMarked
package dev.rondo.etcd.balancer.channel;

import org.jspecify.annotations.NullMarked;
