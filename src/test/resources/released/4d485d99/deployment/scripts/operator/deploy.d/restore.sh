#!/usr/bin/env bash
# The part of deploy that checks the backup with which a new stack begins.
# shellcheck disable=SC2034,SC2154 # deploy sources this file, and its parts share variables

readonly GIB_BYTES=$((1 << 30))

# The first value of a field in the JSON of the last inspection, which has one field on each line.
fact_of_backup() { # NAME
    sed -n "/^ *\"$1\": /{ s/^[^:]*: \"\{0,1\}//; s/\"\{0,1\},\{0,1\}\$//; p; q; }" "$work/backup"
}

in_gib() { echo $((($1 + GIB_BYTES - 1) / GIB_BYTES)); } # BYTES, rounded up

# The program makes the checks of a restore. It gets the credentials from the AWS CLI, which knows more ways to log in.
run_inspection() ( # URL [OPTION]
    local name text
    while IFS='=' read -r name text; do
        if [[ $name == AWS_* ]]; then export "$name=$text"; fi
    done < <(aws configure export-credentials --format env-no-export 2>/dev/null || true)
    AWS_REGION=$(own_region) run_program snapshot inspect --from "$@"
)

inspect_backup() { # URL
    local option="" cause way_on=""
    if [[ $(value RestoreAcceptDataLoss) == yes ]]; then option=--accept-data-loss; fi
    # The text is for the operator, and the JSON for the checks.
    if run_inspection "$1" ${option:+"$option"} >"$work/inspection" 2>"$work/error"; then
        sed 's/^/  /' "$work/inspection" "$work/error"
        run_inspection "$1" ${option:+"$option"} --output json >"$work/backup" 2>"$work/error" && return
    else
        run_inspection "$1" ${option:+"$option"} --output json >"$work/backup" 2>/dev/null || true
    fi
    if grep -q '^ *"command": "etcd-aws snapshot export ' "$work/backup"; then
        cause=$(fact_of_backup cause)
        if [[ -z $option ]] && run_inspection "$1" --accept-data-loss --output json >"$work/backup" 2>/dev/null; then
            printf '%b\n' "${cause//\\\"/\"}" >"$work/error"
            way_on=$'\n'"To go on, add --accept-data-loss to this command, which loses everything after $(fact_of_backup at), revision $(fact_of_backup revision)"
        else
            way_on=$'\n'"To begin with the export above, upload its file to a private bucket, and use --restore-from s3://BUCKET/etcd.db"
        fi
    fi
    sed 's|^\(  *\)etcd-aws |\1scripts/etcd-aws |; s| (exit code [0-9]*)||' "$work/error" >&2
    fail 1 "cannot begin with $1, for the reason above; nothing was changed$way_on"
}

# etcd may not read the data of a later minor version.
check_etcd_for_backup() {
    local saved names
    saved=$(fact_of_backup etcdVersion)
    names="$(tar -tzf "$work/etcd.tar.gz") $(value EtcdUrl)"
    if [[ ! "$saved $names" =~ ^3\.([0-9]+).*etcd-v3\.([0-9]+) ]]; then
        echo "cannot check etcd's version, because the backup or $(value EtcdUrl) does not name it. The new etcd must not be older"
    elif ((BASH_REMATCH[2] < BASH_REMATCH[1])); then
        lacks "etcd 3.${BASH_REMATCH[1]} or newer, as in the backup; the stack would have 3.${BASH_REMATCH[2]}. Add --parameter EtcdUrl=https://github.com/etcd-io/etcd/releases/download/v$saved/etcd-v$saved-linux-$(value Architecture).tar.gz"
    fi
}

require_gib() { # PARAMETER BYTES PURPOSE
    local needed
    needed=$(in_gib "$2")
    (($(number "$1") >= needed)) || lacks "a $1 of $needed GiB $3; it is $(number "$1"). Add --parameter $1=$needed"
}

# The data may grow by all changes, and should leave a fifth of the quota free. The quota of the old cluster is always enough.
check_room_for_backup() {
    local size quota old largest
    size=$(($(fact_of_backup size) + $(fact_of_backup changedBytes))) old=$(fact_of_backup quota)
    largest=$(definition_of DatabaseQuota | sed -n 's/^ *MaxValue: //p')
    quota=$((size * 5 / 4))
    if ((${old:-0} > 0 && old < quota)); then quota=$old; fi
    if ((quota > largest * GIB_BYTES)); then
        echo "the database may fill the largest quota of $largest GiB. Unless compaction shrinks it, the cluster will soon refuse writes"
        quota=$((largest * GIB_BYTES))
    fi
    require_gib DatabaseQuota "$quota" "for the backup's database"
    # The file system keeps about a tenth of the volume.
    require_gib DataVolumeSize $(($(fact_of_backup diskBytes) * 10 / 9)) "for the restore"
    require_gib SystemVolumeSize $((2 * $(fact_of_backup size) + 4 * GIB_BYTES)) "for restore drills"
}

# A single file has no description, so only its size is known.
check_file_of_backup() { # URL
    local path=${1#s3://} size
    size=$(aws s3api list-objects-v2 --bucket "${path%%/*}" --prefix "${path#*/}" --query 'Contents[].Size' --output text | tr '\t' '\n' | sort -n | tail -n 1) ||
        stop_after_failed_call "read the size of $1"
    [[ $size =~ ^[0-9]+$ ]] || fail 1 "cannot read the size of $1; nothing was changed"
    echo "cannot check the time and etcd's version of a single file. It has $size bytes, and needs more room if it is compressed"
    printf '"%s": %s\n' size "$size" changedBytes 0 diskBytes $((2 * size + GIB_BYTES / 4)) >"$work/backup"
}

check_restore() {
    local source
    source=$(value RestoreFrom)
    [[ -n $source ]] || return 0
    has_parameter RestoreFrom || fail 2 "$template has no parameter RestoreFrom"
    if [[ $type == UPDATE ]]; then
        if changes RestoreFrom; then echo "stack $stack has begun with $source, and does not use it again"; fi
        return
    fi
    [[ $source == s3://?* ]] || fail 2 "--restore-from requires s3://BUCKET/GROUP, not $source"
    [[ $(value Snapshots) == yes ]] || fail 2 "--restore-from requires Snapshots=yes, because the stack's bucket records that the backup was used"
    echo "the cluster begins with the backup $source:"
    inspect_backup "$source"
    if [[ -n $(fact_of_backup size) ]]; then check_etcd_for_backup; else check_file_of_backup "$source"; fi
    check_room_for_backup
    stop_if_lacking
}

show_what_clients_need() {
    [[ $type == CREATE && -n $(value RestoreFrom) ]] || return 0
    echo
    echo "The cluster serves the data of $(value RestoreFrom), with its users and roles. Clients of the old cluster need:"
    if [[ $(value Tls) != no ]]; then echo "  - new certificates, from this stack's secret for clients: it has a new certificate authority"; fi
    echo "  - the new addresses, and this stack's security group for clients"
    echo "  - to read all keys again if they watch: etcd tells them that their revision was compacted"
    echo "If the old cluster may still run, keep all clients away from it. See docs/backup/restore.md#a-new-stack-from-a-backup"
}
