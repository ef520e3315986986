/** A base class that jetcd offers to programs. */
package io.etcd.jetcd.common;
