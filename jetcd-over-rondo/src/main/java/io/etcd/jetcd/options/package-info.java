/** The options of calls. */
package io.etcd.jetcd.options;
