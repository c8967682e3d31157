#!/usr/bin/env bash
# The part of destroy that ends the members, and explains and releases those that wait in the terminate hook.
# shellcheck disable=SC2034,SC2154 # destroy sources this file, and its parts share variables

# An instance that waits for this many polls is explained, and can be released.
readonly PATIENT_POLLS=6

declare -A state_of=() polls_of=() reason_told=() offered=()
states=""

why_waiting() { # GROUP
    local newest
    if [[ -z $(beside "$1" SnapshotBucket) ]]; then
        echo "etcd-aws has not completed its terminate hook"
    elif resources_of "$1" | grep $'\tSnapshotPolicy\t.*\tDELETE_COMPLETE' >/dev/null; then
        echo "CloudFormation has deleted its permission to save a last snapshot. It can wait for 8 hours"
    elif ! newest=$(newest_snapshot "$1"); then
        echo "it probably saves a last snapshot, or cannot. This command cannot list the bucket"
    elif [[ ${snapshot_before[$1]} == unknown ]]; then
        echo "it has probably not saved its last snapshot yet. The newest one is ${newest:-missing}"
    elif [[ $newest == "${snapshot_before[$1]:-}" ]]; then
        echo "no last snapshot has reached the bucket yet; the newest one is ${newest:-missing}. A large one takes minutes"
    else
        echo "it has probably not saved its own last snapshot yet. A member has saved $newest since this command started"
    fi
}

offer_release() { # INSTANCE REASON
    [[ $2 != "${reason_told[$1]:-}" ]] || return 0
    reason_told[$1]=$2
    echo "$1 is waiting: $2"
    echo "  If Session Manager still reaches it, see its log with journalctl -u etcd-aws in: aws ssm start-session --region $region --target $1"
    echo "  To release it, type $1 and Enter. Writes that only this instance has are then in no backup"
    echo "  If etcd-aws does not run there, AWS ends the instance after 5 minutes in any case"
}

# Sets states to those of the members' instances, and offered to the group of each one that can be released.
watch_instances() {
    local group found instance state reason
    states="" offered=()
    for group in $(all_groups); do
        [[ -n $(beside "$group" NodeRole) ]] || continue # proxies have no hook
        found=$(instances_of "$group") || return
        reason=""
        while read -r instance state; do
            [[ -n $state ]] || continue
            if [[ $state != "${state_of[$instance]:-}" ]]; then echo "$(date -u +%T)  $group/$instance  $state"; fi
            states+=" $state" state_of[$instance]=$state
            [[ $state == Terminating:Wait ]] || continue
            polls_of[$instance]=$((${polls_of[$instance]:-0} + 1))
            if ((${polls_of[$instance]} >= PATIENT_POLLS)); then offered[$instance]=$group; fi
            if ((${polls_of[$instance]} % PATIENT_POLLS == 0)); then offer_release "$instance" "${reason:=$(why_waiting "$group")}"; fi
        done <<<"$found"
    done
}

# Pauses until the next poll. An offer that nobody answers releases nothing, and stops nothing.
pause_for_release() {
    local typed=""
    if ((${#offered[@]})); then read -r -t "$POLL_SECONDS" typed || (($? < 128)) || return 0; fi
    if [[ $typed =~ ^i-[0-9a-f]+$ && -n ${offered[$typed]:-} ]]; then
        if aws autoscaling complete-lifecycle-action --auto-scaling-group-name "${offered[$typed]}" --instance-id "$typed" \
            --lifecycle-hook-name etcd-aws-terminate --lifecycle-action-result CONTINUE; then
            echo "released $typed"
        else
            echo "cannot release $typed, for the reason above. See \"The last snapshot\" in docs/start/how-it-works.md"
        fi
    else
        if [[ -n $typed ]]; then echo "released nothing. Type one of: ${!offered[*]}"; fi
        sleep "$POLL_SECONDS"
    fi
}

watch_and_pause() {
    watch_instances || true # the AWS CLI has said why, and the next poll tries again
    pause_for_release
}

# With the templates of earlier releases, CloudFormation would delete the members' permissions while they save their last snapshot.
shut_down() { # GROUP...
    local group idle=0 failed_reads=0
    echo "shutting down the members. If you interrupt this command, run it again to delete the rest. Times are UTC"
    for group; do
        if [[ -n ${snapshot_owed[$group]:-} ]]; then
            aws autoscaling create-or-update-tags --tags \
                "ResourceId=$group,ResourceType=auto-scaling-group,Key=$SHUTDOWN_TAG,Value=${snapshot_before[$group]:-unknown},PropagateAtLaunch=false" ||
                echo "cannot tag group $group, for the reason above. If you must repeat this command, check the time of the last snapshot yourself"
        fi
        if ! aws autoscaling update-auto-scaling-group --auto-scaling-group-name "$group" --min-size 0 --desired-capacity 0; then
            echo "cannot shut down group $group, for the reason above"
            leave_members_to_cloudformation
            return
        fi
    done
    while ((idle < 2 * PATIENT_POLLS)); do
        if watch_instances; then
            if [[ -z $states ]]; then
                echo "all members have ended"
                for group; do show_last_snapshot "$group"; done # the rest may fail, or be interrupted
                return
            fi
            failed_reads=0
            if [[ $states == *Terminat* ]]; then idle=0; else idle=$((idle + 1)); fi
        elif ((++failed_reads >= MOST_FAILED_READS)); then
            fail 1 "cannot read the state of the members, which are shutting down. Run this command again to delete the rest"
        fi
        pause_for_release
    done
    echo "the group does not terminate its other instances, which may be protected or in standby"
    leave_members_to_cloudformation
}
