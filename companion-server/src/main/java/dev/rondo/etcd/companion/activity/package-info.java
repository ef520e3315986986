/**
 * Records of what happens in a companion cluster, for tests to inspect. A {@link
 * dev.rondo.etcd.companion.activity.CallRecording} collects the clients' calls, and {@link
 * dev.rondo.etcd.companion.activity.ClusterEvent}s report faults and leader changes. All times are
 * values of {@link java.lang.System#nanoTime}.
 */
@NullMarked
package dev.rondo.etcd.companion.activity;

import org.jspecify.annotations.NullMarked;
