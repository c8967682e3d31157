# An output that depends on the baseline makes a plan refuse a replacement, even if the plan targets only a resource that uses the output.
# Those of the security groups and the role do not, because a caller may need them for the module's own inputs.

output "group_name" {
  description = "The auto scaling group of the members, for `scripts/endpoints --group` and `etcd-aws setup --role proxy --group`."
  value       = aws_autoscaling_group.members.name
  depends_on  = [terraform_data.baseline]
}

output "status_command" {
  description = "A command that shows the cluster on your own machine. It requires `session_manager`. Other commands work in place of status."
  value       = "AWS_REGION=${aws_autoscaling_group.members.region} etcd-aws --group ${aws_autoscaling_group.members.name} status"
  depends_on  = [terraform_data.baseline]
}

output "client_security_group_id" {
  description = "The client security group. Attach it to the machines that may use this cluster."
  value       = aws_security_group.clients.id
}

output "peer_security_group_id" {
  description = "The security group of the members."
  value       = aws_security_group.members.id
}

output "client_secret_arn" {
  description = "The secret that contains the client certificate."
  value       = aws_secretsmanager_secret.client.arn
  depends_on  = [terraform_data.baseline]
}

output "proxy_policy" {
  description = "The IAM policy of a proxy, as JSON."
  value       = local.policies.proxy
  depends_on  = [terraform_data.baseline]
}

output "proxy_user_data" {
  description = "The user data of a proxy, which forwards 127.0.0.1:2379 to the members. It also installs etcdctl."
  value       = local.user_data.proxy

  # A proxy needs the client certificate, which the members create.
  depends_on = [aws_autoscaling_group.members, terraform_data.baseline]
}

output "image_id" {
  description = "The image (AMI) of the members."
  value       = terraform_data.image.output
}

output "node_role_name" {
  description = "The IAM role of the members."
  value       = aws_iam_role.node.name
}

output "backup_url" {
  description = "The cluster's backup, for `restore_from` of another cluster and for `etcd-aws snapshot list --from`."
  value       = "s3://${module.backup.bucket}/${var.name}"
  depends_on  = [terraform_data.baseline]
}

output "backup_kms_key_arn" {
  description = "The KMS key that encrypts new files of the backup. Whoever reads the backup needs kms:Decrypt for it."
  value       = module.backup.kms_key_arn
}

output "log_group_name" {
  description = "The log group with the audit lines, and with the reason of a failed first boot."
  value       = aws_cloudwatch_log_group.audit.name
}
