package dev.rondo.etcd.cluster.maintenance;

/**
 * The reason of an alarm.
 *
 * @param number the number in etcd's API; newer servers may use numbers without a constant here
 */
public record AlarmType(int number) {
  /**
   * The backend has reached its quota. Writes are refused until space is freed and the alarm is
   * disarmed.
   */
  public static final AlarmType NOSPACE = new AlarmType(1);

  /**
   * The members have different data. etcd rejects writes, but still answers reads, so the client
   * sends reads and watches to the members that the alarm does not name.
   */
  public static final AlarmType CORRUPT = new AlarmType(2);

  /** Returns the name in etcd's API, or the number if the name is unknown. */
  @Override
  public String toString() {
    return switch (number) {
      case 1 -> "NOSPACE";
      case 2 -> "CORRUPT";
      default -> Integer.toString(number);
    };
  }
}
