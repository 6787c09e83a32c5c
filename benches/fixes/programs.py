"""The correct servers, the edits that change nothing about their bugs, and how to build them."""

import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path

SERVERS = Path(__file__).resolve().parent / "servers"
COMPILE_C = ("cc", "-O2", "-g", "-Wall", "-Wextra", "-Werror", "-pthread")


@dataclass(frozen=True)
class Edit:
    name: str
    # In this order, each text is replaced wherever it occurs.
    substitutions: dict[str, str]
    flags: tuple[str, ...] = ()

    def applied_to(self, source: str) -> str:
        for old, new in self.substitutions.items():
            if old not in source:
                raise ValueError(f"the edit {self.name} does not find {old!r}")
            source = source.replace(old, new)
        return source


@dataclass(frozen=True)
class Program:
    source: str
    # Empty for a script.
    compiler: tuple[str, ...] = ()
    headers: tuple[str, ...] = ()

    @property
    def scenario(self) -> str:
        return f"{Path(self.source).stem}.yaml"

    def prepare(self, folder: Path) -> None:
        """Provides all that a run needs besides the server."""
        for name in (self.scenario, *self.headers):
            shutil.copy(SERVERS / name, folder)
        subprocess.run([*COMPILE_C, "-o", folder / "driver", SERVERS / "driver.c"], check=True)

    def build(self, folder: Path, *edits: Edit) -> None:
        text = (SERVERS / self.source).read_text()
        for edit in edits:
            text = edit.applied_to(text)
        (folder / self.source).write_text(text)
        if self.compiler:
            flags = [flag for edit in edits for flag in edit.flags]
            subprocess.run([*self.compiler, *flags, "-o", Path(self.source).stem, self.source], cwd=folder, check=True)


JOURNAL = Program("journal.c", COMPILE_C)
QUORUM = Program("quorum.go", ("go", "build", "-trimpath"))
SHELF = Program("shelf.py")

C_LOG = Edit("log-line", {"value) == 3) {\n": 'value) == 3) {\n        fprintf(stderr, "serving %s", request);\n'})
C_RENAME = Edit("renamed-functions", {"compact(": "rewrite(", "commit(": "await_disk(", "write_record(": "emit("})
C_START = Edit(
    "pid-file",
    {
        "    recover();\n": """\
    FILE *pid = fopen("pid", "w");
    if (pid) fprintf(pid, "%d\\n", getpid()), fclose(pid);
    usleep(3000);
    recover();
"""
    },
)
C_SIZES = Edit("other-sizes", {"COMPACT_AFTER = 12": "COMPACT_AFTER = 10", "REQUEST_SIZE = 128": "REQUEST_SIZE = 512"})
C_FLAGS = Edit("not-optimized", {}, ("-O0",))

GO_LOG = Edit("log-line", {"\tif result, ok :=": '\tlog.Println("serving", operation, key)\n\tif result, ok :='})
GO_RENAME = Edit("renamed-functions", {"persist": "saveState", "askMajority": "broadcast", "send(": "transmit("})
GO_START = Edit(
    "resolves-its-name",
    {
        "\tvar err error\n": """\
	host, _ := os.Hostname()
	addresses, _ := net.LookupHost(host)
	log.Println("starting as", host, addresses)
	var err error
"""
    },
)
GO_SIZES = Edit("other-sizes", {"40 * time.Millisecond": "45 * time.Millisecond", "byte, 1024": "byte, 4096"})
GO_FLAGS = Edit("not-optimized", {}, ("-gcflags=-N -l",))

PYTHON_LOG = Edit(
    "log-line", {".decode().split()\n": '.decode().split()\n            print("serving", operation, key, flush=True)\n'}
)
PYTHON_SPLIT = Edit(
    "split-function",
    {"    os.rename(": "    publish(key)\n\n\ndef publish(key: str) -> None:\n    os.rename("},
)
PYTHON_START = Edit(
    "lists-its-files",
    {"    listener =": '    print("found", len(os.listdir()), "files")\n    time.sleep(0.003)\n    listener ='},
)
PYTHON_SIZES = Edit("other-sizes", {"BACKLOG = 64": "BACKLOG = 128", "recv(128)": "recv(1024)", "= 5.0": "= 10.0"})
