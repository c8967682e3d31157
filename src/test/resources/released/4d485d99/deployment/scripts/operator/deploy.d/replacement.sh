#!/usr/bin/env bash
# The part of deploy that says which release an update installs, and whether it replaces the nodes. The change set of a quickstart shows neither.
# shellcheck disable=SC2034,SC2154 # deploy sources this file, and its parts share variables

# The launch templates depend on these.
readonly REPLACING_PARAMETERS=(
    AdminAccess Alarms Architecture AutomaticRecovery BundleUrl ClientSecurityGroupId ClusterToken DataVolumeIops DataVolumeSize
    DataVolumesOnTermination DatabaseQuota DnsName EtcdUrl ImageId InstanceType KeyName LoadBalancer MetadataUsers
    MonitoringSecurityGroupId PeersGroupName RestoreAcceptDataLoss RestoreFrom Settings Snapshots SshSecurityGroupId StackFormat
    SystemVolumeSize Tls TlsAuthority TlsAuthoritySource TlsClientSecretArn VolumeKmsKeyArn
)

release_in() { # BUNDLE: a file or a URL
    (download "$1" "$work/named-bundle" && tar -tzf "$work/named-bundle") 2>/dev/null |
        awk -F _ '/^etcd-aws\/etcd-aws_.*_all\.deb$/ { version = $2 } END { print version ? "etcd-aws " version : "an unknown release" }' || true
}

show_releases() {
    if differs BundleUrl; then
        echo "the stack has $(release_in "${existing[BundleUrl]:-}"), and gets a new bundle with $(release_in "${bundle_file:-$(value BundleUrl)}")"
    elif [[ -n $bundle_file ]]; then
        echo "the stack has $(release_in "$bundle_file"), and keeps the same bundle"
    fi
}

show_replacement() {
    local name changed=""
    for name in "${REPLACING_PARAMETERS[@]}"; do
        if changes "$name" && differs "$name"; then changed+=" $name"; fi
    done
    if [[ -n $changed ]]; then
        echo "this update replaces the nodes one by one, because it changes:$changed"
    elif ! has_parameter TemplatesUrl; then
        echo "this update replaces the nodes only if the changes above include LaunchTemplate"
    elif differs TemplatesUrl; then
        echo "the templates are new, so this update may replace the nodes one by one"
    else
        echo "this update replaces no node"
    fi
}
