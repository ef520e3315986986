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

  /** Returns the id of the member. */
  public long getMemberId() {
    return member;
  }

  /** Returns what is wrong. */
  public AlarmType getAlarmType() {
    return type;
  }
}
