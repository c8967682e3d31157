#!/usr/bin/env bash
# The part of deploy and destroy that estimates costs, in US dollars.
# shellcheck disable=SC2034,SC2154 # they source this file, and their parts share variables

readonly PRICES="on-demand prices of us-east-1, December 2026"
readonly VOLUME_GIB_MONTH=0.08 S3_GB_MONTH=0.023 HOURS=730
# An hour of the size "large". Within a family, the price is proportional to the size.
declare -rA LARGE_HOUR=(
    [t3]=0.083 [t3a]=0.075 [t4g]=0.067 [m5]=0.096 [m6a]=0.086 [m6g]=0.077 [m6i]=0.096 [m7g]=0.082 [m7i]=0.101 ["m7i-flex"]=0.096
    [c6g]=0.068 [c6i]=0.085 [c7g]=0.073 [c7i]=0.089 ["c7i-flex"]=0.085 [r6g]=0.101 [r6i]=0.126 [r7g]=0.107
)
declare -rA TIMES_LARGE=([nano]=0.0625 [micro]=0.125 [small]=0.25 [medium]=0.5 [large]=1 [xlarge]=2 [2xlarge]=4 [4xlarge]=8 [8xlarge]=16)

item() { printf '%s\t%s\n' "$1" "${*:2}"; } # WHAT FACTOR...: without a factor, the price is unknown

instance_items() { # COUNT TYPE
    if [[ $2 =~ ^([a-z0-9-]+)\.([a-z0-9]+)$ && -n ${LARGE_HOUR[${2%.*}]:-} && -n ${TIMES_LARGE[${2#*.}]:-} ]]; then
        item instances "$1" "${LARGE_HOUR[${2%.*}]}" "${TIMES_LARGE[${2#*.}]}" "$HOURS"
    else
        item "$1 instances of $2"
    fi
}

proxy_items() { # COUNT TYPE
    instance_items "$1" "$2"
    item volumes "$1" 10 "$VOLUME_GIB_MONTH"
}

member_items() { # COUNT
    instance_items "$1" "$(instance_type)"
    item volumes "$1" $(($(number SystemVolumeSize) + $(number DataVolumeSize))) "$VOLUME_GIB_MONTH"
    item volumes "$1" $(($(number DataVolumeIops) - 3000)) 0.005
    if [[ $(value Snapshots) == yes ]]; then item "requests to S3" 6; fi
    if [[ $(value Snapshots) == yes && $(value AutomaticRecovery) == yes ]]; then item "requests to S3" "$1" 360 "$HOURS" 0.000005; fi # signs of life
    if [[ $(value Snapshots) == yes && -z $(value SnapshotKmsKey) ]]; then item "KMS key" 1; fi
    if [[ -n $(value CopyBucket) ]]; then item "requests and metrics of the copy" 4; fi
    if [[ $(value Alarms) == yes ]]; then
        item "metrics and alarms" 8 0.40
        item "metrics and alarms" 0.50 # the metric Nodes, and two more inputs of NotReadyAlarm
        item "metrics and alarms" 0.10 # the alarm for a recovery, which has no metric before one
        item "metrics and alarms" "$1" 60 "$HOURS" 0.00001 # a request each minute
    fi
    if [[ $(value Tls) != no && $(value StackFormat) != 1 ]]; then item secrets 2 0.40; fi
    if [[ $(value LoadBalancer) == yes ]]; then item "load balancer" 0.0225 "$HOURS"; fi
}

show_cost() {
    {
        if has_members; then member_items "$(number ClusterSize)"; elif has_instances; then proxy_items "$(number Size)" "$(instance_type)"; fi
        if has_client; then proxy_items 1 "$(default_type etcd-proxy)"; fi
        if has_parameter VpcCidr; then item "NAT gateways" "$(nat_gateways)" 0.05 "$HOURS"; fi # with their addresses
    } | LC_ALL=C awk -F '\t' -v prices="$PRICES" '
        $2 == "" { unknown = unknown ", plus " $1 ", whose price is not known here"; next }
        {
            if (!($1 in sum)) names[++count] = $1
            cost = 1
            for (at = split($2, factors, " "); at; at--) cost *= factors[at]
            sum[$1] += cost
            total += cost
        }
        END {
            if (!count) exit
            printf "The stack costs roughly $%.0f a month%s (%s):\n", total, unknown, prices
            for (at = 1; at <= count; at++) printf "  %5s  %s\n", sprintf("$%.0f", sum[names[at]]), names[at]
            print "Traffic, taxes, and the storage and upload parts of large backups are extra. Most other regions cost more."
        }'
}
