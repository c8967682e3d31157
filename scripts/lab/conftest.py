"""Gives the tests in Python what their markers ask for. pyproject.toml explains the markers."""

import fcntl
import os
import shlex
import signal
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from unittest import mock

import pytest

ROOT = Path(__file__).resolve().parents[2]
# If the caller has set a variable of setup, its tool is installed.
GIVEN = {name for name, value in os.environ.items() if value}
COLLECTED: list[pytest.Item] = []  # also those that are not selected
suite = pytest.mark.suite
# The files of lint-exempt.txt stay as they are, so their markers are here.
MARKERS = {
    "test_image.py": [suite(name="machines-boot"), pytest.mark.deploy_tools],
    "test_monitoring.py": [suite(name="page"), pytest.mark.jar],
    "test_page.py": [suite(name="page"), pytest.mark.jar],
    "test_permissions.py": [suite(name="permissions"), pytest.mark.jar],
    "test_sandbox.py": [suite(name="page"), pytest.mark.jar],
    "test_scripts.py": [suite(name="deploy-scripts")],
    "test_scripts.py::DocumentationTest": [suite(name="scripts")],
    "test_scripts.py::HelpTest": [suite(name="scripts")],
    "test_scripts.py::UnitsTest": [suite(name="scripts")],
    "test_templates.py": [suite(name="scripts")],
    "test_templates.py::TemplatesTest::test_cfnLintPasses": [pytest.mark.thorough],
    "test_templates.py::TemplatesTest::test_userDataIsValidShell": [pytest.mark.linters],
}


def setup_tools(*options: str) -> None:
    result = subprocess.run([ROOT / "scripts/lab/tools/setup", *options], stdout=subprocess.PIPE, text=True)
    if result.returncode:
        raise pytest.UsageError("scripts/lab/setup has failed, for the reason above")
    os.environ.update(line.partition("=")[::2] for line in result.stdout.splitlines() if line.split("=")[0] not in GIVEN)


def pytest_cmdline_main(config: pytest.Config) -> None:
    """Any pytest hands over to the one that has the packages of pyproject.toml."""
    if "LAB_PYTHON" not in GIVEN:
        setup_tools("--commit", "--no-linters")
    python = Path(os.environ["LAB_PYTHON"])
    if not python.parents[1].samefile(sys.prefix):
        os.execv(python, [str(python), "-m", "pytest", *config.invocation_params.args])


def pytest_configure(config: pytest.Config) -> None:
    """Some modules read their variables at the import, before it is known which tests run."""
    setup_tools("--where", "--deploy")
    # setup compiles no module, so each process would compile moto and the AWS CLI again.
    sys.dont_write_bytecode = False
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # cleans up, as after Ctrl-C
    if shlex.quote(tempfile.gettempdir()) != tempfile.gettempdir():  # tests write their paths into shell commands
        os.environ["TMPDIR"] = tempfile.tempdir = "/tmp"
    work = tempfile.TemporaryDirectory(prefix="etcd-aws-pytest.")
    config.add_cleanup(work.cleanup)
    os.environ.setdefault("DEPLOY_PACKAGES", f"{work.name}/packages")
    os.environ["PYTHONPATH"] = ":".join(map(str, config.getini("pythonpath")))
    os.environ["PATH"] = f"{work.name}:{Path(sys.executable).parent}:{os.environ['PATH']}"
    if not config.option.collectonly:
        config.add_cleanup(subprocess.Popen([sys.executable, ROOT / "scripts/lab/aws_cli.py", work.name], env={}).terminate)


def pytest_itemcollected(item: pytest.Item) -> None:
    COLLECTED.append(item)
    job, test = item.path.stem.removeprefix("test_"), item.nodeid.split("::")[1:]
    place = "::".join([item.path.name, *test])
    for marker in [marker for name, markers in MARKERS.items() if place.startswith(name) for marker in markers]:
        item.add_marker(marker)
    for need, implied in (("machines", "deploy_tools"), ("deploy_tools", "jar"), ("deploy_tools", "root")):
        if item.get_closest_marker(need):
            item.add_marker(implied)
    # The names of test-deploy. The brackets keep -k from matching a part of one.
    kind = "slow" if item.get_closest_marker("deploy_tools") else "with-jar" if item.get_closest_marker("jar") else "without-jar"
    item.extra_keyword_matches.update(f"[{name}]" for name in (kind, job, job.split("_")[0], *test, ".".join(test)))


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    # This file holds a part of moto since its import, which the first reset replaces.
    items.sort(key=lambda item: item.path.name != "test_permissions.py")


def pytest_runtestloop(session: pytest.Session) -> None:
    if session.config.option.collectonly or session.testsfailed:
        return
    os.chdir(ROOT)
    needs = {marker.name for item in session.items for marker in item.iter_markers()}
    if "jar" in needs and not (Path("target/etcd-aws.jar").exists() and Path("target/test-classes").exists()):
        pytest.exit("target/etcd-aws.jar or target/test-classes is missing. Run mvn package", 1)
    if "root" in needs and os.geteuid() != 0:
        pytest.exit("some of these tests require root. To leave them out, add -m 'not root'", 1)
    if "deploy_tools" in needs and "DEPLOY_ROOTFS" not in GIVEN:
        setup_tools("--deploy", "--no-linters")
    elif "jar" in needs and "PROMTOOL" not in GIVEN:
        setup_tools("--no-linters")
    if "linters" in needs and not Path(os.environ["LAB_NODE_MODULES"], ".bin/eslint").exists():
        setup_tools("--commit")
    if "machines" in needs:
        make_packages(Path(os.environ["DEPLOY_PACKAGES"]))


def make_packages(directory: Path) -> None:
    """Runs with the same DEPLOY_PACKAGES share them."""
    with open(f"{directory}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (bundle := directory / "bundle.tar.gz").exists():
            subprocess.run(["scripts/package", "target/etcd-aws.jar", directory], check=True)
            subprocess.run(["scripts/deploy", "bundle", bundle, "--packages", directory, "--java", "none"], check=True)


@pytest.fixture(autouse=True, scope="module")
def isolate_file() -> Iterator[None]:
    """No file leaves its variables or its account to the next one."""
    with mock.patch.dict(os.environ), mock.patch("moto.settings.INITIAL_NO_AUTH_ACTION_COUNT", float("inf")):
        yield
    if server := sys.modules.get("server"):
        server.reset_moto()
