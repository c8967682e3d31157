#!/usr/bin/env bash
# The part of deploy that leads from nothing to a running cluster.
# shellcheck disable=SC2034,SC2154 # deploy sources this file, and its parts share variables

java_archive="" skip_permission_check="" bucket=""

parse_quickstart() {
    [[ ${1:-} =~ ^[A-Za-z][A-Za-z0-9-]{0,127}$ ]] || fail 2 "quickstart requires a name of letters, digits and dashes that starts with a letter; see --help"
    local options=("$1" "$root/cloudformation/quickstart.yaml")
    shift
    while (($#)); do
        case $1 in
            --java)
                [[ -n ${2:-} ]] || fail 2 "--java requires a value"
                java_archive=$2
                shift
                ;;
            --skip-permission-check) skip_permission_check=yes ;;
            --upload | --bundle) fail 2 "quickstart makes the bundle and its bucket itself. To use your own, run deploy stack" ;;
            *) options+=("$1") ;;
        esac
        shift
    done
    parse_stack "${options[@]}"
}

# The change set would only list the three nested stacks, and requires the bucket first.
confirm_creation() {
    echo "CREATE stack $stack in account $account, region $region. You pay for it until you run scripts/destroy $stack:"
    if (($(nat_gateways) == 1)); then
        echo "  - a VPC with one NAT gateway. To replace members after the loss of any zone, add --parameter NatGateways=3"
    else
        echo "  - a VPC with a NAT gateway in each zone"
    fi
    echo "  - $(value ClusterSize) etcd members on $(instance_type), with their roles, secrets, logs and alarms"
    if has_client; then echo "  - one client instance"; fi
    echo "  - the private bucket $bucket, from which the nodes install"
    confirm || fail 1 "nothing was changed"
    confirmed=yes
}

# A stack that is still being created, or whose status is unknown, needs its bucket.
delete_unused_bucket() { if read_status && is_empty; then delete_bucket "$bucket" >&2; fi; }

show_how_to_connect() {
    local members proxies instance pki=/etc/etcd-aws/pki tls=""
    members=$(output_of PeersGroupName) || fail_without_outputs
    proxies=$(output_of ProxyGroupName) || fail_without_outputs
    read -r instance _ <<<"$(instances_in_service "${proxies:-$members}")" # without an instance, the advice names the group
    if [[ $(value StackFormat) != 1 ]]; then tls=" --endpoints https://127.0.0.1:2379 --cacert $pki/ca.pem --cert $pki/client.pem --key $pki/client.pem"; fi
    echo
    if [[ $(value Alarms) == yes && -z $(alarm_address)$(value AlarmTopicArn) ]]; then
        echo "The alarms notify nobody yet. To change that, run: scripts/deploy stack $stack cloudformation/quickstart.yaml --parameter AlarmEmail=ADDRESS"
    fi
    if [[ $(value AdminAccess) == session-manager && -n $instance ]]; then
        echo "To see the cluster from this machine, run: AWS_REGION=$region scripts/etcd-aws --group $members status"
        echo "Connect with the first command, and write a key there with the second:"
        echo "  aws ssm start-session --region $region --target $instance"
    else
        echo "Log in to an instance of the group $members, and write a key there:"
    fi
    echo "  sudo /usr/local/bin/etcdctl$tls put greeting hello"
}

quickstart() {
    echo "== checking this machine and your account"
    check_prerequisites "$(value AdminAccess)" "$skip_permission_check"
    choose_type
    [[ $type == CREATE || -n ${existing[TemplatesUrl]:-} ]] ||
        fail 1 "stack $stack exists, and is not a quickstart. Choose another name, or update it with deploy stack; nothing was changed"
    bucket=$(bucket_of "$stack" "$account" "$region")
    upload=s3://$bucket/$BUCKET_PREFIX bundle_file=$work/bundle.tar.gz

    echo "== making the bundle"
    bundle "$bundle_file" --architecture "$(value Architecture)" ${java_archive:+--java "$java_archive"} >/dev/null
    echo "== checking the account's limits, and choosing the zones, the image and etcd"
    prepare_stack
    if [[ $type == CREATE ]]; then confirm_creation; fi

    echo "== uploading to the bucket $bucket"
    create_bucket "$bucket" "$account" "$region" || fail 1 "cannot create the bucket $bucket, for the reason above. Run this command again. To use another bucket, run deploy bundle and deploy stack"
    trap '(($? == 0)) || delete_unused_bucket; rm -rf "$work"' EXIT
    apply_stack
    show_how_to_connect
}
