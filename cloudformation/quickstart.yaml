AWSTemplateFormatVersion: '2010-09-09'
Description: >-
  Everything that etcd-aws needs, in one stack: a network (network.yaml), a cluster (etcd-peers.yaml), and a client
  instance (etcd-proxy.yaml). Deploy it with `scripts/deploy quickstart`, which uploads the nested templates.

Metadata:
  AWS::CloudFormation::Interface:
    ParameterGroups:
      - Label: { default: Cluster }
        Parameters: [ClusterSize, Settings, DeletionProtection, WithProxy]
      - Label: { default: Instances }
        Parameters: [Architecture, ImageId, InstanceType]
      - Label: { default: Disks }
        Parameters: [DataVolumeSize, DatabaseQuota, DataVolumeIops, SystemVolumeSize, VolumeKmsKeyArn, DataVolumesOnTermination]
      - Label: { default: Backups }
        Parameters: [Snapshots, SnapshotVersionDays, SnapshotKmsKey, CopyBucket, CopyKmsKey, RestoreFrom, RestoreAcceptDataLoss, AutomaticRecovery]
      - Label: { default: TLS }
        Parameters: [TlsKmsKeyArn]
      - Label: { default: Access }
        Parameters: [AdminAccess, KeyName, SshSecurityGroupId, MetadataUsers]
      - Label: { default: Load balancer and DNS }
        Parameters: [LoadBalancer, HostedZoneId, DnsName]
      - Label: { default: Alarms and monitoring }
        Parameters: [Alarms, AlarmEmail, AlarmTopicArn, MonitoringSecurityGroupId]
      - Label: { default: Software (verified with SHA-256) }
        Parameters: [TemplatesUrl, BundleUrl, BundleSha256, EtcdUrl, EtcdSha256]
      - Label: { default: Network }
        Parameters: [VpcCidr, AvailabilityZones, NatGateways]
      - Label: { default: Only for stacks from the templates of commit eee2aa00 }
        Parameters: [StackFormat, OperatingSystem]
    ParameterLabels:
      ClusterSize: { default: Number of members }
      Settings: { default: Settings of etcd-aws and etcd }
      DeletionProtection: { default: Protect the group from deletion }
      WithProxy: { default: Create a client instance }
      ImageId: { default: Image (AMI) }
      Architecture: { default: Architecture }
      InstanceType: { default: Instance type }
      DataVolumeSize: { default: Data volume size (GiB) }
      DatabaseQuota: { default: Database quota (GiB) }
      DataVolumeIops: { default: Data volume IOPS }
      SystemVolumeSize: { default: System volume size (GiB) }
      VolumeKmsKeyArn: { default: KMS key for the volumes }
      DataVolumesOnTermination: { default: Data volumes of terminated instances }
      Snapshots: { default: Snapshots in S3 }
      SnapshotVersionDays: { default: Days to keep old versions }
      SnapshotKmsKey: { default: KMS key for the snapshots }
      CopyBucket: { default: Bucket for a copy of the backup }
      CopyKmsKey: { default: KMS key for the copy }
      RestoreFrom: { default: Backup to start from }
      RestoreAcceptDataLoss: { default: Accept an incomplete backup }
      AutomaticRecovery: { default: Restore a lost cluster automatically }
      TlsKmsKeyArn: { default: KMS key for the secrets }
      AdminAccess: { default: Operator access }
      KeyName: { default: SSH key }
      SshSecurityGroupId: { default: Source security group for SSH }
      MetadataUsers: { default: Further users of the role }
      LoadBalancer: { default: Internal load balancer }
      HostedZoneId: { default: Hosted zone }
      DnsName: { default: DNS name }
      Alarms: { default: CloudWatch alarms }
      AlarmEmail: { default: E-mail address for alarms }
      AlarmTopicArn: { default: SNS topic for alarms }
      MonitoringSecurityGroupId: { default: Security group of Prometheus }
      TemplatesUrl: { default: URL of the nested templates }
      BundleUrl: { default: etcd-aws bundle }
      BundleSha256: { default: SHA-256 of the bundle }
      EtcdUrl: { default: etcd release }
      EtcdSha256: { default: SHA-256 of the etcd release }
      VpcCidr: { default: VPC address range }
      AvailabilityZones: { default: Availability zones }
      NatGateways: { default: NAT gateways }
      StackFormat: { default: Stack format }
      OperatingSystem: { default: Operating system }

