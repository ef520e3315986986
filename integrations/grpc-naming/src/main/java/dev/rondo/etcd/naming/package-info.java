/**
 * Lets gRPC channels find their servers in etcd. Start with {@link
 * dev.rondo.etcd.naming.EtcdNaming}.
 *
 * <p>Inside, {@code ServiceResolverProvider} has a directory for each target, {@code
 * ServiceResolver} passes its instances to one channel, and {@code HostLookups} resolves their host
 * names.
 */
@NullMarked
package dev.rondo.etcd.naming;

import org.jspecify.annotations.NullMarked;
