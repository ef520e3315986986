package dev.rondo.etcd.companion.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.etcd.companion.http.HttpReply;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.net.URLDecoder;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A request to do something to a member.
 *
 * @param member a name, or else {@code leader} or {@code follower}
 */
record ActionRequest(String member, MemberAction action, Duration delay) {
  private static final int MAX_DELAY_MILLIS = 60_000;

  /** Reads two segments of a path, and the query. */
  static ActionRequest parse(String member, String word, Map<String, List<String>> query)
      throws ConsoleRefusal {
    var words = Stream.of(MemberAction.values()).map(MemberAction::word).toList();
    if (!words.contains(word)) {
      throw new ConsoleRefusal(
          HttpResponseStatus.NOT_FOUND, "no such action; use one of: " + String.join(", ", words));
    }
    var action = MemberAction.valueOf(word.toUpperCase(Locale.ROOT));
    if (action == MemberAction.DELAY || action == MemberAction.SLOW) {
      return new ActionRequest(decode(member), action, parseDelay(word, query));
    }
    if (!query.isEmpty()) {
      throw new ConsoleRefusal(HttpResponseStatus.BAD_REQUEST, word + " takes no parameters");
    }
    return new ActionRequest(decode(member), action, Duration.ZERO);
  }

  private static String decode(String segment) throws ConsoleRefusal {
    try {
      return URLDecoder.decode(segment.replace("+", "%2B"), UTF_8);
    } catch (IllegalArgumentException malformed) {
      throw new ConsoleRefusal(
          HttpResponseStatus.BAD_REQUEST, "the member name has invalid percent-encoding");
    }
  }

  private static Duration parseDelay(String word, Map<String, List<String>> query)
      throws ConsoleRefusal {
    var text = String.join(",", query.getOrDefault("millis", List.of()));
    int millis = text.matches("\\d{1,9}") ? Integer.parseInt(text) : 0;
    if (query.size() != 1 || millis < 1 || millis > MAX_DELAY_MILLIS) {
      throw new ConsoleRefusal(
          HttpResponseStatus.BAD_REQUEST,
          word + " takes one parameter: millis, from 1 to " + MAX_DELAY_MILLIS);
    }
    return Duration.ofMillis(millis);
  }

  /** Blocks until the action is in force, and answers with the member's new state. */
  HttpReply applyTo(ControlledCluster cluster) {
    try {
      var members = cluster.members();
      var target = find(members);
      var obstacle = action.obstacle(target);
      if (obstacle.isPresent()) {
        return conflict(target.name() + " " + obstacle.get()).reply();
      }
      int number = members.indexOf(target);
      cluster.apply(number, action, delay);
      return HttpReply.json(HttpResponseStatus.OK, cluster.members().get(number).toJson());
    } catch (ConsoleRefusal refusal) {
      return refusal.reply();
    } catch (IllegalStateException e) {
      return conflict(String.valueOf(e.getMessage())).reply();
    }
  }

  private MemberSnapshot find(List<MemberSnapshot> members) throws ConsoleRefusal {
    var names = members.stream().map(MemberSnapshot::name).toList();
    if (names.contains(member)) {
      return members.get(names.indexOf(member));
    }
    Predicate<MemberSnapshot> role =
        switch (member) {
          case "leader" -> MemberSnapshot::isLeader;
          case "follower" -> MemberSnapshot::isFollower;
          default ->
              throw new ConsoleRefusal(
                  HttpResponseStatus.NOT_FOUND,
                  "no such member; use one of: leader, follower, " + String.join(", ", names));
        };
    return members.stream()
        .filter(role)
        .findFirst()
        .orElseThrow(
            () ->
                conflict(
                    "the cluster has no "
                        + member
                        + " at this moment; try again later, or use a member's name"));
  }

  private static ConsoleRefusal conflict(String reason) {
    return new ConsoleRefusal(HttpResponseStatus.CONFLICT, reason);
  }
}
