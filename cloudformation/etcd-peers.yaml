AWSTemplateFormatVersion: '2010-09-09'
Description: >-
  An etcd cluster that runs itself: an auto scaling group whose instances run etcd and etcd-aws. etcd-aws forms the
  cluster, lets new instances join, takes dead ones out, and completes the group's lifecycle hooks.

Metadata:
  AWS::CloudFormation::Interface:
    ParameterGroups:
      - Label: { default: Cluster }
        Parameters: [ClusterSize, ClusterToken]
      - Label: { default: Network }
        Parameters: [VpcId, SubnetIds]
      - Label: { default: Machines }
        Parameters: [Architecture, ImageId, InstanceType]
      - Label: { default: Disks }
        Parameters: [DataVolumeSize, DatabaseQuota, DataVolumeIops, VolumeKmsKeyArn, DataVolumesOnTermination]
      - Label: { default: Backups }
        Parameters: [Snapshots]
      - Label: { default: 'Releases, each checked against its SHA-256' }
        Parameters: [BundleUrl, BundleSha256, EtcdUrl, EtcdSha256]
      - Label: { default: TLS }
        Parameters: [Tls, TlsKmsKeyArn]
      - Label: { default: Access }
        Parameters: [AdminAccess, KeyName, SshSecurityGroupId]
      - Label: { default: Names }
        Parameters: [LoadBalancer, HostedZoneId, DnsName]
      - Label: { default: Alarms }
        Parameters: [Alarms, AlarmTopicArn]
    ParameterLabels:
      ClusterSize: { default: Number of members }
      ClusterToken: { default: Token of the cluster }
      VpcId: { default: VPC }
      SubnetIds: { default: Subnets }
      Architecture: { default: Architecture }
      ImageId: { default: Image }
      InstanceType: { default: Instance type }
      DataVolumeSize: { default: Size of the data volume }
      DatabaseQuota: { default: Most that etcd holds }
      DataVolumeIops: { default: I/O operations a second of the data volume }
      VolumeKmsKeyArn: { default: Key of the volumes }
      DataVolumesOnTermination: { default: Data volumes of terminated instances }
      Snapshots: { default: Snapshots in S3 }
      BundleUrl: { default: etcd-aws bundle }
      BundleSha256: { default: SHA-256 of the bundle }
      EtcdUrl: { default: etcd release }
      EtcdSha256: { default: SHA-256 of the etcd release }
      Tls: { default: TLS }
      TlsKmsKeyArn: { default: Key of the secrets }
      AdminAccess: { default: Access for operators }
      KeyName: { default: SSH key }
      SshSecurityGroupId: { default: Source of SSH }
      LoadBalancer: { default: Internal load balancer }
      HostedZoneId: { default: Hosted zone }
      DnsName: { default: DNS name }
      Alarms: { default: CloudWatch alarms }
      AlarmTopicArn: { default: Topic to notify }

