package io.etcdaws.cli;

import io.etcdaws.reconcile.ExitCode;

@FunctionalInterface
public interface Runner {
    /**
     * Stops everything that it started before it returns.
     *
     * @throws Exception for a bug
     */
    ExitCode run(Invocation invocation, Settings settings) throws Exception;
}
