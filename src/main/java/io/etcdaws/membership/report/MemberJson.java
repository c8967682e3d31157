package io.etcdaws.membership.report;

import io.etcdaws.model.etcd.Member;
import java.util.List;

/** A member as JSON, with its id as in etcd's logs. */
public record MemberJson(String id, String name, List<String> peerUrls, List<String> clientUrls, boolean learner) {
    static List<MemberJson> of(List<Member> members) {
        return members.stream()
                .map(it ->
                        new MemberJson(it.id().toString(), it.name(), it.peerUrlTexts(), it.clientUrls(), it.learner()))
                .toList();
    }
}
