/**
 * The reads that keep a queue moving if a watch loses an event or a request arrives late. Shared
 * with the jetcd bridge, and not exported to applications. Start with {@code QueueRecheck}.
 */
@NullMarked
package dev.rondo.etcd.coordination.recheck;

import org.jspecify.annotations.NullMarked;
