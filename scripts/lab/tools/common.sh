#!/usr/bin/env bash
# Functions for the developers' scripts. A script sources this file in the root of the repository, and defines usage.

show_help_if_asked() { # ARGUMENT...
    if [[ " $* " =~ \ (--help|-h)\  ]]; then
        usage
        exit
    fi
}

wrong_usage() {
    usage >&2
    exit 2
}

# Installs the tools for tests, and exports the variables that name them.
# shellcheck disable=SC2120 # the options are optional
export_tools() { # [OPTION OF scripts/lab/setup]...
    local tools variable
    tools=$(scripts/lab/tools/setup "$@") || return
    while IFS= read -r variable; do export "${variable?}"; done <<<"$tools"
}
