package io.etcd.jetcd.maintenance;

/** An alarm that a member has raised. */
public class AlarmMember {
  private final long member;
  private final AlarmType type;

  /** Creates an alarm. */
  public AlarmMember(long member, AlarmType type) {
    this.member = member;
    this.type = type;
  }

  /** Returns the ID of the member that raised the alarm. */
  public long getMemberId() {
    return member;
  }

  /** Returns the type of the alarm. */
  public AlarmType getAlarmType() {
    return type;
  }
}
