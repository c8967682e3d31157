# promtool test rules monitoring/alerts.test.yaml
# Each test breaks one thing, and expects one alert. "1x30" is 1 at the start and after each of 30 minutes.
# A series that just ends is that of a machine that has died with its agent.
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - name: just within all limits
    interval: 1m
    input_series:
      - &ready { series: 'etcd_aws_ready{job="etcd-aws", group="etcd", instance="i-1"}', values: 1x1500 }
      - { series: 'up{job="etcd-aws", group="etcd", instance="i-1"}', values: 1x30 }
      - { series: 'etcd_server_has_leader{job="etcd", group="etcd", instance="i-1"}', values: 1x30 }
      - { series: 'etcd_server_has_leader{job="etcd", group="etcd", instance="i-2"}', values: 0x30 }
      - { series: 'etcd_aws_since_converged_seconds{group="etcd", instance="i-1"}', values: 600x30 }
      - { series: 'etcd_aws_rounds_total{group="etcd", instance="i-1", result="converged"}', values: 0+1x30 }
      - { series: 'etcd_aws_rounds_total{group="etcd", instance="i-1", result="failed"}', values: 0+1x30 }
      - { series: 'etcd_aws_condition{group="etcd", instance="i-1", kind="few_zones"}', values: 0x30 }
      - { series: 'etcd_aws_condition{group="etcd", instance="i-1", kind="backups_failing"}', values: 0x30 }
      - { series: 'etcd_aws_condition{group="etcd", instance="i-1", kind="drill_failed"}', values: 0x30 }
      - { series: 'etcd_aws_last_snapshot_timestamp_seconds{group="etcd", instance="i-1"}', values: 0x30 }
      - { series: 'etcd_aws_certificate_expiry_timestamp_seconds{group="etcd", instance="i-1", file="node.pem"}', values: 1816200x30 }
      - { series: 'etcd_mvcc_db_total_size_in_bytes{group="etcd", instance="i-1"}', values: 800x30 }
      - { series: 'etcd_server_quota_backend_bytes{group="etcd", instance="i-1"}', values: 1000x30 }
      - { series: 'etcd_disk_wal_fsync_duration_seconds_bucket{group="etcd", instance="i-1", le="0.064"}', values: 0+100x30 }
      - { series: 'etcd_disk_wal_fsync_duration_seconds_bucket{group="etcd", instance="i-1", le="+Inf"}', values: 0+100x30 }
    promql_expr_test:
      - { expr: &firing 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: [] }

  - name: no member sees a leader
    interval: 1m
    input_series:
      - { series: 'etcd_aws_ready{job="etcd-aws", group="etcd", instance="i-1"}', values: 1 0x30 }
      - { series: 'etcd_server_has_leader{job="etcd", group="etcd", instance="i-1"}', values: 1 0x30 }
    promql_expr_test:
      - { expr: *firing, eval_time: 3m, exp_samples: [{ labels: '{alertname="EtcdNoQuorum"}', value: 1 }] }

  - name: etcd runs on no node
    interval: 1m
    input_series:
      - { series: 'etcd_aws_ready{job="etcd-aws", group="etcd", instance="i-1"}', values: 1 0x30 }
    promql_expr_test:
      - { expr: *firing, eval_time: 3m, exp_samples: [{ labels: '{alertname="EtcdNoQuorum"}', value: 1 }] }

  - name: all instances are gone
    interval: 1m
    promql_expr_test:
      - { expr: *firing, eval_time: 10m, exp_samples: [{ labels: '{alertname="EtcdNoMetrics"}', value: 1 }] }

  - name: etcd on one node is not healthy, and etcd-aws on another does not run
    interval: 1m
    input_series:
      - *ready
      - { series: 'etcd_aws_ready{job="etcd-aws", group="etcd", instance="i-2"}', values: 0x30 }
      - { series: 'up{job="etcd-aws", group="etcd", instance="i-3"}', values: 0x30 }
    promql_expr_test:
      - { expr: *firing, eval_time: 10m, exp_samples: [{ labels: '{alertname="EtcdNodeNotReady"}', value: 2 }] }

  - name: a node cannot join
    interval: 1m
    input_series:
      - *ready
      - { series: 'etcd_aws_since_converged_seconds{group="etcd", instance="i-1"}', values: 0+60x30 }
    promql_expr_test:
      - { expr: *firing, eval_time: 11m, exp_samples: [{ labels: '{alertname="EtcdNotConverged"}', value: 1 }] }

  - name: AWS denies a call
    interval: 1m
    input_series:
      - *ready
      - { series: 'etcd_aws_rounds_total{group="etcd", instance="i-1", result="converged"}', values: 10x30 }
      - { series: 'etcd_aws_rounds_total{group="etcd", instance="i-1", result="failed"}', values: 0+1x30 }
    promql_expr_test:
      - { expr: *firing, eval_time: 20m, exp_samples: [{ labels: '{alertname="EtcdAwsRoundsFail"}', value: 1 }] }

  - name: all instances are in one zone
    interval: 1m
    input_series:
      - *ready
      - { series: 'etcd_aws_condition{group="etcd", instance="i-1", kind="few_zones"}', values: 1x30 }
    promql_expr_test:
      - { expr: *firing, eval_time: 20m, exp_samples: [{ labels: '{alertname="EtcdNeedsAttention"}', value: 1 }] }

  - name: snapshots cannot be saved
    interval: 1m
    input_series:
      - *ready
      - { series: 'etcd_aws_condition{group="etcd", instance="i-1", kind="backups_failing"}', values: 1x30 }
    promql_expr_test:
      - { expr: *firing, eval_time: 20m, exp_samples: [{ labels: '{alertname="EtcdSnapshotTooOld"}', value: 1 }] }

  - name: the last snapshot is a day old, and nothing reports a problem
    interval: 1m
    input_series:
      - *ready
      - { series: 'etcd_aws_last_snapshot_timestamp_seconds{group="etcd", instance="i-1"}', values: 0x1500 }
    promql_expr_test:
      - { expr: *firing, eval_time: 1441m, exp_samples: [{ labels: '{alertname="EtcdSnapshotTooOld"}', value: 1 }] }

  - name: the recording of the changes is behind on one node, and then has a gap on another
    interval: 1m
    input_series:
      - *ready
      - { series: 'etcd_aws_condition{group="etcd", instance="i-1", kind="recording_behind"}', values: 1x20 0x10 }
      - { series: 'etcd_aws_condition{group="etcd", instance="i-2", kind="recording_gap"}', values: 0x20 1x10 }
    promql_expr_test:
      - { expr: *firing, eval_time: 4m, exp_samples: [] }
      - { expr: *firing, eval_time: 20m, exp_samples: [{ labels: '{alertname="EtcdChangesNotBackedUp"}', value: 1 }] }
      - { expr: *firing, eval_time: 25m, exp_samples: [{ labels: '{alertname="EtcdChangesNotBackedUp"}', value: 1 }] }

  - name: a snapshot cannot be restored
    interval: 1m
    input_series:
      - *ready
      - { series: 'etcd_aws_condition{group="etcd", instance="i-1", kind="drill_failed"}', values: 1x30 }
    promql_expr_test:
      - { expr: *firing, eval_time: 20m, exp_samples: [{ labels: '{alertname="EtcdRestoreDrillFailed"}', value: 1 }] }

  - name: the data of a member differed until it was rebuilt
    interval: 1m
    input_series:
      - *ready
      - { series: 'etcd_aws_condition{group="etcd", instance="i-1", kind="data_differs"}', values: 0x9 1 0x30 }
    promql_expr_test:
      - { expr: *firing, eval_time: 20m, exp_samples: [{ labels: '{alertname="EtcdDataDiffers"}', value: 1 }] }
      - { expr: *firing, eval_time: 30m, exp_samples: [] }

  - name: the cluster restored itself in the tenth minute
    interval: 1m
    input_series:
      - *ready
      - { series: 'etcd_aws_last_automatic_recovery_timestamp_seconds{group="etcd", instance="i-1"}', values: _x11 600x200 }
    promql_expr_test:
      - { expr: *firing, eval_time: 9m, exp_samples: [] }
      - { expr: *firing, eval_time: 189m, exp_samples: [{ labels: '{alertname="EtcdRecoveredAutomatically"}', value: 1 }] }
      - { expr: *firing, eval_time: 191m, exp_samples: [] }

  - name: a certificate expires in 20 days
    interval: 1m
    input_series:
      - *ready
      - { series: 'etcd_aws_certificate_expiry_timestamp_seconds{group="etcd", instance="i-1", file="node.pem"}', values: 1728000x30 }
    promql_expr_test:
      - { expr: *firing, eval_time: 1m, exp_samples: [{ labels: '{alertname="EtcdCertificateExpires"}', value: 1 }] }

  - name: the database has reached 81% of its quota
    interval: 1m
    input_series:
      - *ready
      - { series: 'etcd_mvcc_db_total_size_in_bytes{group="etcd", instance="i-1"}', values: 810x30 }
      - { series: 'etcd_server_quota_backend_bytes{group="etcd", instance="i-1"}', values: 1000x30 }
    promql_expr_test:
      - { expr: *firing, eval_time: 10m, exp_samples: [{ labels: '{alertname="EtcdDatabaseNearlyFull"}', value: 1 }] }

  - name: two writes in 100 take longer than 128 ms
    interval: 1m
    input_series:
      - *ready
      - { series: 'etcd_disk_wal_fsync_duration_seconds_bucket{group="etcd", instance="i-1", le="0.128"}', values: 0+98x30 }
      - { series: 'etcd_disk_wal_fsync_duration_seconds_bucket{group="etcd", instance="i-1", le="0.256"}', values: 0+100x30 }
      - { series: 'etcd_disk_wal_fsync_duration_seconds_bucket{group="etcd", instance="i-1", le="+Inf"}', values: 0+100x30 }
    promql_expr_test:
      - { expr: *firing, eval_time: 20m, exp_samples: [{ labels: '{alertname="EtcdDiskSlow"}', value: 1 }] }

  - name: two of three machines die in the tenth minute
    interval: 1m
    input_series:
      - { series: 'etcd_aws_ready{job="etcd-aws", group="etcd", instance="i-1"}', values: 1x10 0x20 }
      - { series: 'etcd_server_has_leader{job="etcd", group="etcd", instance="i-1"}', values: 1x10 0x20 }
      - { series: 'etcd_aws_ready{job="etcd-aws", group="etcd", instance="i-2"}', values: 1x10 }
      - { series: 'etcd_server_has_leader{job="etcd", group="etcd", instance="i-2"}', values: 1x10 }
      - { series: 'etcd_aws_ready{job="etcd-aws", group="etcd", instance="i-3"}', values: 1x10 }
      - { series: 'etcd_server_has_leader{job="etcd", group="etcd", instance="i-3"}', values: 1x10 }
    promql_expr_test:
      - { expr: *firing, eval_time: 11m, exp_samples: [] }
      - { expr: *firing, eval_time: 13m, exp_samples: [{ labels: '{alertname="EtcdNoQuorum"}', value: 1 }] }

  - name: all machines die in the tenth minute
    interval: 1m
    input_series:
      - { series: 'etcd_aws_ready{job="etcd-aws", group="etcd", instance="i-1"}', values: 1x10 }
    promql_expr_test:
      - { expr: *firing, eval_time: 16m, exp_samples: [] }
      - { expr: *firing, eval_time: 17m, exp_samples: [{ labels: '{alertname="EtcdNoMetrics"}', value: 1 }] }

  - name: all machines of one cluster die in the tenth minute, and another cluster keeps running
    interval: 1m
    input_series:
      - *ready
      - { series: 'etcd_aws_ready{job="etcd-aws", group="other", instance="i-2"}', values: 1x10 }
      - { series: 'etcd_aws_ready{job="etcd-aws", group="other", instance="i-3"}', values: 1x10 }
    promql_expr_test:
      - { expr: *firing, eval_time: 16m, exp_samples: [] }
      - { expr: 'count by (alertname, group) (ALERTS{alertstate="firing"})', eval_time: 17m, exp_samples: [{ labels: '{alertname="EtcdNoMetrics", group="other"}', value: 1 }] }

  - name: one node is isolated, and the others keep their quorum
    interval: 1m
    input_series:
      - *ready
      - { series: 'etcd_aws_ready{job="etcd-aws", group="etcd", instance="i-2"}', values: 1x10 0x20 }
      - { series: 'etcd_server_has_leader{job="etcd", group="etcd", instance="i-2"}', values: 1x10 0x20 }
    promql_expr_test:
      - { expr: *firing, eval_time: 15m, exp_samples: [] }
      - { expr: *firing, eval_time: 20m, exp_samples: [{ labels: '{alertname="EtcdNodeNotReady"}', value: 1 }] }

  - name: one machine dies, its member is removed in the 13th minute, and a successor votes in the 21st
    interval: 1m
    input_series:
      - *ready
      - { series: 'etcd_aws_desired_instances{job="etcd-aws", group="etcd", instance="i-1"}', values: 3x30 }
      - { series: 'etcd_aws_members{job="etcd-aws", group="etcd", instance="i-1", role="voter", state="healthy"}', values: 3x10 2x9 3x9 }
      - { series: 'etcd_aws_members{job="etcd-aws", group="etcd", instance="i-1", role="voter", state="unhealthy"}', values: 0x10 1x1 0x17 }
      - { series: 'etcd_aws_ready{job="etcd-aws", group="etcd", instance="i-2"}', values: 1x10 }
      - { series: 'etcd_aws_desired_instances{job="etcd-aws", group="etcd", instance="i-2"}', values: 3x10 }
      - { series: 'etcd_aws_members{job="etcd-aws", group="etcd", instance="i-2", role="voter", state="healthy"}', values: 3x10 }
    promql_expr_test:
      - { expr: *firing, eval_time: 15m, exp_samples: [] }
      - { expr: *firing, eval_time: 16m, exp_samples: [{ labels: '{alertname="EtcdMemberMissing"}', value: 1 }] }
      - { expr: *firing, eval_time: 21m, exp_samples: [] }

  - name: one of four voters hangs
    interval: 1m
    input_series:
      - *ready
      - { series: 'etcd_aws_desired_instances{job="etcd-aws", group="etcd", instance="i-1"}', values: 4x30 }
      - { series: 'etcd_aws_members{job="etcd-aws", group="etcd", instance="i-1", role="voter", state="healthy"}', values: 3x30 }
      - { series: 'etcd_aws_members{job="etcd-aws", group="etcd", instance="i-1", role="voter", state="unhealthy"}', values: 1x30 }
    promql_expr_test:
      - { expr: *firing, eval_time: 5m, exp_samples: [{ labels: '{alertname="EtcdMemberMissing"}', value: 1 }] }

  - name: a first boot takes four minutes
    interval: 1m
    input_series:
      - { series: 'etcd_aws_ready{job="etcd-aws", group="etcd", instance="i-1"}', values: 0x3 1x26 }
      - { series: 'etcd_server_has_leader{job="etcd", group="etcd", instance="i-1"}', values: _x2 0x1 1x26 }
      - { series: 'etcd_aws_since_converged_seconds{job="etcd-aws", group="etcd", instance="i-1"}', values: 0+60x4 0x25 }
      - { series: 'etcd_aws_rounds_total{job="etcd-aws", group="etcd", instance="i-1", result="waiting"}', values: 0+30x3 90x26 }
      - { series: 'etcd_aws_rounds_total{job="etcd-aws", group="etcd", instance="i-1", result="failed"}', values: 0x30 }
    promql_expr_test:
      - { expr: &everFired 'count by (alertname) (count_over_time(ALERTS{alertstate="firing"}[1h]))', eval_time: 30m, exp_samples: [] }

  - name: a new group never forms its cluster
    interval: 1m
    input_series:
      - { series: 'etcd_aws_ready{job="etcd-aws", group="etcd", instance="i-1"}', values: 0x30 }
    promql_expr_test:
      - { expr: *firing, eval_time: 4m, exp_samples: [] }
      - { expr: *firing, eval_time: 6m, exp_samples: [{ labels: '{alertname="EtcdNoQuorum"}', value: 1 }, { labels: '{alertname="EtcdNodeNotReady"}', value: 1 }] }

  - name: an update takes seven minutes for each node, and the old member waits for its successor
    interval: 1m
    input_series:
      - *ready
      - { series: 'etcd_aws_since_converged_seconds{job="etcd-aws", group="etcd", instance="i-1"}', values: 0x10 60+60x19 0x9 }
      - { series: 'etcd_aws_desired_instances{job="etcd-aws", group="etcd", instance="i-1"}', values: 3x10 4x19 3x9 }
      - { series: 'etcd_aws_members{job="etcd-aws", group="etcd", instance="i-1", role="voter", state="healthy"}', values: 3x17 4x12 3x9 }
      - { series: 'etcd_aws_ready{job="etcd-aws", group="etcd", instance="i-2"}', values: 1x17 0x6 }
      - { series: 'etcd_aws_decisions_total{job="etcd-aws", group="etcd", instance="i-2", rule="leave-cluster"}', values: 0x17 2+2x6 }
      - { series: 'etcd_aws_ready{job="etcd-aws", group="etcd", instance="i-4"}', values: _x16 0x1 1x22 }
      - { series: 'etcd_aws_ready{job="etcd-aws", group="etcd", instance="i-5"}', values: _x23 0x1 1x15 }
    promql_expr_test:
      - { expr: *everFired, eval_time: 40m, exp_samples: [] }

  - name: an update stalls after its first node
    interval: 1m
    input_series:
      - *ready
      - { series: 'etcd_aws_since_converged_seconds{job="etcd-aws", group="etcd", instance="i-1"}', values: 0x10 60+60x29 }
      - { series: 'etcd_aws_ready{job="etcd-aws", group="etcd", instance="i-4"}', values: _x16 0x1 1x22 }
    promql_expr_test:
      - { expr: *firing, eval_time: 27m, exp_samples: [] }
      - { expr: *firing, eval_time: 28m, exp_samples: [{ labels: '{alertname="EtcdNotConverged"}', value: 1 }] }

  - name: a machine with all kinds of problems is replaced before they last long enough
    interval: 1m
    input_series:
      - *ready
      - { series: 'etcd_aws_ready{job="etcd-aws", group="etcd", instance="i-2"}', values: 1x14 0x1 }
      - { series: 'up{job="etcd-aws", group="etcd", instance="i-2"}', values: 1x14 0x1 }
      - { series: 'etcd_aws_rounds_total{job="etcd-aws", group="etcd", instance="i-2", result="failed"}', values: 0x12 9+9x3 }
      - { series: 'etcd_aws_rounds_total{job="etcd-aws", group="etcd", instance="i-2", result="converged"}', values: 0+1x12 12x3 }
      - { series: 'etcd_aws_condition{job="etcd-aws", group="etcd", instance="i-2", kind="etcd_exits"}', values: 0x4 1x11 }
      - { series: 'etcd_aws_condition{job="etcd-aws", group="etcd", instance="i-2", kind="recording_behind"}', values: 0x14 1x1 }
      - { series: 'etcd_mvcc_db_total_size_in_bytes{job="etcd", group="etcd", instance="i-2"}', values: 100x14 900x1 }
      - { series: 'etcd_server_quota_backend_bytes{job="etcd", group="etcd", instance="i-2"}', values: 1000x16 }
      - { series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd", group="etcd", instance="i-2", le="0.064"}', values: 0+100x8 800x7 }
      - { series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd", group="etcd", instance="i-2", le="0.128"}', values: 0+100x8 800x7 }
      - { series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd", group="etcd", instance="i-2", le="+Inf"}', values: 0+100x16 }
    promql_expr_test:
      - { expr: *everFired, eval_time: 30m, exp_samples: [] }

  - name: the alerts of a machine end with it
    interval: 1m
    input_series:
      - *ready
      - { series: 'etcd_aws_since_converged_seconds{job="etcd-aws", group="etcd", instance="i-2"}', values: 601x15 }
      - { series: 'etcd_aws_ready{job="etcd-aws", group="etcd", instance="i-2"}', values: 1x15 }
      - { series: 'etcd_aws_condition{job="etcd-aws", group="etcd", instance="i-2", kind="drill_failed"}', values: 1x15 }
      - { series: 'etcd_aws_condition{job="etcd-aws", group="etcd", instance="i-2", kind="backups_failing"}', values: 1x15 }
      - { series: 'etcd_aws_certificate_expiry_timestamp_seconds{job="etcd-aws", group="etcd", instance="i-2", file="node.pem"}', values: 1000x15 }
    promql_expr_test:
      - { expr: *firing, eval_time: 15m, exp_samples: [{ labels: '{alertname="EtcdNotConverged"}', value: 1 }, { labels: '{alertname="EtcdRestoreDrillFailed"}', value: 1 }, { labels: '{alertname="EtcdSnapshotTooOld"}', value: 1 }, { labels: '{alertname="EtcdCertificateExpires"}', value: 1 }] }
      - { expr: *firing, eval_time: 17m, exp_samples: [] }
