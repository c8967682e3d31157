AWSTemplateFormatVersion: '2010-09-09'
Description: >-
  A self-managing etcd cluster: an auto scaling group whose instances run etcd and etcd-aws. etcd-aws forms the cluster,
  adds new instances, removes dead members, and completes the group's lifecycle hooks.

Metadata:
  AWS::CloudFormation::Interface:
    ParameterGroups:
      - Label: { default: Cluster }
        Parameters: [ClusterSize, Settings, DeletionProtection, ClusterToken]
      - Label: { default: Network }
        Parameters: [VpcId, SubnetIds]
      - Label: { default: Instances }
        Parameters: [Architecture, ImageId, InstanceType]
      - Label: { default: Disks }
        Parameters: [DataVolumeSize, DatabaseQuota, DataVolumeIops, SystemVolumeSize, VolumeKmsKeyArn, DataVolumesOnTermination]
      - Label: { default: Backups }
        Parameters: [Snapshots, SnapshotVersionDays, SnapshotKmsKey, CopyBucket, CopyKmsKey, RestoreFrom, RestoreAcceptDataLoss, AutomaticRecovery]
      - Label: { default: Software (verified with SHA-256) }
        Parameters: [BundleUrl, BundleSha256, EtcdUrl, EtcdSha256]
      - Label: { default: TLS }
        Parameters: [Tls, TlsKmsKeyArn]
      - Label: { default: Access }
        Parameters: [AdminAccess, KeyName, SshSecurityGroupId, MetadataUsers]
      - Label: { default: Load balancer and DNS }
        Parameters: [LoadBalancer, HostedZoneId, DnsName]
      - Label: { default: Alarms and monitoring }
        Parameters: [Alarms, AlarmEmail, AlarmTopicArn, MonitoringSecurityGroupId]
      - Label: { default: Only for stacks from the templates of commit eee2aa00 }
        Parameters: [StackFormat, OperatingSystem, TlsAuthoritySource, TlsAuthority]

Parameters:
  ClusterSize:
    Type: String
    Default: '3'
    AllowedValues: ['1', '3', '5', '7']
    Description: The number of etcd members. 3 members tolerate one failure, 5 tolerate two, and 7 tolerate three.
    ConstraintDescription: must be 1, 3, 5 or 7. An even number tolerates no more failures than the odd number below it.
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
  ClusterToken:
    Type: String
    Default: ''
    AllowedPattern: '[A-Za-z0-9._-]{0,64}'
    Description: >-
      etcd derives the cluster id from this token. Different tokens keep clusters apart when IP addresses are reused. If
      empty, the stack name is used. Never change it after the cluster is created.
    ConstraintDescription: must be at most 64 letters, digits, dots, dashes and underscores.
  VpcId:
    Type: AWS::EC2::VPC::Id
    Description: The VPC that contains the subnets.
  SubnetIds:
    Type: List<AWS::EC2::Subnet::Id>
    Description: >-
      The subnets for the members, ideally one in each of three availability zones. They must be able to reach the AWS
      API endpoints.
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
    Description: >-
      The EC2 instance type, with 2 GiB of memory plus DatabaseQuota. If empty, t3.medium or t4g.medium is used, which is burstable, and suits only a trial
      or a light load. Fast disks matter more to etcd than fast processors.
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
  Tls:
    Type: String
    Default: 'yes'
    AllowedValues: ['no', 'yes']
    Description: >-
      If `yes`, the cluster creates its own certificate authority in a secret of this stack, and members and clients
      need a certificate. If `no`, every machine in the client security group can read and write all data. Never change
      it after the cluster is created.
  TlsKmsKeyArn:
    Type: String
    Default: ''
    AllowedPattern: '(arn:[a-z-]+:kms:[a-z0-9-]+:\d{12}:key/[A-Za-z0-9-]+)?'
    Description: The KMS key that encrypts the TLS secrets. If empty, the account's default key for Secrets Manager is used.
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
    Description: An optional DNS name for the load balancer, such as etcd.example.internal. It must be in the hosted zone.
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
  TlsAuthoritySource:
    Type: String
    Default: ''
    AllowedValues: ['', none, secretsmanager, ssm]
    Description: Only with StackFormat=1. The service that stores your own certificate authority, or `none` without TLS.
  TlsAuthority:
    Type: String
    Default: ''
    AllowedPattern: '([A-Za-z0-9_+=.@-][A-Za-z0-9/_+=.@-]{0,400})?'
    Description: >-
      Only with StackFormat=1. The name of the secret or SecureString parameter that contains the certificate and the key of
      your authority, both in PEM.
    ConstraintDescription: must be the name of a secret or a parameter without a leading slash, or empty.

Rules:
  AlarmsNotifySomebody:
    RuleCondition: !And [!Equals [!Ref Alarms, 'yes'], !Equals [!Ref AlarmTopicArn, '']]
    Assertions:
      - Assert: !Not [!Equals [!Ref AlarmEmail, '']]
        AssertDescription: >-
          The alarms would notify nobody, so a backup could fail for days. Set AlarmEmail or AlarmTopicArn. To notify nobody,
          set AlarmEmail to none.
  SubnetsAreOfTheVpc:
    Assertions:
      - Assert:
          Fn::EachMemberEquals:
            - Fn::ValueOf: [SubnetIds, VpcId]
            - Ref: VpcId
        AssertDescription: Every subnet must be in the VPC.
  SshNeedsKeyAndSource:
    RuleCondition: !Equals [!Ref AdminAccess, ssh]
    Assertions:
      - Assert: !Not [!Equals [!Ref KeyName, '']]
        AssertDescription: AdminAccess=ssh requires KeyName.
      - Assert: !Not [!Equals [!Ref SshSecurityGroupId, '']]
        AssertDescription: AdminAccess=ssh requires SshSecurityGroupId.
  ANameNeedsALoadBalancer:
    RuleCondition: !Not [!Equals [!Ref DnsName, '']]
    Assertions:
      - Assert: !Equals [!Ref LoadBalancer, 'yes']
        AssertDescription: DnsName requires LoadBalancer=yes, because the name points to the load balancer.
      - Assert: !Not [!Equals [!Ref HostedZoneId, '']]
        AssertDescription: DnsName requires HostedZoneId.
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
  AuthoritySourceNeedsFormat1:
    RuleCondition: !Not [!Equals [!Ref TlsAuthoritySource, '']]
    Assertions:
      - Assert: !Equals [!Ref StackFormat, '1']
        AssertDescription: >-
          TlsAuthoritySource requires StackFormat=1, which is for stacks that were created from the templates of commit
          eee2aa00. See docs/operate/upgrades.md#stacks-of-format-1.
  Format1NeedsAuthoritySource:
    RuleCondition: !Equals [!Ref StackFormat, '1']
    Assertions:
      - Assert: !Not [!Equals [!Ref TlsAuthoritySource, '']]
        AssertDescription: StackFormat=1 requires TlsAuthoritySource. Keep the value that the stack has.
  TlsNeedsAnAuthority:
    RuleCondition: !Contains [[secretsmanager, ssm], !Ref TlsAuthoritySource]
    Assertions:
      - Assert: !Not [!Equals [!Ref TlsAuthority, '']]
        AssertDescription: TlsAuthoritySource requires TlsAuthority, the name of the secret or parameter.
      - Assert: !Equals [!Ref Tls, 'yes']
        AssertDescription: TlsAuthoritySource says that the members use TLS, so Tls must be yes. A cluster cannot switch.
  TlsStaysOff:
    RuleCondition: !Equals [!Ref TlsAuthoritySource, none]
    Assertions:
      - Assert: !Equals [!Ref Tls, 'no']
        AssertDescription: TlsAuthoritySource=none requires Tls=no. A node with TLS cannot join members without it.

Mappings:
  ByArchitecture:
    amd64: { InstanceType: t3.medium }
    arm64: { InstanceType: t4g.medium }
  # One extra instance while a node is replaced.
  Size:
    '1': { WithOneMore: '2' }
    '3': { WithOneMore: '4' }
    '5': { WithOneMore: '6' }
    '7': { WithOneMore: '8' }

