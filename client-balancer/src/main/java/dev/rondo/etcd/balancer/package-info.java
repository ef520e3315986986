/**
 * The connection to an etcd cluster, and its settings.
 *
 * <p>Start with {@link dev.rondo.etcd.balancer.Connection}, through which all API clients send
 * their calls. {@link dev.rondo.etcd.balancer.ConnectionBuilder} has all settings, including the
 * endpoints, authentication and {@linkplain dev.rondo.etcd.balancer.Tls TLS}. To find endpoints
 * dynamically, see {@link dev.rondo.etcd.balancer.DnsSrv} and {@link
 * dev.rondo.etcd.balancer.MemberSync}. A {@link dev.rondo.etcd.balancer.ConnectionListener}
 * receives events such as disconnects and retries.
 */
@NullMarked
package dev.rondo.etcd.balancer;

import org.jspecify.annotations.NullMarked;
