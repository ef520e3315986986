/**
 * What happens in a cluster, as data: the calls of its clients in a {@link
 * dev.rondo.etcd.companion.activity.CallRecording}, and its faults and elections as {@link
 * dev.rondo.etcd.companion.activity.ClusterEvent}s. All times are values of {@link
 * java.lang.System#nanoTime}.
 */
@NullMarked
package dev.rondo.etcd.companion.activity;

import org.jspecify.annotations.NullMarked;
