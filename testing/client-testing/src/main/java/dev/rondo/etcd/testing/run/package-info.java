/** Which tests belong to the CI build and which to the long run, and what they print. */
@NullMarked
package dev.rondo.etcd.testing.run;

import org.jspecify.annotations.NullMarked;
