"""An account in which an instance boots as on EC2: cloud-init reads the user data from the metadata, and runs it.

The user data is not changed. It calls AWS's own host names over HTTPS, which the machine resolves to the emulated AWS.
"""

import os
import re
import shutil
import ssl
import stat
import tarfile
from pathlib import Path
from typing import Any
from unittest import mock

from moto.logs.models import logs_backends
from moto.s3.models import s3_backends
from moto.secretsmanager.models import secretsmanager_backends
from werkzeug import Request, Response

from emulators.machine_image import (
    PACKAGES,
    build_once,
    etcd_release,
)
from emulators.report_targets import SIGNALLED
from nodes import AWS_ADDRESS, Cloud, Machine, show_disk
from server import service_of
from support import ETCD_OF_NEW_STACKS, SCRIPTS, run, sha256, write
from test_templates import PSEUDO, Rendering, Template

ACCOUNT, REGION = str(PSEUDO["AWS::AccountId"]), str(PSEUDO["AWS::Region"])
SERVICES = ("autoscaling", "cloudformation", "ec2", "logs", "monitoring", "secretsmanager", "s3")
CLOUD_CONFIG = """datasource_list: [Ec2]
datasource: {Ec2: {strict_id: false, metadata_urls: ["http://169.254.169.254"]}}
network: {config: disabled}
updates: {network: {when: [boot-new-instance]}} # hotplug needs udev, which does not run in a container
locale: false # it only takes time
"""
# Stands for the update that a system starts at its first boot. It ends 10 s after the user data has unpacked its packages.
HOLD_LOCK = """#!/usr/bin/python3
import fcntl, glob, os, sys, time
with open(sys.argv[1], "w") as lock:
    fcntl.lockf(lock, fcntl.LOCK_EX)
    while not glob.glob("/opt/etcd-aws/*.deb"):
        time.sleep(0.1)
    time.sleep(10)
    print("installed while the lock was held:", os.path.exists("/usr/bin/etcd-aws"))
"""
# Debian's rpm does not know what Debian's packages provide.
SYSTEM_SPEC = """Name: system
Version: 1
Release: 1
Summary: What Amazon Linux has
License: none
BuildArch: noarch
Provides: bash, /bin/sh, /usr/bin/curl, iproute, openssl, systemd, util-linux
%description
%files
"""
JAVA_CONTROL = "Package: openjdk-25-jre-headless\nVersion: 1\nArchitecture: all\nMaintainer: nobody\nDescription: The Java of the distribution\n"


def hosts_of(*buckets: str) -> list[str]:
    """The names of the services, and of these buckets."""
    regional = [f"{name}.{REGION}.amazonaws.com" for name in (*SERVICES, *(f"{bucket}.s3" for bucket in buckets))]
    return regional + [f"{bucket}.s3.amazonaws.com" for bucket in buckets]


def make_certificate(directory: Path) -> None:
    directory.mkdir()
    names = ",".join(f"DNS:{host}" for host in hosts_of("*"))
    request = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-subj", "/CN=AWS"]
    run(*request, "-addext", f"subjectAltName={names}", "-keyout", directory / "key.pem", "-out", directory / "certificate.pem")


def certificate() -> Path:
    return build_once("aws-tls", make_certificate) / "certificate.pem"


def copy_java(layer: Path) -> None:
    """A Java that trusts the emulated AWS, in a place where the launcher does not look."""
    java = layer / "srv/java"
    shutil.copytree(os.environ["JAVA_25"], java, ignore_dangling_symlinks=True)
    trust_aws(java)


def trust_aws(java: Path) -> None:
    store = java / "lib/security/cacerts"
    store.unlink(missing_ok=True)
    run("keytool", "-importcert", "-noprompt", "-file", certificate(), "-keystore", store, "-storetype", "JKS", "-storepass", "changeit")


def make_bundle(file: Path) -> None:
    with tarfile.open(f"{file}.java", "w:gz", compresslevel=0) as archive:
        archive.add(build_once("trusting-java", copy_java) / "srv/java", "java")
    run(SCRIPTS / "deploy", "bundle", file, "--packages", PACKAGES, "--java", f"{file}.java")


def bundle_with_java() -> Path:
    return build_once("bundle-with-java", make_bundle)


