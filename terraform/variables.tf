# The parameters of cloudformation/etcd-peers.yaml, in the same words.

variable "ClusterSize" {
  description = "The number of etcd members. 3 members tolerate one failure, 5 tolerate two, and 7 tolerate three."
  type        = string
  default     = null
}

variable "Settings" {
  description = "Settings of etcd-aws and etcd on the members, separated by spaces, such as ETCD_AWS_CHANGES_RETENTION=72h ETCD_SNAPSHOT_COUNT=5000. Put a value with spaces in quotes. A change replaces the instances one by one. See docs/operate/configuration.md."
  type        = string
  default     = null
}

variable "DeletionProtection" {
  description = "If `yes`, AWS refuses to delete the auto scaling group. Set it in an update, because a failed creation could not be rolled back. If empty, the stack does not set the protection."
  type        = string
  default     = null
}

variable "ClusterToken" {
  description = "etcd derives the cluster id from this token. Different tokens keep clusters apart when IP addresses are reused. If empty, the stack name is used. Never change it after the cluster is created."
  type        = string
  default     = null
}

variable "VpcId" {
  description = "The VPC that contains the subnets."
  type        = string
}

variable "SubnetIds" {
  description = "The subnets for the members, ideally one in each of three availability zones. They must be able to reach the AWS API endpoints."
  type        = list(string)
}

variable "Architecture" {
  description = "The processor architecture. It must match the instance type and the etcd release."
  type        = string
  default     = null
}

variable "ImageId" {
  description = "An image (AMI) of Amazon Linux 2023 or Debian for this architecture. Its root device must be /dev/xvda. A change replaces the instances one by one. `scripts/deploy stack` looks up the newest image when it creates the stack, and later only with --newest-image."
  type        = string
}

variable "InstanceType" {
  description = "The EC2 instance type, with 2 GiB of memory plus DatabaseQuota. If empty, t3.medium or t4g.medium is used, which is burstable, and suits only a trial or a light load. Fast disks matter more to etcd than fast processors."
  type        = string
  default     = null
}

variable "DataVolumeSize" {
  description = "The size of the volume for /var/lib/etcd, in GiB. It should be at least four times DatabaseQuota, because it also holds etcd's write-ahead log and old data that was set aside."
  type        = number
  default     = null
}

variable "DatabaseQuota" {
  description = "The maximum size of etcd's database, in GiB. If one member reaches it, the whole cluster refuses writes. A change replaces the instances one by one."
  type        = number
  default     = null
}

variable "DataVolumeIops" {
  description = "The I/O operations per second (IOPS) of the gp3 data volume. 3000 cost nothing extra. A higher value requires 1 GiB of volume size per 500 IOPS."
  type        = number
  default     = null
}

variable "SystemVolumeSize" {
  description = "The size of the system volume, in GiB. Restore drills require twice the size of the database, plus 4."
  type        = number
  default     = null
}

variable "VolumeKmsKeyArn" {
  description = "The KMS key that encrypts all volumes. If empty, the account's default key for EBS is used. If you use your own key, allow the service-linked role of Auto Scaling to use it. Otherwise no instance starts."
  type        = string
  default     = null
}

variable "DataVolumesOnTermination" {
  description = "If `delete`, a data volume is deleted with its instance, once its node has released it. If `keep`, all volumes remain and cost money until you delete them, even after the stack is deleted."
  type        = string
  default     = null
}

variable "Snapshots" {
  description = "Whether to save a snapshot of etcd's data every 30 minutes in a new S3 bucket. The bucket remains and costs money until you delete it, even after the stack is deleted."
  type        = string
  default     = null
}

variable "SnapshotVersionDays" {
  description = "For how many days the bucket keeps files that were deleted or overwritten."
  type        = number
  default     = null
}

variable "SnapshotKmsKey" {
  description = "The KMS key that encrypts new snapshots. If empty, the stack creates one, which stays as long as the bucket. After a change, keep the old key enabled, because older files still need it."
  type        = string
  default     = null
}

variable "CopyBucket" {
  description = "The bucket in another region or account to which S3 copies all new files of the backup. backup-copy.yaml creates it. See docs/backup/backups.md#copy-to-another-region."
  type        = string
  default     = null
}

variable "CopyKmsKey" {
  description = "The KMS key that encrypts the copy, in the region of CopyBucket. Required for a copy."
  type        = string
  default     = null
}

variable "RestoreFrom" {
  description = "The backup with whose data a new stack starts, as s3://BUCKET/GROUP. It is only read, and only used once. If empty, a new cluster is empty. See docs/backup/restore.md#a-new-stack-from-a-backup."
  type        = string
  default     = null
}

