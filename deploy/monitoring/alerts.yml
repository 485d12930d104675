# Prometheus alert rules. They expect one job for each cluster, with a name that starts with "ashlar".
# alerts-test.yml tests them: promtool test rules alerts-test.yml
groups:
  - name: ashlar-health
    rules:
      # The manual of each node that answers, for runbook_url. Only a secure node has a certificate.
      - record: instance:ashlar_manual:info
        expr: |
          label_replace(
            group by (job, instance) (ashlar_certificate_expiry_timestamp_seconds),
            "url", "https://$1/manual", "instance", "(.*)"
          ) or on (job, instance) label_replace(
            group by (job, instance) (ashlar_control_in_touch),
            "url", "http://$1/manual", "instance", "(.*)"
          )

      # A node without a Raft leader has a stale view, so its conditions are left out.
      - record: job:ashlar_health_condition:max
        expr: |
          max by (job, code, severity, subject) (
            ashlar_health_condition{muted="false"} and on (job, instance) ashlar_control_in_touch == 1
          )

      - alert: AshlarHealthCritical
        expr: job:ashlar_health_condition:max{severity="critical"}
        for: 1m
        annotations:
          summary: '{{ $labels.job }}: {{ $labels.code }} for {{ $labels.subject }}'
          description: "'ashlar health' shows the effect and the remedy."
          runbook_url: &entry >-
            {{ with printf "instance:ashlar_manual:info{job=%q}" $labels.job | query -}}
            {{ . | sortByLabel "url" | first | label "url" }}/health-codes.html#{{ $labels.code | toLower }}{{ end }}

      # Long enough for a node to restart and catch up.
      - alert: AshlarHealthWarning
        expr: job:ashlar_health_condition:max{severity="warning"}
        for: 5m
        annotations:
          summary: '{{ $labels.job }}: {{ $labels.code }} for {{ $labels.subject }}'
          description: "'ashlar health' shows the effect and the remedy."
          runbook_url: *entry

      - alert: AshlarNoQuorum
        expr: |
          max by (job) (ashlar_control_in_touch) == 0
          and on (job) ashlar_health_condition{code="NO_QUORUM", muted="false"}
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.job }}: no node has contact with a Raft leader'
          description: Start the voters that are down, or repair the network between them.
          runbook_url: >-
            {{ with printf "instance:ashlar_manual:info{job=%q}" $labels.job | query -}}
            {{ . | sortByLabel "url" | first | label "url" }}/health-codes.html#no_quorum{{ end }}

      # While any node answers, it reports the others as NODE_DOWN.
      - alert: AshlarUnreachable
        expr: max by (job) (up{job=~"ashlar.*"}) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.job }}: Prometheus cannot scrape any node'
          description: >-
            Check the nodes, the network, and whether the token of Prometheus has expired.
            Each server has the manual in /usr/share/doc/ashlar.

  - name: ashlar-trends
    rules:
      # The six-hour trend outlasts a rebuild or an import, so the last half hour must confirm it.
      - alert: AshlarDeviceFillingUp
        expr: |
          predict_linear(ashlar_device_used_bytes[6h], 2 * 86400) > ashlar_device_capacity_bytes
          and predict_linear(ashlar_device_used_bytes[30m], 2 * 86400) > ashlar_device_capacity_bytes
          and ashlar_device_used_bytes > 0.6 * ashlar_device_capacity_bytes
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.job }}: a device of {{ $labels.instance }} will be full within two days'
          description: "Add disks or free space; 'ashlar capacity' shows what is left."
          runbook_url: >-
            {{ with printf "instance:ashlar_manual:info{job=%q}" $labels.job | query -}}
            {{ . | sortByLabel "url" | first | label "url" }}/troubleshooting.html#the-pool-is-full{{ end }}

      - alert: AshlarDamagedBlocks
        expr: increase(ashlar_groups_corrupt_blocks_total[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.job }}: {{ $labels.instance }} found damaged blocks'
          description: They are repaired from other replicas. The node's log names the disk, which may be failing.
          runbook_url: >-
            {{ with printf "instance:ashlar_manual:info{job=%q}" $labels.job | query -}}
            {{ . | sortByLabel "url" | first | label "url" }}/monitoring.html#disks{{ end }}

      # One that is slow only under load comes and goes, and may never raise AshlarHealthWarning.
      - alert: AshlarSlowComponent
        expr: |
          count_over_time(job:ashlar_health_condition:max{code=~"(NODE|LINK|DEVICE)_SLOW"}[30m:30s]) >= 6
        annotations:
          summary: '{{ $labels.job }}: {{ $labels.subject }} was slow for 3 of the last 30 minutes'
          description: It is far slower than its peers. Replicas on it may be out of sync.
          runbook_url: *entry

      - alert: AshlarSlowVolume
        expr: |
          histogram_quantile(0.99, sum by (job, volume, le) (
            rate(ashlar_volume_operation_seconds_bucket{kind=~"read|write"}[5m])
          )) > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.job }}: 1 % of the I/O of volume {{ $labels.volume }} takes over a second'
          description: "'ashlar top --stages' shows where the time goes."
          runbook_url: >-
            {{ with printf "instance:ashlar_manual:info{job=%q}" $labels.job | query -}}
            {{ . | sortByLabel "url" | first | label "url" }}/troubleshooting.html#writes-are-slow{{ end }}
