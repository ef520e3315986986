/** Helper classes that jetcd provides for applications. */
package io.etcd.jetcd.support;
