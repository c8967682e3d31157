package io.etcdaws.node.rules.setup;

import static java.util.stream.Collectors.joining;

import io.etcdaws.membership.rules.settings.EtcdSettingsRules;
import io.etcdaws.membership.rules.settings.HarmfulSetting;
import io.etcdaws.model.PasswordRedactor;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.model.etcd.DatabaseQuota;
import io.etcdaws.model.etcd.EtcdOptions;
import io.etcdaws.model.etcd.NextEtcdStart;
import io.etcdaws.model.tag.TlsStage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/** The settings of a node, by name, before and after a run of {@code setup}. */
public record SettingChanges(Map<String, String> before, Map<String, String> after) {
    private static final String TOKEN = "ETCD_AWS_ETCD_CLUSTER_TOKEN";
    private static final String OF_BACKUP = "ETCD_AWS_(SNAPSHOT|CHANGES)_.+";
    private static final String CUT_OFF = "the other nodes could no longer talk to it";
    private static final String DATA_LOST = "it would not find its data";

    private static final Set<HarmfulSetting.Harm> FATAL = Set.of(
            HarmfulSetting.Harm.EVICTS_MEMBERS, HarmfulSetting.Harm.STOPS_WRITES, HarmfulSetting.Harm.ETCD_EXITS);

    /** A setting that a member must keep. The first of its names that is set counts. */
    private record Fixed(List<String> names, String byDefault, String harm) {
        String in(Map<String, String> settings) {
            return names.stream()
                    .flatMap(name -> Stream.ofNullable(settings.get(name)))
                    .findFirst()
                    .orElse(byDefault);
        }

        /** Whether most members have the value of these settings. */
        boolean fits(Map<String, String> settings, StoredMemberFacts data) {
            List<Set<String>> real = data.valuesOf(names.getFirst());
            return 2
                            * real.stream()
                                    .filter(values -> values.contains(in(settings)))
                                    .count()
                    > real.size();
        }

        /** The setting as a member has it, if none has the value of these settings. */
        Optional<String> correctionOf(Map<String, String> settings, StoredMemberFacts data) {
            List<String> real = data.valuesOf(names.getFirst()).stream()
                    .flatMap(Set::stream)
                    .sorted()
                    .toList();
            return real.stream().anyMatch(in(settings)::equalsIgnoreCase)
                    ? Optional.empty()
                    : real.stream().findFirst().map(value -> names.getFirst() + "=" + value);
        }
    }

    private static final Fixed DATA = new Fixed(List.of("ETCD_DATA_DIR"), NodePaths.DATA, DATA_LOST);
    private static final Fixed OWN_DATA =
            new Fixed(List.of("ETCD_AWS_ETCD_DATA_DIR", "ETCD_DATA_DIR"), NodePaths.DATA, DATA_LOST);
    private static final List<Fixed> OF_URLS = List.of(
            new Fixed(List.of("ETCD_AWS_ETCD_PEER_SCHEME", "ETCD_PEER_SCHEME"), "http", CUT_OFF),
            new Fixed(List.of("ETCD_AWS_ETCD_CLIENT_SCHEME", "ETCD_CLIENT_SCHEME"), "http", CUT_OFF),
            new Fixed(List.of("ETCD_AWS_ETCD_PEER_PORT", "ETCD_SERVER_PORT"), "2380", CUT_OFF),
            new Fixed(List.of("ETCD_AWS_ETCD_CLIENT_PORT", "ETCD_CLIENT_PORT"), "2379", CUT_OFF));
    private static final List<Fixed> OTHERS = List.of(
            new Fixed(List.of("PROXY_ASG"), "", "it would become a proxy without leaving the cluster"),
            DATA,
            OWN_DATA,
            new Fixed(List.of("ETCD_WAL_DIR"), "", DATA_LOST),
            new Fixed(List.of("ETCD_AWS_ETCD_WAL_DIR", "ETCD_WAL_DIR"), "", DATA_LOST));

