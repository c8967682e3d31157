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
        Parameters: [OperatingSystem, Architecture, ImageId, InstanceType]
      - Label: { default: Disks }
        Parameters: [DataVolumeSize, DataVolumeIops, VolumeKmsKeyArn, DataVolumesOnTermination]
      - Label: { default: 'Releases, each checked against its SHA-256' }
        Parameters: [BundleUrl, BundleSha256, EtcdUrl, EtcdSha256]
      - Label: { default: TLS }
        Parameters: [TlsAuthoritySource, TlsAuthority, TlsKmsKeyArn]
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
      OperatingSystem: { default: Operating system }
      Architecture: { default: Architecture }
      ImageId: { default: Image }
      InstanceType: { default: Instance type }
      DataVolumeSize: { default: Size of the data volume }
      DataVolumeIops: { default: I/O operations a second of the data volume }
      VolumeKmsKeyArn: { default: Key of the volumes }
      DataVolumesOnTermination: { default: Data volumes of terminated instances }
      BundleUrl: { default: etcd-aws bundle }
      BundleSha256: { default: SHA-256 of the bundle }
      EtcdUrl: { default: etcd release }
      EtcdSha256: { default: SHA-256 of the etcd release }
      TlsAuthoritySource: { default: Where the certificate authority is kept }
      TlsAuthority: { default: Certificate authority }
      TlsKmsKeyArn: { default: Key that the certificate authority is encrypted with }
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
    ConstraintDescription: 1, 3, 5 or 7.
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
  OperatingSystem:
    Type: String
    Default: amazon-linux-2023
    AllowedValues: [amazon-linux-2023, debian-12]
    Description: >-
      The newest image of it is looked up when the launch template is made or changes for another reason; a newer one
      alone changes nothing. To take it, set ImageId.
  Architecture:
    Type: String
    Default: amd64
    AllowedValues: [amd64, arm64]
    Description: Must fit the instance type and the etcd release.
  ImageId:
    Type: String
    Default: ''
    AllowedPattern: '(ami-[0-9a-f]{8,17})?'
    Description: >-
      An image to use in place of the newest one at that time. A change replaces the nodes one by one. Its root device
      must be /dev/xvda: that of another one would not be encrypted, and the node would see two blank disks and take
      neither.
    ConstraintDescription: the id of an image, or empty.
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
    Description: GiB for /var/lib/etcd. etcd holds 2 GiB by default, 8 at most; the rest is its log and what was set aside.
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
  BundleUrl:
    Type: String
    AllowedPattern: '(s3|https)://[^\s''"\\$`]+'
    Description: The bundle that `scripts/deploy bundle` makes, as s3://bucket/key or https://.
    ConstraintDescription: an s3:// or https:// URL.
  BundleSha256:
    Type: String
    AllowedPattern: '[0-9a-f]{64}'
    Description: As `scripts/deploy bundle` prints it.
    ConstraintDescription: 64 hexadecimal digits in lower case.
  EtcdUrl:
    Type: String
    Default: https://github.com/etcd-io/etcd/releases/download/v3.5.16/etcd-v3.5.16-linux-amd64.tar.gz
    AllowedPattern: '(s3|https)://[^\s''"\\$`]+'
    Description: A release archive of etcd, as s3://bucket/key or https://, for the architecture above.
    ConstraintDescription: an s3:// or https:// URL.
  EtcdSha256:
    Type: String
    AllowedPattern: '[0-9a-f]{64}'
    Description: From the SHA256SUMS file of the release.
    ConstraintDescription: 64 hexadecimal digits in lower case.
  TlsAuthoritySource:
    Type: String
    Default: none
    AllowedValues: [none, secretsmanager, ssm]
    Description: >-
      none: etcd speaks plain HTTP, and whoever is in the client security group reads and writes everything. Else each
      node makes itself a certificate for its address and the load balancer's names, signed by the authority kept there,
      and all sides need one.
  TlsAuthority:
    Type: String
    Default: ''
    AllowedPattern: '([A-Za-z0-9_+=.@-][A-Za-z0-9/_+=.@-]{0,400})?'
    Description: >-
      The name, without a slash at its start, of the secret or SecureString parameter of this account with the
      authority's certificate and key, both in PEM.
    ConstraintDescription: the name of a secret or of a parameter without a slash at its start, or empty.
  TlsKmsKeyArn:
    Type: String
    Default: ''
    AllowedPattern: '(arn:[a-z-]+:kms:[a-z0-9-]+:\d{12}:key/[A-Za-z0-9-]+)?'
    Description: 'Empty: the default key of Secrets Manager or Systems Manager, which needs no permission.'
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
    Description: Three alarms, and three metrics that each node sends every minute.
  AlarmTopicArn:
    Type: String
    Default: ''
    AllowedPattern: '(arn:[a-z-]+:sns:[a-z0-9-]+:\d{12}:[A-Za-z0-9_.-]+)?'
    Description: The SNS topic that the alarms notify.
    ConstraintDescription: the ARN of a topic, or empty.

