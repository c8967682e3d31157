package io.etcdaws.model.tag;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcdaws.model.etcd.ClusterId;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Lets nodes compare settings through a tag, which holds no value. Each setting that differs from its default takes four characters: 8 bits for
 * its place in a list of names, and 16 for a hash of its value. A URL with a login gets 10 bits, which too many values share to tell it.
 *
 * @param hashes by the place of the name. The settings that do not fit share the place {@link #REST}
 */
public record SettingsDigest(Map<Integer, Integer> hashes) {
    public static final int REST = 255;

    private static final int MOST_ENTRIES = 15;
    private static final int BYTES = 3;

    public SettingsDigest {
        hashes = Collections.unmodifiableMap(new TreeMap<>(hashes));
    }

    /** A name's place is a part of the stored format, so {@code names} may only grow at its end. */
    public static SettingsDigest of(List<String> names, Map<String, String> values, ClusterId salt) {
        Map<Integer, Integer> hashes = new TreeMap<>();
        for (int place = 0; place < names.size(); place++) {
            String name = names.get(place);
            String value = values.get(name);
            if (value != null) {
                int hash = hashOf(salt + " " + name + " " + value) & (value.contains("@") ? 0x3ff : 0xffff);
                hashes.merge(
                        hashes.size() < MOST_ENTRIES - 1 ? place : REST,
                        hash,
                        (one, other) -> (31 * one + other) & 0xffff);
            }
        }
        return new SettingsDigest(hashes);
    }

    private static int hashOf(String text) {
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)))
                    .getInt();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    public static Optional<SettingsDigest> parse(String text) {
        if (!text.matches("([A-Za-z0-9_-]{4})*")) {
            return Optional.empty();
        }
        byte[] bytes = Base64.getUrlDecoder().decode(text);
        Map<Integer, Integer> hashes = new TreeMap<>();
        for (int at = 0; at < bytes.length; at += BYTES) {
            hashes.put(bytes[at] & 0xff, (bytes[at + 1] & 0xff) << 8 | (bytes[at + 2] & 0xff));
        }
        return Optional.of(new SettingsDigest(hashes));
    }

    /** Returns whether this digest tells the setting at that place. One after its last entry may be among the rest. */
    public boolean tells(int place) {
        return place == REST
                || !hashes.containsKey(REST)
                || hashes.keySet().stream().anyMatch(it -> it >= place && it != REST);
    }

    @Override
    public String toString() {
        byte[] bytes = new byte[BYTES * hashes.size()];
        int at = 0;
        for (Map.Entry<Integer, Integer> entry : hashes.entrySet()) {
            bytes[at++] = entry.getKey().byteValue();
            bytes[at++] = (byte) (entry.getValue() >> 8);
            bytes[at++] = entry.getValue().byteValue();
        }
        return Base64.getUrlEncoder().encodeToString(bytes);
    }
}