Parameters:
  ClusterSize:
    Type: String
    Default: '3'
    AllowedValues: ['1', '3', '5', '7']
    Description: The number of etcd members. 3 members tolerate one failure, 5 tolerate two, and 7 tolerate three.
    ConstraintDescription: must be 1, 3, 5 or 7.
  Settings:
    Type: String
    Default: ''
    AllowedPattern: '[ -~]*'
    Description: >-
      Settings of etcd-aws and etcd on the members, separated by spaces, such as ETCD_AWS_CHANGES_RETENTION=72h
      ETCD_SNAPSHOT_COUNT=5000. Put a value with spaces in quotes. A change replaces the instances one by one. See
      docs/operate/configuration.md.
    ConstraintDescription: must be one line of ASCII text.
  DeletionProtection:
    Type: String
    Default: ''
    AllowedValues: ['', 'no', 'yes']
    Description: >-
      If `yes`, AWS refuses to delete the auto scaling group. Set it in an update, because a failed creation could not be
      rolled back. If empty, the stack does not set the protection.
  WithProxy:
    Type: String
    Default: 'yes'
    AllowedValues: ['no', 'yes']
    Description: >-
      Whether to create a client instance. It has etcdctl, and a proxy that forwards 127.0.0.1:2379 to the members.
  Architecture:
    Type: String
    Default: amd64
    AllowedValues: [amd64, arm64]
    Description: The processor architecture. It must match the instance type and the etcd release.
  ImageId:
    Type: AWS::EC2::Image::Id
    Description: >-
      An image (AMI) of Amazon Linux 2023 or Debian for this architecture. Its root device must be /dev/xvda. A change
      replaces the instances one by one. `scripts/deploy stack` looks up the newest image when it creates the stack, and
      later only with --newest-image.
  InstanceType:
    Type: String
    Default: ''
    AllowedPattern: '([a-z0-9-]+\.[a-z0-9-]+)?'
    Description: The EC2 instance type of the members, with 2 GiB of memory plus DatabaseQuota. If empty, t3.medium or t4g.medium is used.
    ConstraintDescription: must be an instance type such as m7g.large, or empty.
  DataVolumeSize:
    Type: Number
    Default: 20
    MinValue: 4
    MaxValue: 1024
    Description: >-
      The size of the volume for /var/lib/etcd, in GiB. It should be at least four times DatabaseQuota, because it also holds
      etcd's write-ahead log and old data that was set aside.
  DatabaseQuota:
    Type: Number
    Default: 2
    MinValue: 1
    MaxValue: 8
    Description: >-
      The maximum size of etcd's database, in GiB. If one member reaches it, the whole cluster refuses writes. A change
      replaces the instances one by one.
  DataVolumeIops:
    Type: Number
    Default: 3000
    MinValue: 3000
    MaxValue: 16000
    Description: >-
      The I/O operations per second (IOPS) of the gp3 data volume. 3000 cost nothing extra. A higher value requires 1
      GiB of volume size per 500 IOPS.
  SystemVolumeSize:
    Type: Number
    Default: 10
    MinValue: 10
    Description: The size of the system volume, in GiB. Restore drills require twice the size of the database, plus 4.
  VolumeKmsKeyArn:
    Type: String
    Default: ''
    AllowedPattern: '(arn:[a-z-]+:kms:[a-z0-9-]+:\d{12}:key/[A-Za-z0-9-]+)?'
    Description: >-
      The KMS key that encrypts all volumes. If empty, the account's default key for EBS is used. If you use your own
      key, allow the service-linked role of Auto Scaling to use it. Otherwise no instance starts.
    ConstraintDescription: must be the ARN of a KMS key, or empty.
  DataVolumesOnTermination:
    Type: String
    Default: delete
    AllowedValues: [delete, keep]
    Description: >-
      If `delete`, a data volume is deleted with its instance, once its node has released it. If `keep`, all
      volumes remain and cost money until you delete them, even after the stack is deleted.
  Snapshots:
    Type: String
    Default: 'yes'
    AllowedValues: ['no', 'yes']
    Description: >-
      Whether to save a snapshot of etcd's data every 30 minutes in a new S3 bucket. The bucket remains and costs money
      until you delete it, even after the stack is deleted.
  SnapshotVersionDays:
    Type: Number
    Default: 14
    MinValue: 1
    Description: For how many days the bucket keeps files that were deleted or overwritten.
  SnapshotKmsKey:
    Type: String
    Default: ''
    AllowedPattern: '(arn:[a-z-]+:kms:[a-z0-9-]+:\d{12}:key/[A-Za-z0-9-]+)?'
    Description: >-
      The KMS key that encrypts new snapshots. If empty, the stack creates one, which stays as long as the bucket.
      After a change, keep the old key enabled, because older files still need it.
    ConstraintDescription: must be the ARN of a KMS key, or empty.
  CopyBucket:
    Type: String
    Default: ''
    AllowedPattern: '([a-z0-9][a-z0-9.-]{2,62})?'
    Description: >-
      The bucket in another region or account to which S3 copies all new files of the backup. backup-copy.yaml creates it.
      See docs/backup/backups.md#copy-to-another-region.
    ConstraintDescription: must be the name of a bucket, or empty.
  CopyKmsKey:
    Type: String
    Default: ''
    AllowedPattern: '(arn:[a-z-]+:kms:[a-z0-9-]+:\d{12}:key/[A-Za-z0-9-]+)?'
    Description: The KMS key that encrypts the copy, in the region of CopyBucket. Required for a copy.
    ConstraintDescription: must be the ARN of a KMS key, or empty.
  RestoreFrom:
    Type: String
    Default: ''
    AllowedPattern: '(s3://[a-z0-9.-]+(/[A-Za-z0-9_.=+-]+)*)?'
    Description: >-
      The backup with whose data a new stack starts, as s3://BUCKET/GROUP. It is only read, and only used once. If empty, a
      new cluster is empty. See docs/backup/restore.md#a-new-stack-from-a-backup.
    ConstraintDescription: must be s3://BUCKET/GROUP without a trailing slash, or empty.
  RestoreAcceptDataLoss:
    Type: String
    Default: 'no'
    AllowedValues: ['no', 'yes']
    Description: If `yes`, a backup in RestoreFrom with missing or damaged files gives its newest whole moment. Later writes are lost.
  AutomaticRecovery:
    Type: String
    Default: 'no'
    AllowedValues: ['no', 'yes']
    Description: >-
      If `yes`, a cluster that has lost its quorum for good restores itself. The last seconds of writes may be lost.
      To cover failed hardware, add ETCD_AWS_RECOVERY_MAX_LOSS=30m to Settings, which risks 30 minutes of writes.
      A change replaces the instances one by one. See docs/backup/restore.md#automatic-recovery.
  TlsKmsKeyArn:
    Type: String
    Default: ''
    AllowedPattern: '(arn:[a-z-]+:kms:[a-z0-9-]+:\d{12}:key/[A-Za-z0-9-]+)?'
    Description: >-
      The KMS key that encrypts the TLS secrets. If empty, the account's default key for Secrets Manager is used.
    ConstraintDescription: must be the ARN of a KMS key, or empty.
  AdminAccess:
    Type: String
    Default: session-manager
    AllowedValues: [session-manager, ssh, none]
    Description: How operators log in to an instance. session-manager requires no open inbound port.
  KeyName:
    Type: String
    Default: ''
    Description: The name of the EC2 key pair. Required if AdminAccess is ssh.
  SshSecurityGroupId:
    Type: String
    Default: ''
    AllowedPattern: '(sg-[0-9a-f]{8,17})?'
    Description: The security group of the machines that may connect with SSH. Required if AdminAccess is ssh.
    ConstraintDescription: must be the id of a security group, or empty.
  MetadataUsers:
    Type: String
    Default: ''
    AllowedPattern: '|([A-Za-z_][A-Za-z0-9_.-]*|[0-9]{1,9})(,([A-Za-z_][A-Za-z0-9_.-]*|[0-9]{1,9}))*'
    Description: >-
      Further Linux users that may reach the metadata service on the members, as names or ids separated by commas. They get
      the members' role, and so all of etcd's data. Root and etcd always may.
    ConstraintDescription: must be names or ids of users, separated by commas.
  LoadBalancer:
    Type: String
    Default: 'no'
    AllowedValues: ['no', 'yes']
    Description: >-
      Whether to create an internal Network Load Balancer, which gives clients one address. Use it for clients that cannot
      have a proxy on their own machine. See docs/connect/clients.md.
  HostedZoneId:
    Type: String
    Default: ''
    AllowedPattern: '(Z[A-Z0-9]{5,31})?'
    Description: The private Route 53 hosted zone for DnsName.
    ConstraintDescription: must be the id of a hosted zone, or empty.
  DnsName:
    Type: String
    Default: ''
    AllowedPattern: '([A-Za-z0-9_-]+(\.[A-Za-z0-9_-]+)+)?'
    Description: >-
      An optional DNS name for the load balancer, such as etcd.example.internal. It must be in the hosted zone.
    ConstraintDescription: must be a DNS name without a trailing dot, or empty.
  Alarms:
    Type: String
    Default: 'yes'
    AllowedValues: ['no', 'yes']
    Description: Whether to create up to ten CloudWatch alarms. Each node then sends up to ten metrics every minute.
  AlarmEmail:
    Type: String
    Default: ''
    AllowedPattern: '([^@\s,]+@[^@\s,]+)?|none'
    Description: An e-mail address that the alarms notify, or `none`. It gets nothing until you confirm the first message from AWS.
    ConstraintDescription: must be one e-mail address, none, or empty.
  AlarmTopicArn:
    Type: String
    Default: ''
    AllowedPattern: '(arn:[a-z-]+:sns:[a-z0-9-]+:\d{12}:[A-Za-z0-9_.-]+)?'
    Description: The SNS topic that the alarms notify.
    ConstraintDescription: must be the ARN of a topic, or empty.
  MonitoringSecurityGroupId:
    Type: String
    Default: ''
    AllowedPattern: '(sg-[0-9a-f]{8,17})?'
    Description: >-
      The security group of your Prometheus. It can then read the members' metrics on ports 2381 and 2382, but no data. Setting
      or clearing it replaces the instances one by one. See docs/operate/monitoring.md.
    ConstraintDescription: must be the id of a security group, or empty.
  TemplatesUrl:
    Type: String
    AllowedPattern: 'https://[^\s?]+[^/]'
    Description: >-
      The https:// URL of the nested templates in S3, without a trailing slash. `scripts/deploy stack` uploads them and
      sets this parameter.
    ConstraintDescription: must be an https:// URL without a trailing slash.
  BundleUrl:
    Type: String
    AllowedPattern: 's3://[a-z0-9-]+/[A-Za-z0-9/_.-]+'
    Description: >-
      The S3 URL of the bundle that `scripts/deploy bundle` creates. The bucket must be in this region. `scripts/deploy
      stack` uploads the bundle.
    ConstraintDescription: must be s3://bucket/key, without dots in the bucket name.
  BundleSha256:
    Type: String
    AllowedPattern: '[0-9a-f]{64}'
    Description: The SHA-256 checksum of the bundle. `scripts/deploy bundle` prints it.
    ConstraintDescription: must be 64 lowercase hexadecimal digits.
  EtcdUrl:
    Type: String
    AllowedPattern: 's3://[a-z0-9-]+/[A-Za-z0-9/_.-]+'
    Description: >-
      The S3 URL of an etcd release archive for this architecture. The bucket must be in this region. `scripts/deploy
      stack` uploads the archive.
    ConstraintDescription: must be s3://bucket/key, without dots in the bucket name.
  EtcdSha256:
    Type: String
    AllowedPattern: '[0-9a-f]{64}'
    Description: The SHA-256 checksum of the etcd archive, from the SHA256SUMS file of the release.
    ConstraintDescription: must be 64 lowercase hexadecimal digits.
  VpcCidr:
    Type: String
    Default: 10.60.0.0/16
    AllowedPattern: '(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})/16'
    Description: The IPv4 address range of the VPC, a /16 CIDR block.
    ConstraintDescription: must be a /16 CIDR block.
  AvailabilityZones:
    Type: String
    Default: ''
    AllowedPattern: '([a-z0-9-]+,[a-z0-9-]+,[a-z0-9-]+)?'
    Description: >-
      Three availability zones, separated by commas. `scripts/deploy` chooses them for a new stack. If empty, the first three
      zones that have a default subnet are used. Never change it: that replaces the subnets.
    ConstraintDescription: must be three zones such as eu-west-1a,eu-west-1b,eu-west-1c, or empty.
  NatGateways:
    Type: String
    Default: '1'
    AllowedValues: ['1', '3']
    Description: >-
      With 3, each zone has its own way to AWS. 1 is cheaper, but if its zone fails, no member is replaced. A change replaces
      no subnet and no instance.

  # Stacks of format 1 were created from the templates of commit eee2aa00. These parameters, and the rules and conditions at
  # the end of their sections, let an update keep what such a stack has.
  StackFormat:
    Type: String
    Default: ''
    AllowedValues: ['', '1', '2']
    Description: >-
      1 for a stack that was created from the templates of commit eee2aa00; otherwise 2 or empty. `scripts/deploy stack`
      sets it. Never switch between 1 and another value: that replaces the security groups.
  OperatingSystem:
    Type: String
    Default: ''
    AllowedValues: ['', amazon-linux-2023, debian-12]
    Description: >-
      Leave it as it is. `scripts/deploy stack` looks up the newest image of this system if ImageId is empty. debian-12 also
      allows outbound HTTP, for Debian's packages.

