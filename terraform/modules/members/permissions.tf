locals {
  group_arn      = "arn:${local.partition}:autoscaling:${local.region}:${local.account}:autoScalingGroup:*:autoScalingGroupName/${var.name}"
  log_arn        = "arn:${local.partition}:logs:${local.region}:${local.account}:log-group:${aws_cloudwatch_log_group.audit.name}"
  s3_arn         = "arn:${local.partition}:s3:::"
  source_buckets = var.restore_from == null ? [] : ["${local.s3_arn}${split("/", var.restore_from)[2]}"]

  # What members and proxies need.
  shared_statements = concat(
    [{
      Sid      = "FetchTheSoftware"
      Action   = ["s3:GetObject"]
      Resource = [for archive in [var.bundle, var.etcd] : "${local.s3_arn}${trimprefix(archive.url, "s3://")}"]
    }],
    # AWS's managed policy would also allow reading all parameters of the account.
    var.session_manager ? [{
      Sid = "OpenSessions"
      Action = [
        "ssm:UpdateInstanceInformation",
        "ssmmessages:CreateControlChannel",
        "ssmmessages:CreateDataChannel",
        "ssmmessages:OpenControlChannel",
        "ssmmessages:OpenDataChannel",
      ]
      Resource = ["*"]
    }] : [],
  )

  member_statements = concat(
    local.shared_statements,
    [
      {
        Sid = "SeeTheGroup"
        Action = [
          "autoscaling:DescribeAutoScalingGroups",
          "autoscaling:DescribeAutoScalingInstances",
          "autoscaling:DescribeLifecycleHooks",
          "ec2:DescribeInstances",
        ]
        Resource = ["*"] # these actions cannot be restricted to a resource or a tag
      },
      {
        Sid      = "CompleteHooks"
        Action   = ["autoscaling:CompleteLifecycleAction", "autoscaling:RecordLifecycleActionHeartbeat"]
        Resource = [local.group_arn]
      },
      {
        Sid      = "SeeLeftVolumes"
        Action   = ["ec2:DescribeVolumes"]
        Resource = ["*"]
      },
      {
        Sid      = "KeepTheVolume"
        Action   = ["ec2:ModifyInstanceAttribute"]
        Resource = ["arn:${local.partition}:ec2:${local.region}:${local.account}:instance/*"]
        Condition = {
          StringLike             = { "aws:ResourceTag/aws:autoscaling:groupName" = var.name }
          StringEqualsIgnoreCase = { "ec2:Attribute" = "blockDeviceMapping" }
        }
      },
      {
        Sid      = "TagTheGroup"
        Action   = ["autoscaling:CreateOrUpdateTags"]
        Resource = [local.group_arn]
        Condition = {
          "ForAllValues:StringLike" = { "aws:TagKeys" = ["etcd-aws:cluster-id", "etcd-aws:founders*", "etcd-aws:pause", "etcd-aws:pause-seen", "etcd-aws:backup"] }
          Null                      = { "aws:TagKeys" = "false" }
        }
      },
      {
        Sid      = "UseTheAuthority"
        Action   = ["secretsmanager:GetSecretValue", "secretsmanager:PutSecretValue"]
        Resource = [aws_secretsmanager_secret.authority.arn, aws_secretsmanager_secret.client.arn]
      },
      {
        Sid      = "ListSnapshots"
        Action   = ["s3:ListBucket", "s3:ListBucketVersions", "s3:GetBucketVersioning", "s3:GetEncryptionConfiguration"]
        Resource = ["${local.s3_arn}${module.backup.bucket}"]
      },
      {
        Sid      = "KeepSnapshots"
        Action   = ["s3:GetObject", "s3:GetObjectVersion", "s3:PutObject", "s3:DeleteObject", "s3:AbortMultipartUpload"]
        Resource = ["${local.s3_arn}${module.backup.bucket}/*"]
      },
      {
        Sid       = "SendMetrics"
        Action    = ["cloudwatch:PutMetricData"]
        Resource  = ["*"]
        Condition = { StringEquals = { "cloudwatch:namespace" = "etcd-aws" } }
      },
      {
        Sid      = "SendAuditLines"
        Action   = ["logs:CreateLogStream", "logs:PutLogEvents"]
        Resource = ["${local.log_arn}:log-stream:${aws_cloudwatch_log_stream.audit.name}"]
      },
      {
        Sid      = "SendFailuresAndCopies"
        Action   = ["logs:CreateLogStream", "logs:PutLogEvents"]
        Resource = ["${local.log_arn}:log-stream:setup/*", "${local.log_arn}/*:log-stream:*"]
      },
    ],
    [for key in compact([var.kms_key_arns.tls]) : { Sid = "EncryptTheAuthority", Action = ["kms:Decrypt", "kms:GenerateDataKey"], Resource = [key] }],
    [{ Sid = "EncryptSnapshots", Action = ["kms:Decrypt", "kms:GenerateDataKey"], Resource = [module.backup.kms_key_arn] }],
    [for bucket in local.source_buckets : {
      Sid      = "ReadTheSource"
      Action   = ["s3:ListBucket", "s3:ListBucketVersions", "s3:GetBucketVersioning", "s3:GetObject", "s3:GetObjectVersion"]
      Resource = [bucket, "${bucket}/*"]
    }],
    # A file keeps its key when the bucket gets another one, or none. With a bucket key, the context is the bucket.
    [for number, bucket in concat(["${local.s3_arn}${module.backup.bucket}"], local.source_buckets) : {
      Sid       = ["DecryptSnapshots", "DecryptTheSource"][number]
      Action    = ["kms:Decrypt"]
      Resource  = ["arn:${local.partition}:kms:*:*:key/*"]
      Condition = { StringLike = { "kms:ViaService" = "s3.*", "kms:EncryptionContext:aws:s3:arn" = [bucket, "${bucket}/*"] } }
    }],
  )

  proxy_statements = concat(
    local.shared_statements,
    [
      { Sid = "SeeTheGroup", Action = ["autoscaling:DescribeAutoScalingGroups", "ec2:DescribeInstances"], Resource = ["*"] },
      { Sid = "FetchTheCertificate", Action = ["secretsmanager:GetSecretValue"], Resource = [aws_secretsmanager_secret.client.arn] },
    ],
    [for key in compact([var.kms_key_arns.tls]) : { Sid = "DecryptTheCertificate", Action = ["kms:Decrypt"], Resource = [key] }],
  )

  policies = {
    for role, statements in { member = local.member_statements, proxy = local.proxy_statements } :
    role => jsonencode({ Version = "2012-10-17", Statement = [for statement in statements : merge({ Effect = "Allow" }, statement)] })
  }
}

resource "aws_iam_role" "node" {
  name_prefix = "${var.name}-member-"
  description = "Members of the etcd cluster ${var.name}, ${local.role_remark}"
  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Principal = { Service = "ec2.amazonaws.com" }, Action = "sts:AssumeRole" }]
  })
  permissions_boundary = var.permissions_boundary_arn
  tags                 = local.tags

  lifecycle {
    ignore_changes = [description] # terraform_data.upgraded reads it
  }
}

resource "aws_iam_role_policy_attachment" "extra" {
  for_each = var.extra_policy_arns

  role       = aws_iam_role.node.name
  policy_arn = each.value
}

resource "aws_iam_role_policy" "node" {
  role   = aws_iam_role.node.name
  name   = "etcd-aws"
  policy = local.policies.member
}

resource "aws_iam_instance_profile" "node" {
  name_prefix = "${var.name}-member-"
  role        = aws_iam_role.node.name
  tags        = local.tags
}
