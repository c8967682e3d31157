AWSTemplateFormatVersion: '2010-09-09'
Description: >-
  A network for etcd-aws: a VPC with three private subnets for the cluster, one or three public subnets with a NAT gateway,
  and a gateway endpoint for S3. It requires three availability zones; us-west-1 has fewer. In production, set NatGateways
  to 3.

Metadata:
  AWS::CloudFormation::Interface:
    ParameterGroups:
      - Label: { default: Network }
        Parameters: [NetworkName, VpcCidr, AvailabilityZones, NatGateways]
    ParameterLabels:
      NetworkName: { default: Network name }
      VpcCidr: { default: VPC address range }
      AvailabilityZones: { default: Availability zones }
      NatGateways: { default: NAT gateways }

Parameters:
  NetworkName:
    Type: String
    Default: etcd
    Description: The prefix of the Name tags.
    AllowedPattern: '[A-Za-z][A-Za-z0-9-]{0,127}'
    ConstraintDescription: must be at most 128 letters, digits and dashes, starting with a letter.
  VpcCidr:
    Type: String
    Default: 10.60.0.0/16
    Description: The IPv4 address range of the VPC, a /16 CIDR block. Each subnet gets a /20 block of it.
    AllowedPattern: '(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})/16'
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

Conditions:
  HasZones: !Not [!Equals [!Ref AvailabilityZones, '']]
  HasGatewayPerZone: !Equals [!Ref NatGateways, '3']

