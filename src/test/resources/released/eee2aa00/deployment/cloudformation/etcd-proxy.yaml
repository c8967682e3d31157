AWSTemplateFormatVersion: '2010-09-09'
Description: >-
  Machines that are no members of an etcd cluster and need its endpoints: etcd-aws keeps a file of them up to date, and
  an etcd gateway on loopback if you like. They may change nothing, neither in AWS nor in etcd's membership.

Metadata:
  AWS::CloudFormation::Interface:
    ParameterGroups:
      - Label: { default: Cluster }
        Parameters: [PeersGroupName, ClientSecurityGroupId]
      - Label: { default: Network }
        Parameters: [VpcId, SubnetIds]
      - Label: { default: Machines }
        Parameters: [Size, OperatingSystem, Architecture, ImageId, InstanceType]
      - Label: { default: 'Releases, each checked against its SHA-256' }
        Parameters: [BundleUrl, BundleSha256, EtcdUrl, EtcdSha256]
      - Label: { default: TLS }
        Parameters: [TlsAuthoritySource, TlsAuthority, TlsKmsKeyArn]
      - Label: { default: Access }
        Parameters: [AdminAccess]
    ParameterLabels:
      PeersGroupName: { default: Auto scaling group of the members }
      ClientSecurityGroupId: { default: Security group of clients }
      VpcId: { default: VPC }
      SubnetIds: { default: Subnets }
      Size: { default: Number of machines }
      OperatingSystem: { default: Operating system }
      Architecture: { default: Architecture }
      ImageId: { default: Image }
      InstanceType: { default: Instance type }
      BundleUrl: { default: etcd-aws bundle }
      BundleSha256: { default: SHA-256 of the bundle }
      EtcdUrl: { default: etcd release }
      EtcdSha256: { default: SHA-256 of the etcd release }
      TlsAuthoritySource: { default: Where the certificate authority is kept }
      TlsAuthority: { default: Certificate authority }
      TlsKmsKeyArn: { default: Key that the certificate authority is encrypted with }
      AdminAccess: { default: Access for operators }

Parameters:
  PeersGroupName:
    Type: String
    AllowedPattern: '[A-Za-z0-9._-]{1,255}'
    Description: The output GroupName of the members' stack.
    ConstraintDescription: the name of an auto scaling group.
  ClientSecurityGroupId:
    Type: AWS::EC2::SecurityGroup::Id
    Description: The output ClientSecurityGroupId of the members' stack.
  VpcId:
    Type: AWS::EC2::VPC::Id
    Description: The VPC of the subnets.
  SubnetIds:
    Type: List<AWS::EC2::Subnet::Id>
    Description: Subnets for the machines. They must reach AWS's endpoints and the members.
  Size:
    Type: Number
    Default: 1
    MinValue: 1
    MaxValue: 100
    Description: How many machines.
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
      An image to use in place of the newest one at that time. A change replaces the machines one by one. Its root device
      must be /dev/xvda: that of another one would not be encrypted.
    ConstraintDescription: the id of an image, or empty.
  InstanceType:
    Type: String
    Default: ''
    AllowedPattern: '([a-z0-9-]+\.[a-z0-9-]+)?'
    Description: 'Empty: t3.small or t4g.small.'
    ConstraintDescription: an instance type such as m7g.large, or empty.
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
    Default: ''
    AllowedPattern: '((s3|https)://[^\s''"\\$`]+)?'
    Description: For a gateway, a release archive of etcd, as s3://bucket/key or https://. It forwards 127.0.0.1:2379 to the members.
    ConstraintDescription: an s3:// or https:// URL, or empty.
  EtcdSha256:
    Type: String
    Default: ''
    AllowedPattern: '([0-9a-f]{64})?'
    Description: From the SHA256SUMS file of the release.
    ConstraintDescription: 64 hexadecimal digits in lower case, or empty.
  TlsAuthoritySource:
    Type: String
    Default: none
    AllowedValues: [none, secretsmanager, ssm]
    Description: As said for the members. This machine then makes itself a client certificate, signed by that authority.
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
    AllowedValues: [session-manager, none]
    Description: How operators get onto a node. With session-manager nothing listens.

