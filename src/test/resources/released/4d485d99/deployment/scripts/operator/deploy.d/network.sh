#!/usr/bin/env bash
# The part of deploy that chooses the zones of a new network, and keeps an existing network as it is.
# shellcheck disable=SC2034,SC2154 # deploy sources this file, and its parts share variables

words() { tr -s '\t ' '\n' | LC_ALL=C sort; }

nat_gateways() { if [[ $(value NatGateways) == 3 ]]; then echo 3; else echo 1; fi; }

usable_zones() { # [INSTANCE-TYPE]
    aws ec2 describe-availability-zones --filters Name=zone-type,Values=availability-zone Name=state,Values=available \
        --query 'AvailabilityZones[].ZoneName' --output text | words >"$work/zones" || return
    if [[ -z $1 ]]; then
        cat "$work/zones"
    else
        aws ec2 describe-instance-type-offerings --location-type availability-zone --filters "Name=instance-type,Values=$1" \
            --query 'InstanceTypeOfferings[].Location' --output text | words | LC_ALL=C comm -12 "$work/zones" -
    fi
}

# Without a choice, the template uses Fn::GetAZs, which knows only the zones that have a default subnet.
choose_zones() {
    [[ -z ${given[AvailabilityZones]+set} ]] || return 0
    if keeps_nested_templates; then return; fi
    local instance zones
    instance=$(instance_type)
    zones=$(usable_zones "$instance") || fail 1 "cannot look up the availability zones: name three with --parameter AvailabilityZones=A,B,C"
    zones=$(head -n 3 <<<"$zones" | paste -sd, -)
    [[ $zones == *,*,* ]] ||
        fail 1 "the network requires three availability zones${instance:+ that offer $instance}, and this region has ${zones:-none}. Choose another region${instance:+ or InstanceType}, or use etcd-peers.yaml with your own subnets; nothing was changed"
    given[AvailabilityZones]=$zones
    echo "availability zones: $zones"
}

# The change set of the quickstart would not show this, because the subnets are in a nested stack.
keep_network() {
    local key
    for key in VpcCidr AvailabilityZones; do
        [[ ${given[$key]-${existing[$key]:-}} == "${existing[$key]:-}" ]] ||
            fail 1 "refused: stack $stack has $key=${existing[$key]:-}, and another value would replace its subnets. Leave it out; nothing was changed"
    done
}

choose_network() {
    has_parameter AvailabilityZones || return 0
    if [[ $type == CREATE ]]; then choose_zones; else keep_network; fi
}
