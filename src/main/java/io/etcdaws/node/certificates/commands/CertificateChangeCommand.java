package io.etcdaws.node.certificates.commands;

import io.etcdaws.node.certificates.CertificateContext;
import io.etcdaws.platform.cli.Change;
import io.etcdaws.platform.cli.Report;
import io.etcdaws.platform.cli.Session;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** A command of this group that changes something. */
abstract class CertificateChangeCommand<P> implements Change<P> {
    private final Function<Session, CertificateContext> sites;

    CertificateChangeCommand(Function<Session, CertificateContext> sites) {
        this.sites = sites;
    }

    final CertificateContext site(Session session) {
        return sites.apply(session);
    }

    @Override
    public final Report run(Session session) throws Exception {
        try {
            return Change.super.run(session);
        } catch (IOException e) {
            throw CertificateCommands.failed(e);
        }
    }

    static Report planned(List<String> steps) {
        return Report.of(steps.isEmpty() ? List.of("no change needed") : steps, Map.of("steps", steps));
    }

    /** The steps go to standard error, because callers expect nothing else on standard output. */
    static Report taken(List<String> steps, Session session) {
        steps.forEach(step -> session.terminal().errors().println("etcd-aws: done: " + step));
        return Report.of("", Map.of("steps", steps));
    }
}
