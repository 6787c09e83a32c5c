#!/usr/bin/env python3
"""Runs the test suites of CPython and Go on Linux and under `splitbrain exec`, and compares the results.

Usage: suites.py SPLITBRAIN [SUITE...]

A suite is a module of CPython's package `test`, such as test_os, or a package of Go, such as go:os. Without one, all of
SUITES run. The exit code is 1 if a test passes only on Linux and differences.txt does not list it.
"""

import fcntl
import fnmatch
import os
import re
import socket
import struct
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve()
SUITES = """test_select test_poll test_selectors test_fcntl test_mmap test_socket test_epoll test_asyncio.test_streams
    test_asyncio.test_events test_asyncio.test_sock_lowlevel test_os test_posix test_shutil test_sqlite3 test_time
    test_signal test_threading test_subprocess go:net go:os go:time""".split()
# No simulated machine has these families of sockets, and some of them lead out of a network namespace.
FOREIGN = re.compile("VSOCK|CAN|ISOTP|J1939|RDS|TIPC|Bluetooth|QIPCRTR|HyperV|KernelCrypto|SCTP|UDPLITE")
ENVIRONMENT = {"PATH": os.environ["PATH"], "LANG": "C.UTF-8"}


def cases(suite):
    for test in suite:
        yield from cases(test) if isinstance(test, unittest.TestSuite) else [test]


def run_module(module, first):
    """Runs a module from one of its tests on. Prints a line before and after each test, and nothing else."""
    report = os.fdopen(os.dup(1), "w", buffering=1)
    for stream in range(3):
        os.dup2(os.open(os.devnull, os.O_RDWR), stream)

    class Reporter(unittest.TestResult):
        def startTest(self, test):
            self.outcome = "pass"
            print("begin", tests.index(test), test.id(), file=report)

        def stopTest(self, test):
            print("end", self.outcome, file=report)

        def addSkip(self, test, reason):
            self.outcome = f"skip: {reason!r}"

        def addError(self, test, error):
            self.outcome = f"fail: {error[1]!r}"

        def addSubTest(self, test, subtest, error):
            if error:
                self.addError(test, error)

        addFailure = addError

    from test import support

    support.use_resources, support.verbose = [], 0
    for name in "AF_VSOCK", "IOCTL_VM_SOCKETS_GET_LOCAL_CID":
        vars(socket).pop(name, None)
    loaded = cases(unittest.defaultTestLoader.loadTestsFromName(f"test.{module}"))
    tests = [test for test in loaded if not FOREIGN.search(type(test).__name__)]
    unittest.TestSuite(tests[first:]).run(Reporter())


def become_nobody(command):
    """Brings up the loopback interface of a new namespace, and runs a command without privileges."""
    set_flags, up = 0x8914, 1
    fcntl.ioctl(socket.socket(), set_flags, struct.pack("16sH22x", b"lo", up))
    os.execvp("unshare", ["unshare", "--map-user=65534", "--map-group=65534", *command])


def python_outcomes(machine, module):
    outcomes, first = {}, 0
    while first is not None:
        with tempfile.TemporaryDirectory() as folder:
            done = call([*machine, sys.executable, "-B", HERE, "--module", module, str(first)], folder)

        # A test can end the whole run. The next run begins after it.
        first = None
        for kind, rest in re.findall(r"^(begin|end) (.*)", done.stdout, re.MULTILINE):
            if kind == "begin":
                index, name = rest.split(" ", 1)
                first, outcomes[name] = int(index) + 1, f"ends the run: {done.stderr.strip()}"
            else:
                first, outcomes[name] = None, rest
    return outcomes


def go_outcomes(machines, package):
    """Returns the outcomes on each machine. Each test has its own process, because tests run in parallel."""
    source = subprocess.check_output(["go", "list", "-f", "{{.Dir}}", package], text=True).strip()
    with tempfile.TemporaryDirectory() as folder:
        binary = f"{folder}/suite"
        subprocess.run(["go", "test", "-c", "-o", binary, package], check=True, env={**os.environ, "CGO_ENABLED": "0"})
        names = call([binary, "-test.list", "^Test"], source).stdout.split()

        def outcome(machine, name):
            done = call([*machine, binary, "-test.short", "-test.v", "-test.timeout=60s", f"-test.run=^{name}$"], source)
            return "pass" if f"\n--- PASS: {name} " in done.stdout else f"fail: {done.stdout} {done.stderr}"

        return [{f"{package}.{name}": outcome(machine, name) for name in names} for machine in machines]


def call(command, folder):
    streams = {"stdin": subprocess.DEVNULL, "capture_output": True, "text": True, "errors": "replace"}
    return subprocess.run(command, cwd=folder, env=ENVIRONMENT, check=False, **streams)


def compare(splitbrain, suites):
    linux = ["unshare", "--map-root-user", "--net", sys.executable, HERE, "--nobody"]
    simulated = [os.path.abspath(splitbrain), "exec", "--patience", "3s", "--timeout", "3000s", "--"]
    listed = re.findall(r"^[^#\s]\S*", HERE.with_name("differences.txt").read_text(), re.MULTILINE)

    native, agreed, unlisted = 0, 0, 0
    for suite in suites:
        if suite.startswith("go:"):
            theirs, ours = go_outcomes([linux, simulated], suite.removeprefix("go:"))
        else:
            theirs, ours = (python_outcomes(machine, suite) for machine in (linux, simulated))

        passed = [name for name, outcome in theirs.items() if outcome == "pass"]
        differing = [name for name in passed if ours.get(name) != "pass"]
        if not passed:
            sys.exit(f"no test of {suite} passes on Linux: is the suite installed, and are user namespaces allowed?")

        print(f"{suite}: {len(passed) - len(differing)} of {len(passed)}", flush=True)
        for name in differing:
            is_listed = any(fnmatch.fnmatchcase(name, pattern) for pattern in listed)
            why = "listed" if is_listed else " ".join(ours.get(name, "did not run").split())[:400]
            print(f"  {name}: {why}", flush=True)
            unlisted += not is_listed
        native, agreed = native + len(passed), agreed + len(passed) - len(differing)

    print(f"{agreed} of the {native} tests that pass on Linux pass under exec; {unlisted} of the others are not listed")
    return 1 if unlisted else 0


match sys.argv[1:]:
    case _ if __name__ != "__main__":
        pass
    case ["--module", module, first]:
        run_module(module, int(first))
    case ["--nobody", *command]:
        become_nobody(command)
    case [splitbrain, *suites]:
        sys.exit(compare(splitbrain, suites or SUITES))
    case _:
        sys.exit(__doc__)
