AWSTemplateFormatVersion: '2010-09-09'
Description: >-
  Proxies: instances that use an etcd cluster without being members. etcd-aws keeps a file with the cluster's endpoints
  up to date. HAProxy forwards 127.0.0.1:2379 to the members that can serve clients. Proxies cannot change AWS resources
  or etcd's membership.

Metadata:
  AWS::CloudFormation::Interface:
    ParameterGroups:
      - Label: { default: Cluster }
        Parameters: [PeersGroupName, ClientSecurityGroupId]
      - Label: { default: Network }
        Parameters: [VpcId, SubnetIds]
      - Label: { default: Instances }
        Parameters: [Size, Architecture, ImageId, InstanceType]
      - Label: { default: Software (verified with SHA-256) }
        Parameters: [BundleUrl, BundleSha256, EtcdUrl, EtcdSha256]
      - Label: { default: TLS }
        Parameters: [TlsClientSecretArn, TlsKmsKeyArn]
      - Label: { default: Access }
        Parameters: [AdminAccess]
      - Label: { default: Only for stacks from the templates of commit eee2aa00 }
        Parameters: [StackFormat, OperatingSystem, TlsAuthoritySource, TlsAuthority]
    ParameterLabels:
      PeersGroupName: { default: Auto scaling group of the members }
      ClientSecurityGroupId: { default: Client security group }
      VpcId: { default: VPC }
      SubnetIds: { default: Subnets }
      Size: { default: Number of instances }
      Architecture: { default: Architecture }
      ImageId: { default: Image (AMI) }
      InstanceType: { default: Instance type }
      BundleUrl: { default: etcd-aws bundle }
      BundleSha256: { default: SHA-256 of the bundle }
      EtcdUrl: { default: etcd release }
      EtcdSha256: { default: SHA-256 of the etcd release }
      TlsClientSecretArn: { default: Secret with the client certificate }
      TlsKmsKeyArn: { default: KMS key of the secret }
      AdminAccess: { default: Operator access }
      StackFormat: { default: Stack format }
      OperatingSystem: { default: Operating system }
      TlsAuthoritySource: { default: Storage of your certificate authority }
      TlsAuthority: { default: Your certificate authority }

Parameters:
  PeersGroupName:
    Type: String
    AllowedPattern: '[A-Za-z0-9._-]{1,255}'
    Description: The output GroupName of the members' stack.
    ConstraintDescription: must be the name of an auto scaling group.
  ClientSecurityGroupId:
    Type: AWS::EC2::SecurityGroup::Id
    Description: The output ClientSecurityGroupId of the members' stack.
  VpcId:
    Type: AWS::EC2::VPC::Id
    Description: The VPC that contains the subnets.
  SubnetIds:
    Type: List<AWS::EC2::Subnet::Id>
    Description: The subnets for the instances. They must be able to reach the AWS API endpoints and the members.
  Size:
    Type: Number
    Default: 1
    MinValue: 1
    MaxValue: 100
    Description: The number of instances.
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
    Description: The EC2 instance type. If empty, t3.small or t4g.small is used.
    ConstraintDescription: must be an instance type such as m7g.large, or empty.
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
    Default: ''
    AllowedPattern: '(s3://[a-z0-9-]+/[A-Za-z0-9/_.-]+)?'
    Description: >-
      The S3 URL of an etcd release archive, in a bucket of this region. If set, each instance gets etcdctl.
      `scripts/deploy stack` uploads the archive.
    ConstraintDescription: must be empty, or s3://bucket/key without dots in the bucket name.
  EtcdSha256:
    Type: String
    Default: ''
    AllowedPattern: '([0-9a-f]{64})?'
    Description: The SHA-256 checksum of the etcd archive, from the SHA256SUMS file of the release.
    ConstraintDescription: must be 64 lowercase hexadecimal digits, or empty.
  TlsClientSecretArn:
    Type: String
    AllowedPattern: '(arn:[a-z-]+:secretsmanager:[a-z0-9-]+:\d{12}:secret:[A-Za-z0-9/_+=.@-]+)?'
    Description: The output ClientSecretArn of the members' stack. Leave it empty if the members do not use TLS.
    ConstraintDescription: must be the ARN of a secret, or empty.
  TlsKmsKeyArn:
    Type: String
    Default: ''
    AllowedPattern: '(arn:[a-z-]+:kms:[a-z0-9-]+:\d{12}:key/[A-Za-z0-9-]+)?'
    Description: The same value as TlsKmsKeyArn of the members' stack.
    ConstraintDescription: must be the ARN of a KMS key, or empty.
  AdminAccess:
    Type: String
    Default: session-manager
    AllowedValues: [session-manager, none]
    Description: How operators log in to an instance. session-manager requires no open inbound port.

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
  SubnetsAreOfTheVpc:
    Assertions:
      - Assert:
          Fn::EachMemberEquals:
            - Fn::ValueOf: [SubnetIds, VpcId]
            - Ref: VpcId
        AssertDescription: Every subnet must be in the VPC.
  EtcdIsChecked:
    RuleCondition: !Not [!Equals [!Ref EtcdUrl, '']]
    Assertions:
      - Assert: !Not [!Equals [!Ref EtcdSha256, '']]
        AssertDescription: EtcdUrl requires EtcdSha256.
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
      - Assert: !Equals [!Ref TlsClientSecretArn, '']
        AssertDescription: With TlsAuthoritySource, a proxy creates its own certificate. Leave TlsClientSecretArn empty.

