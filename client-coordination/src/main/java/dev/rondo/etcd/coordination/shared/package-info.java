/** What the contenders of a lock share with the package {@code mirror}. Not exported. */
@NullMarked
package dev.rondo.etcd.coordination.shared;

import org.jspecify.annotations.NullMarked;
