/** Shows the meters and spans that {@code rondo-micrometer} makes of what a client does. */
@NullMarked
package dev.rondo.etcd.examples.observability;

import org.jspecify.annotations.NullMarked;
