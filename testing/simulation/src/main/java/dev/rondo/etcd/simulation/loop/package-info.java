/**
 * Simulated time. The {@code EventLoop} runs the tasks of all {@code Lane}s in the order of their
 * times, and a seed decides everything else.
 */
@NullMarked
package dev.rondo.etcd.simulation.loop;

import org.jspecify.annotations.NullMarked;
