/**
 * The console: faults by HTTP, and a page that shows each call as a dot. Start at {@link
 * dev.rondo.etcd.companion.console.ConsoleServer}. The page's files are resources of this package.
 * Not for users.
 */
@NullMarked
package dev.rondo.etcd.companion.console;

import org.jspecify.annotations.NullMarked;
