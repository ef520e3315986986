/** The response and event types of the watch client, {@code Watch}. */
package io.etcd.jetcd.watch;
