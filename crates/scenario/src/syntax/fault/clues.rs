//! Recognises the verb, the nodes and the times in a fault that was refused. This guesses, so its result is only ever
//! shown, and never run.

use super::{Object, TAGS, TRIGGERS, is_time, verbs};
use crate::load::read;
use serde_json::{Value, json};
use splitbrain_core::node::{NodeId, NodeRole};
use splitbrain_core::spec::names::nearest;
use splitbrain_engine::faults::declared::Party;

/// The most nodes that a range or a number stands for.
const NODES_MAX: usize = 20;

/// Words that are no verbs here, and the verb that is nearest to them. The first row that fits wins.
const HINTS: [(&[&str], &str); 12] = [
    (&["wipe", "erase", "amnesia", "format", "empty", "wiped", "data", "lose_disk", "wipe_disk"], "wipe"),
    (&["leadership", "handover", "move", "promote"], "transfer"),
    (&["disk", "fsync"], "disk-slow"),
    (&["clock", "time-skew"], "clock"),
    (&["fail", "fails", "die", "dies", "down", "shutdown", "terminate", "power"], "crash"),
    (&["start", "starts", "back", "returns", "boot", "up"], "restart"),
    (&["freeze", "freezes", "hang", "hangs", "suspend", "gc", "sleep"], "pause"),
    (&["block", "blackhole", "unplug", "offline"], "isolate"),
    (&["restore", "repair", "fix", "unblock", "connect"], "heal"),
    (&["decommission", "evict", "retire"], "leave"),
    (&["lag", "jitter"], "delay"),
    (&["reorder", "shuffle"], "reorder"),
];

const COUNTS: [&str; 6] = ["one", "two", "three", "four", "five", "six"];
const REPAIRS: [&str; 4] = ["restart", "recover", "resume", "heal"];

/// The words that a line can lack without a loss of meaning, because they are fillers or have become other words.
const ABSORBED: &str = "a an the its it of on and to from between by at for in after every until t time start end \
    duration type kind fault event action do true target targets node nodes server servers replicas message messages \
    link links network cluster all other others rest but except majority half followers random crashed off bring goes \
    is runs ever good permanently forward ahead fast behind jump jumps stops rolling turn rate with";

pub(super) struct Clues {
    pub words: Vec<String>,
    /// The name of the nearest example.
    pub verb: &'static str,
    /// A target that is drawn occurs once for each node that it stands for.
    pub nodes: Vec<String>,
    /// The clauses that are valid on their own.
    pub times: Object,
    /// The starts after the first, each for a fault of its own.
    pub later_starts: Vec<String>,
    /// The other times.
    pub amounts: Vec<String>,
}

impl Clues {
    /// `size` is the number of nodes in the cluster.
    pub fn of(written: &Value, names: &[NodeRole], size: u32) -> Clues {
        let (nodes, times, later_starts, amounts) = Default::default();
        let mut clues = Clues { words: words_of(written), verb: "", nodes, times, later_starts, amounts };

        clues.find_fact();
        clues.find_nodes(names, size as usize);
        clues.verb = clues.nearest_verb();
        clues.find_times();
        clues
    }

    pub fn has(&self, any: &[&str]) -> bool {
        self.words.iter().any(|word| any.iter().any(|it| it.eq_ignore_ascii_case(word)))
    }

    /// Returns the user's words that these lines neither have nor express.
    pub fn lacking_in(&self, lines: &str) -> Vec<&String> {
        let is_known = |word: &str| {
            let is_hint = HINTS.iter().any(|(hints, _)| hints.contains(&word));
            is_hint || verb_in(word).is_some() || COUNTS.contains(&word) || ABSORBED.split(' ').any(|it| it == word)
        };
        let is_count = |word: &str| word.len() == 1 && !self.nodes.is_empty();
        let is_spared = |word: &str| self.has(&["but", "except"]) && read::<Party>(&json!(word)).is_ok();
        let has_it = |word: &str| lines.contains(word) || lines.contains(&word.replace("node", "n"));

        let is_kept = |word: &str| has_it(word) || is_known(&word.to_lowercase()) || is_count(word) || is_spared(word);
        self.words.iter().filter(|word| !is_kept(word)).collect()
    }

