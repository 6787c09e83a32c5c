//! Opens the links of the site without a browser, with the same steps as `link.js` and `splitbrain-web`.

use crate::release::{Release, read_lines};
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine};
use flate2::read::ZlibDecoder;
use serde::Deserialize;
use splitbrain::registry::{built_in, find};
use splitbrain::scenario::Scenario;
use splitbrain::search::branches::branches;
use std::error::Error;

#[derive(Deserialize)]
struct Link {
    text: String,
    seed: String,
    interventions: String,
}

pub fn check(release: &Release) {
    let mut failures = Vec::new();

    for (number, line) in read_lines(&release.folder().join("links.txt")) {
        let [name, expected, fragment] = line.split(' ').collect::<Vec<_>>()[..] else {
            panic!("`{line}`: expected a name, a digest and a fragment");
        };

        let found = digest_of(fragment).unwrap_or_else(|error| error.to_string());
        if found != expected {
            failures.push(format!("{}/links.txt:{number}: {name}: found {found}, expected {expected}", release.name));
        }
    }

    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

fn digest_of(fragment: &str) -> Result<String, Box<dyn Error>> {
    let packed = BASE64_URL_SAFE_NO_PAD.decode(fragment.strip_prefix("#run=").ok_or("a fragment without `#run=`")?)?;
    let link: Link = serde_json::from_reader(ZlibDecoder::new(&packed[..]))?;

    let scenario = Scenario::parse(&link.text, "link", &[])?;
    let mut tree = branches(find(&built_in(), &scenario)?, scenario, link.seed.parse()?)?;
    let branch = tree.restore(&link.interventions)?;
    Ok(tree.run(branch)?.digest)
}
