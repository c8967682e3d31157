"""Runs the operator's scripts with programs that behave like those of macOS."""

import shutil

import pytest

from emulators.operator_machine import OperatorTest
from support import LAUNCHER, SCRIPTS, run, write

pytestmark = pytest.mark.suite(name="deploy-scripts")

# BSD's od indents by nine columns, gives each byte four, and fills the line.
OD = """{od} "$@" | while read -ra bytes; do printf '%9s%-64s\\n' '' "$(printf %4s "${{bytes[@]}}")"; done"""
WC = 'printf "%8d\\n" "$({wc} "$@")"'
TAR = """case " $* " in
    *" --version "*) echo bsdtar 3.5.3 ;;
    *" --wildcards "* | *" --sort="*) echo "tar: Option is not supported" >&2; exit 1 ;;
    *) exec {tar} "$@" ;;
esac"""


class MacOsTest(OperatorTest):
    def setUp(self) -> None:
        super().setUp()
        for name, commands in (("od", OD), ("wc", WC), ("tar", TAR)):
            self.stub(name, commands.format_map({name: shutil.which(name)}))

    def test_theArchitectureOfEachArchiveIsRecognized(self) -> None:
        self.deploy_stack("etcd-peers")
        self.assertEqual("CREATE_COMPLETE", self.aws.stack("etcd").status)

    def test_etcdIsUnpackedForTheCheckOfSettings(self) -> None:
        write(self.directory / "jdk/release", 'JAVA_VERSION="25"\n')
        self.stub("jdk/bin/java", f'cp "${{@: -1}}" {self.directory}/checked')
        self.environment |= {"ETCD_AWS_JAVA_HOME": f"{self.directory}/jdk", "JVM_JAR": str(write(self.directory / "jar", "")), "JVM_ARCHIVE": "/dev/null/archive"}
        self.deploy_stack("etcd-peers", Settings="ETCD_LOG_LEVEL=warn")
        self.assertEqual(b"\x7fELF", (self.directory / "checked").read_bytes()[:4])

    def test_aBundleNamesTheGnuProgramsThatItRequires(self) -> None:
        self.stub("date", "exit 1")
        bundle = write(self.directory / "bundle.tar.gz", "earlier")
        said = run(SCRIPTS / "deploy", "bundle", bundle, "--java", "none", code=1, **self.environment)
        self.assertRegex(said, r"missing:\n  - GNU tar .*\n  - GNU coreutils")
        self.assertEqual("earlier", bundle.read_text())

    def test_theLauncherNamesTheBashThatItRequires(self) -> None:
        old_bash = write(self.directory / "old-bash", "BASH_VERSION=3.2.57\nenable -n declare mapfile\n")
        self.assertIn("brew install bash", run(LAUNCHER, "--launcher-help", code=2, BASH_ENV=str(old_bash)))
