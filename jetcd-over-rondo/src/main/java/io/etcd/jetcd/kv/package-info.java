/** The response types of the key-value client, {@code KV}. */
package io.etcd.jetcd.kv;
