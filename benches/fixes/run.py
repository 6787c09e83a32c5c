#!/usr/bin/env python3
"""Records a set of bugs, and asks `splitbrain replay` about harmless edits, wrong fixes and the right fix of each.

The target: no unfixed build is called fixed, eight of ten right fixes are, and the control adds at most half to a hunt.
Exits with 1 if an unfixed build is called fixed or a witness is unsound, and with 2 if a measurement is missing.
"""

import argparse
import json
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor, as_completed
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import TypeVar

import held_out
from bugs import BUGS, Bug, Sweep

SETS = {"tuning": BUGS, "held-out": held_out.BUGS}
OUTPUTS = Path(__file__).resolve().parents[2] / "target" / "fixes"
SEEDS = 1000
ANSWERS = {1: "still fails", 4: "cannot tell", 0: "fixed"}
COLUMNS_OF_ANSWERS = [*ANSWERS.values(), "error"]
# The exit codes of a violation and of a stall.
FAILURES = (1, 3)

Row = TypeVar("Row")


@dataclass(frozen=True)
class Result:
    code: int
    seconds: float

    @property
    def answer(self) -> str:
        return ANSWERS.get(self.code, "error")


@dataclass(frozen=True)
class Trial:
    """One bug in its temporary folder."""

    splitbrain: str
    bug: Bug
    first_seed: int
    folder: Path
    outputs: Path

    def call(self, name: str, *arguments: str) -> Result:
        """Keeps the output under this name. The CPU time includes the servers, because splitbrain waits for them."""
        with (self.outputs / f"{name}.out").open("w") as out, (self.outputs / f"{name}.err").open("w") as err:
            command = [self.splitbrain, *arguments]
            process = subprocess.Popen(command, cwd=self.folder, stdin=subprocess.DEVNULL, stdout=out, stderr=err)
        _, status, usage = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
        return Result(process.returncode, usage.ru_utime + usage.ru_stime)

    def sweep(self, name: str, sweep: Sweep, *options: str) -> Result:
        seeds = f"{self.first_seed}..{self.first_seed + sweep.seeds}"
        settings = [f"--set={setting}" for setting in sweep.settings]
        arguments = [self.bug.program.scenario, "-j1", "--seeds", seeds, "--until-failure", *settings, *options]
        return self.call(name, "sweep", *arguments)

    def witness(self, name: str) -> int:
        """The exit code of the first sweep of the witness that does not pass, or 0."""
        for number, sweep in enumerate(self.bug.witnesses, 1):
            if code := self.sweep(f"{name}-{number}", sweep).code:
                return code
        return 0

    def find(self, name: str, *options: str) -> Result:
        """Builds the broken program, and finds and shrinks a failure."""
        self.bug.program.build(self.folder, self.bug.mistake)
        if self.bug.sweep:
            return self.sweep(name, self.bug.sweep, "--shrink", "first", *options)
        seeds = f"{self.first_seed}..{self.first_seed + SEEDS}"
        return self.call(name, "hunt", self.bug.program.scenario, "-j1", "--seeds", seeds, *options)

    def replay(self, name: str) -> Result:
        # No answer may depend on what an earlier replay has written.
        shutil.rmtree(self.folder / "found")
        shutil.copytree(self.outputs / "found", self.folder / "found")
        return self.call(name, "replay", "found", "-j1", "--json")


@contextmanager
def trial_of(options: argparse.Namespace, bug: Bug, mode: str) -> Iterator[Trial]:
    outputs = OUTPUTS / mode / f"{bug.name}-{options.first_seed}"
    shutil.rmtree(outputs, ignore_errors=True)
    outputs.mkdir(parents=True)
    with tempfile.TemporaryDirectory(prefix="fixes-") as name:
        folder = Path(name)
        # Under root, the servers run as another user.
        folder.chmod(0o755)
        bug.program.prepare(folder)
        yield Trial(options.program, bug, options.first_seed, folder, outputs)


def print_row(*cells: object) -> None:
    print("|", " | ".join(f"{cell:.1f}" if isinstance(cell, float) else str(cell) for cell in cells), "|", flush=True)


def print_head(*columns: str) -> None:
    print_row(*columns)
    print("|" + "---|" * len(columns), flush=True)


def each_bug(options: argparse.Namespace, mode: str, measure: Callable[[Trial], Row]) -> Iterator[tuple[Bug, Row]]:
    """Yields each bug as soon as it ends."""

    def work(bug: Bug) -> tuple[Bug, Row]:
        with trial_of(options, bug, mode) as trial:
            return bug, measure(trial)

    pool = ThreadPoolExecutor(options.jobs)
    try:
        for future in as_completed([pool.submit(work, bug) for bug in options.bugs]):
            yield future.result()
    finally:
        pool.shutdown(cancel_futures=True)


@dataclass(frozen=True)
class Judgement:
    hunt: Result
    rate: str
    unfixed: dict[str, Result]
    right: Result


def rate_in(failure: Path) -> str:
    control = json.loads(failure.read_text()).get("control")
    return "{failed} of {seeds}".format(**control["rate"]) if control else "none"


