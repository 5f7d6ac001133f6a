# A sample configuration of Prometheus for a ring of three nodes (docs/operate/alerts.md). Keep the names of the jobs and the label "ring":
# the rules and the dashboard use them.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - connect.rules.yml

scrape_configs:
  # The daemons of all nodes (daemon:url). Each reports the problems of the whole ring.
  - job_name: connect-daemon
    # For daemons with TLS:
    # scheme: https
    # tls_config:
    #   ca_file: /etc/prometheus/connect-ca.crt
    static_configs:
      - targets: ["127.0.0.1:7081", "127.0.0.1:7082", "127.0.0.1:7083"]
        labels:
          ring: connect

  # The boards of all nodes (web:url). The load balancer does not serve their metrics.
  - job_name: connect-board
    static_configs:
      - targets: ["127.0.0.1:8081", "127.0.0.1:8082", "127.0.0.1:8083"]
        labels:
          ring: connect
