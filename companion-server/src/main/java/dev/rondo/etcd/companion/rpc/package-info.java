/**
 * etcd's gRPC services, one class each, and the server that hosts them.
 *
 * <p>Start at {@link dev.rondo.etcd.companion.rpc.MemberServer}. A request first passes the {@code
 * FaultGate} and the {@code ProtocolSwitch}, then {@code RequestLimit} and {@code
 * MemberInterceptor}, which refuse what the member cannot serve. Its service then validates it as
 * etcd 3.5 does and passes it to the engine.
 */
@NullMarked
package dev.rondo.etcd.companion.rpc;

import org.jspecify.annotations.NullMarked;
