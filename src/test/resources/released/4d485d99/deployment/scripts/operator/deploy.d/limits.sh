#!/usr/bin/env bash
# The part of deploy that checks whether the account can launch the instances, and whether they are large enough.
# shellcheck disable=SC2034,SC2154 # deploy sources this file, and its parts share variables

# A member needs this, plus the size of its database. docs/reference/figures.md has the measurement.
readonly LEAST_MEMORY_MIB=2048
# Up to the default quota, too little memory for a full database is only a warning, so that a trial can use small instances.
readonly TRIAL_QUOTA_GIB=2
# The instance types that count towards the quota of standard instances.
readonly STANDARD_TYPES='^([acdhimrtz]|im|is)[0-9]'

has_members() { has_parameter ClusterSize; }
has_instances() { has_members || has_parameter PeersGroupName; }
has_client() { [[ $(value WithProxy) == yes ]]; }

default_type() { sed -n "s/^ *$(value Architecture): { InstanceType: \(.*\) }$/\1/p" "$root/cloudformation/$1.yaml"; } # TEMPLATE

# Of the members, or else of the proxies. Nothing for a network.
instance_type() {
    has_instances || return 0
    value InstanceType | grep . || if has_members; then default_type etcd-peers; else default_type etcd-proxy; fi
}

continue_without_check() { echo "cannot check $1, and continuing without that. $(cli_error)"; } # WHAT

cannot_check() { # WHAT
    if can_never_check; then continue_without_check "$1"; else lacks "an answer from AWS, to check $1. $(cli_error)"$'\n'"    Run this command again"; fi
}

about_type() { aws ec2 describe-instance-types --instance-types "$1" --query "InstanceTypes[0].$2" --output text 2>"$work/error"; } # TYPE FIELD

changes_instance_type() { has_instances && differs InstanceType; }

check_free_plan() {
    local plan credits end what="whether the account is on the free plan"
    if ! plan=$(aws freetier get-account-plan-state --region us-east-1 --output text \
        --query '[accountPlanType, accountPlanRemainingCredits.amount, accountPlanExpirationDate]' 2>"$work/error"); then
        if grep -q ResourceNotFoundException "$work/error"; then return; fi # the account has no plan
        # For the same instance type, the answer could only lead to a warning.
        if changes_instance_type; then cannot_check "$what"; else continue_without_check "$what"; fi
        return
    fi
    read -r plan credits end <<<"$plan"
    [[ $plan == FREE ]] || return 0
    [[ $credits == [0-9]* ]] || credits=""
    if [[ $end == ????-??-??* ]]; then end="on ${end:0:10}"; else end="when the plan ends"; fi
    echo "warning: the account is on the free plan. AWS closes it when its credits${credits:+ of \$$credits} are used up, or $end. The cluster and its backups are then lost. Upgrade to the paid plan, or keep a copy in another account (docs/backup/backups.md#copy-to-another-region)"
    if changes_instance_type; then choose_free_type; fi
}

choose_free_type() {
    local eligible architecture
    architecture=$(value Architecture)
    if ! eligible=$(aws ec2 describe-instance-types --output text --query "InstanceTypes[?MemoryInfo.SizeInMiB >= \`$LEAST_MEMORY_MIB\`].[MemoryInfo.SizeInMiB, InstanceType]" \
        --filters Name=free-tier-eligible,Values=true "Name=processor-info.supported-architecture,Values=${architecture/amd64/x86_64}" 2>"$work/error"); then
        cannot_check "which instance types the account's free plan launches"
        return
    fi
    eligible=$(sort -n <<<"$eligible" | cut -f 2 | xargs)
    [[ " $eligible " != *" $(instance_type) "* ]] || return 0
    if [[ -z $(value InstanceType) && -n $eligible ]]; then
        echo "the account is on the free plan, which does not launch $(instance_type): using ${eligible%% *}"
        given[InstanceType]=${eligible%% *}
    else
        lacks "an InstanceType that the account's free plan launches, and that is large enough: ${eligible:-there is none}. For another one, upgrade to the paid plan"
    fi
}

check_memory() {
    local memory quota needed
    quota=$(number DatabaseQuota) needed=$((LEAST_MEMORY_MIB + 1024 * quota))
    if ! memory=$(about_type "$(instance_type)" MemoryInfo.SizeInMiB); then
        cannot_check "the memory of $(instance_type)"
    elif ((memory < needed && quota > TRIAL_QUOTA_GIB)); then
        lacks "an InstanceType with at least $needed MiB of memory for DatabaseQuota=$quota, or a lower quota; $(instance_type) has $memory MiB"
    elif ((memory < LEAST_MEMORY_MIB)); then
        lacks "an InstanceType with at least $LEAST_MEMORY_MIB MiB of memory; $(instance_type) has $memory MiB"
    elif ((memory < needed)); then
        echo "warning: $(instance_type) has $memory MiB of memory, and a member with a full database needs $needed MiB. Use it only for a trial"
    fi
}

