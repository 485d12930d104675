# promtool test rules alerts-test.yml
rule_files:
  - alerts.yml

tests:
  - name: a condition alerts once for all nodes, by its severity, until it clears
    interval: 1m
    input_series:
      - {series: 'ashlar_control_in_touch{job="ashlar", instance="a"}', values: 1x20}
      - {series: 'ashlar_control_in_touch{job="ashlar", instance="b"}', values: 1x20}
      - series: &down 'ashlar_health_condition{job="ashlar", instance="a", code="NODE_DOWN", severity="warning", subject="node/3", muted="false"}'
        values: 1x10 stale
      - series: 'ashlar_health_condition{job="ashlar", instance="b", code="NODE_DOWN", severity="warning", subject="node/3", muted="false"}'
        values: 1x10 stale
      - series: 'ashlar_health_condition{job="ashlar", instance="a", code="KEY_MISSING", severity="critical", subject="node/1", muted="false"}'
        values: 1x10 stale
      - series: 'ashlar_health_condition{job="ashlar", instance="a", code="CLUSTER_OPEN", severity="warning", subject="cluster", muted="true"}'
        values: 1x20
      - series: 'ashlar_health_condition{job="ashlar", instance="a", code="JOB_WAITING", severity="info", subject="job/1", muted="false"}'
        values: 1x20
    alert_rule_test:
      - {eval_time: 4m, alertname: AshlarHealthWarning}
      - eval_time: 6m
        alertname: AshlarHealthWarning
        exp_alerts:
          - exp_labels: {job: ashlar, code: NODE_DOWN, severity: warning, subject: node/3}
            exp_annotations:
              summary: 'ashlar: NODE_DOWN for node/3'
              description: "'ashlar health' shows the effect and the remedy."
              runbook_url: http://a/manual/health-codes.html#node_down
      - eval_time: 2m
        alertname: AshlarHealthCritical
        exp_alerts:
          - exp_labels: {job: ashlar, code: KEY_MISSING, severity: critical, subject: node/1}
            exp_annotations:
              summary: 'ashlar: KEY_MISSING for node/1'
              description: "'ashlar health' shows the effect and the remedy."
              runbook_url: http://a/manual/health-codes.html#key_missing
      - {eval_time: 13m, alertname: AshlarHealthWarning}
      - {eval_time: 13m, alertname: AshlarHealthCritical}

  - name: an alert links to a node of its own cluster that answers, by HTTPS if that is secure
    interval: 1m
    input_series:
      - {series: 'ashlar_control_in_touch{job="ashlar-open", instance="a:7480"}', values: 1x20}
      - {series: 'ashlar_control_in_touch{job="ashlar", instance="b:7480"}', values: 1x2 stale}
      - {series: 'ashlar_certificate_expiry_timestamp_seconds{job="ashlar", instance="b:7480"}', values: 9x2 stale}
      - {series: 'ashlar_control_in_touch{job="ashlar", instance="c:7480"}', values: 1x20}
      - {series: 'ashlar_certificate_expiry_timestamp_seconds{job="ashlar", instance="c:7480"}', values: 9x20}
      - series: 'ashlar_health_condition{job="ashlar", instance="c:7480", code="NODE_DOWN", severity="warning", subject="node/1", muted="false"}'
        values: _x3 1x17
    alert_rule_test:
      - eval_time: 9m
        alertname: AshlarHealthWarning
        exp_alerts:
          - exp_labels: {job: ashlar, code: NODE_DOWN, severity: warning, subject: node/1}
            exp_annotations:
              summary: 'ashlar: NODE_DOWN for node/1'
              description: "'ashlar health' shows the effect and the remedy."
              runbook_url: https://c:7480/manual/health-codes.html#node_down

  - name: a backup that succeeds on its retry raises nothing, and an overdue one an alert
    interval: 1m
    input_series:
      - {series: 'ashlar_control_in_touch{job="ashlar", instance="a"}', values: 1x20}
      - series: 'ashlar_health_condition{job="ashlar", instance="a", code="VOLUME_BACKUP_FAILED", severity="warning", subject="policy/a", muted="false"}'
        values: 1x2 stale
      - series: 'ashlar_health_condition{job="ashlar", instance="a", code="VOLUME_BACKUP_OVERDUE", severity="warning", subject="policy/b", muted="false"}'
        values: 1x20
    alert_rule_test:
      - eval_time: 6m
        alertname: AshlarHealthWarning
        exp_alerts:
          - exp_labels: {job: ashlar, code: VOLUME_BACKUP_OVERDUE, severity: warning, subject: policy/b}
            exp_annotations:
              summary: 'ashlar: VOLUME_BACKUP_OVERDUE for policy/b'
              description: "'ashlar health' shows the effect and the remedy."
              runbook_url: http://a/manual/health-codes.html#volume_backup_overdue

  - name: lost backups raise a critical alert, and a lost volume a warning
    interval: 1m
    input_series:
      - {series: 'ashlar_control_in_touch{job="ashlar", instance="a"}', values: 1x20}
      - series: 'ashlar_health_condition{job="ashlar", instance="a", code="VOLUME_BACKUP_LOST", severity="critical", subject="policy/a", muted="false"}'
        values: 1x20
      - series: 'ashlar_health_condition{job="ashlar", instance="a", code="VOLUME_NOT_BACKED_UP", severity="warning", subject="policy/b", muted="false"}'
        values: 1x20
    alert_rule_test:
      - eval_time: 2m
        alertname: AshlarHealthCritical
        exp_alerts:
          - exp_labels: {job: ashlar, code: VOLUME_BACKUP_LOST, severity: critical, subject: policy/a}
            exp_annotations:
              summary: 'ashlar: VOLUME_BACKUP_LOST for policy/a'
              description: "'ashlar health' shows the effect and the remedy."
              runbook_url: http://a/manual/health-codes.html#volume_backup_lost
      - eval_time: 6m
        alertname: AshlarHealthWarning
        exp_alerts:
          - exp_labels: {job: ashlar, code: VOLUME_NOT_BACKED_UP, severity: warning, subject: policy/b}
            exp_annotations:
              summary: 'ashlar: VOLUME_NOT_BACKED_UP for policy/b'
              description: "'ashlar health' shows the effect and the remedy."
              runbook_url: http://a/manual/health-codes.html#volume_not_backed_up

  - name: a split brain raises a critical alert, and a mirror that catches up nothing
    interval: 1m
    input_series:
      - {series: 'ashlar_control_in_touch{job="ashlar", instance="a"}', values: 1x20}
      - series: 'ashlar_health_condition{job="ashlar", instance="a", code="MIRROR_LAGGING", severity="warning", subject="mirror/a", muted="false"}'
        values: 1x2 stale
      - series: 'ashlar_health_condition{job="ashlar", instance="a", code="MIRROR_SPLIT_BRAIN", severity="critical", subject="mirror/b", muted="false"}'
        values: 1x20
    alert_rule_test:
      - {eval_time: 6m, alertname: AshlarHealthWarning}
      - eval_time: 6m
        alertname: AshlarHealthCritical
        exp_alerts:
          - exp_labels: {job: ashlar, code: MIRROR_SPLIT_BRAIN, severity: critical, subject: mirror/b}
            exp_annotations:
              summary: 'ashlar: MIRROR_SPLIT_BRAIN for mirror/b'
              description: "'ashlar health' shows the effect and the remedy."
              runbook_url: http://a/manual/health-codes.html#mirror_split_brain

  - name: an isolated node raises nothing, and a lost majority one alert
    interval: 1m
    input_series:
      - {series: 'ashlar_control_in_touch{job="ashlar", instance="a"}', values: 0x20}
      - {series: 'ashlar_control_in_touch{job="ashlar", instance="b"}', values: 1x10 0x10}
      - {series: *down, values: 1x20}
      - series: 'ashlar_health_condition{job="ashlar", instance="a", code="NO_QUORUM", severity="critical", subject="node/1", muted="false"}'
        values: 1x20
    alert_rule_test:
      - {eval_time: 9m, alertname: AshlarNoQuorum}
      - {eval_time: 9m, alertname: AshlarHealthWarning}
      - {eval_time: 9m, alertname: AshlarHealthCritical}
      - eval_time: 15m
        alertname: AshlarNoQuorum
        exp_alerts:
          - exp_labels: {job: ashlar, severity: critical}
            exp_annotations:
              summary: 'ashlar: no node has contact with a Raft leader'
              description: Start the voters that are down, or repair the network between them.
              runbook_url: http://a/manual/health-codes.html#no_quorum

  - name: failed scrapes alert when no node of a cluster is left
    interval: 1m
    input_series:
      - {series: 'up{job="ashlar-rack2", instance="a"}', values: 0x20}
      - {series: 'up{job="ashlar-rack2", instance="b"}', values: 1x10 0x10}
      - {series: 'up{job="other", instance="c"}', values: 0x20}
    alert_rule_test:
      - {eval_time: 9m, alertname: AshlarUnreachable}
      - eval_time: 15m
        alertname: AshlarUnreachable
        exp_alerts:
          - exp_labels: {job: ashlar-rack2, severity: critical}
            exp_annotations:
              summary: 'ashlar-rack2: Prometheus cannot scrape any node'
              description: >-
                Check the nodes, the network, and whether the token of Prometheus has expired.
                Each server has the manual in /usr/share/doc/ashlar.

  - name: only a device that is both well filled and growing is filling up
    interval: 1m
    input_series:
      - {series: 'ashlar_control_in_touch{job="ashlar", instance="a"}', values: 1x120}
      - {series: 'ashlar_device_used_bytes{job="ashlar", instance="a", device="growing"}', values: 7000+2x120}
      - {series: 'ashlar_device_used_bytes{job="ashlar", instance="a", device="steady"}', values: 8000x120}
      - {series: 'ashlar_device_used_bytes{job="ashlar", instance="a", device="new"}', values: 0+20x120}
      - {series: 'ashlar_device_capacity_bytes{job="ashlar", instance="a", device="growing"}', values: 10000x120}
      - {series: 'ashlar_device_capacity_bytes{job="ashlar", instance="a", device="steady"}', values: 10000x120}
      - {series: 'ashlar_device_capacity_bytes{job="ashlar", instance="a", device="new"}', values: 10000x120}
    alert_rule_test:
      - eval_time: 90m
        alertname: AshlarDeviceFillingUp
        exp_alerts:
          - exp_labels: {job: ashlar, instance: a, device: growing, severity: warning}
            exp_annotations:
              summary: 'ashlar: a device of a will be full within two days'
              description: "Add disks or free space; 'ashlar capacity' shows what is left."
              runbook_url: http://a/manual/troubleshooting.html#the-pool-is-full

  - name: a device that has stopped growing is not filling up
    interval: 1m
    input_series:
      - {series: 'ashlar_device_used_bytes{job="ashlar", instance="a", device="rebuilt"}', values: 3000x59 3000+200x20 7000x300}
      - {series: 'ashlar_device_used_bytes{job="ashlar", instance="a", device="slowed"}', values: 6000+10x100 7000+0.1x300}
      - {series: 'ashlar_device_capacity_bytes{job="ashlar", instance="a", device="rebuilt"}', values: 10000x400}
      - {series: 'ashlar_device_capacity_bytes{job="ashlar", instance="a", device="slowed"}', values: 10000x400}
    alert_rule_test:
      - {eval_time: 135m, alertname: AshlarDeviceFillingUp}
      - {eval_time: 3h, alertname: AshlarDeviceFillingUp}
      - {eval_time: 5h, alertname: AshlarDeviceFillingUp}

  - name: damaged blocks alert for an hour
    interval: 1m
    input_series:
      - {series: 'ashlar_control_in_touch{job="ashlar", instance="a"}', values: 1x110}
      - {series: 'ashlar_groups_corrupt_blocks_total{job="ashlar", instance="a"}', values: 0x10 3x100}
    alert_rule_test:
      - {eval_time: 9m, alertname: AshlarDamagedBlocks}
      - eval_time: 20m
        alertname: AshlarDamagedBlocks
        exp_alerts:
          - exp_labels: {job: ashlar, instance: a, severity: warning}
            exp_annotations:
              summary: 'ashlar: a found damaged blocks'
              description: They are repaired from other replicas. The node's log names the disk, which may be failing.
              runbook_url: http://a/manual/monitoring.html#disks
      - {eval_time: 90m, alertname: AshlarDamagedBlocks}

  - name: a disk that is slow again and again alerts
    interval: 1m
    input_series:
      - {series: 'ashlar_control_in_touch{job="ashlar", instance="a"}', values: 1x70}
      - series: 'ashlar_health_condition{job="ashlar", instance="a", code="DEVICE_SLOW", severity="warning", subject="device/x", muted="false"}'
        values: _ 1 stale _x3 1 stale _x3 1 1 stale
    alert_rule_test:
      - {eval_time: 5m, alertname: AshlarSlowComponent}
      - eval_time: 20m
        alertname: AshlarSlowComponent
        exp_alerts:
          - exp_labels: {job: ashlar, code: DEVICE_SLOW, severity: warning, subject: device/x}
            exp_annotations:
              summary: 'ashlar: device/x was slow for 3 of the last 30 minutes'
              description: It is far slower than its peers. Replicas on it may be out of sync.
              runbook_url: http://a/manual/health-codes.html#device_slow
      - {eval_time: 60m, alertname: AshlarSlowComponent}

  - name: a volume is slow by its 99th percentile
    interval: 1m
    input_series:
      - {series: 'ashlar_control_in_touch{job="ashlar", instance="a"}', values: 1x30}
      - {series: 'ashlar_volume_operation_seconds_bucket{job="ashlar", volume="db", kind="write", le="0.5"}', values: 0+95x30}
      - {series: 'ashlar_volume_operation_seconds_bucket{job="ashlar", volume="db", kind="write", le="4"}', values: 0+100x30}
      - {series: 'ashlar_volume_operation_seconds_bucket{job="ashlar", volume="db", kind="write", le="+Inf"}', values: 0+100x30}
      - {series: 'ashlar_volume_operation_seconds_bucket{job="ashlar", volume="web", kind="read", le="0.5"}', values: 0+100x30}
      - {series: 'ashlar_volume_operation_seconds_bucket{job="ashlar", volume="web", kind="read", le="4"}', values: 0+100x30}
      - {series: 'ashlar_volume_operation_seconds_bucket{job="ashlar", volume="web", kind="read", le="+Inf"}', values: 0+100x30}
    alert_rule_test:
      - eval_time: 20m
        alertname: AshlarSlowVolume
        exp_alerts:
          - exp_labels: {job: ashlar, volume: db, severity: warning}
            exp_annotations:
              summary: 'ashlar: 1 % of the I/O of volume db takes over a second'
              description: "'ashlar top --stages' shows where the time goes."
              runbook_url: http://a/manual/troubleshooting.html#writes-are-slow
