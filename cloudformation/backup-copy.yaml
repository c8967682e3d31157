AWSTemplateFormatVersion: '2010-09-09'
Description: >-
  A bucket for a copy of the backup of an etcd-aws cluster, and an alarm for its lag. Deploy it in another region or
  account, and give its outputs to the stack of the cluster. See docs/backup/backups.md#copy-to-another-region.

Metadata:
  AWS::CloudFormation::Interface:
    ParameterGroups:
      - Label: { default: Cluster }
        Parameters: [SourceBucket, SourceAccount]
      - Label: { default: Copy }
        Parameters: [VersionDays, WithKmsKey]
      - Label: { default: Alarm }
        Parameters: [AlarmEmail, AlarmTopicArn, OnlyAlarmFor]
    ParameterLabels:
      SourceBucket: { default: Bucket of the cluster }
      SourceAccount: { default: Account of the cluster }
      VersionDays: { default: Days to keep old versions }
      WithKmsKey: { default: Create a KMS key }
      AlarmEmail: { default: E-mail address for the alarm }
      AlarmTopicArn: { default: SNS topic for the alarm }
      OnlyAlarmFor: { default: Copy in another account }

Parameters:
  SourceBucket:
    Type: String
    AllowedPattern: '[a-z0-9][a-z0-9.-]{2,62}'
    Description: The bucket in the cluster's output SnapshotLocation.
    ConstraintDescription: must be the name of a bucket, without s3://.
  SourceAccount:
    Type: String
    Default: ''
    AllowedPattern: '(\d{12})?'
    Description: The account of the cluster, if it is not this one. It may add to the copy, and read it.
    ConstraintDescription: must be 12 digits, or empty.
  VersionDays:
    Type: Number
    Default: 14
    MinValue: 1
    Description: For how many days the copy keeps files that were deleted or overwritten.
  WithKmsKey:
    Type: String
    Default: 'no'
    AllowedValues: ['no', 'yes']
    Description: Whether to create a KMS key for the copy. Without one, give the cluster's stack your own key as CopyKmsKey.
  AlarmEmail:
    Type: String
    Default: ''
    AllowedPattern: '([^@\s,]+@[^@\s,]+)?|none'
    Description: An e-mail address that the alarm notifies, or `none`. It gets nothing until you confirm the first message from AWS.
    ConstraintDescription: must be one e-mail address, none, or empty.
  AlarmTopicArn:
    Type: String
    Default: ''
    AllowedPattern: '(arn:[a-z-]+:sns:[a-z0-9-]+:\d{12}:[A-Za-z0-9_.-]+)?'
    Description: The SNS topic that the alarm notifies. It must be in this region.
    ConstraintDescription: must be the ARN of a topic, or empty.
  OnlyAlarmFor:
    Type: String
    Default: ''
    AllowedPattern: '([a-z0-9][a-z0-9.-]{2,62})?'
    Description: >-
      The bucket of a copy in another account. The stack then has only the alarm. Deploy it in the account of the cluster,
      and in the region of the copy.
    ConstraintDescription: must be the name of a bucket, or empty.

Rules:
  AlarmsNotifySomebody:
    RuleCondition: !And [!Equals [!Ref SourceAccount, ''], !Equals [!Ref AlarmTopicArn, '']]
    Assertions:
      - Assert: !Not [!Equals [!Ref AlarmEmail, '']]
        AssertDescription: >-
          The alarm would notify nobody, so the copy could fail for days. Set AlarmEmail or AlarmTopicArn. To notify nobody, set
          AlarmEmail to none.

Conditions:
  HasBucket: !Equals [!Ref OnlyAlarmFor, '']
  HasKey: !And [!Condition HasBucket, !Equals [!Ref WithKmsKey, 'yes']]
  IsSourceAccount: !Or [!Equals [!Ref SourceAccount, ''], !Equals [!Ref SourceAccount, !Ref 'AWS::AccountId']]
  HasAlarmEmail: !And [!Condition IsSourceAccount, !Not [!Equals [!Ref AlarmEmail, '']], !Not [!Equals [!Ref AlarmEmail, none]]]
  HasAlarmTopic: !Not [!Equals [!Ref AlarmTopicArn, '']]

