/**
 * Access to gRPC and Netty: adds interceptors, for example for tracing or metrics, changes channel
 * options that Rondo has no setting for, and takes a TLS context of Netty. This is the only package
 * with types of these libraries in its API, so it is only as stable as they are.
 */
@NullMarked
package dev.rondo.etcd.balancer.grpc;

import org.jspecify.annotations.NullMarked;
