/** A headless {@link dev.rondo.etcd.testing.browser.Chromium} for tests of pages. */
@NullMarked
package dev.rondo.etcd.testing.browser;

import org.jspecify.annotations.NullMarked;
