/** The response types of the maintenance client, {@code Maintenance}. */
package io.etcd.jetcd.maintenance;
