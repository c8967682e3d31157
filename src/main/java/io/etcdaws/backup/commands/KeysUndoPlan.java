package io.etcdaws.backup.commands;

import io.etcdaws.backup.undo.UndoWriter;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.client.KeySpace;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/** The undo of keys that the operator has named. */
record KeysUndoPlan(UndoReport report, KeySpace etcd) implements UndoPlan {
    @Override
    public CommandReport describe() {
        return report.ofPlan();
    }

    @Override
    public Optional<String> question() {
        return Optional.of(report.difference().writeCount())
                .filter(count -> count > 0)
                .map(count -> "Change " + UndoReport.keys(count) + "?");
    }

    @Override
    public String lastWords() {
        return report.ofSignal();
    }

    @Override
    public CommandReport apply(Consumer<String> progress) {
        UndoWriter undo = new UndoWriter(etcd, progress);
        try {
            undo.apply(report.difference());
            return report.ofResult(undo);
        } catch (EtcdException e) {
            return report.ofInterruption(undo, ExitCode.ETCD_REFUSED, e);
        } catch (IOException e) {
            return report.ofInterruption(undo, ExitCode.of(e), e);
        }
    }
}
