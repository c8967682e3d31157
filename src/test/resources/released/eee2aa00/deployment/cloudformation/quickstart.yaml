AWSTemplateFormatVersion: '2010-09-09'
Description: >-
  Everything to try etcd-aws with, in one stack: a network (network.yaml), a cluster (etcd-peers.yaml), and a machine
  that uses it (etcd-proxy.yaml). Deploy it with `scripts/deploy stack`, which uploads the nested templates.

Metadata:
  AWS::CloudFormation::Interface:
    ParameterGroups:
      - Label: { default: Cluster }
        Parameters: [ClusterSize, WithProxy]
      - Label: { default: Machines }
        Parameters: [OperatingSystem, Architecture, InstanceType]
      - Label: { default: 'Releases, each checked against its SHA-256' }
        Parameters: [TemplatesUrl, BundleUrl, BundleSha256, EtcdUrl, EtcdSha256]
      - Label: { default: Network }
        Parameters: [VpcCidr]
    ParameterLabels:
      ClusterSize: { default: Number of members }
      WithProxy: { default: A machine that uses the cluster }
      OperatingSystem: { default: Operating system }
      Architecture: { default: Architecture }
      InstanceType: { default: Instance type }
      TemplatesUrl: { default: Where the nested templates are }
      BundleUrl: { default: etcd-aws bundle }
      BundleSha256: { default: SHA-256 of the bundle }
      EtcdUrl: { default: etcd release }
      EtcdSha256: { default: SHA-256 of the etcd release }
      VpcCidr: { default: Addresses of the network }

Parameters:
  ClusterSize:
    Type: String
    Default: '3'
    AllowedValues: ['1', '3', '5', '7']
    Description: How many members.
    ConstraintDescription: 1, 3, 5 or 7.
  WithProxy:
    Type: String
    Default: 'yes'
    AllowedValues: ['no', 'yes']
    Description: A machine with etcdctl and the members behind 127.0.0.1:2379.
  OperatingSystem:
    Type: String
    Default: amazon-linux-2023
    AllowedValues: [amazon-linux-2023, debian-12]
    Description: For all machines.
  Architecture:
    Type: String
    Default: amd64
    AllowedValues: [amd64, arm64]
    Description: Must fit the instance type and the etcd release.
  InstanceType:
    Type: String
    Default: ''
    AllowedPattern: '([a-z0-9-]+\.[a-z0-9-]+)?'
    Description: 'Empty: t3.medium or t4g.medium for the members.'
    ConstraintDescription: an instance type such as m7g.large, or empty.
  TemplatesUrl:
    Type: String
    AllowedPattern: 'https://[^\s?]+[^/]'
    Description: The S3 URL without a slash at its end; `scripts/deploy` uploads them there and says so.
    ConstraintDescription: an https:// URL without a slash at its end.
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
  VpcCidr:
    Type: String
    Default: 10.60.0.0/16
    AllowedPattern: '(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})/16'
    Description: The IPv4 addresses of the VPC, a /16.
    ConstraintDescription: a CIDR block of the length 16.

Conditions:
  HasProxy: !Equals [!Ref WithProxy, 'yes']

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
        OperatingSystem: !Ref OperatingSystem
        Architecture: !Ref Architecture
        InstanceType: !Ref InstanceType
        BundleUrl: !Ref BundleUrl
        BundleSha256: !Ref BundleSha256
        EtcdUrl: !Ref EtcdUrl
        EtcdSha256: !Ref EtcdSha256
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
        VpcId: !GetAtt Network.Outputs.VpcId
        SubnetIds: !GetAtt Network.Outputs.SubnetIds
        OperatingSystem: !Ref OperatingSystem
        Architecture: !Ref Architecture
        BundleUrl: !Ref BundleUrl
        BundleSha256: !Ref BundleSha256
        EtcdUrl: !Ref EtcdUrl
        EtcdSha256: !Ref EtcdSha256

Outputs:
  PeersGroupName:
    Description: The auto scaling group of the members.
    Value: !GetAtt Peers.Outputs.GroupName
  ClientSecurityGroupId:
    Description: Give it to the machines that may use this etcd.
    Value: !GetAtt Peers.Outputs.ClientSecurityGroupId
  EndpointsCommand:
    Description: Prints the endpoints as they are now.
    Value: !GetAtt Peers.Outputs.EndpointsCommand
  VpcId:
    Description: The VPC.
    Value: !GetAtt Network.Outputs.VpcId
