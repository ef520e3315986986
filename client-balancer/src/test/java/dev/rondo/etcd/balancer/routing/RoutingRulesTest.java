package dev.rondo.etcd.balancer.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks what each verdict means for traffic, as listed in the table in {@code ARCHITECTURE.md}.
 */
class RoutingRulesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # verdict     | start       | writes held | what leaves for a sound member
          HEALTHY       | preferred   | false       |
          SLOW          | preferred   | false       |
          DEFRAGMENTING | last resort | false       |
          STALE         | last resort | false       |
          NO_QUORUM     | last resort | true        |
          BEHIND        | last resort | false       | STUCK_CALL STREAM
          ISOLATED      | last resort | true        | STUCK_CALL STREAM
          SILENT        | never       | false       | CALL STUCK_CALL STREAM
          NOT_CONNECTED | never       | false       |
          """)
  void eachVerdictHasItsActions(
      MemberVerdict verdict, String start, boolean holdsWrites, @Nullable String leaving) {
    assertThat(RoutingRules.mayStart(verdict)).isEqualTo(!start.equals("never"));
    assertThat(RoutingRules.isHealthy(verdict)).isEqualTo(start.equals("preferred"));
    assertThat(RoutingRules.holdsWritesBack(verdict)).isEqualTo(holdsWrites);
    assertThat(leaving(verdict, List.of(MemberVerdict.SLOW)))
        .isEqualTo(Objects.toString(leaving, ""));
  }

  @ParameterizedTest
  @EnumSource
  void nothingFailsOverIfThereIsNoOtherMember(MemberVerdict verdict) {
    assertThat(leaving(verdict, List.of())).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void onlyCallsOnASilentMemberFailOverToAnotherUnhealthyMember(MemberVerdict verdict) {
    String expected = verdict == MemberVerdict.SILENT ? "CALL STUCK_CALL" : "";

    assertThat(leaving(verdict, List.of(MemberVerdict.NO_QUORUM, MemberVerdict.BEHIND)))
        .isEqualTo(expected);
  }

  private static String leaving(MemberVerdict here, List<MemberVerdict> elsewhere) {
    return Stream.of(RoutingRules.Traffic.values())
        .filter(traffic -> RoutingRules.mustFailOver(traffic, here, elsewhere))
        .map(Enum::name)
        .collect(Collectors.joining(" "));
  }
}