def at_boot(layer: Path, name: str, service: str) -> None:
    write(layer / f"etc/systemd/system/{name}.service", f"[Unit]\nBefore=cloud-config.service\n[Service]\n{service}\n")
    write(layer / f"etc/systemd/system/cloud-final.service.d/{name}.conf", f"[Unit]\nWants={name}.service\n")


def attach_volume(layer: Path, disk: str) -> None:
    """Gives the machines with this layer a loop device as their volume."""
    at_boot(layer, "volume", f"Type=oneshot\nExecStart={' '.join(show_disk(layer, disk))}")


class CloudInitAccount(Cloud):
    """An account with the group etcd, whose machines run cloud-init and reach AWS by its own host names."""

    def __init__(self, size: int, rootfs: str = "") -> None:
        super().__init__(rootfs or os.environ["DEPLOY_CLOUD_INIT_ROOTFS"], "etcd", size)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(certificate(), certificate().with_name("key.pem"))
        self.offer(self.call, AWS_ADDRESS, 443, tls)
        self.console = "read-only"
        self.layer = self.work / "layer"
        self.disks = f"{self.layer}:{build_once('trusting-java', copy_java)}:{self.rootfs}"
        write(self.layer / "etc/cloud/cloud.cfg.d/99-test.cfg", CLOUD_CONFIG)
        write(self.layer / "etc/nsswitch.conf", "passwd: files\ngroup: files\nshadow: files\nhosts: files\n")
        write(self.layer / "etc/ssl/certs/ca-certificates.crt", certificate().read_text())

    def resolve(self, *buckets: str) -> None:
        """Lets new machines find the services and these buckets."""
        write(self.layer / "etc/hosts", "127.0.0.1 localhost\n" + "".join(f"{AWS_ADDRESS} {host}\n" for host in hosts_of(*buckets)))

    def call(self, request: Request) -> Any:
        return self.aws.call(request)

    def user_data(self, instance: str) -> str:
        raise NotImplementedError

    def metadata(self, request: Request) -> Response:
        """cloud-init names a version. It sends a token only on EC2's hardware, so it needs none here."""
        version, _, path = request.path.strip("/").partition("/")
        if version == "latest":
            return self.aws.metadata(request)
        (instance,) = (each["id"] for each in self.aws.instances if each["address"] == request.remote_addr)
        entries = {"meta-data": "instance-id", "meta-data/instance-id": instance, "user-data": self.user_data(instance)}
        return Response(entries[path]) if path in entries else Response(status=404)

    def logged(self, stream: str) -> dict[str, list[str]]:
        """The messages of a stream, by log group."""
        groups = logs_backends[ACCOUNT][REGION].groups
        return {name: [event.message for event in group.streams[stream].events] for name, group in groups.items() if stream in group.streams}

    def reasons_on_console(self, machine: Machine) -> list[str]:
        return re.findall(r"(?m)^etcd-aws: setup failed: (.*)$", (machine.directory / "console.log").read_text(errors="replace"))


