/**
 * Tools for the tests of all modules: a clock that only a test advances, a gRPC server that
 * responds from a script, servers that misbehave, a TCP proxy with faults, DNS, and certificates.
 *
 * <p>Start with {@link dev.rondo.etcd.testing.ScriptedServer} for tests that need one exact
 * response, and with {@link dev.rondo.etcd.testing.FakeTime} for tests of code with timers. Real
 * clusters are in {@link dev.rondo.etcd.testing.etcd}.
 */
@NullMarked
package dev.rondo.etcd.testing;

import org.jspecify.annotations.NullMarked;
