#!/usr/bin/env bash
# The part of acceptance that reads the stack, runs commands on its nodes, and checks the results.
# shellcheck disable=SC2034,SC2154 # acceptance sources this file, and its parts share variables

# Nodes send their metrics every minute, and CloudWatch evaluates the alarms every minute.
readonly ALARM_DELAY_SECONDS=120
# Systems Manager gives up on a command that was lost in a reboot only after the time for its delivery plus that for its execution.
readonly DELIVERY_SECONDS=60 POLL_COMMAND_SECONDS=60
command_seconds=600

from_stack() { # Output|Parameter KEY [STACK]
    aws cloudformation describe-stacks --stack-name "${3:-$name}" --query "Stacks[0].$1s[?$1Key=='$2'].$1Value" --output text
}

instances_in() { # GROUP: prints id and state of each
    aws autoscaling describe-auto-scaling-groups --auto-scaling-group-names "$1" --output text \
        --query 'AutoScalingGroups[].Instances[].[InstanceId, LifecycleState]'
}

# The last attempt begins after the patience has ended, so one slow attempt cannot use it up.
await() { # EXPECTATION COMMAND...
    local end=$((SECONDS + patience)) is_last=0 command_seconds=$POLL_COMMAND_SECONDS
    echo "waiting until $1"
    until "${@:2}" >"$work/attempt" 2>&1; do
        if ((is_last)); then
            cat "$work/attempt"
            fail "waited $patience s in vain until $1"
        fi
        sleep 10
        is_last=$((SECONDS >= end))
    done
}

operate() { AWS_REGION=$region bash "$root/scripts/etcd-aws" --group "$group" "$@" </dev/null; } # [--instance ID] COMMAND...
is_healthy() { operate --instance "$1" status --wait 30s && operate --instance "$1" status; } # MEMBER

shows() { # TEXT ARGUMENT...
    local said
    said=$(operate "${@:2}" 2>&1) || true
    echo "$said"
    [[ $said == *"$1"* ]]
}

