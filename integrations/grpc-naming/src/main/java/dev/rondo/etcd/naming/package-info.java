/**
 * Service discovery for grpc-java: servers register their addresses in etcd, and channels resolve
 * targets such as {@code etcd:///orders}. Start with {@link dev.rondo.etcd.naming.EtcdNaming}.
 *
 * <p>Internally, {@code ServiceResolverProvider} keeps a local view of the instances for each
 * target, {@code ServiceResolver} passes those instances to one channel, and {@code HostLookups}
 * resolves their host names.
 */
@NullMarked
package dev.rondo.etcd.naming;

import org.jspecify.annotations.NullMarked;