    /// Returns the word at some distance from a place, or an empty one.
    fn near(&self, place: usize, distance: isize) -> &str {
        place.checked_add_signed(distance).and_then(|place| self.words.get(place)).map_or("", String::as_str)
    }

    /// Returns a word such as `Vote`. The kinds of messages and of facts are the only names with capitals.
    pub fn kind_of_message(&self) -> Option<&String> {
        let is_kind =
            |word: &&String| word.starts_with(char::is_uppercase) && word.len() > 2 && verbs::usual(word).is_none();
        self.words.iter().skip(1).filter(is_kind).find(|word| !self.times.values().any(|fact| fact == *word))
    }

    fn find_fact(&mut self) {
        let is_fact = |pair: &&[String]| {
            ["when", "whenever"].contains(&&*pair[0]) || pair[0] == "after" && pair[1].starts_with(char::is_uppercase)
        };
        if let Some([opener, fact]) = self.words.windows(2).find(is_fact) {
            self.times.insert(opener.replace("after", "when"), json!(fact));
            self.times.insert("by".to_owned(), json!("all"));
        }
    }

    fn find_nodes(&mut self, names: &[NodeRole], size: usize) {
        let is_node = |word: &str| {
            let is_party = read::<Party>(&json!(word)).is_ok() && !["all", "next", "others", "clients"].contains(&word);
            is_party || names.iter().any(|role| role.name == word)
        };
        let from = |start: usize, count: usize| {
            (start..start + count.min(NODES_MAX)).map(|index| NodeId::new(index as u32).to_string())
        };
        let first = |count: usize| from(0, count);
        let several = |target: &str, count: usize| vec![target.to_owned(); count.min(NODES_MAX)];
        let count_in = |word: &str| word.parse().ok().or_else(|| Some(COUNTS.iter().position(|it| *it == word)? + 1));

        let mut nodes: Vec<String> = Vec::new();
        // The nodes of a repair repeat those of its fault.
        let goes_on = |(place, word): &(usize, &String)| {
            *word != "or" && (*place < 2 || !is_repair(word) || *place == self.place_of_verb())
        };
        for (place, word) in self.words.iter().enumerate().take_while(goes_on) {
            let (before, next) = (self.near(place, -1), self.near(place, 1));
            let count = count_in(before).or_else(|| count_in(self.near(place, -2)).filter(|_| before == "random"));
            let numbered = format!("n{}", word.trim_start_matches("node"));

            nodes.extend(match (word.as_str(), count) {
                // The next word says more: `a random follower`, `the leader n2`.
                ("random" | "leader" | "follower", _) if is_node(next.trim_end_matches('s')) => Vec::new(),
                ("followers", count) => several("follower", count.unwrap_or(size.saturating_sub(1))),
                ("random", Some(count)) => several("random", count),
                ("node" | "nodes", Some(count)) if self.has(&["join", "add"]) => from(size, count).collect(),
                ("nodes" | "servers" | "replicas", Some(count)) if before != "random" => first(count).collect(),
                ("majority", _) => first(size / 2 + 1).collect(),
                ("half", _) => first(size / 2).collect(),
                _ if is_node(word) => vec![word.clone()],
                _ if is_node(word.trim_end_matches('s')) => vec![word.trim_end_matches('s').to_owned()],
                _ if is_node(&numbered) && (before == "node" || word.starts_with("node")) => vec![numbered],
                _ => Vec::new(),
            });
        }

        self.nodes = match &nodes[..] {
            [] if self.has(&["rolling", "turn"]) || self.words.windows(3).any(|it| it == ["one", "by", "one"]) => {
                vec!["next".to_owned()]
            }
            [] if self.has(&["all", "everything"]) && !self.has(&["messages"]) => vec!["all".to_owned()],
            [only] if only == "leader" && self.has(&["but", "except"]) => several("follower", size.saturating_sub(1)),
            [_, ..] if self.has(&["but", "except"]) => first(size).filter(|node| !nodes.contains(node)).collect(),
            _ => nodes,
        };
    }

