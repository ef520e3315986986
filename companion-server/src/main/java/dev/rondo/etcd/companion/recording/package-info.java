/**
 * Records the calls of clients. Each member's {@link
 * dev.rondo.etcd.companion.recording.RecordingInterceptor} reports to the cluster's {@link
 * dev.rondo.etcd.companion.recording.CallRecorder}. Not for users.
 */
@NullMarked
package dev.rondo.etcd.companion.recording;

import org.jspecify.annotations.NullMarked;
