#!/usr/bin/env bash
# The bucket from which the nodes of a quickstart install. deploy creates it, and destroy deletes it with the stack.

readonly BUCKET_PREFIX=quickstart

# A stack's name may be too long for a bucket, and have capitals.
bucket_of() { echo "etcd-aws-$2-$3-$(sha256sum <<<"$1" | cut -c 1-8)"; } # STACK ACCOUNT REGION

# S3 deletes a bucket only eventually. Until then, it may refuse the name, or still answer for the old bucket.
create_bucket() { # BUCKET ACCOUNT REGION
    local attempt error
    for attempt in {1..30}; do
        error=$(try_to_create_bucket "$@" 2>&1) && return
        [[ $error == *OperationAborted* || $error == *NoSuchBucket* ]] || break
        if ((attempt == 1)); then echo "waiting for up to 10 minutes, because S3 still deletes an earlier bucket $1"; fi
        sleep 20
    done
    echo "$error" >&2
    return 1
}

# Anyone can guess the name and create such a bucket first, so the owner is checked.
try_to_create_bucket() { # BUCKET ACCOUNT REGION
    local location="--create-bucket-configuration=LocationConstraint=$3"
    if [[ $3 == us-east-1 ]]; then location=""; fi # S3 refuses the name of this region
    if ! aws s3api head-bucket --bucket "$1" --expected-bucket-owner "$2" &>/dev/null; then
        aws s3api create-bucket --bucket "$1" ${location:+"$location"} >/dev/null || return
    fi
    aws s3api put-public-access-block --bucket "$1" --expected-bucket-owner "$2" \
        --public-access-block-configuration BlockPublicAcls=true,IgnorePublicAcls=true,BlockPublicPolicy=true,RestrictPublicBuckets=true
}

# For the bucket of the snapshots. "aws s3 rb --force" does not delete versions.
how_to_delete_backups() { echo "To delete it with all backups, choose Empty for it in the S3 console, and run: aws s3 rb s3://$1"; } # BUCKET
how_to_delete_key() { echo "The backups need it. After the bucket, delete it with: aws kms schedule-key-deletion --key-id $1"; } # KEY

# Deletes only what deploy has uploaded. With other objects, the bucket stays.
delete_bucket() { # BUCKET
    if aws s3 rm --only-show-errors --recursive "s3://$1/$BUCKET_PREFIX/" && aws s3api delete-bucket --bucket "$1"; then
        echo "deleted the bucket $1"
    else
        echo "the bucket $1 stays, for the reason above"
    fi
}
