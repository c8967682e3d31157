#!/usr/bin/env bash
# The part of deploy that creates or updates a stack through a change set.
# shellcheck disable=SC2034,SC2154 # deploy sources this file, and its parts share variables

upload="" bundle_file="" yes="" stack="" template="" newest_image="" copy_etcd="" skip_quorum_check="" skip_limit_check="" confirmed=""

parse_stack() {
    (($# >= 2)) || fail 2 "stack requires a name and a template; see --help"
    stack=$1 template=$2
    shift 2
    while (($#)); do
        case $1 in
            --yes) yes=yes ;;
            --accept-data-loss) give RestoreAcceptDataLoss=yes ;;
            --skip-quorum-check) skip_quorum_check=yes ;;
            --skip-limit-check) skip_limit_check=yes ;;
            --parameter)
                give "${2:-}"
                shift
                ;;
            --restore-from)
                [[ -n ${2:-} ]] || fail 2 "--restore-from requires s3://BUCKET/GROUP"
                give "RestoreFrom=$2"
                shift
                ;;
            --upload)
                # S3's certificate does not cover a bucket's name with dots.
                [[ ${2:-} =~ ^s3://[^/.]+(/.*)?$ ]] || fail 2 "--upload requires s3://BUCKET/PREFIX, without dots in the bucket's name"
                upload=${2%/}
                shift
                ;;
            --bundle)
                [[ -r ${2:-} ]] || fail 2 "--bundle requires a file from deploy bundle"
                bundle_file=$2
                shift
                ;;
            --newest-image)
                [[ ${2:-} =~ ^(amazon-linux-2023|debian-12|debian-13)$ ]] || fail 2 "--newest-image must be amazon-linux-2023, debian-12 or debian-13, not ${2:-}"
                newest_image=$2
                shift
                ;;
            *) fail 2 "unknown argument: $1; see --help" ;;
        esac
        shift
    done
    [[ -r $template ]] || fail 2 "found no template at $template"
    [[ -z $bundle_file || -n $upload ]] || fail 2 "--bundle requires --upload"
    parse_restore_from
}

# Changes nothing.
prepare_stack() {
    choose_format
    keep_cluster
    check_protection
    check_limits
    choose_system_volume
    choose_network
    choose_image
    get_etcd
    check_architecture
    check_settings
    check_restore
    check_quorum
    choose_alarm_address
}

# The reason of the change set names no resource. Fails if the events name none either.
show_validation_errors() { # CHANGE-SET
    aws cloudformation describe-events --stack-name "$stack" --change-set-name "$1" --output text --query "OperationEvents[?EventType=='VALIDATION_ERROR']
        .[LogicalResourceId, ResourceType, ValidationPath || '-', ValidationFailureMode, ValidationStatusReason]" |
        awk -F '\t' 'NF >= 5 { found = 1; print ($4 == "WARN" ? "warning: " : "") $1 " (" $2 ")" ($3 == "-" ? "" : " at " $3) ": " $5 } END { exit !found }'
}

describe_change_set() { # CHANGE-SET QUERY [FORMAT]
    aws cloudformation describe-change-set --stack-name "$stack" --change-set-name "$1" --query "$2" --output "${3:-text}"
}

