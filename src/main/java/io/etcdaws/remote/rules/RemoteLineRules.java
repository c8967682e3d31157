package io.etcdaws.remote.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcdaws.model.PasswordRedactor;
import io.etcdaws.model.SecretSettings;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.SnapshotId;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides what is sent to a member. AWS keeps the arguments and the output for 30 days, where many roles can read them. */
public record RemoteLineRules(RemoteLine line, String group, Optional<InstanceId> instance) {
    /** AWS accepts a request of 64 KB, and the line is in base64. */
    private static final int MOST_BYTES = 32_000;

    private static final String KEPT = "AWS keeps the arguments and the output of Run Command, so ";
    private static final String SETUP = "setup";

    public Optional<Problem> refusal() {
        return secret().or(this::notForMembers).or(this::file).or(this::tooLong);
    }

    private Optional<Problem> secret() {
        String noKey = KEPT + "no private key is printed through it";
        return switch (line.name()) {
            case "certificates authority" ->
                Optional.of(
                        new Problem(noKey, Fix.of("this command needs no member, so run it on this machine", line)));
            case "certificates client" ->
                Optional.of(new Problem(
                        noKey,
                        Fix.of(
                                        "run it on this machine, with the cluster's secret in place of SECRET",
                                        line.without("--authority").and("--authority", "secretsmanager:SECRET"))
                                .then(logIn().after("or "))));
            default ->
                line.has("--values")
                        ? Optional.of(new Problem(
                                KEPT + "no value of etcd is printed through it",
                                Fix.of("leave out --values").then(logIn().after("or "))))
                        : Optional.of(new Problem(KEPT + "no password and no signed URL is sent through it", logIn()))
                                .filter(_ -> hasPassword());
        };
    }

    private boolean hasPassword() {
        Stream<String> settings = Stream.concat(
                Stream.of("--set", "--etcd-set").flatMap(line::valuesOf),
                line.valuesOf("--settings")
                        .flatMap(it -> Stream.of(it.replaceAll("['\"]", "").split("\\s+"))));
        // A key of etcd may look like a URL.
        Stream<String> urls = line.name().matches("undo|history") ? line.valuesOf("--from") : line.words().stream();
        return settings.map(it -> it.split("=", 2))
                        .anyMatch(it -> !SecretSettings.in(Map.of(it[0].strip(), it[it.length - 1]))
                                .isEmpty())
                || urls.anyMatch(it -> !PasswordRedactor.hidden(it).equals(it));
    }

    private Fix logIn() {
        return Fix.of(
                "log in to the member, and run the command there after sudo -i",
                ExternalCommand.logIn(instance.map(InstanceId::value).orElse("INSTANCE")));
    }

    private Optional<Problem> notForMembers() {
        if (Placement.of(line).isPresent()) {
            return Optional.empty();
        }
        return Optional.of(
                line.name().isEmpty()
                        ? new Problem(
                                "--group requires a command",
                                Fix.of("begin with", EtcdAwsCommand.inGroup(group, EtcdAwsCommand.STATUS)))
                        : Problem.of(line.name() + " does not run through --group"));
    }

    /** A member may have another file of the same name. */
    private Optional<Problem> file() {
        if (files().anyMatch(it -> it.matches("(?s)-|(file:)?(.*/)?(dev|proc)/.*"))) {
            return Optional.of(new Problem(KEPT + "no snapshot and no other file is passed through it", forFiles()));
        }
        return files().filter(it -> instance.isEmpty() || !it.matches("(?s)(file:)?/.*"))
                .findFirst()
                .map(it -> new Problem(
                        "the command runs on a member, which cannot use the file " + it + " of this machine",
                        forFiles()));
    }

    private Fix forFiles() {
        return Fix.of(
                        switch (line.name()) {
                            case "snapshot export" ->
                                "run it on this machine without --group, with the backup's s3:// URL as its source";
                            case "snapshot save", "snapshot restore" -> "use an s3:// URL";
                            default -> "leave the file out";
                        })
                .then("for a file on a member, give its absolute path, and add --instance ID");
    }

    private Stream<String> files() {
        Stream<String> named = switch (line.name()) {
            case "snapshot save" -> line.arguments().stream();
            case "snapshot restore", "snapshot export" ->
                Stream.concat(
                        line.arguments().stream().limit(1).filter(RemoteLineRules::namesFile),
                        line.arguments().stream().skip(1));
            default -> Stream.empty();
        };
        return Stream.of(named, line.valuesOf("--config"), line.valuesOf("--from"))
                .flatMap(it -> it)
                .filter(it -> !it.matches("(?is)(s3://|arn:).*"));
    }

    /** A source can also be latest, or the id of an instance, or the id or the name of a snapshot. */
    private static boolean namesFile(String source) {
        return SnapshotId.parse(source).isEmpty() && source.matches("(?s)-|[.~].*|.*/.*|.*[.](db|gz|zip|zst)");
    }

    private Optional<Problem> tooLong() {
        return Optional.of(Problem.of("the command line has more than " + MOST_BYTES
                        + " bytes, which Systems Manager does not accept"))
                .filter(_ -> line.line().getBytes(UTF_8).length > MOST_BYTES);
    }

    /** Returns the line for the members. Only a restart shows whether etcd accepts a change, and that must be known before the next member gets it. */
    public RemoteLine toSend() {
        boolean changesEtcd = line.name().equals(SETUP)
                && Stream.of("--etcd", "--etcd-set", "--settings").anyMatch(line::has);
        return changesEtcd
                        && Stream.of("--restart-etcd", "--take-over", "--no-start")
                                .noneMatch(line::has)
                ? line.and("--restart-etcd", "5m")
                : line;
    }
}
