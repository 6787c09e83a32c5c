//! Drives Chromium through a pipe, with real clicks and keys (the Chrome DevTools Protocol).

use base64::prelude::{BASE64_STANDARD, Engine};
use serde_json::{Value, json};
use std::io::{BufRead, BufReader, Write};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdout, Command, Stdio};
use tempfile::TempDir;

/// The names under which distributions install the browser.
const BROWSERS: [&str; 4] = ["chromium-headless-shell", "chromium", "chromium-browser", "google-chrome"];

pub fn program() -> PathBuf {
    let folders = std::env::var_os("PATH").unwrap_or_default();
    let installed =
        |name: &&str| std::env::split_paths(&folders).map(|folder| folder.join(name)).find(|path| path.exists());
    BROWSERS.iter().find_map(installed).expect("this needs Chromium, which is not in PATH")
}

pub fn options(profile: &Path) -> Vec<String> {
    let usual = "--headless --disable-gpu --disable-quic --no-first-run --disable-background-networking \
                 --disable-component-update --disable-sync --no-proxy-server";
    // The sandbox of the browser does not work for root.
    let is_root = std::fs::metadata("/proc/self").is_ok_and(|process| process.uid() == 0);
    let all = usual.split(' ').chain(is_root.then_some("--no-sandbox")).map(str::to_owned);
    all.chain([format!("--user-data-dir={}", profile.display())]).collect()
}

/// The usual width and height of a page, in pixels.
pub const DESK: [u32; 2] = [1366, 768];

/// A page in the background.
pub struct Page(Option<Value>);

/// A page in a browser. An exception in its scripts fails the test.
pub struct Tab {
    browser: Child,
    answers: BufReader<ChildStdout>,
    session: Option<Value>,
    events: Vec<Value>,
    folder: TempDir,
}

impl Tab {
    pub fn open(url: &str) -> Tab {
        Tab::of_size(url, DESK)
    }

