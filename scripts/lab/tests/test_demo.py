"""Checks how the demo and setup get etcd, and what the demo does before the sandbox starts. Java, Maven and etcd are stubs."""

import os
import shutil
import sys

import pytest

from emulators.etcd_releases import THIS_SYSTEM, serve_release
from support import SCRIPTS, DirectoryTest, run, write

pytestmark = pytest.mark.suite(name="scripts")

EVERYWHERE = "bash cat curl dirname grep locale mkdir mktemp mv readlink rm sed uname"
ON_LINUX = "awk chmod cp cut env find flock git gzip head openssl pkill sha256sum sort tar touch xargs"


class DemoTest(DirectoryTest):
    def setUp(self):
        super().setUp()
        self.scripts = self.directory / "my code/scripts"
        shutil.copytree(SCRIPTS, self.scripts, symlinks=True, ignore=shutil.ignore_patterns("*.py", "__pycache__"))
        self.stub("bin/java", 'printf "%s\\n" "$@"; [[ $* != *--script* ]] || cat "${@: -1}"')
        self.stub("bin/javac", "echo javac 25")
        self.stub("bin/mvn", "echo Apache Maven 3.10.3")
        for name in ("etcd", "etcdctl"):
            self.stub(f"programs/{name}", "echo etcd Version: 3.5.0")

    def machine(self, programs=ON_LINUX, system=THIS_SYSTEM):
        for name in f"{EVERYWHERE} {programs}".split():
            if not (link := self.directory / "bin" / name).exists():
                link.symlink_to(shutil.which(name))
        self.url = serve_release(self.directory / "releases", self.directory / "programs", system)

    def with_apt(self, mirror):
        keys = self.scripts / "lab/tools/machine.sh"
        write(keys, keys.read_text().replace("DEBIAN_KEYS=", "DEBIAN_KEYS=/dev/null # "))
        self.stub("bin/apt-get", f"[[ $* != *indextargets* ]] || echo {mirror}")
        self.stub("bin/dpkg", f'mkdir -p "$3/usr"; cp -R {self.directory}/programs "$3/usr/bin"')

    def start(self, script="demo", *options, code=0, directory=None, **more):
        variables = [f"PATH={self.directory}/bin", f"HOME={self.directory}/my home", f"ETCD_RELEASES_URL={self.url}"]
        variables += [f"{name}={value}" for name, value in more.items()]
        directory = directory or self.scripts.parent
        return run("env", "-i", "-C", directory, *variables, (self.scripts / script).relative_to(directory), *options, code=code)

    def etcd_of_commit(self):
        """The output of setup, which fails after etcd, because this copy has no packages for Python."""
        self.stub("bin/python3", "")
        self.stub("bin/node", "echo v26.0.0")
        self.stub("bin/npm", "")
        return self.start("lab/setup", "--commit", "--no-linters", code=None)

    def test_withoutAptEtcdIsDownloadedOnceAndBeforeTheBuild(self):
        self.machine()
        self.assertRegex(self.start("demo", "--all"), r"(?s)\Adownloading .*building the jar.*--etcd\n[^\n]*/my home/.*\ncut leader\n")
        self.assertNotIn("downloading", self.start())
        self.assertRegex(self.etcd_of_commit(), r"\AETCD_37=.*/etcd-v3")

    def test_theDownloadComesBeforeTheEtcdOfADebianMirror(self):
        self.with_apt(mirror="file:/mirror")
        self.machine()
        self.assertRegex(self.etcd_of_commit(), r"\Adownloading .*\nETCD_37=.*/etcd-v3")
        self.assertRegex(self.start(), "--etcd\n.*/etcd-v3")

    def test_withoutTheDownloadTheDemoTakesTheEtcdOfADebianMirror(self):
        self.with_apt(mirror="file:/mirror")
        self.machine()
        self.url += "/missing"
        self.assertRegex(self.start(), r"(?s)going on with the etcd in .*--etcd\n[^\n]*/etcd-3\.5\n")
        self.with_apt(mirror="")
        self.assertRegex(self.start(code=1, LAB_HOME=self.directory / "other"), r"apt has no Debian mirror\n\Z")

    def test_withoutTheDownloadSetupBuildsEtcdAndTheDemoUsesIt(self):
        self.machine()
        self.url += "/missing"
        self.assertRegex(self.etcd_of_commit(), r"set ETCD_RELEASES_URL\nsetup: with Go .*\n\Z")
        version = run("env", "-C", self.scripts.parent, "bash", "-c", "source scripts/lab/tools/machine.sh; etcd_of_new_stacks").strip()
        self.stub("built", f"echo etcd Version: {version.removeprefix('v')}")
        self.stub("bin/go", f'echo go1.27.0; [[ $3 != build ]] || cp {self.directory}/built "$8"')
        self.assertRegex(self.etcd_of_commit(), f"(?s)building etcd {version} .*\nETCD_37=[^\n]*/etcd-{version}\n")
        said = self.start()
        self.assertRegex(said, f"--etcd\n.*/etcd-{version}\n")
        self.assertNotIn("downloading", said)

    def test_anArchiveWithAnotherSumIsNeitherKeptNorRun(self):
        self.machine()
        (archive,) = self.directory.glob("releases/*/*.tar.gz")
        archive.write_bytes(archive.read_bytes() + b"\0")
        self.assertRegex(self.start(code=1), r"does not have the sum .*\n\Z")
        self.assertEqual([], [file for file in (self.directory / "my home").rglob("*") if file.is_file()])

    def test_allThatIsMissingIsNamedAtOnce(self):
        self.stub("bin/javac", "echo javac 11.0.2")
        (self.directory / "bin/mvn").unlink()
        self.machine("gzip sha256sum")
        self.assertRegex(self.start(code=1), r"\Ademo: missing: JDK 25.* has 11.0\ndemo: missing: Maven.*\ndemo: missing: the program tar\n\Z")

    def test_aProgramThatFailsIsQuotedAndAnOldJdkHidesNothing(self):
        self.stub("bin/javac", "echo javac 11.0.2")
        self.stub("bin/mvn", "echo Unrecognized VM option; exit 1")
        self.machine()
        self.assertRegex(self.start(code=1, ETCD_37="/gone"), r"has 11.0\n.*mvn fails: Unrecognized VM option\n.*missing: /gone.*\n\Z")

    def test_anOldJavaIsNamedBesideANewCompiler(self):
        self.stub("bin/java", """echo 'openjdk version "17.0.9"'""")
        self.machine()
        self.assertRegex(self.start(code=1), r"\Ademo: missing: Java 25 or newer \(apt: openjdk-25-.*\). This machine has 17.0\n\Z")

    def test_aCacheAndACloneThatCannotBeWrittenAreNamedFirst(self):
        self.machine()
        write(self.scripts.parent / "target", "")
        write(self.directory / "my home", "")
        for said in (self.start(code=1), self.etcd_of_commit()):
            self.assertRegex(said, r"missing: permission to write .*/my home/.cache/etcd-aws-lab. Set LAB_HOME")
            self.assertRegex(said, r"missing: permission to write .*/my code/target")
        (self.scripts.parent / "target").unlink()
        self.assertRegex(self.start(LAB_HOME=self.directory / "other"), "--etcd\n.*/other/etcd-v3")

    def test_theHelpNeedsNoVariable(self):
        self.assertIn("LAB_HOME", run("env", "-i", f"PATH={os.defpath}", self.scripts / "demo", "--help"))

    def test_theJarIsFoundInTheCloneOrFromTheCurrentDirectory(self):
        self.machine()
        self.assertRegex(self.start("demo", "--jar", "my.jar", code=1), r"\Ademo: missing: the jar .*/my.jar\n\Z")
        for place, found in ((self.directory, f"{self.directory}/my.jar"), (self.scripts.parent, "my.jar")):
            write(place / "my.jar", "")
            self.assertIn(f"-jar\n{found}\n", self.start("demo", "--jar", "my.jar", directory=self.directory))

    def test_theOtherStoriesFollowOnlyWithAll(self):
        self.machine()
        self.assertRegex(self.start(), r"\nread-back\n\n== Try next\n")
        self.assertRegex(self.start("demo", "--all"), r"(?s)\nread-back\n.*\nstory undo\n.*\n== Try next\n")
        self.start("demo", "--all", "--try", code=2)

    def test_aJarIsBuiltOnlyIfASourceHasChangedSinceTheLastBuildBegan(self):
        self.machine()
        clone = self.scripts.parent
        for name in ("pom.xml", "application.conf", "LICENSE", "NOTICE", ".mvn/jvm.config", "src/main/Old.java"):
            write(clone / name, "")

        def at(seconds, *paths):
            for path in paths:
                os.utime(clone / path, (seconds, seconds))

        at(1, *clone.rglob("[!s]*"), "src/main")
        for build in ("target/quick", "target"):
            at(3, write(clone / build / "classes/io/etcdaws/version.properties", ""))
            at(5, write(clone / build / "etcd-aws.jar", ""))
            said = self.start()
            self.assertIn(f"-jar\n{build}/etcd-aws.jar\n", said)
            self.assertNotIn("building", said)
        at(4, "src/main/Old.java")  # during the build
        self.assertIn("building", self.start())
        (clone / "src/main/Old.java").unlink()
        self.assertIn("building", self.start())

    def test_withoutTheDownloadAnEtcdOnThePathIsUsedIfItIsNewEnoughAndHasItsTools(self):
        self.machine()
        self.url += "/missing"
        for version, programs, is_used in (
            ("3.5.0", "etcd", False),
            ("3.3.25", "etcd etcdctl", False),
            ("3.4.23", "etcd etcdctl", True),
            ("3.6.0", "etcd etcdctl", False),
            ("3.6.0", "etcd etcdctl etcdutl", True),
        ):
            for name in programs.split():
                self.stub(f"bin/{name}", f"echo etcd Version: {version}")
            self.assertEqual(is_used, f"--etcd\n{self.directory}/bin/etcd\n" in self.start(code=0 if is_used else 1), f"{programs} of {version}")
        self.url = self.url.removesuffix("/missing")
        self.assertRegex(self.start(), "--etcd\n.*/etcd-v3")

    def test_whatHasBrokenInTheCacheIsInstalledAgain(self):
        self.machine()
        self.start()
        cache = self.directory / "my home/.cache/etcd-aws-lab"
        for name in ("etcd", "etcdctl"):
            next(cache.glob(f"etcd-v*/bin/{name}")).write_bytes(b"\x7fELF")
            self.assertIn("downloading", self.start())
        next(cache.glob("etcd-v*/bin/etcd")).unlink()
        write(self.scripts / "lab/pyproject.toml", "")
        write(cache / "python-packages/.made-from", "")
        self.assertRegex(self.etcd_of_commit(), r"downloading .*\nETCD_37=.*\nsetup: installing python-packages")

    def test_theDemoIgnoresCdpathAndGivesJavaALocale(self):
        self.stub("bin/java", "locale charmap")
        self.machine()
        (self.directory / "scripts").mkdir()
        self.assertRegex(self.start("demo", "--try", CDPATH=self.directory), r"(?s)\Adownloading .*\nUTF-8\n\Z")
        for name, value in (("LC_ALL", "C"), ("LANG", "xx_XX.UTF-8"), ("LC_CTYPE", "UTF-8")):
            self.assertRegex(self.start("demo", "--try", **{name: value}), r"\nUTF-8\n\Z")

    def test_onMacOsItAsksForAddressesUnpacksAZipAndIsolatesNoNode(self):
        self.stub("bin/uname", "[[ $1 == -s ]] && echo Darwin || echo arm64")
        self.stub("bin/readlink", f'[[ $1 != -* ]] && {shutil.which("readlink")} "$1"')
        self.stub("bin/shasum", f'[[ "$1 $2" == "-a 256" ]] && {shutil.which("sha256sum")} "$3"')
        self.stub("bin/unzip", f'"{sys.executable}" -m zipfile -e "$2" . && chmod +x */*')
        self.stub("bin/ifconfig", "echo inet 127.0.0.1 netmask 0xff000000")
        self.machine("chmod", "darwin-arm64")
        self.assertRegex(self.start(code=1), r"\Ademo: missing: loopback addresses.*\n\Z")
        self.stub("bin/ifconfig", "printf 'inet 127.77.0.%s netmask 0xff000000\\n' {1..20}")
        said = self.start("demo", "--all")
        self.assertRegex(said, r"(?s)darwin-arm64.zip.*\nlose follower\n.*\nrestore newest\n")
        self.assertNotRegex(said, r"\bcut\b")
