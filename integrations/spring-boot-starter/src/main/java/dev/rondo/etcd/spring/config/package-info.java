/**
 * Implements {@code spring.config.import=etcd:}, which the starter's comments call "the import".
 *
 * <p>{@code EtcdLocationResolver} and {@code EtcdLoader} only reserve the import's positions among
 * the property sources. After Spring has read all files, {@code ImportListener} opens an {@code
 * EtcdImport}, and {@code ImportedSources} inserts the properties from etcd at those positions.
 * Once the application has started, {@code ConfigFollower} passes each change to {@code
 * EnvironmentUpdater}.
 */
@NullMarked
package dev.rondo.etcd.spring.config;

import org.jspecify.annotations.NullMarked;
