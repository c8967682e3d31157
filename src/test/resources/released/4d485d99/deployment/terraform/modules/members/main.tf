# The members of an etcd cluster. docs/install/terraform.md explains how to use this module.

terraform {
  required_version = ">= 1.10"
  required_providers {
    aws = {
      source  = "hashicorp/aws"
      version = ">= 6.46"
    }
  }
}

data "aws_caller_identity" "current" {}
data "aws_partition" "current" {}
data "aws_region" "current" {}

locals {
  account   = data.aws_caller_identity.current.account_id
  partition = data.aws_partition.current.partition
  region    = data.aws_region.current.region

  tags       = merge(var.tags, { "etcd-aws:cluster" = var.name })
  named_tags = merge({ Name = var.name }, local.tags)

  # The provider gives its default_tags neither to a group nor to what the group launches.
  default_tags = { for key, value in aws_vpc_security_group_egress_rule.placeholder.tags_all : key => value if !startswith(key, "etcd-aws:") }
  group_tags   = merge(local.default_tags, local.named_tags)
}

module "backup" {
  source = "./backup"

  name           = var.name
  node_role_arn  = aws_iam_role.node.arn
  kms_key_arn    = var.kms_key_arns.backup
  version_days   = var.backup_version_days
  earlier_bucket = try(var.earlier_backup.bucket, null)
  tags           = local.tags
}

# The first node fills both secrets, so no key is in Terraform's state.
resource "aws_secretsmanager_secret" "authority" {
  name_prefix = "${var.name}-authority-"
  description = "Certificate authority of the etcd cluster ${var.name}. Only members may read it"
  kms_key_id  = var.kms_key_arns.tls
  tags        = local.tags
}

resource "aws_secretsmanager_secret" "client" {
  name_prefix = "${var.name}-client-"
  description = "Client certificate for the etcd cluster ${var.name}"
  kms_key_id  = var.kms_key_arns.tls
  tags        = local.tags
}

resource "aws_cloudwatch_log_group" "audit" {
  name              = "/etcd-aws/${var.name}"
  retention_in_days = 365
  tags              = local.tags

  # The provider leaves the resources where they are. Only the members' policy and user data would name the other region.
  lifecycle {
    postcondition {
      condition     = self.region == local.region
      error_message = "The cluster is in ${self.region}, but the provider has the region ${local.region}. A cluster cannot move: set the region to ${self.region}."
    }
  }
}

resource "aws_cloudwatch_log_stream" "audit" {
  log_group_name = aws_cloudwatch_log_group.audit.name
  name           = "audit"
}
