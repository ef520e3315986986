/** Responses about locks. */
package io.etcd.jetcd.lock;
