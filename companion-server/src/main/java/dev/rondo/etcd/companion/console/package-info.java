/**
 * The console: faults by HTTP, and a page that shows each call as a dot. Start at {@link
 * dev.rondo.etcd.companion.console.ConsoleServer}. The page's files are resources of this package.
 * Not for users.
 *
 * <p>A new fault needs a {@code MemberAction}, a method of {@code ClusterControl} and a button in
 * {@code page.html}; for the drill, a {@code DrillFault}.
 */
@NullMarked
package dev.rondo.etcd.companion.console;

import org.jspecify.annotations.NullMarked;
