/** The response types of the lease client, {@code Lease}. */
package io.etcd.jetcd.lease;
