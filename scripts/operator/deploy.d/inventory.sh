#!/usr/bin/env bash
# The part of destroy that finds what a stack has, and what stays of it.
# shellcheck disable=SC2034,SC2154 # destroy sources this file, and its parts share variables

# Members save a snapshot every 30 minutes.
readonly RECENT_MINUTES=90

# Prints stack, name, type, id and status of each resource, also of nested stacks.
resources_of() { # STACK
    local found child
    found=$(aws cloudformation describe-stack-resources --stack-name "$1" --output text \
        --query 'StackResources[?PhysicalResourceId].[StackName, LogicalResourceId, ResourceType, PhysicalResourceId, ResourceStatus]') || return
    echo "$found"
    while read -r child; do
        resources_of "$child" || return
    done < <(awk -F '\t' -v nested="$NESTED" '$3 == nested { print $4 }' <<<"$found")
}

ids_of() { awk -F '\t' -v kind="$1" '$3 == kind { print $4 }' "$work/resources"; } # TYPE
all_groups() { ids_of AWS::AutoScaling::AutoScalingGroup; }

# The id of a resource in the stack of the members, unless it was deleted. Their group has the name of that stack.
beside() { awk -F '\t' -v stack="$1" -v name="$2" '$1 == stack && $2 == name && $5 != "DELETE_COMPLETE" { print $4 }' "$work/resources"; } # GROUP NAME

instances_of() { # GROUP: prints id and state of each
    aws autoscaling describe-auto-scaling-groups --auto-scaling-group-names "$1" --output text \
        --query 'AutoScalingGroups[].Instances[].[InstanceId, LifecycleState]'
}

parameter_of() { aws cloudformation describe-stacks --stack-name "$stack" --output text --query "Stacks[0].Parameters[?ParameterKey=='$1'] | [0].ParameterValue"; } # NAME

# Prints nothing for a group that is gone. An old AWS CLI does not show the protection, so the stack's parameter counts then.
protection_of() { # GROUP
    local found
    found=$(aws autoscaling describe-auto-scaling-groups --auto-scaling-group-names "$1" --query 'AutoScalingGroups[].[DeletionProtection]' --output text) || return
    if [[ $found == None && -n $(beside "$1" NodeRole) ]]; then found=$(parameter_of DeletionProtection) || return; fi
    echo "${found/#yes/prevent-all-deletion}"
}

# Prints CLUSTER/TIME, or nothing. A snapshot is complete with both of its files.
newest_snapshot() { # GROUP
    aws s3api list-objects-v2 --bucket "$(beside "$1" SnapshotBucket)" --prefix "$1/" --query 'Contents[].[Key]' --output text |
        awk -F / 'NF == 3 && sub(/\.(json|db\.gz)$/, "") && ++files[$0] == 2 && $3 > time { time = $3; id = $2 "/" $3 } END { printf "%s", id }'
}

