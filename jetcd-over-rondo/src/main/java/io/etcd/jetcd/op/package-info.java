/** The conditions and operations that make up a transaction. */
package io.etcd.jetcd.op;
