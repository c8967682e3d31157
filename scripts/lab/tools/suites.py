"""The suites of scripts/test. None may take more than 15 minutes on two processors.

They start in this order. Short ones come last, so that no processor is idle for long at the end. Those with machines stand together,
because the many processes of a machine take the CPU time from integration tests.
"""

import dataclasses
from pathlib import Path

from emulators.installations import INSTALLATIONS
from tools.suite import (
    Suite,
    Tools,
    integration_classes,
    integration_tests,
    maven,
    python_tests,
    unit_tests,
)


def preparation(suites: list[Suite]) -> list[Suite]:
    """The steps that the suites name in `after`."""
    option = max(suite.tools for suite in suites).setup_option
    steps = [
        Suite("tools", f'scripts/lab/tools/setup {option} >"$SCRATCH/tools"', after=()),
        Suite("classes", maven("test -DskipTests"), after=()),
        # It leaves the classes alone, because the unit tests may already use them.
        Suite("jar", maven("package -Dmaven.resources.skip -Dmaven.main.skip -Dmaven.test.skip"), after=("classes",)),
        # The tests start the program hundreds of times. A class archive saves most of the CPU time of a start.
        Suite("archive", f'ETCD_AWS_JAVA_HOME="$JAVA_25" JVM_JAR="$PWD/target/etcd-aws.jar" {ARCHIVE}', after=("tools", "jar")),
    ]
    needed = {name for suite in suites for name in suite.after}
    for step in reversed(steps):
        if step.name in needed:
            needed.update(step.after)
    return [step for step in steps if step.name in needed]


def java(name: str, features: str, classes: str, tools: Tools = Tools.INTEGRATION, needs_root: bool = False) -> Suite:
    return Suite(name, integration_classes(classes), tuple(features.split()), tools, needs_root)


def python(name: str, features: str, jobs: str, tools: Tools = Tools.INTEGRATION, needs_root: bool = False) -> Suite:
    return Suite(name, python_tests(jobs), tuple(features.split()), tools, needs_root)


def machines(name: str, features: str, jobs: str) -> Suite:
    return python(name, features, jobs, Tools.DEPLOY, needs_root=True)


def with_own_mounts(suite: Suite) -> Suite:
    return dataclasses.replace(suite, command=f"unshare --mount bash -e <<'END'\n{suite.command}\nEND")


def cluster_lives() -> list[Suite]:
    """One suite for each set-up. Root adds the IPv6 addresses."""
    lines = (Path(__file__).parents[3] / "src/test/resources/set-ups.txt").read_text().splitlines()
    count = sum(1 for line in lines if line.strip() and not line.startswith("#"))
    features = ("life", "membership", "backup", "health")
    return [
        Suite(f"life-{number}", integration_classes("ClusterLifeIT", f"-Dlab.set-up={number}"), features, Tools.INTEGRATION, needs_root=True)
        for number in range(1, count + 1)
    ]


def installations() -> list[Suite]:
    """One suite for three installations."""
    names = list(INSTALLATIONS)
    suites = []
    for first in range(0, len(names), 3):
        suite = machines(f"machines-installations-{first // 3 + 1}", "node installations", "installations")
        suites.append(dataclasses.replace(suite, command=f"INSTALLATIONS={','.join(names[first : first + 3])} {suite.command}"))
    return suites


def slow_unit_tests(name: str, features: str, classes: list[str]) -> Suite:
    # These run long enough to benefit from the C2 compiler.
    options = f"-Dgroups='slow & !root' -Dtest='{','.join(classes)}' -Dsurefire.java.options="
    return Suite(name, unit_tests(options), tuple(features.split()), after=("classes",))


ARCHIVE = "JVM_ARCHIVE=target/etcd-aws.archive scripts/etcd-aws --launcher-archive"
DEMONSTRATION = """JVM_JAR="$PWD/target/etcd-aws.jar" JVM_ARCHIVE="$SCRATCH/demo.archive" scripts/etcd-aws --launcher-archive
    set -o pipefail
    ETCD_35="" PATH="$ETCD_36/bin:$PATH" JVM_OPTIONS="-XX:SharedArchiveFile=$SCRATCH/demo.archive -XX:TieredStopAtLevel=1" \\
        scripts/demo --jar target/etcd-aws.jar 2>&1 | tee "$SCRATCH/demo.output"
    if grep -q SLF4J "$SCRATCH/demo.output"; then echo "the demo has printed warnings of SLF4J" && exit 1; fi"""
SEEDS = ["SimulationTest"]
SEEDS_OF_DATA = ["RebuildSimulationTest", "RestoreSimulationTest", "NewGroupSimulationTest"]
MUTANTS = ["MutantsTest", "ExplorationTest", "SmallWorldsTest"]
FAST_JOBS = "templates larger_losses quickstart_template released_stacks what_outlives runner suites"
# From the jobs of the suite deploy-scripts: the documents, the units, and one run each of deploy and destroy.
SINGLE_TESTS = (
    "DocumentationTest HelpTest UnitsTest"
    " test_oneCommandLeadsToTheCommandThatWritesAKeyAndAgainToAnUpdate test_itShowsTheProgressAndEndsWithTheLastSnapshotAndWhatStays"
)

