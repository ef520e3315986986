/**
 * Turns the settings of jetcd's builder into those of a connection, and checks the class path.
 * Start at {@code BuilderSettings}.
 */
@NullMarked
package dev.rondo.etcd.jetcd.settings;

import org.jspecify.annotations.NullMarked;
