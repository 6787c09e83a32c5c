//! Unpacks a link to a run on the site, as `page/typed/link.js` does.

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use flate2::read::ZlibDecoder;
use splitbrain_scenario::LINK_MARK;
use std::io::Read;

/// In bytes. A short link can unpack to a thousand times its length.
const UNPACKED_MAX: u64 = 1 << 20;

/// Returns the JSON in a link.
///
/// # Errors
/// If the link has no run, or is damaged.
pub fn unpack(link: &str) -> Result<Vec<u8>, String> {
    let Some((_, rest)) = link.split_once(LINK_MARK) else {
        return Err(format!(
            "found an address without `{LINK_MARK}`, expected one from the button \"Copy link\" of the site"
        ));
    };
    let damaged = || "it is damaged: it may have been cut short".to_owned();
    let packed = BASE64_URL_SAFE_NO_PAD.decode(rest.split('&').next().unwrap_or(rest).trim()).map_err(|_| damaged())?;

    let mut json = Vec::new();
    ZlibDecoder::new(&packed[..]).take(UNPACKED_MAX + 1).read_to_end(&mut json).map_err(|_| damaged())?;
    if json.len() as u64 > UNPACKED_MAX {
        return Err(format!("it holds more than {UNPACKED_MAX} bytes"));
    }
    Ok(json)
}
