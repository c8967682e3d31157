# The backup and the copy of the audit log. They are a module of their own, so that one `state rm` lets them outlive the cluster.

terraform {
  required_providers {
    aws = { source = "hashicorp/aws" }
  }
}

variable "name" { type = string }
variable "node_role_arn" { type = string }
variable "kms_key_arn" { type = string }
variable "version_days" { type = number }
variable "force_destroy" { type = bool }
variable "tags" { type = map(string) }

resource "aws_s3_bucket" "backup" {
  bucket_prefix = "${var.name}-backup-"
  force_destroy = var.force_destroy
  tags          = var.tags
}

resource "aws_s3_bucket_public_access_block" "backup" {
  bucket                  = aws_s3_bucket.backup.bucket
  block_public_acls       = true
  block_public_policy     = true
  ignore_public_acls      = true
  restrict_public_buckets = true
}

resource "aws_s3_bucket_server_side_encryption_configuration" "backup" {
  bucket = aws_s3_bucket.backup.bucket

  rule {
    apply_server_side_encryption_by_default {
      sse_algorithm     = var.kms_key_arn == null ? "AES256" : "aws:kms"
      kms_master_key_id = var.kms_key_arn
    }
  }
}

resource "aws_s3_bucket_versioning" "backup" {
  bucket = aws_s3_bucket.backup.bucket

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
        Resource  = [aws_s3_bucket.backup.arn, "${aws_s3_bucket.backup.arn}/*"]
        Condition = { Bool = { "aws:SecureTransport" = "false" } }
      },
      {
        Effect    = "Deny" # even if the role gets more permissions
        Principal = "*"
        NotAction = ["s3:Get*", "s3:List*", "s3:PutObject", "s3:DeleteObject", "s3:AbortMultipartUpload"]
        Resource  = [aws_s3_bucket.backup.arn, "${aws_s3_bucket.backup.arn}/*"]
        Condition = { ArnEquals = { "aws:PrincipalArn" = var.node_role_arn } }
      },
    ]
  })
}

# With a fixed name, a kept copy would block a new cluster of the same name.
resource "aws_cloudwatch_log_group" "copy" {
  name_prefix       = "/etcd-aws/${var.name}/"
  retention_in_days = 365
  tags              = var.tags
}

resource "aws_cloudwatch_log_stream" "copy" {
  log_group_name = aws_cloudwatch_log_group.copy.name
  name           = "audit"
}

output "bucket" { value = aws_s3_bucket.backup.bucket }
output "log_group" { value = aws_cloudwatch_log_stream.copy.log_group_name }
