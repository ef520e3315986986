package dev.rondo.etcd.cluster.maintenance;

/**
 * The kind of problem that an {@link Alarm} reports. This type is not an enum, because a newer etcd
 * may report alarm types that Rondo does not know. Compare instances with {@code equals}.
 *
 * @param number the value of the {@code AlarmType} enum in etcd's gRPC API
 */
public record AlarmType(int number) {
  /**
   * A member's database has reached its storage quota. etcd rejects writes that need more space
   * until you have freed space and disarmed the alarm.
   */
  public static final AlarmType NOSPACE = new AlarmType(1);

  /**
   * etcd has found that a member's data differs from the other members' data. etcd rejects writes,
   * but all members still serve reads. The client therefore sends reads and watches to the members
   * that have no such alarm.
   */
  public static final AlarmType CORRUPT = new AlarmType(2);

  /** Returns etcd's name for this alarm type, or its number if Rondo does not know the type. */
  @Override
  public String toString() {
    return switch (number) {
      case 1 -> "NOSPACE";
      case 2 -> "CORRUPT";
      default -> Integer.toString(number);
    };
  }
}
