package io.etcdaws.backup.restore.rules;

import io.etcdaws.model.advice.Fix;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Describes something that is lost, or may be lost, if a candidate is used.
 *
 * @param text the description that a refusal or a plan shows
 * @param remedy how to avoid the loss; a plan shows it only if the loss needs no consent
 */
public record DataLoss(Finding finding, Need need, String text, Fix remedy) {
    /** Says what is known. Every fault of a node, a store or a file leads to one of these findings. */
    public enum Finding {
        /** It is proven that the cluster has had later data. */
        NEWER_DATA,
        /** A place could not be read, or lacks what would prove the data. */
        UNREAD,
        /** Some data is damaged, or may have wrong values. */
        DISTRUSTED
    }

    /** Names the ways in which a command can agree to a loss. */
    enum Consent {
        /** The command has {@code --accept-data-loss}. */
        ACCEPTS_LOSS,
        /** The operator sees the plan, and confirms it. */
        READS_PLAN,
        /** The command has {@code --replace}. */
        REPLACES,
        /** It is an automatic recovery or a first restore, to which nobody can add an option. */
        AUTOMATIC
    }

    /** The table of consent: a command continues despite a loss if it has any of the consents in the row of that loss. */
    public enum Need {
        /** The plan only names the loss. */
        NOTHING,
        /** Any cluster that is lost under load has had writes that were not saved yet. */
        UNSAVED_WRITES(Consent.ACCEPTS_LOSS, Consent.READS_PLAN, Consent.AUTOMATIC),
        CONFIRMATION(Consent.ACCEPTS_LOSS, Consent.READS_PLAN),
        /** The operator must give up nodes that hang, and whose cluster may still serve. */
        HUNG_NODES(Consent.ACCEPTS_LOSS, Consent.REPLACES),
        ACCEPTED_LOSS(Consent.ACCEPTS_LOSS),
        /** No consent helps, because this is not the data that is asked for. */
        OTHER_DATA,
        /** No consent helps, because the requested data is damaged or could not be read. */
        USABLE_DATA;

        @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable.
        private final Set<Consent> anyOf;

        Need(Consent... anyOf) {
            this.anyOf = Set.of(anyOf);
        }

        boolean isMetBy(Predicate<Consent> isGiven) {
            return this == NOTHING || anyOf.stream().anyMatch(isGiven);
        }
    }

    public static DataLoss newer(Need need, String text) {
        return newer(need, text, Fix.NONE);
    }

    static DataLoss newer(Need need, String text, Fix remedy) {
        return new DataLoss(Finding.NEWER_DATA, need, text, remedy);
    }

    public static DataLoss unread(Need need, String text) {
        return unread(need, text, Fix.NONE);
    }

    static DataLoss unread(Need need, String text, Fix remedy) {
        return new DataLoss(Finding.UNREAD, need, text, remedy);
    }

    static DataLoss distrusted(Need need, String text) {
        return distrusted(need, text, Fix.NONE);
    }

    static DataLoss distrusted(Need need, String text, Fix remedy) {
        return new DataLoss(Finding.DISTRUSTED, need, text, remedy);
    }

    /** Returns this loss as a line of a plan. */
    public String line() {
        Fix sentence = Fix.of(Character.toUpperCase(text.charAt(0)) + text.substring(1));
        return (need == Need.NOTHING ? sentence.then(remedy) : sentence).toString();
    }
}
