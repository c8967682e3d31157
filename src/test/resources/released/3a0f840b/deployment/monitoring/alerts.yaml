# Prometheus alert rules for etcd-aws and etcd. docs/alerts.md says how to install them.
# All metrics have the labels group, the auto scaling group, and instance, the instance id.
groups:
  - name: etcd-aws
    rules:
      - alert: EtcdNoQuorum
        # If etcd does not run, it has no metrics. Then etcd-aws says that no node is ready.
        expr: max by (group) (etcd_server_has_leader or etcd_aws_ready) == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: >-
            The etcd cluster {{ $labels.group }} has no quorum: clients cannot read or write. Do not terminate any instance.
            Bring back the members that have data.
          runbook_url: docs/runbooks.md#quorum-lost

      - alert: EtcdNoMetrics
        # If you have several groups, add one such alert for each: absent(etcd_aws_ready{group="..."}).
        expr: absent(etcd_aws_ready)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: No etcd node sends metrics. Check whether the instances still exist.
          runbook_url: docs/alerts.md#no-node-sends-metrics

      - alert: EtcdNodeNotReady
        expr: min by (group, instance) (etcd_aws_ready or up{job="etcd-aws"}) == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: >-
            Node {{ $labels.instance }} of the etcd cluster {{ $labels.group }} is not a healthy member, or etcd-aws does not run
            there. Until this is fixed, the cluster tolerates fewer failures.
          runbook_url: docs/runbooks.md#a-node-does-not-join

      - alert: EtcdNotConverged
        expr: max by (group) (etcd_aws_since_converged_seconds) > 600
        labels: { severity: warning }
        annotations:
          summary: >-
            The members of the etcd cluster {{ $labels.group }} have not matched its instances for 10 minutes. A node cannot
            join, or a dead member cannot be removed.
          runbook_url: docs/runbooks.md#a-node-does-not-join

      - alert: EtcdAwsRoundsFail
        expr: >-
          sum by (group, instance) (rate(etcd_aws_rounds_total{result="failed"}[10m]))
          > 0.5 * sum by (group, instance) (rate(etcd_aws_rounds_total[10m]))
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: >-
            Most rounds of etcd-aws on {{ $labels.instance }} fail, so this node cannot replace dead members. etcd itself is not
            affected.
          runbook_url: docs/alerts.md#rounds-fail

      - alert: EtcdNeedsAttention
        expr: max by (group, kind) (etcd_aws_condition{kind!~"paused|backups_failing|drill_failed|data_differs|recording_behind|recording_gap"}) == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: >-
            The etcd cluster {{ $labels.group }} needs attention ({{ $labels.kind }}). The log of etcd-aws says what to do.
          runbook_url: docs/alerts.md#conditions

      - alert: EtcdDataDiffers
        # Without delay: the condition needs three comparisons, and a rebuild may end it within a minute.
        expr: max by (group) (max_over_time(etcd_aws_condition{kind="data_differs"}[15m])) == 1
        labels: { severity: critical }
        annotations:
          summary: >-
            The members of the etcd cluster {{ $labels.group }} have had different data, so clients may have read wrong values.
            Run etcd-aws doctor to see whether that is over.
          runbook_url: docs/runbooks.md#the-data-of-a-member-differs

      - alert: EtcdRecoveredAutomatically
        expr: time() - max by (group) (etcd_aws_last_automatic_recovery_timestamp_seconds) < 3 * 3600
        labels: { severity: critical }
        annotations:
          summary: >-
            The etcd cluster {{ $labels.group }} was lost, and has restored itself. Old locks and leader keys have returned.
            etcd-aws status says which writes may be lost.
          runbook_url: docs/recovery.md#after-a-recovery

      - alert: EtcdSnapshotTooOld
        # The condition adapts to the configured interval. The age also counts if nobody updates the condition any more:
        # raise it if snapshot.interval is a day or longer.
        expr: >-
          max by (group) (etcd_aws_condition{kind="backups_failing"}) == 1
          or time() - max by (group) (etcd_aws_last_snapshot_timestamp_seconds) > 86400
        labels: { severity: warning }
        annotations:
          summary: >-
            No new snapshots of the etcd cluster {{ $labels.group }} are saved. If the cluster is lost now, all writes since the
            last snapshot are lost.
          runbook_url: docs/alerts.md#backups-fail

      - alert: EtcdChangesNotBackedUp
        expr: max by (group) (etcd_aws_condition{kind=~"recording_behind|recording_gap"}) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: >-
            The latest changes of the etcd cluster {{ $labels.group }} may not be restorable: their recording is behind, fails,
            or has a gap.
          runbook_url: docs/alerts.md#changes-are-not-backed-up

      - alert: EtcdRestoreDrillFailed
        expr: max by (group) (etcd_aws_condition{kind="drill_failed"}) == 1
        labels: { severity: warning }
        annotations:
          summary: >-
            A snapshot of the etcd cluster {{ $labels.group }} could not be restored in a drill. You may have no backup that
            works.
          runbook_url: docs/alerts.md#backups-fail

      - alert: EtcdCertificateExpires
        expr: etcd_aws_certificate_expiry_timestamp_seconds - time() < 21 * 86400
        labels: { severity: warning }
        annotations:
          summary: >-
            {{ $labels.file }} on {{ $labels.instance }} expires in {{ $value | humanizeDuration }}. After that, nodes and
            clients cannot connect.
          runbook_url: docs/runbooks.md#rotate-certificates

      - alert: EtcdDatabaseNearlyFull
        expr: etcd_mvcc_db_total_size_in_bytes / etcd_server_quota_backend_bytes > 0.8
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: >-
            etcd's database on {{ $labels.instance }} has reached {{ $value | humanizePercentage }} of its quota. At 100% etcd
            refuses all writes. etcd-aws usage shows what fills it.
          runbook_url: docs/alerts.md#the-database-is-nearly-full

      - alert: EtcdDiskSlow
        # Members send heartbeats every 100 ms.
        expr: >-
          histogram_quantile(0.99, sum by (group, instance, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: >-
            The disk of {{ $labels.instance }} is too slow for etcd: one write in 100 takes {{ $value | humanizeDuration }} or
            longer. The cluster may keep losing its leader.
          runbook_url: docs/alerts.md#the-disk-is-slow
