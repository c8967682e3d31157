package io.etcdaws.backup.restore.rules;

import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.model.advice.Fix;

/**
 * Describes the changes that the backup has recorded after the data of a plan.
 *
 * @param end the last of them
 * @param toKeep the restore that includes them, unless the operator has chosen the moment
 */
public record LaterRecording(DataStateVersion end, Fix toKeep) {}
