locals {
  aws_architecture = var.architecture == "amd64" ? "x86_64" : "arm64"
  instance_type    = coalesce(var.instance_type, var.architecture == "amd64" ? "t3.medium" : "t4g.medium")
  # Up to the default quota, a trial may use an instance that is too small for a full database.
  least_memory_gib = 2 + (var.database_quota_gib > 2 ? var.database_quota_gib : 0)
  launch_seconds   = var.restore_from == null ? 1200 : 3600
}

data "aws_ec2_instance_type" "members" {
  instance_type = local.instance_type
}

data "aws_ssm_parameter" "newest_image" {
  name = "/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-${local.aws_architecture}"
}

# Keeps the image that was the newest at first, because another image replaces all nodes.
resource "terraform_data" "image" {
  input            = coalesce(var.image_id, data.aws_ssm_parameter.newest_image.insecure_value)
  triggers_replace = [var.architecture, var.image_id]

  lifecycle {
    ignore_changes = [input]
  }
}

resource "aws_launch_template" "members" {
  name_prefix   = "${var.name}-"
  image_id      = terraform_data.image.output
  instance_type = local.instance_type
  user_data     = base64encode(local.user_data.member)
  tags          = local.named_tags

  iam_instance_profile {
    arn = aws_iam_instance_profile.node.arn
  }

  metadata_options {
    http_endpoint               = "enabled"
    http_tokens                 = "required"
    http_put_response_hop_limit = 1 # blocks containers that have their own network
  }

  network_interfaces {
    device_index                = 0
    associate_public_ip_address = false
    delete_on_termination       = true
    security_groups             = concat([aws_security_group.members.id], var.extra_security_group_ids)
  }

  block_device_mappings {
    device_name = "/dev/xvda"
    ebs {
      encrypted             = true
      kms_key_id            = var.kms_key_arns.volumes
      volume_type           = "gp3"
      volume_size           = max(10, 2 * var.database_quota_gib + 4) # a restore drill has two copies of the database
      delete_on_termination = true
    }
  }

  block_device_mappings {
    device_name = "/dev/xvdf"
    ebs {
      encrypted             = true
      kms_key_id            = var.kms_key_arns.volumes
      volume_type           = "gp3"
      volume_size           = var.data_volume.size_gib
      iops                  = var.data_volume.iops
      delete_on_termination = !var.data_volume.keep
    }
  }

  dynamic "tag_specifications" {
    for_each = ["instance", "volume", "network-interface"]
    content {
      resource_type = tag_specifications.value
      tags          = local.group_tags
    }
  }

  lifecycle {
    precondition {
      condition     = contains(data.aws_ec2_instance_type.members.supported_architectures, local.aws_architecture)
      error_message = "The instance type ${local.instance_type} does not have the architecture ${var.architecture}."
    }
    precondition {
      condition     = data.aws_ec2_instance_type.members.memory_size >= 1024 * local.least_memory_gib
      error_message = "The instance type ${local.instance_type} is too small. With this database_quota_gib, a member needs ${local.least_memory_gib} GiB of memory."
    }
    precondition {
      condition     = length(base64encode(local.user_data.member)) / 4 * 3 <= 16384
      error_message = "The user data is larger than the 16 KB that EC2 allows. Shorten boot_script or settings."
    }
  }
}

resource "aws_autoscaling_group" "members" {
  name                 = var.name
  min_size             = var.cluster_size
  desired_capacity     = var.cluster_size
  max_size             = var.cluster_size + 1 # one more while a node is replaced
  vpc_zone_identifier  = var.subnet_ids
  termination_policies = ["OldestLaunchTemplate", "OldestInstance"]

  # Never use ELB: without quorum every node fails that check, and the group would terminate all nodes with their data.
  health_check_type         = "EC2"
  health_check_grace_period = 300

  # The launch hook keeps an instance out of service until it votes, so apply waits for a cluster that serves.
  wait_for_capacity_timeout = "${local.launch_seconds}s"
  # The group repeats a failed launch. In a new account, the first one fails until the role of Auto Scaling is ready.
  ignore_failed_scaling_activities = true

  launch_template {
    id      = aws_launch_template.members.id
    version = aws_launch_template.members.latest_version
  }

  # As resources of their own, the hooks would be created after the first launch, and deleted before the last snapshot.
  initial_lifecycle_hook {
    name                 = "etcd-aws-launch"
    lifecycle_transition = "autoscaling:EC2_INSTANCE_LAUNCHING"
    heartbeat_timeout    = local.launch_seconds
    default_result       = "ABANDON"
  }

  initial_lifecycle_hook {
    name                 = "etcd-aws-terminate"
    lifecycle_transition = "autoscaling:EC2_INSTANCE_TERMINATING"
    heartbeat_timeout    = 300
    default_result       = "CONTINUE"
  }

  # A new node joins before an old one leaves. For up to seven members, 110 % is one more instance.
  instance_refresh {
    strategy = "Rolling"
    preferences {
      min_healthy_percentage = 100
      max_healthy_percentage = 110
      skip_matching          = true
    }
  }

  # Only for the creation. aws_autoscaling_group_tag.members makes later changes.
  dynamic "tag" {
    for_each = local.group_tags
    content {
      key                 = tag.key
      value               = tag.value
      propagate_at_launch = false
    }
  }

  timeouts {
    delete = "1h" # the members first save their last snapshot
  }

  # Terminating nodes still need these, so Terraform must delete the group first.
  depends_on = [
    aws_iam_role_policy.node,
    aws_iam_role_policy_attachment.extra,
    aws_vpc_security_group_egress_rule.aws,
    aws_vpc_security_group_egress_rule.etcd,
    aws_vpc_security_group_ingress_rule.etcd,
    module.backup,
  ]

  lifecycle {
    ignore_changes = [
      tag,                    # the provider would delete the tags with which etcd-aws prevents a second cluster
      initial_lifecycle_hook, # a change would replace the group
      suspended_processes,    # operators suspend processes during a repair
    ]
  }
}

resource "aws_autoscaling_group_tag" "members" {
  for_each = local.group_tags

  autoscaling_group_name = aws_autoscaling_group.members.name

  tag {
    key                 = each.key
    value               = each.value
    propagate_at_launch = false
  }
}
