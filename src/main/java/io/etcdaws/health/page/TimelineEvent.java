package io.etcdaws.health.page;

import java.util.List;

/**
 * An entry of the timeline.
 *
 * @param id counts the events
 * @param at in milliseconds since 1970
 * @param rule the rule behind it; empty if there is none
 * @param evidence what led to it, one fact per line
 */
public record TimelineEvent(long id, long at, Topic topic, String text, String rule, List<String> evidence) {
    public enum Topic {
        GROUP,
        ETCD,
        DECISION,
        ALERT,
        BACKUP,
        /** A command of a person. */
        COMMAND,
        /** An explanation. */
        STORY,
        /** The result of a command. */
        ANSWER
    }
}