variable "RestoreAcceptDataLoss" {
  description = "If `yes`, a backup in RestoreFrom with missing or damaged files gives its newest whole moment. Later writes are lost."
  type        = string
  default     = null
}

variable "AutomaticRecovery" {
  description = "If `yes`, a cluster that has lost its quorum for good restores itself. The last seconds of writes may be lost. To cover failed hardware, add ETCD_AWS_RECOVERY_MAX_LOSS=30m to Settings, which risks 30 minutes of writes. A change replaces the instances one by one. See docs/backup/restore.md#automatic-recovery."
  type        = string
  default     = null
}

variable "BundleUrl" {
  description = "The S3 URL of the bundle that `scripts/deploy bundle` creates. The bucket must be in this region. `scripts/deploy stack` uploads the bundle."
  type        = string
}

variable "BundleSha256" {
  description = "The SHA-256 checksum of the bundle. `scripts/deploy bundle` prints it."
  type        = string
}

variable "EtcdUrl" {
  description = "The S3 URL of an etcd release archive for this architecture. The bucket must be in this region. `scripts/deploy stack` uploads the archive."
  type        = string
}

variable "EtcdSha256" {
  description = "The SHA-256 checksum of the etcd archive, from the SHA256SUMS file of the release."
  type        = string
}

variable "Tls" {
  description = "If `yes`, the cluster creates its own certificate authority in a secret of this stack, and members and clients need a certificate. If `no`, every machine in the client security group can read and write all data. Never change it after the cluster is created."
  type        = string
  default     = null
}

variable "TlsKmsKeyArn" {
  description = "The KMS key that encrypts the TLS secrets. If empty, the account's default key for Secrets Manager is used."
  type        = string
  default     = null
}

variable "AdminAccess" {
  description = "How operators log in to an instance. session-manager requires no open inbound port."
  type        = string
  default     = null
}

variable "KeyName" {
  description = "The name of the EC2 key pair. Required if AdminAccess is ssh."
  type        = string
  default     = null
}

variable "SshSecurityGroupId" {
  description = "The security group of the machines that may connect with SSH. Required if AdminAccess is ssh."
  type        = string
  default     = null
}

variable "MetadataUsers" {
  description = "Further Linux users that may reach the metadata service on the members, as names or ids separated by commas. They get the members' role, and so all of etcd's data. Root and etcd always may."
  type        = string
  default     = null
}

variable "LoadBalancer" {
  description = "Whether to create an internal Network Load Balancer, which gives clients one address. Use it for clients that cannot have a proxy on their own machine. See docs/connect/clients.md."
  type        = string
  default     = null
}

variable "HostedZoneId" {
  description = "The private Route 53 hosted zone for DnsName."
  type        = string
  default     = null
}

variable "DnsName" {
  description = "An optional DNS name for the load balancer, such as etcd.example.internal. It must be in the hosted zone."
  type        = string
  default     = null
}

variable "Alarms" {
  description = "Whether to create up to ten CloudWatch alarms. Each node then sends up to ten metrics every minute."
  type        = string
  default     = null
}

variable "AlarmEmail" {
  description = "An e-mail address that the alarms notify, or `none`. It gets nothing until you confirm the first message from AWS."
  type        = string
  default     = null
}

variable "AlarmTopicArn" {
  description = "The SNS topic that the alarms notify."
  type        = string
  default     = null
}

variable "MonitoringSecurityGroupId" {
  description = "The security group of your Prometheus. It can then read the members' metrics on ports 2381 and 2382, but no data. Setting or clearing it replaces the instances one by one. See docs/operate/monitoring.md."
  type        = string
  default     = null
}

variable "StackFormat" {
  description = "1 for a stack that was created from the templates of commit eee2aa00; otherwise 2 or empty. `scripts/deploy stack` sets it. Never switch between 1 and another value: that replaces the security groups."
  type        = string
  default     = null
}

variable "OperatingSystem" {
  description = "Leave it as it is. `scripts/deploy stack` looks up the newest image of this system if ImageId is empty. debian-12 also allows outbound HTTP, for Debian's packages."
  type        = string
  default     = null
}

variable "TlsAuthoritySource" {
  description = "Only with StackFormat=1. The service that stores your own certificate authority, or `none` without TLS."
  type        = string
  default     = null
}

variable "TlsAuthority" {
  description = "Only with StackFormat=1. The name of the secret or SecureString parameter that contains the certificate and the key of your authority, both in PEM."
  type        = string
  default     = null
}