# Some quotas have only their default until they are raised.
quota_of() { # SERVICE CODE
    local options=(--service-code "$1" --quota-code "$2" --query Quota.Value --output text)
    aws service-quotas get-service-quota "${options[@]}" 2>"$work/error" && return
    grep -q NoSuchResourceException "$work/error" && aws service-quotas get-aws-default-service-quota "${options[@]}" 2>"$work/error"
}

check_quota() { # WHAT SERVICE CODE NEEDED FUNCTION-FOR-USAGE [NOTE]
    local quota used
    if ! quota=$(quota_of "$2" "$3") || ! used=$("$5" 2>"$work/error"); then
        cannot_check "the quota of $1"
    elif ((used + $4 > ${quota%.*})); then
        lacks "a higher quota of $1: it is ${quota%.*}, the account uses $((used)), and the stack needs $4${6:-}. To raise it, run: aws service-quotas request-service-quota-increase --region $(own_region) --service-code $2 --quota-code $3 --desired-value $((used + $4))"
    fi
}

# Spot instances have their own quota.
used_vcpus() {
    aws ec2 describe-instances --filters Name=instance-state-name,Values=pending,running --output text \
        --query 'Reservations[].Instances[] | [?!InstanceLifecycle].[InstanceType, CpuOptions.CoreCount, CpuOptions.ThreadsPerCore]' |
        awk -v standard="$STANDARD_TYPES" '$1 ~ standard { sum += $2 * $3 } END { print sum + 0 }'
}

# A VPC that another account shares does not count.
used_vpcs() {
    local owner
    owner=${account:-$(aws sts get-caller-identity --query Account --output text)} || return
    aws ec2 describe-vpcs --filters "Name=owner-id,Values=$owner" --query 'Vpcs[].VpcId' --output text | wc -w
}

used_addresses() {
    aws ec2 describe-addresses --query "Addresses[?PublicIpv4Pool=='amazon' && !ServiceManaged].AllocationId" --output text | wc -w
}

# An update launches one more instance. Each old member then waits for its successor, unless it is the last one.
instances_during_update() { echo $(($(number ClusterSize) + ($(number ClusterSize) > 1 ? 2 : 1))); }

check_vcpus() {
    local each client=0 count note=""
    if [[ ! $(instance_type) =~ $STANDARD_TYPES ]]; then
        echo "not checking the quota of vCPUs, because $(instance_type) is not a standard instance type"
    elif each=$(about_type "$(instance_type)" VCpuInfo.DefaultVCpus) && { ! has_client || client=$(about_type "$(default_type etcd-proxy)" VCpuInfo.DefaultVCpus); }; then
        if has_members; then count=$(instances_during_update) note=" during an update"; else count=$(number Size); fi
        check_quota vCPUs ec2 L-1216C47A $((count * each + client)) used_vcpus "$note"
    else
        cannot_check "the quota of vCPUs"
    fi
}

check_network_quotas() {
    local addresses
    addresses=$(nat_gateways)
    if [[ $type == CREATE ]]; then check_quota VPCs vpc L-F678F1CE 1 used_vpcs; else addresses=$((addresses - ${existing[NatGateways]:-1})); fi
    if ((addresses > 0)); then check_quota "Elastic IP addresses" ec2 L-0263D0A3 "$addresses" used_addresses; fi
}

raises_quota() {
    local before=${existing[DatabaseQuota]:-$TRIAL_QUOTA_GIB}
    (($(number DatabaseQuota) > 10#${before%.*}))
}

check_limits() {
    [[ -z $skip_limit_check ]] || return 0
    if has_instances || has_parameter SourceBucket; then check_free_plan; fi
    if has_members && { differs InstanceType || raises_quota; }; then check_memory; fi
    if [[ $type == CREATE ]] && has_instances; then check_vcpus; fi
    if has_parameter VpcCidr; then check_network_quotas; fi
    lacking=${lacking:+$lacking$'\n'"To try it anyway, add --skip-limit-check"}
    stop_if_lacking
}

# A restore drill has two copies of the database. Another size replaces the nodes, so it is set only if the quota does that anyway.
choose_system_volume() {
    has_parameter SystemVolumeSize || return 0
    local needed=$((2 * $(number DatabaseQuota) + 4))
    (($(number SystemVolumeSize) < needed)) && [[ $(value Snapshots) == yes ]] || return 0
    if [[ -z ${given[SystemVolumeSize]+set} ]] && differs DatabaseQuota && ! keeps_nested_templates; then
        given[SystemVolumeSize]=$needed
        echo "system volumes of $needed GiB, so that a restore drill has room for a full database"
    else
        echo "restore drills have no room for a full database. To change that, add --parameter SystemVolumeSize=$needed, which replaces the nodes"
    fi
}
