/** Responses about users and roles. */
package io.etcd.jetcd.auth;
