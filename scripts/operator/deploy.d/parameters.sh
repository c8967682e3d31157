#!/usr/bin/env bash
# The part of deploy that knows the parameters of the template, the stack and the command line.
# shellcheck disable=SC2034,SC2154 # deploy sources this file, and its parts share variables

declare -A given=() existing=()

definition_of() { # NAME: the lines of a parameter in the template
    awk -v name="$1:" '/^[^ ]/ { inside = ($1 == "Parameters:") } /^  [^ ]/ { here = (inside && $1 == name) } here' "$template"
}

has_parameter() { [[ -n $(definition_of "$1") ]]; }              # NAME
is_required() { [[ $(definition_of "$1") != *" Default: "* ]]; } # NAME

# The effective value of a parameter: from the command line, else the stack, else the template's default.
value() { # NAME
    if [[ -n ${given[$1]+set} ]]; then
        printf '%s\n' "${given[$1]}"
    elif [[ -n ${existing[$1]+set} ]]; then
        printf '%s\n' "${existing[$1]}"
    else
        definition_of "$1" | sed -n "s/^    Default: *//p" | tr -d "'\""
    fi
}

# For arithmetic. CloudFormation refuses a value that is no number.
number() { if [[ $(value "$1") =~ ^[0-9]+ ]]; then echo $((10#${BASH_REMATCH[0]})); else echo 0; fi; } # NAME

# They may be older than a parameter.
keeps_nested_templates() { has_parameter TemplatesUrl && [[ -z $upload ]]; }

read_existing() {
    local key text parameters
    parameters=$(aws cloudformation describe-stacks --stack-name "$stack" --output text \
        --query 'Stacks[0].Parameters[].[ParameterKey, ParameterValue]') || stop_after_failed_call "read the parameters of stack $stack"
    while IFS=$'\t' read -r key text; do
        if [[ -n $key ]]; then existing[$key]=$text; fi
    done <<<"$parameters"
}

changes() { # NAME...: whether this run sets one of these parameters
    local name
    [[ $type == UPDATE ]] || return 0
    for name in "$@"; do
        if [[ -n ${given[$name]+set} ]]; then return; fi
    done
    return 1
}

differs() { [[ $type == CREATE || $(value "$1") != "${existing[$1]:-}" ]]; } # NAME: whether the value is new to the stack

keep_cluster() {
    [[ $type == UPDATE ]] || return 0
    local token=${existing[ClusterToken]:-$stack} cause="and new nodes with another value could not join its cluster. Leave it out; nothing was changed"
    if [[ -n ${existing[Tls]:-} && ${given[Tls]-${existing[Tls]}} != "${existing[Tls]}" ]]; then fail 1 "refused: stack $stack has Tls=${existing[Tls]}, $cause"; fi
    if [[ -n ${given[ClusterToken]+set} && ${given[ClusterToken]:-$stack} != "$token" ]]; then fail 1 "refused: stack $stack has ClusterToken=$token, $cause"; fi
    if [[ -n ${given[RestoreFrom]:-} ]] && differs RestoreFrom; then
        fail 1 "refused: stack $stack exists, and only a new stack starts from a backup. Choose another name; nothing was changed"
    fi
}

parse_restore_from() {
    [[ ${given[RestoreAcceptDataLoss]:-} != yes || -n ${given[RestoreFrom]:-} ]] || fail 2 "--accept-data-loss requires --restore-from"
    [[ -n ${given[RestoreFrom]:-} ]] || return 0
    has_parameter RestoreFrom || fail 2 "$template cannot start from a backup: it has no parameter RestoreFrom"
    [[ ${given[RestoreFrom]} =~ ^s3://[a-z0-9.-]+(/[A-Za-z0-9_.=+-]+)*/?$ ]] ||
        fail 2 "--restore-from requires s3://BUCKET/GROUP, with letters, digits and _.=+- in the path, not ${given[RestoreFrom]}"
    given[RestoreFrom]=${given[RestoreFrom]%/}
}

# A new stack's alarms notify nobody only if the operator says so. An empty value may be a variable that was not set.
choose_alarm_address() {
    local address=${given[AlarmEmail]:-}
    has_parameter AlarmEmail || return 0
    if [[ $type == CREATE && -z $address$(value AlarmTopicArn) && $(value Alarms) != no ]]; then
        if [[ -z $yes ]]; then read -r -p "Which e-mail address should the alarms notify? [ADDRESS/none] " address || true; fi
        [[ $address =~ ^(none|[^@[:space:],]+@[^@[:space:],]+)$ ]] ||
            fail 2 "the alarms need an address, or a backup could fail for days. Add --parameter AlarmEmail=ADDRESS, or --parameter AlarmEmail=none; nothing was changed"
        given[AlarmEmail]=$address
    fi
    if ! grep -q '^  AlarmsNotifySomebody:' "$template"; then # such a template knows no none
        if [[ $(value AlarmEmail) == none ]]; then given[AlarmEmail]=""; fi
    elif [[ -z $(value AlarmEmail)$(value AlarmTopicArn) && $(value Alarms) != no ]]; then
        given[AlarmEmail]=none # an existing stack keeps its choice
    fi
}

alarm_address() { value AlarmEmail | sed 's/^none$//'; }

give() { # KEY=VALUE
    [[ $1 =~ ^[A-Za-z0-9]+= ]] || fail 2 "--parameter requires KEY=VALUE, with only letters and digits in KEY"
    given[${1%%=*}]=${1#*=}
}

json_string() { # TEXT
    local at character
    printf '"'
    for ((at = 0; at < ${#1}; at++)); do
        character=${1:at:1}
        case $character in
            [\\\"] | [[:cntrl:]]) printf '\\u%04x' "'$character" ;;
            *) printf %s "$character" ;;
        esac
    done
    printf '"'
}

parameter_options() { # keeps the other values of an existing stack
    local key
    for key in "${!given[@]}"; do
        # JSON, because the shorthand syntax splits values at commas.
        printf '%s\n' "{\"ParameterKey\":\"$key\",\"ParameterValue\":$(json_string "${given[$key]}")}"
    done
    for key in "${!existing[@]}"; do
        if [[ -z ${given[$key]+set} ]] && has_parameter "$key"; then
            printf '%s\n' "{\"ParameterKey\":\"$key\",\"UsePreviousValue\":true}"
        fi
    done
}
