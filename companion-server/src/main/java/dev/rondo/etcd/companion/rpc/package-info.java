/**
 * The server that hosts the services of a member.
 *
 * <p>Start at {@link dev.rondo.etcd.companion.rpc.MemberServer}. A request first passes the {@code
 * FaultGate} and the {@code ProtocolSwitch}, then {@code RequestLimit} and {@code
 * MemberInterceptor}, which refuse what the member cannot serve. Then it reaches its service.
 */
@NullMarked
package dev.rondo.etcd.companion.rpc;

import org.jspecify.annotations.NullMarked;
