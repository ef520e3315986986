/** The response and permission types of the authentication client, {@code Auth}. */
package io.etcd.jetcd.auth;
