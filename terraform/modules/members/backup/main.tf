# The backup, its key and the copy of the audit log. They outlive the cluster.

terraform {
  required_providers {
    aws = { source = "hashicorp/aws" }
  }
}

variable "name" { type = string }
variable "node_role_arn" { type = string }
variable "kms_key_arn" { type = string }
variable "earlier_bucket" { type = string }
variable "version_days" { type = number }
variable "tags" { type = map(string) }

data "aws_caller_identity" "current" {}
data "aws_default_tags" "provider" {}
data "aws_partition" "current" {}

locals {
  retained = { DeletionPolicy = "Retain", UpdateReplacePolicy = "Retain" }

  # The key's policy leaves the decision to IAM. ReadOnlyAccess does not allow kms:Decrypt.
  key = {
    Description = "Encrypts the backup of the etcd cluster ${var.name}"
    KeyPolicy = {
      Version = "2012-10-17"
      Statement = [{
        Effect    = "Allow"
        Principal = { AWS = "arn:${data.aws_partition.current.partition}:iam::${data.aws_caller_identity.current.account_id}:root" }
        Action    = "kms:*"
        Resource  = "*"
      }]
    }
  }

  template = {
    Resources = merge(
      { Nothing = { Type = "AWS::CloudFormation::WaitConditionHandle" } }, # a stack needs one resource
      var.earlier_bucket == null ? { Backup = merge(local.retained, { Type = "AWS::S3::Bucket" }) } : {},
      var.kms_key_arn == null ? { Key = merge(local.retained, { Type = "AWS::KMS::Key", Properties = local.key }) } : {},
    )
    Outputs = merge(
      { Cluster = { Value = var.name } },
      var.earlier_bucket == null ? { Bucket = { Value = { Ref = "Backup" } } } : {},
      var.kms_key_arn == null ? { Key = { Value = { "Fn::GetAtt" = ["Key", "Arn"] } } } : {},
    )
  }

  # Unlike other resources, a stack takes no tag with an empty value.
  stack_tags         = { for key, value in var.tags : key => value if value != "" }
  empty_default_tags = [for key, value in merge(data.aws_default_tags.provider.tags, local.stack_tags) : key if value == ""]

  bucket      = var.earlier_bucket == null ? terraform_data.bucket.output : var.earlier_bucket
  bucket_arn  = "arn:${data.aws_partition.current.partition}:s3:::${local.bucket}"
  kms_key_arn = var.kms_key_arn == null ? lookup(aws_cloudformation_stack.kept.outputs, "Key", null) : var.kms_key_arn
}

# Replacing this gives the cluster a new, empty bucket.
resource "terraform_data" "generation" {
  triggers_replace = [var.name, var.earlier_bucket]
}

# Terraform deletes each bucket and key that it manages, or fails. CloudFormation can leave them.
resource "aws_cloudformation_stack" "kept" {
  name          = "etcd-aws-${var.name}-${substr(terraform_data.generation.id, 0, 8)}"
  template_body = jsonencode(local.template)
  tags          = local.stack_tags

  lifecycle {
    precondition {
      condition     = length(local.empty_default_tags) == 0
      error_message = "CloudFormation refuses a tag with an empty value. In the provider's default_tags, give a value to: ${join(", ", local.empty_default_tags)}. Or move such tags to the module's variable tags."
    }
  }
}

# Each update of a stack makes its outputs unknown, which would replace the cluster.
resource "terraform_data" "bucket" {
  input            = lookup(aws_cloudformation_stack.kept.outputs, "Bucket", "")
  triggers_replace = terraform_data.generation.id

  lifecycle {
    ignore_changes = [input]
  }
}

# Releases up to 0.9.0 managed these two. The nodes create the stream.
removed {
  from = aws_s3_bucket.backup
  lifecycle { destroy = false }
}

removed {
  from = aws_cloudwatch_log_stream.copy
  lifecycle { destroy = false }
}

resource "aws_s3_bucket_public_access_block" "backup" {
  bucket                  = local.bucket
  block_public_acls       = true
  block_public_policy     = true
  ignore_public_acls      = true
  restrict_public_buckets = true
  skip_destroy            = true
}

resource "aws_s3_bucket_server_side_encryption_configuration" "backup" {
  bucket = local.bucket

  rule {
    bucket_key_enabled = var.kms_key_arn == null # the policy of an operator's key may expect each file as the context

    apply_server_side_encryption_by_default {
      sse_algorithm     = "aws:kms"
      kms_master_key_id = local.kms_key_arn
    }
  }
}

resource "aws_s3_bucket_versioning" "backup" {
  bucket = local.bucket

  versioning_configuration {
    status = "Enabled"
  }
}

# etcd-aws itself deletes old snapshots. Expiring current versions would also delete the last one.
resource "aws_s3_bucket_lifecycle_configuration" "backup" {
  bucket = aws_s3_bucket_versioning.backup.bucket

  rule {
    id     = "incomplete-uploads"
    status = "Enabled"
    filter {}
    abort_incomplete_multipart_upload {
      days_after_initiation = 1
    }
  }

  rule {
    id     = "old-versions"
    status = "Enabled"
    filter {}
    noncurrent_version_expiration {
      noncurrent_days = var.version_days
    }
    expiration {
      expired_object_delete_marker = true
    }
  }
}

resource "aws_s3_bucket_policy" "backup" {
  bucket = aws_s3_bucket_public_access_block.backup.bucket
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [
      {
        Effect    = "Deny"
        Principal = "*"
        Action    = "s3:*"
        Resource  = [local.bucket_arn, "${local.bucket_arn}/*"]
        Condition = { Bool = { "aws:SecureTransport" = "false" } }
      },
      {
        Effect    = "Deny" # even if the role gets more permissions
        Principal = "*"
        NotAction = ["s3:Get*", "s3:List*", "s3:PutObject", "s3:DeleteObject", "s3:AbortMultipartUpload"]
        Resource  = [local.bucket_arn, "${local.bucket_arn}/*"]
        Condition = { ArnEquals = { "aws:PrincipalArn" = var.node_role_arn } }
      },
    ]
  })
}

# With a fixed name, a kept copy would block a new cluster of the same name.
resource "aws_cloudwatch_log_group" "copy" {
  name_prefix       = "/etcd-aws/${var.name}/"
  retention_in_days = 365
  skip_destroy      = true
  tags              = var.tags
}

output "bucket" { value = local.bucket }
output "kms_key_arn" { value = local.kms_key_arn }
output "log_group" { value = aws_cloudwatch_log_group.copy.name }
