/** Functions that jetcd offers to programs. */
package io.etcd.jetcd.support;
