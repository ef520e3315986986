/** Which tests belong to the gate and which to the full run, and how long their faults last. */
@NullMarked
package dev.rondo.etcd.testing.run;

import org.jspecify.annotations.NullMarked;
