# An example for one cluster. See docs/monitoring.md.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  # One job for each cluster. The rules match job names that start with "ashlar".
  - job_name: ashlar
    # Leave these three out for an open cluster.
    scheme: https
    tls_config: {ca_file: ashlar-ca.crt} # a copy of /etc/ashlar/tls/ca.crt
    authorization: {credentials_file: ashlar-viewer.token} # ashlar token create prometheus --role viewer
    static_configs:
      - targets: ['192.0.2.1:7480', '192.0.2.2:7480', '192.0.2.3:7480']
