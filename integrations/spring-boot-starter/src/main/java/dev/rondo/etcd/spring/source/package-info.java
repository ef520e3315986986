/**
 * Turns the etcd keys of one revision into Spring property sources. This package makes no calls to
 * etcd. Start with {@code ParsedFolders}. The {@code *Expansion} classes compute the expanded size
 * of a value before Spring parses it, and {@code ParseBudget} enforces the limits on that size.
 */
@NullMarked
package dev.rondo.etcd.spring.source;

import org.jspecify.annotations.NullMarked;
