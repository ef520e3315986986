/** The option classes for gets, puts, deletes, transactions, compactions, watches and leases. */
package io.etcd.jetcd.options;
