package dev.rondo.etcd.micrometer;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.observer.AttemptEnd;
import dev.rondo.etcd.balancer.observer.CallEnd;

/** The tag names and tag values that observations and meters share. */
final class CallTags {
  static final String OPERATION = "operation";
  static final String STATUS = "status";

  private static final String OK = "OK";

  private CallTags() {}

  static String status(CallEnd end) {
    return end.failure().isEmpty() ? OK : end.code().map(Code::name).orElse("APPLICATION_ERROR");
  }

  static String status(AttemptEnd attempt) {
    return attempt.failure().map(Code::name).orElse(OK);
  }

  static String endpoint(AttemptEnd attempt) {
    return attempt.endpoint().map(Endpoint::toString).orElse("none");
  }
}
