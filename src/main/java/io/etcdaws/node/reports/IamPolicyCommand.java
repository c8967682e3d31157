package io.etcdaws.node.reports;

import io.etcdaws.node.rules.reports.IamPermissions;
import io.etcdaws.node.rules.reports.IamStatement;
import io.etcdaws.platform.Json;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.cli.ParsedCommandLine;
import io.etcdaws.platform.cli.ReadOnlyCommand;
import io.etcdaws.platform.cli.UsageException;
import io.etcdaws.platform.config.SnapshotLocations;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Prints the least-privilege IAM policy for a task. */
public final class IamPolicyCommand implements ReadOnlyCommand {
    private static final Option<String> GROUP = Option.text(
                    "--group", "NAME", "The auto scaling group, or the stack for install (default: all).")
            .repeatable();
    private static final Option<String> WITHOUT = Option.of(
                    "--without",
                    "tag|hooks",
                    IamPolicyCommand::parseWithout,
                    "tag: without the permission to tag the group; a new cluster then needs --force-empty-cluster. hooks: for a group without lifecycle hooks.")
            .repeatable();
    private static final Option<String> REGION = Option.text(
                    "--region", "REGION", "The region in the ARNs (default: all).")
            .repeatable();
    private static final Option<String> ACCOUNT = Option.text(
                    "--account", "ID", "The account in the ARNs (default: all).")
            .repeatable();
    private static final Option<String> PARTITION = Option.text(
                    "--partition", "NAME", "The partition in the ARNs (default: aws).")
            .repeatable();
    private static final Option<String> BUCKET = Option.of(
                    "--bucket", "BUCKET[/PREFIX]", IamPolicyCommand::parseBucket, "Where the snapshots are.")
            .repeatable();
    private static final Option<String> KMS_KEY = Option.of(
                    "--kms-key",
                    "ARN",
                    IamPolicyCommand::parseKey,
                    "The KMS key that encrypts the bucket of the snapshots.")
            .repeatable();

    private static String parseWithout(String text) {
        return switch (text) {
            case "tag", "hooks" -> text;
            default -> throw new IllegalArgumentException("must be tag or hooks, not '" + text + "'");
        };
    }

    /** A name may have wildcards and the variables of a template, which no location has. */
    private static String parseBucket(String text) {
        String name = SnapshotLocations.parse(text)
                .filter(it -> it.getScheme().equals("s3"))
                .map(it -> it.getAuthority() + it.getPath())
                .orElse(text.replaceFirst("(?i)^s3://", ""));
        if (name.startsWith("/") || SnapshotLocations.isUrl(name)) {
            throw new IllegalArgumentException("must be BUCKET/PREFIX or s3://BUCKET/PREFIX, not '" + text + "'");
        }
        return name;
    }

    /** IAM ignores an alias or a bare id as the resource. */
    private static String parseKey(String text) {
        if (!text.matches("arn:[a-z-]+:kms:[a-z0-9-]+:[0-9]{12}:key/[A-Za-z0-9-]+")) {
            throw new IllegalArgumentException("must be the ARN of a key, not of an alias");
        }
        return text;
    }

    @Override
    public CommandUsage usage() {
        return CommandUsage.of("iam-policy", "Print the IAM policy that a node or an operator needs.")
                .withDetails(
                        "member: for periodic mode, which reads the group, completes its lifecycle hooks, tags it, and keeps its data volume.",
                        "once: for one-shot mode, which reads the group and tags it.",
                        "proxy: for a machine that is not a member.",
                        "install: for etcd-aws setup --signal. Add s3:GetObject and your secrets yourself.",
                        "metrics: for etcd-aws setup --metrics.",
                        "audit: for etcd-aws setup --audit-log /etcd-aws/NAME, with the same NAME as --group, and for a copy below that name.",
                        "snapshots: for snapshots in the bucket that --bucket names.",
                        "agent: for the agent of Systems Manager on a node, which etcd-aws --group needs.",
                        "operator: for a person or a pipeline that runs etcd-aws --group NAME. It gives the rights of root on the instances of that group.")
                .withArgument(
                        "TASK", "member (default), once, proxy, install, metrics, audit, snapshots, agent or operator.")
                .withOptions(GROUP, WITHOUT, REGION, ACCOUNT, PARTITION, BUCKET, KMS_KEY)
                .withExample(
                        "iam-policy member --group etcd", "Print a --policy-document for aws iam put-role-policy.");
    }

    @Override
    public CommandReport run(CommandSession session) throws UsageException {
        Map<String, Object> policy = new LinkedHashMap<>();
        policy.put("Version", "2012-10-17");
        policy.put(
                "Statement",
                statements(session.invocation()).stream()
                        .map(IamPolicyCommand::fieldsOf)
                        .toList());
        return CommandReport.of(Json.text(policy), policy);
    }

    @Override
    public void check(ParsedCommandLine parsedCommandLine) throws UsageException {
        statements(parsedCommandLine);
    }

    private static List<IamStatement> statements(ParsedCommandLine given) throws UsageException {
        String task = given.argument().orElse("member");
        if (given.has(KMS_KEY) && !task.equals("snapshots")) {
            throw new UsageException("--kms-key is only for snapshots");
        }
        IamPermissions permissions = new IamPermissions(
                given.value(PARTITION).orElse("aws"),
                given.value(REGION).orElse("*"),
                given.value(ACCOUNT).orElse("*"),
                given.value(GROUP).orElse("*"));
        List<String> without = given.given().stream()
                .filter(it -> it.name().equals(WITHOUT.name()))
                .map(it -> parseWithout(it.value()))
                .toList();
        return switch (task) {
            case "member" -> permissions.member(!without.contains("hooks"), !without.contains("tag"));
            case "once" -> permissions.once(!without.contains("tag"));
            case "proxy" -> permissions.proxy();
            case "agent" -> permissions.agent();
            case "operator" -> {
                if (given.value(GROUP).filter(it -> !it.isBlank()).isEmpty()) {
                    throw new UsageException("operator requires --group");
                }
                yield permissions.operator();
            }
            case "install" -> permissions.install();
            case "metrics" -> permissions.metrics();
            case "audit" -> permissions.audit();
            case "snapshots" ->
                permissions.snapshots(
                        given.value(BUCKET)
                                .filter(name -> !name.isEmpty())
                                .orElseThrow(() -> new UsageException("snapshots requires --bucket")),
                        given.value(KMS_KEY));
            default -> throw new UsageException("unknown task '" + task + "'");
        };
    }

    private static Map<String, Object> fieldsOf(IamStatement statement) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("Sid", statement.sid());
        fields.put("Effect", "Allow");
        fields.put("Action", statement.actions());
        fields.put("Resource", textOrList(statement.resources()));
        Map<String, Map<String, Object>> byOperator = new LinkedHashMap<>();
        statement
                .conditions()
                .forEach(it -> byOperator
                        .computeIfAbsent(it.operator(), _ -> new LinkedHashMap<>())
                        .put(it.key(), textOrList(it.values())));
        if (!byOperator.isEmpty()) {
            fields.put("Condition", byOperator);
        }
        return fields;
    }

    private static Object textOrList(List<String> texts) {
        return texts.size() == 1 ? texts.getFirst() : texts;
    }
}