Mappings:
  ByArchitecture:
    amd64: { InstanceType: t3.small }
    arm64: { InstanceType: t4g.small }

Conditions:
  HasInstanceType: !Not [!Equals [!Ref InstanceType, '']]
  HasEtcd: !Not [!Equals [!Ref EtcdUrl, '']]
  HasTls: !Not [!Equals [!Ref TlsClientSecretArn, '']]
  HasTlsKey: !And [!Or [!Condition HasTls, !Condition HasOwnAuthority], !Not [!Equals [!Ref TlsKmsKeyArn, '']]]
  HasSessionManager: !Equals [!Ref AdminAccess, session-manager]
  # Format 1
  IsFormat1: !Equals [!Ref StackFormat, '1']
  IsDebian: !Equals [!Ref OperatingSystem, debian-12]
  TlsFromSecretsManager: !Equals [!Ref TlsAuthoritySource, secretsmanager]
  TlsFromSsm: !Equals [!Ref TlsAuthoritySource, ssm]
  HasOwnAuthority: !Or [!Condition TlsFromSecretsManager, !Condition TlsFromSsm]

Resources:
  SecurityGroup:
    Type: AWS::EC2::SecurityGroup
    Properties:
      GroupDescription: !If [IsFormat1, !Sub 'The machines of ${AWS::StackName}', !Sub 'etcd proxies of ${AWS::StackName}']
      VpcId: !Ref VpcId
      SecurityGroupEgress:
        - { IpProtocol: tcp, FromPort: 443, ToPort: 443, CidrIp: 0.0.0.0/0, Description: HTTPS to AWS }
        - !If
          - IsDebian
          - { IpProtocol: tcp, FromPort: 80, ToPort: 80, CidrIp: 0.0.0.0/0, Description: Packages of Debian (signed) }
          - !Ref AWS::NoValue
      Tags:
        - { Key: Name, Value: !Ref AWS::StackName }

  Role:
    Type: AWS::IAM::Role
    Properties:
      Description: !Sub 'etcd proxies of ${AWS::StackName}'
      AssumeRolePolicyDocument:
        Version: '2012-10-17'
        Statement:
          - Effect: Allow
            Principal: { Service: ec2.amazonaws.com }
            Action: sts:AssumeRole
      Policies:
        # Only the actions that etcd-aws calls. `scripts/iam-policy proxy` prints the same policy.
        - PolicyName: etcd-aws
          PolicyDocument:
            Version: '2012-10-17'
            Statement:
              # These actions cannot be restricted to a resource or a tag.
              - Sid: SeeTheGroup
                Effect: Allow
                Action:
                  - autoscaling:DescribeAutoScalingGroups
                  - ec2:DescribeInstances
                Resource: '*'
      Tags:
        - { Key: Name, Value: !Ref AWS::StackName }
  # Permissions for `etcd-aws setup` at the first boot.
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
            # A request with the stack's name is checked against stack/NAME/*, including the asterisk.
            Resource: !Sub 'arn:${AWS::Partition}:cloudformation:${AWS::Region}:${AWS::AccountId}:stack/${AWS::StackName}/*'
          - Sid: FetchTheBundle
            Effect: Allow
            Action: s3:GetObject
            Resource: !Sub
              - arn:${AWS::Partition}:s3:::${Object}
              - Object: !Select [1, !Split ['s3://', !Ref BundleUrl]]
          # The suffix s3://none gives !Select a second element even if EtcdUrl is empty.
          - !If
            - HasEtcd
            - Sid: FetchEtcd
              Effect: Allow
              Action: s3:GetObject
              Resource: !Sub
                - arn:${AWS::Partition}:s3:::${Object}
                - Object: !Select [1, !Split ['s3://', !Sub '${EtcdUrl}s3://none']]
            - !Ref AWS::NoValue
          - !If
            - HasTls
            - Sid: FetchTheCertificate
              Effect: Allow
              Action: secretsmanager:GetSecretValue
              Resource: !Ref TlsClientSecretArn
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
            - Sid: DecryptTheCertificate
              Effect: Allow
              Action: kms:Decrypt
              Resource: !Ref TlsKmsKeyArn
            - !Ref AWS::NoValue
  # Permissions for the Session Manager agent. AWS's managed policy would also allow reading all parameters of the account.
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
            Resource: '*' # the channel actions cannot be restricted to a resource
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
        ImageId: !Ref ImageId
        InstanceType: !If
          - HasInstanceType
          - !Ref InstanceType
          - !FindInMap [ByArchitecture, !Ref Architecture, InstanceType]
        IamInstanceProfile: { Arn: !GetAtt Profile.Arn }
        MetadataOptions:
          HttpEndpoint: enabled
          HttpTokens: required
          HttpPutResponseHopLimit: !If [IsFormat1, 2, 1] # 1 blocks containers that have their own network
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
                  request cloudformation -d 'Action=SignalResource&Version=2010-05-15&Status=FAILURE' \
                      -d 'StackName=${AWS::StackName}&LogicalResourceId=Group' -d "UniqueId=$id" \
                      'https://cloudformation.${AWS::Region}.${AWS::URLSuffix}/'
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
              etcd-aws setup --role proxy --group '${PeersGroupName}' ${EtcdOption} ${TlsOption} \
                  ${AgentOption} --ec2-clock \
                  --signal '${AWS::StackName}/Group'
            - AgentOption: !If [HasSessionManager, --session-manager, '']
              EtcdOption: !If [HasEtcd, !Sub '--etcd ''${EtcdUrl}'' --etcd-sha256 ''${EtcdSha256}''', '']
              TlsOption: !If
                - HasOwnAuthority
                - !Sub '--tls-authority ''${TlsAuthoritySource}:${TlsAuthority}'''
                - !If [HasTls, !Sub '--tls-client secretsmanager:${TlsClientSecretArn}', '']

  Group:
    Type: AWS::AutoScaling::AutoScalingGroup
    DependsOn: InstallPolicy
    Metadata:
      AlsoDependsOn: # DependsOn cannot name a resource with a condition.
        - !If [HasSessionManager, !Ref SessionManagerPolicy, '']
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
    Description: The auto scaling group of the proxies.
    Value: !Ref Group
  SecurityGroupId:
    Description: The security group of the proxies.
    Value: !Ref SecurityGroup
