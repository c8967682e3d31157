"""Runs the script of the workflow that watches the pinned Java and etcd, against a server with the APIs of Adoptium and GitHub."""

import json
import shutil

import pytest
from werkzeug import Request, Response

from server import listen, serve
from support import SCRIPTS, DirectoryTest, run, write

pytestmark = pytest.mark.suite(name="deploy-scripts")


class CheckPinsTest(DirectoryTest):
    def setUp(self) -> None:
        super().setUp()
        self.java = ["jdk-25.0.5+8", "jdk-25.0.4.1+9", "jdk-25+36"]
        self.etcd = {"v3.7.12": False, "v3.6.11": True, "v3.6.10-rc.0": False, "v3.6.9": False, "v3.5.37": False}  # whether it is a prerelease
        self.failure: Response | None = None
        self.tokens: dict[str, str | None] = {}
        url = serve(listen(self.answer))
        self.environment = {"ADOPTIUM_API_URL": url, "GITHUB_API_URL": url, "GITHUB_TOKEN": "token", "no_proxy": "*"}
        write(self.directory / "operator/deploy", "readonly ETCD_VERSION=3.6.9\nreadonly JAVA_VERSION=25.0.5+8\n")
        (self.directory / "developer").mkdir()
        self.script = shutil.copy(SCRIPTS / "developer/check-pins", self.directory / "developer")

    def answer(self, request: Request) -> Response:
        self.tokens[request.path.split("/")[1]] = request.headers.get("Authorization")
        if request.path == "/repos/etcd-io/etcd/releases":
            return Response(json.dumps([{"tag_name": tag, "draft": False, "prerelease": early} for tag, early in self.etcd.items()]))
        if (request.path, request.args.get("version"), request.args.get("release_type")) == ("/v3/info/release_names", "[25,26)", "ga"):
            return self.failure or Response(json.dumps({"releases": self.java}))
        return Response(status=404)

    def check(self, code: int) -> str:
        return run(self.script, code=code, **self.environment)

    def test_otherMinorVersionsAndPrereleasesDoNotCountAndOnlyGitHubGetsItsToken(self) -> None:
        self.assertEqual("Java 25.0.5+8 is the newest patch release\netcd 3.6.9 is the newest patch release\n", self.check(0))
        self.assertEqual({"v3": None, "repos": "Bearer token"}, self.tokens)

    def test_eachKindOfNewerJavaFails(self) -> None:
        for newer in ("25.0.5+8.1", "25.0.5+10", "25.0.5.1+2", "25.0.10+1"):
            self.java.append(f"jdk-{newer}")
            self.assertIn(f"Java 25.0.5+8 is outdated: {newer} is released", self.check(1))

    def test_aJavaWithAnUnknownKindOfNameFailsUnlessItIsAnEarlyAccessBuild(self) -> None:
        self.java.append("jdk-25.0.6+3-ea-beta")
        self.check(0)
        self.java.append("jdk-25.0.6+7-LTS")
        self.assertRegex(self.check(1), r"^cannot check Java .*jdk-25\.0\.6\+7-LTS")

    def test_aNewerEtcdFails(self) -> None:
        self.etcd["v3.6.10"] = False
        self.assertIn("etcd 3.6.9 is outdated: 3.6.10 is released", self.check(1))

    def test_aCheckThatCannotRunFailsAndTheOtherOneStillRuns(self) -> None:
        for self.failure in (Response(status=503), Response("<html>"), Response("{}"), Response('{"releases": []}'), Response('{"releases": ["jdk-25+36"]}')):
            self.assertRegex(self.check(1), "^cannot check Java .*\netcd 3.6.9 is the newest")

    def test_itReadsThePinsOfDeploy(self) -> None:
        self.assertRegex(run(SCRIPTS / "developer/check-pins", code=1, **self.environment), r"Java \d+\..*\n.*etcd 3\.")
