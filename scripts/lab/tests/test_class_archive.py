"""Checks that the launcher uses no class archive that could harm a start."""

import pytest

from support import ARCHIVE, JAR, LAUNCHER, LAUNCHER_SETTINGS, DirectoryTest, run, write

pytestmark = [pytest.mark.suite(name="node-scripts"), pytest.mark.jar]

# Java also writes the archive if the program ends with an error.
JAVA = 'for option; do case $option in -XX:AOTCacheOutput=*) echo classes >"${option#*=}" ;; esac; done; exit '


class ClassArchiveTest(DirectoryTest):
    def test_onlyAWholeRehearsalLeavesAnArchive(self) -> None:
        archive = self.directory / "cache/classes.jsa"
        write(self.directory / "release", 'JAVA_VERSION="25"')
        settings = LAUNCHER_SETTINGS | {"ETCD_AWS_JAVA_HOME": str(self.directory), "JVM_ARCHIVE": str(archive)}
        for rehearsal, launcher, files in ((1, 2, []), (0, 0, [archive])):
            self.stub("bin/java", f"{JAVA}{rehearsal}")
            run(LAUNCHER, "--launcher-archive", code=launcher, **settings)
            self.assertEqual(files, list(archive.parent.iterdir()))

    def test_javaTakesClassesFromTheArchiveButNoMachineCode(self) -> None:
        if not ARCHIVE.exists() or ARCHIVE.stat().st_mtime < JAR.stat().st_mtime:
            run(LAUNCHER, "--launcher-archive", **LAUNCHER_SETTINGS)
        said = run(LAUNCHER, "--version", JVM_OPTIONS="-Xlog:class+load,aot+codecache*=debug", **LAUNCHER_SETTINGS)
        self.assertRegex(said, r"io\.etcdaws\.\S+ source: shared objects file")
        self.assertNotRegex(said, r"(?i)read blob|loaded \d+ AOT code entries")
