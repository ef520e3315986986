package dev.rondo.etcd.micrometer.oncall;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.testing.Command;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests on real etcd that the log and the alerts of a service name each fault, and its member. */
@Slow
@FullRun.BeforeRelease
class FaultTableTest {
  private static final String NOT_CONNECTED = "RondoMemberUnsound.*ID.*NOT_CONNECTED";

  /** In the patterns, {@code ID} stands for that of the faulty member. */
  enum OnCallFault {
    DOWN("ID.* is NOT_CONNECTED: .*(connection lost|refused|closed|reset)", NOT_CONNECTED),
    FROZEN("ID.* is NOT_CONNECTED: .*no response", NOT_CONNECTED),
    ISOLATED(
        "ID.* is (ISOLATED|NO_QUORUM): it sees no leader.*Calls go to other",
        "RondoMemberUnsound.*ID.*(ISOLATED|NO_QUORUM)"),
    SLOW("ID.* is SLOW: it answers reads", "RondoEndpointSlow.*ID"),
    HUNG_DISK("ID.* is .*disk", "RondoMemberUnsound.*ID"),
    WRONG_CERTIFICATE("ID.* is NOT_CONNECTED: .*No subject alternative", NOT_CONNECTED),
    LOST_QUORUM("is NO_QUORUM: .*No other member is healthy", "RondoCallsFail"),
    FULL_STORE("database space exceeded", "RondoNeedsOperator.*NO_SPACE"),
    WRONG_PASSWORD("invalid user ID or password", "RondoAccessDenied.*AUTH_FAILED"),
    PAUSED_CLIENT("this process has not run for at least", "RondoProcessPaused");

    private final String line;
    private final String alert;

    OnCallFault(String line, String alert) {
      this.line = line;
      this.alert = alert;
    }
  }

  @TempDir Path folder;

  @ParameterizedTest
  @EnumSource
  void theLogAndAnAlertReportTheFaultAndBlameNoOtherMember(OnCallFault fault) throws IOException {
    try (ObservedDeployment deployment = new ObservedDeployment()) {
      deployment.startServices(folder);
      EtcdMember member = deployment.cluster.followers().get(0);
      String id = Long.toHexString(member.id());
      System.out.printf("[figure] %s, with the follower %s%n", fault, id);

      begin(fault, deployment, member);
      deployment.services.forEach(
          service -> service.awaitLine(fault.line.replace("ID.", id + ".")));
      deployment.runFor(Scrapes.STEADY.plusSeconds(3));

      for (ServiceProcess service : deployment.services) {
        List<String> alerts = service.scrapes().alerts(folder);
        alerts.forEach(alert -> System.out.printf("[figure] %s: %s%n", service.name(), alert));
        assertThat(alerts).anyMatch(Pattern.compile(fault.alert.replace("ID", id)).asPredicate());
        assertThat(service.log())
            .allMatch(line -> line.matches("(INFO|WARN|ERROR) .*"), "no stack trace")
            .noneMatch(line -> line.contains("secret") || line.contains("private-"));
        if (fault != OnCallFault.LOST_QUORUM) {
          assertThat(Stream.concat(service.log().stream(), alerts.stream()))
              .filteredOn(text -> text.contains("- member ") || text.contains("member="))
              .allMatch(text -> fault.alert.contains("ID") && text.contains(id));
        }
      }
    }
  }

  private static void begin(OnCallFault fault, ObservedDeployment deployment, EtcdMember member)
      throws IOException {
    switch (fault) {
      case DOWN -> {
        member.kill();
        member.proxy().refuse();
      }
      case FROZEN -> member.pause();
      case ISOLATED -> member.isolate();
      case SLOW -> member.delayClients(ofMillis(60));
      case HUNG_DISK -> deployment.hangDisk(member);
      case WRONG_CERTIFICATE -> deployment.restartWithWrongCertificate(member);
      case LOST_QUORUM -> deployment.cluster.followers().forEach(EtcdMember::kill);
      case FULL_STORE -> fill(deployment);
      case WRONG_PASSWORD -> {
        try (Etcd root = deployment.connectAsRoot()) {
          root.auth().changePassword("shop", "second-secret");
        }
      }
      case PAUSED_CLIENT -> {
        deployment.services.forEach(service -> Command.signal(service.process(), "STOP"));
        deployment.runFor(ofSeconds(20));
        deployment.services.forEach(service -> Command.signal(service.process(), "CONT"));
      }
    }
  }

  private static void fill(ObservedDeployment deployment) {
    try (Etcd root = deployment.connectAsRoot()) {
      assertThatThrownBy(
              () ->
                  IntStream.range(0, 1_000)
                      .forEach(i -> root.kv().put("large", "x".repeat(500_000))))
          .hasMessageContaining("database space exceeded");
    }
  }

  @Test
  void aRollingRestartLogsTwoLinesPerMemberAndFiresNoAlert() throws IOException {
    try (ObservedDeployment deployment = new ObservedDeployment()) {
      deployment.startServices(folder);
      System.out.println("[figure] a rolling restart");
      List<String> ids =
          deployment.cluster.members().stream()
              .map(member -> Long.toHexString(member.id()))
              .toList();

      for (EtcdMember member : deployment.cluster.members()) {
        member.stop();
        deployment.runFor(ofSeconds(5));
        member.restart();
        member.awaitReady();
        deployment.runFor(ofSeconds(5));
      }
      deployment.services.forEach(ServiceProcess::awaitSoundMembers);
      deployment.runFor(Scrapes.STEADY);

      for (ServiceProcess service : deployment.services) {
        List<String> log = service.log();
        assertThat(log).hasSize(6);
        ids.forEach(
            id ->
                assertThat(log)
                    .filteredOn(line -> line.contains(id))
                    .hasSize(2)
                    .last()
                    .asString()
                    .endsWith("is back"));
        assertThat(service.scrapes().alerts(folder)).isEmpty();
      }
    }
  }
}