    fn place_of_verb(&self) -> usize {
        self.words.iter().position(|word| verb_in(word).is_some()).unwrap_or(0)
    }

    fn nearest_verb(&self) -> &'static str {
        let hinted = |rows: &[(&[&str], &'static str)]| rows.iter().find(|row| self.has(row.0)).map(|row| row.1);
        let own = self.words.iter().filter_map(|word| verb_in(word)).find(|verb| *verb != "action");

        match own {
            Some("loss") if self.has(&["disk"]) => "wipe",
            Some("loss") if self.kind_of_message().is_some() => "one kind",
            Some("slow") if self.has(&["disk"]) => "disk-slow",
            Some("join") if self.has(&["latency"]) => "delay",
            Some("latency") if !self.has(&["latency"]) => "delay",
            Some("restart") if self.nodes.is_empty() => "recover",
            Some("partition") if self.nodes.is_empty() => "split",
            Some("partition" | "cut") if self.has(&["to"]) && self.nodes.len() > 1 => "one way",
            Some("partition") if self.has(&["between"]) => "cut",
            Some("cut") if self.nodes.len() == 1 => "isolate",
            Some("clock") if self.has(&["stop", "stops", "freeze", "freezes", "frozen"]) => "frozen clock",
            Some("clock") if self.words.iter().any(|word| word.ends_with('%')) => "drift",
            _ => {
                let similar = || self.words.iter().find_map(|word| nearest(&word.to_lowercase(), &verbs::all()));
                hinted(&HINTS[..1]).or(own).or_else(|| hinted(&HINTS)).or_else(similar).unwrap_or("crash")
            }
        }
    }

    fn find_times(&mut self) {
        let takes_amount = ["slow", "disk-slow", "clock", "latency", "delay"].contains(&self.verb);
        let says_start = self.has(&["at", "time"]);
        let mut is_in_repair = false;

        for (place, word) in self.words.iter().enumerate() {
            // What follows `and restarts` ends the fault.
            is_in_repair |= (is_repair(word) || word == "back" && !takes_amount) && !REPAIRS.contains(&self.verb);
            if !is_time(&json!(word)) {
                continue;
            }

            let (before, has_start) = (self.near(place, -1), self.times.contains_key("at"));
            let key = match before {
                _ if self.near(place, 1) == "after" && self.times.contains_key("by") && before != "for" => "after",
                "after" | "in" if is_in_repair => "for",
                "for" | "duration" => "for",
                "every" => "every",
                "until" | "end" => "until",
                _ if has_start && (is_in_repair || before == "to" || self.near(place, -3) == "between") => "until",
                "at" | "t" | "time" | "start" => "at",
                "after" | "in" | "from" | "between" if !says_start => "at",
                _ if has_start && (before == "and" || is_time(&json!(before))) => "at",
                _ => "",
            };
            match (key, self.times.contains_key(key)) {
                ("at", true) => self.later_starts.push(word.clone()),
                ("", _) | (_, true) => self.amounts.push(word.clone()),
                (_, false) => _ = self.times.insert(key.to_owned(), json!(word)),
            }
        }
        self.place_spare_time(takes_amount);
    }

    /// Gives a time without a clause the part that the fault lacks, and gives the fault a start.
    fn place_spare_time(&mut self, takes_amount: bool) {
        if takes_amount && self.amounts.is_empty() {
            self.amounts.extend(self.times.remove("for").and_then(|time| Some(time.as_str()?.to_owned())));
        }
        let spare = self.amounts.get(usize::from(takes_amount)).cloned();

        if self.nodes == ["next"] {
            self.times.entry("every").or_insert(json!(spare.unwrap_or("1s".to_owned())));
        } else if !TRIGGERS.iter().any(|key| self.times.contains_key(*key)) {
            let usual = if self.times.contains_key("until") { "0s" } else { "1s" };
            self.times.insert("at".to_owned(), json!(spare.unwrap_or(usual.to_owned())));
        } else if let Some(spare) = spare.filter(|_| !takes_amount && !self.has(&["after", "until"])) {
            self.times.entry("for").or_insert(json!(spare));
        }

        if self.has(&["ever", "forever", "good", "permanently"]) {
            self.times.entry("for").or_insert(json!("forever"));
        }
    }
}

/// Returns the verb in `crash` or `crashes`.
fn verb_in(word: &str) -> Option<&'static str> {
    [word, word.trim_end_matches('s'), word.trim_end_matches("es")].into_iter().find_map(verbs::usual)
}

