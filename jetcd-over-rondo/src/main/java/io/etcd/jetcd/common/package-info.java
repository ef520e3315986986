/** The base class {@code Service}, which jetcd provides for applications to extend. */
package io.etcd.jetcd.common;