is_recent() { # CLUSTER/TIME
    local oldest=$(($(date +%s) - 60 * RECENT_MINUTES))
    [[ ${1#*/} > $(date -u -d "@$oldest" +%FT%H%M%SZ 2>/dev/null || date -u -r "$oldest" +%FT%H%M%SZ) ]] # GNU, or else BSD
}

# The releases that record changes also save a last snapshot. The template does not tell which one the nodes run.
# A page of the listing can be empty, so the AWS CLI must go on until it has a file.
first_changes() { # GROUP
    aws s3api list-objects-v2 --bucket "$(beside "$1" SnapshotBucket)" --prefix "@changes/$1/" --max-items 1 --query 'Contents[].Key' --output text
}

# Prints the other stacks that import an output of this one. CloudFormation does not delete it then.
importers() {
    local owner exports each found
    for owner in "$stack" $(ids_of "$NESTED"); do
        exports=$(aws cloudformation describe-stacks --stack-name "$owner" --query 'Stacks[].Outputs[].ExportName' --output text 2>"$work/error") || return
        for each in $exports; do
            found=$(aws cloudformation list-imports --export-name "$each" --query Imports --output text 2>"$work/error") ||
                grep -qE 'not imported by any stack|does not exist' "$work/error" || return
            tr '\t' '\n' <<<"$found" | grep . | grep -vxFf <(cut -f 1 "$work/resources") || true
        done
    done
}

# Prints nothing if the stack installs from a bucket of the operator.
bucket_of_quickstart() {
    local url bucket
    url=$(parameter_of BundleUrl) || return
    bucket=$(bucket_of "$name" "$account" "$region")
    if [[ $url == "s3://$bucket/"* ]]; then echo "$bucket"; fi
}

# GuardDuty's runtime monitoring adds an endpoint and a security group to a VPC. The endpoint keeps the subnets, and the group keeps the VPC.
removal_of_guardduty() { # VPC: prints the commands
    aws ec2 describe-vpc-endpoints --filters "Name=vpc-id,Values=$1" --output text \
        --query "VpcEndpoints[?contains(ServiceName, '.guardduty-data')].[VpcEndpointId]" |
        sed "s/^/  aws ec2 delete-vpc-endpoints --region $region --vpc-endpoint-ids /" || return
    aws ec2 describe-security-groups --filters "Name=vpc-id,Values=$1" --output text \
        --query "SecurityGroups[?starts_with(GroupName, 'GuardDutyManagedSecurityGroup')].[GroupId]" |
        sed "s/^/  aws ec2 delete-security-group --region $region --group-id /"
}

show_what_keeps_vpc() {
    local vpc commands
    grep -qE $'\tAWS::EC2::(Subnet|VPC)\tDELETE_FAILED\t' "$work/events" || return 0
    for vpc in $(ids_of AWS::EC2::VPC); do
        if ! commands=$(removal_of_guardduty "$vpc" 2>"$work/error"); then
            echo "cannot check whether an endpoint or a security group of GuardDuty keeps $vpc. $(cli_error)"
        elif [[ -n $commands ]]; then
            echo "GuardDuty has added resources to $vpc, which keep it. Delete them. The security group can go only some minutes after the endpoint:"
            echo "$commands"
        fi
    done
}

show_last_snapshot() { # GROUP
    local newest location
    location=s3://$(beside "$1" SnapshotBucket)/$1
    if ! newest=$(newest_snapshot "$1"); then
        echo "cannot list the snapshots in $location, for the reason above"
    elif [[ -z $newest ]]; then
        echo "there is no snapshot in $location"
    else
        echo "the last snapshot is $location/$newest.db.gz"
        case ${snapshot_before[$1]} in
            "$newest") echo "  No member has saved one since this command began to delete. Any later writes are lost, unless they were recorded as changes" ;;
            unknown) echo "  Check its time, which is UTC: this command cannot tell whether the members saved it at their end" ;;
            *) unset "snapshot_owed[$1]" ;;
        esac
        echo "  To restore the data in a new stack, run: scripts/deploy quickstart $name --restore-from $location"
        if [[ $1 == "$name" ]]; then echo "  For your own network, add that option to scripts/deploy stack instead"; fi
    fi
}

what_stays() { # GROUP
    local bucket key log
    bucket=$(beside "$1" SnapshotBucket) key=$(beside "$1" SnapshotKey) log=$(beside "$1" KeptLog)
    if [[ -n $bucket ]]; then echo "  - the bucket $bucket, \$$S3_GB_MONTH a month for each GB. $(how_to_delete_backups "$bucket")"; fi
    if [[ -n $key ]]; then echo "  - the KMS key $key, \$1 a month. $(how_to_delete_key "$key")"; fi
    if [[ -n $log ]]; then echo "  - the audit log, for cents, until its lines expire. To delete it, run: aws logs delete-log-group --log-group-name $log"; fi
    [[ -n $(beside "$1" NodeRole)$bucket$log ]] || return 0 # proxies keep no volume
    aws ec2 describe-volumes --filters "Name=tag:etcd-aws:cluster,Values=$1" Name=status,Values=available --query 'Volumes[].[VolumeId, Size]' --output text |
        LC_ALL=C awk -v price="$VOLUME_GIB_MONTH" '{
            printf "  - the volume %s, $%.2f a month. To delete it, run: aws ec2 delete-volume --volume-id %s\n", $1, $2 * price, $1 }
            END { if (NR) print "    A volume can have writes that the backup lacks. See \"From a volume that was left\" in docs/backup/restore.md" }' ||
        echo "  - each data volume that its node has not released. They cannot be listed, for the reason above"
}

what_stays_of_copy() {
    local bucket key
    bucket=$(beside "$name" CopyBucket) key=$(beside "$name" CopyKey)
    if [[ -n $bucket ]]; then echo "  - the bucket $bucket, \$$S3_GB_MONTH a month for each GB. See \"Remove the copy\" in docs/backup/backups.md"; fi
    if [[ -n $key ]]; then echo "  - the KMS key $key, \$1 a month. The copy cannot be read without it"; fi
}

show_remains() {
    local group stays
    for group in "${!snapshot_before[@]}"; do show_last_snapshot "$group"; done
    stays=$(for group in $(all_groups); do what_stays "$group"; done && what_stays_of_copy)
    if [[ -n $stays ]]; then printf '%s\n' "this stays, and costs money ($PRICES):" "$stays"; fi
}
