#!/usr/bin/env bash
# The part of deploy that chooses, checks and uploads what nodes install.
# shellcheck disable=SC2034,SC2154 # deploy sources this file, and its parts share variables

readonly LARGEST_TEMPLATE_BODY=51200

# Looks up the image only once; later updates keep it.
choose_image() {
    has_parameter ImageId || return 0
    if [[ -z $newest_image && -n $(value ImageId) ]]; then return; fi
    local system=${newest_image:-amazon-linux-2023} architecture name
    architecture=$(value Architecture)
    case $system in
        amazon-linux-2023) name=/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-${architecture/amd64/x86_64} ;;
        debian-*) name=/aws/service/debian/release/${system#debian-}/latest/$architecture ;;
    esac
    given[ImageId]=$(aws ssm get-parameter --name "$name" --query Parameter.Value --output text) ||
        fail 1 "cannot look up the newest image of $system: choose one yourself with --parameter ImageId=ami-…"
    echo "newest image of $system: ${given[ImageId]}"
}

# Downloads and verifies the etcd release for the upload to the bucket.
get_etcd() {
    has_parameter EtcdUrl && changes EtcdUrl EtcdSha256 Architecture || return 0
    local url sum source
    url=$(value EtcdUrl) sum=$(value EtcdSha256)
    if [[ -n ${given[EtcdUrl]+set} ]]; then sum=${given[EtcdSha256]:-}; fi # a new release has a new checksum
    if [[ -z $url ]]; then
        is_required EtcdUrl || return 0 # a proxy without etcdctl
        url=https://github.com/etcd-io/etcd/releases/download/v$ETCD_VERSION/etcd-v$ETCD_VERSION-linux-$(value Architecture).tar.gz
        if [[ -n $sum ]]; then source="$url, the default without EtcdUrl,"; fi
    fi
    if [[ -z $sum ]]; then
        download "${url%/*}/SHA256SUMS" "$work/sums"
        sum=$(awk -v name="${url##*/}" '$2 == name { print $1 }' "$work/sums")
    fi
    download "$url" "$work/etcd.tar.gz"
    check_sum "$work/etcd.tar.gz" "$sum" "${source:-$url}"
    given[EtcdUrl]=$url given[EtcdSha256]=$sum
}

# The architecture of a program in an archive, from its ELF header; nothing if it is not there. Fails if tar does.
built_for() { # ARCHIVE REGULAR-EXPRESSION
    local program=$work/program names name
    names=$(tar -tzf "$1") || return
    name=$(grep -x -m 1 "$2" <<<"$names") || return 0
    tar -xzOf "$1" "$name" >"$program" || return
    case $(od -An -tx1 -j18 -N2 "$program" | tr -d '[:space:]') in # GNU and BSD print different spaces
        3e00) echo amd64 ;;
        b700) echo arm64 ;;
        *) echo "another architecture" ;;
    esac
}

# Fails early: with mismatched architectures, each new node would fail, and the stack only much later.
check_architecture() {
    has_parameter Architecture || return 0
    [[ -n $bundle_file ]] || changes Architecture EtcdUrl EtcdSha256 ImageId InstanceType || return 0
    local wanted found instance image
    wanted=$(value Architecture) instance=$(value InstanceType)
    if [[ -e $work/etcd.tar.gz ]]; then
        found=$(built_for "$work/etcd.tar.gz" '.*/etcd') || fail 1 "cannot unpack ${given[EtcdUrl]}, for the reason above; nothing was changed"
        [[ $found == "$wanted" ]] || fail 1 "${given[EtcdUrl]} is for ${found:-no Linux}, and Architecture is $wanted: nothing was changed"
    fi
    if [[ -n $bundle_file ]]; then
        found=$(built_for "$bundle_file" etcd-aws/java/bin/java) || fail 1 "cannot unpack $bundle_file, for the reason above; nothing was changed"
        [[ ${found:-$wanted} == "$wanted" ]] || fail 1 "$bundle_file is for $found: make one with deploy bundle --architecture $wanted"
    fi
    if [[ -n $instance ]]; then
        found=$(aws ec2 describe-instance-types --instance-types "$instance" --output text \
            --query 'InstanceTypes[0].ProcessorInfo.SupportedArchitectures') || stop_after_failed_call "check the architecture of $instance"
        [[ $found == *"${wanted/amd64/x86_64}"* ]] || fail 1 "$instance is $found, and Architecture is $wanted: nothing was changed"
    fi
    if has_parameter ImageId && changes Architecture ImageId; then
        image=$(value ImageId)
        found=$(aws ec2 describe-images --image-ids "$image" --query 'Images[0].[Architecture, RootDeviceName]' --output text) ||
            stop_after_failed_call "check the architecture of $image"
        [[ $found == "${wanted/amd64/x86_64}"$'\t/dev/xvda' ]] ||
            fail 1 "$image is ${found/$'\t'/ with the root device }, and nodes need $wanted with /dev/xvda: choose another, such as with --newest-image"
    fi
}

