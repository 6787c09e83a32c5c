//! The subjects of the faults of links.
//!
//! ```text
//! links    = [ messages ] [ "on" | "between" ] ( SHAPE | groups )
//! messages = [ "of" | "on" ] [ "all" ] [ "the" ] ( "messages" | "message" | "packets" | "links" | "link" )
//! place    = "between" groups | "from" nodes [ "to" nodes ] | "to" nodes | [ "on" | "of" ] ( SHAPE | groups )
//! ```
//!
//! `loss`, `latency`, `delay` and `duplication` take an amount, `messages` and a `place`, in any order.

use super::Refusal;
use crate::load::fault::words::{Groups, Mark, Words, target_of};
use crate::text::document::Object;
use crate::text::reader::read;
use crate::text::yaml::plain_scalar;
use serde_json::{Value, json};
use splitbrain_core::node::Chance;
use splitbrain_engine::faults::declared::Shape;

const MESSAGES: &[&[&str]] =
    &[&["of", "on", "?"], &["all", "?"], &["the", "?"], &["messages", "message", "packets", "links", "link"]];

/// Takes groups. After `between`, `and` and a space are as clear as a bar.
fn groups(words: &mut Words) -> Result<Groups, Refusal> {
    words.take_phrase(MESSAGES);
    let is_between = words.take(&["on", "between"]) == Some("between");
    let found = words.groups(Mark::Arrow)?;
    Ok(if is_between && found.groups.len() > 1 { Groups { mark: found.mark.max(Mark::Bar), ..found } } else { found })
}

fn shape_of(Groups { groups, mark }: Groups) -> Value {
    match &groups[..] {
        [from, to] if mark == Mark::Arrow => json!({ "links": [{ "from": from, "to": to }] }),
        [only] if read::<Shape>(&target_of(only)).is_ok() => target_of(only),
        [nodes] => json!({ "isolate": target_of(nodes) }),
        several => json!({ "groups": several }),
    }
}

/// Reads the subject of `partition`, `hold` and `degrade`.
pub(super) fn shape(verb: &str, words: &mut Words) -> Result<Value, Refusal> {
    let found = groups(words)?;
    let is_unclear = match found.mark {
        Mark::Space => found.groups.iter().all(|group| group.len() == 1),
        Mark::And => found.groups.last().is_some_and(|last| last.len() == 1),
        Mark::Comma | Mark::Bar | Mark::Arrow => false,
    };
    if is_unclear {
        let [one, several] =
            [found.joined(",") + " from others", found.joined(" | ")].map(|it| words.replacing(0, &it));
        return Err(Refusal::from("this could be one group or several").or(verb, one).or(verb, several));
    }
    Ok(shape_of(found))
}

pub(super) fn isolate(verb: &str, words: &mut Words) -> Result<Value, Refusal> {
    let found = words.groups(Mark::Bar)?;
    let link = || words.replacing(0, &found.joined(" from "));
    match &found.groups[..] {
        [nodes, rest] if found.mark == Mark::Bar && ["others", "rest"].contains(&&*rest.join(" ")) => {
            Ok(json!({ "isolate": target_of(nodes) }))
        }
        _ if found.mark == Mark::Bar => {
            Err(Refusal::from("this names both ends of links, as `cut` does").or("cut", link()))
        }
        [_, _] if verb == "disconnect" => {
            let why = "this could mean the links between these nodes, or those to all others";
            Err(Refusal::from(why).or("cut", link()).or("isolate", words.replacing(0, &found.joined(","))))
        }
        groups => Ok(json!({ "isolate": target_of(&groups.concat()) })),
    }
}

/// `is_list` says that the subject is a list, in which two nodes are the two ends.
pub(super) fn cut(words: &mut Words, is_list: bool) -> Result<Value, Refusal> {
    let found = groups(words)?;
    let both_ways = |one, other| json!({ "links": [{ "from": one, "to": other }, { "from": other, "to": one }] });
    match &found.groups[..] {
        [_, _] if found.mark == Mark::Arrow => Ok(shape_of(found)),
        [one, other] => Ok(both_ways(&one[..], &other[..])),
        [pair] if pair.len() == 2 && is_list => Ok(both_ways(&pair[..1], &pair[1..])),
        _ => Err("expected the two ends of the links".into()),
    }
}

