package io.etcdaws.model;

import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.tag.BackupLocationsTag;
import io.etcdaws.model.tag.FoundersTag;
import io.etcdaws.model.tag.LastAgreement;
import io.etcdaws.model.tag.MemberMark;
import io.etcdaws.model.tag.OperatorPause;
import io.etcdaws.model.tag.TlsStage;

/**
 * A new value for one tag of the {@link GroupRecord}. AWS cannot change one tag from two nodes safely, so each part has its own.
 *
 * @param place the number of a mark, and otherwise 0
 */
public record RecordChange(GroupRecord.Part part, int place, String value) {
    public static final RecordChange CLOSED = new RecordChange(GroupRecord.Part.CLOSED, 0, "metadata");

    public static RecordChange of(ClusterTag tag) {
        return new RecordChange(GroupRecord.Part.CLUSTER, 0, tag.toString());
    }

    public static RecordChange of(FoundersTag founders) {
        return new RecordChange(GroupRecord.Part.FOUNDERS, 0, founders.toString());
    }

    public static RecordChange of(BackupLocationsTag locations) {
        return new RecordChange(GroupRecord.Part.BACKUP, 0, locations.toString());
    }

    public static RecordChange of(OperatorPause pause) {
        return new RecordChange(GroupRecord.Part.PAUSE, 0, pause.tag());
    }

    public static RecordChange of(TlsStage stage) {
        return new RecordChange(GroupRecord.Part.TLS, 0, stage.toString());
    }

    public static RecordChange of(LastAgreement agreement) {
        return new RecordChange(GroupRecord.Part.AGREEMENT, 0, agreement.toString());
    }

    public static RecordChange of(int place, MemberMark mark) {
        return new RecordChange(GroupRecord.Part.MARK, place, mark.toString());
    }

    /** Says that no node has confirmed this pause yet. */
    public static RecordChange unconfirmed(OperatorPause pause) {
        return new RecordChange(GroupRecord.Part.PAUSE_SEEN, 0, pause.from().toString());
    }

    public static RecordChange confirming(OperatorPause pause, InstanceId by) {
        return new RecordChange(GroupRecord.Part.PAUSE_SEEN, 0, pause.confirmationWith(by));
    }

    /** Returns the key of the tag for the cluster with this {@code group.cluster-tag}. */
    public String keyBeside(String clusterKey) {
        return part.keyBeside(clusterKey) + (part == GroupRecord.Part.MARK ? place : "");
    }
}
