# Prometheus alert rules for etcd-aws and etcd. docs/operate/monitoring.md says how to install them.
# All metrics have the labels group, the auto scaling group, and instance, the instance id.
# When a machine dies with its agent, Prometheus repeats its last values for five minutes. So the rules read only samples of the last 90 s.
groups:
  - name: etcd-aws
    interval: 15s
    rules:
      - alert: EtcdNoQuorum
        # If etcd does not run, it has no metrics. Then etcd-aws says that no node is ready.
        # A new group, in which no node has been ready yet, gets five minutes to form its cluster.
        expr: >-
          max by (group) (max_over_time(etcd_server_has_leader[90s]) or max_over_time(etcd_aws_ready[90s])) == 0
          and on (group) (max_over_time(etcd_aws_ready[1d]) == 1 or etcd_aws_ready offset 5m or etcd_server_has_leader offset 5m)
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: >-
            The etcd cluster {{ $labels.group }} has no quorum: clients cannot read or write. Do not terminate any instance.
            Bring back the members that have data.
          runbook_url: docs/operate/runbooks.md#quorum-lost

      - alert: EtcdNoMetrics
        # If other groups still send metrics, a silent group counts for a day, because it may have been deleted.
        expr: >-
          absent_over_time(etcd_aws_ready[90s])
          or (
            (max by (group) (last_over_time(etcd_aws_ready[1d])) unless on (group) last_over_time(etcd_aws_ready[90s]))
            and on () last_over_time(etcd_aws_ready[90s])
          )
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: No etcd node{{ with $labels.group }} of the cluster {{ . }}{{ end }} sends metrics. Check whether the instances still exist.
          runbook_url: docs/operate/runbooks.md#no-node-sends-metrics

      - alert: EtcdNodeNotReady
        # A member that waits for its successor is not ready, either. If that takes too long, EtcdNotConverged fires.
        expr: >-
          min by (group, instance) (last_over_time(etcd_aws_ready[90s]) == 0 or last_over_time(up{job="etcd-aws"}[90s]) == 0)
          unless on (group, instance) increase(etcd_aws_decisions_total{rule=~"leave-cluster|leave-if-at-risk"}[5m]) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: >-
            Node {{ $labels.instance }} of the etcd cluster {{ $labels.group }} is not a healthy member, or etcd-aws does not answer
            there. Until this is fixed, the cluster tolerates fewer failures.
          runbook_url: docs/operate/runbooks.md#a-node-does-not-join

      - alert: EtcdMemberMissing
        # A dead machine reports nothing, so this asks the ready nodes. Its member is unhealthy at first, and missing after its removal.
        # An update raises the group's size by one, so an even size is rounded down.
        expr: >-
          max by (group) (
            (
              last_over_time(etcd_aws_members{role="voter", state="unhealthy"}[90s]) > 0
              or 2 * ceil(last_over_time(etcd_aws_desired_instances[90s]) / 2) - 1
              - ignoring (role, state) last_over_time(etcd_aws_members{role="voter", state="healthy"}[90s]) > 0
            )
            and on (group, instance) last_over_time(etcd_aws_ready[90s]) == 1
          )
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: >-
            A voter of the etcd cluster {{ $labels.group }} is unhealthy or missing, so the cluster tolerates fewer failures.
            etcd-aws status shows which one.
          runbook_url: docs/operate/runbooks.md#a-member-is-missing

      - alert: EtcdNotConverged
        # Members and group never match while an update replaces one node after another. Each new voter gives it 10 more minutes.
        expr: >-
          max by (group) (last_over_time(etcd_aws_since_converged_seconds[90s])) > 600
          unless on (group) (max_over_time(etcd_aws_ready[10m]) == 1 unless max_over_time(etcd_aws_ready[1d] offset 10m) == 1)
        labels: { severity: warning }
        annotations:
          summary: >-
            The members of the etcd cluster {{ $labels.group }} have not matched its instances for 10 minutes. A node cannot
            join, or a dead member cannot be removed.
          runbook_url: docs/operate/runbooks.md#a-node-does-not-join

      - alert: EtcdAwsRoundsFail
        expr: >-
          sum by (group, instance) (rate(etcd_aws_rounds_total{result="failed"}[10m]))
          > 0.5 * sum by (group, instance) (rate(etcd_aws_rounds_total[10m]))
          and on (group, instance) last_over_time(etcd_aws_rounds_total[90s])
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: >-
            Most rounds of etcd-aws on {{ $labels.instance }} fail, so this node cannot replace dead members. etcd itself is not
            affected.
          runbook_url: docs/operate/runbooks.md#rounds-fail

      - alert: EtcdNeedsAttention
        expr: >-
          max by (group, kind) (last_over_time(
            etcd_aws_condition{kind!~"paused|backups_failing|drill_failed|data_differs|recording_behind|recording_gap"}[90s]
          )) == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: >-
            The etcd cluster {{ $labels.group }} needs attention ({{ $labels.kind }}). The log of etcd-aws says what to do.
          runbook_url: docs/operate/monitoring.md#conditions

      - alert: EtcdDataDiffers
        # Without delay: the condition needs three comparisons, and a rebuild may end it within a minute.
        expr: max by (group) (max_over_time(etcd_aws_condition{kind="data_differs"}[15m])) == 1
        labels: { severity: critical }
        annotations:
          summary: >-
            The members of the etcd cluster {{ $labels.group }} have had different data, so clients may have read wrong values.
            Run etcd-aws doctor to see whether that is over.
          runbook_url: docs/operate/runbooks.md#the-data-of-a-member-differs

      - alert: EtcdRecoveredAutomatically
        expr: time() - max by (group) (etcd_aws_last_automatic_recovery_timestamp_seconds) < 3 * 3600
        labels: { severity: critical }
        annotations:
          summary: >-
            The etcd cluster {{ $labels.group }} was lost, and has restored itself.
            etcd-aws status says which writes may be lost.
          runbook_url: docs/backup/restore.md#after-a-recovery

      - alert: EtcdSnapshotTooOld
        # The condition adapts to the configured interval. The age also counts if nobody updates the condition any more:
        # raise it if snapshot.interval is a day or longer.
        expr: >-
          max by (group) (last_over_time(etcd_aws_condition{kind="backups_failing"}[90s])) == 1
          or time() - max by (group) (etcd_aws_last_snapshot_timestamp_seconds) > 86400
        labels: { severity: warning }
        annotations:
          summary: >-
            No new snapshots of the etcd cluster {{ $labels.group }} are saved. If the cluster is lost now, all writes since the
            last snapshot are lost.
          runbook_url: docs/operate/runbooks.md#backups-fail

      - alert: EtcdChangesNotBackedUp
        expr: max by (group) (last_over_time(etcd_aws_condition{kind=~"recording_behind|recording_gap"}[90s])) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: >-
            The backup can lack the latest changes of the etcd cluster {{ $labels.group }}: their recording is behind, fails,
            or has a gap.
          runbook_url: docs/operate/runbooks.md#changes-are-not-backed-up

      - alert: EtcdRestoreDrillFailed
        expr: max by (group) (last_over_time(etcd_aws_condition{kind="drill_failed"}[90s])) == 1
        labels: { severity: warning }
        annotations:
          summary: >-
            A snapshot of the etcd cluster {{ $labels.group }} could not be restored in a drill. You may have no backup that
            works.
          runbook_url: docs/operate/runbooks.md#backups-fail

      - alert: EtcdCertificateExpires
        expr: last_over_time(etcd_aws_certificate_expiry_timestamp_seconds[90s]) - time() < 21 * 86400
        labels: { severity: warning }
        annotations:
          summary: >-
            {{ $labels.file }} on {{ $labels.instance }} expires in {{ $value | humanizeDuration }}. After that, nodes and
            clients cannot connect.
          runbook_url: docs/connect/tls.md#rotate-certificates

      - alert: EtcdDatabaseNearlyFull
        expr: last_over_time(etcd_mvcc_db_total_size_in_bytes[90s]) / etcd_server_quota_backend_bytes > 0.8
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: >-
            etcd's database on {{ $labels.instance }} has reached {{ $value | humanizePercentage }} of its quota. At 100% etcd
            refuses all writes. etcd-aws usage shows what fills it.
          runbook_url: docs/operate/runbooks.md#the-database-is-nearly-full

      - alert: EtcdDiskSlow
        # Members send heartbeats every 100 ms.
        expr: >-
          histogram_quantile(0.99, sum by (group, instance, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m]))) > 0.1
          and on (group, instance) last_over_time(etcd_disk_wal_fsync_duration_seconds_bucket[90s])
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: >-
            The disk of {{ $labels.instance }} is too slow for etcd: one write in 100 takes {{ $value | humanizeDuration }} or
            longer. The cluster may keep losing its leader.
          runbook_url: docs/operate/runbooks.md#the-disk-is-slow
