#!/usr/bin/env python3
"""Builds splitbrain with a set of mistakes, and times the hunt for them."""

import argparse
import math
import os
import re
import resource
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
SETS = ["tuning", "held-out"]
BLOCK = 1_000_000
FAILURES = (1, 3)  # The exit codes of a violation and of a stall.


def export(folder: Path, mistakes: list[Path]) -> None:
    """Copies the tracked files with all patches. Unchanged files keep their times, so Cargo does not rebuild them."""
    listed = subprocess.check_output(["git", "ls-files", "-z"], cwd=ROOT, text=True).split("\0")
    files = [file for file in listed if (ROOT / file).is_file()]
    manifest = folder / ".exported"
    if folder.exists() and any(folder.iterdir()) and not manifest.exists():
        sys.exit(f"{folder} is neither empty nor an earlier export")

    with tempfile.TemporaryDirectory() as scratch:
        stage = Path(scratch).resolve()
        for file in files:
            (stage / file).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / file, stage / file)

        # Below another repository, git would silently skip the patches.
        outside = {**os.environ, "GIT_CEILING_DIRECTORIES": str(stage.parent)}
        patches = [HERE / "switch.patch", *mistakes]
        subprocess.run(["git", "apply", *patches], cwd=stage, env=outside, check=True)

        folder.mkdir(parents=True, exist_ok=True)
        for gone in set(manifest.read_text().splitlines() if manifest.exists() else []) - set(files):
            (folder / gone).unlink(missing_ok=True)
        manifest.write_text("\n".join(files))
        for file in files:
            new, old = stage / file, folder / file
            if not old.exists() or old.read_bytes() != new.read_bytes():
                old.parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(new, old)


def build(folder: Path, mistakes: list[Path]) -> int:
    export(folder, mistakes)
    environment = {"SPLITBRAIN_COMMIT": "dev", **os.environ}
    return subprocess.call(["cargo", "build", "--release"], cwd=folder, env=environment)


def start(command: list[str], mistake: str) -> subprocess.Popen[bytes]:
    return subprocess.Popen(command, env={**os.environ, "MISTAKE": mistake}, stdout=subprocess.DEVNULL)


def time_hunt(binary: str, mistake: Path, block: int, seconds: int) -> float:
    """Returns the CPU seconds until the first failure, or infinity if there is none within the limit."""
    protocol = re.findall(r"^Protocol: (\S+)", mistake.read_text(), re.MULTILINE)[0]
    seeds = f"{block * BLOCK}..{(block + 1) * BLOCK}"
    process = start([binary, "hunt", protocol, "-j1", "--no-shrink", "--json", "-q", "--seeds", seeds], mistake.stem)

    # At the hard limit, Linux sends SIGKILL, which leaves no core file.
    resource.prlimit(process.pid, resource.RLIMIT_CPU, (seconds, seconds))
    _, status, usage = os.wait4(process.pid, 0)
    code = process.returncode = os.waitstatus_to_exitcode(status)
    used = usage.ru_utime + usage.ru_stime
    if code in FAILURES:
        return used
    if code == 0 or (code == -signal.SIGKILL and used > 0.75 * seconds):
        return math.inf
    sys.exit(f"a hunt in seeds {seeds} ended with code {code} after {used:.2f} s")


def hunt(binary: str, mistakes: list[Path], options: argparse.Namespace) -> int:
    def text(time: float) -> str:
        return f"{time:.2f}" if time < math.inf else f">{options.seconds}"

    def row(label: str, times: list[float]) -> str:
        found = f"{sum(time < math.inf for time in times)}/{len(times)}"
        return f"{label:40} {found:>7} {text(statistics.median(times)):>8}"

    names = [mistake for mistake in mistakes if re.search(options.only, mistake.stem)]
    blocks = range(options.first, options.first + options.starts)
    if not names or not blocks:
        sys.exit("no hunt is selected")

    print(f"{'':40} {'found':>7} {'median':>8}")
    every: list[float] = []
    hunts = [(name, block) for name in names for block in blocks]
    with ThreadPoolExecutor(options.jobs) as pool:
        results = pool.map(lambda one: time_hunt(binary, one[0], one[1], options.seconds), hunts)
        for name in names:
            times = [next(results) for _ in blocks]
            every += times
            if not options.anonymous:
                print(row(name.stem, times), flush=True)
    print(row("total", every))
    if options.anonymous:
        print("CPU seconds:", *map(text, sorted(every)))
    return 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("set", choices=SETS)
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("build", help="export, patch and build the tracked files").add_argument("folder", type=Path)
    hunts = commands.add_parser("hunt", help="print the CPU seconds until the hunt finds each mistake")
    hunts.add_argument("binary")
    hunts.add_argument("--starts", type=int, default=5, help="hunts for each mistake (default: 5)")
    hunts.add_argument("--first", type=int, default=0, help="the first block of a million seeds (default: 0)")
    hunts.add_argument("--seconds", type=int, default=20, help="CPU seconds for each hunt (default: 20)")
    hunts.add_argument("--only", default="", metavar="REGEX", help="select mistakes by name")
    hunts.add_argument("--jobs", type=int, default=1, help="hunts at the same time (default: 1)")
    hunts.add_argument("--anonymous", action="store_true", help="print only the total and the sorted times")

    options = parser.parse_args()
    mistakes = sorted((HERE / options.set).glob("*.patch"))
    return build(options.folder, mistakes) if options.command == "build" else hunt(options.binary, mistakes, options)


if __name__ == "__main__":
    sys.exit(main())
