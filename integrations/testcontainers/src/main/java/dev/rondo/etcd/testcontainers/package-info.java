/**
 * Real etcd in containers, for the tests of applications. {@link
 * dev.rondo.etcd.testcontainers.EtcdContainer} is one member, and {@link
 * dev.rondo.etcd.testcontainers.EtcdContainerCluster} is a cluster of several. They work with any
 * client of etcd.
 */
@NullMarked
package dev.rondo.etcd.testcontainers;

import org.jspecify.annotations.NullMarked;
