package dev.rondo.etcd.balancer.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.transport.CallAttempt;
import dev.rondo.etcd.balancer.transport.PickRequest;
import dev.rondo.etcd.balancer.transport.RequiredMember;
import io.grpc.Status;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how gRPC statuses are mapped to error codes, using texts that gRPC really sends. */
class AttemptFailureTest {
  private static AttemptFailure failure(Status status) {
    return AttemptFailure.of(
        status,
        new CallAttempt(
            new PickRequest(RequiredMember.ANY, 0, Set.of(), null, true),
            CallAttempt.Kind.READ,
            null,
            null));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "UNAVAILABLE|io exception|UNAVAILABLE",
        "UNKNOWN|HTTP status code 200; missing content-type in response headers|UNAVAILABLE",
        "UNKNOWN|HTTP status code 200; invalid content-type: text/html|NOT_ETCD",
        "UNAVAILABLE|etcdserver: no leader|NO_LEADER",
        "CANCELLED|RST_STREAM closed stream. HTTP/2 error code: CANCEL|UNAVAILABLE",
        "CANCELLED|the caller cancelled the call|CANCELLED",
        "CANCELLED|Failed to read message.|MALFORMED_RESPONSE",
        "RESOURCE_EXHAUSTED|gRPC message exceeds maximum size 4: 5|RESPONSE_TOO_LARGE",
        "RESOURCE_EXHAUSTED|Connection closed after GOAWAY. HTTP/2 error code: ENHANCE_YOUR_CALM|UNAVAILABLE",
        "UNIMPLEMENTED|HTTP status code 404|NOT_ETCD",
        "UNKNOWN|HTTP status code 500; invalid content-type: text/html|UNAVAILABLE",
        "UNAVAILABLE|HTTP status code 502; invalid content-type: text/html|UNAVAILABLE",
        "UNKNOWN|HTTP status code 413; invalid content-type: text/html|REQUEST_TOO_LARGE",
        "INTERNAL|HTTP status code 200; invalid content-type: text/html|NOT_ETCD",
        "UNKNOWN|anything else|UNKNOWN"
      })
  void mapsAGrpcStatusToACode(Status.Code code, String text, Code expected) {
    assertThat(failure(code.toStatus().withDescription(text)).code()).isEqualTo(expected);
  }

  @Test
  void aClosedChannelExceptionMapsToUnavailable() {
    Status closed =
        Status.UNKNOWN.withDescription("channel closed").withCause(new ClosedChannelException());

    assertThat(failure(closed).code()).isEqualTo(Code.UNAVAILABLE);
  }

  @Test
  void anAttemptThatNeverGotATransportCountsAsUnprocessed() {
    assertThat(failure(Status.UNAVAILABLE.withDescription("io exception")).isUnprocessed())
        .isTrue();
    assertThat(failure(Status.DEADLINE_EXCEEDED).isUnprocessed()).isTrue();
  }

  @Test
  void explainsALinkageErrorAsAMissingOrIncompatibleLibrary() {
    var missing = new UnsatisfiedLinkError("errorEHOSTUNREACH()");

    for (Status status :
        List.of(Status.UNKNOWN, Status.INTERNAL.withDescription("Panic! This is a bug!"))) {
      assertThat(failure(status.withCause(missing)).detail())
          .startsWith("a library is missing or has an incompatible version")
          .endsWith(missing.toString());
    }
  }
}
