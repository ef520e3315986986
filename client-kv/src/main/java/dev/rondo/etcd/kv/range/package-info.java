/**
 * Reads large ranges page by page. Not for applications.
 *
 * <p>Start with {@code RangeReader}. {@code PageSize} decides how large the pages of a scan or a
 * cache are; see {@code docs/decisions/keys.md}.
 */
@NullMarked
package dev.rondo.etcd.kv.range;

import org.jspecify.annotations.NullMarked;
