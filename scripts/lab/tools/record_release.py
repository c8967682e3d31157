"""Does the work of scripts/developer/record-release."""

import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from operator_calls import results
from tools import released_files, releases
from tools.record_node import capture_node
from tools.releases import ROOT, Release

# Today's classes list the interface and write some samples, and today's launcher starts the jar.
PROGRAM = ("src/main", "application.conf", "scripts/etcd-aws", "scripts/node")
DEPLOYMENT = (
    "cloudformation/*.yaml",
    "terraform/**/*",
    "monitoring/alerts.yaml",
    "scripts/deploy",
    "scripts/destroy",
    "scripts/operator/deploy.d/*",
)
# The recorded ids of members and clusters follow from the addresses 127.150.0.0/16.
NETWORK = ("-Dlab.network=149", "-Dlab.fork=1")


def git(*arguments: str) -> str:
    result = subprocess.run(["git", "-C", ROOT, *arguments], stdout=subprocess.PIPE, text=True)
    if result.returncode:
        sys.exit(f"record-release: git {' '.join(arguments)} has failed")
    return result.stdout.strip()


def new_release(name: str) -> Release:
    commit = git("rev-parse", "--verify", f"{name}^{{commit}}")[:8]
    (version,) = re.findall(r"(?m)^  <version>(.*)</version>$", git("show", f"{commit}:pom.xml"))
    if any(commit == known.commit or version == known.version for known in releases.each()):
        sys.exit(f"record-release: {version} ({commit}) is recorded already. The files of a release never change")
    if changed := git("diff", "--name-only", commit, "--", *PROGRAM) or git("ls-files", "--others", "--exclude-standard", "--", *PROGRAM):
        sys.exit(f"record-release: the program has changed since {commit}, for example in {changed.splitlines()[0]}. Run this on a branch from {commit}")
    return Release(version, commit)


def capture_deployment(built: Path, folder: Path) -> None:
    for file in [file for pattern in DEPLOYMENT for file in built.glob(pattern) if file.is_file() and file.suffix != ".md"]:
        copy = folder / file.relative_to(built)
        copy.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(file, copy)
    calls = [f"{json.dumps(call)}: {json.dumps([result.returncode, result.stdout])}" for call, result in results(built, "iam-policy").items()]
    (folder / "iam-policy.json").write_text("{\n" + ",\n".join(calls) + "\n}\n")


def capture_with_java(built: Path, folder: Path, archive: Path) -> None:
    """InterfaceTest writes target/interface, and fails if the release has lost a part of the one before."""
    jar, java = built / "target/etcd-aws.jar", os.environ["JAVA_25"]
    launcher = {"ETCD_AWS_JAVA_HOME": java, "JVM_JAR": str(jar), "JVM_ARCHIVE": str(archive)}
    subprocess.run([built / "scripts/etcd-aws", "--launcher-archive"], env=os.environ | launcher, check=True)
    shutil.rmtree(ROOT / "target/interface", ignore_errors=True)
    options = ["-Dsurefire.forks=1", "-Dmaven.test.redirectTestOutputToFile"]
    lab = [f"-Dlab.jar={jar}", f"-Dlab.archive={archive}", f"-Dlab.java.home={java}", *NETWORK, f"-Drelease.folder={folder}"]
    if subprocess.run(["mvn", "-B", "-q", "-ntp", "test", "-Dtest=InterfaceTest,*Capture", *options, *lab], cwd=ROOT).returncode:
        sys.exit("record-release: Maven has failed, for the reason above. Nothing was recorded")


def add(release: Release, folder: Path) -> None:
    earlier = releases.each()
    shutil.copytree(folder, release.files)
    released_files.drop_interface(earlier[-1].files, [each.files for each in (*earlier, release)])
    shutil.copytree(ROOT / "target/interface", releases.RELEASED / "interface", dirs_exist_ok=True)
    with releases.LIST.open("a") as listed:
        print(release.version, release.commit, file=listed)


def main(name: str) -> None:
    release = new_release(name)
    if os.geteuid() != 0:
        sys.exit("record-release: the files of a node are made in a scratch root. Run this as root")
    built = release.built()
    with tempfile.TemporaryDirectory(prefix="etcd-aws-release.") as work:
        folder = Path(work, release.commit)
        capture_deployment(built, folder / "deployment")
        capture_node(built, folder / "node")
        capture_with_java(built, folder, Path(work, "archive"))
        add(release, folder)
    print(f"Recorded {release.version} ({release.commit}). Run scripts/test, and commit the changes")


if __name__ == "__main__":
    main(sys.argv[1])
