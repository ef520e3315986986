/** The response types of the lock client, {@code Lock}. */
package io.etcd.jetcd.lock;
