# Prometheus rules for programs that use rondo-micrometer. "What to alert on" in production.md explains each alert.
# They need a scrape interval of at most 30 s.
groups:
  - name: rondo
    rules:
      # Locks and elections also time out while others hold them.
      - alert: RondoCallsFail
        expr: |
          sum without (operation, status, error) (
            rate(etcd_client_calls_seconds_count{status=~"UNAVAILABLE|NO_LEADER|DEADLINE_EXCEEDED", operation!~"lock|read lock|semaphore|election"}[1m])
          ) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Calls to etcd keep failing.

      # The series of a status begins with its first failure, which increase() misses. "unless" finds such a new series.
      - alert: RondoNeedsOperator
        expr: |
          sum without (operation, error) (
            increase(etcd_client_calls_seconds_count{status=~"NO_SPACE|CORRUPT|DATA_LOSS|RESOURCE_EXHAUSTED|CLUSTER_ID_MISMATCH|INCOMPATIBLE_LIBRARY"}[5m]) > 0
            or
            etcd_client_calls_seconds_count{status=~"NO_SPACE|CORRUPT|DATA_LOSS|RESOURCE_EXHAUSTED|CLUSTER_ID_MISMATCH|INCOMPATIBLE_LIBRARY"}
              unless last_over_time(etcd_client_calls_seconds_count[1h] offset 5m)
          ) > 0
        labels:
          severity: critical
        annotations:
          summary: Calls to etcd fail, and retries will not help.

      - alert: RondoAccessDenied
        expr: |
          sum without (operation, error) (
            increase(etcd_client_calls_seconds_count{status=~"PERMISSION_DENIED|AUTH_FAILED|USER_EMPTY|INVALID_AUTH_TOKEN|AUTH_OLD_REVISION|UNAUTHENTICATED"}[5m]) > 0
            or
            etcd_client_calls_seconds_count{status=~"PERMISSION_DENIED|AUTH_FAILED|USER_EMPTY|INVALID_AUTH_TOKEN|AUTH_OLD_REVISION|UNAUTHENTICATED"}
              unless last_over_time(etcd_client_calls_seconds_count[1h] offset 5m)
          ) > 0
        labels:
          severity: critical
        annotations:
          summary: etcd refuses the login or a permission.

      # Set the age of data that you can accept.
      - alert: RondoDataStale
        expr: etcd_client_watches_staleness_seconds > 30 or etcd_client_caches_staleness_seconds > 30
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: A watch or a cache has old data.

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
        expr: sum without (state) (etcd_client_endpoints{state!="CONNECTED"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: An endpoint of etcd cannot be reached.

      # Remove this rule if some members are always far away, as in another zone.
      - alert: RondoEndpointSlow
        expr: etcd_client_endpoints_slow > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Reads avoid a slow member of etcd.
