#!/usr/bin/env bash
# The part of deploy and destroy that decides what a failed call of the AWS CLI means. It must also work in bash 3.2, which macOS has.
# shellcheck disable=SC2154 # they source this file, and their parts share variables

# The AWS CLI waits out throttling, server errors and network faults. Its growing pauses add up to about half a minute.
export AWS_RETRY_MODE=${AWS_RETRY_MODE:-standard} AWS_MAX_ATTEMPTS=${AWS_MAX_ATTEMPTS:-8}

# These two functions read the failed call's messages from $work/error.
cli_error() { awk 'NF { last = $0 } !first && tolower($0) ~ /error/ { first = $0 } END { print "The AWS CLI says: " (first ? first : last) }' "$work/error"; }

# Whether this operator can never make the call. Only then may a warning replace a check.
can_never_check() {
    case $(<"$work/error") in
        *AccessDenied* | *UnauthorizedOperation*) ;; # the role may not
        *[Ii]"nvalid choice"*) ;; # the AWS CLI is too old
        *UnrecognizedClient* | *OptInRequired* | *SubscriptionRequired* | *NoSuchResource*) ;; # the account lacks the service or the quota
        *"(InvalidInput)"* | *NoSuchEntity*) ;; # IAM cannot simulate this kind of caller
        *) return 1 ;;
    esac
}

stop_after_failed_call() { fail 1 "cannot $1, for the reason above; nothing was changed. When that is resolved, run this command again"; } # ACTION
