/** Responses and exceptions of elections. */
package io.etcd.jetcd.election;