    /** One line for each setting that comes, changes or goes, without secrets. */
    public List<String> describe(String file) {
        return changed().map(name -> describe(name, file)).toList();
    }

    private String describe(String name, String file) {
        if (!after.containsKey(name)) {
            return "remove " + name + " from " + file;
        }
        return before.containsKey(name)
                ? "change " + name + " from " + shown(name, before) + " to " + shown(name, after) + " in " + file
                : "set " + name + " to " + shown(name, after) + " in " + file;
    }

    private Stream<String> changed() {
        return Stream.concat(before.keySet().stream(), after.keySet().stream())
                .distinct()
                .sorted()
                .filter(name -> !Objects.equals(before.get(name), after.get(name)));
    }

    private static String shown(String name, Map<String, String> settings) {
        return shown(name, settings.getOrDefault(name, ""));
    }

    /** The value without its secrets. The name of a file is none, and etcd's option for tokens only names files. */
    public static String shown(String name, String value) {
        if (name.matches(".*_FILE|ETCD_AUTH_TOKEN|" + MetadataGuard.SETTING)) {
            return value;
        }
        boolean secret =
                name.matches("(?i).*(PASS|SECRET|USER|OPTS|OPTIONS|ON_CHANGE).*|.*(TOKEN|KEY)") || value.contains("@");
        return secret ? "***" : PasswordRedactor.hidden(value);
    }

    /** Where etcd may have its data so far, the most likely place first. */
    public List<String> dataDirectories() {
        return List.of(OWN_DATA.in(before), DATA.in(before), OWN_DATA.in(after));
    }

    /** Why a node with a member's data must not get the new settings. */
    public Optional<ProblemText> whyFatal(StoredMemberFacts data) {
        if (before.containsKey("PROXY_ASG")) {
            return Optional.empty();
        }
        return before.isEmpty() ? whyFirstAreFatal(data) : whyChangeIsFatal(data);
    }

    /**
     * Why these options must not change the backup: they only leave its settings out. The defaults can end it, or delete its older files.
     *
     * @param option the text in front of each setting that the advice adds
     */
    public Optional<String> whyBackupIsChanged(SetupOptions options, String option) {
        String location = SetupOptions.BACKUP_SETTING;
        List<String> leftOut = before.keySet().stream()
                .filter(name -> name.matches(OF_BACKUP) && !after.containsKey(name) && !options.mentions(name))
                .sorted()
                .toList();
        if (leftOut.isEmpty() || (options.mentions(location) && !after.containsKey(location))) {
            return Optional.empty();
        }
        return Optional.of(
                "settings of the backup are left out, so it could stop, or lose older files. To keep them, add"
                        + leftOut.stream()
                                .map(name -> " " + option + name + "=" + ShellCommand.quote(shown(name, before)))
                                .collect(joining())
                        + ". To remove them, add"
                        + leftOut.stream()
                                .map(name -> " " + option + name + "=")
                                .collect(joining()));
    }

    private Optional<ProblemText> whyFirstAreFatal(StoredMemberFacts data) {
        List<String> needed = OF_URLS.stream()
                .flatMap(fixed -> fixed.correctionOf(after, data).stream())
                .toList();
        return needed.isEmpty() || after.containsKey("PROXY_ASG")
                ? Optional.empty()
                : Optional.of(
                        ProblemText.unchanged("this node is a member of a cluster. With these settings, " + CUT_OFF
                                + ". Use --take-over while etcd runs, or add --set " + String.join(" --set ", needed)));
    }

