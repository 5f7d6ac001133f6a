# Three nodes in two zones behind an Application Load Balancer. docs/start/ec2.md explains it. It has never run against AWS.
AWSTemplateFormatVersion: "2010-09-09"
Description: Connect, a message board on three EC2 instances

Parameters:
  ImageId:
    Type: AWS::EC2::Image::Id
    Description: An image of Debian 12 for amd64
  InstanceType:
    Type: String
    Default: t3.medium
  DiskGiB:
    Type: Number
    Default: 40
    MinValue: 16
  PackageBucket:
    Type: String
    Description: The S3 bucket with the Debian package and its signature
    AllowedPattern: "[a-z0-9.-]+"
  PackageKey:
    Type: String
    Description: The package in the bucket, like connect_0.2.250_amd64.deb. Its signature has the same name and .sig
    AllowedPattern: "[A-Za-z0-9/._-]+[.]deb"
  ReleaseKey:
    Type: String
    Description: The PUBLIC key that signs releases, as one line of base64 (docs/start/ec2.md)
    AllowedPattern: "[A-Za-z0-9+/]+=*"
  KeyName:
    Type: AWS::EC2::KeyPair::KeyName
    Description: The key pair for SSH
  OperatorNetwork:
    Type: String
    Description: The addresses that may use SSH, like 203.0.113.7/32
    AllowedPattern: "[0-9]{1,3}([.][0-9]{1,3}){3}/[0-9]{1,2}"
  HostName:
    Type: String
    Default: ""
    Description: The name that users type, like board.example. Empty for the name of the load balancer.
    AllowedPattern: "[a-z0-9.-]*"
  CertificateArn:
    Type: String
    Default: ""
    Description: A certificate for HostName in Certificate Manager. Without it, the board uses plain HTTP.

Rules:
  CertificateNeedsHostName:
    RuleCondition: !Not [!Equals [!Ref CertificateArn, ""]]
    Assertions:
      - Assert: !Not [!Equals [!Ref HostName, ""]]
        AssertDescription: With CertificateArn, HostName must be the name in the certificate.

Conditions:
  Https: !Not [!Equals [!Ref CertificateArn, ""]]
  HasHostName: !Not [!Equals [!Ref HostName, ""]]

