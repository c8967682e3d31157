"""A throwaway copy of this machine's root file system, in which tests run the scripts of a node without booting it. Needs root.

Writes go to an overlay in memory. There is no network, and no process outlives its command. Programs that need a booted
machine or AWS are stubs, which log their calls. The stub for Java runs the real jar only for the commands that set a node up or report.
"""

import shutil
import sys
import tempfile
from pathlib import Path

from support import ROOT, run, write

MEMORY = Path("/dev/shm")
JDK = Path(shutil.which("java") or "java").resolve().parents[1]
# $1 is the directory with the overlay, $2 this Python, $3 the command, $4 Java and $5 the build's directory. The launcher finds neither of the last two.
ENTER = """cd "$1"
mount -t overlay overlay -o lowerdir=/,upperdir=upper,workdir=work root
mount -t proc proc root/proc
[ -e "root$2/bin" ] || mount --bind --mkdir -o ro "$2" "root$2"
mount --bind -o ro "$4" root/real/java
mount --bind -o ro "$5/etcd-aws.jar" root/real/etcd-aws.jar
mount --bind --mkdir -o ro "$5/packaging" root/sources/target/packaging
exec chroot root env -i -C /sources HOME=/root PYTHONPATH=/sources/scripts/lab PATH=/stubs/bin:/usr/local/bin:/usr/sbin:/usr/bin bash -ec "$3"
"""
STUBS = {
    "apt-get": 'dpkg --path-include=/* --force-depends --force-unsafe-io --no-triggers -i "${@: -1}"',
    "ip": "echo default src 10.0.0.1",
    # The file /stubs/time makes it start at another time.
    "java": """if [[ " $* " =~ \\.jar\\ (setup|certificates|data-id|endpoints|metrics|audit)\\  ]]; then
            options=()
            while [[ $1 != -jar ]]; do options+=("$1"); shift; done
            [[ ! -e /stubs/time ]] || . /stubs/time
            exec /real/java/bin/java "${options[@]}" -jar /real/etcd-aws.jar "${@:3}"
        fi
        [[ $* != --list-modules && $* != *PackageWriter* ]] || exec /real/java/bin/java "$@"
        echo "java $*"; env""",
    "mvn": "env",
    "sync": "",
    "systemctl": """case " $* " in
        *" show "*MainPID*) echo 0 ;;
        *" enable "*) cd /enabled; for unit; do [[ $unit != *.* ]] || touch "$unit"; done ;;
        *" disable "*) rm -f "/enabled/${@: -1}" ;;
        *" is-enabled "*) [[ -e /enabled/${@: -1} ]] ;;
        esac""",
    "systemd-sysusers": "getent passwd etcd || useradd --system --user-group etcd",
}


class ScratchRoot:
    """The scripts of `sources` are at /sources, where commands start. Without `network`, commands reach no address."""

    def __init__(self, sources: Path = ROOT, network: bool = False, parent: Path = MEMORY) -> None:
        self.directory = Path(tempfile.mkdtemp(prefix="etcd-aws-root.", dir=parent))
        self.files = self.directory / "upper"
        self.built = sources / "target"
        self.namespaces = ["--mount", "--pid", *([] if network else ["--net"])]
        for name in ("root", "work", "upper/dev", "upper/enabled", "upper/real/java", "upper/sources"):
            (self.directory / name).mkdir(parents=True)
        self.files.chmod(0o755)
        run("cp", "-a", "/dev/null", "/dev/zero", "/dev/random", "/dev/urandom", "/dev/fd", "/dev/stdin", self.files / "dev")
        copied = [sources / name for name in ("scripts", "docs", "pom.xml", "LICENSE", "NOTICE", "application.conf", "Containerfile")]
        copied += [sources / name for name in ("monitoring", "CHANGELOG.md", "SECURITY.md") if (sources / name).exists()]  # The first releases lack some.
        run("cp", "-a", *copied, self.files / "sources")
        shutil.copytree(sources / "src/main/packaging", self.files / "sources/src/main/packaging")
        self.write("/sources/target/etcd-aws.jar", "")
        self.write("/stubs/release", 'JAVA_VERSION="25"\n')
        self.write("/real/etcd-aws.jar", "")
        self.write("/calls", "", 0o666)
        for name, commands in STUBS.items():
            self.stub(name, commands)
        self.run("ln -sf /stubs/bin/java /usr/local/bin")  # for the packages, which search the PATH of systemd
        self.run("rm -rf /run/systemd /etc/etcd-aws /opt/etcd-aws /var/{lib,cache}/etcd* {/etc,/usr/lib}/systemd/system/etcd* /usr/local/bin/etcd*")

    def close(self) -> None:
        shutil.rmtree(self.directory)

    def run(self, command: str, code: int | None = 0) -> str:
        """Runs a command of bash, and returns its output. `code` is the expected exit code."""
        unshare = ["unshare", *self.namespaces, "--fork", "--kill-child"]
        return run(*unshare, "sh", "-ec", ENTER, "sh", self.directory, sys.prefix, command, JDK, self.built, code=code)

    def stub(self, name: str, commands: str) -> None:
        self.write(f"/stubs/bin/{name}", f'#!/bin/bash\necho "{name} $*" >>/calls\n{commands}\n', 0o755)

    def write(self, path: str, text: str, mode: int = 0o644) -> None:
        write(self.files / path.lstrip("/"), text, mode)

    def read(self, path: str) -> str:
        return (self.files / path.lstrip("/")).read_text()

    def add(self, tree: Path) -> None:
        """Copies the content of a directory to /."""
        shutil.copytree(tree, self.files / "added")
        self.run("cp -R /added/. /; rm -r /added")
