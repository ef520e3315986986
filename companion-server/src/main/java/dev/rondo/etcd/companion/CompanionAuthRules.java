package dev.rondo.etcd.companion;

/**
 * Selects which etcd version's permission rules apply while authentication is enabled. The rules
 * decide who may make administrative and lease requests. Permissions for keys work in the same way
 * under all rules.
 *
 * @see CompanionClusterBuilder#authRules
 */
public enum CompanionAuthRules {
  /**
   * The rules of etcd 3.5.16, which are the default. Any client, even an unauthenticated one, may
   * compact, raise alarms, move the leader, and grant, list and renew leases.
   */
  ETCD_3_5,

  /**
   * The rules of etcd 3.7. Lease requests, the member list and a member's status require
   * authentication. To renew or list leases, a user also needs permissions for the keys that are
   * attached to those leases. Only root may compact, raise or disarm alarms, and move the leader.
   * Members accept a token both with and without the prefix {@code Bearer}.
   */
  ETCD_3_7
}
