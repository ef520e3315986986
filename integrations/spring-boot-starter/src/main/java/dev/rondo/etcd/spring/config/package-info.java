/**
 * Implements {@code spring.config.import=etcd:}. The resolver and the loader only mark the places
 * of the import among the property sources. {@code ImportListener} opens an {@code EtcdImport} when
 * all files are read, and {@code ImportedSources} fills those places. Once the application has
 * started, {@code ConfigFollower} passes each change to {@code EnvironmentUpdater}.
 */
@NullMarked
package dev.rondo.etcd.spring.config;

import org.jspecify.annotations.NullMarked;
