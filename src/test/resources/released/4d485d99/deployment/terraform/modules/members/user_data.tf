locals {
  shared_options = concat(
    [["--group", var.name], ["--etcd", var.etcd.url], ["--etcd-sha256", var.etcd.sha256], ["--ec2-clock"]],
    [["--tls-client", "secretsmanager:${aws_secretsmanager_secret.client.arn}"]],
    var.session_manager ? [["--session-manager"]] : [],
  )

  member_options = concat(
    [
      ["--cluster-token", var.name],
      ["--data-device", "auto"],
      ["--tls-authority", "secretsmanager:${aws_secretsmanager_secret.authority.arn}"],
      ["--metrics"],
      ["--set", "METADATA_USERS=${join(",", concat(["root", "etcd"], var.metadata_users))}"],
      ["--audit-log", aws_cloudwatch_log_group.audit.name],
      ["--set", "AUDIT_LOG_COPY=${module.backup.log_group}"],
      ["--set", "ETCD_AWS_SNAPSHOT_LOCATION=s3://${module.backup.bucket}"],
      ["--etcd-set", "ETCD_QUOTA_BACKEND_BYTES=${var.database_quota_gib * pow(2, 30)}"],
      ["--etcd-set", "ETCD_WATCH_PROGRESS_NOTIFY_INTERVAL=5s"],
    ],
    var.restore_from != null ? [["--set", "ETCD_AWS_BOOTSTRAP_RESTORE_FROM=${var.restore_from}"]] : [],
    var.restore_from != null && var.restore_accept_data_loss ? [["--set", "ETCD_AWS_BOOTSTRAP_ACCEPT_DATA_LOSS=true"]] : [],
    var.automatic_recovery ? [["--set", "ETCD_AWS_RECOVERY_AUTOMATIC=on"]] : [],
    var.monitoring != null ? [["--etcd-set", "ETCD_LISTEN_METRICS_URLS=http://0.0.0.0:2381"]] : [],
    var.monitoring != null ? [["--set", "ETCD_AWS_MANAGEMENT_METRICS_ADDRESS=0.0.0.0:2382"]] : [],
    # setup splits the value of --settings into words, as a shell does.
    [for name, value in var.settings : ["--settings", "${name}='${replace(value, "'", "'\\''")}'"]],
  )

  roles = {
    member = { options = local.member_options, log_groups = [aws_cloudwatch_log_group.audit.name, module.backup.log_group] }
    proxy  = { options = [], log_groups = [] }
  }

  user_data = {
    for role, own in local.roles : role => templatefile("${path.module}/user-data.sh.tftpl", {
      role       = role
      region     = local.region
      dns_suffix = data.aws_partition.current.dns_suffix
      group_name = var.name
      bundle     = var.bundle
      log_groups = own.log_groups
      script     = var.boot_script == null ? "" : base64encode(var.boot_script)
      waits      = role == "member"
      # Each value is in single quotes, so that the shell expands nothing in it.
      options = [
        for option in concat(local.shared_options, own.options) :
        join(" ", concat([option[0]], [for value in slice(option, 1, length(option)) : "'${replace(value, "'", "'\\''")}'"]))
      ]
    })
  }
}
