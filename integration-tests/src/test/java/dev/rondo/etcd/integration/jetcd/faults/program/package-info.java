/**
 * A random program written for jetcd. Start at {@code SteppedProgram}: in each round, a group of
 * actors uses one client, and notes what its calls return and which callbacks it gets.
 */
package dev.rondo.etcd.integration.jetcd.faults.program;