    pub fn of_size(url: &str, size: [u32; 2]) -> Tab {
        let folder = tempfile::tempdir().unwrap();
        let mut shell = Command::new("sh");
        shell.args(["-c", r#"exec "$@" --remote-debugging-pipe 3<&0 4>&1 >/dev/null 2>&1"#, "sh"]).arg(program());
        let mut browser =
            shell.args(options(folder.path())).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
        let answers = BufReader::new(browser.stdout.take().unwrap());
        let mut tab = Tab { browser, answers, session: None, events: Vec::new(), folder };

        let downloads = json!({ "behavior": "allowAndName", "downloadPath": tab.folder.path(), "eventsEnabled": true });
        tab.call("Browser.setDownloadBehavior", downloads);
        tab.add_page(url, size);
        tab
    }

    /// Goes to a new page of the same browser, which shares its storage. Returns the former page.
    pub fn add_page(&mut self, url: &str, [width, height]: [u32; 2]) -> Page {
        let former = Page(self.session.take());
        let target = self.call("Target.createTarget", json!({ "url": "about:blank" }))["targetId"].take();
        let mut attached = self.call("Target.attachToTarget", json!({ "targetId": target, "flatten": true }));
        self.session = Some(attached["sessionId"].take());

        let size = json!({ "width": width, "height": height, "deviceScaleFactor": 1, "mobile": width < height });
        self.call("Emulation.setDeviceMetricsOverride", size);
        self.call("Runtime.enable", json!({}));
        self.call("Page.enable", json!({}));
        self.visit(url);
        former
    }

    /// Goes to another page, and leaves the present one in its place.
    pub fn swap(&mut self, other: &mut Page) {
        std::mem::swap(&mut self.session, &mut other.0);
        self.call("Page.bringToFront", json!({}));
    }

    /// Closes the page at once, and opens a new one.
    pub fn replace_page(&mut self, url: &str) {
        let target = self.call("Target.getTargetInfo", json!({}))["targetInfo"]["targetId"].take();
        self.session = None;
        self.call("Target.closeTarget", json!({ "targetId": target }));
        self.add_page(url, DESK);
    }

    pub fn visit(&mut self, url: &str) {
        let loader = self.call("Page.navigate", json!({ "url": url }))["loaderId"].take();
        self.next_event("Page.frameNavigated", |params| params["frame"]["loaderId"] == loader);
        self.wait_for("document.body?.dataset.ready");
    }

    pub fn reload(&mut self) {
        // The first load has left the same event.
        self.events.clear();
        self.call("Page.reload", json!({}));
        self.next_event("Page.loadEventFired", |_| true);
        self.wait_for("document.body?.dataset.ready");
    }

    fn next_event(&mut self, method: &str, is_wanted: impl Fn(&Value) -> bool) -> Value {
        loop {
            let mut event = self.events.pop().unwrap_or_else(|| self.receive());
            if event["method"] == method && is_wanted(&event["params"]) {
                return event["params"].take();
            }
        }
    }

    fn receive(&mut self) -> Value {
        let mut bytes = Vec::new();
        self.answers.read_until(0, &mut bytes).unwrap();
        assert_eq!(bytes.pop(), Some(0), "the browser has ended");
        let message: Value = serde_json::from_slice(&bytes).unwrap();
        assert!(message["method"] != "Runtime.exceptionThrown" && message["error"].is_null(), "{message:#}");
        message
    }

    pub fn call(&mut self, method: &str, params: Value) -> Value {
        let mut request = json!({ "id": 1, "method": method, "params": params });
        self.session.iter().for_each(|session| request["sessionId"] = session.clone());
        self.browser.stdin.as_ref().unwrap().write_all(format!("{request}\0").as_bytes()).unwrap();
        loop {
            match self.receive() {
                mut answer if answer["id"] == 1 => return answer["result"].take(),
                event => self.events.push(event),
            }
        }
    }

    pub fn evaluate(&mut self, expression: &str) -> Value {
        let params = json!({ "expression": expression, "awaitPromise": true, "returnByValue": true });
        let mut result = self.call("Runtime.evaluate", params);
        assert!(result["exceptionDetails"].is_null(), "{expression}: {result:#}");
        result["result"]["value"].take()
    }

    /// The limit only keeps a broken test from hanging.
    pub fn wait_for(&mut self, condition: &str) {
        self.evaluate(&format!(
            "new Promise((resolve, reject) => {{
                const look = () => ({condition}) ? resolve() : setTimeout(look, 5);
                setTimeout(reject, 300000);
                look();
            }})"
        ));
    }

    pub fn texts(&mut self, selector: &str) -> Vec<String> {
        let all = format!("[...document.querySelectorAll({})].map((each) => each.textContent)", json!(selector));
        serde_json::from_value(self.evaluate(&all)).unwrap()
    }

    /// Clicks the middle of an element, and waits for the result.
    pub fn click(&mut self, selector: &str) {
        self.click_only(selector);
        self.wait_for("!document.body.dataset.busy");
    }

    pub fn click_only(&mut self, selector: &str) {
        let mut event = self.evaluate(&format!(
            "{{ const found = document.querySelector({}); found.scrollIntoView({{ block: 'nearest' }});
                const box = found.getBoundingClientRect();
                ({{ x: box.x + box.width / 2, y: box.y + box.height / 2, button: 'left', clickCount: 1 }}) }}",
            json!(selector)
        ));
        for kind in ["mousePressed", "mouseReleased"] {
            event["type"] = json!(kind);
            self.call("Input.dispatchMouseEvent", event.clone());
        }
    }

    pub fn press(&mut self, key: &str) {
        let (code, text) = match key {
            "Enter" => (13, "\r"),
            "Tab" => (9, ""),
            _ => (0, key),
        };
        for kind in ["keyDown", "keyUp"] {
            self.call(
                "Input.dispatchKeyEvent",
                json!({ "type": kind, "key": key, "text": text, "windowsVirtualKeyCode": code }),
            );
        }
        self.wait_for("!document.body.dataset.busy");
    }

    /// Drags the slider.
    pub fn go_to(&mut self, milliseconds: u64) {
        self.evaluate(&format!("slider.value = {milliseconds}e6; slider.dispatchEvent(new Event('input'))"));
    }

    /// Waits for the next download, and returns its file.
    pub fn downloaded(&mut self) -> PathBuf {
        let done = self.next_event("Browser.downloadProgress", |params| params["state"] == "completed");
        self.folder.path().join(done["guid"].as_str().unwrap())
    }

    pub fn screenshot(&mut self) -> Vec<u8> {
        BASE64_STANDARD.decode(self.call("Page.captureScreenshot", json!({}))["data"].as_str().unwrap()).unwrap()
    }
}

impl Drop for Tab {
    /// The browser ends when its pipe is closed.
    fn drop(&mut self) {
        drop(self.browser.stdin.take());
        let _ = self.browser.wait();
    }
}
