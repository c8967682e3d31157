package io.etcdaws.platform.etcd.client;

import io.etcdaws.model.etcd.EtcdVersion;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What {@code GET /version} answers.
 *
 * @param text the member's version as etcd spells it, such as {@code 3.5.16}
 * @param parsed the same for comparisons
 * @param cluster the version of the whole cluster; empty if the member does not know it
 */
record VersionReply(String text, EtcdVersion parsed, String cluster) {
    private static final Pattern FORM = Pattern.compile("\\d{1,4}\\.\\d{1,4}(\\.[0-9A-Za-z.+-]+)?");

    /** Reads the answer: JSON, or plain text ({@code etcd 2.0.9}) before etcd 2.1. */
    static VersionReply of(HttpReply reply) {
        boolean isJson = reply.body().stripLeading().startsWith("{");
        EtcdJson answer = isJson ? reply.json() : new EtcdJson().put("etcdserver", reply.body());
        Matcher matcher = FORM.matcher(answer.text("etcdserver"));
        if (!reply.ok() || !matcher.find()) {
            throw reply.garbled("without an etcd version in '" + reply.excerpt() + "'. Is this etcd?");
        }
        return new VersionReply(matcher.group(), EtcdVersion.parse(matcher.group()), answer.text("etcdcluster"));
    }

    boolean atLeast(int major, int minor) {
        return parsed.atLeast(major, minor);
    }

    @Override
    public String toString() {
        return text;
    }
}