Rules:
  AlarmsNotifySomebody:
    RuleCondition: !And [!Equals [!Ref Alarms, 'yes'], !Equals [!Ref AlarmTopicArn, '']]
    Assertions:
      - Assert: !Not [!Equals [!Ref AlarmEmail, '']]
        AssertDescription: >-
          The alarms would notify nobody, so a backup could fail for days. Set AlarmEmail or AlarmTopicArn. To notify nobody,
          set AlarmEmail to none.
  ARestoreNeedsSnapshots:
    RuleCondition: !Not [!Equals [!Ref RestoreFrom, '']]
    Assertions:
      - Assert: !And [!Equals [!Ref Snapshots, 'yes'], !Not [!Equals [!Ref StackFormat, '1']]]
        AssertDescription: RestoreFrom requires a new stack with Snapshots=yes.
  ACopyNeedsSnapshotsAndAKey:
    RuleCondition: !Not [!Equals [!Ref CopyBucket, '']]
    Assertions:
      - Assert: !Equals [!Ref Snapshots, 'yes']
        AssertDescription: CopyBucket requires Snapshots=yes.
      - Assert: !Not [!Equals [!Ref CopyKmsKey, '']]
        AssertDescription: >-
          CopyBucket requires CopyKmsKey, or S3 copies nothing. Update the stack of the copy with WithKmsKey=yes, and give its
          output CopyKmsKey to this stack. See docs/backup/backups.md#copy-to-another-region.
  # Format 1
  FormatIsNamed:
    RuleCondition: !Not [!Equals [!Ref OperatingSystem, '']]
    Assertions:
      - Assert: !Not [!Equals [!Ref StackFormat, '']]
        AssertDescription: >-
          OperatingSystem requires StackFormat. A stack that was created from the templates of commit eee2aa00 needs
          StackFormat=1 and a new bundle, or its new nodes cannot reach the cluster. See docs/operate/upgrades.md#stacks-of-format-1.

