/** Responses about leases. */
package io.etcd.jetcd.lease;