Parameters:
  ClusterSize:
    Type: String
    Default: '3'
    AllowedValues: ['1', '3', '5', '7']
    Description: >-
      How many members. 3 survive the loss of one, 5 of two, 7 of three. Always odd: an even member more tolerates no
      further loss.
    ConstraintDescription: 1, 3, 5 or 7. An even number of members tolerates no more losses than one member fewer.
  ClusterToken:
    Type: String
    Default: ''
    AllowedPattern: '[A-Za-z0-9._-]{0,64}'
    Description: >-
      What the id of the cluster is derived with, so that clusters cannot talk across when addresses are used again.
      Empty: the name of the stack. Never change it while the cluster lives.
    ConstraintDescription: at most 64 letters, digits, dots, dashes and underscores.
  VpcId:
    Type: AWS::EC2::VPC::Id
    Description: The VPC of the subnets.
  SubnetIds:
    Type: List<AWS::EC2::Subnet::Id>
    Description: Subnets to spread the members over, best one in each of three zones. They must reach AWS's endpoints.
  Architecture:
    Type: String
    Default: amd64
    AllowedValues: [amd64, arm64]
    Description: Must fit the instance type and the etcd release.
  ImageId:
    Type: AWS::EC2::Image::Id
    Description: >-
      Amazon Linux 2023 or Debian, for the architecture above. `scripts/deploy stack` looks up the newest one when it creates
      the stack, and later only if you ask for it, because a change replaces the machines one by one. The root device must be
      /dev/xvda.
  InstanceType:
    Type: String
    Default: ''
    AllowedPattern: '([a-z0-9-]+\.[a-z0-9-]+)?'
    Description: 'Empty: t3.medium or t4g.medium, which is enough to try it. etcd wants fast disks more than processors.'
    ConstraintDescription: an instance type such as m7g.large, or empty.
  DataVolumeSize:
    Type: Number
    Default: 20
    MinValue: 4
    MaxValue: 1024
    Description: GiB for /var/lib/etcd. It should be four times the quota; the rest is etcd's log and what was set aside.
  DatabaseQuota:
    Type: Number
    Default: 2
    MinValue: 1
    MaxValue: 8
    Description: GiB. If one member reaches it, the whole cluster refuses writes. A change replaces all nodes, one after another.
  DataVolumeIops:
    Type: Number
    Default: 3000
    MinValue: 3000
    MaxValue: 16000
    Description: For the gp3 volume. 3000 are included in its price; more want a GiB of the volume for each 500.
  VolumeKmsKeyArn:
    Type: String
    Default: ''
    AllowedPattern: '(arn:[a-z-]+:kms:[a-z0-9-]+:\d{12}:key/[A-Za-z0-9-]+)?'
    Description: >-
      The KMS key for all volumes. Empty: the account's default key for EBS. The service-linked role of Auto Scaling
      needs to be allowed to use a key of your own, or no instance starts.
    ConstraintDescription: the ARN of a KMS key, or empty.
  DataVolumesOnTermination:
    Type: String
    Default: delete
    AllowedValues: [delete, keep]
    Description: >-
      delete: a terminated instance takes its copy with it; the cluster has the others. keep: volumes stay (and cost)
      until you delete them, also after the stack is deleted.
  Snapshots:
    Type: String
    Default: 'yes'
    AllowedValues: ['no', 'yes']
    Description: >-
      Saves etcd's data every 30 minutes in an S3 bucket of its own. The bucket stays (and costs) until you delete it, also
      after the stack is deleted.
  BundleUrl:
    Type: String
    AllowedPattern: 's3://[a-z0-9-]+/[A-Za-z0-9/_.-]+'
    Description: The bundle that `scripts/deploy bundle` makes, in a bucket of this region. `scripts/deploy stack` puts it there.
    ConstraintDescription: s3://bucket/key, and no dots in the bucket's name.
  BundleSha256:
    Type: String
    AllowedPattern: '[0-9a-f]{64}'
    Description: As `scripts/deploy bundle` prints it.
    ConstraintDescription: 64 hexadecimal digits in lower case.
  EtcdUrl:
    Type: String
    AllowedPattern: 's3://[a-z0-9-]+/[A-Za-z0-9/_.-]+'
    Description: >-
      A release archive of etcd for the architecture above, in a bucket of this region. `scripts/deploy stack` puts it there.
    ConstraintDescription: s3://bucket/key, and no dots in the bucket's name.
  EtcdSha256:
    Type: String
    AllowedPattern: '[0-9a-f]{64}'
    Description: From the SHA256SUMS file of the release.
    ConstraintDescription: 64 hexadecimal digits in lower case.
  Tls:
    Type: String
    Default: 'yes'
    AllowedValues: ['no', 'yes']
    Description: >-
      yes: the cluster makes its own certificate authority, in a secret of this stack, and all sides need a certificate. no:
      whoever is in the client security group reads and writes everything. Never change it while the cluster lives.
  TlsKmsKeyArn:
    Type: String
    Default: ''
    AllowedPattern: '(arn:[a-z-]+:kms:[a-z0-9-]+:\d{12}:key/[A-Za-z0-9-]+)?'
    Description: 'The KMS key for the secrets. Empty: the account''s default key for Secrets Manager.'
    ConstraintDescription: the ARN of a KMS key, or empty.
  AdminAccess:
    Type: String
    Default: session-manager
    AllowedValues: [session-manager, ssh, none]
    Description: How operators get onto a node. With session-manager nothing listens.
  KeyName:
    Type: String
    Default: ''
    Description: 'For ssh: the name of the EC2 key pair.'
  SshSecurityGroupId:
    Type: String
    Default: ''
    AllowedPattern: '(sg-[0-9a-f]{8,17})?'
    Description: 'For ssh: the security group of the machines that it may come from.'
    ConstraintDescription: the id of a security group, or empty.
  LoadBalancer:
    Type: String
    Default: 'no'
    AllowedValues: ['no', 'yes']
    Description: >-
      An internal network load balancer, for clients that cannot follow changing endpoints. Clients that can should
      have the endpoints themselves (`scripts/endpoints`).
  HostedZoneId:
    Type: String
    Default: ''
    AllowedPattern: '(Z[A-Z0-9]{5,31})?'
    Description: The private hosted zone for a name of the load balancer.
    ConstraintDescription: the id of a hosted zone, or empty.
  DnsName:
    Type: String
    Default: ''
    AllowedPattern: '([A-Za-z0-9_-]+(\.[A-Za-z0-9_-]+)+)?'
    Description: 'That name, in the zone: etcd.example.internal.'
    ConstraintDescription: a DNS name without a dot at its end, or empty.
  Alarms:
    Type: String
    Default: 'yes'
    AllowedValues: ['no', 'yes']
    Description: Six alarms, and six metrics that each node sends every minute.
  AlarmTopicArn:
    Type: String
    Default: ''
    AllowedPattern: '(arn:[a-z-]+:sns:[a-z0-9-]+:\d{12}:[A-Za-z0-9_.-]+)?'
    Description: The SNS topic that the alarms notify.
    ConstraintDescription: the ARN of a topic, or empty.