Conditions:
  HasProxy: !Equals [!Ref WithProxy, 'yes']
  HasSessionManager: !Equals [!Ref AdminAccess, session-manager]
  HasSnapshots: !Equals [!Ref Snapshots, 'yes']
  HasLoadBalancer: !Equals [!Ref LoadBalancer, 'yes']
  # Format 1, whose quickstart has no TLS
  IsFormat1: !Equals [!Ref StackFormat, '1']
  HasTls: !Not [!Condition IsFormat1]
  # An update without an upload keeps the old nested templates, which may not have these parameters.
  HasFormat: !Not [!Equals [!Ref StackFormat, '']]
  HasSnapshotKey: !Not [!Equals [!Ref SnapshotKmsKey, '']]
  HasCopy: !Not [!Equals [!Ref CopyBucket, '']]
  HasCopyKey: !Not [!Equals [!Ref CopyKmsKey, '']]
  HasRestore: !Not [!Equals [!Ref RestoreFrom, '']]
  HasSettings: !Not [!Equals [!Ref Settings, '']]
  SetsProtection: !Not [!Equals [!Ref DeletionProtection, '']]
  Recovers: !Equals [!Ref AutomaticRecovery, 'yes']
  AcceptsLoss: !And [!Condition HasRestore, !Equals [!Ref RestoreAcceptDataLoss, 'yes']]
  HasMetadataUsers: !Not [!Equals [!Ref MetadataUsers, '']]
  HasAlarmEmail: !Not [!Equals [!Ref AlarmEmail, '']]
  IsScraped: !Not [!Equals [!Ref MonitoringSecurityGroupId, '']]
  HasVersionDays: !Not [!Equals [!Ref SnapshotVersionDays, '14']]
  HasSystemVolumeSize: !Not [!Equals [!Ref SystemVolumeSize, '10']]
  HasZones: !Not [!Equals [!Ref AvailabilityZones, '']]
  HasGatewayPerZone: !Equals [!Ref NatGateways, '3']

