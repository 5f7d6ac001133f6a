# Alert rules for Prometheus (docs/operate/alerts.md). Severities:
#   critical  users cannot use the board, or nothing is known about it
#   warning   the board works, but a part of it does not
#   info      look at it on the next working day
groups:
  # What `connect status` reports. Each daemon reports the same, so "max" makes one alert of them. The label "on" is the node that has
  # the problem, and "runbook" is its page. "max_over_time" keeps the alert of a problem that comes and goes.
  - name: connect-status
    rules:
      - alert: ConnectLoadBalancerFails
        expr: max by (ring, problem) (connect_ring_problem{runbook="load-balancer"})
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Users may not reach the board: {{ $labels.problem }}"
          runbook_url: docs/runbook/load-balancer.md

      - alert: ConnectProblem
        expr: max by (ring, on, problem, runbook) (max_over_time(connect_ring_problem{runbook!="load-balancer"}[1m]))
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ with $labels.on }}{{ . }}: {{ end }}{{ $labels.problem }}"
          runbook_url: docs/runbook/{{ $labels.runbook }}.md

      # That the board's own alerts reach nobody does not matter while Prometheus watches it.
      - alert: ConnectWarning
        expr: max by (ring, on, problem, runbook) (max_over_time(connect_ring_warning{runbook!="no-alerts"}[1m]))
        for: 15m
        labels:
          severity: info
        annotations:
          summary: "{{ with $labels.on }}{{ . }}: {{ end }}{{ $labels.problem }}"
          runbook_url: docs/runbook/{{ $labels.runbook }}.md

  # What `connect status` cannot see, because it needs a daemon or shows only one moment.
  - name: connect-symptoms
    rules:
      - alert: ConnectNoDaemonAnswers
        expr: max by (ring) (up{job="connect-daemon"}) == 0 or absent(up{job="connect-daemon"})
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: No daemon answers, so the state of the ring is unknown
          runbook_url: docs/runbook/no-metrics.md

      - alert: ConnectNoMetrics
        expr: up{job=~"connect-daemon|connect-board"} == 0
        for: 10m
        labels:
          severity: info
        annotations:
          summary: Prometheus cannot read the metrics of {{ $labels.instance }}
          runbook_url: docs/runbook/no-metrics.md

      # A board that is not ready gets no posts. A node without a majority is ready, but not writable.
      - alert: ConnectNobodyCanPost
        expr: >-
          max by (ring) (connect_board_ready or 0 * up{job="connect-board"}) == 0
          or max by (ring) (connect_writable) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: No node accepts posts
          runbook_url: docs/runbook/cannot-write.md

      # A board that is not ready answers the load balancer's checks with status 503. Those are no errors of users.
      - alert: ConnectServerErrors
        expr: >-
          sum by (ring, instance) (rate(connect_board_requests_total{status="5xx"}[2m]))
          / sum by (ring, instance) (rate(connect_board_requests_total[2m])) > 0.05
          and on (ring, instance) min_over_time(connect_board_ready[2m]) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: More than 5 % of the requests to {{ $labels.instance }} fail
          runbook_url: docs/runbook/server-errors.md

      - alert: ConnectCopiesPending
        expr: sum by (ring) (increase(connect_board_acks_pending_total[2m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Posts do not reach a second node in time
          runbook_url: docs/runbook/no-second-copy.md

      # One failure and return of a node changes a source twice.
      - alert: ConnectSourceChangesOften
        expr: max by (ring, node) (increase(connect_source_changes_total[15m])) > 10
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.node }} changed its source more than 10 times in 15 minutes"
          runbook_url: docs/runbook/ring-open.md

      - alert: ConnectMailsFail
        expr: >-
          sum by (ring) (increase(connect_board_mails_failed_total[30m])) > 2
          and sum by (ring) (increase(connect_board_mails_sent_total[30m])) == 0
        labels:
          severity: info
        annotations:
          summary: The mail server accepts no emails
          runbook_url: docs/runbook/deliveries.md

      - alert: ConnectWebhooksFail
        expr: sum by (ring) (increase(connect_board_hooks_failed_total[10m])) > 0
        for: 30m
        labels:
          severity: info
        annotations:
          summary: Deliveries to a webhook keep failing
          runbook_url: docs/runbook/deliveries.md