Rules:
  SubnetsAreOfTheVpc:
    Assertions:
      - Assert: !EachMemberEquals [!ValueOfAll ['AWS::EC2::Subnet::Id', VpcId], !Ref VpcId]
        AssertDescription: Every subnet must be in the VPC.
  EtcdIsChecked:
    RuleCondition: !Not [!Equals [!Ref EtcdUrl, '']]
    Assertions:
      - Assert: !Not [!Equals [!Ref EtcdSha256, '']]
        AssertDescription: With EtcdUrl, EtcdSha256 must be given.
  TlsNeedsAnAuthority:
    RuleCondition: !Not [!Equals [!Ref TlsAuthoritySource, none]]
    Assertions:
      - Assert: !Not [!Equals [!Ref TlsAuthority, '']]
        AssertDescription: With TLS, TlsAuthority must say which secret or parameter holds the certificate authority.

Mappings:
  Image: # public parameters of Systems Manager
    amazon-linux-2023:
      amd64: /aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-x86_64
      arm64: /aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-arm64
    debian-12:
      amd64: /aws/service/debian/release/12/latest/amd64
      arm64: /aws/service/debian/release/12/latest/arm64
  ByArchitecture:
    amd64: { InstanceType: t3.small }
    arm64: { InstanceType: t4g.small }

Conditions:
  HasImage: !Not [!Equals [!Ref ImageId, '']]
  HasInstanceType: !Not [!Equals [!Ref InstanceType, '']]
  HasEtcd: !Not [!Equals [!Ref EtcdUrl, '']]
  HasTls: !Not [!Equals [!Ref TlsAuthoritySource, none]]
  TlsFromSecretsManager: !Equals [!Ref TlsAuthoritySource, secretsmanager]
  TlsFromSsm: !Equals [!Ref TlsAuthoritySource, ssm]
  HasTlsKey: !And [!Condition HasTls, !Not [!Equals [!Ref TlsKmsKeyArn, '']]]
  BundleFromS3: !Equals [!Select [0, !Split [':', !Ref BundleUrl]], s3]
  EtcdFromS3: !Equals [!Select [0, !Split [':', !Ref EtcdUrl]], s3]
  HasSessionManager: !Equals [!Ref AdminAccess, session-manager]
  IsDebian: !Equals [!Ref OperatingSystem, debian-12]

