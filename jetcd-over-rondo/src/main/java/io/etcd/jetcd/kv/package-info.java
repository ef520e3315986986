/** Responses about keys. */
package io.etcd.jetcd.kv;
