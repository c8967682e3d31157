#!/usr/bin/env bash
# The steps of acceptance. After each, check_cluster requires that all members are healthy, and have all acknowledged writes.
# shellcheck disable=SC2034,SC2154 # acceptance sources this file, and its parts share variables

readonly TITLES=(
    [1]="create a quickstart, and run doctor"
    "reboot a member"
    "replace the leader through the group"
    "terminate a member in EC2"
    "update the stack, which replaces all members"
    "terminate all members, and restore latest"
    "copy the backup to a second bucket"
    "destroy the stack, and create a new one from its backup"
    "delete everything"
)
# docs/backup/backups.md allows one interval and a running upload, or the time until another node takes the recording over.
readonly LOSABLE_SECONDS=15

step_1() {
    deploy_quickstart
    check_cluster
    describe_versions
    for member in $members; do operate --instance "$member" doctor || fail "doctor finds a problem on $member"; done
    check_right_to_keep_volume "${members%% *}"
    check_no_alarm_fired
}

step_2() {
    local member=${members%% *} boot before
    boot=$(on "$member" "cat /proc/sys/kernel/random/boot_id")
    before=$(client etcdctl member list)
    aws ec2 reboot-instances --instance-ids "$member"
    await "$member has rebooted" on "$member" "! grep -q $boot /proc/sys/kernel/random/boot_id"
    check_cluster
    [[ $(client etcdctl member list) == "$before" ]] || fail "the members have changed, so $member may have lost its data"
}

step_3() {
    local leader
    await_quiet_alarms
    leader=$(operate status | awk '$4 == "leader" { print $1 }')
    [[ -n $leader && " $members " == *" $leader "* ]] || fail "status names no member of the group as the leader"
    aws autoscaling terminate-instance-in-auto-scaling-group --instance-id "$leader" --no-should-decrement-desired-capacity >/dev/null
    check_cluster "$leader"
    ! shows "has left the volume" doctor >/dev/null || fail "$leader has left its volume, although it was replaced in order"
    check_no_alarm_fired
}

step_4() {
    aws ec2 terminate-instances --instance-ids "${members%% *}" >/dev/null
    check_cluster "${members%% *}"
    await "doctor lists the volume that this member has left" shows "has left the volume" doctor
}

step_5() {
    await_quiet_alarms
    # Unlike a new AMI or bundle, this parameter leaves the client's instance alone.
    "$root/scripts/deploy" stack "$name" "$root/cloudformation/quickstart.yaml" --parameter DataVolumeSize=21 --yes
    check_cluster "$members"
    check_no_alarm_fired
}

step_6() {
    local old=$members losable
    # shellcheck disable=SC2086 # one word for each instance
    aws ec2 terminate-instances --instance-ids $old >/dev/null
    await_ended "$old"
    await "the group has three new instances" has_members "Pending:Wait|InService" "$old"
    for member in $members; do
        await "$member has found that the cluster is lost" shows "No working cluster found" --instance "$member" status
    done
    losable=$(client last-writes "$LOSABLE_SECONDS")
    operate snapshot restore latest --yes || fail "the restore has failed"
    await_healthy_members "$old"
    await "the proxy has found the new members" client etcdctl member list
    notes[6]="lost writes: $(client repeat-lost "$losable"), of those in the last $LOSABLE_SECONDS s"
    check_writes
}

# The copy is in the same region, so that the clean-up finds it. S3 needs the same permissions there.
step_7() {
    local copy=$name-copy bucket copy_bucket snapshot
    bucket=$(from_stack Output SnapshotLocation)
    bucket=${bucket#s3://}
    "$root/scripts/deploy" stack "$copy" "$root/cloudformation/backup-copy.yaml" --yes \
        --parameter "SourceBucket=$bucket" --parameter WithKmsKey=yes --parameter AlarmEmail=none
    copy_bucket=$(from_stack Output CopyBucket "$copy")
    "$root/scripts/deploy" stack "$name" "$root/cloudformation/quickstart.yaml" --yes \
        --parameter "CopyBucket=$copy_bucket" --parameter "CopyKmsKey=$(from_stack Output CopyKmsKey "$copy")"
    await "S3 has tried to copy a snapshot" has_tried_to_copy "$bucket"
    check_copy "$bucket" "$copy_bucket" "$snapshot"
    check_cluster
}

step_8() {
    local backup
    written=$(client stop)
    "$root/scripts/destroy" "$name" <<<"$name" | tee -i "$work/destroyed" || fail "destroy has failed, or the members have saved no last snapshot"
    backup=$(awk '/ --restore-from s3:/ { found = $NF } END { print found }' "$work/destroyed")
    deploy_quickstart --restore-from "$backup"
    check_cluster
}

deploy_quickstart() { # [OPTION]...
    "$root/scripts/deploy" quickstart "$name" --newest-image "$system" --parameter "Architecture=$architecture" --parameter AlarmEmail=none \
        ${options[@]+"${options[@]}"} "$@" --yes
    [[ $(from_stack Output SnapshotLocation) == "s3://$name-"* ]] || fail "the name of the backup's bucket does not begin with $name. Delete that bucket yourself"
    group=$(from_stack Output PeersGroupName)
    proxy=$(instances_in "$(from_stack Output ProxyGroupName)" | cut -f 1)
    await "Systems Manager reaches the client's instance" install_client
    client start "$written"
}

describe_versions() {
    from_stack Parameter ImageId >>"$work/versions"
    # shellcheck disable=SC2016 # the node expands this
    on "${members%% *}" '. /etc/os-release; echo "$PRETTY_NAME, $(uname -rm)"; etcd-aws --version; etcd-aws --launcher-java; etcd --version | head -n 1' >>"$work/versions"
}
