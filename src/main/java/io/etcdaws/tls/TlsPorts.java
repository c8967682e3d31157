package io.etcdaws.tls;

import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.tag.TlsStage;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.UsageException;
import io.etcdaws.tls.rules.TlsFacts;
import java.io.IOException;
import java.util.List;

/** All that the commands for TLS look at and change. Tests replace it. */
public interface TlsPorts {
    /** Opens them for a run that adds these options to those of the last {@code setup}. */
    interface Opener {
        TlsPorts open(CommandSession session, List<List<String>> options)
                throws IOException, CommandFailedException, UsageException;
    }

    TlsFacts look() throws IOException, CommandFailedException, UsageException;

    /** Fails if this node could not take the stage. Changes nothing. */
    void check(TlsStage stage) throws IOException, CommandFailedException, UsageException;

    /** Gives this node the stage. If etcd does not come back with it, the node gets its old settings again. */
    void setUp(TlsStage stage) throws IOException, CommandFailedException, UsageException;

    void record(TlsStage stage, ScalingGroup group);

    ChangeOutcome change(MembershipChange change, ClusterView basis) throws IOException;

    void authenticate(boolean on) throws IOException;

    /** Returns the last lines of etcd's log, and none if it cannot be read. */
    List<String> recentLog() throws IOException;
}
