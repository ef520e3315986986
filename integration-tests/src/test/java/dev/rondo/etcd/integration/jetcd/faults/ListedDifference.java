package dev.rondo.etcd.integration.jetcd.faults;

/** The differences that the test may find, each with its words under "What behaves differently". */
enum ListedDifference {
  FEWER_CALLS_FAIL("Fewer calls fail"),
  WRITES_GO_TO_THE_LEADER("Writes go to the leader"),
  STREAMS_RESUME("Watches and renewals resume without `onError`"),
  RESTORE_ENDS_WATCHES("After a restore from a backup, a watch ends with a `CompactedException`"),
  LEASE_IS_GIVEN_UP("`keepAlive` calls `onError`"),
  CANCELLED_LOCK_LEAVES("A cancelled `lock()` leaves the queue"),
  REVOKE_IS_RETRIED("A `revoke` whose response is lost"),
  QUEUES_ARE_IN_THE_CLIENT("Locks and campaigns wait in the client");

  private final String words;

  ListedDifference(String words) {
    this.words = words;
  }

  String words() {
    return words;
  }
}
