package io.etcdaws.simulation.aws;

import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.checker.StoredDates;
import io.etcdaws.simulation.program.Program;
import io.etcdaws.simulation.time.Fibers;
import io.etcdaws.simulation.time.VirtualTime;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Models the bucket. It has a clock of its own, and may refuse, be slow, or hang. */
public final class StoreModel {
    public final TreeMap<String, byte[]> files = new TreeMap<>();

    /** How far its clock is ahead, in milliseconds. */
    public long clockAhead;

    private long skipped;

    /** How long each call takes, in milliseconds. */
    public long delay;

    /** No call is answered before this moment. */
    public long hangsUntil;

    /** See {@code Step.Kind#CRASH_AT_STORE}. */
    public int callsUntilCrash = -1;

    /** Whether its clock has ever stepped back. */
    public boolean steppedBack;

    /** Whether it has told a time that was ahead while the clock of a node was ahead, too. */
    public boolean wasAheadWithNode;

    public boolean wasBehindWithNode;

    /** The descriptions whose data is lost. Data that another node uploads under the same name does not match them. */
    public final Set<String> orphans = new HashSet<>();

    /** The files that it has accepted, and then lost. */
    public final Map<String, byte[]> lostFiles = new HashMap<>();

    /** When it last lost a file. */
    public long lostAt = VirtualTime.NEVER;

    private final Map<String, Gate> uploaders = new HashMap<>();
    private final Simulation world;

    public StoreModel(Simulation world) {
        this.world = world;
    }

    Instant now() {
        return world.time.instant().plusMillis(clockAhead);
    }

    public void jump(long millis) {
        steppedBack |= millis < 0;
        skipped += Math.max(0, millis);
        clockAhead += millis;
    }

    /** The milliseconds that have passed for the retention. A clock that jumps forward cannot be told from time that passes. */
    public long age() {
        return world.time.now() + skipped;
    }

    public boolean hasSnapshot() {
        return files.keySet().stream()
                .anyMatch(it -> it.endsWith(".json")
                        && !orphans.contains(it)
                        && files.containsKey(it.replace(".json", ".db.gz")));
    }

    /** Returns the id of the snapshot that an operator would pick from the list to go back. */
    public Optional<String> lastSnapshot() {
        return files.entrySet().stream()
                .filter(it -> it.getKey().endsWith(".json")
                        && !new String(it.getValue(), StandardCharsets.UTF_8)
                                .matches("(?s).*\"(beforeRestore|suspect)\".*"))
                .map(it -> it.getKey().replaceFirst(".*/([^/]+/[^/]+)[.]json", "$1"))
                .max(Comparator.comparing(it -> it.substring(it.indexOf('/'))));
    }

    public void lose(int number) {
        if (!files.isEmpty()) {
            lose(List.copyOf(files.keySet()).get(number % files.size()));
        }
    }

    public void loseNewestSnapshot() {
        files.keySet().stream()
                .filter(it -> it.endsWith(".db.gz"))
                .max(Comparator.comparing(it -> it.substring(it.lastIndexOf('/'))))
                .ifPresent(this::lose);
    }

    private void lose(String name) {
        world.note("store", "loses " + name);
        lostAt = world.time.now();
        if (name.endsWith(".db.gz")) {
            String description = name.replace(".db.gz", ".json");
            orphans.add(description);
            if (StoredDates.of(world).sharesRevision(description)) {
                world.note("store", "has another snapshot of that revision");
            }
        }
        lostFiles.put(name, files.remove(name));
    }

    public SnapshotStore portOf(Program program) {
        return port(() -> {
            if (program.alive() && !world.quiet && callsUntilCrash-- == 0) {
                world.crash(program);
            }
        });
    }

    /** The store as a fiber sees it. It runs {@code called} before each call, which may kill or pause the process. */
    public SnapshotStore port(Runnable called) {
        return new Access(() -> {
            called.run();
            Fibers.delay(Duration.ofMillis(Math.max(delay, hangsUntil - world.time.now())));
            if (world.calls.bucketFails) {
                throw new IOException("the store refuses");
            }
        });
    }

    /** The store without faults and delays, for invariants. */
    public SnapshotStore direct() {
        return new Access(() -> {});
    }

    private interface Gate {
        void pass() throws IOException;
    }

    private final class Access implements SnapshotStore {
        private final Gate gate;

        Access(Gate gate) {
            this.gate = gate;
        }

        @Override
        public List<String> list(String prefix) throws IOException {
            gate.pass();
            return List.copyOf(
                    files.subMap(prefix, prefix + Character.MAX_VALUE).keySet());
        }

        @Override
        public InputStream open(String name) throws IOException {
            gate.pass();
            byte[] content = files.get(name);
            if (content == null) {
                throw new NoSuchFileException(name);
            }
            return new ByteArrayInputStream(content);
        }

        @Override
        public Upload create(String name) {
            ByteArrayOutputStream content = new ByteArrayOutputStream();
            return new Upload() {
                @Override
                public void write(byte[] bytes, int from, int length) {
                    content.write(bytes, from, length);
                }

                @Override
                public boolean commit() throws IOException {
                    gate.pass();
                    boolean isNew = files.putIfAbsent(name, content.toByteArray()) == null;
                    if (isNew) {
                        uploaders.put(name, gate);
                        String data = name.replace(".json", ".db.gz");
                        if (files.containsKey(data) && gate.equals(uploaders.get(data))) {
                            orphans.remove(name);
                        }
                        world.note("store", "has " + name);
                        world.each(invariant -> invariant.stored(name));
                    }
                    // The file stays even if the answer is lost.
                    gate.pass();
                    return isNew;
                }
            };
        }

        @Override
        public Instant tryToWrite() throws IOException {
            gate.pass();
            wasAheadWithNode |= clockAhead > 0 && world.machines().stream().anyMatch(it -> it.wallAhead > 0);
            wasBehindWithNode |= clockAhead < 0 && world.machines().stream().anyMatch(it -> it.wallAhead < 0);
            return now();
        }

        @Override
        public void delete(String name) throws IOException {
            gate.pass();
            if (files.containsKey(name)) {
                world.note("store", "deletes " + name);
                world.each(invariant -> invariant.deletes(name));
                files.remove(name);
            }
        }

        @Override
        public String toString() {
            return "s3://bucket";
        }

        @Override
        public void close() {}
    }

    public boolean hasSnapshotOfAnotherThan(ClusterId cluster) {
        return files.keySet().stream().anyMatch(it -> it.endsWith(".db.gz") && !it.contains("/" + cluster + "/"));
    }
}
