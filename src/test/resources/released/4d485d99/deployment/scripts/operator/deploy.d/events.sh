#!/usr/bin/env bash
# The part of deploy and destroy that follows a running change: it shows the progress, and explains a failure.
# shellcheck disable=SC2034,SC2154 # deploy sources this file, and its parts share variables

readonly POLL_SECONDS=10
# The wait ends after this many failed reads in a row, such as with expired credentials.
readonly MOST_FAILED_READS=12
readonly SETUP_FAILED="etcd-aws: setup failed: "
# Auto Scaling says this of an instance that has failed its first boot, or whose launch hook has expired.
readonly ABANDONED="was abandoned"
readonly NESTED=AWS::CloudFormation::Stack

# $work/events has a line for each event of this change: time, stack, resource, type, status, physical id and reason.
since="" node_reason="" unread_nodes="" launch_failures="" abandoning_group="" told_of_hook=""

events_of() { # STACK
    aws cloudformation describe-stack-events --stack-name "$1" --max-items 300 --output text --query "StackEvents[].[Timestamp, StackName,
        LogicalResourceId, ResourceType, ResourceStatus, PhysicalResourceId || '-', ResourceStatusReason || '-']" |
        awk -F '\t' -v since="$since" 'NF >= 7 && substr($1, 1, 19) >= since'
}

nested_stacks() { # EVENTS...
    awk -F '\t' -v nested="$NESTED" '$4 == nested && $2 != $3 && $6 != "-" && !seen[$6]++ { print $6 }' "$@"
}

show_new_events() {
    local nested
    events_of "$stack" >"$work/read" || true
    for nested in $(nested_stacks "$work/events" "$work/read"); do events_of "$nested" >>"$work/read" || true; done
    LC_ALL=C sort -u "$work/read" | LC_ALL=C comm -13 "$work/events" - >"$work/new"
    LC_ALL=C sort -o "$work/events" "$work/events" "$work/new"
    # The start of a resource is news only for those that take minutes.
    awk -F '\t' '$5 !~ /IN_PROGRESS/ || $4 ~ /::(Stack|AutoScalingGroup|NatGateway)$/ {
        print substr($1, 12, 8) "  " ($2 == $3 ? $2 : $2 "/" $3) "  " $5 ($7 == "-" ? "" : "  " $7) }' "$work/new"
}

# A nested stack and a cancelled resource only report the failure of another one.
first_failure() {
    awk -F '\t' -v nested="$NESTED" '$5 ~ /FAILED|ROLLBACK_IN_PROGRESS/ {
            rank = ($4 == nested) + 2 * ($7 ~ /cancelled$/)
            if (!found || rank < best) { found = $0; best = rank }
        }
        END { if (found) print found }' "$work/events"
}

show_first_failure() { first_failure | awk -F '\t' '{ print "the first failure: " $3 " (" $4 ") of stack " $2 ": " $7 }'; }

failed_group() { first_failure | awk -F '\t' '$4 == "AWS::AutoScaling::AutoScalingGroup" { print $2, $6 }'; } # prints STACK GROUP

# EC2 also lists the terminated instances of an earlier attempt.
new_instances() { # GROUP
    aws ec2 describe-instances --filters "Name=tag:aws:autoscaling:groupName,Values=$1" --output text \
        --query 'Reservations[].Instances[].[LaunchTime, InstanceId]' | awk -v since="$since" 'substr($1, 1, 19) >= since { print $2 }'
}

note_unread_nodes() { unread_nodes="cannot read whether a node has left a reason in its console output or its log. $(cli_error)"; }

messages_of() { # STACK INSTANCE
    # Only Nitro instances have --latest.
    aws ec2 get-console-output --instance-id "$2" --latest --query Output --output text 2>/dev/null ||
        aws ec2 get-console-output --instance-id "$2" --query Output --output text 2>"$work/error" || note_unread_nodes
    aws logs filter-log-events --log-group-name "/etcd-aws/$1" --log-stream-names "setup/$2" --query 'events[].[message]' --output text 2>"$work/error" ||
        grep -q ResourceNotFoundException "$work/error" || note_unread_nodes
}

# CloudFormation may wait for an hour after a launch was abandoned, before the group counts as failed.
group_with_failed_node() { failed_group | grep . || echo "$abandoning_group"; } # prints STACK GROUP

# Runs until the end of the rollback, which deletes the instances and their log.
find_node_reason() {
    [[ -z $node_reason ]] || return 0
    local owner group instances instance reason
    read -r owner group < <(group_with_failed_node)
    [[ -n $group ]] || return 0
    instances=$(new_instances "$group" 2>"$work/error") || note_unread_nodes
    for instance in $instances; do
        messages_of "$owner" "$instance" >"$work/messages"
        if reason=$(grep -a -o "$SETUP_FAILED.*" "$work/messages" | tail -n 1 | tr -d '[:cntrl:]'); then
            node_reason="$instance says: $reason"
            echo "$node_reason"
            return
        fi
    done
}

unfinished_groups() { # prints STACK GROUP of each
    awk -F '\t' '$4 == "AWS::AutoScaling::AutoScalingGroup" && $5 ~ /^(CREATE|UPDATE)_/ && $6 != "-" { last[$2 " " $6] = $5 }
        END { for (group in last) if (last[group] !~ /COMPLETE/) print group }' "$work/events"
}

