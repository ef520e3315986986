package dev.rondo.etcd.integration.etcdctl;

import static java.util.stream.Collectors.joining;

import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Replaces values in texts that always differ between two clusters: versions, ids, addresses,
 * sizes, terms, indexes and times.
 *
 * <p>Ids become numbers in the order in which they appear.
 */
final class Plain {
  /** An id in hexadecimal or decimal digits, with the spaces that pad it. */
  private static final Pattern ID = Pattern.compile(" *\\b([0-9a-f]{12,16}|\\d{17,20})\\b");

  private static final Pattern INITIAL_CLUSTER =
      Pattern.compile("(?<=ETCD_INITIAL_CLUSTER=\")[^\"]*");

  /** The patterns and their replacements, in the order in which they are applied. */
  private static final Map<Pattern, String> FIGURES = new LinkedHashMap<>();

  static {
    // JSON, and the output format "fields"
    replace(
        "(\"(?:raft_term|raftTerm|raftIndex|raftAppliedIndex|dbSize|dbSizeInUse)\":)\\d+", "$1N");
    replace("(\"(?:RaftTerm|RaftIndex|RaftAppliedIndex|DBSize)\" : )\\d+", "$1N");
    // a line or a table row of a status
    replace("\\b\\d+(\\.\\d+)? [kM]?B\\b", "SIZE");
    replace(
        "((?:true|false),? (?:[|│] +)?(?:true|false)),? (?:[|│] +)?\\d+,? (?:[|│] +)?\\d+,? (?:[|│] +)?\\d+",
        "$1 N N N");
    // log lines of the client
    replace("\"ts\":\"[^\"]*\"", "\"ts\":\"T\"");
    replace("\"target\":\"[^\"]*\"", "\"target\":\"T\"");
    replace("LocalAddr: '[^']*'", "LocalAddr: 'A'");
    // durations
    replace("took = [0-9.]+[mµn]?s", "took = T");
    replace("\"took\":\"[^\"]*\"", "\"took\":\"T\"");
    replace("remaining\\(\\d+s\\)", "remaining(T)");
    replace("(\"TTL\" : )\\d+(?=\\s+\"GrantedTTL\")", "$1T");
    // the width of a table depends on its contents
    replace("-+", "-");
    replace("─+", "─");
    replace(" +", " ");
  }

  private static void replace(String pattern, String replacement) {
    FIGURES.put(Pattern.compile(pattern), replacement);
  }

  private final String version;
  private final Map<String, String> addresses = new HashMap<>();
  private final Map<Long, String> ids = new HashMap<>();
  private final Map<Pattern, String> known = new LinkedHashMap<>();
  private int idCount;

  Plain(EtcdCluster cluster, EtcdVersion version) {
    this.version = version.toString();
    know(cluster.leader().status().getHeader().getClusterId());
    for (var member : cluster.members()) {
      addresses.put(authority(member.endpoint()), "client-of-" + member.name());
      addresses.put(authority(member.peerUrl()), "peer-of-" + member.name());
      // Gives each member the same number on both clusters, whatever the order of the ids.
      know(member.id());
    }
  }

  /** Replaces this id wherever it appears. The general patterns miss short ids. */
  private void know(long id) {
    var number = numbered(List.of(id));
    known.put(Pattern.compile("\\b" + Long.toUnsignedString(id) + "\\b"), number);
    known.put(Pattern.compile(" *\\b" + Long.toHexString(id) + "\\b"), " " + number);
  }

  private static String authority(String url) {
    return url.substring(url.indexOf("//") + 2);
  }

  String of(String text) {
    var plain = text.replace(version, "VERSION");
    for (var address : addresses.entrySet()) {
      plain = plain.replace(address.getKey(), address.getValue());
    }
    plain = replaceAll(known, plain);
    plain = ID.matcher(plain).replaceAll(found -> " " + numbered(valuesOf(found.group(1))));
    plain = replaceAll(FIGURES, plain);
    return INITIAL_CLUSTER.matcher(plain).replaceAll(Plain::inOrderOfNames);
  }

  private static String replaceAll(Map<Pattern, String> replacements, String text) {
    var plain = text;
    for (var replacement : replacements.entrySet()) {
      plain = replacement.getKey().matcher(plain).replaceAll(replacement.getValue());
    }
    return plain;
  }

  /** Sorts members by name. etcd prints them in the order of their ids. */
  private static String inOrderOfNames(MatchResult found) {
    return Stream.of(found.group().split(",", -1)).sorted().collect(joining(","));
  }

  /** Returns the values that the digits may stand for. A hexadecimal id may have no letters. */
  private static List<Long> valuesOf(String digits) {
    var values = new ArrayList<Long>();
    if (digits.length() <= 16) {
      values.add(Long.parseUnsignedLong(digits, 16));
    }
    if (digits.chars().allMatch(Character::isDigit)) {
      values.add(Long.parseUnsignedLong(digits));
    }
    return values;
  }

  /** Returns the number of an id that has one of these values. */
  private String numbered(List<Long> values) {
    var earlier = values.stream().filter(ids::containsKey).findFirst();
    var number = earlier.map(ids::get).orElseGet(() -> "ID" + idCount++);
    values.forEach(value -> ids.put(value, number));
    return number;
  }
}
