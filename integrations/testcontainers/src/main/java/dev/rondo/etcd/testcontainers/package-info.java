/**
 * Runs real etcd servers with Testcontainers, for application tests. {@link
 * dev.rondo.etcd.testcontainers.EtcdContainer} runs one member, and {@link
 * dev.rondo.etcd.testcontainers.EtcdContainerCluster} runs a cluster of several members. Both work
 * with any etcd client.
 */
@NullMarked
package dev.rondo.etcd.testcontainers;

import org.jspecify.annotations.NullMarked;
