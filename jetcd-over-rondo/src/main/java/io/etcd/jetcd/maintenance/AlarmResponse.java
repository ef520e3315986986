package io.etcd.jetcd.maintenance;

import io.etcd.jetcd.impl.AbstractResponse;
import java.util.List;

/**
 * The response to {@code Maintenance.listAlarms} or {@code Maintenance.alarmDisarm}, with the
 * alarms that were listed or cleared.
 */
public class AlarmResponse extends AbstractResponse<io.etcd.jetcd.api.AlarmResponse> {
  private final List<AlarmMember> alarms;

  /** Wraps the protobuf message. */
  public AlarmResponse(io.etcd.jetcd.api.AlarmResponse message) {
    super(message, message.getHeader());
    alarms = listOf(message.getAlarmsList(), AlarmResponse::alarm);
  }

  /** Returns the alarms. */
  public List<AlarmMember> getAlarms() {
    return alarms;
  }

  private static AlarmMember alarm(io.etcd.jetcd.api.AlarmMember raised) {
    return new AlarmMember(
        raised.getMemberID(),
        switch (raised.getAlarm()) {
          case NONE -> AlarmType.NONE;
          case NOSPACE -> AlarmType.NOSPACE;
          default -> AlarmType.UNRECOGNIZED;
        });
  }
}
