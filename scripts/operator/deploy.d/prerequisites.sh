#!/usr/bin/env bash
# The part of deploy and destroy that names everything that is missing, before anything is changed. It must also work in bash 3.2, which macOS has.
# shellcheck disable=SC2034,SC2154 # deploy sources this file, and its parts share variables

readonly FOR_PACKAGES="to make the packages; a release has them already"
lacking="" region="" account="" caller=""

lacks() { lacking="$lacking"$'\n'"  - $1"; } # TEXT
has_program() { command -v "$1" >/dev/null; }
is_gnu() { [[ $("$1" --version 2>/dev/null) == *GNU* ]]; }
has_jdk() { [[ $("${JAVA_HOME:+$JAVA_HOME/bin/}java" --list-modules 2>/dev/null) =~ jdk\.compiler@([0-9]+) && ${BASH_REMATCH[1]} -ge 25 ]]; }
has_bash_4() { ((${BASH_VERSION%%.*} >= 4)); }
# A release has the packages, but not the sources to make them.
is_release() { [[ ! -e $root/scripts/package ]]; }

check_bash() { has_bash_4 || lacks "bash 4 or newer; this is $BASH_VERSION (macOS: brew install bash)"; }
check_gnu_tar() { is_gnu tar || lacks "GNU tar as tar on the PATH (macOS: brew install gnu-tar, and add its gnubin directory)"; }
check_gnu_for_packages() { { is_gnu date && is_gnu find && is_gnu sed; } || lacks "GNU coreutils, find and sed, $FOR_PACKAGES"; }

check_programs() { # ADMIN-ACCESS
    local program
    check_gnu_tar
    for program in curl gzip sha256sum; do has_program "$program" || lacks "the program $program"; done
    has_program aws || lacks "the AWS CLI: https://aws.amazon.com/cli/. Region, credentials and permissions are checked when it is there"
    [[ $1 != session-manager ]] || has_program session-manager-plugin ||
        lacks "the Session Manager plugin, to connect: https://docs.aws.amazon.com/systems-manager/latest/userguide/session-manager-working-with-install-plugin.html"
}

check_packages() {
    if is_release; then
        { compgen -G "$root/packages/*.deb" && compgen -G "$root/packages/*.rpm"; } >/dev/null || lacks "the packages in $root/packages: unpack the release again"
        return
    fi
    [[ -r $root/target/etcd-aws.jar ]] || lacks "target/etcd-aws.jar: run mvn package"
    [[ -d $root/target/packaging ]] || lacks "target/packaging: run mvn package"
    has_jdk || lacks "JDK 25 or newer, $FOR_PACKAGES"
    check_gnu_for_packages
}

check_account() {
    local identity
    has_program aws || return 0
    region=$(own_region)
    [[ -n $region ]] || lacks "a region: set AWS_REGION, or run aws configure"
    export AWS_DEFAULT_REGION=${region:-us-east-1}
    if identity=$(aws sts get-caller-identity --query '[Account, Arn]' --output text 2>"$work/error"); then
        read -r account caller <<<"$identity"
    else
        lacks "credentials that AWS accepts: run aws configure or aws sso login. $(cli_error)"
    fi
}

# Prints the required actions that IAM denies, unless that depends on values that only the real request has. After each comes whether
# the organization allows it.
denied_actions() {
    local principal=$caller role=${caller#*:assumed-role/}
    if [[ $role != "$caller" ]]; then principal=$(aws iam get-role --role-name "${role%%/*}" --query Role.Arn --output text) || return; fi
    # shellcheck disable=SC2046 # one word for each action
    aws iam simulate-principal-policy --policy-source-arn "$principal" --output text \
        --action-names $(sed -n '/NotRequiredToDeploy/q; s/^ *"\([a-z0-9]*:[A-Za-z]*\)",*$/\1/p' "$root/cloudformation/deployer-policy.json") \
        --context-entries "ContextKeyName=aws:RequestedRegion,ContextKeyValues=$region,ContextKeyType=string" \
        --query "EvaluationResults[?EvalDecision!='allowed' && !MissingContextValues].[EvalActionName, OrganizationsDecisionDetail.AllowedByOrganizations]"
}

check_permissions() {
    local denied doubtful
    [[ -n $region && -n $caller && $caller != *:root ]] || return 0
    if ! denied=$(denied_actions 2>"$work/error"); then
        if can_never_check; then
            echo "cannot check your permissions; you need those in cloudformation/deployer-policy.json. $(cli_error)"
        else
            lacks "an answer from AWS, to check your permissions. $(cli_error)"$'\n'"    Run this command again, or add --skip-permission-check"
        fi
        return
    fi
    # The conditions of service control policies may need values that only the real request has, such as its tags or resources.
    doubtful=$(awk '$2 == "False" { if (++count <= 5) printf " %s", $1 } END { if (count > 5) printf " and %d more", count - 5 }' <<<"$denied")
    denied=$(awk '$2 != "False" { print $1 }' <<<"$denied")
    if [[ -n $doubtful ]]; then
        echo "warning: IAM's simulator says that your organization's service control policies deny$doubtful in $region. The real requests may still be allowed, because of their tags or resources; continuing"
    fi
    if [[ $denied == *:* ]]; then
        lacks "permissions of $caller: $(xargs <<<"$denied"). See cloudformation/deployer-policy.json. If you have them only for certain resources, add --skip-permission-check"
    fi
}

stop_if_lacking() { [[ -z $lacking ]] || fail 1 "nothing was changed, because this is missing:$lacking"; }

check_prerequisites() { # ADMIN-ACCESS [SKIP-PERMISSIONS]
    check_bash
    check_programs "$1"
    check_packages
    check_account
    [[ -n ${2:-} ]] || check_permissions
    stop_if_lacking
}
