package dev.rondo.etcd.balancer.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.member.NewClusterRules.Requirement;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Specifies as a table when a new cluster ID is accepted. In the table, a letter stands for an
 * endpoint, and the digit after it is the ID of the member that the endpoint has reached.
 */
class NewClusterRulesTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      useHeadersInDisplayName = true,
      delimiter = '|',
      textBlock =
          """
          case                                | configured | advertised | DNS   | known       | suspects | agreeing | by default | if allowed
          a restore                           | a b c      | ''         | false | a1 b2 c3    | ''       | a4 b5 c6 | true       | true
          one member is still down            | a b c      | ''         | false | a1 b2 c3    | ''       | a4 b5    | false      | true
          one address is taken over           | a b c      | ''         | false | a1 b2 c3    | ''       | a4       | false      | false
          the only endpoint                   | a          | ''         | false | a1          | ''       | a4       | false      | true
          one member was reached before       | a b c      | ''         | false | a1          | ''       | a4 b5 c6 | true       | true
          two endpoints were always foreign   | a b c      | ''         | false | a1          | b c      | b5 c6    | false      | false
          one member under two URLs           | a b        | ''         | false | a1 b1       | ''       | a4 b4    | false      | true
          its two URLs against another member | a b c      | ''         | false | a1 b1 c2    | ''       | a4 b4    | false      | false
          a dead member had two URLs          | a b c d    | ''         | false | a1 b1 c2 d3 | ''       | c5 d6    | false      | true
          servers without member IDs          | a b        | ''         | false | a0 b0       | ''       | a0 b0    | true       | true
          a configured endpoint was retired   | a b        | b c        | false | a1 b2 c3    | ''       | b5 c6    | true       | true
          advertised URLs were always foreign | t          | a b c      | false | t1          | a b c    | a4 b5 c6 | false      | false
          and then the tunnel is taken over   | t          | a b c      | false | t1          | a b c    | t4 a4 b5 | false      | true
          the URLs, then the tunnel, changed  | t          | a b c      | false | t1          | ''       | t4 a4 b5 | false      | true
          a restore behind tunnels            | s t        | a b c      | false | s1 t2       | ''       | s4 t5    | true       | true
          most advertised URLs are foreign    | t          | a b c      | false | t1 a1       | b c      | b5 c6    | false      | false
          the only right URL is taken over    | c          | a b c      | false | c3          | a b      | a4 b5 c6 | false      | true
          only the configured URL was reached | c          | a b c      | false | c3          | ''       | a4 b5 c6 | true       | true
          hosts are restored one by one       | c          | a b c      | false | c3          | b        | a4 b5 c6 | true       | true
          one of two known endpoints is gone  | a b c      | ''         | false | a1 b2       | ''       | b5 c6    | false      | true
          DNS names only new hosts            | d e        | ''         | true  | a1 b2       | ''       | d4 e5    | false      | true
          DNS names the old hosts             | a b        | ''         | true  | a1 b2       | ''       | a4 b5    | true       | true
          the application drops the old hosts | d e        | ''         | false | a1 b2       | ''       | d4 e5    | true       | true
          """)
  void aNewIdIsAcceptedOnlyFromEnoughEndpointsThatLedToTheOldCluster(
      String description,
      String configured,
      String advertised,
      boolean isFromDns,
      String knownEndpoints,
      String suspects,
      String agreeing,
      boolean isAcceptedByDefault,
      boolean isAcceptedIfAllowed) {
    var origins = new EndpointOrigins(endpoints(configured), endpoints(advertised), isFromDns);
    Set<Endpoint> suspected = Set.copyOf(endpoints(suspects));

    var byDefault =
        new NewClusterRules(
            origins,
            members(knownEndpoints),
            suspected,
            members(agreeing),
            Requirement.ALL_AND_TWO_MEMBERS);
    var ifAllowed =
        new NewClusterRules(
            origins, members(knownEndpoints), suspected, members(agreeing), Requirement.MAJORITY);

    assertThat(byDefault.objection().isEmpty()).isEqualTo(isAcceptedByDefault);
    assertThat(ifAllowed.objection().isEmpty()).isEqualTo(isAcceptedIfAllowed);
  }

  @Test
  void endpointsThatHaveLeftTheOldClusterCannotOutvoteItsLastKnownEndpoint() {
    var origins = new EndpointOrigins(endpoints("c"), endpoints("a b c"), false);

    var rules =
        new NewClusterRules(
            origins, members("c3"), Set.of(), members("a4 b5"), Requirement.MAJORITY);

    assertThat(rules.objection()).isPresent();
  }

  private static List<Endpoint> endpoints(String cell) {
    return words(cell).map(NewClusterRulesTest::endpoint).toList();
  }

  private static Map<Endpoint, Long> members(String cell) {
    return words(cell)
        .collect(
            Collectors.toMap(
                NewClusterRulesTest::endpoint, word -> Long.valueOf(word.substring(1))));
  }

  private static Stream<String> words(String cell) {
    return Stream.of(cell.split(" ", -1)).filter(word -> !word.isEmpty());
  }

  private static Endpoint endpoint(String word) {
    return Endpoint.parse("http://" + word.charAt(0) + ".test");
  }
}
