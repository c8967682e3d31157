package io.etcdaws.backup.rules.restore;

import io.etcdaws.model.advice.Fix;

/**
 * Describes something that is lost, or may be lost, if a candidate is used.
 *
 * @param text the description that a refusal or a plan shows
 * @param remedy how to avoid the loss; a plan shows it only if the loss needs no consent
 */
public record DataLoss(Need need, String text, Fix remedy) {
    /** Says which consent a command needs to continue despite a loss. {@link RestoreConsent#accept} says which options give that consent. */
    public enum Need {
        /** No consent is needed. The plan only names the loss. */
        NOTHING,
        /** The operator must have read the plan, or must accept the loss with an option. */
        CONFIRMATION,
        /** The same, but a restore without an operator may go on. Any cluster that is lost under load has had writes that were not saved yet. */
        UNSAVED_WRITES,
        /** The operator must give up a cluster that may still serve where this node cannot reach it. */
        SILENT_MAJORITY,
        /** The operator must give up the data of nodes that hang. */
        HUNG_NODES,
        ACCEPTED_LOSS,
        /** No option helps, because this is not the data that is asked for. */
        OTHER_DATA,
        /** No option helps, because the requested data is damaged or could not be read. */
        USABLE_DATA
    }

    DataLoss(Need need, String text) {
        this(need, text, Fix.NONE);
    }

    static DataLoss note(String text) {
        return new DataLoss(Need.NOTHING, text);
    }

    /** Returns this loss as a line of a plan. */
    public String line() {
        Fix sentence = Fix.of(Character.toUpperCase(text.charAt(0)) + text.substring(1));
        return (need == Need.NOTHING ? sentence.then(remedy) : sentence).toString();
    }
}
