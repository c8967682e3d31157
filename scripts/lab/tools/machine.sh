#!/usr/bin/env bash
# What the demo and setup need from this machine. It must also work with bash 3.2 and the other programs of macOS.

LAB_HOME=${LAB_HOME:-${XDG_CACHE_HOME:-~/.cache}/etcd-aws-lab}
# Without a locale, or with one that is not installed, Java opens only paths in ASCII.
case $(locale charmap 2>&1) in ANSI* | *:*) unset "${!LC_@}" && export LANG=C.UTF-8 ;; esac
readonly DEBIAN_KEYS=/usr/share/keyrings/debian-archive-keyring.gpg

has() { command -v "$1" >/dev/null; } # PROGRAM
may_have_debian_mirror() { has apt-get && [[ -e $DEBIAN_KEYS ]]; }

# Prints a line if the program does not run, or if it is too old.
require_version() { # WHAT MAJOR MINOR COMMAND...
    local said pattern='(version "|javac |Maven |OpenSSL |etcd Version: |^v)([0-9]+)\.?([0-9]*)'
    if ! said=$("${@:4}" 2>&1); then
        if has "$4"; then echo "needs $1, but $4 fails: ${said//$'\n'/ }"; else echo "missing: $1"; fi
    elif [[ $said =~ $pattern ]] && ((BASH_REMATCH[2] * 100 + ${BASH_REMATCH[3]:-0} < $2 * 100 + $3)); then
        echo "missing: $1. This machine has ${BASH_REMATCH[2]}.${BASH_REMATCH[3]:-0}"
    fi
}

require_programs() { # PROGRAM...
    local program
    for program; do has "$program" || echo "missing: the program $program"; done
}

require_writable() { # DIRECTORY ADVICE
    local path=$1
    while [[ ! -e $path ]]; do path=$(dirname "$path"); done
    [[ -d $path && -w $path ]] || echo "missing: permission to write $1. $2"
}

require_cache() { require_writable "$LAB_HOME" "Set LAB_HOME to another directory"; }

require_jdk_program() { # WHAT PROGRAM
    local sources="apt: openjdk-25-jdk-headless, dnf: java-25-openjdk-devel, brew: openjdk, Debian 12 and others: https://adoptium.net"
    require_version "$1 25 or newer${JAVA_HOME:+ in JAVA_HOME} ($sources)" 25 0 "${JAVA_HOME:+$JAVA_HOME/bin/}$2" -version
}

require_java() { require_jdk_program Java java; }

require_build_tools() {
    require_jdk_program JDK javac | grep . || require_java
    require_version "Maven 3.10 or newer" 3 10 mvn -B --version
    require_writable "$PWD/target" "Use a clone of your own"
}

# Prints the first Python that is new enough.
find_python() {
    local python
    for python in python3 python3.15; do
        if "$python" -c 'import ensurepip, sys; sys.exit(sys.version_info < (3, 15))' 2>/dev/null; then command -v "$python" && return; fi
    done
    return 1
}

# Whether the directory has an etcd that is new enough, with its tools. Before 3.6, etcdctl can do the work of etcdutl.
has_etcd() { # DIRECTORY
    [[ -z $(require_version etcd 3 4 "$1/etcd" --version) ]] && "$1/etcdctl" version &>/dev/null &&
        { [[ -n $(require_version etcd 3 6 "$1/etcd" --version) ]] || "$1/etcdutl" version &>/dev/null; }
}

etcd_of_new_stacks() { sed -n 's/^readonly ETCD_VERSION=/v/p' scripts/deploy; }

# Prints a directory with bin/etcd and its tools, in the release that new stacks get. Downloads etcd's own archive if they are missing.
released_etcd() (
    version=$(etcd_of_new_stacks) architecture=$(uname -m) system=linux format=tar.gz unpack="tar -xzf" sum=sha256sum
    directory=$LAB_HOME/etcd-$version url=${ETCD_RELEASES_URL:-https://github.com/etcd-io/etcd/releases/download}/$version
    if has_etcd "$directory/bin" 2>/dev/null; then echo "$directory" && exit; fi
    if [[ $(uname -s) == Darwin ]]; then system=darwin format=zip unpack="unzip -q" sum="shasum -a 256"; fi
    architecture=${architecture/x86_64/amd64}
    name=etcd-$version-$system-${architecture/aarch64/arm64}
    fail() { echo "cannot put etcd into $LAB_HOME: $1. For another directory, set LAB_HOME. For a mirror, set ETCD_RELEASES_URL" >&2 && exit 1; }

    mkdir -p "$directory/bin" && cd "$directory" && download=$(mktemp -d "$PWD/download.XXXXXX") && cd "$download" || exit
    trap 'rm -rf "$download"' EXIT
    echo "downloading $url/$name.$format" >&2
    for file in SHA256SUMS "$name.$format"; do
        curl -fsSL --connect-timeout 5 --speed-limit 1000 --speed-time 20 -o "$file" "$url/$file" || fail "the download of $url/$file has failed"
    done
    grep -qxF "$($sum "$name.$format" || echo none)" SHA256SUMS || fail "$name.$format does not have the sum that $url/SHA256SUMS states"
    { $unpack "$name.$format" && mv "$name" bin && bin/etcd --version >/dev/null; } || fail "cannot unpack or run the etcd of $name.$format"
    mv -f bin/etcd* ../bin && echo "$directory"
)
