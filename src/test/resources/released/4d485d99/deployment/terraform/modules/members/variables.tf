# --- Required

variable "name" {
  description = "The name of the auto scaling group, and the start of all other names. Another name is a new, empty cluster."
  type        = string

  validation {
    condition     = can(regex("^[a-z0-9][a-z0-9-]{0,28}$", var.name))
    error_message = "name must be at most 29 lowercase letters, digits and dashes, and must not begin with a dash."
  }
}

variable "vpc_id" {
  description = "The VPC that contains the subnets. A cluster cannot move to another VPC."
  type        = string
}

variable "subnet_ids" {
  description = "The subnets for the members, ideally one in each of three availability zones. They must reach the AWS API endpoints until the group is gone."
  type        = list(string)
}

variable "bundle" {
  description = "The bundle that `scripts/deploy bundle` creates, in a bucket of this region."
  type        = object({ url = string, sha256 = string })

  validation {
    condition     = can(regex("^s3://[a-z0-9-]+/[A-Za-z0-9/_.-]+$", var.bundle.url)) && can(regex("^[0-9a-f]{64}$", var.bundle.sha256))
    error_message = "bundle requires a url such as s3://bucket/key, without dots in the bucket's name, and a sha256 of 64 lowercase hexadecimal digits."
  }
}

variable "etcd" {
  description = "An etcd release archive for this architecture, in a bucket of this region."
  type        = object({ url = string, sha256 = string })

  validation {
    condition     = can(regex("^s3://[a-z0-9-]+/[A-Za-z0-9/_.-]+$", var.etcd.url)) && can(regex("^[0-9a-f]{64}$", var.etcd.sha256))
    error_message = "etcd requires a url such as s3://bucket/key, without dots in the bucket's name, and a sha256 of 64 lowercase hexadecimal digits."
  }
}

# --- Cluster

variable "cluster_size" {
  description = "The number of members. 3 members tolerate one failure, 5 tolerate two, and 7 tolerate three."
  type        = number
  default     = 3
  nullable    = false

  validation {
    condition     = contains([1, 3, 5, 7], var.cluster_size)
    error_message = "cluster_size must be 1, 3, 5 or 7. An even number tolerates no more failures than the odd number below it."
  }
}

variable "deletion_protection" {
  description = "Whether AWS refuses to destroy the cluster, and the plan refuses to replace it. Apply `false` before you destroy the cluster."
  type        = bool
  default     = true
  nullable    = false
}

variable "database_quota_gib" {
  description = "The maximum size of etcd's database. If one member reaches it, the whole cluster refuses writes."
  type        = number
  default     = 2
  nullable    = false

  validation {
    condition     = contains(range(1, 9), var.database_quota_gib)
    error_message = "database_quota_gib must be a whole number from 1 to 8."
  }
}

variable "settings" {
  description = "Settings of etcd-aws and etcd by the names of their variables, such as { ETCD_AWS_CHANGES_RETENTION = \"72h\" }. They must not be secret, because the user data contains them."
  type        = map(string)
  default     = {}
  nullable    = false

  validation {
    condition     = alltrue([for name, value in var.settings : can(regex("^[A-Z][A-Z0-9_]*$", name)) && can(regex("^[^\\r\\n]*$", value))])
    error_message = "Each setting requires the name of a variable, such as ETCD_AWS_CHANGES_RETENTION, and a value of one line."
  }
}

variable "automatic_recovery" {
  description = "Whether the nodes restore the latest data by themselves if so many instances are terminated that no quorum can return. The last seconds of writes may be lost. To cover failed hardware, add ETCD_AWS_RECOVERY_MAX_LOSS = \"30m\" to settings, which risks 30 minutes of writes."
  type        = bool
  default     = false
  nullable    = false
}

variable "tags" {
  description = "Tags for all resources, including the instances and their volumes. They override the provider's default_tags."
  type        = map(string)
  default     = {}
  nullable    = false

  validation {
    condition     = alltrue([for key in keys(var.tags) : !startswith(key, "etcd-aws:")])
    error_message = "Tags that begin with etcd-aws: are reserved. They protect the cluster's data."
  }
}

# --- Instances

variable "architecture" {
  description = "The processor architecture, amd64 or arm64. It must match the instance type, the bundle and the etcd release."
  type        = string
  default     = "amd64"
  nullable    = false

  validation {
    condition     = contains(["amd64", "arm64"], var.architecture)
    error_message = "architecture must be amd64 or arm64."
  }
}

variable "instance_type" {
  description = "The EC2 instance type, with 2 GiB of memory plus the database's quota. The default is t3.medium or t4g.medium, which is burstable, and suits only a trial or a light load."
  type        = string
  default     = null
}

variable "image_id" {
  description = "An image (AMI) of Amazon Linux 2023 or Debian whose root device is /dev/xvda. By default, the first apply looks up the newest Amazon Linux 2023, and later ones keep it."
  type        = string
  default     = null
}

variable "data_volume" {
  description = "The gp3 volume for /var/lib/etcd. Its size should be at least four times the database's quota. With keep, it remains after its instance, also after a failed launch, and costs money until you delete it."
  type        = object({ size_gib = optional(number, 20), iops = optional(number, 3000), keep = optional(bool, false) })
  default     = {}
  nullable    = false

  validation {
    condition     = var.data_volume.size_gib >= 4 && var.data_volume.iops >= 3000 && var.data_volume.iops <= max(3000, min(16000, 500 * var.data_volume.size_gib))
    error_message = "data_volume requires at least 4 GiB, and 3000 to 16000 IOPS. More than 3000 IOPS require 1 GiB per 500 IOPS."
  }
}

variable "session_manager" {
  description = "Whether operators can log in through Session Manager, which requires no open inbound port."
  type        = bool
  default     = true
  nullable    = false
}

