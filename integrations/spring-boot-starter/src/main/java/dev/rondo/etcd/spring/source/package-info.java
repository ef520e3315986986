/**
 * Turns the keys of one revision into property sources, without any call to etcd. Start with {@code
 * ParsedFolders}.
 */
@NullMarked
package dev.rondo.etcd.spring.source;

import org.jspecify.annotations.NullMarked;
