#!/usr/bin/env bash
# The part of deploy that checks the settings of etcd-aws and etcd. With a wrong one, a new node would fail, and the update only later.
# shellcheck disable=SC2034,SC2154 # deploy sources this file, and its parts share variables

check_protection() {
    [[ $(value DeletionProtection) == yes ]] || return 0
    [[ $type == UPDATE ]] ||
        fail 1 "refused: with DeletionProtection=yes, a failed creation could not be rolled back. Create the stack without it, and then run this command again; nothing was changed"
}

check_settings() {
    has_parameter Settings || return 0
    local settings name archive=$work/etcd.tar.gz
    settings=$(value Settings)
    [[ -n $settings${existing[Settings]:-} ]] || return 0
    # Another etcd or etcd-aws may not have a setting that the stack keeps.
    [[ -n $bundle_file || -e $archive ]] || changes Settings || return 0
    [[ -z $(printf %s "$settings" | LC_ALL=C tr -d ' -~' | od -An) ]] || fail 2 "Settings must be one line of ASCII text; nothing was changed"
    if [[ ! -e $archive ]]; then
        archive=$work/present-etcd.tar.gz
        download "$(value EtcdUrl)" "$archive"
    fi
    { name=$(tar -tzf "$archive" | grep -x '.*/etcd') && tar -xzOf "$archive" "$name" >"$work/program"; } ||
        fail 1 "there is no etcd in $(value EtcdUrl); nothing was changed"
    if ! run_program setup for-deploy --settings="$settings" --earlier="${existing[Settings]:-}" --etcd-program "$work/program" 2>"$work/error"; then
        sed 's/^etcd-aws: //; s/ (see etcd-aws setup for-deploy --help)//' "$work/error" >&2
        fail 2 "refused the parameter Settings, for the reason above; nothing was changed"
    fi
}