Conditions:
  HasToken: !Not [!Equals [!Ref ClusterToken, '']]
  HasInstanceType: !Not [!Equals [!Ref InstanceType, '']]
  HasVolumeKey: !Not [!Equals [!Ref VolumeKmsKeyArn, '']]
  DeletesVolumes: !Equals [!Ref DataVolumesOnTermination, delete]
  HasTls: !Equals [!Ref Tls, 'yes']
  HasSecrets: !And [!Condition HasTls, !Not [!Condition HasOwnAuthority]]
  HasTlsKey: !And [!Condition HasTls, !Not [!Equals [!Ref TlsKmsKeyArn, '']]]
  HasAgent: !Equals [!Ref AdminAccess, session-manager]
  HasMetadataUsers: !Not [!Equals [!Ref MetadataUsers, '']]
  HasSsh: !And [!Equals [!Ref AdminAccess, ssh], !Not [!Equals [!Ref SshSecurityGroupId, '']]]
  HasBalancer: !Equals [!Ref LoadBalancer, 'yes']
  HasDnsName: !And [!Condition HasBalancer, !Not [!Equals [!Ref DnsName, '']]]
  HasTlsBalancer: !And [!Condition HasTls, !Condition HasBalancer]
  HasTlsName: !And [!Condition HasTls, !Condition HasDnsName]
  HasBucket: !Equals [!Ref Snapshots, 'yes']
  HasSnapshotKey: !Not [!Equals [!Ref SnapshotKmsKey, '']]
  CreatesSnapshotKey: !And [!Condition HasBucket, !Not [!Condition HasSnapshotKey]]
  HasCopy: !And [!Condition HasBucket, !Not [!Equals [!Ref CopyBucket, '']]]
  HasCopyKey: !Not [!Equals [!Ref CopyKmsKey, '']]
  HasRestore: !Not [!Equals [!Ref RestoreFrom, '']]
  HasSettings: !Not [!Equals [!Ref Settings, '']]
  SetsProtection: !Not [!Equals [!Ref DeletionProtection, '']]
  IsProtected: !Equals [!Ref DeletionProtection, 'yes']
  Recovers: !Equals [!Ref AutomaticRecovery, 'yes']
  AcceptsLoss: !And [!Condition HasRestore, !Equals [!Ref RestoreAcceptDataLoss, 'yes']]
  HasAlarms: !Equals [!Ref Alarms, 'yes']
  HasCertificateAlarm: !And [!Condition HasTls, !Condition HasAlarms]
  HasBackupAlarm: !And [!Condition HasBucket, !Condition HasAlarms]
  HasCopyAlarm: !And [!Condition HasCopy, !Condition HasAlarms]
  HasEmail: !And [!Condition HasAlarms, !Not [!Equals [!Ref AlarmEmail, '']], !Not [!Equals [!Ref AlarmEmail, none]]]
  HasTopic: !And [!Condition HasAlarms, !Not [!Equals [!Ref AlarmTopicArn, '']]]
  IsScraped: !Not [!Equals [!Ref MonitoringSecurityGroupId, '']]
  OpensMetrics: !Or [!Condition HasBalancer, !Condition IsScraped]
  # Format 1
  IsFormat1: !Equals [!Ref StackFormat, '1']
  IsDebian: !Equals [!Ref OperatingSystem, debian-12]
  TlsFromSecret: !Equals [!Ref TlsAuthoritySource, secretsmanager]
  TlsFromSsm: !Equals [!Ref TlsAuthoritySource, ssm]
  HasOwnAuthority: !Or [!Condition TlsFromSecret, !Condition TlsFromSsm]

