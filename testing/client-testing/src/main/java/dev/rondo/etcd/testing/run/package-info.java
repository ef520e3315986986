/** Which tests belong to the gate and which to the long runs, and what they print. */
@NullMarked
package dev.rondo.etcd.testing.run;

import org.jspecify.annotations.NullMarked;