pub(super) fn heal(verb: &str, words: &mut Words) -> Result<Value, Refusal> {
    if words.take_phrase(&[&["the", "all", "?"], &["partition", "partitions", "network", "links"]]) {
        return Ok(json!({}));
    }
    let found = groups(words)?;
    match &found.groups[..] {
        [nodes] => Ok(json!({ "target": target_of(nodes) })),
        _ if found.mark == Mark::And && verb != "reconnect" => {
            let why = "this could mean all links of these nodes, or only those between them";
            let [all, between] = [",", " | "].map(|mark| words.replacing(0, &found.joined(mark)));
            Err(Refusal::from(why).or("heal", all).or("heal", between))
        }
        [nodes, peers] => {
            Ok(json!({ "target": target_of(nodes), "peer": target_of(peers), "one_way": found.mark == Mark::Arrow }))
        }
        _ => Err("expected some nodes, or the two ends of a link".into()),
    }
}

/// Reads a `degrade` of one property. Its amount and its nodes can also be keys.
pub(super) fn change(mut property: &str, words: &mut Words, keys: &mut Object) -> Result<Value, Refusal> {
    let (verb, is_time) = (property, ["latency", "delay"].contains(&property));
    let (mut amount, mut place, mut has_messages) = (None, None, false);
    let is_about_all = !is_time && words.take_phrase(&[&["all"], &["the", "?"], &["messages", "packets"]]);
    while words.peek().is_some() {
        if amount.is_none()
            && let Some((preposition, found)) = words.amount(&["by", "to", "of"])
        {
            let with = |amount: &str| words.replacing(words.taken - 1, amount);
            if found == "1" && !is_time {
                let why = "`1` could be a probability, a percentage or a count";
                return Err(Refusal::from(why).or(verb, with("100%")).or(verb, with("1%")));
            }
            if let Some(time) = found.strip_prefix('+').filter(|_| is_time) {
                return Err(
                    Refusal::from("a time has no sign: `delay` adds it, and `latency` sets it").or("delay", with(time))
                );
            }
            // `by` and `to` say it themselves.
            match preposition.filter(|_| is_time) {
                Some("by") => property = "delay",
                Some("to") => property = "latency",
                _ => {}
            }
            amount = Some(plain_scalar(&found));
        } else if !has_messages && words.take_phrase(MESSAGES) {
            has_messages = true;
        } else if place.is_none() {
            place = Some(place_of(verb, words)?);
        } else {
            words.end()?;
        }
    }

    let others = if is_time { ["delay", "latency"] } else { ["rate", "chance"] };
    let key = [verb].into_iter().chain(others).chain(["value", "amount", "by"]).find(|key| keys.contains_key(*key));
    if amount.is_none() && is_time && key == Some("by") {
        property = "delay";
    }
    let amount =
        amount.or_else(|| keys.remove(key?)).or(is_about_all.then(|| json!(1))).ok_or("it does not say by how much")?;
    if is_time && amount.is_string() && !super::is_time(&amount) {
        return Err(format!("found {amount}, expected a time").into());
    } else if !is_time && read::<Chance>(&amount).is_err() {
        return Err(format!("found {amount}, expected 0% to 100%").into());
    }

    let network = json!({ property: amount });
    let of_key = || keys.remove("target").map(|nodes| json!({ "isolate": nodes }));
    Ok(match place.or_else(of_key).filter(|shape| *shape != json!({ "isolate": "all" })) {
        Some(shape) => json!({ "network": network, "shape": shape }),
        None => json!({ "network": network }),
    })
}

fn place_of(verb: &str, words: &mut Words) -> Result<Value, Refusal> {
    let nodes = |words: &mut Words| words.groups(Mark::And).map(|found| found.groups.concat());
    let start = words.taken;
    match words.take(&["from", "to", "on", "of"]) {
        Some("from") => {
            let from = nodes(words)?;
            Ok(match words.take_before_node("to") {
                true => json!({ "links": [{ "from": from, "to": nodes(words)? }] }),
                false => json!({ "one-way-out": target_of(&from) }),
            })
        }
        Some("to") => Ok(json!({ "one-way-in": target_of(&nodes(words)?) })),
        preposition => {
            let found = groups(words)?;
            match (found.mark, preposition) {
                (Mark::And, Some(_)) => Ok(json!({ "isolate": found.groups.concat() })),
                (Mark::And, None) | (Mark::Space, Some(_)) => {
                    let why = "this could mean all links of these nodes, or only those between them";
                    let places = [format!("on {}", found.joined(",")), format!("between {}", found.joined(" and "))];
                    let [on, between] = places.map(|place| words.replacing(start, &place));
                    Err(Refusal::from(why).or(verb, on).or(verb, between))
                }
                _ => Ok(shape_of(found)),
            }
        }
    }
}
