#!/usr/bin/env bash
# The part of deploy that checks a cluster before an update. Without quorum, the update and its rollback both fail.
# shellcheck disable=SC2034,SC2154 # deploy sources this file, and its parts share variables

readonly QUORUM_MINUTES=3

output_of() { # NAME: nothing if the stack has no such output
    aws cloudformation describe-stacks --stack-name "$stack" --query "Stacks[0].Outputs[?OutputKey=='$1'][].OutputValue" --output text
}

instances_in_service() { # GROUP
    aws autoscaling describe-auto-scaling-groups --auto-scaling-group-names "$1" --output text \
        --query "AutoScalingGroups[].Instances[] | [?LifecycleState=='InService' && HealthStatus=='Healthy'].InstanceId"
}

# Prints 1 or 0 for each minute with a report, oldest first.
leader_reports() { # GROUP
    local now
    now=$(date +%s)
    aws cloudwatch get-metric-statistics --namespace etcd-aws --metric-name HasLeader --dimensions "Name=Group,Value=$1" --statistics Maximum \
        --period 60 --start-time $((now - 60 * QUORUM_MINUTES)) --end-time "$now" --output text --query 'Datapoints[].[Timestamp, Maximum]' |
        sort | awk '{ print int($2) }'
}

refuse_update() { # EVIDENCE
    fail 1 "refused: $1. Without quorum, the update and its rollback fail. See \"Quorum lost\" in docs/operate/runbooks.md, or add --skip-quorum-check; nothing was changed"
}

cannot_check_quorum() { # CAUSE
    echo "cannot check that the cluster has quorum, because $1. Check it on a node with: etcdctl endpoint health --cluster"
}

# Returns only if this operator can never make the failed call.
refuse_unanswered_check() { # WHAT
    echo "cannot read $1. $(cli_error)"
    can_never_check || fail 1 "refused: cannot check that the cluster has quorum, for the reason above; nothing was changed.
Run this command again. Or check the quorum on a node with etcdctl endpoint health --cluster, and add --skip-quorum-check"
}

check_quorum() {
    local size=${existing[ClusterSize]:-} group=$stack reports instances cause="the stack has Alarms=no, and its nodes send no metrics"
    [[ -n $size ]] || return 0 # a new stack, or one without members
    if [[ -n $skip_quorum_check ]]; then
        cannot_check_quorum "of --skip-quorum-check"
        return
    fi
    if has_parameter TemplatesUrl; then group=$(output_of PeersGroupName) || stop_after_failed_call "read the outputs of stack $stack"; fi
    if [[ ${existing[Alarms]:-yes} == yes ]]; then
        if reports=$(leader_reports "$group" 2>"$work/error"); then
            [[ -n $reports ]] || refuse_update "no node of group $group has sent metrics in the last $QUORUM_MINUTES minutes"
            # The newest minute may contain only the report of one broken node.
            [[ $(tail -n 2 <<<"$reports") == *1* ]] || refuse_update "no node of group $group sees a leader"
            echo "the cluster has quorum: a node has reported a leader in the last $QUORUM_MINUTES minutes"
            return
        fi
        refuse_unanswered_check "the metrics of group $group"
        cause="its metrics cannot be read"
    fi
    if instances=$(instances_in_service "$group" 2>"$work/error"); then
        instances=$(awk '{ count += NF } END { print count }' <<<"$instances")
        ((2 * instances > size)) || refuse_update "only $instances of $size instances of group $group are in service"
    else
        refuse_unanswered_check "the instances of group $group"
    fi
    cannot_check_quorum "$cause"
}
