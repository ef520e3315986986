package dev.rondo.etcd.balancing;

import dev.rondo.etcd.simulation.member.SimulatedMember;
import java.time.Duration;

/** The ways in which a follower fails while its connections stay open. */
enum FollowerFault {
  FROZEN,
  ISOLATED,
  TWO_SECONDS_BEHIND,
  HUNG_DISK;

  void begin(SimulatedMember follower) {
    switch (this) {
      case FROZEN -> follower.freeze();
      case ISOLATED -> follower.isolate();
      case TWO_SECONDS_BEHIND -> follower.lag(Duration.ofSeconds(2));
      case HUNG_DISK -> follower.slowDisk(Duration.ofHours(1));
    }
  }
}
