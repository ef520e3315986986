/** What {@code putAll}, {@code getAll} and {@code deleteAll} return and throw. */
@NullMarked
package dev.rondo.etcd.kv.bulk;

import org.jspecify.annotations.NullMarked;