variable "metadata_users" {
  description = "Further Linux users that may reach the metadata service on the members, as names or ids. They get the members' role, and so all of etcd's data. Root and etcd always may."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for user in var.metadata_users : can(regex("^([A-Za-z_][A-Za-z0-9_.-]*|[0-9]{1,9})$", user))])
    error_message = "metadata_users must be names or ids of Linux users."
  }
}

variable "kms_key_arns" {
  description = "Your own KMS keys for the volumes, the backup and the TLS secrets. Without one for the backup, the module creates one. The key for the volumes must allow the service-linked role of Auto Scaling, or no instance starts. After a change, keep the old keys enabled, because older files still need them."
  type        = object({ volumes = optional(string), backup = optional(string), tls = optional(string) })
  default     = {}
  nullable    = false
}

# --- What an account may demand

variable "permissions_boundary_arn" {
  description = "The permissions boundary of the members' role. It must allow all that the role's policy allows."
  type        = string
  default     = null

  validation {
    condition     = var.permissions_boundary_arn == null || can(regex("^arn:[a-z-]+:iam::\\w+:policy/", var.permissions_boundary_arn))
    error_message = "permissions_boundary_arn must be the ARN of an IAM policy."
  }
}

variable "extra_policy_arns" {
  description = "Further managed policies for the members' role, by names of your choice."
  type        = map(string)
  default     = {}
  nullable    = false

  validation {
    condition     = alltrue([for arn in values(var.extra_policy_arns) : can(regex("^arn:[a-z-]+:iam::\\w+:policy/", arn))])
    error_message = "extra_policy_arns must contain the ARNs of IAM policies."
  }
}

variable "extra_security_group_ids" {
  description = "Further security groups for the members."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for id in var.extra_security_group_ids : can(regex("^sg-[0-9a-f]+$", id))])
    error_message = "extra_security_group_ids must contain ids such as sg-0123456789abcdef0."
  }
}

variable "boot_script" {
  description = "A script that root runs once on each new member and proxy before `etcd-aws setup`, for example to install an agent. The first boot fails if it fails, or takes more than 10 minutes. It must not be secret, because the user data contains it."
  type        = string
  default     = null

  validation {
    condition     = var.boot_script == null || can(regex("^#![^\\r\\n]+\\n", var.boot_script))
    error_message = "boot_script must begin with a line such as #!/bin/bash, and have Unix line endings."
  }

  validation {
    condition     = try(length(base64encode(var.boot_script)), 0) / 4 * 3 <= 7500
    error_message = "boot_script may have at most 7500 bytes, because EC2 limits the user data. Let it download the rest."
  }
}

# --- Backup

variable "backup_version_days" {
  description = "For how many days the bucket keeps files that were deleted or overwritten."
  type        = number
  default     = 14
  nullable    = false
}

variable "earlier_backup" {
  description = "Only for a cluster that release 0.9.0 or an earlier one has created: the bucket in its output backup_url, and whether S3 replicates that bucket."
  type        = object({ bucket = string, is_copied = bool })
  default     = null

  validation {
    condition     = var.earlier_backup == null || can(regex("^[a-z0-9][a-z0-9.-]{2,62}$", var.earlier_backup.bucket))
    error_message = "earlier_backup.bucket must be the name of a bucket, without s3:// and without a path."
  }

  validation {
    condition     = !try(var.earlier_backup.is_copied, false) || var.kms_key_arns.backup != null
    error_message = "A new KMS key would stop the copy of the backup. Create a key, let your replication copy the files that it encrypts, and set kms_key_arns.backup to it. See \"With Terraform\" in docs/backup/backups.md."
  }
}

variable "restore_from" {
  description = "The backup with whose data a new cluster starts, as s3://BUCKET/GROUP. It is only read, and only used once."
  type        = string
  default     = null

  validation {
    condition     = var.restore_from == null || can(regex("^s3://[a-z0-9.-]+(/[A-Za-z0-9_.=+-]+)*$", var.restore_from))
    error_message = "restore_from must be s3://BUCKET/GROUP without a trailing slash."
  }
}

variable "restore_accept_data_loss" {
  description = "Whether a backup in restore_from with missing or damaged files gives its newest whole moment. Later writes are lost."
  type        = bool
  default     = false
  nullable    = false
}

# --- Alarms and monitoring

variable "alarm_email" {
  description = "An e-mail address that the alarms notify. AWS first sends a link that you must confirm. Required without alarm_topic_arn: write \"none\" to notify nobody."
  type        = string
  default     = null

  validation {
    condition     = var.alarm_email == null || can(regex("^(none|[^@\\s]+@[^@\\s]+)$", var.alarm_email))
    error_message = "alarm_email must be one e-mail address, or none."
  }

  validation {
    condition     = length(compact([var.alarm_email, var.alarm_topic_arn])) > 0
    error_message = "The alarms would notify nobody, so a backup could fail for days. Set alarm_email or alarm_topic_arn. To notify nobody, set alarm_email = \"none\"."
  }
}

variable "alarm_topic_arn" {
  description = "An SNS topic that the alarms notify."
  type        = string
  default     = null
}

# An object, because Terraform must know in the plan whether there is a group, even if the same apply creates that group.
variable "monitoring" {
  description = "The security group of your Prometheus, as { security_group_id = ... }. It can then read the members' metrics on ports 2381 and 2382, but no data. Setting or clearing it replaces the nodes."
  type        = object({ security_group_id = string })
  default     = null

  validation {
    condition     = var.monitoring == null || can(regex("^sg-[0-9a-f]{8,17}$", var.monitoring.security_group_id))
    error_message = "monitoring.security_group_id must be the id of a security group."
  }
}
