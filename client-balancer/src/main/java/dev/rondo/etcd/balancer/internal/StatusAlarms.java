package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.wire.AlarmMember;
import dev.rondo.etcd.wire.AlarmType;
import java.math.BigInteger;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the alarms in a member's status response, where etcd lists them only as text among the
 * errors.
 */
public final class StatusAlarms {
  /**
   * Matches an alarm in protobuf's text format, such as {@code memberID:42 alarm:CORRUPT}. That
   * format omits the member ID if it is 0, and its spacing differs between etcd builds.
   */
  private static final Pattern ALARM =
      Pattern.compile("\\s*+(?:memberID:\\s*+(\\d{1,20})\\s++)?alarm:\\s*+(CORRUPT|NOSPACE)\\s*+");

  /**
   * Limits how many alarms are read from one status, so that a broken server cannot flood the log
   * with warnings. Each member can have at most two alarms.
   */
  private static final int MAX_ALARMS = 64;

  private StatusAlarms() {}

  /**
   * Returns the alarms among the errors of a status response. Other errors, and alarm types that
   * this client does not know, are ignored.
   */
  public static List<AlarmMember> of(List<String> statusErrors) {
    return statusErrors.stream()
        .map(ALARM::matcher)
        .filter(Matcher::matches)
        .limit(MAX_ALARMS)
        .map(StatusAlarms::alarm)
        .toList();
  }

  /**
   * Returns the IDs of the members for which a {@code CORRUPT} alarm has been raised. The ID 0
   * stands for the whole cluster.
   */
  public static List<MemberId> membersWithCorruptAlarm(List<AlarmMember> alarms) {
    return alarms.stream()
        .filter(alarm -> alarm.getAlarm() == AlarmType.CORRUPT)
        .map(alarm -> MemberId.of(alarm.getMemberID()))
        .toList();
  }

  private static AlarmMember alarm(Matcher text) {
    String unsignedId = text.group(1);
    return AlarmMember.newBuilder()
        .setMemberID(unsignedId == null ? 0 : new BigInteger(unsignedId).longValue())
        .setAlarm(AlarmType.valueOf(text.group(2)))
        .build();
  }
}
