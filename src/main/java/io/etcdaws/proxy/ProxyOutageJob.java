package io.etcdaws.proxy;

import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.jobs.Job;
import io.etcdaws.platform.jobs.JobContext;
import io.etcdaws.platform.jobs.JobDependencies;
import io.etcdaws.proxy.rules.ProxyOutage;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Watches HAProxy between the rounds, and asks for a round during a {@link ProxyOutage}. {@code startRound} must not block. */
public record ProxyOutageJob(JobDependencies dependencies, Runnable startRound)
        implements Job<ProxyOutageJob.State, JobContext> {

    private static final Logger log = LoggerFactory.getLogger(ProxyOutageJob.class);
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final Duration DEADLINE = Duration.ofMinutes(1);

    public record State(MonotonicTime nextLook, Optional<ProxyOutage> outage) {}

    @Override
    public State initial() {
        return new State(MonotonicTime.LONG_AGO, Optional.empty());
    }

    @Override
    public Duration retryAfter() {
        return PAUSE;
    }

    @Override
    public Optional<MonotonicTime> wakeAt(State state) {
        return Optional.of(state.nextLook());
    }

    @Override
    public Optional<Work<State>> due(State state, JobContext context) {
        return dependencies
                .settings()
                .local()
                .haproxyDirectory()
                .flatMap(directory -> Work.when(context.hasReached(state.nextLook()), DEADLINE, () -> {
                    Optional<ProxyOutage> outage = new HaproxyClient(directory).findsNoMemberAlive()
                            ? Optional.of(search(state.outage(), context.now()))
                            : Optional.empty();
                    State next = new State(dependencies.clock().now().plus(PAUSE), outage);
                    return _ -> next;
                }));
    }

    private ProxyOutage search(Optional<ProxyOutage> known, MonotonicTime now) {
        if (known.isEmpty()) {
            log.warn("no member passes the proxy's check; looking for new members now");
        }
        ProxyOutage outage = known.orElse(ProxyOutage.beginning(now));
        if (!outage.wantsRound(now)) {
            return outage;
        }
        startRound.run();
        return outage.afterRound(now, dependencies.round());
    }
}
