package dev.rondo.etcd.integration.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.coordination.Election;
import dev.rondo.etcd.coordination.Election.LeaderTask;
import dev.rondo.etcd.coordination.Leadership;
import dev.rondo.etcd.integration.LostResponses;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.testing.CapturedLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests what {@code leadRepeatedly} does with the exceptions of its task. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.integration.SingleMember#ofEach")
@Timeout(60)
class RepeatedLeadershipTest {
  @RegisterExtension final CapturedLog log = new CapturedLog();
  @Parameter SingleMember given;
  private final AtomicBoolean losesNextWrite = new AtomicBoolean();
  private final List<Leadership> terms = new ArrayList<>();
  private Etcd etcd;
  private String name;
  private Election election;

  @BeforeEach
  void connect() {
    var losing = new LostResponses(call -> call.equals("Txn") && losesNextWrite.getAndSet(false));
    etcd =
        Etcd.builder()
            .endpoints(given.cluster().endpoints())
            .grpc(GrpcTuning.builder().interceptor(losing).build())
            .build();
    name = given.newPrefix() + "election";
    election = etcd.coordination().election(name);
  }

  @AfterEach
  void close() {
    etcd.close();
  }

  /** Runs {@code task} in the first terms, and returns in the next one. */
  private <E extends Exception> void lead(int count, LeaderTask<E> task) throws E {
    election.leadRepeatedly(
        "me",
        leadership -> {
          terms.add(leadership);
          if (terms.size() <= count) {
            task.run(leadership);
          }
        });
  }

  private void writeWithUnknownOutcome(Leadership leadership) {
    losesNextWrite.set(true);
    leadership.kv().put("work", "done");
  }

  @Test
  void resignsLogsAndCampaignsAgainAfterAnUnknownOutcome() {
    lead(1, this::writeWithUnknownOutcome);

    assertThat(terms).extracting(Leadership::token).hasSize(2).doesNotHaveDuplicates();
    assertThat(election.leader()).isEmpty();
    assertThat(log.text())
        .contains("WARN", "campaigns again", OutcomeUnknownException.class.getName())
        .doesNotContain("\tat ");
  }

  @Test
  void campaignsAgainAfterAnUnknownOutcomeWrappedByFutureJoin() {
    lead(
        1,
        leadership -> {
          losesNextWrite.set(true);
          leadership.kv().async().put("work", "done").join();
        });

    assertThat(terms).hasSize(2);
  }

  @Test
  void stopsAndThrowsOnAPermanentEtcdError() {
    assertThatThrownBy(
            () ->
                lead(
                    1,
                    leadership ->
                        leadership.kv().get("a", get -> get.revision(Revision.of(1L << 40)))))
        .isInstanceOfSatisfying(
            EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.FUTURE_REVISION));

    assertThat(election.leader()).isEmpty();
    assertThat(log.text()).contains("WARN", "no longer a candidate", "future revision");
  }

  @Test
  void stopsAndRethrowsTheTasksOwnException() {
    var own = new IOException("of the task");

    assertThatThrownBy(
            () ->
                lead(
                    1,
                    leadership -> {
                      throw own;
                    }))
        .isSameAs(own);

    assertThat(log.text()).contains("no longer a candidate", "of the task");
  }

  @Test
  void logsATaskExceptionAfterLostLeadershipAndCampaignsAgain() throws IOException {
    lead(
        1,
        leadership -> {
          given.kv().async().delete(KeyRange.prefix(name)).join();
          while (leadership.isHeld()) {
            Thread.onSpinWait();
          }
          throw new IOException("of the task");
        });

    assertThat(terms).hasSize(2);
    assertThat(log.text()).contains("campaigns again", "of the task", "\tat ");
  }

  @Test
  void anInterruptCancelsTheBackoffBeforeTheNextCampaign() {
    assertThatThrownBy(
            () ->
                lead(
                    1,
                    leadership -> {
                      try {
                        writeWithUnknownOutcome(leadership);
                      } finally {
                        Thread.currentThread().interrupt();
                      }
                    }))
        .isInstanceOfSatisfying(
            EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.CANCELLED));

    assertThat(Thread.interrupted()).isTrue();
    assertThat(terms).hasSize(1);
  }
}
