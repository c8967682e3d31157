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

locals {
  # A request takes only 51,200 bytes. So it leaves out comments, the console's layout, hints for cfn-lint, the optional format version, and descriptions, which variables.tf has.
  for_people = "/(?m)^ {0,12}#.*\\n|^AWSTemplateFormatVersion.*\\n|^(?:Metadata|Description):.*\\n(?: .*\\n)+|^    Metadata: \\{ cfn-lint.*\\n|^    (?:Constraint)?Description: .*\\n(?:      .*\\n)*|^        AssertDescription: .*\\n(?:          .*\\n)*|^\\n/"
  # It also does not indent lists, indents the first seven levels by one space, and leaves out spaces inside brackets and needless quotes.
  # The provider refuses a colon without quotes inside braces.
  lists       = "/(?m)^  ( {0,10}- )/"
  indentation = "/(?m)^ ( )(?: ( ))?(?: ( ))?(?: ( ))?(?: ( ))?(?: ( ))?(?: ( ))?/"
  in_brackets = "/([{,]) ([A-Z]\\w+: |![A-Z]|['\\[{]|\\w+:[A-Z]|[\\w-]+\\])|(['\\w\\]]) (\\})/"
  quotes      = "/(?m)(!Ref )'(AWS::\\w+)'(\\]|$)|^( *(?:- )?\\w+: (?:!\\w+ )?| *- !\\w+ )'([^' ]*[:($][^' ]*[^' :])'$/"
  essential   = replace(file("${path.module}/../cloudformation/etcd-peers.yaml"), local.for_people, "")
  narrow      = replace(replace(local.essential, local.lists, "$1"), local.indentation, "$1$2$3$4$5$6$7")
  template    = replace(replace(local.narrow, local.in_brackets, "$1$2$3$4"), local.quotes, "$1$2$3$4$5")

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

resource "aws_cloudformation_stack" "etcd" {
  name          = var.name
  template_body = local.template
  capabilities  = ["CAPABILITY_IAM"]
  # A parameter that is not set keeps the template's default.
  parameters = { for name, value in local.parameters : name => try(join(",", value), tostring(value)) if value != null }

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
  }
}

output "outputs" {
  description = "The outputs of the template, such as GroupName, ClientSecurityGroupId and Endpoint."
  value       = aws_cloudformation_stack.etcd.outputs
}
