/** Responses about members. */
package io.etcd.jetcd.cluster;