Resources:
  # The network. The load balancer has its own subnets, because boards trust the addresses of users that come from there.

  Network:
    Type: AWS::EC2::VPC
    Properties: {CidrBlock: 10.0.0.0/16, EnableDnsHostnames: true}

  Gateway:
    Type: AWS::EC2::InternetGateway

  GatewayAttachment:
    Type: AWS::EC2::VPCGatewayAttachment
    Properties: {VpcId: !Ref Network, InternetGatewayId: !Ref Gateway}

  Routes:
    Type: AWS::EC2::RouteTable
    Properties: {VpcId: !Ref Network}

  InternetRoute:
    Type: AWS::EC2::Route
    DependsOn: GatewayAttachment
    Properties: {RouteTableId: !Ref Routes, DestinationCidrBlock: 0.0.0.0/0, GatewayId: !Ref Gateway}

  BalancerSubnetA:
    Type: AWS::EC2::Subnet
    Properties:
      VpcId: !Ref Network
      CidrBlock: 10.0.0.0/24
      AvailabilityZone: !Select [0, !GetAZs ""]

  BalancerRoutesA:
    Type: AWS::EC2::SubnetRouteTableAssociation
    Properties: {SubnetId: !Ref BalancerSubnetA, RouteTableId: !Ref Routes}

  BalancerSubnetB:
    Type: AWS::EC2::Subnet
    Properties:
      VpcId: !Ref Network
      CidrBlock: 10.0.1.0/24
      AvailabilityZone: !Select [1, !GetAZs ""]

  BalancerRoutesB:
    Type: AWS::EC2::SubnetRouteTableAssociation
    Properties: {SubnetId: !Ref BalancerSubnetB, RouteTableId: !Ref Routes}

  NodeSubnetA:
    Type: AWS::EC2::Subnet
    Properties:
      VpcId: !Ref Network
      CidrBlock: 10.0.10.0/24
      AvailabilityZone: !Select [0, !GetAZs ""]
      MapPublicIpOnLaunch: true

  NodeRoutesA:
    Type: AWS::EC2::SubnetRouteTableAssociation
    Properties: {SubnetId: !Ref NodeSubnetA, RouteTableId: !Ref Routes}

  NodeSubnetB:
    Type: AWS::EC2::Subnet
    Properties:
      VpcId: !Ref Network
      CidrBlock: 10.0.11.0/24
      AvailabilityZone: !Select [1, !GetAZs ""]
      MapPublicIpOnLaunch: true

  NodeRoutesB:
    Type: AWS::EC2::SubnetRouteTableAssociation
    Properties: {SubnetId: !Ref NodeSubnetB, RouteTableId: !Ref Routes}

  # The firewall

  BalancerGroup:
    Type: AWS::EC2::SecurityGroup
    Properties:
      GroupDescription: The load balancer of Connect
      VpcId: !Ref Network
      SecurityGroupIngress:
        - {Description: Users, IpProtocol: tcp, FromPort: 80, ToPort: 80, CidrIp: 0.0.0.0/0}
        - !If [Https, {Description: Users, IpProtocol: tcp, FromPort: 443, ToPort: 443, CidrIp: 0.0.0.0/0}, !Ref AWS::NoValue]

  NodeGroup:
    Type: AWS::EC2::SecurityGroup
    Properties:
      GroupDescription: The nodes of Connect
      VpcId: !Ref Network
      SecurityGroupIngress:
        - {Description: Load balancer, IpProtocol: tcp, FromPort: 8081, ToPort: 8081, SourceSecurityGroupId: !Ref BalancerGroup}
        - {Description: SSH, IpProtocol: tcp, FromPort: 22, ToPort: 22, CidrIp: !Ref OperatorNetwork}

  DatabaseIngress:
    Type: AWS::EC2::SecurityGroupIngress
    Properties:
      Description: Replication
      GroupId: !Ref NodeGroup
      SourceSecurityGroupId: !Ref NodeGroup
      IpProtocol: tcp
      FromPort: 3306
      ToPort: 3306

  DaemonIngress:
    Type: AWS::EC2::SecurityGroupIngress
    Properties:
      Description: Calls between daemons
      GroupId: !Ref NodeGroup
      SourceSecurityGroupId: !Ref NodeGroup
      IpProtocol: tcp
      FromPort: 7081
      ToPort: 7081

  GossipIngress:
    Type: AWS::EC2::SecurityGroupIngress
    Properties:
      Description: Gossip
      GroupId: !Ref NodeGroup
      SourceSecurityGroupId: !Ref NodeGroup
      IpProtocol: udp
      FromPort: 7081
      ToPort: 7081

  BoardIngress:
    Type: AWS::EC2::SecurityGroupIngress
    Properties:
      Description: Checks of boards
      GroupId: !Ref NodeGroup
      SourceSecurityGroupId: !Ref NodeGroup
      IpProtocol: tcp
      FromPort: 8081
      ToPort: 8081

  CacheIngress:
    Type: AWS::EC2::SecurityGroupIngress
    Properties:
      Description: Cache nodes, if the pool is on
      GroupId: !Ref NodeGroup
      SourceSecurityGroupId: !Ref NodeGroup
      IpProtocol: tcp
      FromPort: 6380
      ToPort: 6411

  # The load balancer. The daemons register and deregister the targets (docs/operate/elastic-load-balancing.md).

  Balancer:
    Type: AWS::ElasticLoadBalancingV2::LoadBalancer
    DependsOn: GatewayAttachment
    Properties:
      Scheme: internet-facing
      Subnets: [!Ref BalancerSubnetA, !Ref BalancerSubnetB]
      SecurityGroups: [!Ref BalancerGroup]
      LoadBalancerAttributes:
        - {Key: idle_timeout.timeout_seconds, Value: "90"}
        - {Key: routing.http.drop_invalid_header_fields.enabled, Value: "true"}

  Targets:
    Type: AWS::ElasticLoadBalancingV2::TargetGroup
    Properties:
      VpcId: !Ref Network
      TargetType: ip
      Protocol: HTTP
      Port: 8081
      HealthCheckPath: /health/ready
      HealthCheckIntervalSeconds: 5
      HealthCheckTimeoutSeconds: 2
      HealthyThresholdCount: 2
      UnhealthyThresholdCount: 2
      TargetGroupAttributes:
        - {Key: deregistration_delay.timeout_seconds, Value: "10"}
        - {Key: stickiness.enabled, Value: "true"}
        - {Key: stickiness.type, Value: lb_cookie}

  Listener:
    Type: AWS::ElasticLoadBalancingV2::Listener
    Properties:
      LoadBalancerArn: !Ref Balancer
      Protocol: !If [Https, HTTPS, HTTP]
      Port: !If [Https, 443, 80]
      SslPolicy: !If [Https, ELBSecurityPolicy-TLS13-1-2-2021-06, !Ref AWS::NoValue]
      Certificates: !If [Https, [{CertificateArn: !Ref CertificateArn}], !Ref AWS::NoValue]
      DefaultActions: [{Type: forward, TargetGroupArn: !Ref Targets}]

  Redirect:
    Type: AWS::ElasticLoadBalancingV2::Listener
    Condition: Https
    # If a certificate is added later, the other listener must first leave port 80.
    DependsOn: Listener
    Properties:
      LoadBalancerArn: !Ref Balancer
      Protocol: HTTP
      Port: 80
      DefaultActions: [{Type: redirect, RedirectConfig: {Protocol: HTTPS, Port: "443", StatusCode: HTTP_301}}]

  # The permissions. The ring's name is the id of its VPC, because a new stack must not find the parameters of a deleted one.

  NodeRole:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement: [{Effect: Allow, Principal: {Service: ec2.amazonaws.com}, Action: "sts:AssumeRole"}]
      Policies:
        - PolicyName: connect
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - Effect: Allow
                Action: ["elasticloadbalancing:RegisterTargets", "elasticloadbalancing:DeregisterTargets"]
                Resource: !Ref Targets
              # These cannot be limited to one resource. AWS requires those of EC2 for RegisterTargets.
              - Effect: Allow
                Action:
                  - elasticloadbalancing:DescribeTargetHealth
                  - ec2:DescribeInstances
                  - ec2:DescribeInternetGateways
                  - ec2:DescribeSubnets
                  - ec2:DescribeVpcs
                Resource: "*"
              - Effect: Allow
                Action: ["ssm:GetParameter", "ssm:PutParameter"]
                Resource: !Sub arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter/connect/${Network}/founder
              - Effect: Allow
                Action: ["ssm:GetParameter", "ssm:PutParameter", "ssm:DeleteParameter"]
                Resource: !Sub arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter/connect/${Network}/invitations/*
              - Effect: Allow
                Action: s3:GetObject
                Resource:
                  - !Sub arn:${AWS::Partition}:s3:::${PackageBucket}/${PackageKey}
                  - !Sub arn:${AWS::Partition}:s3:::${PackageBucket}/${PackageKey}.sig

  NodeProfile:
    Type: AWS::IAM::InstanceProfile
    Properties: {Roles: [!Ref NodeRole]}

  # The nodes

  NodeTemplate:
    Type: AWS::EC2::LaunchTemplate
    Properties:
      LaunchTemplateData:
        ImageId: !Ref ImageId
        InstanceType: !Ref InstanceType
        KeyName: !Ref KeyName
        IamInstanceProfile: {Arn: !GetAtt NodeProfile.Arn}
        SecurityGroupIds: [!Ref NodeGroup]
        MetadataOptions: {HttpTokens: required, HttpPutResponseHopLimit: 1}
        BlockDeviceMappings:
          # The disk outlives its instance, because it can have the last copy of the board. The pool deletes it after a confirmed leave.
          - DeviceName: /dev/xvda
            Ebs: {VolumeSize: !Ref DiskGiB, VolumeType: gp3, Encrypted: true, DeleteOnTermination: false}
        TagSpecifications:
          - ResourceType: instance
            Tags: [{Key: "connect:ring", Value: !Ref Network}, {Key: Name, Value: !Ref AWS::StackName}]
        UserData:
          Fn::Base64: !Sub
            - |
              #!/bin/bash
              set -euo pipefail
              export DEBIAN_FRONTEND=noninteractive AWS_DEFAULT_REGION=${AWS::Region}
              CONNECT_INSTANCE=$(cloud-init query v1.instance_id)
              zone=$(cloud-init query v1.availability_zone)
              export CONNECT_RING=${Network} CONNECT_INSTANCE
              apt="apt-get --yes --no-install-recommends -o DPkg::Lock::Timeout=600 -o Acquire::Retries=5"
              $apt update
              # From libheif 1.16 on, the decoder for HEIC photos is a package of its own.
              heic=$(apt-cache search --names-only '^libheif-plugin-libde265$' | cut -d ' ' -f 1)
              $apt install awscli jq openssl tzdata libheif1 $heic

              mkdir -p /etc/connect/release-keys
              key=/etc/connect/release-keys/stack.pem
              echo '${ReleaseKey}' | base64 -d | openssl pkey -pubin -inform DER -out $key
              folder=$(mktemp -d)
              cd "$folder"
              aws s3 cp --only-show-errors 's3://${PackageBucket}/${PackageKey}' connect.deb
              aws s3 cp --only-show-errors 's3://${PackageBucket}/${PackageKey}.sig' connect.sig
              openssl dgst -sha256 -verify $key -signature connect.sig connect.deb
              $apt install ./connect.deb
              # Debian starts its own HAProxy, which Connect does not use.
              systemctl disable --now haproxy

              env | grep -E '^(AWS_DEFAULT_REGION|CONNECT_RING|CONNECT_INSTANCE)=' >/etc/connect/ec2.env
              systemctl enable --now connect-ec2-invite.timer
              /opt/connect/config/aws/ec2-node start --public-url '${Scheme}://${Host}' \
                --target-group '${Targets}' --trusted-proxies 10.0.0.0/23 --zone "$zone"
            - Scheme: !If [Https, https, http]
              Host: !If [HasHostName, !Ref HostName, !GetAtt Balancer.DNSName]

  # These instances keep the first version of the launch template. Otherwise an update of the stack would replace all of them at once.
  # Later ones need the latest version, because the role can read only the package that PackageKey names now.

  Node1:
    Type: AWS::EC2::Instance
    DependsOn: [Listener, InternetRoute, NodeRoutesA, GossipIngress, DatabaseIngress, DaemonIngress, BoardIngress]
    Properties:
      LaunchTemplate: {LaunchTemplateId: !Ref NodeTemplate, Version: "1"}
      SubnetId: !Ref NodeSubnetA

  Node2:
    Type: AWS::EC2::Instance
    DependsOn: [Listener, InternetRoute, NodeRoutesB, GossipIngress, DatabaseIngress, DaemonIngress, BoardIngress]
    Properties:
      LaunchTemplate: {LaunchTemplateId: !Ref NodeTemplate, Version: "1"}
      SubnetId: !Ref NodeSubnetB

  Node3:
    Type: AWS::EC2::Instance
    DependsOn: [Listener, InternetRoute, NodeRoutesA, GossipIngress, DatabaseIngress, DaemonIngress, BoardIngress]
    Properties:
      LaunchTemplate: {LaunchTemplateId: !Ref NodeTemplate, Version: "1"}
      SubnetId: !Ref NodeSubnetA

Outputs:
  LoadBalancer:
    Description: The board's address. With HostName, make that name a CNAME of this one.
    Value: !GetAtt Balancer.DNSName
  Ring:
    Description: The value of the tag connect:ring
    Value: !Ref Network
  LaunchTemplate:
    Description: Instances from the latest version of this template in a subnet of the nodes join the ring
    Value: !Ref NodeTemplate
  Machines:
    # An attribute of a terminated instance would make each update of the stack fail.
    Description: A command that prints the public addresses for SSH
    Value: !Sub >-
      aws ec2 describe-instances --region ${AWS::Region} --filters Name=tag:connect:ring,Values=${Network}
      --query 'Reservations[].Instances[].PublicIpAddress' --output text
