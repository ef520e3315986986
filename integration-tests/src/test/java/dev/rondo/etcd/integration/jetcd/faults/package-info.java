/**
 * Runs one random program on jetcd and on {@code jetcd-over-rondo} under the same faults, and
 * compares what it sees. Start at {@code JarExchangeTest}; the rules are in {@code
 * RoundComparison}.
 */
package dev.rondo.etcd.integration.jetcd.faults;
