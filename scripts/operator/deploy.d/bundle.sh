#!/usr/bin/env bash
# The part of deploy that packs the bundle.
# shellcheck disable=SC2034,SC2154 # deploy sources this file, and its parts share variables

declare -rA JAVA_SHA256=([amd64]=$JAVA_SHA256_AMD64 [arm64]=$JAVA_SHA256_ARM64)

bundle() { # FILE [OPTION VALUE]...
    local file=$1 jar="" packages="" java="" architecture=amd64
    shift
    while (($#)); do
        [[ -n ${2:-} ]] || fail 2 "$1 requires a value"
        case $1 in
            --jar) jar=$2 ;;
            --packages) packages=$2 ;;
            --java) java=$2 ;;
            --architecture) architecture=$2 ;;
            *) fail 2 "unknown argument: $1; see --help" ;;
        esac
        shift 2
    done
    [[ -n ${JAVA_SHA256[$architecture]:-} ]] || fail 2 "--architecture must be amd64 or arm64, not $architecture"
    [[ -z $jar || -z $packages ]] || fail 2 "--packages already contain a jar: leave out --jar or --packages"
    if [[ -z $jar$packages ]] && is_release; then packages=$root/packages; fi
    check_gnu_tar
    [[ -n $packages ]] || check_gnu_for_packages
    stop_if_lacking
    mkdir "$work/etcd-aws"
    if [[ -n $packages ]]; then
        cp "$packages"/etcd-aws_*_all.deb "$packages"/etcd-aws-*.noarch.rpm "$work/etcd-aws/"
    else
        "$root/scripts/package" "${jar:-$root/target/etcd-aws.jar}" "$work/etcd-aws"
    fi
    if [[ $java != none ]]; then add_java "$architecture" "$java"; fi
    cp "$root"/{LICENSE,NOTICE} "$work/etcd-aws/"
    chmod -R u=rwX,go=rX "$work/etcd-aws"
    tar -C "$work" --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner -cf - etcd-aws | gzip -n >"$file"
    sha256sum "$file"
}

add_java() { # ARCHITECTURE [ARCHIVE]
    local source=$2 name=${1/amd64/x64} major=${JAVA_VERSION%%.*}
    if [[ -z $source ]]; then
        source=https://github.com/adoptium/temurin$major-binaries/releases/download/jdk-${JAVA_VERSION/+/%2B}
        source+=/OpenJDK${major}U-jre_${name/arm64/aarch64}_linux_hotspot_${JAVA_VERSION/+/_}.tar.gz
    fi
    download "$source" "$work/java.tar.gz"
    if [[ -z $2 ]]; then check_sum "$work/java.tar.gz" "${JAVA_SHA256[$1]}" "$source"; fi
    mkdir "$work/etcd-aws/java"
    tar -xzf "$work/java.tar.gz" -C "$work/etcd-aws/java" --strip-components=1
    [[ -x $work/etcd-aws/java/bin/java ]] || fail 1 "there is no bin/java in $source"
    # Unpacking the bundle replaces a node's Java before the package can check it.
    if [[ $(cat "$work/etcd-aws/java/release" 2>/dev/null) =~ JAVA_VERSION=\"(1\.)?([0-9]+) ]] && ((BASH_REMATCH[2] < 25)); then
        fail 1 "Java ${BASH_REMATCH[2]} in $source is too old. Give Java 25 or newer, or leave out --java"
    fi
}
