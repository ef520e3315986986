/**
 * Direct access to gRPC and Netty. {@link dev.rondo.etcd.balancer.grpc.GrpcTuning} adds gRPC
 * interceptors, for example for tracing or metrics, and changes channel options for which Rondo has
 * no setting. {@link dev.rondo.etcd.balancer.grpc.NettySslContext} lets you supply your own Netty
 * TLS context.
 *
 * <p>This is the only package whose API exposes gRPC or Netty types, so it is only as stable as
 * those libraries are.
 */
@NullMarked
package dev.rondo.etcd.balancer.grpc;

import org.jspecify.annotations.NullMarked;