# The group also lists the activities of an earlier attempt. Oldest first, and without the token that differs in each message.
launch_failures_of() { # GROUP
    aws autoscaling describe-scaling-activities --auto-scaling-group-name "$1" --include-deleted-groups --max-items 20 --output text \
        --query "Activities[?(StatusCode=='Failed' || StatusCode=='Cancelled') && starts_with(Description, 'Launching')].[StartTime, StatusMessage]" 2>/dev/null |
        awk -F '\t' -v since="$since" 'NF >= 2 && substr($1, 1, 19) >= since' | LC_ALL=C sort | cut -f 2- | sed 's/ with token [^ ]*//'
}

launch_advice() { # MESSAGE
    case $1 in
        *PendingVerification* | *"being verified"* | *"being validated"*) echo "AWS is still verifying your account, which can take four hours. Wait for its e-mail" ;;
        *"vCPU limit"* | *LimitExceeded* | *quota*) echo "request a higher quota in the console of Service Quotas, or end other instances" ;;
        *sufficient*apacity*) echo "choose another type with --parameter InstanceType=TYPE, or try again later" ;;
    esac
}

# CloudFormation only waits for a signal, and never learns why no instance sends one.
show_launch_failures() {
    local owner group message advice
    while read -r -u 3 owner group; do
        while read -r message; do
            if [[ $message == *"$ABANDONED"* ]]; then abandoning_group="$owner $group"; fi
            advice=$(launch_advice "$message")
            message="group $group cannot launch an instance: $message${advice:+$'\n'  To fix: $advice}"
            [[ $launch_failures != *"$message"* ]] || continue
            echo "$message"
            if [[ -z $launch_failures ]]; then echo "the group keeps trying until CloudFormation's time limit ends the change"; fi
            launch_failures+=$message$'\n'
        done < <(launch_failures_of "$group")
    done 3< <(unfinished_groups)
}

pause_in_change() {
    if [[ $status == ROLLBACK_IN_PROGRESS && -n $(failed_group) && -z $told_of_hook ]]; then
        told_of_hook=yes
        echo "members save a last snapshot before they end. If the rollback waits for one, scripts/destroy $stack says why, and can release it"
    fi
    sleep "$POLL_SECONDS"
}

# Whether the status may be that of the previous change. An earlier success is also right if the change set has succeeded.
is_stale() { # [CHANGE-SET]
    shows_state_before || return
    [[ -z $1 || $status != UPDATE_COMPLETE ||
        $(aws cloudformation describe-change-set --stack-name "$stack" --change-set-name "$1" --query ExecutionStatus --output text) != EXECUTE_COMPLETE ]]
}

follow_stack() { # START PAUSE [CHANGE-SET]: CloudFormation's time before the change, and the function to call between two polls
    local failed_reads=0 stale_reads=0
    since=${1:0:19}
    : >"$work/events"
    echo "waiting for CloudFormation. It continues if you interrupt this command. Times are UTC"
    while :; do
        if read_status; then
            failed_reads=0
            show_new_events
            show_launch_failures
            find_node_reason
            if [[ $status == *_IN_PROGRESS ]]; then
                stale_reads=0
            elif ! is_stale "${3:-}"; then
                return 0
            elif ((++stale_reads >= MOST_FAILED_READS)); then
                [[ $status != DELETE_FAILED ]] || return 0 # a second failure looks like the first
                fail 1 "stack $stack still shows $status from before this change, whose result is unknown. See: aws cloudformation describe-stack-events --stack-name $stack"
            fi
        elif ((++failed_reads >= MOST_FAILED_READS)); then
            fail 1 "cannot read the status of stack $stack. CloudFormation continues: run this command again when it has finished"
        fi
        "$2"
    done
}

kept_by_rollback() { awk -F '\t' -v kind="$1" '$4 == kind && $5 == "DELETE_SKIPPED" { print $6 }' "$work/events"; } # TYPE

# A rollback keeps the bucket of the snapshots, and its key. S3 deletes only an empty bucket.
delete_empty_buckets() {
    local bucket key stays=""
    while read -r bucket; do
        if aws s3api delete-bucket --bucket "$bucket" >/dev/null; then
            echo "deleted the empty bucket $bucket"
        else
            echo "the bucket $bucket stays. $(how_to_delete_backups "$bucket")"
            stays=yes
        fi
    done < <(kept_by_rollback AWS::S3::Bucket)
    for key in $(kept_by_rollback AWS::KMS::Key); do
        if [[ -z $stays ]] && aws kms schedule-key-deletion --key-id "$key" --pending-window-in-days 7 >/dev/null; then
            echo "AWS deletes the unused KMS key $key in 7 days"
        else
            echo "the KMS key $key stays. $(how_to_delete_key "$key")"
        fi
    done
}

explain_failure() {
    local advice="correct the cause, and run this command again"
    if [[ $status == ROLLBACK_COMPLETE ]]; then delete_empty_buckets; fi
    is_empty || is_updatable || advice=$(next_step)
    {
        show_first_failure
        printf %s "$launch_failures"
        if [[ -n $node_reason$abandoning_group || (-n $(failed_group) && -z $launch_failures) ]]; then
            echo "${node_reason:-${unread_nodes:-no node has left a reason in its console output or its log. Check that instances start, and that they reach AWS}}"
        fi
    } >&2
    fail 1 "stack $stack is $status: $advice"
}
