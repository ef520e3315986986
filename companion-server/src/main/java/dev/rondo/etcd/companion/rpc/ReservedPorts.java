package dev.rondo.etcd.companion.rpc;

import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps all ports of a member while it does not listen. One thread changes it at a time. */
final class ReservedPorts {
  private static final Logger log = LoggerFactory.getLogger(ReservedPorts.class);

  private final List<PortReservation> reservations = new ArrayList<>();
  private final List<MemberPort> ports;

  /**
   * Reserves all ports, or none.
   *
   * @throws IllegalStateException if an address is in use
   */
  ReservedPorts(List<MemberPort> wanted) {
    try {
      ports = wanted.stream().map(this::reserve).toList();
    } catch (RuntimeException e) {
      release();
      throw e;
    }
  }

  private MemberPort reserve(MemberPort port) {
    var reservation = PortReservation.of(port.address());
    reservations.add(reservation);
    return new MemberPort(reservation.address(), port.hasTls(), port.isForMetrics());
  }

  /** Returns the ports in their order, with a number for each that was 0. */
  List<MemberPort> all() {
    return ports;
  }

  void release() {
    reservations.forEach(PortReservation::close);
    reservations.clear();
  }

  /** Only logs a failure: the next start fails if the port is still taken. */
  void reserveAgain() {
    for (var port : ports) {
      try {
        reserve(port);
      } catch (IllegalStateException e) {
        log.warn(
            "another process has taken the port of a stopped member; the member cannot restart"
                + " until that port is free",
            e);
      }
    }
  }
}
