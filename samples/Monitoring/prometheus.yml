global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  # One job for each cluster. The alert ReplicatedStateNodeDown looks for jobs whose name begins like this.
  - job_name: replicatedstate
    metrics_path: /consensus/metrics
    # With admin_api.enable_auth, the key of a viewer:
    # authorization: { credentials_file: viewer.key }
    # With TLS:
    # scheme: https
    # tls_config: { ca_file: ca.pem }
    static_configs:
      - targets: ["127.0.0.1:8080"]
