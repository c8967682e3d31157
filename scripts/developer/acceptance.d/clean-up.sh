#!/usr/bin/env bash
# The part of acceptance that finds and deletes what a run has created. CloudFormation begins all names with the run's random name, so
# this needs no record of the run.
# shellcheck disable=SC2154 # acceptance sources this file, and its parts share variables

stacks() {
    aws cloudformation list-stacks --output text \
        --query "StackSummaries[?starts_with(StackName, '$name') && StackStatus != 'DELETE_COMPLETE'].[StackName, StackStatus]"
}

running_instances() {
    aws ec2 describe-instances --filters "Name=tag:Name,Values=$name-*" Name=instance-state-name,Values=pending,running,stopping,stopped \
        --query 'Reservations[].Instances[].[InstanceId]' --output text
}

volumes() { aws ec2 describe-volumes --filters "Name=tag:etcd-aws:cluster,Values=$name-*" Name=status,Values=available --query 'Volumes[].[VolumeId]' --output text; }

buckets() {
    aws s3api list-buckets --output text --query "Buckets[?starts_with(Name, '$name-') || Name == '$(bucket_of "$name" "$account" "$region")'].[Name]"
}

log_groups() { aws logs describe-log-groups --log-group-name-prefix "/etcd-aws/$name-" --query 'logGroups[].[logGroupName]' --output text; }

# A key that waits for its deletion costs nothing.
keys() {
    local found key
    found=$(aws resourcegroupstaggingapi get-resources --resource-type-filters kms:key --output text \
        --query "ResourceTagMappingList[?Tags[?(Key == 'etcd-aws:cluster' || Key == 'etcd-aws:copy-of') && starts_with(Value, '$name-')]].[ResourceARN]") || return 1
    for key in $found; do
        aws kms describe-key --key-id "$key" --query "[KeyMetadata][?KeyState != 'PendingDeletion'].[KeyId]" --output text || return 1
    done
}

# Fails if any list cannot be read.
what_is_left() {
    local kind code=0
    for kind in stacks running_instances volumes buckets keys log_groups; do
        "$kind" | sed "s/^/${kind/_/ }: /" || { echo "${kind/_/ }: cannot be listed" && code=1; }
    done
    return $code
}

clean_up_command() { echo "AWS_REGION=$1 scripts/developer/acceptance --clean-up $name"; } # REGION

# S3 lists the buckets of all regions, and each other list is regional. So another region would lose the backups, and keep the stack.
check_region() {
    local found bucket home
    found=$(buckets) || fail "cannot list the buckets, for the reason above; nothing was changed"
    for bucket in $found; do
        if ! home=$(aws s3api get-bucket-location --bucket "$bucket" --query "LocationConstraint || 'us-east-1'" --output text 2>"$work/error"); then
            grep -q NoSuchBucket "$work/error" || fail "cannot read the region of the bucket $bucket; nothing was changed. $(cli_error)"
        elif [[ ${home/#EU/eu-west-1} != "$region" ]]; then
            fail "the run $name was in ${home/#EU/eu-west-1}, and not in $region; nothing was changed. To delete it, run: $(clean_up_command "${home/#EU/eu-west-1}")"
        fi
    done
}

show_what_is_left() {
    if what_is_left >"$work/left" && [[ ! -s $work/left ]]; then
        echo "nothing is left of $name in $region"
        return 0
    fi
    printf '%s\n' "this is left, and may cost money:" "$(<"$work/left")" "To delete it, run: $(clean_up_command "$region")"
    return 1
}

destroy_stack() { # STACK
    local found instances
    while found=$(stacks) && [[ $found =~ UPDATE[A-Z_]*_IN_PROGRESS ]]; do
        echo "waiting for CloudFormation, which deletes no stack during an update"
        sleep 60
    done
    grep -q "^$1[[:space:]]" <<<"$found" || return 0
    instances=$(running_instances) || true
    # The ids release each member that cannot save its last snapshot. It would wait for hours.
    "$root/scripts/destroy" "$1" --snapshot-taken < <(echo "$1" && yes "$instances" 2>/dev/null)
}

# One request deletes up to 1,000 versions. A run writes a few thousand.
delete_backups() { # BUCKET
    aws s3api delete-bucket-policy --bucket "$1" || return 1 # that of a copy lets nobody delete versions
    for _ in {1..50}; do
        aws s3api list-object-versions --bucket "$1" --no-paginate --output json \
            --query '{Objects: [Versions, DeleteMarkers][].{Key: Key, VersionId: VersionId}}' >"$work/versions.json" || return 1
        grep -q VersionId "$work/versions.json" || break
        aws s3api delete-objects --bucket "$1" --delete "file://$work/versions.json" >/dev/null || return 1
    done
    aws s3api delete-bucket --bucket "$1" && echo "deleted the bucket $1"
}

# Goes on after each failure. show_what_is_left has the result.
clean_up() {
    local each
    for each in "$name" "$name-copy"; do destroy_stack "$each" || true; done
    for each in $(buckets); do
        if [[ $each == "$name"-* ]]; then delete_backups "$each" || true; else delete_bucket "$each"; fi
    done
    for each in $(keys); do aws kms schedule-key-deletion --key-id "$each" --pending-window-in-days 7 >/dev/null && echo "AWS deletes the key $each in 7 days"; done || true
    for each in $(log_groups); do aws logs delete-log-group --log-group-name "$each" && echo "deleted the log group $each"; done || true
    for each in $(volumes); do aws ec2 delete-volume --volume-id "$each" && echo "deleted the volume $each"; done || true
    # S3 may list a deleted bucket for a while.
    for _ in {1..6}; do if [[ -n $(buckets) ]]; then sleep 20; else break; fi; done
}
