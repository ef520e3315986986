/** The parts of a transaction. */
package io.etcd.jetcd.op;