# The object name includes the checksum, so that nodes of the old launch template still find the old file.
upload_archive() { # FILE NAME PARAMETER
    local sum place=$upload
    if [[ -z $place ]]; then place=$(value BundleUrl) place=${place%/*}; fi
    [[ $place == s3://* ]] || fail 2 "nodes install from your bucket: add --upload s3://BUCKET/PREFIX --bundle FILE"
    check_region "$place"
    sum=$(sha256sum "$1" | cut -d ' ' -f 1)
    aws s3 cp --only-show-errors "$1" "$place/$2-$sum.tar.gz" || stop_after_failed_call "upload to $place"
    given[${3}Url]=$place/$2-$sum.tar.gz
    given[${3}Sha256]=$sum
}

check_region() { # s3://BUCKET/…
    local bucket=${1#s3://} own host
    own=$(own_region)
    host=$(s3_endpoint "${bucket%%/*}") || stop_after_failed_call "check the region of the bucket ${bucket%%/*}"
    [[ $host == "s3.$own."* ]] || fail 1 "the bucket ${bucket%%/*} is at $host, and the stack in $own: a new node must not depend on another region"
}

upload_all() {
    if [[ -n $bundle_file ]]; then upload_archive "$bundle_file" etcd-aws Bundle; fi
    if [[ -e $work/etcd.tar.gz && (${given[EtcdUrl]} != s3://* || -n $copy_etcd) ]]; then upload_archive "$work/etcd.tar.gz" etcd Etcd; fi
    if [[ -n $upload ]]; then
        upload_templates "$upload" '*.yaml'
    elif (($(wc -c <"$template") > LARGEST_TEMPLATE_BODY)); then
        [[ $(value BundleUrl) == s3://* ]] || fail 2 "$template is too large for a request: add --upload s3://BUCKET/PREFIX"
        upload_templates "$(dirname "$(value BundleUrl)")" "${template##*/}"
    fi
}

# The path includes their checksum. A stack reads its nested templates again in each update, so those must never be overwritten.
upload_templates() { # s3://BUCKET/PREFIX PATTERN
    local sum place bucket url
    sum=$(cd "$(dirname "$template")" && find -L . -type f -name "$2" -exec sha256sum {} + | LC_ALL=C sort)
    place=${1#s3://}/templates/$(sha256sum <<<"$sum" | cut -c 1-16) bucket=${place%%/*}
    aws s3 cp --only-show-errors --recursive --exclude '*' --include "$2" "$(dirname "$template")" "s3://$place/" ||
        stop_after_failed_call "upload to $1"
    url=https://$bucket.$(s3_endpoint "$bucket")/${place#*/} || stop_after_failed_call "read the region of the bucket $bucket"
    if [[ -n $upload ]] && has_parameter TemplatesUrl; then given[TemplatesUrl]=$url; fi
    template_option=(--template-url "$url/$(basename "$template")")
}

# The bucket's region may differ from the stack's.
s3_endpoint() { # BUCKET
    local region
    region=$(aws s3api get-bucket-location --bucket "$1" --query LocationConstraint --output text) || return
    case $region in
        None) echo s3.us-east-1.amazonaws.com ;;
        EU) echo s3.eu-west-1.amazonaws.com ;;
        cn-*) echo "s3.$region.amazonaws.com.cn" ;;
        *) echo "s3.$region.amazonaws.com" ;;
    esac
}