    private Optional<ProblemText> whyChangeIsFatal(StoredMemberFacts data) {
        Map<String, List<String>> byHarm = new LinkedHashMap<>();
        changed()
                .forEach(name -> harmOf(name, data)
                        .ifPresent(harm -> byHarm.computeIfAbsent(harm, _ -> new ArrayList<>())
                                .add(name)));
        return byHarm.entrySet().stream()
                .map(it -> "With this change of " + String.join(", ", it.getValue()) + ", " + it.getKey() + ". ")
                .reduce(String::concat)
                .map(harms -> ProblemText.unchanged("this node is a member of a cluster. " + harms
                        + adviceAbout(
                                byHarm.values().stream().flatMap(List::stream).toList())
                        + ManualPage.OWN_GROUP.section("Change a member")));
    }

    /** {@code --again} helps only against a setting that would be dropped. */
    private String adviceAbout(List<String> fatal) {
        if (!fatal.stream().allMatch(after::containsKey)) {
            return "Use --again to keep the options of the last run, and see ";
        }
        boolean addsTls = fatal.stream().anyMatch(name -> name.endsWith("_SCHEME") && "https".equals(after.get(name)));
        return addsTls
                ? "To add TLS to a running cluster, use " + EtcdAwsCommand.ENABLE_TLS.line() + ". See "
                : "Keep the present values, and see ";
    }

    private Optional<String> harmOf(String name, StoredMemberFacts data) {
        String value = after.getOrDefault(name, "");
        if (!Objects.equals(before.get(TlsStage.VARIABLE), after.get(TlsStage.VARIABLE))) {
            if (name.equals(TlsStage.VARIABLE)
                    && !TlsStageSettings.installedIn(before).worksWith(TlsStageSettings.installedIn(after))) {
                return Optional.of(CUT_OFF);
            }
            if (after.containsKey(TlsStage.VARIABLE) && TlsStageSettings.followsStage(name)) {
                return Optional.empty();
            }
        }
        if (value.isEmpty() && name.matches("ETCD_(PEER_)?(CERT|KEY|TRUSTED_CA)_FILE")) {
            List<Set<String>> schemes =
                    data.valuesOf(name.contains("_PEER_") ? "ETCD_PEER_SCHEME" : "ETCD_CLIENT_SCHEME");
            boolean unused = !schemes.isEmpty() && schemes.stream().allMatch(Set.of("http")::equals);
            return unused ? Optional.empty() : Optional.of(CUT_OFF);
        }
        if (name.equals(TOKEN) && before.containsKey(TOKEN)) {
            return Optional.of("it would no longer have the cluster token of the other nodes");
        }
        if (name.equals("ETCD_AWS_GROUP_NAME") && before.containsKey(name) && !value.isEmpty()) {
            return Optional.of("it would look for the other members in another group");
        }
        return Stream.concat(OF_URLS.stream(), OTHERS.stream())
                .filter(fixed ->
                        fixed.names().contains(name) && !fixed.in(before).equals(fixed.in(after)))
                .filter(fixed -> !fixed.fits(after, data))
                .map(Fixed::harm)
                .findFirst()
                .or(() -> harmfulSettings(data).stream()
                        .filter(it -> it.variable().equals(name) && FATAL.contains(it.harm()))
                        .map(it -> "etcd could not run safely: " + it.problem().text())
                        .findFirst());
    }

    /** The settings after the run that do not fit the cluster of this data. */
    public List<HarmfulSetting> harmfulSettings(StoredMemberFacts data) {
        EtcdOptions options =
                EtcdOptions.of(List.of(), after, true).besidePeersFile(EtcdOptions.namesInPeersFile(true));
        EtcdSettingsRules.Cluster cluster = new EtcdSettingsRules.Cluster(
                data.databaseBytes(), OptionalLong.of(quotaIn(before)), Optional.empty(), false, true, List.of());
        return new EtcdSettingsRules(NextEtcdStart.of(options, data.databaseBytes()), cluster).all();
    }

    private static long quotaIn(Map<String, String> settings) {
        return DatabaseQuota.parse(settings.getOrDefault(DatabaseQuota.VARIABLE, "0"))
                .bytes();
    }
}
