"""Installs released servers from their package registries, without root."""

import os
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path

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
        call(*apt, "download", f"{self.package}={self.version}-*", folder=folder)
        call("dpkg-deb", "--extract", next(folder.glob("*.deb")), folder)
        (folder / "bin").symlink_to(next(folder.glob("usr/*bin")))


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
