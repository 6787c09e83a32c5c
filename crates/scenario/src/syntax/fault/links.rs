//! The subjects of the faults of links.
//!
//! ```text
//! links    = [ messages ] [ "on" | "between" ] ( SHAPE | groups )
//! messages = [ "of" | "on" ] [ "all" ] [ "the" ] ( "messages" | "message" | "links" )
//! place    = "between" groups | "from" nodes [ "to" nodes ] | "to" nodes | [ "on" | "of" ] ( SHAPE | groups )
//! ```
//!
//! `loss`, `latency` and `duplication` take an amount, `messages` and a `place`, in any order.

use super::words::{Groups, Mark, Words, target_of};
use super::{Object, Refusal, is_time};
use crate::load::read;
use crate::syntax::plain_scalar;
use serde_json::{Value, json};
use splitbrain_core::node::Chance;
use splitbrain_engine::faults::declared::Shape;

const MESSAGES: &[&[&str]] = &[&["of", "on", "?"], &["all", "?"], &["the", "?"], &["messages", "message", "links"]];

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
        let readings = [format!("{verb} {} from others", found.joined(",")), format!("{verb} {}", found.joined(" | "))];
        return Err(Refusal {
            why: "this could be one group or several".to_owned(),
            readings: readings.map(Value::from).into(),
        });
    }
    Ok(shape_of(found))
}

pub(super) fn isolate(verb: &str, words: &mut Words) -> Result<Value, Refusal> {
    let found = words.groups(Mark::Bar)?;
    if found.mark == Mark::Bar || verb == "disconnect" && found.mark != Mark::Comma && found.groups.len() == 2 {
        let (link, nodes) = (
            found.joined(" from "),
            if found.mark == Mark::Bar { found.groups[0].join(",") } else { found.joined(",") },
        );
        let why = "this could mean the links between these nodes, or those to all others";
        return Err(Refusal::from(why).or(format!("cut {link}")).or(format!("isolate {nodes}")));
    }
    Ok(json!({ "isolate": target_of(&found.groups.concat()) }))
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
            Err(Refusal::from(why)
                .or(format!("heal {}", found.joined(",")))
                .or(format!("heal {}", found.joined(" | "))))
        }
        [nodes, peer] if peer.len() == 1 => {
            Ok(json!({ "target": target_of(nodes), "peer": peer[0], "one_way": found.mark == Mark::Arrow }))
        }
        _ => Err("expected some nodes, or the two ends of a link".into()),
    }
}

/// Reads a `degrade` of one property. Its amount and its nodes can also be keys.
pub(super) fn change(property: &str, verb: &str, words: &mut Words, keys: &mut Object) -> Result<Value, Refusal> {
    let (mut amount, mut place, mut has_messages, mut is_added) = (None, None, false, false);
    while words.peek().is_some() {
        if amount.is_none()
            && let Some((preposition, found)) = words.amount(&["by", "to", "of"])
        {
            // In `delay n1 20ms`, the word is a verb. In `delay 20ms`, it is the name of the property.
            let has_object = place.is_some() || has_messages;
            is_added = preposition == Some("by") || preposition.is_none() && verb == "delay" && has_object;
            amount = Some(found);
        } else if !has_messages && words.take_phrase(MESSAGES) {
            has_messages = true;
        } else if place.is_none() {
            place = Some(place_of(verb, words)?);
        } else {
            words.end()?;
        }
    }

    let amount = match amount {
        Some(one) if one == "1" && property != "latency" => {
            let readings = ["100%", "1%"].map(|share| format!("{verb} {share}").into()).into();
            return Err(Refusal { why: "`1` could be a probability, a percentage or a count".to_owned(), readings });
        }
        Some(text) => plain_scalar(&text),
        None => {
            let names: &[&str] = if property == "latency" {
                &["delay", "value", "amount"]
            } else {
                &["rate", "chance", "value", "amount"]
            };
            let key =
                [property].into_iter().chain(names.iter().copied()).chain(["by"]).find(|key| keys.contains_key(*key));
            is_added = key == Some("by");
            key.and_then(|key| keys.remove(key)).ok_or("it does not say by how much")?
        }
    };

    let network = match property {
        "latency" if amount.is_string() && !is_time(&amount) => {
            return Err(format!("found {amount}, expected a time").into());
        }
        "latency" if is_added => json!({ "straggle": { "chance": 1, "for": amount } }),
        "latency" => json!({ "latency": amount }),
        _ if read::<Chance>(&amount).is_err() => return Err(format!("found {amount}, expected 0% to 100%").into()),
        _ => json!({ property: amount }),
    };
    let of_key = || keys.remove("target").map(|nodes| json!({ "isolate": nodes }));
    Ok(match place.or_else(of_key).filter(|shape| *shape != json!({ "isolate": "all" })) {
        Some(shape) => json!({ "network": network, "shape": shape }),
        None => json!({ "network": network }),
    })
}

fn place_of(verb: &str, words: &mut Words) -> Result<Value, Refusal> {
    let nodes = |words: &mut Words| words.groups(Mark::And).map(|found| found.groups.concat());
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
                    let amount = if ["latency", "delay"].contains(&verb) { "100ms" } else { "20%" };
                    let why = "this could mean all links of these nodes, or only those between them";
                    let on = format!("{verb} {amount} on {}", found.joined(","));
                    Err(Refusal::from(why).or(on).or(format!("{verb} {amount} between {}", found.joined(" and "))))
                }
                _ => Ok(shape_of(found)),
            }
        }
    }
}