Resources:
  Network:
    Type: AWS::CloudFormation::Stack
    Properties:
      Tags:
        - { Key: 'etcd-aws:quickstart', Value: !Ref AWS::StackName }
      TemplateURL: !Sub '${TemplatesUrl}/network.yaml'
      Parameters:
        NetworkName: !Ref AWS::StackName
        VpcCidr: !Ref VpcCidr
        AvailabilityZones: !If [HasZones, !Ref AvailabilityZones, !Ref 'AWS::NoValue']
        NatGateways: !If [HasGatewayPerZone, !Ref NatGateways, !Ref 'AWS::NoValue']
  Peers:
    Type: AWS::CloudFormation::Stack
    Properties:
      Tags:
        - { Key: 'etcd-aws:quickstart', Value: !Ref AWS::StackName }
      TemplateURL: !Sub '${TemplatesUrl}/etcd-peers.yaml'
      Parameters:
        VpcId: !GetAtt Network.Outputs.VpcId
        SubnetIds: !GetAtt Network.Outputs.SubnetIds
        ClusterSize: !Ref ClusterSize
        Settings: !If [HasSettings, !Ref Settings, !Ref 'AWS::NoValue']
        DeletionProtection: !If [SetsProtection, !Ref DeletionProtection, !Ref 'AWS::NoValue']
        Architecture: !Ref Architecture
        ImageId: !Ref ImageId
        InstanceType: !Ref InstanceType
        DataVolumeSize: !Ref DataVolumeSize
        DatabaseQuota: !Ref DatabaseQuota
        DataVolumeIops: !Ref DataVolumeIops
        SystemVolumeSize: !If [HasSystemVolumeSize, !Ref SystemVolumeSize, !Ref 'AWS::NoValue']
        VolumeKmsKeyArn: !Ref VolumeKmsKeyArn
        DataVolumesOnTermination: !Ref DataVolumesOnTermination
        Snapshots: !Ref Snapshots
        SnapshotVersionDays: !If [HasVersionDays, !Ref SnapshotVersionDays, !Ref 'AWS::NoValue']
        SnapshotKmsKey: !If [HasSnapshotKey, !Ref SnapshotKmsKey, !Ref 'AWS::NoValue']
        CopyBucket: !If [HasCopy, !Ref CopyBucket, !Ref 'AWS::NoValue']
        CopyKmsKey: !If [HasCopyKey, !Ref CopyKmsKey, !Ref 'AWS::NoValue']
        RestoreFrom: !If [HasRestore, !Ref RestoreFrom, !Ref 'AWS::NoValue']
        RestoreAcceptDataLoss: !If [AcceptsLoss, 'yes', !Ref 'AWS::NoValue']
        AutomaticRecovery: !If [Recovers, 'yes', !Ref 'AWS::NoValue']
        TlsKmsKeyArn: !Ref TlsKmsKeyArn
        AdminAccess: !Ref AdminAccess
        MetadataUsers: !If [HasMetadataUsers, !Ref MetadataUsers, !Ref 'AWS::NoValue']
        KeyName: !Ref KeyName
        SshSecurityGroupId: !Ref SshSecurityGroupId
        LoadBalancer: !Ref LoadBalancer
        HostedZoneId: !Ref HostedZoneId
        DnsName: !Ref DnsName
        Alarms: !Ref Alarms
        AlarmEmail: !If [HasAlarmEmail, !Ref AlarmEmail, !Ref 'AWS::NoValue']
        AlarmTopicArn: !Ref AlarmTopicArn
        MonitoringSecurityGroupId: !If [IsScraped, !Ref MonitoringSecurityGroupId, !Ref 'AWS::NoValue']
        BundleUrl: !Ref BundleUrl
        BundleSha256: !Ref BundleSha256
        EtcdUrl: !Ref EtcdUrl
        EtcdSha256: !Ref EtcdSha256
        StackFormat: !If [HasFormat, !Ref StackFormat, !Ref 'AWS::NoValue']
        OperatingSystem: !If [HasFormat, !Ref OperatingSystem, !Ref 'AWS::NoValue']
        TlsAuthoritySource: !If [IsFormat1, none, !Ref 'AWS::NoValue']
        Tls: !If [IsFormat1, 'no', !Ref 'AWS::NoValue']
  Proxy:
    Type: AWS::CloudFormation::Stack
    Condition: HasProxy
    Properties:
      Tags:
        - { Key: 'etcd-aws:quickstart', Value: !Ref AWS::StackName }
      TemplateURL: !Sub '${TemplatesUrl}/etcd-proxy.yaml'
      Parameters:
        PeersGroupName: !GetAtt Peers.Outputs.GroupName
        ClientSecurityGroupId: !GetAtt Peers.Outputs.ClientSecurityGroupId
        TlsClientSecretArn: !If [IsFormat1, '', !GetAtt Peers.Outputs.ClientSecretArn]
        TlsKmsKeyArn: !Ref TlsKmsKeyArn
        AdminAccess: !If [HasSessionManager, session-manager, none]
        VpcId: !GetAtt Network.Outputs.VpcId
        SubnetIds: !GetAtt Network.Outputs.SubnetIds
        Architecture: !Ref Architecture
        ImageId: !Ref ImageId
        BundleUrl: !Ref BundleUrl
        BundleSha256: !Ref BundleSha256
        EtcdUrl: !Ref EtcdUrl
        EtcdSha256: !Ref EtcdSha256
        StackFormat: !If [HasFormat, !Ref StackFormat, !Ref 'AWS::NoValue']
        OperatingSystem: !If [HasFormat, !Ref OperatingSystem, !Ref 'AWS::NoValue']
        TlsAuthoritySource: !If [IsFormat1, none, !Ref 'AWS::NoValue']

