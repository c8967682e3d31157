#!/usr/bin/env bash
# The part of setup that upgrades a node which scripts/install of the first release has set up, and keeps its paths working.
# shellcheck disable=SC2154 # setup sources this file, and sets the variables

readonly INSTALL_OPTIONS=/etc/etcd-aws/install.options REPLACED=/etc/etcd-aws/replaced
# The first release copied these units to /etc/systemd/system, where they hide those of the package.
readonly COPIED_UNITS=(etcd-aws.service etcd-aws-once.service etcd-aws-metrics.{service,timer} etcd-gateway.service etcd-gateway-restart.{path,service})

# Prints the options of the last run, which may have been one of the first release. Its jar does not work with today's units.
last_options() {
    if [[ ! $INSTALL_OPTIONS -nt $CONFIGURATION/setup.options ]]; then
        cat "$CONFIGURATION/setup.options" 2>/dev/null
        return
    fi
    if grep -qx -e --jar "$INSTALL_OPTIONS"; then say "using the jar of the package, not the one that --jar names in $INSTALL_OPTIONS"; fi
    sed -E '/^--jar(-sha256)?$/{N;d}' "$INSTALL_OPTIONS"
}

# Runs after etcd's units are replaced: the old ones do not let etcd-place start Java.
keep_old_forms() {
    local unit
    if systemctl -q is-enabled etcd-aws-once.service; then
        if [[ $role == once ]]; then enabled+=(etcd-aws-once.service); else systemctl -q disable --now etcd-aws-once.service; fi
    fi
    if [[ -f $INSTALL_OPTIONS && ! -L $INSTALL_OPTIONS ]]; then
        say "upgrading a node that scripts/install has set up; its options and units are kept in $REPLACED"
        mkdir -p "$REPLACED"
        cp -p "$INSTALL_OPTIONS" "$REPLACED/"
        for unit in "${COPIED_UNITS[@]}"; do
            [[ -f $UNITS/$unit ]] || continue
            systemctl -q disable "$unit"
            mv "$UNITS/$unit" "$REPLACED/"
            changed+=("$UNITS/$unit")
        done
    fi
    ln -sfT setup.options "$INSTALL_OPTIONS"
    ln -sfT compatibility/etcd-place "$PROGRAM/etcd-place"
    [[ -e /usr/local/bin/etcd-aws ]] || ln -sfT "$PROGRAM/etcd-aws" /usr/local/bin/etcd-aws
}
