package dev.rondo.etcd.balancer.call;

import org.jspecify.annotations.Nullable;

/** Receives the result of one attempt. It is called once, with either a response or a failure. */
@FunctionalInterface
interface AttemptCallback<R> {
  void ended(@Nullable R response, @Nullable AttemptFailure failure);
}
