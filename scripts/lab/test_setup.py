"""Checks what a node's scripts do at its first boot, without booting one. test_cloud_init.py boots them."""

import json
import random
import re

from scratch_root import ScratchRoot
from support import SCRIPTS, DirectoryTest, run
from test_node_formats import NodeTest

MIB = 1 << 20


class BlankDiskTest(DirectoryTest):
    def setUp(self) -> None:
        super().setUp()
        self.disk = self.directory / "disk"

    def is_blank(self, content: bytes, change: str = "") -> bool:
        self.disk.write_bytes(content)
        said = run("bash", "-c", f". {SCRIPTS}/setup\ndisk={self.disk}\n{change}\nif is_blank $disk; then echo blank; else echo used; fi")
        self.assertIn(said, ("blank\n", "used\n"))
        return said == "blank\n"

    def test_aNewVolumeIsBlankIfItsBlocksAreZerosOrRandom(self) -> None:
        noise = random.Random(1).randbytes(8 * MIB)
        self.assertTrue(self.is_blank(noise))
        self.assertTrue(self.is_blank(noise[:4096] + bytes(MIB) + noise))

    def test_randomBytesWithASignatureOrOtherContentAreNotBlank(self) -> None:
        noise = random.Random(2).randbytes(8 * MIB)
        for change in (
            "mkfs.ext4 -q -E nodiscard $disk",
            "chmod 600 $disk; mkswap -q $disk",
            r"printf 'LUKS\xba\xbe\x00\x01' | dd of=$disk conv=notrunc status=none",
            "seq 10000 | dd of=$disk bs=1M seek=3 conv=notrunc status=none",
            "blkid() { return 8; }",  # blkid(8): an ambivalent result
            "blkid() { return 4; }",  # blkid(8): an error
            'head() { command head "$@"; return 1; }',  # a read error
            ": >$disk",
        ):
            with self.subTest(change):
                self.assertFalse(self.is_blank(noise, change))

    def test_aFileSystemWhoseStartWasOverwrittenIsNotBlank(self) -> None:
        for source in ("zero", "urandom"):
            damage = f"dd if=/dev/{source} of=$disk bs=1M count=16 conv=notrunc status=none"
            with self.subTest(source):
                self.assertFalse(self.is_blank(b"", f"truncate -s 1G $disk; mkfs.ext4 -q -b 4096 $disk; {damage}"))


class PackagesTest(NodeTest):
    WITHOUT_JAVA = "mv /stubs/bin/java /root; rm -f /usr/{,local/}bin/java; mkdir -p /usr/lib/jvm; mount -t tmpfs none /usr/lib/jvm"
    # The message of rpm's lib/rpmlock.c, which dnf passes on.
    LOCKED = "error: can't create transaction lock on /var/lib/rpm/.rpm.lock (Resource temporarily unavailable)"

    def locked_at_first(self, name: str, times: int, then: str) -> str:
        return f"""(($(grep -c '^{name} ' /calls) > {times})) || {{ echo "{self.LOCKED}" >&2; exit 1; }}\n{then}"""

    def test_setupInstallsJavaWithDnfWhenTheLockIsFreeAndOnlyOnce(self) -> None:
        root = self.node()
        root.stub("sleep", "")
        root.stub("dnf", self.locked_at_first("dnf", 20, "mv /root/java /stubs/bin"))
        root.run(f"rm /etc/debian_version; {self.WITHOUT_JAVA}; etcd-aws setup; etcd-aws setup --again")
        self.assertEqual(21, root.read("/calls").count("dnf -q -y install java-17-amazon-corretto-headless"))

    def test_setupStartsNothingIfItCannotInstallJava(self) -> None:
        root = self.node()
        root.stub("sleep", "")
        root.stub("apt-get", "echo no mirror >&2; exit 100")
        self.assertIn("no mirror\netcd-aws setup: cannot install", root.run(f"{self.WITHOUT_JAVA}; etcd-aws setup", 1))
        self.assertEqual("", root.run("ls /enabled"))

    def test_installWaitsForTheLockOfRpmButNotForOtherErrors(self) -> None:
        root = self.node()
        root.stub("sleep", "")
        root.stub("rpm", "echo error: Failed dependencies >&2; exit 1")
        self.assertIn("Failed dependencies", root.run("rm /etc/debian_version; touch etcd-aws-1.rpm; scripts/install", 1))
        self.assertNotIn("sleep", root.read("/calls"))
        root.stub("rpm", self.locked_at_first("rpm", 3, ""))
        self.assertEqual(2, root.run("scripts/install").count("waiting for another program"))


class ReasonTest(NodeTest):
    SETUP = "etcd-aws setup --signal etcd/Group --audit-log /etcd-aws/etcd"

    def failing_node(self) -> ScratchRoot:
        """Its instance id is i-1, and it may not write to CloudWatch Logs."""
        root = self.node()
        root.write("/opt/etcd-aws/aws-request", '#!/bin/bash\necho "aws-request $*" >>/calls\n[[ $1 != logs ]] && echo i-1\n', 0o755)
        return root

    def reason(self, root: ScratchRoot, command: str, code: int = 1) -> str:
        root.run(f": >/dev/console; : >/calls; {command}", code)
        (line,) = root.read("/dev/console").strip().splitlines()
        *_, logged, signal = (call for call in root.read("/calls").splitlines() if re.match("aws-request (logs|cloudformation)", call))
        self.assertRegex(signal, "UniqueId=i-1 -d Status=FAILURE$")
        sent = json.loads(logged.partition(" -d ")[2])
        self.assertEqual(("/etcd-aws/etcd", "setup/i-1", line), (sent["logGroupName"], sent["logStreamName"], sent["logEvents"][0]["message"]))
        self.assertTrue(line.startswith("etcd-aws: setup failed: "), line)
        return line

    def test_eachKindOfFailureIsOneLineOnTheConsoleAndInTheLogBeforeTheSignal(self) -> None:
        root = self.failing_node()
        self.assertRegex(self.reason(root, f"{self.SETUP} --role 'a\"b\\ü'", 2), "--role must be member, once or proxy, not a b$")
        self.assertRegex(self.reason(root, f"{self.SETUP} --data-device /dev/none"), "failed: the device /dev/none does not exist$")
        self.assertIn("etcd-aws-certificates: cannot read /missing", self.reason(root, f"{self.SETUP} --tls-authority /missing"))
        install = self.SETUP.replace("etcd-aws setup", "cp /opt/etcd-aws/aws-request scripts/systemd; scripts/install")
        self.assertIn("cannot read /missing", self.reason(root, f"{install} --tls-authority /missing"))
        root.stub("chown", "exit 1")
        self.assertIn("(at: chown etcd:etcd", self.reason(root, self.SETUP))

    def test_aNodeThatDoesNotBecomeReadyQuotesItsJournal(self) -> None:
        root = self.failing_node()
        root.stub("curl", "exit 7")
        root.stub("journalctl", '[[ $* != *" etcd-aws "* ]] || echo waiting for 3 instances')
        root.run("sed -i s/READY_SECONDS=900/READY_SECONDS=0/ /opt/etcd-aws/setup")
        self.assertRegex(self.reason(root, self.SETUP), "not ready after 0 s.*waiting for 3 instances")
