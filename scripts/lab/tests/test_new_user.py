"""Runs the two commands of the README as a new user: without root or apt, with an empty home, and a space in the path.

etcd's archive comes from a local server. All else comes from the package registries, through this machine's network.
"""

import os
from pathlib import Path

import pytest

from emulators.etcd_releases import serve_release
from support import ETCD_OF_NEW_STACKS, ROOT, DirectoryTest, run

pytestmark = pytest.mark.deploy_tools

# $1 is an empty directory, $2 the repository, $3 the user, and the rest are variables and a command. Writes go to an overlay in memory.
ENTER = """mount -t tmpfs tmpfs "$1"
cd "$1"
mkdir -m 755 root upper work
mount -t overlay overlay -o "lowerdir=$NEW_USER_ROOTFS,upperdir=upper,workdir=work" root
mount -t proc proc root/proc
for directory in /dev /sys; do mount --rbind $directory root$directory; done
for file in /etc/{hosts,resolv.conf,pip.conf,ssl/certs/{ca-certificates.crt,java/cacerts}}; do
    [[ ! -e $file ]] || cp --remove-destination $file root$file
done
clone="/srv/my code/etcd-aws"
mkdir -p "root$clone" root/home/user
git -C "$2" ls-files -z --cached --others --exclude-standard | tar -c -C "$2" --null --ignore-failed-read -T - | tar -x -C "root$clone"
chroot root useradd user
chroot root chown -R "$3:$3" /srv /home/user
chroot --userspec="$3:$3" root env -i -C "$clone" HOME=/home/user PATH=/usr/bin LANG=C.UTF-8 "${@:4}"
"""
IS_NEW = """[[ $UID != 0 && -z $(ls -A ~)$(command -v apt-get dpkg etcd go shellcheck) && $(javac -version) == "javac 25"* ]]"""


class NewUserTest(DirectoryTest):
    def as_new_user(self, command, user="user"):
        url = serve_release(self.directory / "releases", Path(os.environ[ETCD_OF_NEW_STACKS], "bin"))
        (machine := self.directory / "machine").mkdir()
        variables = [f"ETCD_RELEASES_URL={url}", "NODE_EXTRA_CA_CERTS=/etc/ssl/certs/ca-certificates.crt"]
        unshare = ["unshare", "--mount", "--pid", "--fork", "--kill-child", "bash", "-ec", f"{ENTER}exit", "bash"]
        return run(*unshare, machine, ROOT, user, *variables, "bash", "-ec", f"{IS_NEW}; {command}", timeout=3600)

    @pytest.mark.suite(name="new-user-demo")
    def test_theDemoBringsTheLostClusterBack(self):
        said = self.as_new_user("scripts/demo --all", user="4321")  # not in /etc/passwd, as in many containers
        self.assertRegex(said, r"(?s)downloading http://127.*etcdctl get greeting.* hello\n")
        self.assertNotIn("sun.misc.Unsafe", said)

    @pytest.mark.suite(name="new-user-test")
    def test_theTestsPassAndInstallNoLinter(self):
        said = self.as_new_user("scripts/test; find ~/.cache -path '*bin/*' '(' -name ruff -o -name mypy -o -name eslint -o -name tsc ')'")
        self.assertRegex(said, r"\nPassed in \S+\n\Z")

    @pytest.mark.suite(name="new-user-demo")
    def test_theCommandThatRepeatsAFailedCapabilityWorks(self):
        said = self.as_new_user("scripts/test --only 'JoinIT#aReplacementFollowsItsPlan'")
        self.assertIn("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0", said)