Resources:
  Vpc:
    Type: AWS::EC2::VPC
    Properties:
      CidrBlock: !Ref VpcCidr
      EnableDnsSupport: true
      EnableDnsHostnames: true
      Tags:
        - { Key: Name, Value: !Ref NetworkName }

  PrivateSubnetA:
    Type: AWS::EC2::Subnet
    Properties:
      VpcId: !Ref Vpc
      AvailabilityZone: !Select [0, !If [HasZones, !Split [',', !Ref AvailabilityZones], !GetAZs '']]
      CidrBlock: !Select [0, !Cidr [!Ref VpcCidr, 4, 12]]
      MapPublicIpOnLaunch: false
      Tags:
        - { Key: Name, Value: !Sub '${NetworkName}-private-a' }
  PrivateSubnetB:
    Type: AWS::EC2::Subnet
    Properties:
      VpcId: !Ref Vpc
      AvailabilityZone: !Select [1, !If [HasZones, !Split [',', !Ref AvailabilityZones], !GetAZs '']]
      CidrBlock: !Select [1, !Cidr [!Ref VpcCidr, 4, 12]]
      MapPublicIpOnLaunch: false
      Tags:
        - { Key: Name, Value: !Sub '${NetworkName}-private-b' }
  PrivateSubnetC:
    Type: AWS::EC2::Subnet
    Properties:
      VpcId: !Ref Vpc
      AvailabilityZone: !Select [2, !If [HasZones, !Split [',', !Ref AvailabilityZones], !GetAZs '']]
      CidrBlock: !Select [2, !Cidr [!Ref VpcCidr, 4, 12]]
      MapPublicIpOnLaunch: false
      Tags:
        - { Key: Name, Value: !Sub '${NetworkName}-private-c' }
  PublicSubnet:
    Type: AWS::EC2::Subnet
    Properties:
      VpcId: !Ref Vpc
      AvailabilityZone: !Select [0, !If [HasZones, !Split [',', !Ref AvailabilityZones], !GetAZs '']]
      CidrBlock: !Select [3, !Cidr [!Ref VpcCidr, 4, 12]]
      MapPublicIpOnLaunch: false
      Tags:
        - { Key: Name, Value: !Sub '${NetworkName}-public' }

  InternetGateway:
    Type: AWS::EC2::InternetGateway
    Properties:
      Tags:
        - { Key: Name, Value: !Ref NetworkName }
  InternetGatewayAttachment:
    Type: AWS::EC2::VPCGatewayAttachment
    Properties:
      VpcId: !Ref Vpc
      InternetGatewayId: !Ref InternetGateway

  NatAddress:
    Type: AWS::EC2::EIP
    DependsOn: InternetGatewayAttachment
    Properties:
      Domain: vpc
      Tags:
        - { Key: Name, Value: !Sub '${NetworkName}-nat' }
  # The gateway of zone A. With NatGateways=1, it serves all zones.
  NatGateway:
    Type: AWS::EC2::NatGateway
    Properties:
      SubnetId: !Ref PublicSubnet
      AllocationId: !GetAtt NatAddress.AllocationId
      Tags:
        - { Key: Name, Value: !Ref NetworkName }

  PublicRoutes:
    Type: AWS::EC2::RouteTable
    Properties:
      VpcId: !Ref Vpc
      Tags:
        - { Key: Name, Value: !Sub '${NetworkName}-public' }
  PublicDefaultRoute:
    Type: AWS::EC2::Route
    DependsOn: InternetGatewayAttachment
    Properties:
      RouteTableId: !Ref PublicRoutes
      DestinationCidrBlock: 0.0.0.0/0
      GatewayId: !Ref InternetGateway
  PublicSubnetRoutes:
    Type: AWS::EC2::SubnetRouteTableAssociation
    Properties:
      SubnetId: !Ref PublicSubnet
      RouteTableId: !Ref PublicRoutes

  PrivateRoutes:
    Type: AWS::EC2::RouteTable
    Properties:
      VpcId: !Ref Vpc
      Tags:
        - { Key: Name, Value: !Sub '${NetworkName}-private' }
  PrivateDefaultRoute:
    Type: AWS::EC2::Route
    Properties:
      RouteTableId: !Ref PrivateRoutes
      DestinationCidrBlock: 0.0.0.0/0
      NatGatewayId: !Ref NatGateway
  PrivateSubnetARoutes:
    Type: AWS::EC2::SubnetRouteTableAssociation
    Properties:
      SubnetId: !Ref PrivateSubnetA
      RouteTableId: !Ref PrivateRoutes
  # A subnet moves to its own route table only when that has its routes. DependsOn cannot name a resource with a condition.
  PrivateSubnetBRoutes:
    Type: AWS::EC2::SubnetRouteTableAssociation
    Metadata:
      AlsoDependsOn: !If [HasGatewayPerZone, [!Ref PrivateDefaultRouteB, !Ref S3Endpoint], '']
    Properties:
      SubnetId: !Ref PrivateSubnetB
      RouteTableId: !If [HasGatewayPerZone, !Ref PrivateRoutesB, !Ref PrivateRoutes]
  PrivateSubnetCRoutes:
    Type: AWS::EC2::SubnetRouteTableAssociation
    Metadata:
      AlsoDependsOn: !If [HasGatewayPerZone, [!Ref PrivateDefaultRouteC, !Ref S3Endpoint], '']
    Properties:
      SubnetId: !Ref PrivateSubnetC
      RouteTableId: !If [HasGatewayPerZone, !Ref PrivateRoutesC, !Ref PrivateRoutes]

  # --- The gateway of zone B
  PublicSubnetB:
    Type: AWS::EC2::Subnet
    Condition: HasGatewayPerZone
    Properties:
      VpcId: !Ref Vpc
      AvailabilityZone: !GetAtt PrivateSubnetB.AvailabilityZone
      CidrBlock: !Select [4, !Cidr [!Ref VpcCidr, 6, 12]]
      MapPublicIpOnLaunch: false
      Tags:
        - { Key: Name, Value: !Sub '${NetworkName}-public-b' }
  PublicSubnetBRoutes:
    Type: AWS::EC2::SubnetRouteTableAssociation
    Condition: HasGatewayPerZone
    Properties:
      SubnetId: !Ref PublicSubnetB
      RouteTableId: !Ref PublicRoutes
  NatAddressB:
    Type: AWS::EC2::EIP
    Condition: HasGatewayPerZone
    DependsOn: InternetGatewayAttachment
    Properties:
      Domain: vpc
      Tags:
        - { Key: Name, Value: !Sub '${NetworkName}-nat-b' }
  NatGatewayB:
    Type: AWS::EC2::NatGateway
    Condition: HasGatewayPerZone
    DependsOn: PublicSubnetBRoutes
    Properties:
      SubnetId: !Ref PublicSubnetB
      AllocationId: !GetAtt NatAddressB.AllocationId
      Tags:
        - { Key: Name, Value: !Sub '${NetworkName}-b' }
  PrivateRoutesB:
    Type: AWS::EC2::RouteTable
    Condition: HasGatewayPerZone
    Properties:
      VpcId: !Ref Vpc
      Tags:
        - { Key: Name, Value: !Sub '${NetworkName}-private-b' }
  PrivateDefaultRouteB:
    Type: AWS::EC2::Route
    Condition: HasGatewayPerZone
    Properties:
      RouteTableId: !Ref PrivateRoutesB
      DestinationCidrBlock: 0.0.0.0/0
      NatGatewayId: !Ref NatGatewayB

  # --- The gateway of zone C
  PublicSubnetC:
    Type: AWS::EC2::Subnet
    Condition: HasGatewayPerZone
    Properties:
      VpcId: !Ref Vpc
      AvailabilityZone: !GetAtt PrivateSubnetC.AvailabilityZone
      CidrBlock: !Select [5, !Cidr [!Ref VpcCidr, 6, 12]]
      MapPublicIpOnLaunch: false
      Tags:
        - { Key: Name, Value: !Sub '${NetworkName}-public-c' }
  PublicSubnetCRoutes:
    Type: AWS::EC2::SubnetRouteTableAssociation
    Condition: HasGatewayPerZone
    Properties:
      SubnetId: !Ref PublicSubnetC
      RouteTableId: !Ref PublicRoutes
  NatAddressC:
    Type: AWS::EC2::EIP
    Condition: HasGatewayPerZone
    DependsOn: InternetGatewayAttachment
    Properties:
      Domain: vpc
      Tags:
        - { Key: Name, Value: !Sub '${NetworkName}-nat-c' }
  NatGatewayC:
    Type: AWS::EC2::NatGateway
    Condition: HasGatewayPerZone
    DependsOn: PublicSubnetCRoutes
    Properties:
      SubnetId: !Ref PublicSubnetC
      AllocationId: !GetAtt NatAddressC.AllocationId
      Tags:
        - { Key: Name, Value: !Sub '${NetworkName}-c' }
  PrivateRoutesC:
    Type: AWS::EC2::RouteTable
    Condition: HasGatewayPerZone
    Properties:
      VpcId: !Ref Vpc
      Tags:
        - { Key: Name, Value: !Sub '${NetworkName}-private-c' }
  PrivateDefaultRouteC:
    Type: AWS::EC2::Route
    Condition: HasGatewayPerZone
    Properties:
      RouteTableId: !Ref PrivateRoutesC
      DestinationCidrBlock: 0.0.0.0/0
      NatGatewayId: !Ref NatGatewayC

  S3Endpoint:
    Type: AWS::EC2::VPCEndpoint
    Properties:
      VpcId: !Ref Vpc
      ServiceName: !Sub 'com.amazonaws.${AWS::Region}.s3'
      VpcEndpointType: Gateway
      RouteTableIds: !If [HasGatewayPerZone, [!Ref PrivateRoutes, !Ref PrivateRoutesB, !Ref PrivateRoutesC], [!Ref PrivateRoutes]]
      Tags:
        - { Key: Name, Value: !Ref NetworkName }

Outputs:
  VpcId:
    Description: The VPC.
    Value: !Ref Vpc
  SubnetIds:
    Description: The three private subnets, one per availability zone, separated by commas.
    Value: !Join [',', [!Ref PrivateSubnetA, !Ref PrivateSubnetB, !Ref PrivateSubnetC]]
