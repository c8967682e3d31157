# What deletion_protection does: AWS refuses a deletion, and the plan refuses a replacement.

# This empty log group guards the cluster. Terraform must delete it before all that it depends on, and AWS refuses that.
# prevent_destroy cannot take a variable, and has no effect once the module's block is removed or renamed.
resource "aws_cloudwatch_log_group" "deletion_protection" {
  name                        = "/etcd-aws/${var.name}.deletion-protection"
  deletion_protection_enabled = var.deletion_protection
  retention_in_days           = 1
  tags                        = local.tags

  # These depend on everything else.
  depends_on = [terraform_data.baseline, terraform_data.upgraded, aws_autoscaling_group_tag.members, aws_cloudwatch_metric_alarm.members, aws_sns_topic_subscription.email]

  # Whatever replaces one of these must pass the guard, too.
  lifecycle {
    replace_triggered_by = [aws_autoscaling_group.members.arn, aws_security_group.members.id, aws_secretsmanager_secret.authority.arn]
  }
}

# The guard comes too late if a caller's create_before_destroy spreads into the module, so the plan must refuse a replacement.
# Each of the next three resources keeps the time of the plan that has created it. If that is this plan, it is new or replaced.
resource "terraform_data" "cluster" {
  input = plantimestamp()
  triggers_replace = [
    var.name,
    module.backup.bucket,
    aws_secretsmanager_secret.authority.arn,
    aws_secretsmanager_secret.client.arn,
    aws_security_group.members.id,
  ]

  lifecycle {
    ignore_changes = [input]
    # Unlike triggers_replace, this lets a deleted group be created again.
    replace_triggered_by = [aws_autoscaling_group.members.arn]
  }
}

# The guard refuses until `false` has been applied, so the plan that changes the protection still counts as protected.
resource "terraform_data" "protection" {
  input            = plantimestamp()
  triggers_replace = var.deletion_protection

  lifecycle {
    ignore_changes = [input]
  }
}

# The plan that creates this resource accepts the cluster as it is planned.
resource "terraform_data" "baseline" {
  input = plantimestamp()

  lifecycle {
    ignore_changes = [input]

    postcondition {
      condition = anytrue([
        self.input == plantimestamp(),
        terraform_data.cluster.input != plantimestamp(),
        !var.deletion_protection && terraform_data.protection.input != plantimestamp(),
      ])
      error_message = <<-TEXT
        deletion_protection refuses this plan, because it replaces the cluster's group, security group, backup or secrets.
        Undo the change that causes this, such as another name or vpc_id.
        To give the cluster up, first apply deletion_protection = false without that change.
        If you have changed nothing, see "If the plan is refused" in docs/install/terraform.md.
      TEXT
    }
  }
}

locals {
  role_remark = "whose backup outlives it"
}

# Without earlier_backup, the first plan for a cluster of 0.9.0 or earlier would begin a new backup. Only the role of such a cluster
# lacks the remark. This check does not depend on deletion_protection.
resource "terraform_data" "upgraded" {
  input = plantimestamp()

  lifecycle {
    ignore_changes = [input]

    postcondition {
      condition     = self.input != plantimestamp() || var.earlier_backup != null || endswith(aws_iam_role.node.description, local.role_remark)
      error_message = <<-TEXT
        This plan would give the cluster a new, empty backup, because the module was upgraded from 0.9.0 or earlier.
        To keep the backup, set earlier_backup: see docs/operate/upgrades.md#keep-the-backup-of-the-terraform-module.
      TEXT
    }
  }
}
