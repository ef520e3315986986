/**
 * Whole programs to copy. Each stands alone, and a page in {@code docs/recipes} shows and explains
 * it.
 */
@NullMarked
package dev.rondo.etcd.examples.recipes;

import org.jspecify.annotations.NullMarked;