Rules:
  SubnetsAreOfTheVpc:
    Assertions:
      - Assert: !EachMemberEquals [!ValueOfAll ['AWS::EC2::Subnet::Id', VpcId], !Ref VpcId]
        AssertDescription: Every subnet must be in the VPC.
  SshNeedsKeyAndSource:
    RuleCondition: !Equals [!Ref AdminAccess, ssh]
    Assertions:
      - Assert: !Not [!Equals [!Ref KeyName, '']]
        AssertDescription: SSH needs the name of a key pair in KeyName.
      - Assert: !Not [!Equals [!Ref SshSecurityGroupId, '']]
        AssertDescription: SSH needs the security group it may come from in SshSecurityGroupId.
  ANameNeedsALoadBalancer:
    RuleCondition: !Not [!Equals [!Ref DnsName, '']]
    Assertions:
      - Assert: !Equals [!Ref LoadBalancer, 'yes']
        AssertDescription: The DNS name is that of the load balancer. Say LoadBalancer=yes.
      - Assert: !Not [!Equals [!Ref HostedZoneId, '']]
        AssertDescription: A DNS name needs the hosted zone that it is in.

Mappings:
  ByArchitecture:
    amd64: { InstanceType: t3.medium }
    arm64: { InstanceType: t4g.medium }
  Size: # one instance more while a node is replaced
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
  HasTlsKey: !And [!Condition HasTls, !Not [!Equals [!Ref TlsKmsKeyArn, '']]]
  HasSessionManager: !Equals [!Ref AdminAccess, session-manager]
  HasSsh: !And [!Equals [!Ref AdminAccess, ssh], !Not [!Equals [!Ref SshSecurityGroupId, '']]]
  HasLoadBalancer: !Equals [!Ref LoadBalancer, 'yes']
  HasDnsName: !And [!Condition HasLoadBalancer, !Not [!Equals [!Ref DnsName, '']]]
  HasTlsBalancer: !And [!Condition HasTls, !Condition HasLoadBalancer]
  HasTlsName: !And [!Condition HasTls, !Condition HasDnsName]
  HasSnapshots: !Equals [!Ref Snapshots, 'yes']
  HasAlarms: !Equals [!Ref Alarms, 'yes']
  HasCertificateAlarm: !And [!Condition HasTls, !Condition HasAlarms]
  HasBackupAlarm: !And [!Condition HasSnapshots, !Condition HasAlarms]
  HasAlarmTopic: !And [!Condition HasAlarms, !Not [!Equals [!Ref AlarmTopicArn, '']]]