Resources:
  SecurityGroup:
    Type: AWS::EC2::SecurityGroup
    Properties:
      GroupDescription: !Sub 'The machines of ${AWS::StackName}'
      VpcId: !Ref VpcId
      SecurityGroupEgress:
        - { IpProtocol: tcp, FromPort: 443, ToPort: 443, CidrIp: 0.0.0.0/0, Description: 'AWS, releases' }
        - !If
          - IsDebian
          - { IpProtocol: tcp, FromPort: 80, ToPort: 80, CidrIp: 0.0.0.0/0, Description: Packages of Debian (signed) }
          - !Ref AWS::NoValue
      Tags:
        - { Key: Name, Value: !Ref AWS::StackName }

  Role:
    Type: AWS::IAM::Role
    Properties:
      Description: !Sub 'The machines of ${AWS::StackName}'
      AssumeRolePolicyDocument:
        Version: '2012-10-17'
        Statement:
          - Effect: Allow
            Principal: { Service: ec2.amazonaws.com }
            Action: sts:AssumeRole
      Policies:
        # What the program calls, and nothing else: `scripts/iam-policy proxy` prints the same.
        - PolicyName: etcd-aws
          PolicyDocument:
            Version: '2012-10-17'
            Statement:
              # These accept no resource and no tag condition.
              - Sid: SeeTheGroup
                Effect: Allow
                Action:
                  - autoscaling:DescribeAutoScalingGroups
                  - ec2:DescribeInstances
                Resource: '*'
      Tags:
        - { Key: Name, Value: !Ref AWS::StackName }
  # What `scripts/install` does at a machine's first boot.
  InstallPolicy:
    Type: AWS::IAM::RolePolicy
    Properties:
      RoleName: !Ref Role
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
  # What the agent of Session Manager needs; less than AWS's managed policy, which reads every parameter of the account.
  SessionManagerPolicy:
    Type: AWS::IAM::RolePolicy
    Condition: HasSessionManager
    Properties:
      RoleName: !Ref Role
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
  Profile:
    Type: AWS::IAM::InstanceProfile
    Properties:
      Roles: [!Ref Role]

  LaunchTemplate:
    Type: AWS::EC2::LaunchTemplate
    Properties:
      TagSpecifications:
        - ResourceType: launch-template
          Tags:
            - { Key: Name, Value: !Ref AWS::StackName }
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
        IamInstanceProfile: { Arn: !GetAtt Profile.Arn }
        MetadataOptions:
          HttpEndpoint: enabled
          HttpTokens: required
          HttpPutResponseHopLimit: 2 # one hop more, for a container
        Monitoring: { Enabled: false }
        NetworkInterfaces:
          - DeviceIndex: 0
            AssociatePublicIpAddress: false
            DeleteOnTermination: true
            Groups: [!Ref SecurityGroup, !Ref ClientSecurityGroupId]
        BlockDeviceMappings:
          - DeviceName: /dev/xvda # the root device of both operating systems
            Ebs:
              Encrypted: true
              VolumeType: gp3
              VolumeSize: 10
              DeleteOnTermination: true
        TagSpecifications:
          - ResourceType: instance
            Tags:
              - { Key: Name, Value: !Ref AWS::StackName }
          - ResourceType: volume
            Tags:
              - { Key: Name, Value: !Ref AWS::StackName }
          - ResourceType: network-interface
            Tags:
              - { Key: Name, Value: !Ref AWS::StackName }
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
              "$work/etcd-aws/scripts/install" --role proxy --group '${PeersGroupName}' ${EtcdOption} ${TlsOption} \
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
              EtcdOption: !If [HasEtcd, !Sub '--etcd ''${EtcdUrl}'' --etcd-sha256 ''${EtcdSha256}''', '']
              TlsOption: !If [HasTls, !Sub '--tls-authority ''${TlsAuthoritySource}:${TlsAuthority}''', '']

  Group:
    Type: AWS::AutoScaling::AutoScalingGroup
    DependsOn: InstallPolicy
    CreationPolicy:
      ResourceSignal:
        Count: !Ref Size
        Timeout: PT20M
    UpdatePolicy:
      AutoScalingRollingUpdate:
        MaxBatchSize: 1
        MinInstancesInService: 0
        WaitOnResourceSignals: true
        PauseTime: PT20M
        SuspendProcesses: [AZRebalance, AlarmNotification, HealthCheck, ReplaceUnhealthy, ScheduledActions]
    Properties:
      MinSize: !Ref Size
      DesiredCapacity: !Ref Size
      MaxSize: !Ref Size
      VPCZoneIdentifier: !Ref SubnetIds
      LaunchTemplate:
        LaunchTemplateId: !Ref LaunchTemplate
        Version: !GetAtt LaunchTemplate.LatestVersionNumber
      HealthCheckType: EC2
      Tags:
        - { Key: Name, Value: !Ref AWS::StackName, PropagateAtLaunch: false }

Outputs:
  GroupName:
    Description: The auto scaling group of these machines.
    Value: !Ref Group
  SecurityGroupId:
    Description: The security group of these machines.
    Value: !Ref SecurityGroup
