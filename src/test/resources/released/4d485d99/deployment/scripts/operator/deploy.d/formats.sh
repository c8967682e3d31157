#!/usr/bin/env bash
# The part of deploy for stacks of format 1, from the templates of commit eee2aa00. They have other defaults and other security
# groups. It sets the parameters that keep what such a stack has, and accepts the parameters of those templates.
# shellcheck disable=SC2034,SC2154 # deploy sources this file, and sets and reads the variables

choose_format() {
    has_parameter StackFormat || return 0
    local format=${existing[StackFormat]:-2}
    if [[ $type == CREATE ]]; then
        format=${given[StackFormat]:-2}
    elif [[ -n ${existing[OperatingSystem]:-} && -z ${existing[StackFormat]:-} ]]; then # today's templates refuse this combination
        format=1
        prepare_first_update
    fi
    [[ ${given[StackFormat]:-$format} == "$format" ]] ||
        fail 1 "stack $stack has format $format, and another StackFormat would replace its security groups: leave it out; nothing was changed"
    if [[ $format == 1 ]]; then
        keep_tls
    elif [[ -n ${given[TlsAuthoritySource]:-} ]]; then
        fail 1 "TlsAuthoritySource is only for stacks of format 1, and stack $stack has format 2: leave it out. A new stack for members of format 1 needs StackFormat=1; nothing was changed"
    fi
    if [[ $format == 1 || -n $(value OperatingSystem) ]]; then given[StackFormat]=$format; fi
    keep_operating_system
}

prepare_first_update() {
    local cause="stack $stack was created from the templates of commit eee2aa00"
    [[ -n $bundle_file || $(value BundleSha256) != "${existing[BundleSha256]}" ]] ||
        fail 1 "$cause, and new nodes cannot install its bundle. Run deploy bundle FILE, and add --upload s3://BUCKET/PREFIX --bundle FILE; nothing was changed"
    [[ -n $upload ]] || ! has_parameter TemplatesUrl ||
        fail 1 "$cause, and its nested templates are too old: add --upload s3://BUCKET/PREFIX; nothing was changed"
    echo "$cause: it keeps its security groups, its TLS settings, its operating system and its version of etcd"
    # Its etcd may be on the internet, or in another region.
    if [[ -z ${given[EtcdUrl]+set} ]]; then given[EtcdUrl]=$(value EtcdUrl) given[EtcdSha256]=$(value EtcdSha256); fi
    copy_etcd=yes
}

tls_with() { if [[ $1 == none ]]; then echo no; else echo yes; fi; } # AUTHORITY-SOURCE

keep_tls() {
    local source tls
    source=$(value TlsAuthoritySource)
    if has_parameter TlsClientSecretArn; then given[TlsClientSecretArn]=$(value TlsClientSecretArn); fi # a proxy; there is no default
    has_parameter Tls || return 0
    tls=$(tls_with "${existing[TlsAuthoritySource]:-$source}")
    [[ $(tls_with "$source") == "$tls" && ${given[Tls]:-$tls} == "$tls" ]] ||
        fail 1 "stack $stack has TlsAuthoritySource=${existing[TlsAuthoritySource]:-$source}, and a cluster cannot turn TLS on or off; nothing was changed"
    given[Tls]=$tls
}

keep_operating_system() {
    local before=${existing[OperatingSystem]:-}
    local system=${given[OperatingSystem]:-$before}
    if [[ -z ${given[ImageId]:-} && (-z $(value ImageId) || $system != "$before") ]]; then newest_image=${newest_image:-$system}; fi
}
