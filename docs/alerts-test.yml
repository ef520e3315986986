# Tests of alerts.yml. To run them: promtool test rules docs/alerts-test.yml
rule_files: [alerts.yml]
evaluation_interval: 30s
tests:
  - name: a healthy client raises no alert
    interval: 30s
    input_series:
      - { series: 'etcd_client_failures_total{operation="lock", status="DEADLINE_EXCEEDED", category="RETRY_LATER"}', values: 1+1x60 }
      - { series: 'etcd_client_watches_staleness_seconds', values: 1+0x60 }
      - { series: 'etcd_client_caches_staleness_seconds', values: NaN NaN NaN NaN }
      - { series: 'etcd_client_leases{state="ACTIVE"}', values: 2+0x60 }
      - { series: 'etcd_client_leases{state="AT_RISK"}', values: 0+0x60 }
      - { series: 'etcd_client_unhandled_ends_total{kind="watch"}', values: 0+0x60 }
      - { series: 'etcd_client_unknown_outcomes_total', values: 0+0x60 }
      - { series: 'etcd_client_endpoints{state="CONNECTED"}', values: 3+0x60 }
      - { series: 'etcd_client_members{member="e1", address="http://a", verdict="HEALTHY"}', values: 1+0x60 }
      - { series: 'etcd_client_certificate_expiry_seconds', values: NaN NaN NaN NaN }
      - { series: 'etcd_client_endpoints{state="DISCONNECTED"}', values: 0+0x60 }
      - { series: 'etcd_client_members{member="e1", address="http://a", verdict="SLOW"}', values: 0+0x60 }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[30m])', eval_time: 30m, exp_samples: [] }

  - name: a short failover raises no alert
    interval: 30s
    input_series:
      - { series: 'etcd_client_failures_total{operation="get", status="NO_LEADER", category="RETRY_LATER"}', values: 1 1 5+0x58 }
      - { series: 'etcd_client_watches_staleness_seconds', values: 1 1 4 1+0x57 }
      - { series: 'etcd_client_leases{state="AT_RISK"}', values: 0 0 1 0+0x57 }
      - { series: 'etcd_client_endpoints{state="DISCONNECTED"}', values: 0 0 1 1 1 0+0x55 }
      - { series: 'etcd_client_members{member="e1", address="http://a", verdict="NOT_CONNECTED"}', values: 0 0 1 1 1 0+0x55 }
      - { series: 'etcd_client_members{member="e1", address="http://a", verdict="SLOW"}', values: 0+0x4 1 1 0+0x53 }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[30m])', eval_time: 30m, exp_samples: [] }

  - name: the health check keeps failing
    interval: 30s
    input_series:
      - { series: 'etcd_client_failures_total{operation="check quorum", status="NO_LEADER", category="RETRY_LATER"}', values: 1+3x10 31+0x10 }
    alert_rule_test:
      - alertname: RondoCallsFail
        eval_time: 4m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: { summary: "Calls to etcd keep failing." }
      - { alertname: RondoCallsFail, eval_time: 8m, exp_alerts: [] }

  - name: the first failure counts, and so does a later one
    interval: 30s
    input_series:
      - { series: 'etcd_client_failures_total{operation="put", status="NO_SPACE", category="NEEDS_OPERATOR"}', values: _ _ 1+0x20 2+0x10 }
    alert_rule_test:
      - alertname: RondoNeedsOperator
        eval_time: 1m
        exp_alerts:
          - exp_labels: { severity: critical, status: NO_SPACE }
            exp_annotations: { summary: "Calls to etcd fail, and retries will not help." }
      - { alertname: RondoNeedsOperator, eval_time: 9m, exp_alerts: [] }
      - alertname: RondoNeedsOperator
        eval_time: 13m
        exp_alerts:
          - exp_labels: { severity: critical, status: NO_SPACE }
            exp_annotations: { summary: "Calls to etcd fail, and retries will not help." }

  - name: two instances see a corrupt member until the alarm is disarmed
    interval: 30s
    input_series:
      - { series: 'etcd_client_alarms{alarm="CORRUPT", instance="x"}', values: 0 1 1 1 0 }
      - { series: 'etcd_client_alarms{alarm="CORRUPT", instance="y"}', values: 0 0 1 1 0 }
      - { series: 'etcd_client_alarms{alarm="NOSPACE", instance="x"}', values: 0+0x4 }
    alert_rule_test:
      - alertname: RondoEtcdAlarm
        eval_time: 1m
        exp_alerts:
          - exp_labels: { severity: critical, alarm: CORRUPT }
            exp_annotations: { summary: "etcd has raised a CORRUPT alarm, and rejects writes." }
      - { alertname: RondoEtcdAlarm, eval_time: 2m, exp_alerts: [] }

  - name: a listener is stuck in one instance for minutes, and an outage is too short to matter
    interval: 30s
    input_series:
      - { series: 'etcd_client_config_stale{cause="stuck", instance="x"}', values: 0 1 1 1 1 0 }
      - { series: 'etcd_client_config_stale{cause="stuck", instance="y"}', values: 0+0x5 }
      - { series: 'etcd_client_config_stale{cause="unreadable", instance="y"}', values: 0 0 0 1 0 0 }
    alert_rule_test:
      - { alertname: RondoConfigStale, eval_time: 1m, exp_alerts: [] }
      - alertname: RondoConfigStale
        eval_time: 90s
        exp_alerts:
          - exp_labels: { severity: critical, cause: stuck }
            exp_annotations: { summary: "The application is not using the latest configuration in etcd (stuck)." }
      - { alertname: RondoConfigStale, eval_time: 150s, exp_alerts: [] }

  - name: the first refusal counts, and so does a later one
    interval: 30s
    input_series:
      - { series: 'etcd_client_failures_total{operation="get", status="PERMISSION_DENIED", category="ACCESS_DENIED"}', values: _ _ 1+0x20 2+0x10 }
    alert_rule_test:
      - alertname: RondoAccessDenied
        eval_time: 1m
        exp_alerts:
          - exp_labels: { severity: critical, status: PERMISSION_DENIED }
            exp_annotations: { summary: "etcd refuses the login or a permission." }
      - { alertname: RondoAccessDenied, eval_time: 9m, exp_alerts: [] }
      - alertname: RondoAccessDenied
        eval_time: 13m
        exp_alerts:
          - exp_labels: { severity: critical, status: PERMISSION_DENIED }
            exp_annotations: { summary: "etcd refuses the login or a permission." }

  - name: a watch is stale, and later a cache
    interval: 30s
    input_series:
      - { series: 'etcd_client_watches_staleness_seconds', values: 1+30x6 1+0x20 }
      - { series: 'etcd_client_caches_staleness_seconds', values: 1+0x12 31+30x10 }
    alert_rule_test:
      - alertname: RondoDataStale
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: { summary: "A watch or a cache has old data." }
      - { alertname: RondoDataStale, eval_time: 5m, exp_alerts: [] }
      - alertname: RondoDataStale
        eval_time: 9m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: { summary: "A watch or a cache has old data." }

  - name: a lease passes from one bad state to the next
    interval: 30s
    input_series:
      - { series: 'etcd_client_leases{state="AT_RISK"}', values: 0 1 0 0 0 }
      - { series: 'etcd_client_leases{state="EXPIRED_UNCONFIRMED"}', values: 0 0 1 0 0 }
    alert_rule_test:
      - alertname: RondoLeasesAtRisk
        eval_time: 1m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: { summary: "Leases are not being renewed." }
      - { alertname: RondoLeasesAtRisk, eval_time: 2m, exp_alerts: [] }

  - name: a watch ends
    interval: 30s
    input_series:
      - { series: 'etcd_client_unhandled_ends_total{kind="watch"}', values: 0 0 1+0x40 }
    alert_rule_test:
      - alertname: RondoUnhandledEnd
        eval_time: 1m
        exp_alerts:
          - exp_labels: { severity: critical, kind: watch }
            exp_annotations: { summary: "The program has lost a watch, cache, lease, lock or campaign without handling that." }
      - { alertname: RondoUnhandledEnd, eval_time: 20m, exp_alerts: [] }

  - name: a write has an unknown outcome
    interval: 30s
    input_series:
      - { series: 'etcd_client_unknown_outcomes_total', values: 0 0 1+0x40 }
    alert_rule_test:
      - alertname: RondoUnknownOutcomes
        eval_time: 1m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations: { summary: "Writes have failed, but may have been applied." }
      - { alertname: RondoUnknownOutcomes, eval_time: 20m, exp_alerts: [] }

  - name: an endpoint stays down while the client tries to connect
    interval: 30s
    input_series:
      - { series: 'etcd_client_endpoints{state="DISCONNECTED"}', values: 1+0x5 0 1+0x6 0+0x6 }
      - { series: 'etcd_client_endpoints{state="CONNECTING"}', values: 0+0x5 1 0+0x13 }
      - { series: 'etcd_client_members{member="e1", address="http://a", verdict="NOT_CONNECTED"}', values: 1+0x13 0+0x6 }
    alert_rule_test:
      - alertname: RondoEndpointDown
        eval_time: 6m
        exp_alerts:
          - exp_labels: { severity: warning, member: e1, address: "http://a", verdict: NOT_CONNECTED }
            exp_annotations: { summary: "etcd member e1 at http://a cannot be reached." }
      - { alertname: RondoEndpointDown, eval_time: 9m, exp_alerts: [] }

  - name: a member stays slow
    interval: 30s
    input_series:
      - { series: 'etcd_client_members{member="e1", address="http://a", verdict="SLOW"}', values: 1+0x34 0+0x6 }
    alert_rule_test:
      - alertname: RondoEndpointSlow
        eval_time: 16m
        exp_alerts:
          - exp_labels: { severity: warning, member: e1, address: "http://a", verdict: SLOW }
            exp_annotations: { summary: "Reads avoid the slow etcd member e1 at http://a." }
      - { alertname: RondoEndpointSlow, eval_time: 20m, exp_alerts: [] }

  - name: two instances find a member isolated, with a short gap
    interval: 30s
    input_series:
      - { series: 'etcd_client_members{member="e1", address="http://a", verdict="ISOLATED", instance="x"}', values: 1+0x9 0 1+0x24 0+0x6 }
      - { series: 'etcd_client_members{member="e1", address="http://a", verdict="ISOLATED", instance="y"}', values: 1+0x9 0 1+0x24 0+0x6 }
    alert_rule_test:
      - alertname: RondoMemberUnsound
        eval_time: 16m
        exp_alerts:
          - exp_labels: { severity: warning, member: e1, address: "http://a", verdict: ISOLATED }
            exp_annotations: { summary: "etcd member e1 at http://a is ISOLATED." }
      - { alertname: RondoMemberUnsound, eval_time: 20m, exp_alerts: [] }

  - name: a certificate enters its last week, and is renewed
    interval: 30s
    input_series:
      - { series: 'etcd_client_certificate_expiry_seconds', values: 604830-30x5 7776000-30x5 }
    alert_rule_test:
      - alertname: RondoCertificateExpires
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations: { summary: "The client certificate for etcd expires within a week." }
      - { alertname: RondoCertificateExpires, eval_time: 4m, exp_alerts: [] }

  - name: the process pauses
    interval: 30s
    input_series:
      - { series: 'etcd_client_pauses_total', values: 0 0 _ 1+0x40 }
    alert_rule_test:
      - alertname: RondoProcessPaused
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations: { summary: "The program has not run for seconds, which can cost it leases and locks." }
      - { alertname: RondoProcessPaused, eval_time: 20m, exp_alerts: [] }

  # Micrometer's OTLP registry sends one sample a minute, and its times are in milliseconds.
  - name: with OTLP, a healthy client and a failover across two samples raise no alert
    interval: 1m
    input_series:
      - { series: 'etcd_client_failures_total{operation="get", status="NO_LEADER", category="RETRY_LATER"}', values: 1+0x4 3 5+0x24 }
      - { series: 'etcd_client_watches_staleness_milliseconds', values: 1000+0x30 }
      - { series: 'etcd_client_caches_staleness_milliseconds', values: 1000+0x30 }
      - { series: 'etcd_client_certificate_expiry_milliseconds', values: 7776000000-60000x30 }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[30m])', eval_time: 30m, exp_samples: [] }

  - name: with OTLP, calls keep failing
    interval: 1m
    input_series:
      - { series: 'etcd_client_failures_total{operation="get", status="NO_LEADER", category="RETRY_LATER"}', values: 1+6x6 37+0x10 }
    alert_rule_test:
      - alertname: RondoCallsFail
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: { summary: "Calls to etcd keep failing." }
      - { alertname: RondoCallsFail, eval_time: 10m, exp_alerts: [] }

  - name: with OTLP, a watch is stale, and later a cache
    interval: 1m
    input_series:
      - { series: 'etcd_client_watches_staleness_milliseconds', values: 1000+60000x3 1000+0x10 }
      - { series: 'etcd_client_caches_staleness_milliseconds', values: 1000+0x6 31000+60000x5 }
    alert_rule_test:
      - alertname: RondoDataStale
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: { summary: "A watch or a cache has old data." }
      - { alertname: RondoDataStale, eval_time: 5m, exp_alerts: [] }
      - alertname: RondoDataStale
        eval_time: 9m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: { summary: "A watch or a cache has old data." }

  - name: with OTLP, a certificate enters its last week
    interval: 1m
    input_series:
      - { series: 'etcd_client_certificate_expiry_milliseconds', values: 604860000-60000x5 }
    alert_rule_test:
      - { alertname: RondoCertificateExpires, eval_time: 0m, exp_alerts: [] }
      - alertname: RondoCertificateExpires
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations: { summary: "The client certificate for etcd expires within a week." }
