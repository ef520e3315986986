package dev.rondo.etcd.benchmarks.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.benchmarks.faults.TimedCall;
import dev.rondo.etcd.benchmarks.faults.TimedCall.CalledOperation;
import dev.rondo.etcd.benchmarks.faults.TimedCall.TimedCallEnd;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Slow
class DuplicateWriteCheckTest {
  private static final TimedCall ACKNOWLEDGED =
      new TimedCall(CalledOperation.WRITE, 0, 1, 2, 7, TimedCallEnd.SUCCEEDED);

  @Test
  void aValueThatComesTwiceWasAppliedTwice() {
    try (EtcdCluster cluster = EtcdBackend.any().cluster().start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      for (String value : List.of("0", "1", "1", "2", "3", "3", "4")) {
        etcd.kv().put("twice/0", value);
      }
      for (String value : List.of("0", "1", "2", "3", "4", "5", "6")) {
        etcd.kv().put("once/0", value);
      }
      List<TimedCall> five =
          Collections.nCopies(5, ACKNOWLEDGED); // two writes have an unknown outcome

      DuplicateWriteCheck duplicateWriteCheck = new DuplicateWriteCheck(etcd.kv());

      assertThat(duplicateWriteCheck.appliedTwice("twice", 1, five)).isEqualTo(2);
      assertThat(duplicateWriteCheck.appliedTwice("once", 1, five)).isZero();
    }
  }
}
