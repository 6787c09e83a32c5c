//! Tests the search in windows: it must never accuse a history that the complete search accepts.

use splitbrain::node::Stream;
use splitbrain_consistency::format::read;
use splitbrain_consistency::linearizable::translate::{Model, translate};
use splitbrain_consistency::linearizable::turns::{Limits, Verdict, judge};
use splitbrain_consistency::linearizable::windows::violation;
use splitbrain_core::node::Purpose;

/// Returns the history of a register with three clients. Some operations time out and take effect much later.
fn history(seed: u64, lies: bool) -> String {
    let mut draws = Stream::new(seed, Purpose::Choices, 0);
    let mut text = "0 :invoke :write 0\n0 :ok :write 0\n".to_owned();
    let (mut value, mut late, mut processes) = (0, Vec::new(), [0, 1, 2]);
    let mut pending: [Option<([u64; 3], Option<String>)>; 3] = Default::default();
    for _ in 0..120 {
        let client = draws.below(3) as usize;
        let request = |[kind, old, new]: [u64; 3]| match kind {
            0 => format!(":write {new}"),
            1 => format!(":cas [{old} {new}]"),
            _ => ":read nil".to_owned(),
        };
        value = late.pop_if(|_| draws.below(30) == 0).unwrap_or(value);
        match pending[client].take() {
            None => {
                let asked = [(); 3].map(|()| draws.below(4));
                text += &format!("{} :invoke {}\n", processes[client], request(asked));
                pending[client] = Some((asked, None));
            }
            Some(([0, _, new], None)) if draws.below(4) == 0 => {
                late.push(new);
                processes[client] += 3;
            }
            Some((asked @ [kind, old, new], None)) => {
                let reply = match kind {
                    1 if old != value => format!(":fail {}\t:mismatch", request(asked)),
                    0 | 1 => {
                        value = new;
                        format!(":ok {}", request(asked))
                    }
                    _ => format!(":ok :read {}", if lies && draws.below(8) == 0 { new } else { value }),
                };
                pending[client] = Some((asked, Some(reply)));
            }
            Some((_, Some(reply))) => text += &format!("{} {reply}\n", processes[client]),
        }
    }
    text
}

#[test]
fn windows_find_most_violations_and_invent_none() {
    let (mut violated, mut found) = (0, 0);
    for seed in 0..4000 {
        let text = history(seed, seed % 4 == 0);
        let parts = translate(&read(&text, None).unwrap(), Model::Register).unwrap();
        let holds = matches!(judge(&parts, Limits::PATIENT).verdict, Verdict::Holds);
        let is_accused = violation(&parts[0], 3 + seed as usize % 13, &mut 0, 1 << 30).is_some();
        assert!(!(holds && is_accused) && (holds || seed % 4 == 0), "seed {seed}\n{text}");
        violated += u32::from(!holds);
        found += u32::from(is_accused);
    }
    assert!(violated > 200 && found * 2 > violated, "{found} of {violated}");
}
