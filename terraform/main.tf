# Deploys an etcd cluster with the tested template cloudformation/etcd-peers.yaml.

terraform {
  required_version = ">= 1.3"
  required_providers {
    aws = {
      source  = "hashicorp/aws"
      version = ">= 5.0"
    }
  }
}

variable "name" {
  description = "The name of the stack and of the auto scaling group. Never change it after the cluster is created."
  type        = string
}

data "aws_default_tags" "provider" {}
data "aws_partition" "current" {}
data "aws_region" "current" {}

locals {
  template = "${path.module}/../cloudformation/etcd-peers.yaml"

  empty_default_tags = [for key, value in data.aws_default_tags.provider.tags : key if value == ""]

  parameters = {
    ClusterSize               = var.ClusterSize
    Settings                  = var.Settings
    DeletionProtection        = var.DeletionProtection
    ClusterToken              = var.ClusterToken
    VpcId                     = var.VpcId
    SubnetIds                 = var.SubnetIds
    Architecture              = var.Architecture
    ImageId                   = var.ImageId
    InstanceType              = var.InstanceType
    DataVolumeSize            = var.DataVolumeSize
    DatabaseQuota             = var.DatabaseQuota
    DataVolumeIops            = var.DataVolumeIops
    SystemVolumeSize          = var.SystemVolumeSize
    VolumeKmsKeyArn           = var.VolumeKmsKeyArn
    DataVolumesOnTermination  = var.DataVolumesOnTermination
    Snapshots                 = var.Snapshots
    SnapshotVersionDays       = var.SnapshotVersionDays
    SnapshotKmsKey            = var.SnapshotKmsKey
    CopyBucket                = var.CopyBucket
    CopyKmsKey                = var.CopyKmsKey
    RestoreFrom               = var.RestoreFrom
    RestoreAcceptDataLoss     = var.RestoreAcceptDataLoss
    AutomaticRecovery         = var.AutomaticRecovery
    BundleUrl                 = var.BundleUrl
    BundleSha256              = var.BundleSha256
    EtcdUrl                   = var.EtcdUrl
    EtcdSha256                = var.EtcdSha256
    Tls                       = var.Tls
    TlsKmsKeyArn              = var.TlsKmsKeyArn
    AdminAccess               = var.AdminAccess
    KeyName                   = var.KeyName
    SshSecurityGroupId        = var.SshSecurityGroupId
    MetadataUsers             = var.MetadataUsers
    LoadBalancer              = var.LoadBalancer
    HostedZoneId              = var.HostedZoneId
    DnsName                   = var.DnsName
    Alarms                    = var.Alarms
    AlarmEmail                = var.AlarmEmail
    AlarmTopicArn             = var.AlarmTopicArn
    MonitoringSecurityGroupId = var.MonitoringSecurityGroupId
    StackFormat               = var.StackFormat
    OperatingSystem           = var.OperatingSystem
    TlsAuthoritySource        = var.TlsAuthoritySource
    TlsAuthority              = var.TlsAuthority
  }
}

# The template is too large for a request, so it goes into the bundle's bucket. Another template gets another URL, which updates the stack.
resource "aws_s3_object" "template" {
  bucket = regex("^s3://([^/]+)/", var.BundleUrl)[0]
  key    = "etcd-aws-templates/${var.name}/${filesha256(local.template)}.yaml"
  source = local.template
}

resource "aws_cloudformation_stack" "etcd" {
  name         = var.name
  template_url = "https://${aws_s3_object.template.bucket}.s3.${data.aws_region.current.id}.${data.aws_partition.current.dns_suffix}/${aws_s3_object.template.key}"
  capabilities = ["CAPABILITY_IAM"]
  # A parameter that is not set keeps the template's default.
  parameters = {
    for name, value in local.parameters : name => try(join(",", value), tostring(value))
    if value != null
  }

  # A new group would be a new, empty cluster.
  policy_body = jsonencode({
    Statement = [
      { Effect = "Allow", Principal = "*", Action = "Update:*", Resource = "*" },
      { Effect = "Deny", Principal = "*", Action = ["Update:Replace", "Update:Delete"], Resource = "LogicalResourceId/Group" },
    ]
  })

  # Nodes are replaced one by one, each within 20 minutes. A start from a backup may take an hour.
  timeouts {
    create = "2h"
    update = "4h"
  }

  # Has no effect once the module's block is removed or renamed. See "Protect the cluster" in README.md.
  lifecycle {
    prevent_destroy = true

    precondition {
      condition     = var.Alarms == "no" || length(compact([var.AlarmEmail, var.AlarmTopicArn])) > 0
      error_message = "The alarms would notify nobody, so a backup could fail for days. Set AlarmEmail or AlarmTopicArn. To notify nobody, set AlarmEmail = \"none\"."
    }

    precondition {
      condition     = length(local.empty_default_tags) == 0
      error_message = "CloudFormation refuses a tag with an empty value. In the provider's default_tags, give a value to: ${join(", ", local.empty_default_tags)}."
    }
  }
}

output "outputs" {
  description = "The outputs of the template, such as GroupName, ClientSecurityGroupId and Endpoint."
  value       = aws_cloudformation_stack.etcd.outputs
}