# For what is no command of etcd-aws. Runs a script as root through Systems Manager, and prints its output. If the script fails, all its output goes to stderr.
on() { # INSTANCE SCRIPT
    local script id answer="" end=$((SECONDS + DELIVERY_SECONDS + command_seconds + 60))
    script=$(base64 <<<"PATH=/usr/local/bin:\$PATH; $2" | tr -d '\n')
    # shellcheck disable=SC2016 # the node expands this
    id=$(aws ssm send-command --instance-ids "$1" --document-name AWS-RunShellScript --timeout-seconds "$DELIVERY_SECONDS" --query Command.CommandId --output text \
        --parameters '{"executionTimeout": ["'"$command_seconds"'"], "commands": ["bash -c \"$(echo '"$script"' | base64 -d)\""]}') || return 1
    while [[ $answer =~ ^($|Pending|InProgress|Delayed) ]] && ((SECONDS < end)); do
        sleep 2
        answer=$(aws ssm get-command-invocation --command-id "$id" --instance-id "$1" --output text \
            --query "join(' ', [Status, StandardOutputContent || '', (Status != 'Success' && StandardErrorContent) || ''])" 2>"$work/error") ||
            grep -q InvocationDoesNotExist "$work/error" || answer=$(cli_error) # a new command may not be visible yet
    done
    if [[ $answer != Success* ]]; then
        echo "on $1: $answer" >&2
        return 1
    fi
    answer=${answer#Success }
    printf '%s\n' "$(printf %s "${answer% }")"
}

install_client() { on "$proxy" "echo $(base64 <"$root/scripts/developer/acceptance.d/client" | tr -d '\n') | base64 -d >/var/tmp/client"; }
client() { on "$proxy" "bash /var/tmp/client $*"; } # COMMAND...

# A dry run of EC2 tests only the permission.
expect_answer() { # ANSWER MEMBER INSTANCE PARAMETERS
    local said
    said=$(on "$2" "PATH=\$PATH:/opt/etcd-aws aws-request ec2 -d 'Action=ModifyInstanceAttribute&Version=2016-11-15&DryRun=true&InstanceId=$3&$4' 2>&1 || true")
    [[ $said == *"<Code>$1</Code>"* ]] || fail "EC2 must answer $1 if $2 changes $4 of $3, but has answered: $said"
}

check_right_to_keep_volume() { # MEMBER
    local volume='Attribute=blockDeviceMapping&BlockDeviceMapping.1.DeviceName=/dev/xvdf&BlockDeviceMapping.1.Ebs.DeleteOnTermination=false'
    expect_answer DryRunOperation "$1" "$1" "$volume"
    expect_answer UnauthorizedOperation "$1" "$proxy" "$volume"
    expect_answer UnauthorizedOperation "$1" "$1" UserData.Value=dHJ1ZQo%3D
    expect_answer UnauthorizedOperation "$1" "$1" "GroupId.1=$(from_stack Output ClientSecurityGroupId)"
}

# Sets members, and succeeds if the group has three instances in these states, apart from the former ones.
has_members() { # STATES [FORMER INSTANCES]
    local found
    found=$(instances_in "$group") || return 1
    echo "$found"
    members=$(awk -v states="^($1)$" -v former=" ${2:-} " '$2 ~ states && !index(former, " " $1 " ") { print $1 }' <<<"$found" | xargs)
    [[ $members =~ ^[^\ ]+\ [^\ ]+\ [^\ ]+$ ]]
}

has_ended() { # INSTANCE
    local state
    state=$(aws ec2 describe-instances --filters "Name=instance-id,Values=$1" --query 'Reservations[].Instances[].State.Name' --output text) || return 1
    [[ ${state:-terminated} == terminated ]]
}

await_ended() { for instance in $1; do await "$instance has ended" has_ended "$instance"; done; } # INSTANCES

await_healthy_members() { # [FORMER INSTANCES]
    await_ended "${1:-}"
    await "the group has three members in service" has_members InService "${1:-}"
    for member in $members; do await "status on $member is healthy" is_healthy "$member"; done
}

check_writes() {
    local found
    found=$(client check "$written") || fail "the client cannot write, or has not found all its acknowledged writes"
    written=${found% *} pauses[step]="${found#* } s"
    echo "all $written acknowledged writes are there. The client's longest pause was ${pauses[step]}"
}

check_cluster() { # [FORMER INSTANCES]
    await_healthy_members "${1:-}"
    check_writes
}

replication_of() { aws s3api head-object --bucket "$1" --key "$2" --query ReplicationStatus --output text; } # BUCKET FILE

# Sets snapshot to the newest one. S3 copies only new files, and a new rule takes minutes to apply, so this saves another one if necessary.
has_tried_to_copy() { # BUCKET
    local status
    snapshot=$(aws s3api list-objects-v2 --bucket "$1" --prefix "$group/" --output json \
        --query "sort_by(Contents[?ends_with(Key, '.db.gz')], &LastModified)[-1].Key" | tr -d '"') || return 1
    status=$(replication_of "$1" "$snapshot") || return 1
    echo "$snapshot: $status"
    if [[ $status == None ]]; then operate snapshot save; fi
    [[ $status == COMPLETE* || $status == FAILED ]]
}

check_copy() { # BUCKET COPY FILE
    [[ $(replication_of "$1" "$3") == COMPLETE* ]] || fail "S3 has failed to copy $3. Look for a denied call of the stack's CopyRole in CloudTrail"
    aws s3 cp --only-show-errors "s3://$1/$3" "$work/original"
    aws s3 cp --only-show-errors "s3://$2/$3" "$work/copied" || fail "the copy of $3 cannot be read"
    cmp "$work/original" "$work/copied" || fail "the copy of $3 differs"
    echo "the copy has $3"
}

# A new alarm has no state until its warm-up ends.
has_alarms_in() { # STATES
    local found
    found=$(aws cloudwatch describe-alarms --alarm-name-prefix "$group-" --query 'MetricAlarms[].[AlarmName, StateValue]' --output text) || return 1
    echo "$found"
    [[ -n $found ]] && ! grep -qvE "[[:space:]]($1)$" <<<"$found"
}

# The previous step may have raised an alarm.
await_quiet_alarms() {
    sleep "$ALARM_DELAY_SECONDS"
    await "all alarms are OK" has_alarms_in OK
    quiet_since=$(date -u +%FT%TZ)
}

check_no_alarm_fired() {
    local fired
    sleep "$ALARM_DELAY_SECONDS"
    await "CloudWatch has evaluated all alarms" has_alarms_in "OK|ALARM"
    fired=$(aws cloudwatch describe-alarm-history --history-item-type StateUpdate --start-date "$quiet_since" --output text \
        --query "AlarmHistoryItems[?starts_with(AlarmName, '$group-') && ends_with(HistorySummary, 'to ALARM')].AlarmName" | xargs)
    [[ -z $fired ]] || fail "these alarms have fired: $fired"
    has_alarms_in OK >/dev/null || fail "an alarm is not OK"
}

collect_logs() {
    local instance
    for instance in $(running_instances); do
        echo "--- $instance"
        on "$instance" "journalctl -q -u 'etcd*' -u cloud-final | grep -v '\"level\":\"info\"' | cut -c 1-400 | tail -c 12000" ||
            aws ec2 get-console-output --instance-id "$instance" --latest --query Output --output text | tail -n 60
    done
}
