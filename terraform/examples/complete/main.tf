# A cluster with its network, its software and one client. docs/install/terraform.md has the commands.

terraform {
  required_providers {
    aws = {
      source  = "hashicorp/aws"
      version = "~> 6.46"
    }
  }
}

variable "name" {
  description = "The name of the cluster."
  type        = string
  default     = "etcd"
}

variable "architecture" {
  description = "The processor architecture of the members and the client, amd64 or arm64. `./prepare --architecture` sets it."
  type        = string
  default     = "amd64"
}

variable "instance_type" {
  description = "The EC2 instance type of the members. The default is t3.medium or t4g.medium, which an account on the free plan does not launch."
  type        = string
  default     = null
}

variable "alarm_email" {
  description = "An e-mail address that the alarms notify, or none."
  type        = string
}

variable "earlier_backup" {
  description = "Only for a cluster that release 0.9.0 or an earlier one has created. See docs/operate/upgrades.md#keep-the-backup-of-the-terraform-module."
  type        = object({ bucket = string, is_copied = bool })
  default     = null
}

variable "deletion_protection" {
  description = "Apply `false` before you destroy the cluster."
  type        = bool
  default     = true
}

locals {
  tags = { Project = var.name }
}

module "etcd" {
  source = "../../modules/members"

  name   = var.name
  vpc_id = aws_vpc.main.id
  # Through the associations, the members depend on their route to AWS. A destroy then keeps the route until they are gone.
  subnet_ids          = aws_route_table_association.private[*].subnet_id
  bundle              = local.software["etcd-aws"]
  etcd                = local.software["etcd"]
  architecture        = var.architecture
  instance_type       = var.instance_type
  alarm_email         = var.alarm_email
  earlier_backup      = var.earlier_backup
  deletion_protection = var.deletion_protection
  tags                = local.tags
}

output "connect" {
  description = "The command that opens a shell on the client."
  value       = "aws ssm start-session --region ${aws_instance.client.region} --target ${aws_instance.client.id}"
}

output "status_command" {
  description = "The command that shows the cluster on your own machine."
  value       = module.etcd.status_command
}

output "backup_url" {
  description = "The cluster's backup."
  value       = module.etcd.backup_url
}

output "backup_kms_key_arn" {
  description = "The KMS key of the backup."
  value       = module.etcd.backup_kms_key_arn
}
