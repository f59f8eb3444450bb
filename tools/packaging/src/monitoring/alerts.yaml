# Rules for Prometheus. Each member is one target of the job "pinfold".
# ZooKeeper and other Java programs have metrics of the same names, so every metric without the prefix pinfold_ selects that job.
groups:
  - name: pinfold
    rules:
      - alert: PinfoldAlarm
        expr: max by (name, severity, subject) (pinfold_alarm_start_timestamp_seconds)
        annotations:
          summary: "{{ $labels.name }} {{ $labels.subject }}; pinfold status shows the cause and the next step"
      - alert: PinfoldChecksIncomplete
        expr: pinfold_alarms_unchecked > 0 unless (pinfold_serving == 0)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot check everything, so an alarm may be missing; /alarms says what"
      - alert: PinfoldMemberDown
        expr: up{job="pinfold"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
      - alert: PinfoldNotMonitored
        expr: absent(up{job="pinfold"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus has no target of the job pinfold, so no other alert can fire"
      - alert: PinfoldMetricsMissing
        expr: up{job="pinfold"} == 1 unless pinfold_serving
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} answers without the metrics of Pinfold, so no other alert can fire for it"
      - alert: PinfoldNotServing
        expr: pinfold_serving == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} serves no clients; /readyz says why"
      - alert: PinfoldNotReady
        expr: pinfold_ready < pinfold_serving
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} serves, but is not ready, for example because its disk hangs; /readyz says why"
      - alert: PinfoldMemberMissing
        expr: synced_followers{job="pinfold"} < quorum_size{job="pinfold"} - 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The leader {{ $labels.instance }} is missing a member, so the next failure may cost the quorum"
      - alert: PinfoldLeaderChangesOften
        expr: increase(looking_count{job="pinfold"}[15m]) > 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} lost its leader more than three times in 15 minutes"
      - alert: PinfoldRestartsOften
        expr: resets(uptime{job="pinfold"}[30m]) > 2
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has restarted three times in 30 minutes; its log says why"
      - alert: PinfoldRequestsSlow
        expr: >-
          histogram_quantile(0.99, sum by (le, instance) (rate(pinfold_phase_seconds_bucket{phase="update"}[5m]))) > 0.5
          or histogram_quantile(0.99, sum by (le, instance) (rate(pinfold_phase_seconds_bucket{phase="read"}[5m]))) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} answers slowly; the phases force and quorum show whether a disk or the network is the cause"
      - alert: PinfoldDiskSlow
        expr: histogram_quantile(0.99, sum by (le, instance) (rate(pinfold_phase_seconds_bucket{phase="force"}[5m]))) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} takes more than 100 ms to write the log"
      - alert: PinfoldSnapshotsSlow
        expr: rate(snapshottime_sum{job="pinfold"}[15m]) > 500
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} spends half of its time on snapshots; raise snapCount, or use a faster disk"
      - alert: PinfoldDiskNearlyFull
        expr: pinfold_disk_free_bytes < 2 * pinfold_data_bytes
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The volume of {{ $labels.instance }} has less than twice the size of log and snapshots free"
      - alert: PinfoldDiskFillsUp
        expr: predict_linear(pinfold_disk_free_bytes[60m], 4 * 3600) < 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The volume of {{ $labels.instance }} will be full within four hours"
      - alert: PinfoldDiskSpaceUnknown
        expr: pinfold_disk_free_bytes != pinfold_disk_free_bytes # only NaN differs from itself
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot find out how much free space its volume has"
      - alert: PinfoldCertificateEnds
        expr: pinfold_certificate_end_timestamp_seconds - time() < 21 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The certificate that {{ $labels.instance }} presents to {{ $labels.use }} expires in less than three weeks"
      - alert: PinfoldHeapNearlyFull
        expr: jvm_memory_bytes_used{job="pinfold",area="heap"} / jvm_memory_bytes_max{job="pinfold",area="heap"} > 0.9
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses more than 90 % of its heap"
      - alert: PinfoldFilesNearlyUsedUp
        expr: open_file_descriptor_count{job="pinfold"} / max_file_descriptor_count{job="pinfold"} > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses more than 80 % of its file descriptors"
      - alert: PinfoldClientsRejected
        expr: increase(connection_rejected{job="pinfold"}[5m]) > 0 or increase(auth_failed_count{job="pinfold"}[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} rejects clients; its log says which"
      - alert: PinfoldConnectionChurn
        expr: rate(connection_request_count{job="pinfold"}[5m]) > 20
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Clients of {{ $labels.instance }} keep reconnecting; an application should keep one client"
