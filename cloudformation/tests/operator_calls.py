"""Calls the operator's scripts in every way that the last release offers, without AWS."""

import functools
import io
import json
import os
import shlex
import shutil
import subprocess
import tarfile
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]

# Each command and option of the released scripts, and each way to an exit code. "<" gives the answer to the script's question.
CALLS = """
deploy
deploy --help
deploy -h
deploy nonsense
deploy bundle
deploy bundle out.tar.gz --jar other.jar
deploy bundle out.tar.gz --jar missing.jar
deploy bundle out.tar.gz --packages packages --java none
deploy bundle out.tar.gz --packages packages --java java.tar.gz --architecture amd64
deploy bundle out.tar.gz --packages packages --java java.tar.gz --architecture arm64
deploy stack etcd
deploy stack etcd missing.yaml
deploy stack etcd template.yaml --nonsense
deploy stack etcd template.yaml --bundle java.tar.gz
deploy stack etcd template.yaml < no
deploy stack etcd template.yaml < yes
deploy stack etcd template.yaml --parameter Size=2 --yes
deploy stack etcd template.yaml --upload s3://bucket/a --bundle java.tar.gz --yes
deploy stack etcd template.yaml --upload s3://a.bucket/a --yes
deploy stack etcd template.yaml --newest-image amazon-linux-2023 --yes
deploy stack etcd template.yaml --newest-image debian-12 --yes
deploy stack etcd template.yaml --newest-image debian-13 --yes
deploy stack etcd template.yaml --skip-quorum-check --yes
deploy quickstart
deploy quickstart etcd --upload s3://bucket/a
deploy quickstart quick --parameter Size=2 --java none --skip-permission-check --yes
deploy quickstart quick --java none --skip-permission-check --skip-limit-check --yes
deploy stack etcd template.yaml --skip-limit-check --yes
deploy stack etcd restoring.yaml --restore-from s3://old/etcd --yes
deploy stack restored restoring.yaml --restore-from s3://old/etcd --accept-data-loss --yes
deploy stack unchanged template.yaml
deploy stack busy template.yaml --yes
destroy
destroy --help
destroy -h
destroy etcd --nonsense
destroy etcd < etcd
destroy etcd --snapshot-taken < yes
destroy etcd --snapshot-taken < etcd
iam-policy
iam-policy --help
iam-policy -h
iam-policy nonsense
iam-policy member --group etcd --region cn-north-1 --account 123456789012 --partition aws-cn
iam-policy --without tag
iam-policy --without hooks
iam-policy once
iam-policy proxy
iam-policy install --group etcd
iam-policy metrics
iam-policy audit --group etcd
iam-policy snapshots
iam-policy snapshots --bucket bucket/a
""".strip().splitlines()

# Stand-ins for what the scripts call. test_scripts.py tests them with the real AWS CLI.
STAND_INS = {
    "bin/aws": """case "$*" in
        *busy*StackStatus*) echo UPDATE_IN_PROGRESS ;;
        *delete-stack*) touch deleted ;;
        *StackStatus*) if rm deleted 2>/dev/null; then echo DELETE_COMPLETE; else echo UPDATE_COMPLETE; fi ;;
        *describe-stack-resources*ResourceStatus*) printf 'etcd\\tGroup\\tAWS::AutoScaling::AutoScalingGroup\\tetcd\\tCREATE_COMPLETE\\n' ;;
        *change-set-create-complete*unchanged*) exit 255 ;;
        *ExecutionStatus*) echo EXECUTE_COMPLETE ;;
        *StatusReason*) echo No updates are to be performed ;;
        *get-caller-identity*) echo 123456789012 arn:aws:iam::123456789012:user/operator ;;
        *describe-stacks*quick*Parameters*) printf 'TemplatesUrl\\thttps://example.com/t\\nArchitecture\\tamd64\\n' ;;
        *describe-stacks*restored*Parameters*) printf 'RestoreFrom\\ts3://old/etcd\\n' ;;
        *get-bucket-location*) echo None ;;
        *describe-stack-resources*AutoScalingGroup* | *describe-tags*) echo etcd ;;
    esac""",
    "bin/curl": 'while [[ $1 != -o ]]; do shift; done; cp java.tar.gz "$2"',
    "bin/sha256sum": f"""if (($#)); then exec {shutil.which("sha256sum")} "$@"; fi  # else: the download of Java, which is right
        echo "$(sed -n 's/^ *\\[amd64\\]=//p; s/^readonly JAVA_SHA256_AMD64=//p' scripts/deploy)  -" """,
    "scripts/package": 'cp "$1" "$2"',
}
# The bundle of the last release copies these.
FORMER_SCRIPTS = ("scripts/install", "scripts/systemd")
EMPTY_FILES = ("LICENSE", "NOTICE", "other.jar", "target/etcd-aws.jar", "target/packaging/a.jar", *FORMER_SCRIPTS, "packages/etcd-aws_1_all.deb", "packages/etcd-aws-1.noarch.rpm")


@functools.cache
def results(root: Path, script: str) -> dict[str, subprocess.CompletedProcess[str]]:
    """Runs all calls of a script of a release, or of today's. Other files that it needs are today's."""
    recording = root / f"{script}.json"  # of a script that only starts the jar of its release
    if recording.exists():
        return {call: subprocess.CompletedProcess(call, *result) for call, result in json.loads(recording.read_text()).items()}
    with tempfile.TemporaryDirectory() as name:
        directory = Path(name)
        shutil.copytree(ROOT / "scripts", directory / "scripts", ignore=shutil.ignore_patterns("lab"))
        shutil.copytree(root / "scripts", directory / "scripts", ignore=shutil.ignore_patterns("lab"), dirs_exist_ok=True)
        files = dict.fromkeys(EMPTY_FILES, "")
        files |= dict.fromkeys(("template.yaml", "cloudformation/quickstart.yaml"), "Parameters:\n  Size:\n    Type: String\n")
        files["restoring.yaml"] = "Parameters:\n  RestoreFrom:\n    Type: String\n  RestoreAcceptDataLoss:\n    Type: String\n"
        files |= {path: f"#!/bin/bash\n{text}\n" for path, text in STAND_INS.items()}
        for path, text in files.items():
            (directory / path).parent.mkdir(exist_ok=True)
            (directory / path).unlink(missing_ok=True)
            (directory / path).write_text(text)
            (directory / path).chmod(0o755)
        with tarfile.open(directory / "java.tar.gz", "w:gz") as archive:
            java = tarfile.TarInfo("jre/bin/java")
            java.mode = 0o755
            archive.addfile(java, io.BytesIO())
        environment = {"PATH": f"{directory}/bin:{os.environ['PATH']}", "AWS_REGION": "us-east-1"}
        environment |= {"JVM_JAR": f"{root}/target/etcd-aws.jar", "JVM_SETTINGS": "/dev/null", "JVM_ARCHIVE": "/dev/null/archive"}

        def run(call: str) -> subprocess.CompletedProcess[str]:
            command, _, answer = call.partition(" < ")
            arguments = ["bash", *shlex.split(f"scripts/{command}")]
            return subprocess.run(arguments, input=f"{answer}\n", cwd=directory, env=environment, capture_output=True, text=True)

        return {call: run(call) for call in CALLS if call.split()[0] == script}