fn is_repair(word: &str) -> bool {
    verb_in(word).is_some_and(|verb| REPAIRS.contains(&verb))
}

/// Splits a fault into words. Joins the parts of a time, a range or a verb, and spells out `n1-n3`.
fn words_of(written: &Value) -> Vec<String> {
    let text = if let Value::String(text) = written { text.clone() } else { flattened(written) };
    let text = text.replace("<->", " and ").replace("->", " to ").replace("'s ", " ");
    let is_mark = |c: char| c.is_whitespace() || ",;|()[]{}\"<>=@:".contains(c);
    let says_start = text.split(is_mark).any(|word| word == "at");

    let mut words: Vec<String> = Vec::new();
    for word in text.split(is_mark).map(|word| word.trim_matches(['.', '+', '#'])).filter(|word| !word.is_empty()) {
        let is_range = |opener: &str, joiner: &str| match opener {
            "at" => false,
            "from" | "between" => says_start && ["to", "and"].contains(&joiner),
            _ => joiner == "to",
        };
        match &words[..] {
            [.., number]
                if number.ends_with(|last: char| last.is_ascii_digit())
                    && is_time(&json!(format!("{number} {word}"))) =>
            {
                *words.last_mut().expect("it is the number") += &format!(" {word}");
            }
            [.., first] if verbs::usual(&format!("{first}-{word}")).is_some() => {
                *words.last_mut().expect("it is the first part of the verb") += &format!("-{word}");
            }
            [.., opener, low, joiner] if is_range(opener, joiner) && is_time(&json!(format!("{low}..{word}"))) => {
                words.pop();
                *words.last_mut().expect("it is the lower end") += &format!("..{word}");
            }
            _ => words.extend(spelled_out(word)),
        }
    }

    // A unit of one word needs no space.
    let tight = |word: String| Some(word.replace(' ', "")).filter(|it| is_time(&json!(it))).unwrap_or(word);
    words.into_iter().map(tight).collect()
}

/// Returns the nodes of a range such as `n1-n3`, or else the word itself.
fn spelled_out(word: &str) -> Vec<String> {
    let node = |name: &str| name.parse::<NodeId>().ok();
    match word.split_once('-').or(word.split_once("..")).and_then(|(first, last)| node(first).zip(node(last))) {
        Some((first, last)) => {
            (first.index()..=last.index()).take(NODES_MAX).map(|index| NodeId::new(index as u32).to_string()).collect()
        }
        None => vec![word.to_owned()],
    }
}

/// Returns the keys and the values of an object as words, with the verb first.
fn flattened(written: &Value) -> String {
    let Value::Object(keys) = written else { return written.to_string() };
    let with = |is_wanted: &dyn Fn(&str) -> bool| {
        let wanted = keys.iter().filter(|(key, _)| is_wanted(key));
        String::from_iter(wanted.map(|(key, value)| format!("{key} {} ", flattened(value))))
    };

    let has_tag = TAGS.iter().any(|tag| keys.contains_key(*tag));
    let is_verb = |key: &str| if has_tag { TAGS.contains(&key) } else { verbs::usual(key).is_some() };
    with(&is_verb) + &with(&|key| !is_verb(key))
}
