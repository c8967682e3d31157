"""Builds the container image and runs it with podman."""

import json
import os
import re
import shlex
import shutil
import stat
import subprocess
import tempfile
import unittest
from pathlib import Path
from typing import Any

from runbooks import block
from server import MOTO, Aws, aws_cli_settings, listen, serve
from support import ETCD_OF_NEW_STACKS, JAR, ROOT, DirectoryTest, etcd_command, run, wait_until, write

IMAGE = "localhost/etcd-aws-test"
ANCESTOR_PAGE = ROOT / "docs/install/from-etcd-aws-cluster.md"
NOBODY = 65532
MEMORY = "128m"
# libjvm, five modules and Java's own class archive take 63 MB. An unneeded module such as java.desktop adds 15 MB.
LARGEST_RUNTIME_MEGABYTES = 68
# The archive has the classes that a start needs, and none for S3 or the commands. If it is smaller, the rehearsal has missed some.
ARCHIVE_MEGABYTES = (70, 100)


def podman(*arguments: str, code: int = 0) -> str:
    # In a directory of its own: podman leaves files in its working directory when a container runs out of memory.
    with tempfile.TemporaryDirectory() as directory:
        return run("env", "--chdir", directory, "podman", *arguments, code=code, timeout=900)


def inspect(image: str) -> dict[str, Any]:
    (found,) = json.loads(podman("image", "inspect", image))
    return found


def health_check() -> list[str]:
    image = inspect(IMAGE)
    return (image.get("HealthCheck") or image["Healthcheck"])["Test"]


def documented(part: str) -> list[str]:
    """The words of the one command for users of etcd-aws-cluster that contains a text."""
    return shlex.split(block("Replace only the script", part))


def file_of_the_script(state: str, aws: Aws) -> str:
    """The peers file of a group of one, as etcd-aws-cluster writes it."""
    name, address = aws.instances[0]["id"], aws.instances[0]["address"]
    return f'ETCD_INITIAL_CLUSTER_STATE={state}\nETCD_NAME={name}\nETCD_INITIAL_CLUSTER="{name}=http://{address}:2380"\n'


class HopLimitTest(unittest.TestCase):
    def test_theDocumentedCommandRaisesTheHopLimit(self) -> None:
        server = listen(lambda _: MOTO)
        settings = aws_cli_settings(serve(server))
        self.addCleanup(server.shutdown)

        def aws(*command: str) -> Any:
            return json.loads(run("env", *(f"{name}={value}" for name, value in settings.items()), *command, "--output", "json"))

        instance = aws("aws", "ec2", "run-instances", "--image-id", "ami-12345678", "--query", "Instances[0].InstanceId")
        aws(*(instance if word == "ID" else word for word in documented("hop-limit")))
        limit = "Reservations[0].Instances[0].MetadataOptions.HttpPutResponseHopLimit"
        self.assertEqual(2, aws("aws", "ec2", "describe-instances", "--instance-ids", instance, "--query", limit))


class BaseImageTest(unittest.TestCase):
    def test_theDefaultBaseImageStillGetsUpdates(self) -> None:
        """Distroless ended its builds for Debian 12 in September 2026."""
        (debian,) = re.findall(r"(?m)^ARG BASE_IMAGE=.*-debian(\d+)$", (ROOT / "Containerfile").read_text())
        self.assertGreaterEqual(int(debian), 13)


