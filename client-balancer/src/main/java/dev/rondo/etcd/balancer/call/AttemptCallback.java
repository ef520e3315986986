package dev.rondo.etcd.balancer.call;

import org.jspecify.annotations.Nullable;

/** Is called once with the response or the failure of an attempt. */
@FunctionalInterface
interface AttemptCallback<R> {
  void ended(@Nullable R response, @Nullable AttemptFailure failure);
}
