"""Checks that the launcher uses no class archive that could harm a start."""

import os

import pytest

from support import LAUNCHER, LAUNCHER_SETTINGS, DirectoryTest, run, wait_until, write

pytestmark = [pytest.mark.suite(name="node-scripts"), pytest.mark.jar]

# Java also writes the archive if the program ends with an error.
JAVA = 'for option; do case $option in -XX:AOTCacheOutput=*) echo classes >"${option#*=}" ;; esac; done; exit '


class ClassArchiveTest(DirectoryTest):
    def test_onlyAWholeRehearsalLeavesAnArchive(self) -> None:
        archive = self.directory / "cache/classes.jsa"
        write(self.directory / "release", 'JAVA_VERSION="25"')
        settings = LAUNCHER_SETTINGS | {"ETCD_AWS_JAVA_HOME": str(self.directory), "JVM_ARCHIVE": str(archive)}
        for rehearsal, launcher, files in ((1, 2, []), (0, 0, [archive, archive.with_suffix(".jsa.java")])):
            self.stub("bin/java", f"{JAVA}{rehearsal}")
            run(LAUNCHER, "--launcher-archive", code=launcher, **settings)
            self.assertEqual(files, sorted(archive.parent.iterdir()))

    def test_anotherBuildOfJavaOrAnotherJarGetsANewArchive(self) -> None:
        archive, jar = self.directory / "cache/classes.jsa", write(self.directory / "a.jar", "")
        release = write(self.directory / "release", 'JAVA_VERSION="25.0.2"')
        self.stub("bin/java", f'echo "$*"; {JAVA}0')
        settings = LAUNCHER_SETTINGS | {"ETCD_AWS_JAVA_HOME": str(self.directory), "JVM_ARCHIVE": str(archive), "JVM_JAR": str(jar)}

        def uses_archive() -> bool:
            return f"-XX:AOTCache={archive} " in run(LAUNCHER, "--once", **settings)

        run(LAUNCHER, "--launcher-archive", **settings)
        archive.write_text("current")
        run(LAUNCHER, "--launcher-archive", **settings)
        self.assertTrue(uses_archive())
        self.assertEqual("current", archive.read_text())

        for changed in (release, jar):
            write(archive, "stale")
            write(changed, 'JAVA_VERSION="25.0.3"')
            os.utime(changed, (0, 0))  # A package keeps the times of its build.
            self.assertFalse(uses_archive())
            wait_until(uses_archive, "a start has renewed the archive")
            self.assertEqual("classes\n", archive.read_text())

    def test_javaTakesClassesFromTheArchiveButNoMachineCode(self) -> None:
        run(LAUNCHER, "--launcher-archive", **LAUNCHER_SETTINGS)
        said = run(LAUNCHER, "--version", JVM_OPTIONS="-Xlog:class+load,aot+codecache*=debug", **LAUNCHER_SETTINGS)
        self.assertRegex(said, r"io\.etcdaws\.\S+ source: shared objects file")
        self.assertNotRegex(said, r"(?i)read blob|loaded \d+ AOT code entries")
