# Scrapes three nodes, and evaluates the alerts. Give each cluster a job of its own, with "borough" in its name.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files: [alerts.yml]
scrape_configs:
  - job_name: borough
    # Adds the node's readiness, and what /status says of the cluster.
    params: {status: ["true"]}
    # If the gateways want tokens, one of any role will do:
    # authorization: {credentials_file: /etc/prometheus/borough.token}
    # If the nodes have certificates; server_name is a name in them:
    # scheme: https
    # tls_config: {ca_file: /etc/prometheus/ca.pem, server_name: borough}
    static_configs:
      - targets: ["127.0.0.1:8001", "127.0.0.1:8002", "127.0.0.1:8003"]