# These need no root.
COMMIT = [
    # Debian's etcd needs no compiler. The suites of the features run the same tests with the etcd of new stacks.
    Suite("capabilities", 'unset ETCD_36; PATH="$ETCD_OF_COMMIT/bin:$PATH"; ' + integration_tests("-Dit.groups=capability -Dit.forks=2")),
    # Another suite runs beside it, so a second process would only load and compile everything again.
    Suite("unit", unit_tests("-Dsurefire.forks=1"), after=("classes",)),
    Suite("scripts", python_tests(f"{FAST_JOBS} {SINGLE_TESTS}"), ("deploy",), after=("tools",)),
]
LINTERS = [
    # After the jar, because two runs of Maven must not download the same file at once.
    Suite("analysis", maven("-Panalysis test-compile"), after=("jar",)),
    Suite("lint", "scripts/lab/tools/lint", after=("tools",)),
]

ALL = [
    *cluster_lives(),
    java("rebuild", "membership", "RebuildIT"),
    java("own-data", "membership", "DamageIT WhoseDataIT"),
    java("rollback", "membership", "RolledBackVolumeIT DisruptedZoneIT"),
    java("compare", "membership backup", "CompareIT ConfirmedSnapshotIT EtcdCalibrationIT"),
    java("periodic", "membership", "PeriodicIT LifecycleIT LaunchHookIT JoinIT"),
    java("hand-work", "membership", "HandWorkIT HandMadeMembersIT LocalPeerUrlIT OverruledTagIT EtcdsOwnOptionsIT"),
    java("set-ups", "membership backup health", "IpFamilyIT SharedLocationIT ManyLeasesIT", needs_root=True),
    java("faults", "membership", "BadDiskIT FailureIT FaultIT HandOverIT", needs_root=True),
    java("restore", "backup", "RestoreIT RestoredQuotaIT StopFirstIT ReleasedBackupIT IncompleteBackupIT"),
    java("restore-bad-day", "backup", "BadDayRestoreIT"),
    java("restore-advice", "backup", "RestoreAdviceIT BackupConfigurationsIT EarlierGroupIT"),
    java("advised-restore", "backup health", "AdvisedRestoreIT DifferingSurvivorIT"),
    with_own_mounts(java("power", "backup membership", "PowerFailureIT", needs_root=True)),
    with_own_mounts(python("power-of-node", "node", "power_failure", needs_root=True)),
    java("recovery", "backup", "RecoveryIT"),
    java("failed-instances", "backup", "FailedInstancesIT"),
    java("recording", "backup", "ContinuousBackupIT PromptBackupIT"),
    java("replay", "backup", "ExactRestoreIT ProvenMomentIT LongRetentionIT MissingFileIT RandomHistoryIT"),
    java("snapshots", "backup", "BackupAnywhereIT LateFilesIT SnapshotFaultsIT SnapshotIT UsageIT"),
    java("undo", "backup", "UndoIT"),
    java("kubernetes", "backup", "KubernetesIT NamespaceIT", Tools.DEPLOY),
    java("kubernetes-evidence", "backup", "NamespaceEvidenceIT", Tools.DEPLOY),
    java("upgrades", "maintenance membership", "DiskSpaceIT EtcdUpgradeIT MixedReleasesIT UpgradeIT"),
    java("status", "health node", "AdviceIT DoctorIT PageIT StatusIT AuthenticationIT CertificatesIT CompanyAuthorityIT CompanyNetworkIT PackedJarIT"),
    java("first-hour", "sandbox", "FirstHourIT SandboxIT"),
    machines("machines-etcd-upgrade", "node maintenance", "runbooks_upgrade"),
    machines("machines-service", "node", "periodic_service periodic_template"),
    machines("machines-faults", "node membership", "periodic_faults dry_run"),
    machines("machines-upgrade", "node", "upgrade_nodes runbooks_rotation"),
    machines("machines-takeover", "node membership", "takeover"),
    *installations(),
    machines("machines-restore", "node backup", "runbooks_restore new_stack"),
    machines("machines-recovery", "node backup", "recovery"),
    machines("machines-boot", "node deploy", "cloud_init image lab_hosts"),
    machines("machines-proxy", "proxy", "proxy_machines proxy_check"),
    machines("machines-terraform", "node deploy terraform", "terraform_machines"),
    python("terraform-modules", "deploy terraform", "terraform_drift terraform_validate", Tools.DEPLOY, needs_root=True),
    python("terraform-example", "deploy terraform", "terraform_example", Tools.DEPLOY, needs_root=True),
    python("terraform-updates", "deploy terraform", "terraform_updates", Tools.DEPLOY, needs_root=True),
    python("other-tools", "deploy", "other_tools", Tools.DEPLOY, needs_root=True),
    slow_unit_tests("seeds", "membership backup maintenance", SEEDS),
    slow_unit_tests("seeds-of-data", "membership backup", SEEDS_OF_DATA),
    slow_unit_tests("mutants", "membership backup maintenance", MUTANTS),
    slow_unit_tests("slow-unit", "membership backup maintenance node", ["*Test", *(f"!{name}" for name in SEEDS + SEEDS_OF_DATA + MUTANTS)]),
    python("node-scripts", "node", "released_node node_formats setup old_commands single_sign_on reports package", needs_root=True),
    python("deploy-scripts", "deploy", "deploy destroy scripts lost_region restore_check settings_check policies stack_formats lint"),
    python("permissions", "deploy membership backup", "permissions"),
    python("page", "health sandbox", "page monitoring sandbox"),
    python("benchmark", "backup", "benchmark"),
    Suite("demo", DEMONSTRATION, ("sandbox",), Tools.INTEGRATION),
    Suite("root-unit", unit_tests("-Dgroups=root -DexcludedGroups="), ("node",), needs_root=True, after=("classes",)),
    *LINTERS,
    *COMMIT,
]
