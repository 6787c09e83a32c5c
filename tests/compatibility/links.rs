//! Opens the links of the site without a browser, with the same steps as `link.js` and `splitbrain-web`.

use crate::changes::changed_runs;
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
    let (changed, mut failures) = (changed_runs(release), Vec::new());

    for (number, line) in read_lines(&release.folder().join("links.txt")) {
        let [name, expected, fragment] = line.split(' ').collect::<Vec<_>>()[..] else {
            panic!("`{line}`: expected a name, a digest and a fragment");
        };

        let is_changed = changed.contains_key(&format!("link {name}"));
        match digest_of(fragment) {
            Ok(found) if (found != expected) == is_changed => {}
            found => {
                failures.push(format!("{}/links.txt:{number}: {name}: found {found:?}, had {expected}", release.name))
            }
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
