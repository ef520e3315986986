# Prometheus rules for programs that use rondo-micrometer. "What to alert on" in guide/observability.md explains each alert.
# The rules need a sample at least once a minute. They work with the defaults of Micrometer's Prometheus registry, which exports
# times in seconds, and of its OTLP registry, which sends times in milliseconds once a minute.
groups:
  - name: rondo
    rules:
      # Locks and elections also time out while others hold them.
      # rate() needs two samples. If a minute has only one, the rule uses two longer windows, and both must contain a failure.
      # A single long window would mistake one brief failover for a lasting fault.
      - alert: RondoCallsFail
        expr: |
          sum without (operation, status, category) (
            rate(etcd_client_failures_total{category="RETRY_LATER", operation!~"lock|read lock|semaphore|election"}[1m])
            or
            rate(etcd_client_failures_total{category="RETRY_LATER", operation!~"lock|read lock|semaphore|election"}[150s])
              and rate(etcd_client_failures_total[150s] offset 1m) > 0
          ) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Calls to etcd keep failing.

      # The series of a status begins with its first failure, which increase() misses. "unless" finds such a new series.
      - alert: RondoNeedsOperator
        expr: |
          sum without (operation, category) (
            increase(etcd_client_failures_total{category="NEEDS_OPERATOR"}[5m]) > 0
            or
            etcd_client_failures_total{category="NEEDS_OPERATOR"}
              unless last_over_time(etcd_client_failures_total[1h] offset 5m)
          ) > 0
        labels:
          severity: critical
        annotations:
          summary: Calls to etcd fail, and retries will not help.

      # Each client reports the same alarms, so this is one alert for all instances.
      - alert: RondoEtcdAlarm
        expr: max by (job, alarm) (etcd_client_alarms) > 0
        labels:
          severity: critical
        annotations:
          summary: "etcd has raised a {{ $labels.alarm }} alarm, and rejects writes."

      - alert: RondoAccessDenied
        expr: |
          sum without (operation, category) (
            increase(etcd_client_failures_total{category="ACCESS_DENIED"}[5m]) > 0
            or
            etcd_client_failures_total{category="ACCESS_DENIED"}
              unless last_over_time(etcd_client_failures_total[1h] offset 5m)
          ) > 0
        labels:
          severity: critical
        annotations:
          summary: etcd refuses the login or a permission.

      # Set the age of data that you can accept.
      - alert: RondoDataStale
        expr: |
          etcd_client_watches_staleness_seconds > 30 or etcd_client_watches_staleness_milliseconds / 1000 > 30
            or etcd_client_caches_staleness_seconds > 30 or etcd_client_caches_staleness_milliseconds / 1000 > 30
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: A watch or a cache has old data.

      # Only the Spring Boot starter exports this gauge. A bad revision reaches all instances, so this is one alert for all of them.
      - alert: RondoConfigStale
        expr: max by (job, cause) (etcd_client_config_stale) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The application is not using the latest configuration in etcd ({{ $labels.cause }})."

      - alert: RondoLeasesAtRisk
        expr: sum without (state) (etcd_client_leases{state!="ACTIVE"}) > 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: Leases are not being renewed.

      - alert: RondoUnhandledEnd
        expr: increase(etcd_client_unhandled_ends_total[15m]) > 0
        labels:
          severity: critical
        annotations:
          summary: The program has lost a watch, cache, lease, lock or campaign without handling that.

      - alert: RondoUnknownOutcomes
        expr: increase(etcd_client_unknown_outcomes_total[15m]) > 0
        labels:
          severity: warning
        annotations:
          summary: Writes have failed, but may have been applied.

      - alert: RondoEndpointDown
        expr: |
          etcd_client_members{verdict="NOT_CONNECTED"} > 0
            and ignoring (member, address, verdict) sum without (state) (etcd_client_endpoints{state!="CONNECTED"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "etcd member {{ $labels.member }} at {{ $labels.address }} cannot be reached."

      # One alert for all instances. Behind a shared address, a single client may need minutes to find a member again.
      - alert: RondoMemberUnsound
        expr: avg by (job, member, address, verdict) (max_over_time(etcd_client_members{verdict!~"HEALTHY|SLOW"}[90s])) > 0.2
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "etcd member {{ $labels.member }} at {{ $labels.address }} is {{ $labels.verdict }}."

      # Remove this rule if some members are always far away, as in another zone.
      - alert: RondoEndpointSlow
        expr: etcd_client_members{verdict="SLOW"} > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Reads avoid the slow etcd member {{ $labels.member }} at {{ $labels.address }}."

      # Choose a time that is shorter than what is left of a certificate when you renew it.
      - alert: RondoCertificateExpires
        expr: (etcd_client_certificate_expiry_seconds or etcd_client_certificate_expiry_milliseconds / 1000) < 7 * 86400
        labels:
          severity: warning
        annotations:
          summary: The client certificate for etcd expires within a week.

      - alert: RondoProcessPaused
        expr: increase(etcd_client_pauses_total[15m]) > 0
        labels:
          severity: warning
        annotations:
          summary: The program has not run for seconds, which can cost it leases and locks.