def judge(trial: Trial) -> Judgement | None:
    bug = trial.bug
    hunt = trial.find("hunt", "--failures", "found")
    failures = sorted(trial.folder.glob("found/*.json"))
    if hunt.code not in FAILURES or not failures:
        return None
    shutil.copytree(trial.folder / "found", trial.outputs / "found")
    rate = ", ".join(map(rate_in, failures))

    unfixed = {}
    for edit in (*bug.harmless, *bug.wrong_fixes):
        bug.program.build(trial.folder, bug.mistake, edit)
        unfixed[edit.name] = trial.replay(edit.name)
    bug.program.build(trial.folder)
    return Judgement(hunt, rate, unfixed, trial.replay("right-fix"))


def cells_of(results: list[Result]) -> list[object]:
    answers = [result.answer for result in results]
    return [*map(answers.count, COLUMNS_OF_ANSWERS), sum(result.seconds for result in results)]


def measure_answers(options: argparse.Namespace) -> int:
    print_head("bug", "kind", "hunt, CPU s", "control", *COLUMNS_OF_ANSWERS, "CPU s", "right fix", "CPU s")
    rows: dict[str, Judgement] = {}
    for bug, row in each_bug(options, "answers", judge):
        if row is None:
            print_row(bug.name, bug.kind, "not recorded", *[""] * (len(COLUMNS_OF_ANSWERS) + 4))
            continue
        rows[bug.name] = row
        cells = cells_of(list(row.unfixed.values()))
        print_row(bug.name, bug.kind, row.hunt.seconds, row.rate, *cells, row.right.answer, row.right.seconds)

    unfixed = {f"{bug} with {edit}": result for bug, row in rows.items() for edit, result in row.unfixed.items()}
    right = [row.right for row in rows.values()]
    hunts = sum(row.hunt.seconds for row in rows.values())
    fixed = f"{sum(result.answer == 'fixed' for result in right)} of {len(options.bugs)} fixed"
    print_row("total", "", hunts, "", *cells_of(list(unfixed.values())), fixed, sum(one.seconds for one in right))

    if called_fixed := [name for name, result in unfixed.items() if result.answer == "fixed"]:
        print("wrongly called fixed:", *called_fixed, sep="\n  ", file=sys.stderr)
        return 1
    has_errors = any(result.answer == "error" for result in [*unfixed.values(), *right])
    return 2 if has_errors or len(rows) < len(options.bugs) else 0


def time_hunts(trial: Trial) -> tuple[float, float] | None:
    plain, recorded = trial.find("plain"), trial.find("recorded", "--failures", "found")
    return (plain.seconds, recorded.seconds) if plain.code in FAILURES and recorded.code in FAILURES else None


def measure_overhead(options: argparse.Namespace) -> int:
    def print_times(name: str, plain: float, recorded: float) -> None:
        print_row(name, plain, recorded, f"{recorded / plain:.2f}" if plain else "")

    print_head("bug", "hunt, CPU s", "with `--failures`, CPU s", "ratio")
    rows = []
    for bug, times in each_bug(options, "overhead", time_hunts):
        if times:
            rows.append(times)
            print_times(bug.name, *times)
        else:
            print_row(bug.name, "not found", "", "")
    print_times("total", sum(plain for plain, _ in rows), sum(recorded for _, recorded in rows))
    return 2 if len(rows) < len(options.bugs) else 0


def unsound_builds(trial: Trial) -> list[str]:
    """Names the builds on which the witness has another result than it should."""
    bug = trial.bug
    builds = {edit.name: [bug.mistake, edit] for edit in (*bug.harmless, *bug.wrong_fixes)}
    unsound = []
    for name, edits in {"broken": [bug.mistake], **builds, "right-fix": []}.items():
        bug.program.build(trial.folder, *edits)
        if trial.witness(name) != (1 if edits else 0):
            unsound.append(name)
    return unsound


def check_witnesses(options: argparse.Namespace) -> int:
    print_head("bug", "witness")
    are_sound = True
    for bug, unsound in each_bug(options, "witnesses", unsound_builds):
        print_row(bug.name, f"unsound for {', '.join(unsound)}" if unsound else "only the right fix passes")
        are_sound &= not unsound
    return int(not are_sound)


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", help="the splitbrain to measure")
    parser.add_argument("--set", choices=SETS, default="tuning", help="the bugs without --bugs (default: tuning)")
    bugs = {bug.name: bug for members in SETS.values() for bug in members}
    parser.add_argument("--bugs", nargs="+", choices=bugs, metavar="BUG", help=f"of either set: {', '.join(bugs)}")
    parser.add_argument("--first-seed", type=int, default=0, help="(default: 0, for which the witnesses are made)")
    parser.add_argument("--jobs", type=int, default=1, help="the number of bugs at a time (default: 1)")
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--overhead", action="store_true", help="only time each hunt, with and without --failures")
    mode.add_argument("--witnesses", action="store_true", help="only check that each edit but the right fix fails")

    options = parser.parse_args()
    options.program = os.path.abspath(shutil.which(options.program) or parser.error("no such program"))
    options.bugs = [bug for bug in bugs.values() if bug.name in options.bugs] if options.bugs else SETS[options.set]
    return options


def main() -> int:
    options = parse_arguments()
    # A wrapper of Python, such as that of pyenv, would cost more than the server.
    os.environ["PATH"] = f"{Path(sys.executable).parent}:{os.environ['PATH']}"
    os.environ["CGO_ENABLED"] = "0"
    if options.witnesses:
        return check_witnesses(options)
    return measure_overhead(options) if options.overhead else measure_answers(options)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (OSError, ValueError, subprocess.CalledProcessError) as error:
        print(f"error: {error}", file=sys.stderr)
        sys.exit(2)
