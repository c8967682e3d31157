package io.etcdaws.node.setup;

import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.node.ProgramRunner;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.ProxyForwarder;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.node.rules.setup.SystemdUnits;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.os.Retry;
import io.etcdaws.proxy.rules.HaproxyConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;

/** The part of {@code setup} that installs HAProxy, and moves a proxy from one forwarder to another. */
record ProxySetup(SetupHost host, SetupOptions options) {

    private static final Duration UNTIL_LISTED = Duration.ofMinutes(2);
    private static final Duration UNTIL_STARTED = Duration.ofSeconds(15);
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final String NO_HAPROXY = "this machine has no HAProxy 2.6 or later";
    private static final String GET_HAPROXY = "Install the package haproxy, and run setup with --forwarder haproxy";

    /** Where systemd looks for the program. */
    private static final String SEARCH = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin";

    /**
     * What will forward clients.
     *
     * @param installs whether HAProxy is still to be installed, which is true only in a dry run
     * @param replaced the units of the forwarder that it replaces
     */
    record Plan(ProxyForwarder forwarder, boolean installs, List<String> replaced) {}

    /** An HAProxy of the operator is never upgraded or replaced. */
    boolean isInstallationDue() throws IOException {
        return ProxyForwarder.wantsHaproxy(options, new InstalledSettings(host).ofEtcdAws())
                && !askVersion().succeeded()
                && !host.programs().succeeds("systemctl", "cat", "haproxy.service");
    }

    private ProgramRunner.Result askVersion() throws IOException {
        return host.programs().run("env", SEARCH, "haproxy", "-v");
    }

    /** The list gets what stays. The plan deals with a failure. */
    void install(List<String> lasting) throws IOException {
        host.say("installing the HAProxy of this distribution");
        String script = "source " + NodePaths.PROGRAM + "/setup && install_haproxy";
        if (host.programs().show(List.of("bash", "-c", script), host::say).succeeded()) {
            lasting.add("HAProxy");
        }
    }

    Plan plan(boolean hasEtcd, boolean dryRun) throws IOException, CommandFailedException {
        Map<String, String> present = new InstalledSettings(host).ofEtcdAws();
        boolean wanted = ProxyForwarder.wantsHaproxy(options, present);
        boolean installs = dryRun && isInstallationDue();
        boolean hasHaproxy = installs
                || (wanted && ProxyForwarder.isSupportedHaproxy(askVersion().output()));
        ProxyForwarder chosen = ProxyForwarder.choose(options, present, hasHaproxy, hasEtcd);
        if (chosen == ProxyForwarder.HAPROXY && !hasHaproxy) {
            throw SetupHost.failure(ProblemText.unchanged(NO_HAPROXY).plus(". " + GET_HAPROXY));
        }
        if (chosen == ProxyForwarder.GATEWAY && !hasEtcd) {
            throw SetupHost.failure(ProblemText.unchanged("--forwarder gateway requires --etcd"));
        }
        if (wanted && !hasHaproxy) {
            String instead = hasEtcd
                    ? "clients get etcd's gateway, which keeps them on a failed member"
                    : "nothing forwards clients";
            host.say("warning: " + NO_HAPROXY + ", so " + instead + ". " + GET_HAPROXY);
        }
        return new Plan(chosen, installs, present.containsKey("PROXY_ASG") ? enabledExcept(chosen) : List.of());
    }

    private List<String> enabledExcept(ProxyForwarder chosen) throws IOException {
        List<String> enabled = new ArrayList<>();
        for (ProxyForwarder other : EnumSet.complementOf(EnumSet.of(chosen))) {
            for (String unit : other.units()) {
                if (host.systemd().isEnabled(unit)) {
                    enabled.add(unit);
                }
            }
        }
        return enabled;
    }

    /** The old forwarder serves until HAProxy has a list, and serves again if HAProxy does not start. */
    SetupStep replacing(Plan plan) {
        return new SetupStep(
                plan.replaced().stream()
                        .map(unit -> (options.starts() ? "disable and stop " : "disable ") + unit)
                        .toList(),
                undoLog -> {
                    boolean awaitsHaproxy = options.starts()
                            && plan.forwarder() == ProxyForwarder.HAPROXY
                            && !plan.replaced().isEmpty();
                    if (awaitsHaproxy) {
                        await(SystemdUnits.PERIODIC, UNTIL_LISTED, "etcd-aws has found no members for HAProxy");
                    }
                    for (String unit : plan.replaced()) {
                        if (options.starts()) {
                            host.systemd().disableAndStop(unit, undoLog);
                        } else {
                            host.systemd().disable(unit, undoLog);
                        }
                    }
                    if (awaitsHaproxy) {
                        await(SystemdUnits.HAPROXY, UNTIL_STARTED, "HAProxy has not started");
                    }
                });
    }

    private void await(String unit, Duration limit, String otherwise) throws IOException, CommandFailedException {
        Retry retry = Retry.within(limit, PAUSE);
        while (!Files.exists(host.path(NodePaths.HAPROXY + "/" + HaproxyConfig.FILE))
                || !host.systemd().isActive(unit)) {
            if (!retry.pause()) {
                throw SetupHost.failure(otherwise, Fix.of("find the cause in the log", ExternalCommand.logOf(unit)));
            }
        }
    }
}
