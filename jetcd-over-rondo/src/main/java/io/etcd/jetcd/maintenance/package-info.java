/** Responses about the state of members. */
package io.etcd.jetcd.maintenance;
