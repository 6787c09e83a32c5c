#!/usr/bin/env python3
"""Hunts published bugs in released servers, and prints the CPU seconds until each is found."""

import argparse
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from bugs import BUGS, Bug
from releases import FOLDER, ROOT, PyPI, Release, call
from test_set import REPLICATED_SET, TEST_SET

BLOCK = 1_000_000
FINDING = re.compile(r"^found after [\d,]+ seeds?: (.*)", re.MULTILINE)
CLIENT_LIBRARY = PyPI("nats-py", "2.17.0")
COLUMNS = ["first", "second", "first-plain", "second-plain", "fixed"]
SETS = {"tuning": BUGS, "test": TEST_SET, "replicated": REPLICATED_SET}
ALL = [bug for bugs in SETS.values() for bug in bugs]
HERE = Path(__file__).resolve().parent
SHOWS = "shows the bug"


@dataclass(frozen=True)
class Hunt:
    release: Release
    scenario: str
    first_seed: int
    has_failpoints: bool

    def arguments(self) -> list[str]:
        file, *overrides = self.scenario.split()
        options = [f"--seeds={self.first_seed}..{self.first_seed + BLOCK}", *(f"--set={one}" for one in overrides)]
        return ["hunt", file, "--all", "--jobs=1", *options, *([] if self.has_failpoints else ["--no-failpoints"])]

    def log(self) -> Path:
        words = [self.release.package, self.release.version, self.scenario, str(self.first_seed)]
        name = re.sub(r"[^\w.]+", "-", " ".join(words + ([] if self.has_failpoints else ["plain"])))
        return FOLDER / "logs" / f"{name}.txt"


def hunt_of(bug: Bug, column: str, first_seed: int) -> Hunt | None:
    release = bug.fixed if column == "fixed" else bug.affected
    seed = first_seed + (BLOCK if column.startswith("second") else 0)
    return Hunt(release, bug.scenario, seed, not column.endswith("plain")) if release else None


def cpu_seconds(process: int) -> float:
    """Includes the servers of all finished runs, because splitbrain waits for each of their processes."""
    fields = Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()
    return sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")


def environment_of(release: Release) -> dict[str, str]:
    # A wrapper of Python, such as that of pyenv, would cost more than the drivers.
    return {
        "PATH": f"{release.installed() / 'bin'}:{Path(sys.executable).parent}:{os.environ['PATH']}",
        "PYTHONPATH": str(release.modules() or CLIENT_LIBRARY.installed()),
    }


def run(program: str, hunt: Hunt, bugs: list[Bug], budget: int) -> dict[Bug, str]:
    """Returns the cell of the table for each bug."""
    environment = environment_of(hunt.release)
    hunt.log().parent.mkdir(exist_ok=True)
    with hunt.log().open("w") as log:
        command = [program, *hunt.arguments()]
        process = subprocess.Popen(command, cwd=HERE, env=environment, stdout=log, stderr=log)

    found: dict[Bug, str] = {}
    while len(found) < len(bugs) and process.poll() is None and cpu_seconds(process.pid) < budget:
        for bug in bugs:
            if any(re.search(bug.sign, finding) for finding in FINDING.findall(hunt.log().read_text())):
                found.setdefault(bug, f"{max(1, cpu_seconds(process.pid)):.0f}")
        time.sleep(0.2)

    # A hunt that has ended by itself has not used its budget, so it says nothing about the bug.
    otherwise = "not found" if process.poll() is None else "error"
    process.send_signal(signal.SIGINT)
    process.wait()

    cells = {bug: found.get(bug, otherwise) for bug in bugs}
    print(", ".join(f"{bug.name}: {cell}" for bug, cell in cells.items()), f"({hunt.log()})", file=sys.stderr)
    return cells


def witness_of(bug: Bug) -> Path:
    return HERE / "witnesses" / f"{bug.name}.json"


