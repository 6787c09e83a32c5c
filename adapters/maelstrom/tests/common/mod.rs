//! Builds the programs in `tests/programs`, and runs commands on them.

use std::path::{Path, PathBuf};
use std::process::Command;
use tempfile::TempDir;

/// A working directory with one program.
pub struct Folder(pub TempDir);

impl Folder {
    /// Makes a program available as `./node`. Go and C are compiled to WASI.
    pub fn with(name: &str) -> Folder {
        let (folder, source) = (Folder::empty(), source(name));
        match name.rsplit('.').next() {
            Some("go") => folder.build("go", &["build"], &source, "Go 1.21 or later"),
            Some("c") => folder.build("clang", &["--target=wasm32-wasi"], &source, "clang, lld and wasi-libc"),
            extension => {
                let interpreter = if extension == Some("py") { "python3" } else { "node" };
                assert!(Command::new(interpreter).arg("--version").output().is_ok(), "this test needs {interpreter}");
                std::os::unix::fs::symlink(source, folder.0.path().join("node")).unwrap();
                folder
            }
        }
    }

    pub fn empty() -> Folder {
        Folder(tempfile::tempdir().unwrap())
    }

    pub fn build(self, compiler: &str, options: &[&str], source: &Path, needs: &str) -> Folder {
        let mut command = Command::new(compiler);
        command.args(options).args(["-o", "node"]).arg(source).envs([("GOOS", "wasip1"), ("GOARCH", "wasm")]);
        let built =
            command.current_dir(&self.0).output().unwrap_or_else(|error| panic!("this test needs {needs}: {error}"));
        assert!(built.status.success(), "this test needs {needs}: {}", String::from_utf8_lossy(&built.stderr));
        self
    }

    /// Runs a command, checks its exit code and a part of its output, and returns the output.
    #[track_caller]
    pub fn expect(&self, command: &str, code: i32, part: &str) -> String {
        let mut program = Command::new(env!("CARGO_BIN_EXE_splitbrain-maelstrom"));
        let ran = program.arg("--quiet").args(command.split_whitespace()).current_dir(&self.0).output().unwrap();
        let text = String::from_utf8_lossy(&[ran.stdout, ran.stderr].concat()).into_owned();
        assert!(ran.status.code() == Some(code) && text.contains(part), "{command}: {}, `{part}`?\n{text}", ran.status);
        text
    }
}

pub fn source(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/programs").join(name)
}
