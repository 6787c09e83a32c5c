//! Gives each test a folder of its own, so that no two tests can share one.

use std::cell::RefCell;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};

thread_local! {
    static FOLDER: RefCell<Option<PathBuf>> = const { RefCell::new(None) };
}

/// Returns the folder of the running test. It is empty at the first call.
pub fn of_test() -> PathBuf {
    FOLDER.with_borrow_mut(|folder| folder.get_or_insert_with(create).clone())
}

/// Lets this thread work for the test that has this folder.
pub fn adopt(folder: &Path) {
    FOLDER.set(Some(folder.to_owned()));
}

/// The harness names each thread after its test. The words of that name could satisfy an assertion about a message that
/// has the path, so the folder has only their hash.
fn create() -> PathBuf {
    let mut hasher = DefaultHasher::new();
    std::thread::current().name().expect("a thread that a test has started must call `adopt`").hash(&mut hasher);
    emptied(Path::new(env!("CARGO_TARGET_TMPDIR")).join("cli").join(format!("{:016x}", hasher.finish())))
}

fn emptied(folder: PathBuf) -> PathBuf {
    let _ = std::fs::remove_dir_all(&folder);
    std::fs::create_dir_all(&folder).unwrap();
    folder
}

/// Creates an empty folder with this name.
pub fn folder(name: &str) -> PathBuf {
    emptied(of_test().join(name))
}

/// Creates a file in an empty folder with this name.
pub fn file(name: &str, content: impl AsRef<[u8]>) -> String {
    let path = folder(name).join("scenario.json");
    std::fs::write(&path, content).unwrap();
    path.to_str().unwrap().to_owned()
}

#[test]
fn two_tests_can_use_the_same_name() {
    let write = |test: &str| {
        let text = test.to_owned();
        std::thread::Builder::new().name(text.clone()).spawn(move || file("same", text)).unwrap().join().unwrap()
    };
    let paths = ["scratch::one", "scratch::other"].map(write);
    assert_eq!(paths.map(|path| std::fs::read_to_string(path).unwrap()), ["scratch::one", "scratch::other"]);
}
