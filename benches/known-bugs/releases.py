"""Installs released servers from their package registries, without root."""

import os
import shlex
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import ClassVar

ROOT = Path(__file__).resolve().parents[2]
FOLDER = Path(os.environ.get("KNOWN_BUGS_FOLDER", ROOT / "target/known-bugs")).resolve()


def call(*words: str | Path, folder: Path = FOLDER) -> None:
    subprocess.run(words, cwd=folder, check=True, stdout=subprocess.DEVNULL)


@dataclass(frozen=True)
class Release:
    package: str
    version: str

    def install(self, folder: Path) -> None:
        raise NotImplementedError

    def installed(self) -> Path:
        """Returns the folder of the release. Its programs are in `bin`."""
        folder = FOLDER / f"{self.package}-{self.version}"
        if not (folder / "complete").exists():
            FOLDER.mkdir(parents=True, exist_ok=True)
            shutil.rmtree(folder, ignore_errors=True)
            self.install(folder)
            (folder / "complete").touch()
        return folder

    def modules(self) -> Path | None:
        """Returns the folder of the Python modules that its scenarios import, if it has its own."""
        return None


class Conda(Release):
    def install(self, folder: Path) -> None:
        channel = ["--override-channels", "--channel", "conda-forge"]
        call("micromamba", "create", "--quiet", "--yes", "--prefix", folder, *channel, f"{self.package}={self.version}")


class PyPI(Release):
    def install(self, folder: Path) -> None:
        call("python3", "-m", "pip", "install", "--quiet", "--target", folder, f"{self.package}=={self.version}")

    def modules(self) -> Path:
        return self.installed()


@dataclass(frozen=True)
class Debian(Release):
    suite: str

    def install(self, folder: Path) -> None:
        self.extract(folder)
        (folder / "bin").symlink_to(next(folder.glob("usr/*bin")))

    def extract(self, folder: Path, *libraries: str) -> None:
        (folder / "lists/partial").mkdir(parents=True)
        keys = "/usr/share/keyrings/debian-archive-keyring.gpg"
        sources = folder / "sources.list"
        sources.write_text(f"deb [signed-by={keys}] http://deb.debian.org/debian {self.suite} main\n")
        paths = {
            "Etc::SourceList": sources,
            "Etc::SourceParts": "-",
            "State::Lists": folder / "lists",
            "Cache": folder,
        }
        apt = ["apt-get", "-qq", *(f"-oDir::{key}={path}" for key, path in paths.items())]

        call(*apt, "update")
        call(*apt, "download", f"{self.package}={self.version}-*", *libraries, folder=folder)
        for archive in folder.glob("*.deb"):
            call("dpkg-deb", "--extract", archive, folder)


class ZooKeeper(Debian):
    """Its program `zookeeper` runs the jars with the `java` in `PATH`."""

    # The dependencies that the server loads, and their jars.
    LIBRARIES: ClassVar = {
        "libcommons-io-java": "commons-io.jar",  # files
        "libdropwizard-metrics-java": "metrics-core.jar",  # statistics
        "libnetty-java": "netty-handler.jar",  # the settings of TLS, even without it
        "libslf4j-java": "slf4j-simple.jar",  # the log
        "libsnappy-java": "snappy-java.jar",  # the formats of snapshots
    }
    # A short run costs less without the compiler, and without threads for the collector.
    OPTIONS = "-Xmx128m -Xint -XX:+UseSerialGC -XX:-UsePerfData -Dzookeeper.jmx.log4j.disable=true"

    def install(self, folder: Path) -> None:
        self.extract(folder, *self.LIBRARIES)
        names = ["zookeeper.jar", "zookeeper-jute.jar", "slf4j-api.jar", *self.LIBRARIES.values()]
        jars = ":".join(str(folder / "usr/share/java" / name) for name in names)
        main = "org.apache.zookeeper.server.quorum.QuorumPeerMain"

        program = folder / "bin/zookeeper"
        program.parent.mkdir()
        program.write_text(f'#!/bin/sh\nexec java {self.OPTIONS} -cp {shlex.quote(jars)} {main} "$@"\n')
        program.chmod(0o755)

    def modules(self) -> Path:
        # The client library of the driver.
        return PyPI("kazoo", "2.11.0").installed()


@dataclass(frozen=True)
class Crate(Release):
    """A library, built into one of our small servers."""

    server: str
    is_feature: bool = False

    def install(self, folder: Path) -> None:
        source = folder / "source"
        shutil.copytree(ROOT / self.server, source, ignore=shutil.ignore_patterns("target"), copy_function=shutil.copy)
        call("cargo", "update", "--quiet", self.package, "--precise", self.version, folder=source)

        features = ["--features", self.package] if self.is_feature else []
        places = [f"--path={source}", f"--root={folder}", f"--target-dir={FOLDER / 'build'}"]
        call("cargo", "install", "--quiet", "--locked", *places, *features)