Outputs:
  PeersGroupName:
    Description: The auto scaling group of the members.
    Value: !GetAtt Peers.Outputs.GroupName
  StatusCommand:
    Condition: HasSessionManager
    Description: A command that shows the cluster on your own machine. Other commands work in place of status.
    Value: !Sub AWS_REGION=${AWS::Region} etcd-aws --group ${Peers.Outputs.GroupName} status
  ClientSecretArn:
    Condition: HasTls
    Description: The secret that contains the client certificate.
    Value: !GetAtt Peers.Outputs.ClientSecretArn
  ClientSecurityGroupId:
    Description: The client security group. Attach it to the machines that may use this cluster.
    Value: !GetAtt Peers.Outputs.ClientSecurityGroupId
  EndpointsCommand:
    Description: A command that prints the current endpoints.
    Value: !GetAtt Peers.Outputs.EndpointsCommand
  VpcId:
    Description: The VPC.
    Value: !GetAtt Network.Outputs.VpcId
  SubnetIds:
    Description: The three private subnets, separated by commas.
    Value: !GetAtt Network.Outputs.SubnetIds
  NodeRoleArn:
    Description: The IAM role of the members.
    Value: !GetAtt Peers.Outputs.NodeRoleArn
  SnapshotLocation:
    Condition: HasSnapshots
    Description: The location of the snapshots.
    Value: !GetAtt Peers.Outputs.SnapshotLocation
  CopyRoleArn:
    Condition: HasCopy
    Description: The IAM role with which S3 copies the backup.
    Value: !GetAtt Peers.Outputs.CopyRoleArn
  Endpoint:
    Condition: HasLoadBalancer
    Description: The endpoint of the load balancer.
    Value: !GetAtt Peers.Outputs.Endpoint
  ProxyGroupName:
    Condition: HasProxy
    Description: The auto scaling group of the client instance.
    Value: !GetAtt Proxy.Outputs.GroupName