Rules:
  OddSize:
    Assertions:
      - Assert: !Contains [['1', '3', '5', '7'], !Ref ClusterSize]
        AssertDescription: An even number of members tolerates no more losses than one member fewer. Use 1, 3, 5 or 7.
  SubnetsAreOfTheVpc:
    Assertions:
      - Assert: !EachMemberEquals [!ValueOfAll ['AWS::EC2::Subnet::Id', VpcId], !Ref VpcId]
        AssertDescription: Every subnet must be in the VPC.
  TlsNeedsAnAuthority:
    RuleCondition: !Not [!Equals [!Ref TlsAuthoritySource, none]]
    Assertions:
      - Assert: !Not [!Equals [!Ref TlsAuthority, '']]
        AssertDescription: With TLS, TlsAuthority must say which secret or parameter holds the certificate authority.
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
  Image: # public parameters of Systems Manager
    amazon-linux-2023:
      amd64: /aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-x86_64
      arm64: /aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-arm64
    debian-12:
      amd64: /aws/service/debian/release/12/latest/amd64
      arm64: /aws/service/debian/release/12/latest/arm64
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
  HasImage: !Not [!Equals [!Ref ImageId, '']]
  HasInstanceType: !Not [!Equals [!Ref InstanceType, '']]
  HasVolumeKey: !Not [!Equals [!Ref VolumeKmsKeyArn, '']]
  DeletesVolumes: !Equals [!Ref DataVolumesOnTermination, delete]
  HasTls: !Not [!Equals [!Ref TlsAuthoritySource, none]]
  TlsFromSecretsManager: !Equals [!Ref TlsAuthoritySource, secretsmanager]
  TlsFromSsm: !Equals [!Ref TlsAuthoritySource, ssm]
  HasTlsKey: !And [!Condition HasTls, !Not [!Equals [!Ref TlsKmsKeyArn, '']]]
  BundleFromS3: !Equals [!Select [0, !Split [':', !Ref BundleUrl]], s3]
  EtcdFromS3: !Equals [!Select [0, !Split [':', !Ref EtcdUrl]], s3]
  HasSessionManager: !Equals [!Ref AdminAccess, session-manager]
  HasSsh: !And [!Equals [!Ref AdminAccess, ssh], !Not [!Equals [!Ref SshSecurityGroupId, '']]]
  IsDebian: !Equals [!Ref OperatingSystem, debian-12]
  HasLoadBalancer: !Equals [!Ref LoadBalancer, 'yes']
  HasDnsName: !And [!Condition HasLoadBalancer, !Not [!Equals [!Ref DnsName, '']]]
  HasTlsBalancer: !And [!Condition HasTls, !Condition HasLoadBalancer]
  HasTlsName: !And [!Condition HasTls, !Condition HasDnsName]
  HasAlarms: !Equals [!Ref Alarms, 'yes']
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
        - { IpProtocol: tcp, FromPort: 443, ToPort: 443, CidrIp: 0.0.0.0/0, Description: 'AWS, releases' }
        - !If
          - IsDebian
          - { IpProtocol: tcp, FromPort: 80, ToPort: 80, CidrIp: 0.0.0.0/0, Description: Packages of Debian (signed) }
          - !Ref AWS::NoValue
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
              - Sid: CompleteHooks
                Effect: Allow
                Action:
                  - autoscaling:CompleteLifecycleAction
                  - autoscaling:RecordLifecycleActionHeartbeat
                Resource: !Sub 'arn:${AWS::Partition}:autoscaling:${AWS::Region}:${AWS::AccountId}:autoScalingGroup:*:autoScalingGroupName/${AWS::StackName}'
              - Sid: MarkTheGroup
                Effect: Allow
                Action: autoscaling:CreateOrUpdateTags
                Resource: !Sub 'arn:${AWS::Partition}:autoscaling:${AWS::Region}:${AWS::AccountId}:autoScalingGroup:*:autoScalingGroupName/${AWS::StackName}'
                Condition:
                  ForAllValues:StringEquals: { 'aws:TagKeys': ['etcd-aws:cluster-id'] }
                  'Null': { 'aws:TagKeys': 'false' }
      Tags:
        - { Key: 'etcd-aws:cluster', Value: !Ref AWS::StackName }
  # What `scripts/install` does at a node's first boot.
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
          # The part behind s3://, or "none" where there is no such part: an element of that number is always there.
          - !If
            - BundleFromS3
            - Sid: FetchTheBundle
              Effect: Allow
              Action: s3:GetObject
              Resource: !Sub
                - arn:${AWS::Partition}:s3:::${Object}
                - Object: !Select [1, !Split ['s3://', !Sub '${BundleUrl}s3://none']]
            - !Ref AWS::NoValue
          - !If
            - EtcdFromS3
            - Sid: FetchEtcd
              Effect: Allow
              Action: s3:GetObject
              Resource: !Sub
                - arn:${AWS::Partition}:s3:::${Object}
                - Object: !Select [1, !Split ['s3://', !Sub '${EtcdUrl}s3://none']]
            - !Ref AWS::NoValue
          - !If
            - TlsFromSecretsManager
            - Sid: FetchTheAuthority
              Effect: Allow
              Action: secretsmanager:GetSecretValue
              # Secrets Manager adds a dash and six characters to the name.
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
            - Sid: DecryptTheAuthority
              Effect: Allow
              Action: kms:Decrypt
              Resource: !Ref TlsKmsKeyArn
            - !Ref AWS::NoValue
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
        ImageId: !If
          - HasImage
          - !Ref ImageId
          - !Sub
            # CloudFormation compares this text, so that a newer image is no change.
            - '{{resolve:ssm:${Parameter}}}'
            - Parameter: !FindInMap [Image, !Ref OperatingSystem, !Ref Architecture]
        InstanceType: !If
          - HasInstanceType
          - !Ref InstanceType
          - !FindInMap [ByArchitecture, !Ref Architecture, InstanceType]
        IamInstanceProfile: { Arn: !GetAtt NodeProfile.Arn }
        KeyName: !If [HasSsh, !Ref KeyName, !Ref 'AWS::NoValue']
        MetadataOptions:
          HttpEndpoint: enabled
          HttpTokens: required
          HttpPutResponseHopLimit: 2 # one hop more, for a container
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
              export AWS_DEFAULT_REGION='${AWS::Region}'
              tell_failure() {
                  aws cloudformation signal-resource --stack-name '${AWS::StackName}' --logical-resource-id Group \
                      --unique-id "$(cat /var/lib/cloud/data/instance-id)" --status FAILURE
              }
              trap tell_failure ERR
              ${DebianCommands}
              work=$(mktemp -d)
              case '${BundleUrl}' in
                  s3://*) aws s3 cp --only-show-errors '${BundleUrl}' "$work/bundle.tar.gz" ;;
                  *) curl -fsSL --proto =https --connect-timeout 10 --retry 5 -o "$work/bundle.tar.gz" '${BundleUrl}' ;;
              esac
              echo "${BundleSha256}  $work/bundle.tar.gz" | sha256sum --check --quiet
              tar -xzf "$work/bundle.tar.gz" -C "$work"
              trap - ERR # install tells of itself
              "$work/etcd-aws/scripts/install" --role member \
                  --etcd '${EtcdUrl}' --etcd-sha256 '${EtcdSha256}' --cluster-token '${Token}' \
                  --data-device auto --group '${AWS::StackName}' ${TlsOption} ${BalancerOption} ${NameOption} ${MetricsOption} \
                  --signal '${AWS::StackName}/Group'
              rm -rf "$work"
            - # The security groups let out to no clock but EC2's own. apt does not wait for the lock of its lists.
              DebianCommands: !If
                - IsDebian
                - |
                  mkdir -p /etc/systemd/timesyncd.conf.d
                  printf '[Time]\nNTP=169.254.169.123\n' >/etc/systemd/timesyncd.conf.d/ec2.conf
                  systemctl try-restart systemd-timesyncd || true
                  until command -v aws >/dev/null || ((SECONDS > 300)); do
                      { apt-get -qq update && apt-get -qq -y -o DPkg::Lock::Timeout=300 install awscli; } || sleep 10
                  done
                - ''
              Token: !If [HasToken, !Ref ClusterToken, !Ref 'AWS::StackName']
              TlsOption: !If [HasTls, !Sub '--tls-authority ''${TlsAuthoritySource}:${TlsAuthority}''', '']
              # What clients call is in the certificates, or they would refuse the connection.
              BalancerOption: !If [HasTlsBalancer, !Sub '--tls-name ''${NetworkLoadBalancer.DNSName}''', '']
              NameOption: !If [HasTlsName, !Sub '--tls-name ''${DnsName}''', '']
              MetricsOption: !If [HasAlarms, '--metrics', '']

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
    DependsOn: [InstallPolicy, PeersToPeers, PeersFromPeers]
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
      HealthCheckProtocol: TCP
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

Outputs:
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
