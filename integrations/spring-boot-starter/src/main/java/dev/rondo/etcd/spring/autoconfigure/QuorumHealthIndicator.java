package dev.rondo.etcd.spring.autoconfigure;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.endpoint.KnownMember;
import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.cluster.maintenance.Alarm;
import dev.rondo.etcd.spring.config.ConfigStatus;
import dev.rondo.etcd.spring.config.EtcdImport;
import dev.rondo.etcd.spring.connection.EtcdConfigurationException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/**
 * The Actuator health indicator for etcd. It reports {@code UP} if a quorum check succeeds within
 * the timeout. Being connected to an endpoint is not enough, because that member may have no
 * quorum.
 */
final class QuorumHealthIndicator extends AbstractHealthIndicator {
  private final Etcd etcd;
  private final Duration timeout;
  private final @Nullable EtcdImport imported;

  QuorumHealthIndicator(Etcd etcd, Duration timeout, @Nullable EtcdImport imported) {
    if (timeout.toMillis() < 1 || timeout.compareTo(Duration.ofHours(1)) > 0) {
      throw new EtcdConfigurationException("rondo.etcd.health.timeout must be from 1ms to 1h");
    }
    this.etcd = etcd;
    this.timeout = timeout;
    this.imported = imported;
  }

  @Override
  protected void doHealthCheck(Health.Builder health) {
    etcd.cluster()
        .checkQuorum(timeout)
        .failure()
        .ifPresentOrElse(
            failure ->
                health
                    .down()
                    .withDetail("code", failure.code())
                    .withDetail("reason", failure.reason()),
            health::up);
    Map<String, EndpointStatus.State> endpoints = new LinkedHashMap<>();
    for (EndpointStatus status : etcd.connection().endpoints()) {
      endpoints.put(status.endpoint().toString(), status.state());
    }
    health.withDetail("endpoints", endpoints);
    health.withDetail(
        "members",
        etcd.connection().members().stream().map(QuorumHealthIndicator::details).toList());
    List<Alarm> alarms = etcd.maintenance().knownAlarms();
    if (!alarms.isEmpty()) { // the status stays UP, because the application can still read
      health.withDetail("alarms", alarms.stream().map(QuorumHealthIndicator::details).toList());
    }
    if (imported != null) {
      health.withDetail("configuration", details(imported.status()));
    }
  }

  private static Map<String, Object> details(KnownMember member) {
    Map<String, Object> details = new LinkedHashMap<>();
    details.put("member", member.label());
    details.put("address", member.address());
    details.put("verdict", member.verdict());
    if (member.verdict() != MemberVerdict.HEALTHY) {
      details.put("reason", member.reason());
    }
    return details;
  }

  private static Map<String, Object> details(Alarm alarm) {
    Map<String, Object> details = new LinkedHashMap<>();
    details.put("alarm", alarm.type().toString());
    details.put("member", alarm.member().toString());
    return details;
  }

  /**
   * Describes the imported configuration. A rejected revision does not make the status {@code
   * DOWN}, because that could cause a restart, and startup would fail on the same revision.
   */
  private static Map<String, Object> details(ConfigStatus status) {
    Map<String, Object> details = new LinkedHashMap<>();
    details.put("state", status.state());
    details.put("revision", status.revision().value());
    if (!status.reason().isEmpty()) {
      details.put("reason", status.reason());
    }
    return details;
  }
}
