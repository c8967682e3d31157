"""The suites of scripts/test. None may take more than 15 minutes on two processors, except the acceptance, which waits for alarms.

A test names its suite: with @Tag("NAME") on a Java class, or with pytest.mark.suite(name="NAME").

The suites start in this order. Short ones come last, so that no processor is idle for long at the end. Those with machines stand together,
because the many processes of a machine take the CPU time from integration tests.
"""

from dataclasses import replace
from pathlib import Path

from emulators.installations import INSTALLATIONS
from tools.suite import (
    Suite,
    Tools,
    integration_tests,
    maven,
    python_tests,
    setup_options,
    unit_tests,
)

MAKE_ARCHIVE = 'ETCD_AWS_JAVA_HOME="$JAVA_25" JVM_JAR="$PWD/target/etcd-aws.jar" JVM_ARCHIVE=target/etcd-aws.archive scripts/etcd-aws --launcher-archive'


def preparation(suites: list[Suite]) -> list[Suite]:
    """The steps that the suites name in `after`."""
    steps = [
        Suite("tools", f'scripts/lab/tools/setup {setup_options(suites)} >"$SCRATCH/tools"', after=()),
        Suite("classes", maven("test -DskipTests"), after=()),
        # It leaves the classes alone, because the unit tests may already use them.
        Suite("jar", maven("package -Dmaven.resources.skip -Dmaven.main.skip -Dmaven.test.skip"), after=("classes",)),
        # The tests start the program hundreds of times. A class archive saves most of the CPU time of a start.
        Suite("archive", MAKE_ARCHIVE, after=("tools", "jar")),
    ]
    needed = {name for suite in suites for name in suite.after}
    for step in reversed(steps):
        if step.name in needed:
            needed.update(step.after)
    return [step for step in steps if step.name in needed]


def java(name: str, features: str, tools: Tools = Tools.INTEGRATION, needs_root: bool = False) -> Suite:
    return Suite(name, integration_tests(name), tuple(features.split()), tools, needs_root)


def python(name: str, features: str, tools: Tools = Tools.INTEGRATION, needs_root: bool = False) -> Suite:
    return Suite(name, python_tests(name), tuple(features.split()), tools, needs_root)


def machines(name: str, features: str) -> Suite:
    return python(name, features, Tools.DEPLOY, needs_root=True)


def with_own_mounts(suite: Suite) -> Suite:
    return replace(suite, command=f"unshare --mount bash -e <<'END'\n{suite.command}\nEND")


def cluster_lives() -> list[Suite]:
    """One suite for each set-up. Root adds the IPv6 addresses."""
    lines = (Path(__file__).parents[3] / "src/test/resources/set-ups.txt").read_text().splitlines()
    count = sum(1 for line in lines if line.strip() and not line.startswith("#"))
    features = ("life", "membership", "backup", "health")
    return [
        Suite(f"life-{number}", integration_tests("life", f"-Dlab.set-up={number}"), features, Tools.INTEGRATION, needs_root=True)
        for number in range(1, count + 1)
    ]


def installations() -> list[Suite]:
    """One suite for three installations."""
    names = list(INSTALLATIONS)
    suite = machines("machines-installations", "node installations")
    return [
        replace(suite, name=f"{suite.name}-{first // 3 + 1}", command=f"INSTALLATIONS={','.join(names[first : first + 3])} {suite.command}")
        for first in range(0, len(names), 3)
    ]


def slow_unit_tests(name: str, features: str, tags: str = "") -> Suite:
    # These run long enough to benefit from the C2 compiler.
    options = f"-Dgroups='slow & {tags or name}' -DexcludedGroups=root -Dsurefire.java.options="
    return Suite(name, unit_tests(options), tuple(features.split()), after=("classes",))


# Another suite runs beside the unit tests, so a second process would only load and compile everything again.
ONE_PROCESS = "-Dsurefire.forks=1"

FAST = [
    Suite("unit", unit_tests(f"{ONE_PROCESS} -DexcludedGroups=slow,root,thorough"), ("commit",), after=("classes",)),
    Suite("scripts", python_tests("scripts", "and not linters and not thorough"), ("commit", "deploy"), after=("tools",)),
]
# Its two processes run a group each, and need a processor each. With less, the timeouts of the program expire.
CAPABILITIES = Suite("capabilities", integration_tests("'capability&!thorough'", forks=2), ("commit",), runs_alone=True)
# scripts/test runs these. They need no root.
COMMIT = [*FAST, CAPABILITIES]
# .ci/run adds these and the linters.
THOROUGH = [
    Suite("thorough-unit", unit_tests(f"{ONE_PROCESS} -Dgroups=thorough"), ("commit",), after=("classes",)),
    Suite("thorough-scripts", python_tests("scripts", "and not linters and thorough"), ("commit", "deploy"), after=("tools",)),
    Suite("thorough-jar", integration_tests("thorough"), ("commit",)),
]
LINTERS = [
    # After the jar, because two runs of Maven must not download the same file at once.
    Suite("analysis", maven("-Panalysis test-compile"), after=("jar",)),
    Suite("lint", "scripts/lab/tools/lint; " + python_tests("scripts", "and linters"), after=("tools",), needs_linters=True),
]
CI = [*FAST, *THOROUGH, *LINTERS, CAPABILITIES]

