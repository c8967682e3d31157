locals {
  # By metric. An alarm fires if `datapoints` of the last `periods` breach its threshold. Some ignore missing metrics, because the
  # alarm for Ready covers that.
  alarms = {
    Ready = {
      name        = "NotReadyAlarm"
      description = "etcd on a node is not a healthy voter, or a node sends no metrics. On each node, run \"systemctl status etcd-aws etcd\" and \"curl 127.0.0.1:2378/status\"."
      comparison  = "LessThanThreshold", threshold = 1
      seconds     = 60, periods = 5, datapoints = 4, missing = "breaching"
      # A node whose periodic mode is dead or hangs sends nothing, so the reports are counted. A comparison takes a missing value as 0.
      expression = "IF(reports < nodes, 0, ready)"
      inputs     = { ready = ["Ready", "Minimum"], reports = ["Ready", "SampleCount"], nodes = ["Nodes", "Maximum"] }
    }
    HasLeader = {
      name        = "NoLeaderAlarm"
      description = "No node reports a leader. Unless etcd-aws has stopped on all nodes, the cluster has no quorum and accepts no writes. Do not terminate instances. Bring back the members that have data."
      statistic   = "Maximum", comparison = "LessThanThreshold", threshold = 1
      seconds     = 60, periods = 2, datapoints = 2, missing = "breaching"
    }
    Converged = {
      name        = "NotConvergedAlarm"
      description = "The members have not matched the group's instances for 8 of the last 10 minutes. A dead member cannot be removed, or a node cannot join. To see why, run \"curl 127.0.0.1:2378/status\" on a node."
      statistic   = "Minimum", comparison = "LessThanThreshold", threshold = 1
      seconds     = 60, periods = 10, datapoints = 8, missing = "breaching"
    }
    CertificateDays = {
      name        = "CertificateAlarm"
      description = "A certificate or the certificate authority expires within 21 days. After that, nodes and clients cannot connect. On the node, run \"journalctl -u etcd-aws-certificates\". See \"Rotate certificates\" in docs/connect/tls.md."
      statistic   = "Minimum", comparison = "LessThanThreshold", threshold = 21
      seconds     = 300, periods = 1, datapoints = 1, missing = "notBreaching"
    }
    DatabaseUsed = {
      name        = "DatabaseAlarm"
      description = "etcd's database has used 85 % of its quota (database_quota_gib). When it is full, the cluster refuses all writes. Run etcd-aws usage, or see \"The database is nearly full\" in docs/operate/runbooks.md."
      statistic   = "Maximum", comparison = "GreaterThanThreshold", threshold = 85
      seconds     = 300, periods = 2, datapoints = 2, missing = "notBreaching"
    }
    DataVolumeUsed = {
      name        = "DataVolumeAlarm"
      description = "A data volume is 80 % full. When it is full, etcd stops. See \"The data volume is nearly full\" in docs/operate/runbooks.md."
      statistic   = "Maximum", comparison = "GreaterThanThreshold", threshold = 80
      seconds     = 300, periods = 2, datapoints = 2, missing = "notBreaching"
    }
    BackedUp = {
      name        = "BackupAlarm"
      description = "Snapshots or recorded changes are missing, or restore drills fail or cannot run. If the nodes are lost now, you may be unable to restore the data. On a node, run \"etcd-aws doctor\"."
      statistic   = "Minimum", comparison = "LessThanThreshold", threshold = 1
      seconds     = 300, periods = 3, datapoints = 3, missing = "notBreaching"
    }
    DataDiffers = {
      name        = "DataDiffersAlarm"
      description = "The members have had different data. See \"The data of a member differs\" in docs/operate/runbooks.md."
      statistic   = "Maximum", comparison = "GreaterThanThreshold", threshold = 0
      seconds     = 60, periods = 15, datapoints = 1, missing = "notBreaching"
    }
    Recovered = {
      name        = "RecoveryAlarm"
      description = "The cluster was lost, and has restored itself. \"etcd-aws status\" says which writes may be lost."
      statistic   = "Maximum", comparison = "GreaterThanThreshold", threshold = 0
      seconds     = 60, periods = 1, datapoints = 1, missing = "notBreaching"
    }
  }

  alarm_topics = concat(compact([var.alarm_topic_arn]), aws_sns_topic.email[*].arn)
}

# Otherwise the minutes before the cluster has formed would raise the new alarms. Provider 6.46 cannot set CloudWatch's warm-up period.
resource "terraform_data" "warm_up" {
  depends_on = [aws_autoscaling_group.members]

  provisioner "local-exec" {
    command    = "sleep 300"
    on_failure = continue # Windows has no such command
  }
}

resource "aws_cloudwatch_metric_alarm" "members" {
  for_each   = local.alarms
  depends_on = [terraform_data.warm_up]

  alarm_name          = "${var.name}-${each.value.name}"
  alarm_description   = each.value.description
  namespace           = can(each.value.expression) ? null : "etcd-aws"
  metric_name         = can(each.value.expression) ? null : each.key
  dimensions          = can(each.value.expression) ? null : { Group = aws_autoscaling_group.members.name }
  period              = can(each.value.expression) ? null : each.value.seconds
  statistic           = try(each.value.statistic, null)
  comparison_operator = each.value.comparison
  threshold           = each.value.threshold
  evaluation_periods  = each.value.periods
  datapoints_to_alarm = each.value.datapoints
  treat_missing_data  = each.value.missing
  alarm_actions       = local.alarm_topics
  ok_actions          = local.alarm_topics
  tags                = local.tags

  dynamic "metric_query" {
    for_each = try([each.value.expression], [])
    content {
      id          = "all_ready"
      expression  = metric_query.value
      return_data = true
    }
  }

  dynamic "metric_query" {
    for_each = try(each.value.inputs, {})
    content {
      id = metric_query.key
      metric {
        namespace   = "etcd-aws"
        metric_name = metric_query.value[0]
        stat        = metric_query.value[1]
        period      = each.value.seconds
        dimensions  = { Group = aws_autoscaling_group.members.name }
      }
    }
  }
}

# Not encrypted, because CloudWatch cannot publish to a topic with AWS's own key.
resource "aws_sns_topic" "email" {
  count = coalesce(var.alarm_email, "none") == "none" ? 0 : 1

  name = "${var.name}-alarms"
  tags = local.tags
}

resource "aws_sns_topic_subscription" "email" {
  count = length(aws_sns_topic.email)

  topic_arn = aws_sns_topic.email[0].arn
  protocol  = "email"
  endpoint  = var.alarm_email
}
