/**
 * Turns the keys of one revision into property sources, without any call to etcd. Start with {@code
 * ParsedFolders}. The classes named {@code Expansion} measure a value before Spring parses it, and
 * {@code ParseBudget} has the limits.
 */
@NullMarked
package dev.rondo.etcd.spring.source;

import org.jspecify.annotations.NullMarked;
