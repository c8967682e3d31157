package io.etcdaws.backup.restore;

import io.etcdaws.backup.restore.rules.MachineBoot;
import io.etcdaws.backup.restore.rules.RequestedData;
import io.etcdaws.backup.restore.rules.stages.RestoreRecord;
import io.etcdaws.backup.restore.rules.stages.RestoreRequestIdentity;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.tag.ReplaceableRevisionLimit;
import io.etcdaws.platform.files.AtomicFile;
import io.etcdaws.platform.files.DurableFiles;
import io.etcdaws.platform.files.FileTooLargeException;
import io.etcdaws.platform.files.SizeLimitedReader;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.zip.CRC32;

/** Stores the {@link RestoreRecord} as lines {@code NAME VALUE}, after a line with their checksum. */
record RestoreRecordFile(Path directory) {
    /** Reports a record that exists, but does not say reliably what the restore wanted. */
    static final class Damaged extends Exception {
        private static final long serialVersionUID = 1;
    }

    private Path path() {
        return directory.resolve("record");
    }

    Optional<RestoreRecord> read() throws IOException, Damaged {
        try {
            String[] parts = SizeLimitedReader.readText(path(), 64 * SizeLimitedReader.KIB)
                    .split("\n", 2);
            if (parts.length < 2 || !parts[0].equals(checksum(parts[1]))) {
                throw new Damaged();
            }
            Map<String, String> fields = new HashMap<>();
            parts[1].lines()
                    .map(line -> line.split(" ", 2))
                    .filter(words -> words.length == 2)
                    .forEach(words -> fields.put(words[0], URLDecoder.decode(words[1], StandardCharsets.UTF_8)));
            return Optional.of(parse(name -> Optional.ofNullable(fields.get(name))));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (FileTooLargeException | IllegalArgumentException | DateTimeException _) {
            throw new Damaged();
        }
    }

    private static RestoreRecord parse(Function<String, Optional<String>> field) throws Damaged {
        RestoreRecord.Stage stage = switch (field.apply("stage").orElse("")) {
            case "claiming" -> new RestoreRecord.Claiming();
            case "placing" ->
                new RestoreRecord.Placing(
                        field.apply("at").map(Instant::parse).orElseThrow(Damaged::new),
                        field.apply("boot").flatMap(MachineBoot::parse));
            case "cancelling" -> new RestoreRecord.Cancelling(field.apply("old").map(ClusterId::parseHex));
            default -> throw new Damaged();
        };
        return new RestoreRecord(
                field.apply("cluster").map(ClusterId::parseHex).orElseThrow(Damaged::new),
                field.apply("checksum").map(Long::parseLong),
                field.apply("request")
                        .map(exact -> new RestoreRequestIdentity(
                                RequestedData.parse(exact),
                                field.apply("typed").orElse(exact),
                                field.apply("file-written").map(Instant::parse),
                                field.apply("revokes-leases").isPresent(),
                                field.apply("old-users").isPresent())),
                field.apply("goes-back").equals(Optional.of("true")),
                field.apply("own-limit").flatMap(ReplaceableRevisionLimit::parse),
                newestState(field, false).or(() -> newestState(field, true)),
                field.apply("kept"),
                stage);
    }

    private static Optional<RestoreRecord.NewestState> newestState(
            Function<String, Optional<String>> field, boolean givesOnlyUsers) {
        String prefix = prefixOfState(givesOnlyUsers);
        return field.apply(prefix + "cluster")
                .flatMap(cluster -> field.apply(prefix + "revision")
                        .map(revision -> new RestoreRecord.NewestState(
                                ClusterId.parseHex(cluster), Long.parseLong(revision), givesOnlyUsers)));
    }

    /** The names differ, because an earlier version would take the leases from any state that it finds. */
    private static String prefixOfState(boolean givesOnlyUsers) {
        return givesOnlyUsers ? "users-" : "newest-";
    }

    void write(RestoreRecord record) throws IOException {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("cluster", record.cluster());
        record.checksum().ifPresent(it -> fields.put("checksum", it));
        record.request().ifPresent(request -> {
            fields.put("request", request.exact());
            fields.put("typed", request.typed());
            request.fileWritten().ifPresent(it -> fields.put("file-written", it));
            if (request.revokesLeases()) {
                fields.put("revokes-leases", true);
            }
            if (request.oldUsers()) {
                fields.put("old-users", true);
            }
        });
        fields.put("goes-back", record.goesBack());
        record.ownLimit().ifPresent(it -> fields.put("own-limit", it));
        record.newest().ifPresent(it -> {
            fields.put(prefixOfState(it.givesOnlyUsers()) + "cluster", it.cluster());
            fields.put(prefixOfState(it.givesOnlyUsers()) + "revision", it.revision());
        });
        record.kept().ifPresent(it -> fields.put("kept", it));
        switch (record.stage()) {
            case RestoreRecord.Claiming() -> fields.put("stage", "claiming");
            case RestoreRecord.Placing(Instant at, Optional<MachineBoot> boot) -> {
                fields.put("stage", "placing");
                fields.put("at", at);
                boot.ifPresent(it -> fields.put("boot", it));
            }
            case RestoreRecord.Cancelling(Optional<ClusterId> old) -> {
                fields.put("stage", "cancelling");
                old.ifPresent(it -> fields.put("old", it));
            }
        }
        String lines = fields.entrySet().stream()
                .map(it ->
                        it.getKey() + " " + URLEncoder.encode(it.getValue().toString(), StandardCharsets.UTF_8) + "\n")
                .collect(Collectors.joining());
        DurableFiles.createDirectories(directory);
        AtomicFile.replace(path(), (checksum(lines) + "\n" + lines).getBytes(StandardCharsets.UTF_8));
    }

    void delete() throws IOException {
        DurableFiles.delete(path());
    }

    private static String checksum(String text) {
        CRC32 crc = new CRC32();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return Long.toHexString(crc.getValue());
    }
}
