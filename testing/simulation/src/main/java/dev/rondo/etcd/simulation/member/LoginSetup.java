package dev.rondo.etcd.simulation.member;

import java.time.Duration;

/**
 * The authentication of a simulated cluster. Any name and any password but one give all
 * permissions.
 *
 * @param isJwt whether a token is valid at all members for a fixed time. Otherwise it is of etcd's
 *     default kind, which a member learns from the log, extends with each use, and forgets at a
 *     restart.
 * @param isStrict whether the status and renewals need a token too, as in recent versions of etcd
 */
public record LoginSetup(Duration tokenTtl, boolean isJwt, boolean isStrict) {
  public static final String WRONG_PASSWORD = "wrong";
}
