# For `promtool test rules`. One value a minute: "1x9" is 1 for ten minutes, "_" is no value, "0+6x9" rises by 6.
rule_files:
  - ../../config/monitoring/connect.rules.yml
evaluation_interval: 1m

tests:
  - name: A load balancer that fails for a minute is critical
    interval: 1m
    input_series:
      - series: 'connect_ring_problem{ring="a", node="n1", problem="the load balancer does not answer", runbook="load-balancer"}'
        values: _ 1x3 stale
      - series: 'connect_ring_problem{ring="a", node="n2", problem="the load balancer does not answer", runbook="load-balancer"}'
        values: _ 1x3 stale
    alert_rule_test:
      - { alertname: ConnectLoadBalancerFails, eval_time: 1m }
      - alertname: ConnectLoadBalancerFails
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: critical, ring: a, problem: the load balancer does not answer }
            exp_annotations: { summary: "Users may not reach the board: the load balancer does not answer", runbook_url: docs/runbook/load-balancer.md }
      - { alertname: ConnectLoadBalancerFails, eval_time: 5m }

  - name: A problem that two daemons report is one alert, and the load balancer has its own
    interval: 1m
    input_series:
      - series: 'connect_ring_problem{ring="a", node="n1", on="n2", problem="does not answer", runbook="node-down"}'
        values: _ 1x4 stale
      - series: 'connect_ring_problem{ring="a", node="n3", on="n2", problem="does not answer", runbook="node-down"}'
        values: _ 1x4 stale
      - series: 'connect_ring_problem{ring="a", node="n1", problem="the load balancer does not answer", runbook="load-balancer"}'
        values: 1x9
    alert_rule_test:
      - { alertname: ConnectProblem, eval_time: 2m }
      - alertname: ConnectProblem
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: warning, ring: a, "on": n2, problem: does not answer, runbook: node-down }
            exp_annotations: { summary: "n2: does not answer", runbook_url: docs/runbook/node-down.md }
      - { alertname: ConnectProblem, eval_time: 7m }

  - name: A problem of the whole ring names no node
    interval: 1m
    input_series:
      - series: 'connect_ring_problem{ring="a", node="n1", problem="rows differ between nodes", runbook="rows-differ"}'
        values: 1x4
    alert_rule_test:
      - alertname: ConnectProblem
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: warning, ring: a, problem: rows differ between nodes, runbook: rows-differ }
            exp_annotations: { summary: "rows differ between nodes", runbook_url: docs/runbook/rows-differ.md }

  - name: A short problem is no alert
    interval: 1m
    input_series:
      - series: 'connect_ring_problem{ring="a", node="n1", on="n2", problem="does not answer", runbook="node-down"}'
        values: _ 1 stale
    alert_rule_test:
      - { alertname: ConnectProblem, eval_time: 2m }
      - { alertname: ConnectProblem, eval_time: 3m }

  - name: A warning is an alert after 15 minutes
    interval: 1m
    input_series:
      - series: 'connect_ring_warning{ring="a", node="n1", on="n1", problem="disk is almost full", runbook="disk-full"}'
        values: 1x19 stale
      - series: 'connect_ring_warning{ring="a", node="n1", on="n1", problem="alerts reach nobody", runbook="no-alerts"}'
        values: 1x21
    alert_rule_test:
      - { alertname: ConnectWarning, eval_time: 14m }
      - alertname: ConnectWarning
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: info, ring: a, "on": n1, problem: disk is almost full, runbook: disk-full }
            exp_annotations: { summary: "n1: disk is almost full", runbook_url: docs/runbook/disk-full.md }
      - { alertname: ConnectWarning, eval_time: 21m }

  - name: One daemon that answers is enough, but not one of another ring
    interval: 1m
    input_series:
      - series: 'up{job="connect-daemon", ring="a", instance="d1"}'
        values: 0x9
      - series: 'up{job="connect-daemon", ring="a", instance="d2"}'
        values: 1x2 0x2 1x3
      - series: 'up{job="connect-daemon", ring="b", instance="d9"}'
        values: 1x9
    alert_rule_test:
      - { alertname: ConnectNoDaemonAnswers, eval_time: 3m }
      - alertname: ConnectNoDaemonAnswers
        eval_time: 4m
        exp_alerts:
          - exp_labels: { severity: critical, ring: a }
            exp_annotations: { summary: "No daemon answers, so the state of the ring is unknown", runbook_url: docs/runbook/no-metrics.md }
      - { alertname: ConnectNoDaemonAnswers, eval_time: 6m }

  - name: A configuration without the job of the daemons is critical
    interval: 1m
    input_series:
      - series: 'up{job="connect-board", ring="a", instance="b1"}'
        values: 1x9
    alert_rule_test:
      - alertname: ConnectNoDaemonAnswers
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: critical, job: connect-daemon }
            exp_annotations: { summary: "No daemon answers, so the state of the ring is unknown", runbook_url: docs/runbook/no-metrics.md }

  - name: A program without metrics is named after 10 minutes
    interval: 1m
    input_series:
      - series: 'up{job="connect-board", ring="a", instance="b1"}'
        values: 0x11 1x3
      - series: 'up{job="connect-daemon", ring="a", instance="d1"}'
        values: 1x15
    alert_rule_test:
      - { alertname: ConnectNoMetrics, eval_time: 9m }
      - alertname: ConnectNoMetrics
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: info, ring: a, job: connect-board, instance: b1 }
            exp_annotations: { summary: "Prometheus cannot read the metrics of b1", runbook_url: docs/runbook/no-metrics.md }
      - { alertname: ConnectNoMetrics, eval_time: 12m }

  - name: One board that is ready is enough
    interval: 1m
    input_series:
      - series: 'connect_board_ready{job="connect-board", ring="a", instance="b1"}'
        values: 0x9
      - series: 'connect_board_ready{job="connect-board", ring="a", instance="b2"}'
        values: 1x2 0x2 1x3
      - series: 'up{job="connect-board", ring="a", instance="b1"}'
        values: 1x9
      - series: 'up{job="connect-board", ring="a", instance="b2"}'
        values: 1x9
    alert_rule_test:
      - { alertname: ConnectNobodyCanPost, eval_time: 3m }
      - alertname: ConnectNobodyCanPost
        eval_time: 4m
        exp_alerts:
          - exp_labels: { severity: critical, ring: a }
            exp_annotations: { summary: "No node accepts posts", runbook_url: docs/runbook/cannot-write.md }
      - { alertname: ConnectNobodyCanPost, eval_time: 6m }

  - name: Nobody can post if all boards are down
    interval: 1m
    input_series:
      - series: 'up{job="connect-board", ring="a", instance="b1"}'
        values: 0x4
    alert_rule_test:
      - alertname: ConnectNobodyCanPost
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: critical, ring: a }
            exp_annotations: { summary: "No node accepts posts", runbook_url: docs/runbook/cannot-write.md }

  - name: Nobody can post if the boards are ready but read-only
    interval: 1m
    input_series:
      - series: 'connect_board_ready{job="connect-board", ring="a", instance="b1"}'
        values: 1x9
      - series: 'connect_writable{ring="a", node="n1"}'
        values: 0x3 1x5
    alert_rule_test:
      - alertname: ConnectNobodyCanPost
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: critical, ring: a }
            exp_annotations: { summary: "No node accepts posts", runbook_url: docs/runbook/cannot-write.md }
      - { alertname: ConnectNobodyCanPost, eval_time: 4m }

  - name: Errors count only on boards that are ready
    interval: 1m
    input_series:
      - series: 'connect_board_requests_total{job="connect-board", ring="a", instance="b1", status="5xx"}'
        values: 0+10x9 90x9
      - series: 'connect_board_requests_total{job="connect-board", ring="a", instance="b1", status="2xx"}'
        values: 0+100x19
      - series: 'connect_board_ready{job="connect-board", ring="a", instance="b1"}'
        values: 1x19
      - series: 'connect_board_requests_total{job="connect-board", ring="a", instance="b2", status="5xx"}'
        values: 0+120x19
      - series: 'connect_board_ready{job="connect-board", ring="a", instance="b2"}'
        values: 0x19
      - series: 'connect_board_requests_total{job="connect-board", ring="a", instance="b3", status="5xx"}'
        values: 0+1x19
      - series: 'connect_board_requests_total{job="connect-board", ring="a", instance="b3", status="2xx"}'
        values: 0+100x19
      - series: 'connect_board_ready{job="connect-board", ring="a", instance="b3"}'
        values: 1x19
    alert_rule_test:
      - { alertname: ConnectServerErrors, eval_time: 5m }
      - alertname: ConnectServerErrors
        eval_time: 7m
        exp_alerts:
          - exp_labels: { severity: warning, ring: a, instance: b1 }
            exp_annotations: { summary: "More than 5 % of the requests to b1 fail", runbook_url: docs/runbook/server-errors.md }
      - { alertname: ConnectServerErrors, eval_time: 12m }

  - name: Copies that are late for 5 minutes are an alert
    interval: 1m
    input_series:
      - series: 'connect_board_acks_pending_total{job="connect-board", ring="a", instance="b1"}'
        values: 0+3x9 27x9
    alert_rule_test:
      - { alertname: ConnectCopiesPending, eval_time: 5m }
      - alertname: ConnectCopiesPending
        eval_time: 7m
        exp_alerts:
          - exp_labels: { severity: warning, ring: a }
            exp_annotations: { summary: "Posts do not reach a second node in time", runbook_url: docs/runbook/no-second-copy.md }
      - { alertname: ConnectCopiesPending, eval_time: 12m }

  - name: A source that changes all the time is an alert, and one failover is not
    interval: 1m
    input_series:
      - series: 'connect_source_changes_total{ring="a", node="n1"}'
        values: 1+2x9 19x19
      - series: 'connect_source_changes_total{ring="a", node="n2"}'
        values: 1x2 3x26
    alert_rule_test:
      - { alertname: ConnectSourceChangesOften, eval_time: 3m }
      - alertname: ConnectSourceChangesOften
        eval_time: 9m
        exp_alerts:
          - exp_labels: { severity: warning, ring: a, node: n1 }
            exp_annotations: { summary: "n1 changed its source more than 10 times in 15 minutes", runbook_url: docs/runbook/ring-open.md }
      - { alertname: ConnectSourceChangesOften, eval_time: 25m }

  - name: Emails that fail are an alert until one is sent
    interval: 1m
    input_series:
      - series: 'connect_board_mails_failed_total{job="connect-board", ring="a", instance="b1"}'
        values: 0 0 1 1 2 2 3x9
      - series: 'connect_board_mails_sent_total{job="connect-board", ring="a", instance="b1"}'
        values: 0x9 1x5
    alert_rule_test:
      - { alertname: ConnectMailsFail, eval_time: 3m }
      - alertname: ConnectMailsFail
        eval_time: 7m
        exp_alerts:
          - exp_labels: { severity: info, ring: a }
            exp_annotations: { summary: "The mail server accepts no emails", runbook_url: docs/runbook/deliveries.md }
      - { alertname: ConnectMailsFail, eval_time: 11m }

  - name: A webhook that fails for 30 minutes is an alert
    interval: 1m
    input_series:
      - series: 'connect_board_hooks_failed_total{job="connect-board", ring="a", instance="b1"}'
        values: 0+1x35 35x19
    alert_rule_test:
      - { alertname: ConnectWebhooksFail, eval_time: 29m }
      - alertname: ConnectWebhooksFail
        eval_time: 32m
        exp_alerts:
          - exp_labels: { severity: info, ring: a }
            exp_annotations: { summary: "Deliveries to a webhook keep failing", runbook_url: docs/runbook/deliveries.md }
      - { alertname: ConnectWebhooksFail, eval_time: 47m }
