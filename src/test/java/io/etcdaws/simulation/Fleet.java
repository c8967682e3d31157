package io.etcdaws.simulation;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Runs the schedules of a range of seeds, with one worker per core. */
final class Fleet {
    private static final long NEWS_EVERY = 50_000;

    /** The combined coverage of all schedules. */
    final Coverage coverage = new Coverage();

    /** The violation of each failed seed, lowest seed first. */
    final Map<Long, Violation> failed = new TreeMap<>();

    /** The total CPU time of the workers. */
    double processorSeconds;

    private final AtomicLong next;
    private final long end;
    private final int fewest;
    private final int most;
    private final Consumer<String> news;

    private Fleet(long from, long seeds, int fewest, int most, Consumer<String> news) {
        this.news = news;
        this.next = new AtomicLong(from);
        this.end = from + seeds;
        this.fewest = fewest;
        this.most = most;
    }

    /**
     * Runs all schedules and waits for them to finish.
     *
     * @param news receives failed seeds and progress reports
     */
    static Fleet run(long from, long seeds, int fewest, int most, Consumer<String> news) throws InterruptedException {
        Fleet fleet = new Fleet(from, seeds, fewest, most, news);
        List<Thread> workers = new ArrayList<>();
        for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
            Thread worker = new Thread(fleet::work, "simulation-" + i);
            worker.setDaemon(true);
            worker.start();
            workers.add(worker);
        }
        for (Thread worker : workers) {
            worker.join();
        }
        return fleet;
    }

    private void work() {
        Stage stage = Stage.create();
        Coverage own = new Coverage();
        for (long seed = next.getAndIncrement(); seed < end; seed = next.getAndIncrement()) {
            if (seed % NEWS_EVERY == 0) {
                news.accept("at seed " + seed);
            }
            Optional<Violation> violation = Simulation.run(Plan.of(seed, fewest, most), stage, own);
            if (violation.isPresent()) {
                news.accept("seed " + seed + " fails: " + violation.get().invariant);
                synchronized (this) {
                    failed.put(seed, violation.get());
                }
            }
        }
        stage.close();
        synchronized (this) {
            coverage.add(own);
            processorSeconds += ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() / 1e9;
        }
    }
}
