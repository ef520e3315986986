/**
 * Reads large ranges page by page, for scans, caches and watches. This package is internal.
 *
 * <p>Start with {@code RangeReader}, which sends the requests that a {@code RangeCursor} plans.
 * {@code PageSize} decides how large each page is, and {@code UnreadRange} where each request's
 * range ends. {@code SlotFilter} hides the helper keys of exactly-once writes, and {@code
 * ChildListing} implements {@code KvClient.children}. {@code docs/decisions/keys.md} explains the
 * design.
 */
@NullMarked
package dev.rondo.etcd.kv.range;

import org.jspecify.annotations.NullMarked;
