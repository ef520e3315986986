/** The member and response types of the cluster client, {@code Cluster}. */
package io.etcd.jetcd.cluster;
