/** The response and exception types of the election client, {@code Election}. */
package io.etcd.jetcd.election;