Resources:
  CopyBucket:
    Type: AWS::S3::Bucket
    Condition: HasBucket
    DeletionPolicy: RetainExceptOnCreate
    UpdateReplacePolicy: Retain
    Properties:
      PublicAccessBlockConfiguration:
        BlockPublicAcls: true
        BlockPublicPolicy: true
        IgnorePublicAcls: true
        RestrictPublicBuckets: true
      OwnershipControls:
        Rules: [{ ObjectOwnership: BucketOwnerEnforced }] # otherwise the cluster's account would own the files
      VersioningConfiguration: { Status: Enabled }
      LifecycleConfiguration:
        Rules: # Pruning arrives as delete markers. Expiring current versions would also delete the last snapshot.
          - Id: incomplete-uploads
            Status: Enabled
            AbortIncompleteMultipartUpload: { DaysAfterInitiation: 1 }
          - Id: old-versions
            Status: Enabled
            NoncurrentVersionExpiration: { NoncurrentDays: !Ref VersionDays }
            ExpiredObjectDeleteMarker: true
      Tags: [{ Key: 'etcd-aws:copy-of', Value: !Ref SourceBucket }]
  CopyBucketPolicy:
    Type: AWS::S3::BucketPolicy
    Condition: HasBucket
    DeletionPolicy: RetainExceptOnCreate
    UpdateReplacePolicy: Retain
    Properties:
      Bucket: !Ref CopyBucket
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
          - Effect: Deny
            Principal: '*'
            Action: s3:*
            Resource: [!GetAtt CopyBucket.Arn, !Sub '${CopyBucket.Arn}/*']
            Condition: { Bool: { 'aws:SecureTransport': 'false' } }
          - Effect: Deny # only the lifecycle rule removes versions
            Principal: '*'
            Action: s3:DeleteObjectVersion
            Resource: !Sub '${CopyBucket.Arn}/*'
          - Effect: Allow
            Principal: { AWS: !If [IsSourceAccount, !Ref 'AWS::AccountId', !Ref SourceAccount] }
            Action:
              - s3:ReplicateObject
              - s3:ReplicateDelete
              - s3:ReplicateTags
              - s3:GetBucketVersioning
              - s3:ListBucket
              - s3:ListBucketVersions
              - s3:GetObject
              - s3:GetObjectVersion
            Resource: [!GetAtt CopyBucket.Arn, !Sub '${CopyBucket.Arn}/*']
  CopyKey:
    Type: AWS::KMS::Key
    Condition: HasKey
    DeletionPolicy: RetainExceptOnCreate
    UpdateReplacePolicy: Retain
    Properties:
      Description: !Sub 'Encrypts the copy of the bucket ${SourceBucket}'
      KeyPolicy:
        Version: '2012-10-17'
        Statement:
          - Effect: Allow
            Principal: { AWS: !Ref 'AWS::AccountId' }
            Action: kms:*
            Resource: '*'
          - Effect: Allow
            Principal: { AWS: !If [IsSourceAccount, !Ref 'AWS::AccountId', !Ref SourceAccount] }
            Action: [kms:Encrypt, kms:GenerateDataKey, kms:Decrypt]
            Resource: '*'
      Tags: [{ Key: 'etcd-aws:copy-of', Value: !Ref SourceBucket }]
  EmailTopic: # CloudWatch cannot publish to a topic that the default key of SNS encrypts
    Type: AWS::SNS::Topic
    Condition: HasAlarmEmail
    Properties:
      Tags: [{ Key: 'etcd-aws:copy-of', Value: !Ref SourceBucket }]
  EmailSubscription:
    Type: AWS::SNS::Subscription
    Condition: HasAlarmEmail
    Properties: { TopicArn: !Ref EmailTopic, Protocol: email, Endpoint: !Ref AlarmEmail }
  CopyLagAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: IsSourceAccount
    Properties:
      AlarmDescription: >-
        The copy of the backup was more than 15 minutes behind, or S3 has reported nothing for an hour. See "Alarms of the copy" in
        docs/backup/backups.md.
      Namespace: AWS/S3
      MetricName: ReplicationLatency
      Dimensions:
        - { Name: SourceBucket, Value: !Ref SourceBucket }
        - { Name: DestinationBucket, Value: !If [HasBucket, !Ref CopyBucket, !Ref OnlyAlarmFor] }
        - { Name: RuleId, Value: copy }
      Statistic: Maximum
      Period: 3600 # two snapshots, even in a cluster without writes
      EvaluationPeriods: 1
      Threshold: 900
      ComparisonOperator: GreaterThanThreshold
      TreatMissingData: breaching
      AlarmActions: [!If [HasAlarmEmail, !Ref EmailTopic, !Ref 'AWS::NoValue'], !If [HasAlarmTopic, !Ref AlarmTopicArn, !Ref 'AWS::NoValue']]
      OKActions: [!If [HasAlarmEmail, !Ref EmailTopic, !Ref 'AWS::NoValue'], !If [HasAlarmTopic, !Ref AlarmTopicArn, !Ref 'AWS::NoValue']]
      Tags: [{ Key: 'etcd-aws:copy-of', Value: !Ref SourceBucket }]

Outputs:
  CopyBucket:
    Description: The parameter CopyBucket of the cluster's stack.
    Value: !If [HasBucket, !Ref CopyBucket, !Ref OnlyAlarmFor]
  CopyKmsKey:
    Condition: HasKey
    Description: The parameter CopyKmsKey of the cluster's stack.
    Value: !GetAtt CopyKey.Arn
