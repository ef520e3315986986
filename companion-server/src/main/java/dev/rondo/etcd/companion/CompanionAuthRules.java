package dev.rondo.etcd.companion;

/**
 * Who may make which request while authentication is on; see {@link
 * CompanionClusterBuilder#authRules}. The permissions for keys are the same under all rules.
 */
public enum CompanionAuthRules {
  /**
   * The rules of etcd 3.5.16, and the default. Anybody, even without a login, may compact, raise
   * alarms, move the leader, and grant, list and renew leases.
   */
  ETCD_3_5,

  /**
   * The rules of etcd 3.7. Leases, the member list and the status need a login. Renewing and
   * listing leases need permissions for their keys. Only root may compact, change alarms and move
   * the leader. A token may follow the word {@code Bearer}.
   */
  ETCD_3_7
}