class ImageTest(DirectoryTest):
    """Runs the image as operators do: `docker run -v /etc/sysconfig/:/etc/sysconfig/ IMAGE --once`."""

    @classmethod
    def setUpClass(cls) -> None:
        with tempfile.TemporaryDirectory() as context:
            os.mkdir(f"{context}/target")
            shutil.copy(JAR, f"{context}/target/etcd-aws.jar")
            podman(
                "build", "--quiet", "--layers=false", "--isolation=chroot", "--format=docker", "--pull-never", "--file", str(ROOT / "Containerfile"),
                "--build-arg", f"JDK_IMAGE={os.environ['DEPLOY_JDK_IMAGE']}",
                "--build-arg", f"BASE_IMAGE={os.environ['DEPLOY_BASE_IMAGE']}",
                "--tag", IMAGE, context,
            )  # fmt: skip

    @classmethod
    def tearDownClass(cls) -> None:
        podman("rmi", "--force", IMAGE)
        podman("image", "prune", "--force")

    def setUp(self) -> None:
        super().setUp()
        self.directory.chmod(0o755)
        # A group forms its cluster only once.
        self.aws = Aws("etcd", "127.85.0", 1)
        self.addCleanup(self.aws.stop)

    def once(self, *options: str, code: int = 0) -> str:
        metadata = self.aws.instances[0]["metadata"]
        # No health checks: podman runs them through systemd, which may be missing.
        return podman(
            "run", "--rm", "--no-healthcheck", "--read-only", "--read-only-tmpfs=false", "--cap-drop=all",
            "--security-opt=no-new-privileges", "--memory", MEMORY, "--memory-swap", MEMORY,
            "--volume", f"{self.directory}:/etc/sysconfig/",
            "--env", "ETCD_AWS_BOOTSTRAP_STABLE_MARGIN=1s",
            "--env", f"AWS_ENDPOINT_URL={self.aws.url}", "--env", f"AWS_EC2_METADATA_SERVICE_ENDPOINT={metadata}",
            *options, IMAGE, "--once", "--timeout", "180s", code=code,
        )  # fmt: skip

    def test_itWritesTheFileReadOnlyWithoutCapabilitiesAsNobodyIn128MiB(self) -> None:
        data = self.directory / "data"
        data.mkdir()
        for directory in (self.directory, data):
            os.chown(directory, NOBODY, NOBODY)
        self.once("--volume", f"{data}:/var/lib/etcd", "--env", "ETCD_AWS_ETCD_DATA_DIR=/var/lib/etcd")
        self.assertEqual(self.aws.instances[0]["id"], (data / "etcd-aws-instance").read_text().strip())
        file = self.directory / "etcd-peers"
        self.assertIn("ETCD_INITIAL_CLUSTER_STATE=new", file.read_text())
        self.assertEqual((NOBODY, 0o644), (file.stat().st_uid, stat.S_IMODE(file.stat().st_mode)))

    def test_periodicModeAndItsHealthCheckFitInto128MiB(self) -> None:
        instance = self.aws.instances[0]
        name = podman(
            "run", "--detach", "--no-healthcheck", "--read-only", "--cap-drop=all", "--user", "0", "--memory", MEMORY, "--memory-swap", MEMORY,
            "--volume", f"{self.directory}:/etc/sysconfig/",
            "--env", "ETCD_AWS_BOOTSTRAP_STABLE_MARGIN=1s", "--env", "ETCD_AWS_RECONCILE_INTERVAL=100ms", "--env", "ETCD_AWS_AWS_SCAN_MAX_AGE=1ms",
            "--env", f"AWS_ENDPOINT_URL={self.aws.url}", "--env", f"AWS_EC2_METADATA_SERVICE_ENDPOINT={instance['metadata']}",
            "--env", f"ETCD_AWS_MANAGEMENT_ADDRESS={instance['address']}:2378", IMAGE,
        ).split()[-1]  # fmt: skip
        self.addCleanup(podman, "rm", "--force", name)
        wait_until((self.directory / "etcd-peers").exists, lambda: f"the peers file is written: {podman('logs', name)}", 180)
        etcd = subprocess.Popen(etcd_command(ETCD_OF_NEW_STACKS, instance["id"], self.directory / "data", f"http://{instance['address']}"))
        self.addCleanup(etcd.wait)
        self.addCleanup(etcd.kill)
        pages = f"http://{instance['address']}:2378"

        def rounds() -> float:
            return sum(map(float, re.findall(r"(?m)^etcd_aws_round_duration_seconds_count (\S+)$", run("curl", "-s", f"{pages}/metrics", code=None))))

        wait_until(lambda: rounds() > 200, lambda: f"200 rounds have run: {podman('logs', '--tail=20', name)}", 300)
        podman("exec", name, *health_check()[1:-1], f"{pages}/health/ready")
        self.assertEqual("true false", podman("inspect", "--format={{.State.Running}} {{.State.OOMKilled}}", name).strip())
        print("memory of periodic mode:", podman("stats", "--no-stream", "--format={{.MemUsage}}", name))

    def test_aDirectoryOwnedByRootRequiresRootButNoCapability(self) -> None:
        self.assertIn("etcd-peers", self.once(code=8))
        self.once("--user", "0")
        self.assertTrue((self.directory / "etcd-peers").is_file())

    def docker(self, command: list[str], aws: Aws) -> str:
        """Runs a documented `docker run` with podman, an emulated AWS, and the test's directory as /etc/sysconfig."""
        self.assertEqual(["docker", "run"], command[:2])
        here = {"etcd-aws": IMAGE, "/etc/sysconfig/:/etc/sysconfig/": f"{self.directory}:/etc/sysconfig/"}
        return podman(
            "run", "--no-healthcheck", "--timeout", "300",
            "--env", f"AWS_ENDPOINT_URL={aws.url}", "--env", f"AWS_EC2_METADATA_SERVICE_ENDPOINT={aws.instances[0]['metadata']}",
            *(here.get(word, word) for word in command[2:]),
        )  # fmt: skip

    def test_theLineThatReplacesEtcdAwsClusterWritesTheSameFileAndExits(self) -> None:
        self.docker(documented("--once"), self.aws)
        self.assertEqual(file_of_the_script("new", self.aws), (self.directory / "etcd-peers").read_text())

    def test_aMemberOfEtcdAwsClusterStartsAgainInItsTaggedGroup(self) -> None:
        aws = Aws("etcd", "127.85.1", 1)
        self.addCleanup(aws.stop)
        aws.ask("set-tag etcd-aws:cluster-id bf00ca05c6e70413")
        file = write(self.directory / "etcd-peers", file_of_the_script("new", aws))

        self.docker(["plan" if word == "--once" else word for word in documented("--once")], aws)
        self.assertEqual(file_of_the_script("new", aws), file.read_text())
        self.assertIn("start-with-own-data", self.docker(documented("--once"), aws))
        self.assertEqual(file_of_the_script("existing", aws), file.read_text())

    def test_thePageForEtcdAwsClusterNamesThePermissionsOfItsPolicy(self) -> None:
        statements = json.loads(self.docker(documented("iam-policy"), self.aws))["Statement"]
        self.assertCountEqual([action for it in statements for action in it["Action"]], re.findall(r"`(\w+:[A-Z]\w+)`", ANCESTOR_PAGE.read_text()))

    def test_thereIsNoShellInIt(self) -> None:
        podman("run", "--rm", "--no-healthcheck", "--entrypoint", "/bin/sh", IMAGE, "-c", "true", code=127)

    def test_itIsLabelledAndChecksItsHealth(self) -> None:
        image = inspect(IMAGE)
        self.assertEqual(f"{NOBODY}:{NOBODY}", image["Config"]["User"])
        for label in ("title", "description", "licenses", "version", "revision"):
            self.assertIn(f"org.opencontainers.image.{label}", image["Labels"])
        self.assertEqual("CMD", health_check()[0])

    def test_itHoldsTheRuntimeTheJarAndAWholeArchiveOfItsClassesAndNothingElse(self) -> None:
        base = inspect(os.environ["DEPLOY_BASE_IMAGE"])["Size"]
        place = Path(podman("image", "mount", IMAGE).strip()) / "opt/etcd-aws"
        self.addCleanup(podman, "image", "unmount", IMAGE)
        parts = {path.name: sum(file.stat().st_size for file in [path, *path.rglob("*")] if file.is_file()) for path in place.iterdir()}
        whole = inspect(IMAGE)["Size"]
        told = ", ".join(f"{name} {size / 1e6:.1f}" for name, size in sorted(parts.items()))
        print(f"size of the image: {whole / 1e6:.0f} MB: base {base / 1e6:.1f}, {told}")
        self.assertEqual({"java", "etcd-aws.jar", "classes.jsa", "Health.class"}, parts.keys())
        self.assertLess(whole - base - sum(parts.values()), 1e6)
        self.assertLess(parts["java"], LARGEST_RUNTIME_MEGABYTES * 1e6)
        least, most = ARCHIVE_MEGABYTES
        self.assertTrue(least < parts["classes.jsa"] / 1e6 < most, told)

    def test_theHealthCheckSaysNoIfNothingListens(self) -> None:
        command = health_check()[1:]
        podman("run", "--rm", "--no-healthcheck", "--read-only", "--entrypoint", command[0], IMAGE, *command[1:-1], "http://127.0.0.1:9/", code=1)