Resources:
  # --- Network -------------------------------------------------------------------------------------------------------
  ClientSecurityGroup:
    Type: AWS::EC2::SecurityGroup
    Properties:
      GroupDescription: !Sub 'May use the etcd of ${AWS::StackName}'
      VpcId: !Ref VpcId
      SecurityGroupEgress:
        # Without any rule EC2 would add one that allows everything.
        - { IpProtocol: icmp, FromPort: -1, ToPort: -1, CidrIp: 127.0.0.1/32, Description: Nothing but what is below }
      Tags:
        - { Key: Name, Value: !Sub '${AWS::StackName}-client' }
        - { Key: 'etcd-aws:cluster', Value: !Ref AWS::StackName }
  PeerSecurityGroup:
    Type: AWS::EC2::SecurityGroup
    Properties:
      GroupDescription: !Sub 'The members of the etcd of ${AWS::StackName}'
      VpcId: !Ref VpcId
      SecurityGroupEgress:
        - { IpProtocol: tcp, FromPort: 443, ToPort: 443, CidrIp: 0.0.0.0/0, Description: AWS }
      Tags:
        - { Key: Name, Value: !Sub '${AWS::StackName}-peer' }
        - { Key: 'etcd-aws:cluster', Value: !Ref AWS::StackName }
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
      Description: Members and etcd-aws among themselves
  PeersFromPeers:
    Type: AWS::EC2::SecurityGroupIngress
    Properties:
      GroupId: !Ref PeerSecurityGroup
      SourceSecurityGroupId: !Ref PeerSecurityGroup
      IpProtocol: tcp
      FromPort: 2379
      ToPort: 2380
      Description: Members and etcd-aws among themselves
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

  # --- What a node may do --------------------------------------------------------------------------------------------
  NodeRole:
    Type: AWS::IAM::Role
    Properties:
      Description: !Sub 'The etcd members of ${AWS::StackName}'
      AssumeRolePolicyDocument:
        Version: '2012-10-17'
        Statement:
          - Effect: Allow
            Principal: { Service: ec2.amazonaws.com }
            Action: sts:AssumeRole
      Policies:
        # What the program calls, and nothing else: `scripts/iam-policy` prints the same.
        - PolicyName: etcd-aws
          PolicyDocument:
            Version: '2012-10-17'
            Statement:
              # These accept no resource and no tag condition.
              - Sid: SeeTheGroup
                Effect: Allow
                Action:
                  - autoscaling:DescribeAutoScalingInstances
                  - autoscaling:DescribeAutoScalingGroups
                  - ec2:DescribeInstances
                Resource: '*'
              - Sid: SeeTheHooks
                Effect: Allow
                Action: autoscaling:DescribeLifecycleHooks
                Resource: '*' # accepts no resource
              - Sid: CompleteHooks
                Effect: Allow
                Action:
                  - autoscaling:CompleteLifecycleAction
                  - autoscaling:RecordLifecycleActionHeartbeat
                Resource: !Sub 'arn:${AWS::Partition}:autoscaling:${AWS::Region}:${AWS::AccountId}:autoScalingGroup:*:autoScalingGroupName/${AWS::StackName}'
              - Sid: TagTheGroup
                Effect: Allow
                Action: autoscaling:CreateOrUpdateTags
                Resource: !Sub 'arn:${AWS::Partition}:autoscaling:${AWS::Region}:${AWS::AccountId}:autoScalingGroup:*:autoScalingGroupName/${AWS::StackName}'
                Condition:
                  ForAllValues:StringEquals: { 'aws:TagKeys': ['etcd-aws:cluster-id'] }
                  'Null': { 'aws:TagKeys': 'false' }
      Tags:
        - { Key: 'etcd-aws:cluster', Value: !Ref AWS::StackName }
  # What `etcd-aws setup` does at a node's first boot.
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
            # Whoever names the stack is asked for stack/NAME/*, with an asterisk.
            Resource: !Sub 'arn:${AWS::Partition}:cloudformation:${AWS::Region}:${AWS::AccountId}:stack/${AWS::StackName}/*'
          - Sid: FetchTheBundle
            Effect: Allow
            Action: s3:GetObject
            Resource: !Sub
              - arn:${AWS::Partition}:s3:::${Object}
              - Object: !Select [1, !Split ['s3://', !Ref BundleUrl]]
          - Sid: FetchEtcd
            Effect: Allow
            Action: s3:GetObject
            Resource: !Sub
              - arn:${AWS::Partition}:s3:::${Object}
              - Object: !Select [1, !Split ['s3://', !Ref EtcdUrl]]
          # The first node puts the authority there.
          - !If
            - HasTls
            - Sid: UseTheAuthority
              Effect: Allow
              Action: [secretsmanager:GetSecretValue, secretsmanager:PutSecretValue]
              Resource: [!Ref AuthoritySecret, !Ref ClientSecret]
            - !Ref AWS::NoValue
          - !If
            - HasTlsKey
            - Sid: EncryptTheAuthority
              Effect: Allow
              Action: [kms:Decrypt, kms:GenerateDataKey]
              Resource: !Ref TlsKmsKeyArn
            - !Ref AWS::NoValue
  SnapshotPolicy:
    Type: AWS::IAM::RolePolicy
    Condition: HasSnapshots
    Properties:
      RoleName: !Ref NodeRole
      PolicyName: snapshots
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
          - Sid: ListSnapshots
            Effect: Allow
            Action: s3:ListBucket
            Resource: !Sub 'arn:${AWS::Partition}:s3:::${SnapshotBucket}'
          - Sid: KeepSnapshots
            Effect: Allow
            Action:
              - s3:GetObject
              - s3:PutObject
              - s3:DeleteObject
              - s3:AbortMultipartUpload
            Resource: !Sub 'arn:${AWS::Partition}:s3:::${SnapshotBucket}/*'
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
            Resource: '*' # accepts no resource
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
            Action: logs:PutLogEvents
            Resource: !Sub 'arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:/etcd-aws/${AWS::StackName}:log-stream:audit'
  # What the agent of Session Manager needs; less than AWS's managed policy, which reads every parameter of the account.
  SessionManagerPolicy:
    Type: AWS::IAM::RolePolicy
    Condition: HasSessionManager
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
            Resource: '*' # the channels accept no resource
  NodeProfile:
    Type: AWS::IAM::InstanceProfile
    Properties:
      Roles: [!Ref NodeRole]

  # --- TLS -----------------------------------------------------------------------------------------------------------
  AuthoritySecret:
    Type: AWS::SecretsManager::Secret
    Condition: HasTls
    Properties:
      Description: !Sub 'Signs the certificates of the etcd of ${AWS::StackName}. Only for its members'
      KmsKeyId: !If [HasTlsKey, !Ref TlsKmsKeyArn, !Ref 'AWS::NoValue']
      Tags:
        - { Key: 'etcd-aws:cluster', Value: !Ref AWS::StackName }
  ClientSecret:
    Type: AWS::SecretsManager::Secret
    Condition: HasTls
    Properties:
      Description: !Sub 'The certificate for clients of the etcd of ${AWS::StackName}'
      KmsKeyId: !If [HasTlsKey, !Ref TlsKmsKeyArn, !Ref 'AWS::NoValue']
      Tags:
        - { Key: 'etcd-aws:cluster', Value: !Ref AWS::StackName }

  # --- Audit lines, which outlive the instances ----------------------------------------------------------------------
  AuditLog:
    Type: AWS::Logs::LogGroup
    Properties:
      LogGroupName: !Sub '/etcd-aws/${AWS::StackName}'
      RetentionInDays: 365
      Tags:
        - { Key: 'etcd-aws:cluster', Value: !Ref AWS::StackName }
  # One for all nodes. They need not be allowed to make streams.
  AuditStream:
    Type: AWS::Logs::LogStream
    Properties:
      LogGroupName: !Ref AuditLog
      LogStreamName: audit

  # --- Backups -------------------------------------------------------------------------------------------------------
  SnapshotBucket:
    Type: AWS::S3::Bucket
    Condition: HasSnapshots
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      PublicAccessBlockConfiguration:
        BlockPublicAcls: true
        BlockPublicPolicy: true
        IgnorePublicAcls: true
        RestrictPublicBuckets: true
      BucketEncryption:
        ServerSideEncryptionConfiguration:
          - ServerSideEncryptionByDefault: { SSEAlgorithm: AES256 }
      LifecycleConfiguration:
        Rules: # etcd-aws itself deletes old snapshots. A rule by age would also delete the last one.
          - Id: incomplete-uploads
            Status: Enabled
            AbortIncompleteMultipartUpload: { DaysAfterInitiation: 1 }
      Tags:
        - { Key: 'etcd-aws:cluster', Value: !Ref AWS::StackName }

  # --- Machines ------------------------------------------------------------------------------------------------------
  LaunchTemplate:
    Type: AWS::EC2::LaunchTemplate
    Properties:
      TagSpecifications:
        - ResourceType: launch-template
          Tags:
            - { Key: Name, Value: !Ref AWS::StackName }
            - { Key: 'etcd-aws:cluster', Value: !Ref AWS::StackName }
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
          HttpPutResponseHopLimit: 1 # the machine itself, and no container with a network of its own
        Monitoring: { Enabled: false }
        NetworkInterfaces:
          - DeviceIndex: 0
            AssociatePublicIpAddress: false
            DeleteOnTermination: true
            Groups: [!Ref PeerSecurityGroup]
        BlockDeviceMappings:
          - DeviceName: /dev/xvda # the root device of both operating systems
            Ebs:
              Encrypted: true
              KmsKeyId: !If [HasVolumeKey, !Ref VolumeKmsKeyArn, !Ref 'AWS::NoValue']
              VolumeType: gp3
              VolumeSize: 10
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
            Tags:
              - { Key: Name, Value: !Ref AWS::StackName }
              - { Key: 'etcd-aws:cluster', Value: !Ref AWS::StackName }
          - ResourceType: volume
            Tags:
              - { Key: Name, Value: !Ref AWS::StackName }
              - { Key: 'etcd-aws:cluster', Value: !Ref AWS::StackName }
          - ResourceType: network-interface
            Tags:
              - { Key: Name, Value: !Ref AWS::StackName }
              - { Key: 'etcd-aws:cluster', Value: !Ref AWS::StackName }
        UserData:
          Fn::Base64: !Sub
            - |
              #!/bin/bash
              set -euo pipefail
              # The images have curl, but not all of them have the AWS CLI.
              metadata() { # PATH
                  local patient=(-fsS --retry 4 --retry-all-errors) url=http://169.254.169.254/latest token
                  token=$(curl "${!patient[@]}" -X PUT -H 'X-aws-ec2-metadata-token-ttl-seconds: 60' "$url/api/token")
                  curl "${!patient[@]}" -H "X-aws-ec2-metadata-token: $token" "$url/meta-data/$1"
              }
              request() { # SERVICE [CURL OPTION]...
                  local found service=$1
                  shift
                  found=$(metadata "iam/security-credentials/$(metadata iam/security-credentials/)")
                  entry() { sed -n "s/.*\"$1\" *: *\"\([^\"]*\)\".*/\1/p" <<<"$found"; }
                  curl -fsS --connect-timeout 10 --retry 5 --aws-sigv4 "aws:amz:${AWS::Region}:$service" \
                      -u "$(entry AccessKeyId):$(entry SecretAccessKey)" -H "x-amz-security-token: $(entry Token)" "$@"
              }
              tell_failure() {
                  request cloudformation -d 'Action=SignalResource&Version=2010-05-15&Status=FAILURE' \
                      -d 'StackName=${AWS::StackName}&LogicalResourceId=Group' -d "UniqueId=$(metadata instance-id)" \
                      'https://cloudformation.${AWS::Region}.${AWS::URLSuffix}/'
              }
              trap tell_failure EXIT
              work=$(mktemp -d)
              object='${BundleUrl}' object=${!object#s3://}
              request s3 -H "x-amz-content-sha256: $(sha256sum </dev/null | cut -d ' ' -f 1)" -o "$work/bundle.tar.gz" \
                  "https://${!object%%/*}.s3.${AWS::Region}.${AWS::URLSuffix}/${!object#*/}"
              echo "${BundleSha256}  $work/bundle.tar.gz" | sha256sum --check --quiet
              tar -xzf "$work/bundle.tar.gz" -C /opt
              rm -r "$work"
              cd /opt/etcd-aws
              if [[ -e /etc/debian_version ]]; then
                  apt-get -qq -y --no-install-recommends -o DPkg::Lock::Timeout=300 install ./*.deb
              else
                  rpm -U ./*.rpm
              fi
              rm ./*.deb ./*.rpm
              trap - EXIT # setup tells of itself
              etcd-aws setup --role member \
                  --etcd '${EtcdUrl}' --etcd-sha256 '${EtcdSha256}' --cluster-token '${Token}' \
                  --data-device auto --group '${AWS::StackName}' ${TlsOption} ${BalancerOption} ${NameOption} ${HealthOption} ${MetricsOption} \
                  --etcd-set "ETCD_QUOTA_BACKEND_BYTES=$((${DatabaseQuota} << 30))" ${AgentOption} ${SnapshotOption} --ec2-clock --audit-log '/etcd-aws/${AWS::StackName}' \
                  --signal '${AWS::StackName}/Group'
            - Token: !If [HasToken, !Ref ClusterToken, !Ref 'AWS::StackName']
              TlsOption: !If [HasTls, !Sub '--tls-authority secretsmanager:${AuthoritySecret} --tls-client secretsmanager:${ClientSecret}', '']
              # What clients call is in the certificates, or they would refuse the connection.
              BalancerOption: !If [HasTlsBalancer, !Sub '--tls-name ''${NetworkLoadBalancer.DNSName}''', '']
              NameOption: !If [HasTlsName, !Sub '--tls-name ''${DnsName}''', '']
              # Without a load balancer, health and metrics stay on the loopback interface.
              HealthOption: !If [HasLoadBalancer, '--etcd-set ETCD_LISTEN_METRICS_URLS=http://0.0.0.0:2381', '']
              AgentOption: !If [HasSessionManager, --session-manager, '']
              MetricsOption: !If [HasAlarms, '--metrics', '']
              SnapshotOption: !If [HasSnapshots, !Sub '--set ETCD_AWS_SNAPSHOT_LOCATION=s3://${SnapshotBucket}', '']

  Group:
    Type: AWS::AutoScaling::AutoScalingGroup
    # A group that is replaced would be another, empty cluster. Its fixed name makes that fail; should it not, the old
    # one stays.
    DeletionPolicy: Delete
    UpdateReplacePolicy: Retain
    CreationPolicy:
      ResourceSignal:
        Count: !Ref ClusterSize
        Timeout: PT20M
    UpdatePolicy:
      # One more is launched, joins and reports itself ready, a voter of a cluster with quorum; then one of the old ones is
      # terminated. CloudFormation does not wait for its hook, so that old ones may be held side by side. What keeps quorum
      # is etcd-aws, which completes the hook only when its member has left safely. A node that does not become ready,
      # which it cannot without quorum, stops the update and rolls it back.
      AutoScalingRollingUpdate:
        MaxBatchSize: 1
        MinInstancesInService: !Ref ClusterSize
        MinSuccessfulInstancesPercent: 100
        WaitOnResourceSignals: true
        PauseTime: PT20M
        SuspendProcesses: [AZRebalance, AlarmNotification, HealthCheck, ReplaceUnhealthy, ScheduledActions]
      AutoScalingReplacingUpdate: { WillReplace: false }
      AutoScalingScheduledAction: { IgnoreUnmodifiedGroupSizeProperties: true }
    DependsOn: [InstallPolicy, AuditPolicy, AuditStream, PeersToPeers, PeersFromPeers]
    Properties:
      AutoScalingGroupName: !Ref AWS::StackName
      MinSize: !Ref ClusterSize
      DesiredCapacity: !Ref ClusterSize
      MaxSize: !FindInMap [Size, !Ref ClusterSize, WithOneMore]
      VPCZoneIdentifier: !Ref SubnetIds
      LaunchTemplate:
        LaunchTemplateId: !Ref LaunchTemplate
        Version: !GetAtt LaunchTemplate.LatestVersionNumber
      # Never ELB: a cluster without quorum fails every such check, and the group would terminate all that has data.
      HealthCheckType: EC2
      HealthCheckGracePeriod: 300
      TerminationPolicies: [OldestLaunchTemplate, OldestInstance]
      MetricsCollection:
        - Granularity: 1Minute
      TargetGroupARNs: !If [HasLoadBalancer, [!Ref TargetGroup], !Ref 'AWS::NoValue']
      LifecycleHookSpecificationList:
        # Completed when this node's etcd is a healthy voter. An instance that never gets there is replaced.
        - LifecycleHookName: etcd-aws-launch
          LifecycleTransition: autoscaling:EC2_INSTANCE_LAUNCHING
          HeartbeatTimeout: 1200
          DefaultResult: ABANDON
        # Completed when this node has handed over and left. A machine that is broken cannot say so, and goes.
        - LifecycleHookName: etcd-aws-terminate
          LifecycleTransition: autoscaling:EC2_INSTANCE_TERMINATING
          HeartbeatTimeout: 300
          DefaultResult: CONTINUE
      Tags:
        - { Key: Name, Value: !Ref AWS::StackName, PropagateAtLaunch: false }
        - { Key: 'etcd-aws:cluster', Value: !Ref AWS::StackName, PropagateAtLaunch: false }

  # --- Load balancer and name ----------------------------------------------------------------------------------------
  LoadBalancerSecurityGroup:
    Type: AWS::EC2::SecurityGroup
    Condition: HasLoadBalancer
    Properties:
      GroupDescription: !Sub 'The load balancer of the etcd of ${AWS::StackName}'
      VpcId: !Ref VpcId
      SecurityGroupIngress:
        - IpProtocol: tcp
          FromPort: 2379
          ToPort: 2379
          SourceSecurityGroupId: !Ref ClientSecurityGroup
          Description: etcd for clients
      SecurityGroupEgress:
        - IpProtocol: tcp
          FromPort: 2379
          ToPort: 2379
          DestinationSecurityGroupId: !Ref PeerSecurityGroup
          Description: etcd
        - IpProtocol: tcp
          FromPort: 2381
          ToPort: 2381
          DestinationSecurityGroupId: !Ref PeerSecurityGroup
          Description: Health checks
      Tags:
        - { Key: Name, Value: !Sub '${AWS::StackName}-balancer' }
        - { Key: 'etcd-aws:cluster', Value: !Ref AWS::StackName }
  ClientsToLoadBalancer:
    Type: AWS::EC2::SecurityGroupEgress
    Condition: HasLoadBalancer
    Properties:
      GroupId: !Ref ClientSecurityGroup
      DestinationSecurityGroupId: !Ref LoadBalancerSecurityGroup
      IpProtocol: tcp
      FromPort: 2379
      ToPort: 2379
      Description: etcd through the load balancer
  EtcdFromLoadBalancer:
    Type: AWS::EC2::SecurityGroupIngress
    Condition: HasLoadBalancer
    Properties:
      GroupId: !Ref PeerSecurityGroup
      SourceSecurityGroupId: !Ref LoadBalancerSecurityGroup
      IpProtocol: tcp
      FromPort: 2379
      ToPort: 2379
      Description: etcd through the load balancer
  HealthFromLoadBalancer:
    Type: AWS::EC2::SecurityGroupIngress
    Condition: HasLoadBalancer
    Properties:
      GroupId: !Ref PeerSecurityGroup
      SourceSecurityGroupId: !Ref LoadBalancerSecurityGroup
      IpProtocol: tcp
      FromPort: 2381
      ToPort: 2381
      Description: Health checks
  NetworkLoadBalancer:
    Type: AWS::ElasticLoadBalancingV2::LoadBalancer
    Condition: HasLoadBalancer
    Properties:
      Type: network
      Scheme: internal
      Subnets: !Ref SubnetIds
      SecurityGroups: [!Ref LoadBalancerSecurityGroup]
      LoadBalancerAttributes:
        - { Key: load_balancing.cross_zone.enabled, Value: 'true' }
      Tags:
        - { Key: Name, Value: !Ref AWS::StackName }
        - { Key: 'etcd-aws:cluster', Value: !Ref AWS::StackName }
  TargetGroup:
    Type: AWS::ElasticLoadBalancingV2::TargetGroup
    Condition: HasLoadBalancer
    Properties:
      VpcId: !Ref VpcId
      Protocol: TCP
      Port: 2379
      TargetType: instance
      # An open port says nothing about quorum. /readyz reads through it, and from etcd 3.6 on also refuses for a learner.
      HealthCheckProtocol: HTTP
      HealthCheckPort: '2381'
      HealthCheckPath: /readyz
      HealthCheckIntervalSeconds: 10
      HealthyThresholdCount: 2
      UnhealthyThresholdCount: 2
      TargetGroupAttributes:
        - { Key: preserve_client_ip.enabled, Value: 'false' }
        - { Key: deregistration_delay.timeout_seconds, Value: '30' }
        # Watches are long connections to a member that may be gone.
        - { Key: deregistration_delay.connection_termination.enabled, Value: 'true' }
      Tags:
        - { Key: Name, Value: !Ref AWS::StackName }
        - { Key: 'etcd-aws:cluster', Value: !Ref AWS::StackName }
  Listener:
    Type: AWS::ElasticLoadBalancingV2::Listener
    Condition: HasLoadBalancer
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

  # --- Alarms --------------------------------------------------------------------------------------------------------
  NotReadyAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      AlarmDescription: >-
        A node's etcd does not serve as a member of the cluster, or no node reports. On the node: systemctl status
        etcd-aws etcd, and curl 127.0.0.1:2378/status.
      Namespace: etcd-aws
      MetricName: Ready
      Dimensions:
        - { Name: Group, Value: !Ref Group }
      Statistic: Minimum
      Period: 60
      EvaluationPeriods: 5
      DatapointsToAlarm: 4
      Threshold: 1
      ComparisonOperator: LessThanThreshold
      TreatMissingData: breaching
      AlarmActions: !If [HasAlarmTopic, [!Ref AlarmTopicArn], !Ref 'AWS::NoValue']
      OKActions: !If [HasAlarmTopic, [!Ref AlarmTopicArn], !Ref 'AWS::NoValue']
      Tags:
        - { Key: 'etcd-aws:cluster', Value: !Ref AWS::StackName }
  NoLeaderAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      AlarmDescription: >-
        No node sees a leader, so the cluster has no quorum and accepts no writes. Do not terminate instances. Bring
        back the members that have data.
      Namespace: etcd-aws
      MetricName: HasLeader
      Dimensions:
        - { Name: Group, Value: !Ref Group }
      Statistic: Maximum
      Period: 60
      EvaluationPeriods: 2
      DatapointsToAlarm: 2
      Threshold: 1
      ComparisonOperator: LessThanThreshold
      TreatMissingData: breaching
      AlarmActions: !If [HasAlarmTopic, [!Ref AlarmTopicArn], !Ref 'AWS::NoValue']
      OKActions: !If [HasAlarmTopic, [!Ref AlarmTopicArn], !Ref 'AWS::NoValue']
      Tags:
        - { Key: 'etcd-aws:cluster', Value: !Ref AWS::StackName }
  NotConvergedAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      AlarmDescription: >-
        For eight of ten minutes the members have not been the group's instances: a dead member that cannot be removed,
        or a node that cannot join. curl 127.0.0.1:2378/status on a node says why.
      Namespace: etcd-aws
      MetricName: Converged
      Dimensions:
        - { Name: Group, Value: !Ref Group }
      Statistic: Minimum
      Period: 60
      EvaluationPeriods: 10
      DatapointsToAlarm: 8
      Threshold: 1
      ComparisonOperator: LessThanThreshold
      TreatMissingData: breaching
      AlarmActions: !If [HasAlarmTopic, [!Ref AlarmTopicArn], !Ref 'AWS::NoValue']
      OKActions: !If [HasAlarmTopic, [!Ref AlarmTopicArn], !Ref 'AWS::NoValue']
      Tags:
        - { Key: 'etcd-aws:cluster', Value: !Ref AWS::StackName }
  CertificateAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasCertificateAlarm
    Properties:
      AlarmDescription: >-
        A certificate, or the authority, expires within 21 days. Then nodes and clients cannot connect. On the node:
        journalctl -u etcd-aws-certificates, and the runbook "Rotate certificates".
      Namespace: etcd-aws
      MetricName: CertificateDays
      Dimensions:
        - { Name: Group, Value: !Ref Group }
      Statistic: Minimum
      Period: 300
      EvaluationPeriods: 1
      Threshold: 21
      ComparisonOperator: LessThanThreshold
      TreatMissingData: notBreaching # the alarm Ready is for nodes that do not report
      AlarmActions: !If [HasAlarmTopic, [!Ref AlarmTopicArn], !Ref 'AWS::NoValue']
      OKActions: !If [HasAlarmTopic, [!Ref AlarmTopicArn], !Ref 'AWS::NoValue']
      Tags:
        - { Key: 'etcd-aws:cluster', Value: !Ref AWS::StackName }
  DatabaseAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      AlarmDescription: >-
        etcd's database has used 85 % of its quota (DatabaseQuota). When it is full, the cluster refuses all writes. Delete keys,
        or see "The database is nearly full" in docs/alerts.md.
      Namespace: etcd-aws
      MetricName: DatabaseUsed
      Dimensions:
        - { Name: Group, Value: !Ref Group }
      Statistic: Maximum
      Period: 300
      EvaluationPeriods: 2
      Threshold: 85
      ComparisonOperator: GreaterThanThreshold
      TreatMissingData: notBreaching # the alarm Ready is for nodes that do not report
      AlarmActions: !If [HasAlarmTopic, [!Ref AlarmTopicArn], !Ref 'AWS::NoValue']
      OKActions: !If [HasAlarmTopic, [!Ref AlarmTopicArn], !Ref 'AWS::NoValue']
      Tags:
        - { Key: 'etcd-aws:cluster', Value: !Ref AWS::StackName }
  BackupAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasBackupAlarm
    Properties:
      AlarmDescription: >-
        Snapshots are missing, or a test could not restore one. The data cannot be brought back if the nodes are lost. On a
        node: journalctl -u etcd-aws | grep snapshot.
      Namespace: etcd-aws
      MetricName: BackedUp
      Dimensions:
        - { Name: Group, Value: !Ref Group }
      Statistic: Minimum
      Period: 300
      EvaluationPeriods: 3
      Threshold: 1
      ComparisonOperator: LessThanThreshold
      TreatMissingData: notBreaching # the alarm Ready is for nodes that do not report
      AlarmActions: !If [HasAlarmTopic, [!Ref AlarmTopicArn], !Ref 'AWS::NoValue']
      OKActions: !If [HasAlarmTopic, [!Ref AlarmTopicArn], !Ref 'AWS::NoValue']
      Tags:
        - { Key: 'etcd-aws:cluster', Value: !Ref AWS::StackName }

Outputs:
  ClientSecretArn:
    Condition: HasTls
    Description: The secret with the certificate for clients. A proxy's TlsClientSecretArn.
    Value: !Ref ClientSecret
    Export: { Name: !Sub '${AWS::StackName}-ClientSecretArn' }
  SnapshotLocation:
    Condition: HasSnapshots
    Description: Where the snapshots are, ETCD_AWS_SNAPSHOT_LOCATION.
    Value: !Sub 's3://${SnapshotBucket}'
  GroupName:
    Description: The auto scaling group. A proxy's PROXY_ASG; `scripts/endpoints --group` prints the members' addresses.
    Value: !Ref Group
    Export: { Name: !Sub '${AWS::StackName}-GroupName' }
  ClientSecurityGroupId:
    Description: Give it to the machines that may use this etcd.
    Value: !Ref ClientSecurityGroup
    Export: { Name: !Sub '${AWS::StackName}-ClientSecurityGroupId' }
  PeerSecurityGroupId:
    Description: The security group of the members.
    Value: !Ref PeerSecurityGroup
    Export: { Name: !Sub '${AWS::StackName}-PeerSecurityGroupId' }
  NodeRoleArn:
    Description: The role of the members.
    Value: !GetAtt NodeRole.Arn
  ClientScheme:
    Description: What clients speak.
    Value: !If [HasTls, https, http]
    Export: { Name: !Sub '${AWS::StackName}-ClientScheme' }
  EndpointsCommand:
    Description: Prints the endpoints as they are now.
    Value: !Sub
      - scripts/endpoints --group ${Group} --scheme ${Scheme}
      - Scheme: !If [HasTls, https, http]
  Endpoint:
    Condition: HasLoadBalancer
    Description: The one endpoint that does not change.
    Value: !Sub
      - '${Scheme}://${Name}:2379'
      - Scheme: !If [HasTls, https, http]
        Name: !If [HasDnsName, !Ref DnsName, !GetAtt NetworkLoadBalancer.DNSName]
    Export: { Name: !Sub '${AWS::StackName}-Endpoint' }
