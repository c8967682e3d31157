# ProGuard rules for the packed jar. They keep the code that is reachable from etcd-aws's classes or loaded by name.
# ProGuard only removes code; it does not rename or optimize it.
#
# The integration tests run the packed jar, so they detect missing classes. PackedJarIT also looks for every class that
# the jar's configuration names, and verifies all classes in the jar.

# S3's client sets options of any request, so ProGuard would keep all calls of each service, 700 for EC2 alone. This filter leaves out
# the calls that are not used. The first pattern that matches counts. The build sets the property "target".
-injars <target>/whole.jar(
    software/amazon/awssdk/services/ec2/model/Ec2Re*,
    software/amazon/awssdk/services/ec2/model/DescribeInstancesRe*,
    software/amazon/awssdk/services/ec2/model/DescribeInstanceTypesRe*,
    software/amazon/awssdk/services/ec2/model/DescribeVolumesRe*,
    software/amazon/awssdk/services/ec2/model/ModifyInstanceAttributeRe*,
    software/amazon/awssdk/services/ec2/model/CopySnapshotRe*,
    software/amazon/awssdk/services/ec2/model/*SpotFleetRequest*,
    software/amazon/awssdk/services/ec2/model/*SpecificationRe*,
    software/amazon/awssdk/services/ec2/model/EnaSrd*,
    software/amazon/awssdk/services/ec2/model/*OptionsRe*,
    software/amazon/awssdk/services/ec2/model/OperatorRe*,
    software/amazon/awssdk/services/ec2/model/CapacityReservationTargetRe*,
    !software/amazon/awssdk/services/ec2/model/*Request*,
    !software/amazon/awssdk/services/ec2/model/*Response*,
    software/amazon/awssdk/services/ssm/model/SsmRe*,
    software/amazon/awssdk/services/ssm/model/GetParameterRe*,
    software/amazon/awssdk/services/ssm/model/DescribeInstanceInformationRe*,
    software/amazon/awssdk/services/ssm/model/GetCommandInvocationRe*,
    software/amazon/awssdk/services/ssm/model/SendCommandRe*,
    !software/amazon/awssdk/services/ssm/model/*Request*,
    !software/amazon/awssdk/services/ssm/model/*Response*,
    software/amazon/awssdk/services/cloudwatch/model/CloudWatchRe*,
    software/amazon/awssdk/services/cloudwatch/model/PutMetricDataRe*,
    software/amazon/awssdk/services/cloudwatchlogs/model/CloudWatchLogsRe*,
    software/amazon/awssdk/services/cloudwatchlogs/model/CreateLogStreamRe*,
    software/amazon/awssdk/services/cloudwatchlogs/model/PutLogEventsRe*,
    !software/amazon/awssdk/services/cloudwatch*/model/*Request.class,
    !software/amazon/awssdk/services/cloudwatch*/model/*Request$*,
    !software/amazon/awssdk/services/cloudwatch*/model/*Response.class,
    !software/amazon/awssdk/services/cloudwatch*/model/*Response$*,
    software/amazon/awssdk/services/cloudformation/model/CloudFormationRe*,
    software/amazon/awssdk/services/cloudformation/model/SignalResourceRe*,
    !software/amazon/awssdk/services/cloudformation/model/*Request.class,
    !software/amazon/awssdk/services/cloudformation/model/*Request$*,
    !software/amazon/awssdk/services/cloudformation/model/*Response*,
    **)
-outjars <target>/shrunk.jar
-libraryjars <target>/java/java.base(!module-info.class)
-libraryjars <target>/java/java.logging(!module-info.class)
-libraryjars <target>/java/java.management(!module-info.class)
-libraryjars <target>/java/java.naming(!module-info.class)
-libraryjars <target>/java/java.xml(!module-info.class)
-libraryjars <target>/java/jdk.unsupported(!module-info.class)

-dontobfuscate
-dontoptimize
-keepattributes *

# Libraries refer to optional classes that this jar omits on purpose: servlets, mail, other HTTP clients and TLS
# providers. They work without them.
-dontwarn
-dontnote

-keep class io.etcdaws.** { *; }

# Libraries access these by reflection: enum values, fields of atomic updaters, and Scala singletons.
-keepclassmembers enum * {
    public static **[] values();
    public static ** valueOf(java.lang.String);
}
-keepclassmembers class * { volatile <fields>; }
-keepclassmembers class **$ { public static ** MODULE$; }

# Pekko creates actors and configured classes by reflection, through any matching constructor.
-keepclassmembers class org.apache.pekko.** { <init>(...); }

# Named in Pekko's configuration, or in its code.
-keep class org.apache.pekko.actor.DefaultSupervisorStrategy
-keep class org.apache.pekko.actor.LightArrayRevolverScheduler
-keep class org.apache.pekko.actor.LocalActorRefProvider
-keep class org.apache.pekko.dispatch.*Mailbox
-keep class org.apache.pekko.dispatch.*Semantics
-keep class org.apache.pekko.dispatch.affinity.FairDistributionHashCache
-keep class org.apache.pekko.dispatch.affinity.ThrowOnOverflowRejectionHandler
-keep class org.apache.pekko.event.DefaultLoggingFilter
-keep class org.apache.pekko.event.LoggerMailboxType
-keep class org.apache.pekko.event.LoggerMessageQueueSemantics
-keep class org.apache.pekko.event.Logging$DefaultLogger
-keep class org.apache.pekko.event.slf4j.Slf4jLogger
-keep class org.apache.pekko.event.slf4j.Slf4jLoggingFilter
-keep class org.apache.pekko.http.DefaultParsingErrorHandler$
-keep class org.apache.pekko.io.InetAddressDnsProvider
-keep class org.apache.pekko.io.dns.internal.AsyncDnsProvider
-keep class org.apache.pekko.routing.NoRouter
-keep class org.apache.pekko.routing.*Group
-keep class org.apache.pekko.routing.*Pool

# Pekko HTTP finds the parser of a header by the header's name.
-keep class org.apache.pekko.http.impl.model.parser.** { *; }

# Services.
-keep class ch.qos.logback.classic.spi.LogbackServiceProvider
-keep class software.amazon.awssdk.thirdparty.jackson.core.JsonFactory

# The credentials chain looks for these, for the roles of profiles and web identities.
-keep class software.amazon.awssdk.services.sts.internal.StsProfileCredentialsProviderFactory { *; }
-keep class software.amazon.awssdk.services.sts.internal.StsWebIdentityCredentialsProviderFactory { *; }

# It looks for these for a profile with single sign-on.
-keep class software.amazon.awssdk.services.sso.auth.SsoProfileCredentialsProviderFactory { *; }
-keep class software.amazon.awssdk.services.ssooidc.SsoOidcProfileTokenProviderFactory { *; }

# It looks for this for a profile from `aws login`.
-keep class software.amazon.awssdk.services.signin.auth.LoginProfileCredentialsProviderFactory { *; }