def run_witness(program: str, bug: Bug, release: Release) -> str:
    """Returns the cell of the table, which tells nothing about the faults."""
    command = [program, "run", str(witness_of(bug)), "--json", "--quiet"]
    result = subprocess.run(command, cwd=HERE, env=environment_of(release), stdout=subprocess.PIPE, check=False)
    report = json.loads(result.stdout or "{}")
    if "ending" not in report:
        return "error"

    match report["ending"]:
        case {"violated": {"invariant": check, "evidence": evidence}}:
            finding = f"{check}: {evidence}"
        case {"stalled": reasons}:
            finding = f"stalled: {'; '.join(reasons)}"
        case _:
            return str(report["verdict"]["kind"])

    # A hunt prints only the first two lines of a quoted log.
    line = " | ".join(re.split(r"\n +\| ", finding)[:3])
    return SHOWS if re.search(bug.sign, line) else "fails otherwise"


def check_witnesses(program: str, bugs: list[Bug]) -> int:
    if missing := [bug.name for bug in bugs if not witness_of(bug).exists()]:
        sys.exit(f"error: {missing[0]} has no witness; the bugs of `--set tuning` have none")

    print("| bug | release | witness | fixed release | witness |\n|---|---|---|---|---|")
    are_sound = True
    for bug in bugs:
        affected = run_witness(program, bug, bug.affected)
        version, fixed = (bug.fixed.version, run_witness(program, bug, bug.fixed)) if bug.fixed else ("", "")
        print(f"| {bug.name} | {bug.affected.version} | {affected} | {version} | {fixed} |", flush=True)
        are_sound &= affected == SHOWS and fixed in ("pass", "")
    return int(not are_sound)


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--set", choices=SETS, default="tuning", help="the bugs, without --bugs (default: tuning)")
    names = [bug.name for bug in ALL]
    parser.add_argument("--bugs", nargs="+", choices=names, metavar="BUG", help=", ".join(names))
    parser.add_argument("--witnesses", action="store_true", help="run each witness on both releases, and no hunt")
    about = "the first or the second block of seeds, the same without failpoints, and the fixed release"
    parser.add_argument("--columns", nargs="+", choices=COLUMNS, default=COLUMNS, help=about)
    parser.add_argument("--budget", type=int, default=600, help="CPU seconds for each hunt (default: 600)")
    parser.add_argument("--first-seed", type=int, default=0)
    parser.add_argument("--jobs", type=int, default=os.cpu_count())
    parser.add_argument("--program", help="the splitbrain to use (default: a release build of this checkout)")
    return parser.parse_args()


def main() -> int:
    options = parse_arguments()
    if not options.program:
        call("cargo", "build", "--release", folder=ROOT)
    program = shutil.which(options.program or ROOT / "target/release/splitbrain") or sys.exit("no such program")

    chosen = [bug for bug in ALL if bug.name in options.bugs] if options.bugs else SETS[options.set]
    if options.witnesses:
        return check_witnesses(os.path.abspath(program), chosen)

    # Bugs of the same release and scenario share a hunt.
    rows = {bug: [hunt_of(bug, column, options.first_seed) for column in options.columns] for bug in chosen}
    hunts = {hunt: [bug for bug in rows if hunt in rows[bug]] for row in rows.values() for hunt in row if hunt}
    # The threads must not install anything.
    for hunt in hunts:
        environment_of(hunt.release)

    with ThreadPoolExecutor(options.jobs) as pool:
        results = pool.map(lambda hunt: run(os.path.abspath(program), hunt, hunts[hunt], options.budget), hunts)
        cells = dict(zip(hunts, results))

    print("| bug | release |", " | ".join(options.columns), "|\n|---|---|" + "---|" * len(options.columns))
    for bug, row in rows.items():
        print(f"| {bug.name} | {bug.affected.version} |", " | ".join(cells[h][bug] if h else "" for h in row), "|")
    return int(any("error" in result.values() for result in cells.values()))


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (OSError, subprocess.CalledProcessError) as error:
        sys.exit(f"error: {error}")
