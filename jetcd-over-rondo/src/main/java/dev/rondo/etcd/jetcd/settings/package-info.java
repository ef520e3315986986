/**
 * Converts the settings of jetcd's builder to connection settings, and checks that the real jetcd
 * is not on the class path. Start with {@code BuilderSettings}.
 */
@NullMarked
package dev.rondo.etcd.jetcd.settings;

import org.jspecify.annotations.NullMarked;
