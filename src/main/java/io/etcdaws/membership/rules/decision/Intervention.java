package io.etcdaws.membership.rules.decision;

import io.etcdaws.model.etcd.Member;
import java.util.List;

/**
 * What a rule does beside the rounds, for the audit log and the page. It does not change the members.
 *
 * @param kind one word for programs
 * @param text for people, such as {@code disarm the CORRUPT alarm}
 */
public record Intervention(String kind, String text, List<Member> members, DecisionReason reason) {}