Resources:
  # --- Network
  ClientSecurityGroup:
    Type: AWS::EC2::SecurityGroup
    Properties:
      GroupDescription: !If [IsFormat1, !Sub 'May use the etcd of ${AWS::StackName}', !Sub 'Clients of the etcd cluster ${AWS::StackName}']
      VpcId: !Ref VpcId
      SecurityGroupEgress:
        # Without a rule, EC2 would add one that allows all outbound traffic.
        - { IpProtocol: icmp, FromPort: -1, ToPort: -1, CidrIp: 127.0.0.1/32, Description: Placeholder rule }
      Tags: [{ Key: Name, Value: !Sub '${AWS::StackName}-client' }, { Key: 'etcd-aws:cluster', Value: !Ref 'AWS::StackName' }]
  PeerSecurityGroup:
    Type: AWS::EC2::SecurityGroup
    Properties:
      GroupDescription: !If [IsFormat1, !Sub 'The members of the etcd of ${AWS::StackName}', !Sub 'Members of the etcd cluster ${AWS::StackName}']
      VpcId: !Ref VpcId
      SecurityGroupEgress:
        - { IpProtocol: tcp, FromPort: 443, ToPort: 443, CidrIp: 0.0.0.0/0, Description: HTTPS to AWS }
        - !If
          - IsDebian
          - { IpProtocol: tcp, FromPort: 80, ToPort: 80, CidrIp: 0.0.0.0/0, Description: Packages of Debian (signed) }
          - !Ref AWS::NoValue
      Tags: [{ Key: Name, Value: !Sub '${AWS::StackName}-peer' }, { Key: 'etcd-aws:cluster', Value: !Ref 'AWS::StackName' }]
  ClientsToEtcd:
    Type: AWS::EC2::SecurityGroupEgress
    Properties:
      GroupId: !Ref ClientSecurityGroup
      DestinationSecurityGroupId: !Ref PeerSecurityGroup
      IpProtocol: tcp
      FromPort: 2379
      ToPort: 2379
      Description: etcd
  EtcdFromClients:
    Type: AWS::EC2::SecurityGroupIngress
    Properties:
      GroupId: !Ref PeerSecurityGroup
      SourceSecurityGroupId: !Ref ClientSecurityGroup
      IpProtocol: tcp
      FromPort: 2379
      ToPort: 2379
      Description: etcd for clients
  PeersToPeers:
    Type: AWS::EC2::SecurityGroupEgress
    Properties:
      GroupId: !Ref PeerSecurityGroup
      DestinationSecurityGroupId: !Ref PeerSecurityGroup
      IpProtocol: tcp
      FromPort: 2379
      ToPort: 2380
      Description: etcd and etcd-aws between members
  PeersFromPeers:
    Type: AWS::EC2::SecurityGroupIngress
    Properties:
      GroupId: !Ref PeerSecurityGroup
      SourceSecurityGroupId: !Ref PeerSecurityGroup
      IpProtocol: tcp
      FromPort: 2379
      ToPort: 2380
      Description: etcd and etcd-aws between members
  SshFromOperators:
    Type: AWS::EC2::SecurityGroupIngress
    Condition: HasSsh
    Properties:
      GroupId: !Ref PeerSecurityGroup
      SourceSecurityGroupId: !Ref SshSecurityGroupId
      IpProtocol: tcp
      FromPort: 22
      ToPort: 22
      Description: SSH for operators
  # 2381 is etcd's, and 2382 is that of etcd-aws.
  MetricsFromMonitoring:
    Type: AWS::EC2::SecurityGroupIngress
    Condition: IsScraped
    Properties:
      GroupId: !Ref PeerSecurityGroup
      SourceSecurityGroupId: !Ref MonitoringSecurityGroupId
      IpProtocol: tcp
      FromPort: 2381
      ToPort: 2382
      Description: Metrics

  # --- Permissions
  NodeRole:
    Type: AWS::IAM::Role
    Properties:
      Description: !Sub 'Members of the etcd cluster ${AWS::StackName}'
      AssumeRolePolicyDocument:
        Version: '2012-10-17'
        Statement:
          - Effect: Allow
            Principal: { Service: ec2.amazonaws.com }
            Action: sts:AssumeRole
      Policies:
        # `scripts/iam-policy` prints the same policy.
        - PolicyName: etcd-aws
          PolicyDocument:
            Version: '2012-10-17'
            # The actions that describe cannot be restricted to a resource or a tag.
            Statement:
              - Sid: SeeTheGroup
                Effect: Allow
                Action: [autoscaling:DescribeAutoScalingInstances, autoscaling:DescribeAutoScalingGroups, ec2:DescribeInstances]
                Resource: '*'
              - Sid: SeeTheHooks
                Effect: Allow
                Action: autoscaling:DescribeLifecycleHooks
                Resource: '*'
              - Sid: CompleteHooks
                Effect: Allow
                Action: [autoscaling:CompleteLifecycleAction, autoscaling:RecordLifecycleActionHeartbeat]
                Resource: !Sub 'arn:${AWS::Partition}:autoscaling:${AWS::Region}:${AWS::AccountId}:autoScalingGroup:*:autoScalingGroupName/${AWS::StackName}'
              - Sid: SeeLeftVolumes
                Effect: Allow
                Action: ec2:DescribeVolumes
                Resource: '*'
              - Sid: KeepTheVolume
                Effect: Allow
                Action: ec2:ModifyInstanceAttribute
                Resource: !Sub 'arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:instance/*'
                Condition:
                  StringLike: { 'aws:ResourceTag/aws:autoscaling:groupName': !Ref 'AWS::StackName' }
                  StringEqualsIgnoreCase: { 'ec2:Attribute': blockDeviceMapping }
              - Sid: TagTheGroup
                Effect: Allow
                Action: autoscaling:CreateOrUpdateTags
                Resource: !Sub 'arn:${AWS::Partition}:autoscaling:${AWS::Region}:${AWS::AccountId}:autoScalingGroup:*:autoScalingGroupName/${AWS::StackName}'
                Condition:
                  ForAllValues:StringLike: { 'aws:TagKeys': ['etcd-aws:cluster-id', 'etcd-aws:founders*', 'etcd-aws:pause', 'etcd-aws:pause-seen', 'etcd-aws:backup'] }
                  'Null': { 'aws:TagKeys': 'false' }
      Tags: [{ Key: 'etcd-aws:cluster', Value: !Ref 'AWS::StackName' }]
  # Permissions for `etcd-aws setup` at the first boot.
  InstallPolicy:
    Type: AWS::IAM::RolePolicy
    Properties:
      RoleName: !Ref NodeRole
      PolicyName: install
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
          - Sid: TellTheStack
            Effect: Allow
            Action: cloudformation:SignalResource
            # A request with the stack's name is checked against stack/NAME/*, including the asterisk.
            Resource: !Sub 'arn:${AWS::Partition}:cloudformation:${AWS::Region}:${AWS::AccountId}:stack/${AWS::StackName}/*'
          - Sid: FetchTheBundle
            Effect: Allow
            Action: s3:GetObject
            Resource: !Sub ['arn:${AWS::Partition}:s3:::${Object}', { Object: !Select [1, !Split ['s3://', !Ref BundleUrl]] }]
          - Sid: FetchEtcd
            Effect: Allow
            Action: s3:GetObject
            Resource: !Sub ['arn:${AWS::Partition}:s3:::${Object}', { Object: !Select [1, !Split ['s3://', !Ref EtcdUrl]] }]
          - !If
            - HasSecrets
            - Sid: UseTheAuthority
              Effect: Allow
              Action: [secretsmanager:GetSecretValue, secretsmanager:PutSecretValue]
              Resource: [!Ref AuthoritySecret, !Ref ClientSecret]
            - !Ref AWS::NoValue
          - !If
            - TlsFromSecret
            # Secrets Manager adds a dash and six characters to the name.
            - Sid: FetchTheAuthority
              Effect: Allow
              Action: secretsmanager:GetSecretValue
              Resource: !Sub 'arn:${AWS::Partition}:secretsmanager:${AWS::Region}:${AWS::AccountId}:secret:${TlsAuthority}-??????'
            - !Ref AWS::NoValue
          - !If
            - TlsFromSsm
            - Sid: FetchTheAuthority
              Effect: Allow
              Action: ssm:GetParameter
              Resource: !Sub 'arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter/${TlsAuthority}'
            - !Ref AWS::NoValue
          - !If
            - HasTlsKey
            - Sid: EncryptTheAuthority
              Effect: Allow
              Action: !If [HasSecrets, [kms:Decrypt, kms:GenerateDataKey], kms:Decrypt]
              Resource: !Ref TlsKmsKeyArn
            - !Ref AWS::NoValue
  SnapshotPolicy:
    Type: AWS::IAM::RolePolicy
    Condition: HasBucket
    Properties:
      RoleName: !Ref NodeRole
      PolicyName: snapshots
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
          - Sid: ListSnapshots
            Effect: Allow
            Action: [s3:ListBucket, s3:ListBucketVersions, s3:GetBucketVersioning, s3:GetEncryptionConfiguration]
            Resource: !Sub 'arn:${AWS::Partition}:s3:::${SnapshotBucket}'
          - Sid: KeepSnapshots
            Effect: Allow
            Action: [s3:GetObject, s3:GetObjectVersion, s3:PutObject, s3:DeleteObject, s3:AbortMultipartUpload]
            Resource: !Sub 'arn:${AWS::Partition}:s3:::${SnapshotBucket}/*'
          - Sid: EncryptSnapshots
            Effect: Allow
            Action: [kms:GenerateDataKey, kms:Decrypt]
            Resource: !If [HasSnapshotKey, !Ref SnapshotKmsKey, !GetAtt SnapshotKey.Arn]
          # A file keeps its key when the bucket gets another one, or none.
          - Sid: DecryptSnapshots
            Effect: Allow
            Action: kms:Decrypt
            Resource: !Sub 'arn:${AWS::Partition}:kms:*:*:key/*'
            Condition:
              StringLike:
                kms:ViaService: s3.*
                kms:EncryptionContext:aws:s3:arn: [!Sub 'arn:${AWS::Partition}:s3:::${SnapshotBucket}', !Sub 'arn:${AWS::Partition}:s3:::${SnapshotBucket}/*']
  # SnapshotPolicy names the bucket, and so gets a new key only after the bucket demands it. The bucket waits for this policy.
  SnapshotKeyPolicy:
    Type: AWS::IAM::RolePolicy
    Condition: HasBucket
    Properties:
      RoleName: !Ref NodeRole
      PolicyName: snapshot-key
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
          - Sid: EncryptSnapshots
            Effect: Allow
            Action: [kms:GenerateDataKey, kms:Decrypt]
            Resource: !If [HasSnapshotKey, !Ref SnapshotKmsKey, !GetAtt SnapshotKey.Arn]
  # The added slashes keep Fn::Select from failing on an empty URL.
  RestorePolicy:
    Type: AWS::IAM::RolePolicy
    Condition: HasRestore
    Properties:
      RoleName: !Ref NodeRole
      PolicyName: restore
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
          - Sid: ReadTheSource
            Effect: Allow
            Action: [s3:ListBucket, s3:ListBucketVersions, s3:GetBucketVersioning, s3:GetObject, s3:GetObjectVersion]
            Resource:
              - !Sub ['arn:${AWS::Partition}:s3:::${Bucket}', { Bucket: !Select [2, !Split [/, !Sub '${RestoreFrom}//']] }]
              - !Sub ['arn:${AWS::Partition}:s3:::${Bucket}/*', { Bucket: !Select [2, !Split [/, !Sub '${RestoreFrom}//']] }]
          # The files may have several keys, in any region and account. With a bucket key, the context is the bucket.
          - Sid: DecryptTheSource
            Effect: Allow
            Action: kms:Decrypt
            Resource: !Sub 'arn:${AWS::Partition}:kms:*:*:key/*'
            Condition:
              StringLike:
                kms:ViaService: s3.*
                kms:EncryptionContext:aws:s3:arn:
                  - !Sub ['arn:${AWS::Partition}:s3:::${Bucket}', { Bucket: !Select [2, !Split [/, !Sub '${RestoreFrom}//']] }]
                  - !Sub ['arn:${AWS::Partition}:s3:::${Bucket}/*', { Bucket: !Select [2, !Split [/, !Sub '${RestoreFrom}//']] }]
  MetricsPolicy:
    Type: AWS::IAM::RolePolicy
    Condition: HasAlarms
    Properties:
      RoleName: !Ref NodeRole
      PolicyName: metrics
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
          - Sid: SendMetrics
            Effect: Allow
            Action: cloudwatch:PutMetricData
            # This action cannot be restricted to a resource.
            Resource: '*'
            Condition:
              StringEquals: { 'cloudwatch:namespace': etcd-aws }
  AuditPolicy:
    Type: AWS::IAM::RolePolicy
    Properties:
      RoleName: !Ref NodeRole
      PolicyName: audit
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
          - Sid: SendAuditLines
            Effect: Allow
            Action: [logs:CreateLogStream, logs:PutLogEvents]
            Resource: !Sub 'arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:/etcd-aws/${AWS::StackName}:log-stream:audit'
          - Sid: SendFailuresAndCopies
            Effect: Allow
            Action: [logs:CreateLogStream, logs:PutLogEvents]
            Resource:
              - !Sub 'arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:/etcd-aws/${AWS::StackName}:log-stream:setup/*'
              - !Sub 'arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:/etcd-aws/${AWS::StackName}/*:log-stream:*'
  # Permissions for the Session Manager agent. AWS's managed policy would also allow reading all parameters of the account.
  SessionManagerPolicy:
    Type: AWS::IAM::RolePolicy
    Condition: HasAgent
    Properties:
      RoleName: !Ref NodeRole
      PolicyName: session-manager
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
          - Sid: OpenSessions
            Effect: Allow
            Action:
              - ssm:UpdateInstanceInformation
              - ssmmessages:CreateControlChannel
              - ssmmessages:CreateDataChannel
              - ssmmessages:OpenControlChannel
              - ssmmessages:OpenDataChannel
            # The channel actions cannot be restricted to a resource.
            Resource: '*'
  NodeProfile:
    Type: AWS::IAM::InstanceProfile
    Properties:
      Roles: [!Ref NodeRole]

  # --- TLS
  AuthoritySecret:
    Type: AWS::SecretsManager::Secret
    Condition: HasSecrets
    Properties:
      Description: !Sub 'Certificate authority of the etcd cluster ${AWS::StackName}. Only members may read it'
      KmsKeyId: !If [HasTlsKey, !Ref TlsKmsKeyArn, !Ref 'AWS::NoValue']
      Tags: [{ Key: 'etcd-aws:cluster', Value: !Ref 'AWS::StackName' }]
  ClientSecret:
    Type: AWS::SecretsManager::Secret
    Condition: HasSecrets
    Properties:
      Description: !Sub 'Client certificate for the etcd cluster ${AWS::StackName}'
      KmsKeyId: !If [HasTlsKey, !Ref TlsKmsKeyArn, !Ref 'AWS::NoValue']
      Tags: [{ Key: 'etcd-aws:cluster', Value: !Ref 'AWS::StackName' }]

  # --- Audit lines, which outlive the instances
  AuditLog:
    Type: AWS::Logs::LogGroup
    Properties:
      LogGroupName: !Sub '/etcd-aws/${AWS::StackName}'
      RetentionInDays: 365
      Tags: [{ Key: 'etcd-aws:cluster', Value: !Ref 'AWS::StackName' }]
  AuditStream:
    Type: AWS::Logs::LogStream
    Properties:
      LogGroupName: !Ref AuditLog
      LogStreamName: audit
  # A copy that outlives the stack. With a fixed name, it would block a new stack of the same name.
  KeptLog:
    Type: AWS::Logs::LogGroup
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      LogGroupName: !Sub ['/etcd-aws/${AWS::StackName}/${Id}', { Id: !Select [2, !Split [/, !Ref 'AWS::StackId']] }]
      RetentionInDays: 365
      Tags: [{ Key: 'etcd-aws:cluster', Value: !Ref 'AWS::StackName' }]
  KeptStream:
    Type: AWS::Logs::LogStream
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      LogGroupName: !Ref KeptLog
      LogStreamName: audit

  # --- Backups
  # Its policy leaves the decision to IAM. ReadOnlyAccess does not allow kms:Decrypt.
  SnapshotKey:
    Type: AWS::KMS::Key
    Condition: CreatesSnapshotKey
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      Description: !Sub 'Encrypts the backup of the etcd cluster ${AWS::StackName}'
      KeyPolicy:
        Version: '2012-10-17'
        Statement:
          - Effect: Allow
            Principal: { AWS: !Ref 'AWS::AccountId' }
            Action: kms:*
            Resource: '*'
      Tags: [{ Key: 'etcd-aws:cluster', Value: !Ref 'AWS::StackName' }]
  SnapshotBucket:
    Type: AWS::S3::Bucket
    Condition: HasBucket
    # It also stays in a rollback, which would fail on a bucket with a snapshot.
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    DependsOn: SnapshotKeyPolicy
    Properties:
      PublicAccessBlockConfiguration:
        BlockPublicAcls: true
        BlockPublicPolicy: true
        IgnorePublicAcls: true
        RestrictPublicBuckets: true
      BucketEncryption:
        ServerSideEncryptionConfiguration:
          - ServerSideEncryptionByDefault:
              SSEAlgorithm: aws:kms
              KMSMasterKeyID: !If [HasSnapshotKey, !Ref SnapshotKmsKey, !GetAtt SnapshotKey.Arn]
            # The policy of an operator's key may expect each file as the context.
            BucketKeyEnabled: !If [CreatesSnapshotKey, true, !Ref 'AWS::NoValue']
      VersioningConfiguration: { Status: Enabled }
      LifecycleConfiguration:
        # etcd-aws itself deletes old snapshots. Expiring current versions would also delete the last one.
        Rules:
          - Id: incomplete-uploads
            Status: Enabled
            AbortIncompleteMultipartUpload: { DaysAfterInitiation: 1 }
          - Id: old-versions
            Status: Enabled
            NoncurrentVersionExpiration: { NoncurrentDays: !Ref SnapshotVersionDays }
            ExpiredObjectDeleteMarker: true
      # Pruning reaches the copy as delete markers. Fn::Select makes the bucket wait for CopyTargetPolicy.
      ReplicationConfiguration: !If
        - HasCopy
        - Role: !Select [0, [!GetAtt CopyRole.Arn, !Ref CopyTargetPolicy]]
          Rules:
            - Id: copy
              Status: Enabled
              Priority: 1
              Filter: { Prefix: '' }
              DeleteMarkerReplication: { Status: Enabled }
              SourceSelectionCriteria: !If [HasCopyKey, { SseKmsEncryptedObjects: { Status: Enabled } }, !Ref 'AWS::NoValue']
              Destination:
                Bucket: !Sub 'arn:${AWS::Partition}:s3:::${CopyBucket}'
                EncryptionConfiguration: !If [HasCopyKey, { ReplicaKmsKeyID: !Ref CopyKmsKey }, !Ref 'AWS::NoValue']
                Metrics: { Status: Enabled }
        - !Ref AWS::NoValue
      Tags: [{ Key: 'etcd-aws:cluster', Value: !Ref 'AWS::StackName' }]
  BucketPolicy:
    Type: AWS::S3::BucketPolicy
    Condition: HasBucket
    DeletionPolicy: RetainExceptOnCreate
    UpdateReplacePolicy: Retain
    Properties:
      Bucket: !Ref SnapshotBucket
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
          - Effect: Deny
            Principal: '*'
            Action: s3:*
            Resource: [!GetAtt SnapshotBucket.Arn, !Sub '${SnapshotBucket.Arn}/*']
            Condition: { Bool: { 'aws:SecureTransport': 'false' } }
          # This holds even if the role gets more permissions.
          - Effect: Deny
            Principal: '*'
            NotAction: [s3:Get*, s3:List*, s3:PutObject, s3:DeleteObject, s3:AbortMultipartUpload]
            Resource: [!GetAtt SnapshotBucket.Arn, !Sub '${SnapshotBucket.Arn}/*']
            Condition: { ArnEquals: { 'aws:PrincipalArn': !GetAtt NodeRole.Arn } }
  # S3 copies new files with this role, and a batch job copies those that exist already. S3 never repeats a copy that
  # was denied, so the role needs all permissions before the replication begins. CopyPolicy names the bucket, and so is
  # changed after it. That is why the role and CopyPolicy also exist without a copy.
  CopyRole:
    Type: AWS::IAM::Role
    Condition: HasBucket
    Properties:
      AssumeRolePolicyDocument:
        Version: '2012-10-17'
        Statement:
          - Effect: Allow
            Principal: { Service: [s3.amazonaws.com, batchoperations.s3.amazonaws.com] }
            Action: sts:AssumeRole
      Tags: [{ Key: 'etcd-aws:cluster', Value: !Ref 'AWS::StackName' }]
  CopyPolicy:
    Type: AWS::IAM::RolePolicy
    Condition: HasBucket
    Properties:
      RoleName: !Ref CopyRole
      PolicyName: copy
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
          - Effect: Allow
            Action: [s3:GetReplicationConfiguration, s3:ListBucket, s3:PutInventoryConfiguration]
            Resource: !GetAtt SnapshotBucket.Arn
          - Effect: Allow
            Action: [s3:GetObjectVersionForReplication, s3:GetObjectVersionAcl, s3:GetObjectVersionTagging, s3:InitiateReplication]
            Resource: !Sub '${SnapshotBucket.Arn}/*'
  CopyTargetPolicy:
    Type: AWS::IAM::RolePolicy
    Condition: HasCopy
    Properties:
      RoleName: !Ref CopyRole
      # Another bucket gets a new policy, and the old policy stays until the update ends.
      PolicyName: !Sub 'to-${CopyBucket}'
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
          - Effect: Allow
            Action: [s3:ReplicateObject, s3:ReplicateDelete, s3:ReplicateTags]
            Resource: !Sub 'arn:${AWS::Partition}:s3:::${CopyBucket}/*'
          - { Effect: Allow, Action: [kms:Decrypt, kms:GenerateDataKey], Resource: !If [HasSnapshotKey, !Ref SnapshotKmsKey, !GetAtt SnapshotKey.Arn] }
          # A replica keeps the bucket key setting of its source, and S3 decrypts a bucket key to check it.
          - !If [HasCopyKey, { Effect: Allow, Action: [kms:Encrypt, kms:GenerateDataKey, kms:Decrypt], Resource: !Ref CopyKmsKey }, !Ref 'AWS::NoValue']

  # --- Machines
  LaunchTemplate:
    Type: AWS::EC2::LaunchTemplate
    Properties:
      TagSpecifications:
        - ResourceType: launch-template
          Tags: [{ Key: Name, Value: !Ref 'AWS::StackName' }, { Key: 'etcd-aws:cluster', Value: !Ref 'AWS::StackName' }]
      LaunchTemplateData:
        ImageId: !Ref ImageId
        InstanceType: !If
          - HasInstanceType
          - !Ref InstanceType
          - !FindInMap [ByArchitecture, !Ref Architecture, InstanceType]
        IamInstanceProfile: { Arn: !GetAtt NodeProfile.Arn }
        KeyName: !If [HasSsh, !Ref KeyName, !Ref 'AWS::NoValue']
        MetadataOptions:
          HttpEndpoint: enabled
          HttpTokens: required
          # A limit of 1 blocks containers that have their own network.
          HttpPutResponseHopLimit: !If [IsFormat1, 2, 1]
        Monitoring: { Enabled: false }
        NetworkInterfaces:
          - DeviceIndex: 0
            AssociatePublicIpAddress: false
            DeleteOnTermination: true
            Groups: [!Ref PeerSecurityGroup]
        BlockDeviceMappings:
          # The root device of both operating systems.
          - DeviceName: /dev/xvda
            Ebs:
              Encrypted: true
              KmsKeyId: !If [HasVolumeKey, !Ref VolumeKmsKeyArn, !Ref 'AWS::NoValue']
              VolumeType: gp3
              VolumeSize: !Ref SystemVolumeSize
              DeleteOnTermination: true
          - DeviceName: /dev/xvdf
            Ebs:
              Encrypted: true
              KmsKeyId: !If [HasVolumeKey, !Ref VolumeKmsKeyArn, !Ref 'AWS::NoValue']
              VolumeType: gp3
              VolumeSize: !Ref DataVolumeSize
              Iops: !Ref DataVolumeIops
              DeleteOnTermination: !If [DeletesVolumes, true, false]
        TagSpecifications:
          - ResourceType: instance
            Tags: [{ Key: Name, Value: !Ref 'AWS::StackName' }, { Key: 'etcd-aws:cluster', Value: !Ref 'AWS::StackName' }]
          - ResourceType: volume
            Tags: [{ Key: Name, Value: !Ref 'AWS::StackName' }, { Key: 'etcd-aws:cluster', Value: !Ref 'AWS::StackName' }]
          - ResourceType: network-interface
            Tags: [{ Key: Name, Value: !Ref 'AWS::StackName' }, { Key: 'etcd-aws:cluster', Value: !Ref 'AWS::StackName' }]
        # Any change of this text replaces the nodes. So the options that were added later bring their own space.
        # Settings stands in single quotes, with '\'' for each of its own, so that the shell takes any text as text.
        UserData:
          Fn::Base64: !Sub
            - |
              #!/bin/bash
              set -euo pipefail
              # Not all images have the AWS CLI. Secrets go to curl's stdin.
              metadata() { # PATH
                  local patient=(-fsS --noproxy '*' --retry 4 --retry-all-errors) url=http://169.254.169.254/latest token
                  token=$(curl "${!patient[@]}" -X PUT -H 'X-aws-ec2-metadata-token-ttl-seconds: 60' "$url/api/token")
                  curl "${!patient[@]}" -H @- "$url/meta-data/$1" <<<"X-aws-ec2-metadata-token: $token"
              }
              request() { # SERVICE [CURL OPTION]...
                  local found
                  found=$(metadata "iam/security-credentials/$(metadata iam/security-credentials/)")
                  entry() { sed -n "s/.*\"$1\" *: *\"\([^\"]*\)\".*/\1/p" <<<"$found"; }
                  curl -fsS --connect-timeout 10 --retry 5 --aws-sigv4 "aws:amz:${AWS::Region}:$1" -K - "${!@:2}" \
                      <<<"-u $(entry AccessKeyId):$(entry SecretAccessKey)"$'\n'"-H \"x-amz-security-token: $(entry Token)\""
              }
              tell_failure() { # the signal comes last, because it ends this instance
                  set +e
                  exec 2>&3
                  cat "$work/errors" >&2
                  line="etcd-aws: setup failed: cannot $step: $(tail -n 3 "$work/errors" | tr -cs ' !#-[]-~' ' ')"
                  printf '\n%s\n' "$line" >>/dev/console
                  id=$(metadata instance-id)
                  logs() { # ACTION MORE
                      request logs -m 5 --retry 1 -H "X-Amz-Target: Logs_20140328.$1" -H 'Content-Type: application/x-amz-json-1.1' \
                          -d "{\"logGroupName\": \"$log\", \"logStreamName\": \"setup/$id\"$2}" 'https://logs.${AWS::Region}.${AWS::URLSuffix}/'
                  }
                  for log in '/etcd-aws/${AWS::StackName}' '${KeptLog}'; do
                      logs CreateLogStream ''
                      logs PutLogEvents ", \"logEvents\": [{\"timestamp\": $(date +%s000), \"message\": \"$line\"}]"
                  done
                  request cloudformation -d 'Action=SignalResource&Version=2010-05-15&Status=FAILURE' \
                      -d 'StackName=${AWS::StackName}&LogicalResourceId=Group' -d "UniqueId=$id" \
                      'https://cloudformation.${AWS::Region}.${AWS::URLSuffix}/'
                  request autoscaling --retry-all-errors --retry-delay 2 -d 'Action=CompleteLifecycleAction&Version=2011-01-01' \
                      -d 'LifecycleHookName=etcd-aws-launch&LifecycleActionResult=ABANDON&AutoScalingGroupName=${AWS::StackName}' \
                      -d "InstanceId=$id" 'https://autoscaling.${AWS::Region}.${AWS::URLSuffix}/'
              }
              work=$(mktemp -d) step='download ${BundleUrl}'
              exec 3>&2 2>"$work/errors"
              trap tell_failure EXIT
              object='${BundleUrl}' object=${!object#s3://}
              request s3 --retry-all-errors -H "x-amz-content-sha256: $(sha256sum </dev/null | cut -d ' ' -f 1)" -o "$work/bundle.tar.gz" \
                  "https://${!object%%/*}.s3.${AWS::Region}.${AWS::URLSuffix}/${!object#*/}"
              step='unpack ${BundleUrl}'
              echo "${BundleSha256}  $work/bundle.tar.gz" | sha256sum --check --quiet
              tar -xzf "$work/bundle.tar.gz" -C /opt
              step='install the package'
              cd /opt/etcd-aws
              if [[ -e /etc/debian_version ]]; then
                  apt-get -qq -y --no-install-recommends -o DPkg::Lock::Timeout=300 install ./*.deb
              else
                  until LC_ALL=C rpm -U ./*.rpm 2>"$work/errors"; do # rpm does not wait for its lock
                      grep -q 'transaction lock' "$work/errors" && ((SECONDS < 300)) || exit 1
                      sleep 2
                  done
              fi
              trap - EXIT # setup reports its own failures
              exec 2>&3 3>&-
              cat "$work/errors" >&2
              rm -r "$work" ./*.deb ./*.rpm
              etcd-aws setup --role member \
                  --etcd '${EtcdUrl}' --etcd-sha256 '${EtcdSha256}' --cluster-token '${Token}' --set 'METADATA_USERS=root,etcd${MoreUsers}' \
                  --data-device auto --group '${AWS::StackName}' ${TlsOption} ${BalancerOption} ${NameOption} ${HealthOption} ${MetricsOption} \
                  --etcd-set "ETCD_QUOTA_BACKEND_BYTES=$((${DatabaseQuota} << 30))" ${AgentOption} ${SnapshotOption}${RestoreOption}${LossOption} --ec2-clock --audit-log '/etcd-aws/${AWS::StackName}' \
                  --etcd-set ETCD_WATCH_PROGRESS_NOTIFY_INTERVAL=5s --set 'AUDIT_LOG_COPY=${KeptLog}' --signal '${AWS::StackName}/Group'${RecoveryOption}${ScrapeOption}${SettingsOption}
            # The certificates must contain the names that clients connect to. Without a load balancer or monitoring, health and
            # metrics stay on the loopback interface.
            - Token: !If [HasToken, !Ref ClusterToken, !Ref 'AWS::StackName']
              TlsOption: !If
                - HasOwnAuthority
                - !Sub '--tls-authority ''${TlsAuthoritySource}:${TlsAuthority}'''
                - !If
                  - HasSecrets
                  - !Sub '--tls-authority secretsmanager:${AuthoritySecret} --tls-client secretsmanager:${ClientSecret}'
                  # This counts as a choice, like --no-tls, which an older bundle would refuse.
                  - '--set ETCD_AWS_ETCD_CLIENT_SCHEME=http'
              BalancerOption: !If [HasTlsBalancer, !Sub '--tls-name ''${NetworkLoadBalancer.DNSName}''', '']
              NameOption: !If [HasTlsName, !Sub '--tls-name ''${DnsName}''', '']
              HealthOption: !If [OpensMetrics, '--etcd-set ETCD_LISTEN_METRICS_URLS=http://0.0.0.0:2381', '']
              MoreUsers: !If [HasMetadataUsers, !Sub ',${MetadataUsers}', '']
              AgentOption: !If [HasAgent, --session-manager, '']
              MetricsOption: !If [HasAlarms, '--metrics', '']
              SnapshotOption: !If
                - HasBucket
                - !Sub '--set ETCD_AWS_BOOTSTRAP_WAIT_IF_BACKUP_EXISTS=true --set ETCD_AWS_SNAPSHOT_LOCATION=s3://${SnapshotBucket}'
                - ''
              RestoreOption: !If [HasRestore, !Sub ' --set ''ETCD_AWS_BOOTSTRAP_RESTORE_FROM=${RestoreFrom}''', '']
              LossOption: !If [AcceptsLoss, ' --set ETCD_AWS_BOOTSTRAP_ACCEPT_DATA_LOSS=true', '']
              RecoveryOption: !If [Recovers, ' --set ETCD_AWS_RECOVERY_AUTOMATIC=on', '']
              ScrapeOption: !If [IsScraped, ' --set ETCD_AWS_MANAGEMENT_METRICS_ADDRESS=0.0.0.0:2382', '']
              SettingsOption: !If
                - HasSettings
                - !Join ['', [" --settings '", !Join ["'\\''", !Split ["'", !Ref Settings]], "'"]]
                - ''

  Group:
    Type: AWS::AutoScaling::AutoScalingGroup
    # A new group would be a new, empty cluster. The fixed name makes a replacement fail. If the group is replaced
    # anyway, the old one is kept.
    DeletionPolicy: Delete
    UpdateReplacePolicy: Retain
    CreationPolicy:
      ResourceSignal:
        Count: !Ref ClusterSize
        Timeout: !If [HasRestore, PT60M, PT20M]
    UpdatePolicy:
      # docs/install/cloudformation.md explains the steps of an update, and the lifecycle hooks.
      AutoScalingRollingUpdate:
        MaxBatchSize: 1
        MinInstancesInService: !Ref ClusterSize
        MinSuccessfulInstancesPercent: 100
        WaitOnResourceSignals: true
        PauseTime: PT20M
        SuspendProcesses: [AZRebalance, AlarmNotification, HealthCheck, ReplaceUnhealthy, ScheduledActions]
      AutoScalingReplacingUpdate: { WillReplace: false }
      AutoScalingScheduledAction: { IgnoreUnmodifiedGroupSizeProperties: true }
    DependsOn: [InstallPolicy, AuditPolicy, AuditStream, KeptStream, PeersToPeers, PeersFromPeers, ClientsToEtcd, EtcdFromClients]
    Metadata:
      # Terminating nodes need these. DependsOn cannot name a resource with a condition.
      AlsoDependsOn:
        - !If [HasBucket, [!Ref SnapshotPolicy, !Ref BucketPolicy, !Ref CopyPolicy], '']
        - !If [HasRestore, !Ref RestorePolicy, '']
        - !If [HasAlarms, !Ref MetricsPolicy, '']
        - !If [HasAgent, !Ref SessionManagerPolicy, '']
        - !If [HasSsh, !Ref SshFromOperators, '']
        - !If [IsScraped, !Ref MetricsFromMonitoring, '']
        - !If [HasBalancer, [!Ref ClientsToLoadBalancer, !Ref EtcdFromLoadBalancer, !Ref HealthFromLoadBalancer], '']
    Properties:
      AutoScalingGroupName: !Ref AWS::StackName
      DeletionProtection: !If [SetsProtection, !If [IsProtected, prevent-all-deletion, none], !Ref 'AWS::NoValue']
      MinSize: !Ref ClusterSize
      DesiredCapacity: !Ref ClusterSize
      MaxSize: !FindInMap [Size, !Ref ClusterSize, WithOneMore]
      VPCZoneIdentifier: !Ref SubnetIds
      LaunchTemplate:
        LaunchTemplateId: !Ref LaunchTemplate
        Version: !GetAtt LaunchTemplate.LatestVersionNumber
      # Never use ELB: without quorum every node fails that check, and the group would terminate all nodes with their data.
      HealthCheckType: EC2
      HealthCheckGracePeriod: 300
      TerminationPolicies: [OldestLaunchTemplate, OldestInstance]
      MetricsCollection:
        - Granularity: 1Minute
      TargetGroupARNs: !If [HasBalancer, [!Ref TargetGroup], !Ref 'AWS::NoValue']
      LifecycleHookSpecificationList:
        - LifecycleHookName: etcd-aws-launch
          LifecycleTransition: autoscaling:EC2_INSTANCE_LAUNCHING
          HeartbeatTimeout: !If [HasRestore, 3600, 1200]
          DefaultResult: ABANDON
        - LifecycleHookName: etcd-aws-terminate
          LifecycleTransition: autoscaling:EC2_INSTANCE_TERMINATING
          HeartbeatTimeout: 300
          DefaultResult: CONTINUE
      Tags:
        - { Key: Name, Value: !Ref 'AWS::StackName', PropagateAtLaunch: false }
        - { Key: 'etcd-aws:cluster', Value: !Ref 'AWS::StackName', PropagateAtLaunch: false }

  # --- Load balancer and name
  LoadBalancerSecurityGroup:
    Type: AWS::EC2::SecurityGroup
    Condition: HasBalancer
    Properties:
      GroupDescription: !If [IsFormat1, !Sub 'The load balancer of the etcd of ${AWS::StackName}', !Sub 'Load balancer of the etcd cluster ${AWS::StackName}']
      VpcId: !Ref VpcId
      SecurityGroupIngress:
        - { IpProtocol: tcp, FromPort: 2379, ToPort: 2379, SourceSecurityGroupId: !Ref ClientSecurityGroup, Description: etcd for clients }
      SecurityGroupEgress:
        - { IpProtocol: tcp, FromPort: 2379, ToPort: 2379, DestinationSecurityGroupId: !Ref PeerSecurityGroup, Description: etcd }
        - { IpProtocol: tcp, FromPort: 2381, ToPort: 2381, DestinationSecurityGroupId: !Ref PeerSecurityGroup, Description: Health checks }
      Tags: [{ Key: Name, Value: !Sub '${AWS::StackName}-balancer' }, { Key: 'etcd-aws:cluster', Value: !Ref 'AWS::StackName' }]
  ClientsToLoadBalancer:
    Type: AWS::EC2::SecurityGroupEgress
    Condition: HasBalancer
    Properties:
      GroupId: !Ref ClientSecurityGroup
      DestinationSecurityGroupId: !Ref LoadBalancerSecurityGroup
      IpProtocol: tcp
      FromPort: 2379
      ToPort: 2379
      Description: etcd through the load balancer
  EtcdFromLoadBalancer:
    Type: AWS::EC2::SecurityGroupIngress
    Condition: HasBalancer
    Properties:
      GroupId: !Ref PeerSecurityGroup
      SourceSecurityGroupId: !Ref LoadBalancerSecurityGroup
      IpProtocol: tcp
      FromPort: 2379
      ToPort: 2379
      Description: etcd through the load balancer
  HealthFromLoadBalancer:
    Type: AWS::EC2::SecurityGroupIngress
    Condition: HasBalancer
    Properties:
      GroupId: !Ref PeerSecurityGroup
      SourceSecurityGroupId: !Ref LoadBalancerSecurityGroup
      IpProtocol: tcp
      FromPort: 2381
      ToPort: 2381
      Description: Health checks
  NetworkLoadBalancer:
    Type: AWS::ElasticLoadBalancingV2::LoadBalancer
    Condition: HasBalancer
    Properties:
      Type: network
      Scheme: internal
      Subnets: !Ref SubnetIds
      SecurityGroups: [!Ref LoadBalancerSecurityGroup]
      LoadBalancerAttributes:
        - { Key: load_balancing.cross_zone.enabled, Value: 'true' }
      Tags: [{ Key: Name, Value: !Ref 'AWS::StackName' }, { Key: 'etcd-aws:cluster', Value: !Ref 'AWS::StackName' }]
  TargetGroup:
    Type: AWS::ElasticLoadBalancingV2::TargetGroup
    Condition: HasBalancer
    Properties:
      VpcId: !Ref VpcId
      Protocol: TCP
      Port: 2379
      TargetType: instance
      # An open port does not prove quorum. /readyz requires quorum, and since etcd 3.6 it also fails on a learner.
      # The old members of a stack of format 1 would all fail this check during an update.
      HealthCheckProtocol: !If [IsFormat1, TCP, HTTP]
      HealthCheckPort: !If [IsFormat1, !Ref 'AWS::NoValue', '2381']
      HealthCheckPath: !If [IsFormat1, !Ref 'AWS::NoValue', /readyz]
      HealthCheckIntervalSeconds: !If [IsFormat1, 10, 5]
      HealthCheckTimeoutSeconds: !If [IsFormat1, !Ref 'AWS::NoValue', 3]
      HealthyThresholdCount: 2
      UnhealthyThresholdCount: 2
      TargetGroupAttributes:
        - { Key: preserve_client_ip.enabled, Value: 'false' }
        - { Key: deregistration_delay.timeout_seconds, Value: '30' }
        # Otherwise long-lived watches would stay connected to a member that may be gone.
        - { Key: deregistration_delay.connection_termination.enabled, Value: 'true' }
      Tags: [{ Key: Name, Value: !Ref 'AWS::StackName' }, { Key: 'etcd-aws:cluster', Value: !Ref 'AWS::StackName' }]
  Listener:
    Type: AWS::ElasticLoadBalancingV2::Listener
    Condition: HasBalancer
    Properties:
      LoadBalancerArn: !Ref NetworkLoadBalancer
      Protocol: TCP
      Port: 2379
      DefaultActions:
        - Type: forward
          TargetGroupArn: !Ref TargetGroup
  DnsRecord:
    Type: AWS::Route53::RecordSet
    Condition: HasDnsName
    Properties:
      HostedZoneId: !Ref HostedZoneId
      Name: !Ref DnsName
      Type: A
      AliasTarget:
        DNSName: !GetAtt NetworkLoadBalancer.DNSName
        HostedZoneId: !GetAtt NetworkLoadBalancer.CanonicalHostedZoneID
        EvaluateTargetHealth: false

  # --- Alarms
  # Not encrypted, because CloudWatch cannot use the default key of SNS.
  EmailTopic:
    Type: AWS::SNS::Topic
    Condition: HasEmail
    Properties:
      Tags: [{ Key: 'etcd-aws:cluster', Value: !Ref 'AWS::StackName' }]
  EmailSubscription:
    Type: AWS::SNS::Subscription
    Condition: HasEmail
    Properties: { TopicArn: !Ref EmailTopic, Protocol: email, Endpoint: !Ref AlarmEmail }
  # Some alarms ignore missing metrics, because NotReadyAlarm covers that. The others warm up, so that the minutes before the
  # cluster has formed do not raise them. cfn-lint does not know WarmUpConfiguration yet.
  NotReadyAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Metadata: { cfn-lint: { config: { ignore_checks: [E3002] } } }
    Properties:
      AlarmDescription: >-
        etcd on a node is not a healthy voter, or a node sends no metrics. On each node, run "systemctl status etcd-aws
        etcd" and "curl 127.0.0.1:2378/status".
      # A node whose periodic mode is dead or hangs sends nothing, so the reports are counted. A comparison takes a missing value as 0.
      Metrics:
        - { Id: all_ready, Expression: 'IF(reports < nodes, 0, ready)' }
        - Id: ready
          ReturnData: false
          MetricStat: { Stat: Minimum, Period: 60, Metric: { Namespace: etcd-aws, MetricName: Ready, Dimensions: [{ Name: Group, Value: !Ref Group }] } }
        - Id: reports
          ReturnData: false
          MetricStat: { Stat: SampleCount, Period: 60, Metric: { Namespace: etcd-aws, MetricName: Ready, Dimensions: [{ Name: Group, Value: !Ref Group }] } }
        - Id: nodes
          ReturnData: false
          MetricStat: { Stat: Maximum, Period: 60, Metric: { Namespace: etcd-aws, MetricName: Nodes, Dimensions: [{ Name: Group, Value: !Ref Group }] } }
      EvaluationPeriods: 5
      DatapointsToAlarm: 4
      Threshold: 1
      ComparisonOperator: LessThanThreshold
      TreatMissingData: breaching
      WarmUpConfiguration: { WarmUpPeriodDurationInMinutes: 5, OnlyStartEvaluatingAfterWarmUpPeriodEnds: true }
      AlarmActions: [!If [HasEmail, !Ref EmailTopic, !Ref 'AWS::NoValue'], !If [HasTopic, !Ref AlarmTopicArn, !Ref 'AWS::NoValue']]
      OKActions: [!If [HasEmail, !Ref EmailTopic, !Ref 'AWS::NoValue'], !If [HasTopic, !Ref AlarmTopicArn, !Ref 'AWS::NoValue']]
      Tags: [{ Key: 'etcd-aws:cluster', Value: !Ref 'AWS::StackName' }]
  NoLeaderAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Metadata: { cfn-lint: { config: { ignore_checks: [E3002] } } }
    Properties:
      AlarmDescription: >-
        No node reports a leader. Unless etcd-aws has stopped on all nodes, the cluster has no quorum and accepts no
        writes. Do not terminate instances. Bring back the members that have data.
      Namespace: etcd-aws
      MetricName: HasLeader
      Dimensions: [{ Name: Group, Value: !Ref Group }]
      Statistic: Maximum
      Period: 60
      EvaluationPeriods: 2
      Threshold: 1
      ComparisonOperator: LessThanThreshold
      TreatMissingData: breaching
      WarmUpConfiguration: { WarmUpPeriodDurationInMinutes: 5, OnlyStartEvaluatingAfterWarmUpPeriodEnds: true }
      AlarmActions: [!If [HasEmail, !Ref EmailTopic, !Ref 'AWS::NoValue'], !If [HasTopic, !Ref AlarmTopicArn, !Ref 'AWS::NoValue']]
      OKActions: [!If [HasEmail, !Ref EmailTopic, !Ref 'AWS::NoValue'], !If [HasTopic, !Ref AlarmTopicArn, !Ref 'AWS::NoValue']]
      Tags: [{ Key: 'etcd-aws:cluster', Value: !Ref 'AWS::StackName' }]
  NotConvergedAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Metadata: { cfn-lint: { config: { ignore_checks: [E3002] } } }
    Properties:
      AlarmDescription: >-
        The members have not matched the group's instances for 8 of the last 10 minutes. A dead member cannot be
        removed, or a node cannot join. To see why, run "curl 127.0.0.1:2378/status" on a node.
      Namespace: etcd-aws
      MetricName: Converged
      Dimensions: [{ Name: Group, Value: !Ref Group }]
      Statistic: Minimum
      Period: 60
      EvaluationPeriods: 10
      DatapointsToAlarm: 8
      Threshold: 1
      ComparisonOperator: LessThanThreshold
      TreatMissingData: breaching
      WarmUpConfiguration: { WarmUpPeriodDurationInMinutes: 5, OnlyStartEvaluatingAfterWarmUpPeriodEnds: true }
      AlarmActions: [!If [HasEmail, !Ref EmailTopic, !Ref 'AWS::NoValue'], !If [HasTopic, !Ref AlarmTopicArn, !Ref 'AWS::NoValue']]
      OKActions: [!If [HasEmail, !Ref EmailTopic, !Ref 'AWS::NoValue'], !If [HasTopic, !Ref AlarmTopicArn, !Ref 'AWS::NoValue']]
      Tags: [{ Key: 'etcd-aws:cluster', Value: !Ref 'AWS::StackName' }]
  CertificateAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasCertificateAlarm
    Properties:
      AlarmDescription: >-
        A certificate or the certificate authority expires within 21 days. After that, nodes and clients cannot connect.
        On the node, run "journalctl -u etcd-aws-certificates". See "Rotate certificates" in docs/connect/tls.md.
      Namespace: etcd-aws
      MetricName: CertificateDays
      Dimensions: [{ Name: Group, Value: !Ref Group }]
      Statistic: Minimum
      Period: 300
      EvaluationPeriods: 1
      Threshold: 21
      ComparisonOperator: LessThanThreshold
      TreatMissingData: notBreaching
      AlarmActions: [!If [HasEmail, !Ref EmailTopic, !Ref 'AWS::NoValue'], !If [HasTopic, !Ref AlarmTopicArn, !Ref 'AWS::NoValue']]
      OKActions: [!If [HasEmail, !Ref EmailTopic, !Ref 'AWS::NoValue'], !If [HasTopic, !Ref AlarmTopicArn, !Ref 'AWS::NoValue']]
      Tags: [{ Key: 'etcd-aws:cluster', Value: !Ref 'AWS::StackName' }]
  DatabaseAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      AlarmDescription: >-
        etcd's database has used 85 % of its quota (DatabaseQuota). When it is full, the cluster refuses all writes. Run etcd-aws usage,
        or see "The database is nearly full" in docs/operate/runbooks.md.
      Namespace: etcd-aws
      MetricName: DatabaseUsed
      Dimensions: [{ Name: Group, Value: !Ref Group }]
      Statistic: Maximum
      Period: 300
      EvaluationPeriods: 2
      Threshold: 85
      ComparisonOperator: GreaterThanThreshold
      TreatMissingData: notBreaching
      AlarmActions: [!If [HasEmail, !Ref EmailTopic, !Ref 'AWS::NoValue'], !If [HasTopic, !Ref AlarmTopicArn, !Ref 'AWS::NoValue']]
      OKActions: [!If [HasEmail, !Ref EmailTopic, !Ref 'AWS::NoValue'], !If [HasTopic, !Ref AlarmTopicArn, !Ref 'AWS::NoValue']]
      Tags: [{ Key: 'etcd-aws:cluster', Value: !Ref 'AWS::StackName' }]
  DataVolumeAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      AlarmDescription: A data volume is 80 % full. When it is full, etcd stops. See "The data volume is nearly full" in docs/operate/runbooks.md.
      Namespace: etcd-aws
      MetricName: DataVolumeUsed
      Dimensions: [{ Name: Group, Value: !Ref Group }]
      Statistic: Maximum
      Period: 300
      EvaluationPeriods: 2
      Threshold: 80
      ComparisonOperator: GreaterThanThreshold
      TreatMissingData: notBreaching
      AlarmActions: [!If [HasEmail, !Ref EmailTopic, !Ref 'AWS::NoValue'], !If [HasTopic, !Ref AlarmTopicArn, !Ref 'AWS::NoValue']]
      OKActions: [!If [HasEmail, !Ref EmailTopic, !Ref 'AWS::NoValue'], !If [HasTopic, !Ref AlarmTopicArn, !Ref 'AWS::NoValue']]
      Tags: [{ Key: 'etcd-aws:cluster', Value: !Ref 'AWS::StackName' }]
  BackupAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasBackupAlarm
    Properties:
      AlarmDescription: >-
        Snapshots or recorded changes are missing, or restore drills fail or cannot run. If the nodes are lost now, you may be unable
        to restore the data. On a node, run "etcd-aws doctor".
      Namespace: etcd-aws
      MetricName: BackedUp
      Dimensions: [{ Name: Group, Value: !Ref Group }]
      Statistic: Minimum
      Period: 300
      EvaluationPeriods: 3
      Threshold: 1
      ComparisonOperator: LessThanThreshold
      TreatMissingData: notBreaching
      AlarmActions: [!If [HasEmail, !Ref EmailTopic, !Ref 'AWS::NoValue'], !If [HasTopic, !Ref AlarmTopicArn, !Ref 'AWS::NoValue']]
      OKActions: [!If [HasEmail, !Ref EmailTopic, !Ref 'AWS::NoValue'], !If [HasTopic, !Ref AlarmTopicArn, !Ref 'AWS::NoValue']]
      Tags: [{ Key: 'etcd-aws:cluster', Value: !Ref 'AWS::StackName' }]
  DataDiffersAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      AlarmDescription: The members have had different data. See "The data of a member differs" in docs/operate/runbooks.md.
      Namespace: etcd-aws
      MetricName: DataDiffers
      Dimensions: [{ Name: Group, Value: !Ref Group }]
      Statistic: Maximum
      Period: 60
      EvaluationPeriods: 15
      DatapointsToAlarm: 1
      Threshold: 0
      ComparisonOperator: GreaterThanThreshold
      TreatMissingData: notBreaching
      AlarmActions: [!If [HasEmail, !Ref EmailTopic, !Ref 'AWS::NoValue'], !If [HasTopic, !Ref AlarmTopicArn, !Ref 'AWS::NoValue']]
      OKActions: [!If [HasEmail, !Ref EmailTopic, !Ref 'AWS::NoValue'], !If [HasTopic, !Ref AlarmTopicArn, !Ref 'AWS::NoValue']]
      Tags: [{ Key: 'etcd-aws:cluster', Value: !Ref 'AWS::StackName' }]
  RecoveryAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      AlarmDescription: The cluster was lost, and has restored itself. "etcd-aws status" says which writes may be lost.
      Namespace: etcd-aws
      MetricName: Recovered
      Dimensions: [{ Name: Group, Value: !Ref Group }]
      Statistic: Maximum
      Period: 60
      EvaluationPeriods: 1
      Threshold: 0
      ComparisonOperator: GreaterThanThreshold
      TreatMissingData: notBreaching
      AlarmActions: [!If [HasEmail, !Ref EmailTopic, !Ref 'AWS::NoValue'], !If [HasTopic, !Ref AlarmTopicArn, !Ref 'AWS::NoValue']]
      OKActions: [!If [HasEmail, !Ref EmailTopic, !Ref 'AWS::NoValue'], !If [HasTopic, !Ref AlarmTopicArn, !Ref 'AWS::NoValue']]
      Tags: [{ Key: 'etcd-aws:cluster', Value: !Ref 'AWS::StackName' }]
  # S3 reports failures in this region, but the lag in the region of the copy. So backup-copy.yaml has that alarm.
  CopyFailedAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasCopyAlarm
    Properties:
      AlarmDescription: S3 failed to copy a file of the backup, and does not try again. See "Alarms of the copy" in docs/backup/backups.md.
      Namespace: AWS/S3
      MetricName: OperationsFailedReplication
      Dimensions:
        - { Name: SourceBucket, Value: !Ref SnapshotBucket }
        - { Name: DestinationBucket, Value: !Ref CopyBucket }
        - { Name: RuleId, Value: copy }
      Statistic: Sum
      Period: 3600
      EvaluationPeriods: 1
      Threshold: 0
      ComparisonOperator: GreaterThanThreshold
      TreatMissingData: notBreaching
      AlarmActions: [!If [HasEmail, !Ref EmailTopic, !Ref 'AWS::NoValue'], !If [HasTopic, !Ref AlarmTopicArn, !Ref 'AWS::NoValue']]
      OKActions: [!If [HasEmail, !Ref EmailTopic, !Ref 'AWS::NoValue'], !If [HasTopic, !Ref AlarmTopicArn, !Ref 'AWS::NoValue']]
      Tags: [{ Key: 'etcd-aws:cluster', Value: !Ref 'AWS::StackName' }]

Outputs:
  ClientSecretArn:
    Condition: HasSecrets
    Description: The secret that contains the client certificate. Use it as TlsClientSecretArn of a proxy stack.
    Value: !Ref ClientSecret
    Export: { Name: !Sub '${AWS::StackName}-ClientSecretArn' }
  SnapshotLocation:
    Condition: HasBucket
    Description: The location of the snapshots (ETCD_AWS_SNAPSHOT_LOCATION).
    Value: !Sub 's3://${SnapshotBucket}'
  CopyRoleArn:
    Condition: HasCopy
    Description: The IAM role with which S3 copies the backup.
    Value: !GetAtt CopyRole.Arn
  GroupName:
    Description: The auto scaling group of the members. Use it as PROXY_ASG of a proxy, or with `scripts/endpoints --group`.
    Value: !Ref Group
    Export: { Name: !Sub '${AWS::StackName}-GroupName' }
  ClientSecurityGroupId:
    Description: The client security group. Attach it to the machines that may use this cluster.
    Value: !Ref ClientSecurityGroup
    Export: { Name: !Sub '${AWS::StackName}-ClientSecurityGroupId' }
  PeerSecurityGroupId:
    Description: The security group of the members.
    Value: !Ref PeerSecurityGroup
    Export: { Name: !Sub '${AWS::StackName}-PeerSecurityGroupId' }
  NodeRoleArn:
    Description: The IAM role of the members.
    Value: !GetAtt NodeRole.Arn
  ClientScheme:
    Description: The URL scheme for clients, http or https.
    Value: !If [HasTls, https, http]
    Export: { Name: !Sub '${AWS::StackName}-ClientScheme' }
  StatusCommand:
    Condition: HasAgent
    Description: A command that shows the cluster on your own machine. Other commands work in place of status.
    Value: !Sub AWS_REGION=${AWS::Region} etcd-aws --group ${Group} status
  EndpointsCommand:
    Description: A command that prints the current endpoints.
    Value: !Sub
      - scripts/endpoints --group ${Group} --scheme ${Scheme}
      - Scheme: !If [HasTls, https, http]
  Endpoint:
    Condition: HasBalancer
    Description: The endpoint of the load balancer. It does not change when members are replaced.
    Value: !Sub
      - '${Scheme}://${Name}:2379'
      - { Scheme: !If [HasTls, https, http], Name: !If [HasDnsName, !Ref DnsName, !GetAtt NetworkLoadBalancer.DNSName] }
    Export: { Name: !Sub '${AWS::StackName}-Endpoint' }