class Account(CloudInitAccount):
    """What a stack of one member has created before it launches its instance."""

    def __init__(self, bundle: Path, checksum: str = "", rootfs: str = "", settings: str = "", template: Template | None = None) -> None:
        super().__init__(0, rootfs)
        self.aws.ask("set-hooks true")
        self.aws.ask("set-desired 1")
        self.aws.launch()
        self.signals: list[tuple[str, str]] = []
        self.logged_at_signal: dict[str, list[str]] = {}
        self.stack = self.create_stack(bundle, checksum or sha256(bundle), settings, template or Template("etcd-peers"))
        self.resolve("bucket", str(PSEUDO["SnapshotBucket"]))

    def create_stack(self, bundle: Path, checksum: str, settings: str, template: Template) -> Rendering:
        s3, logs = s3_backends[ACCOUNT]["aws"], logs_backends[ACCOUNT][REGION]
        etcd = etcd_release(ETCD_OF_NEW_STACKS)
        for bucket in ("bucket", PSEUDO["SnapshotBucket"]):
            s3.create_bucket(str(bucket), REGION)
        s3.put_object("bucket", "bundle.tar.gz", bundle.read_bytes())
        s3.put_object("bucket", "etcd.tar.gz", etcd.archive.read_bytes())
        for name in ("AuthoritySecret", "ClientSecret"):
            self.aws_cli(f"aws secretsmanager create-secret --name {name}")
        self.parameters = {"ClusterSize": "1", "BundleUrl": "s3://bucket/bundle.tar.gz", "BundleSha256": checksum}
        self.parameters |= {"EtcdUrl": "s3://bucket/etcd.tar.gz", "EtcdSha256": etcd.checksum, "Settings": settings}
        stack = self.render(template)
        for group in stack.of_type("AWS::Logs::LogGroup").values():
            logs.create_log_group(group["LogGroupName"], {})
            logs.create_log_stream(group["LogGroupName"], "audit")
        return stack

    def render(self, template: Template) -> Rendering:
        secrets = secretsmanager_backends[ACCOUNT][REGION]
        with mock.patch.dict(PSEUDO, {name: secrets.describe_secret(name).arn for name in ("AuthoritySecret", "ClientSecret")}):
            return Rendering(template, self.parameters)

    def begin_update(self, bundle: Path, disk: str) -> Machine:
        """Gives the stack today's template and this bundle, and boots one more instance, as a rolling update does."""
        s3_backends[ACCOUNT]["aws"].put_object("bucket", "newer.tar.gz", bundle.read_bytes())
        self.parameters |= {"BundleUrl": "s3://bucket/newer.tar.gz", "BundleSha256": sha256(bundle)}
        self.stack = self.render(Template("etcd-peers"))
        self.aws.ask("set-desired 2")
        instance = self.aws.launch()
        attach_volume(layer := self.work / "successor", disk)
        return Machine(self, instance["id"], instance["address"], layer)

    def snapshots(self) -> list[str]:
        return [key for key in s3_backends[ACCOUNT]["aws"].get_bucket(str(PSEUDO["SnapshotBucket"])).keys if key.endswith(".db.gz")]

    def call(self, request: Request) -> Any:
        if service_of(request) != "cloudformation":
            return self.aws.call(request)
        # API reference, SignalResource: for an auto scaling group, UniqueId is the id of the instance.
        form, instance = request.form, self.aws.instances[-1]["id"]
        if [form.get(name) for name in ("Action", "StackName", "LogicalResourceId", "UniqueId")] != ["SignalResource", "etcd", "Group", instance]:
            return Response("<ErrorResponse><Error><Code>ValidationError</Code></Error></ErrorResponse>", 400)
        self.logged_at_signal = self.logged(f"setup/{instance}")
        self.signals.append((form["UniqueId"], form["Status"]))
        return Response(SIGNALLED)

    def user_data(self, instance: str) -> str:
        return self.stack.user_data()

    def hold_lock(self, file: str) -> None:
        write(self.layer / "usr/local/bin/hold-lock", HOLD_LOCK, 0o755)
        at_boot(self.layer, "hold-lock", f"ExecStart=/usr/local/bin/hold-lock {file}")

    def use_rpm(self) -> None:
        os.mknod(self.layer / "etc/debian_version", stat.S_IFCHR, 0)  # hides the file in the lower layer
        write(self.layer / "etc/rpm/macros", "%_dbpath /var/lib/rpm\n")
        spec = write(self.work / "system.spec", SYSTEM_SPEC)
        run("rpmbuild", "-bb", "--quiet", spec, "-D", f"_topdir {self.work}/rpm", "-D", f"_dbpath {self.work}/rpm/db")
        run("rpm", "--dbpath", self.layer / "var/lib/rpm", "--justdb", "-i", *self.work.glob("rpm/RPMS/*/*.rpm"))

    def offer_java_to_apt(self) -> None:
        """Replaces Debian's mirror. As on a new instance, apt has not read its list of packages yet."""
        package, mirror = self.work / "java", self.layer / "srv/mirror"
        write(package / "DEBIAN/control", JAVA_CONTROL)
        (package / "usr/lib/jvm").mkdir(parents=True)
        (package / "usr/lib/jvm/java-25-openjdk").symlink_to("/srv/java")
        mirror.mkdir(parents=True)
        run("dpkg-deb", "--build", package, deb := mirror / "java.deb")
        write(mirror / "Packages", f"{JAVA_CONTROL}Filename: ./java.deb\nSize: {deb.stat().st_size}\nSHA256: {sha256(deb)}\n")
        write(self.layer / "etc/apt/sources.list", "deb [trusted=yes] file:/srv/mirror ./\n")

    def launch(self, disk: str) -> Machine:
        """Boots the instance with this loop device as its volume, and returns when cloud-init has ended."""
        attach_volume(self.layer, disk)
        (machine,) = self.boot(*self.aws.instances)
        return machine
