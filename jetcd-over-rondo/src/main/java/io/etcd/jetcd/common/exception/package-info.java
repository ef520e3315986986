/** The exceptions of jetcd's API. */
package io.etcd.jetcd.common.exception;