ALL = [
    *cluster_lives(),
    java("rebuild", "membership"),
    java("own-data", "membership"),
    java("rollback", "membership"),
    java("compare", "membership backup"),
    java("dispute", "membership"),
    java("once-alone", "membership"),
    java("periodic", "membership"),
    java("clients", "membership backup"),
    java("hindsight", "membership"),
    java("crashing-learner", "membership"),
    java("reachability", "membership", needs_root=True),
    java("hand-work", "membership"),
    java("set-ups", "membership backup health", needs_root=True),
    java("etcd-settings", "membership health", needs_root=True),
    java("unread-facts", "membership", needs_root=True),
    java("founders", "membership"),
    java("etcd-options", "membership", needs_root=True),
    java("faults", "membership", needs_root=True),
    java("failures", "membership", needs_root=True),
    java("restore", "backup"),
    java("restore-bad-day", "backup"),
    java("restore-advice", "backup"),
    java("advised-restore", "backup health"),
    with_own_mounts(java("power", "backup membership", needs_root=True)),
    with_own_mounts(python("power-of-node", "node", needs_root=True)),
    java("recovery", "backup upgrades"),
    java("failed-instances", "backup"),
    java("recording", "backup"),
    java("replay", "backup"),
    java("survivor", "backup"),
    with_own_mounts(java("volumes", "backup membership", needs_root=True)),
    java("snapshots", "backup"),
    java("undo", "backup"),
    java("kubernetes", "backup", Tools.DEPLOY),
    java("kubernetes-evidence", "backup", Tools.DEPLOY),
    java("leases", "backup", Tools.DEPLOY),
    with_own_mounts(java("large-leases", "backup", needs_root=True)),
    java("other-backups", "backup"),
    java("upgrades", "maintenance membership"),
    java("status", "health node"),
    java("alerts", "health"),
    java("alerts-scraped", "health"),
    java("first-hour", "sandbox"),
    machines("machines-acceptance", "acceptance"),
    machines("machines-etcd-upgrade", "node maintenance"),
    machines("machines-etcd-downgrade", "node maintenance"),
    machines("machines-service", "node"),
    machines("machines-faults", "node membership"),
    machines("machines-upgrade", "node"),
    machines("machines-java", "node"),
    machines("machines-takeover", "node membership"),
    machines("machines-neighbor", "node membership"),
    machines("machines-authority", "node"),
    machines("machines-tls", "node tls remote"),
    machines("machines-tls-bad-day", "node tls"),
    *installations(),
    machines("machines-operator", "node remote"),
    machines("machines-restore", "node backup"),
    machines("machines-new-stack", "machines-restore node backup"),
    machines("machines-patroni", "leases backup proxy"),
    machines("machines-recovery", "node backup"),
    machines("machines-boot", "node deploy"),
    machines("machines-proxy", "proxy"),
    machines("machines-terraform", "node deploy terraform"),
    python("terraform-modules", "deploy terraform", Tools.DEPLOY, needs_root=True),
    python("terraform-example", "deploy terraform", Tools.DEPLOY, needs_root=True),
    python("terraform-updates", "deploy terraform", Tools.DEPLOY, needs_root=True),
    python("other-tools", "deploy", Tools.DEPLOY, needs_root=True),
    slow_unit_tests("seeds", "membership backup maintenance"),
    slow_unit_tests("seeds-of-data", "membership backup"),
    slow_unit_tests("mutants", "membership backup maintenance"),
    slow_unit_tests("slow-unit", "membership backup maintenance node remote", "!(seeds | seeds-of-data | mutants)"),
    python("node-scripts", "node", needs_root=True),
    replace(python("deploy-scripts", "deploy"), needs_linters=True),
    python("acceptance-checks", "acceptance deploy"),
    python("permissions", "deploy membership backup"),
    python("page", "health sandbox"),
    python("page-faults", "health sandbox"),
    python("benchmark", "backup"),
    python("demo", "sandbox"),
    Suite("root-unit", unit_tests("-Dgroups=root -DexcludedGroups="), ("node",), needs_root=True, after=("classes",)),
    *CI,
    # These need this machine's network for their downloads, so their addresses would clash with those of other suites.
    replace(machines("new-user-demo", "new-user"), runs_alone=True),
    replace(machines("new-user-test", "new-user"), runs_alone=True),
]
