package io.etcdaws.backup.rules.restore;

import io.etcdaws.model.advice.Fix;

/**
 * Something that is lost, or may be lost, if a candidate is used.
 *
 * @param text for a refusal, and for a plan
 * @param remedy how to avoid the loss; a plan shows it only if the loss needs no consent
 */
public record Loss(Need need, String text, Fix remedy) {
    /** What a command needs to go on despite a loss. {@link Terms#accept} says which options give it. */
    public enum Need {
        /** The plan only names the loss. */
        NOTHING,
        /** The operator has read the plan. */
        CONFIRMATION,
        /** The operator gives up a cluster that may serve out of this node's sight. */
        SILENT_MAJORITY,
        /** The operator gives up the data of nodes that hang. */
        HUNG_NODES,
        ACCEPTED_LOSS,
        /** No option helps, because this is not the data that is asked for. */
        OTHER_DATA,
        /** No option helps, because the data that is asked for is damaged, or has failed. */
        USABLE_DATA
    }

    Loss(Need need, String text) {
        this(need, text, Fix.NONE);
    }

    static Loss note(String text) {
        return new Loss(Need.NOTHING, text);
    }

    /** This loss as a line of a plan. */
    public String line() {
        Fix sentence = Fix.of(Character.toUpperCase(text.charAt(0)) + text.substring(1));
        return (need == Need.NOTHING ? sentence.then(remedy) : sentence).toString();
    }
}
