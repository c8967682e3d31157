#!/usr/bin/env bash
# The part of deploy that decides what the status of a stack allows.
# shellcheck disable=SC2034,SC2154 # deploy sources this file, and its parts share variables

status="" stack_id="" updated="" type=""

# Sets status, stack_id, and the time of the last update. The status is NONE only if CloudFormation says that there is no such stack.
read_status() {
    local found
    if found=$(aws cloudformation describe-stacks --stack-name "$stack" --query 'Stacks[0].[StackStatus, StackId, LastUpdatedTime]' --output text 2>"$work/error"); then
        read -r status stack_id updated <<<"$found"
    elif grep -q 'ValidationError.*does not exist' "$work/error"; then
        status=NONE stack_id=""
    else
        cat "$work/error" >&2
        return 1
    fi
}

# DescribeStacks is eventually consistent. After a change has begun, it can still show the end of the previous one.
state_before=""
note_state_before() {
    read_status || true # the AWS CLI has said why, and an earlier read has set the state
    state_before="$status $updated"
}
shows_state_before() { [[ "$status $updated" == "$state_before" ]]; }

# Such a stack was never complete, and has no resources.
is_empty() { [[ $status =~ ^(NONE|REVIEW_IN_PROGRESS|ROLLBACK_COMPLETE)$ ]]; }

next_step() { # for a stack that is not empty, and accepts no update
    case $status in
        *_IN_PROGRESS) echo "wait for it" ;;
        CREATE_FAILED | ROLLBACK_FAILED | DELETE_FAILED)
            echo "it may still have instances with data. Delete it with scripts/destroy $stack, and then run this command again"
            ;;
        UPDATE_FAILED) echo "roll it back with aws cloudformation rollback-stack --stack-name $stack" ;;
        UPDATE_ROLLBACK_FAILED) echo 'do not delete it. See "The rollback of an update failed" in docs/operate/runbooks.md' ;;
        *) echo "deploy cannot update it. See its events: aws cloudformation describe-stack-events --stack-name $stack" ;;
    esac
}

is_updatable() { [[ $status =~ ^(CREATE|UPDATE|UPDATE_ROLLBACK|IMPORT|IMPORT_ROLLBACK)_COMPLETE$ ]]; }

choose_type() {
    read_status || fail 1 "cannot read the status of stack $stack; nothing was changed. Run this command again"
    if is_empty; then
        type=CREATE
    elif is_updatable; then
        type=UPDATE
        read_existing
    else
        fail 1 "stack $stack is $status: $(next_step)"
    fi
}

# CloudFormation can only delete such a stack. The id makes sure that it is still the same one.
delete_failed_creation() {
    [[ $status == ROLLBACK_COMPLETE ]] || return 0
    echo "deleting the empty stack $stack, whose creation failed and was rolled back"
    aws cloudformation update-termination-protection --stack-name "$stack_id" --no-enable-termination-protection >/dev/null
    aws cloudformation delete-stack --stack-name "$stack_id"
    aws cloudformation wait stack-delete-complete --stack-name "$stack_id"
}
