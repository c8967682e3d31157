"""Checks what a node's scripts do at its first boot, without booting one. test_cloud_init.py boots them."""

import random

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
