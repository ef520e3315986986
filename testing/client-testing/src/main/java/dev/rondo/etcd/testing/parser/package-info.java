/**
 * Tests a parser with jqwik and with Jazzer, by the same check. Start with {@link
 * dev.rondo.etcd.testing.parser.ParserContract}.
 */
@NullMarked
package dev.rondo.etcd.testing.parser;

import org.jspecify.annotations.NullMarked;