# Peers is the stack of the members in quickstart.yaml.
keep_group() { # CHANGE-SET
    local deleted
    deleted=$(describe_change_set "$1" "Changes[].ResourceChange
        | [?ResourceType=='AWS::AutoScaling::AutoScalingGroup' || LogicalResourceId=='Peers'] | [?Replacement=='True' || Action=='Remove']") ||
        stop_after_failed_call "check whether the change set $1 deletes the auto scaling group"
    [[ -z $deleted ]] ||
        fail 1 "refused: this change would delete the auto scaling group, and the cluster with its data. Is $template the template of this stack? The change set is $1"
}

apply_stack() {
    local change_set parameters reason start tags=""
    template_option=(--template-body "file://$template")
    upload_all
    delete_failed_creation
    parameters=$(parameter_options | paste -sd, -)
    change_set=deploy-$(date -u +%Y%m%dT%H%M%SZ)
    # In an update, these tags would replace those that the operator has added.
    if [[ $type == CREATE ]]; then tags=Key=etcd-aws:stack,Value=$stack; fi
    aws cloudformation create-change-set --stack-name "$stack" --change-set-name "$change_set" --change-set-type "$type" \
        "${template_option[@]}" --parameters "[$parameters]" --capabilities CAPABILITY_IAM CAPABILITY_AUTO_EXPAND \
        ${tags:+--tags "$tags"} >/dev/null || fail 1 "cannot create the change set, for the reason above. Correct that, and run this command again"
    if ! aws cloudformation wait change-set-create-complete --stack-name "$stack" --change-set-name "$change_set"; then
        # The wait also ends if its own calls fail. The change set then has no reason.
        if ! reason=$(describe_change_set "$change_set" StatusReason) || [[ $reason == None ]]; then
            stop_after_failed_call "wait for the change set $change_set"
        fi
        if [[ $reason == *EarlyValidation* ]] && ! show_validation_errors "$change_set" >&2; then
            fail 1 "the change set failed: $reason"$'\n'"cannot read which resource is wrong: that requires cloudformation:DescribeEvents, and an AWS CLI of November 2025 or later. The console shows it in the change set $change_set, which still exists"
        fi
        aws cloudformation delete-change-set --stack-name "$stack" --change-set-name "$change_set" || true
        if [[ $reason == *"didn't contain changes"* || $reason == *"No updates are to be performed"* ]]; then
            echo "nothing to change"
            return
        fi
        fail 1 "the change set failed: $reason"
    fi
    echo "$type stack $stack:"
    describe_change_set "$change_set" 'Changes[].ResourceChange.{Action: Action, Resource: LogicalResourceId, Type: ResourceType, Replaces: Replacement}' table ||
        stop_after_failed_call "show the change set $change_set"
    if [[ $type == UPDATE ]] && has_instances; then
        show_releases
        show_replacement
    fi
    keep_group "$change_set"
    if [[ $type == UPDATE && -n $(value CopyBucket) ]] && differs CopyBucket; then
        echo 'S3 will copy only new files. For the others, see "Copy the existing files" in docs/backup/backups.md'
        # Settings came with the same template as the role that is always there.
        if [[ -z ${existing[Settings]+set}${existing[CopyBucket]:-} ]]; then
            echo "warning: this stack has no role for the copy yet, so files may fail to be copied during the update. To avoid that, update once without CopyBucket"
        fi
    fi
    confirm || fail 1 "nothing was changed. The change set $change_set still exists"
    # Before the creation, so that an interrupted command leaves no stack without it. It does not prevent a rollback.
    if [[ $type == CREATE ]]; then
        aws cloudformation update-termination-protection --stack-name "$stack" --enable-termination-protection >/dev/null ||
            stop_after_failed_call "protect stack $stack from deletion"
    fi
    start=$(describe_change_set "$change_set" CreationTime) || stop_after_failed_call "read the change set $change_set"
    note_state_before
    aws cloudformation execute-change-set --stack-name "$stack" --change-set-name "$change_set" ||
        fail 1 "the change set $change_set is not known to have begun, for the reason above. Run this command again"
    follow_stack "$start" pause_in_change "$change_set"
    [[ $status == "${type}_COMPLETE" ]] || explain_failure
    aws cloudformation describe-stacks --stack-name "$stack" --query 'Stacks[0].Outputs[].[OutputKey, OutputValue]' --output text || fail_without_outputs
    if [[ -n $(alarm_address) && $(value Alarms) != no ]] && differs AlarmEmail; then
        echo "AWS has sent a message to $(value AlarmEmail). Confirm the subscription in it, or the alarms will not reach you"
    fi
    show_what_clients_need
}

fail_without_outputs() {
    fail 1 "stack $stack is $status, but its outputs cannot be read, for the reason above. See: aws cloudformation describe-stacks --stack-name $stack"
}

confirm() {
    [[ -z $confirmed ]] || return 0
    show_cost
    [[ -z $yes ]] || return 0
    local answer
    read -r -p "Apply these changes? [yes/no] " answer || return 1
    [[ $answer == yes ]]
}
