/** Responses and events of watches. */
package io.etcd.jetcd.watch;
