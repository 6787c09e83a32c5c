//! Draws the faults of the plan `episodes` from the grammar in `grammar.json`.
//!
//! A rule has alternatives, each with a weight. In an alternative, `"<name>"` stands for a draw from another rule. As a
//! key, it adds the keys of that draw. `"<the name>"` is drawn only once in an episode, so that its faults can share a
//! trigger or a node. `"<fact>"` is any kind of fact that the family has, and `"<any node>"` is any node.
//!
//! The rule `plan` lists episodes, and an episode lists faults. A fault that does not fit the cluster is drawn again.

use super::{DEAD_LINK, DEAD_NODE};
use serde::Deserialize;
use serde_json::{Map, Value, json};
use splitbrain_core::node::{Feature, NodeId, SortedMap, Stream};
use std::collections::BTreeMap;
use std::sync::LazyLock;

/// The number of draws after which a fault, or an episode, is given up.
const ATTEMPTS: usize = 6;

/// The plans in which a message arrives again much later.
pub(crate) const OLD_COPIES: &[&str] = &["duplicate-everything", "old-copies", "returning-leaders", "restart-storm"];

/// One of the things that a rule can become.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Alternative {
    weight: u64,
    is: Value,
    /// The named plans with such faults, if these go beyond what every protocol must tolerate. Protocols and features
    /// state their assumptions by these names.
    #[serde(default)]
    like: Vec<String>,
}

static RULES: LazyLock<BTreeMap<String, Vec<Alternative>>> = LazyLock::new(|| {
    serde_json::from_str(include_str!("grammar.json")).unwrap_or_else(|error| panic!("the grammar: {error}"))
});

/// Returns whether the grammar can leave out what makes these plans harmful.
pub fn can_avoid(plans: &[&str]) -> bool {
    let is_named = |plan: &&str| RULES.values().flatten().any(|it| it.like.iter().any(|like| like == plan));
    plans.iter().all(|plan| is_named(plan) || *plan == "calm")
}

/// The plans under which a protocol or a feature keeps its guarantees.
#[derive(Clone, Debug, PartialEq)]
struct Assumption {
    not_under: &'static [&'static str],
    only_under: &'static [&'static str],
}

impl Assumption {
    fn allows(&self, Alternative { like, .. }: &Alternative) -> bool {
        let is_among = |plans: &[&str]| like.iter().any(|plan| plans.contains(&plan.as_str()));
        like.is_empty() || !is_among(self.not_under) && (self.only_under.is_empty() || is_among(self.only_under))
    }
}

/// All that decides the episodes of one variant, apart from its cluster.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Episodes {
    draws: Stream,
    assumptions: Vec<Assumption>,
}

impl Episodes {
    /// Takes the features of the variant, and the plans under which its protocol guarantees nothing.
    pub fn new(draws: Stream, features: &[&Feature], not_under: &'static [&'static str]) -> Self {
        let of_features = features.iter().map(|it| Assumption { not_under: it.not_under, only_under: it.only_under });
        Episodes { draws, assumptions: of_features.chain([Assumption { not_under, only_under: &[] }]).collect() }
    }

    /// Leaves out the faults that never end.
    pub fn without_life_cycle(mut self) -> Self {
        self.assumptions.push(Assumption { not_under: &[DEAD_NODE, DEAD_LINK], only_under: &[] });
        self
    }

    /// Returns whether a walk has a shorter pace than a long base timeout, as two in three do.
    pub fn has_quick_walk(&self) -> bool {
        self.draws.part(u64::MAX).below(3) > 0
    }

    /// Returns whether neither the protocol nor a feature rules out one of these plans.
    pub fn allow(&self, plans: &[&str]) -> bool {
        self.assumptions.iter().flat_map(|assumption| assumption.not_under).all(|plan| !plans.contains(plan))
    }

    /// Draws the faults. `fit` reads one, unless it does not fit the cluster.
    pub fn draw<F>(&self, facts: &[&str], nodes: u32, fit: &dyn Fn(&Value) -> Option<F>) -> Vec<F> {
        let (draws, assumptions) = (self.draws, &self.assumptions[..]);
        let mut drawing = Drawing { draws, assumptions, facts, nodes, shared: SortedMap::new() };

        let mut faults = Vec::new();
        for episode in drawing.list(&json!("<plan>")) {
            faults.extend((0..ATTEMPTS).find_map(|_| drawing.episode(episode, fit)).into_iter().flatten());
        }
        faults
    }
}

struct Drawing<'f> {
    draws: Stream,
    assumptions: &'f [Assumption],
    facts: &'f [&'f str],
    nodes: u32,
    /// What the current episode has drawn for `"<the name>"`.
    shared: SortedMap<&'static str, Value>,
}

impl Drawing<'_> {
    fn episode<F>(&mut self, episode: &Value, fit: &dyn Fn(&Value) -> Option<F>) -> Option<Vec<F>> {
        self.shared.clear();
        let parts = self.list(episode);
        parts.iter().map(|part| (0..ATTEMPTS).find_map(|_| fit(&self.expand(part)))).collect()
    }

    /// Draws from a rule whose alternatives are lists, and leaves their items as they are.
    fn list(&mut self, symbol: &Value) -> &'static [Value] {
        let rule = symbol.as_str().and_then(rule_in).expect("a list comes from a rule");
        self.alternative(rule).as_array().expect("the rule has only lists")
    }

    fn alternative(&mut self, rule: &str) -> &'static Value {
        let is_allowed = |it: &&Alternative| self.assumptions.iter().all(|assumption| assumption.allows(it));
        let allowed: Vec<&'static Alternative> = RULES[rule].iter().filter(is_allowed).collect();

        let mut left = self.draws.below(allowed.iter().map(|it| it.weight).sum());
        let is_drawn = |it: &&Alternative| left.checked_sub(it.weight).inspect(|rest| left = *rest).is_none();
        &allowed.into_iter().find(is_drawn).expect("a number below the sum of the weights").is
    }

    fn expand(&mut self, written: &'static Value) -> Value {
        match written {
            Value::String(text) => rule_in(text).map_or_else(|| written.clone(), |rule| self.symbol(rule)),
            Value::Array(items) => items.iter().map(|item| self.expand(item)).collect(),
            Value::Object(keys) => {
                let mut all = Map::new();
                for (key, value) in keys {
                    match rule_in(key).map(|rule| self.symbol(rule)) {
                        Some(Value::Object(more)) => all.extend(more),
                        Some(other) => unreachable!("{key} has become {other}, which has no keys"),
                        None => _ = all.insert(key.clone(), self.expand(value)),
                    }
                }
                Value::Object(all)
            }
            Value::Null | Value::Bool(_) | Value::Number(_) => written.clone(),
        }
    }

    fn symbol(&mut self, rule: &'static str) -> Value {
        if let Some(rule) = rule.strip_prefix("the ") {
            let drawn = self.shared.get(rule).cloned().unwrap_or_else(|| self.symbol(rule));
            self.shared.insert(rule, drawn.clone());
            return drawn;
        }
        if rule == "any node" {
            return json!(NodeId::new(self.draws.below(self.nodes.into()) as u32));
        }
        if rule == "fact" {
            let place = self.draws.below(self.facts.len().max(1) as u64) as usize;
            return json!(self.facts.get(place).copied().unwrap_or_default());
        }

        let alternative = self.alternative(rule);
        self.expand(alternative)
    }
}

fn rule_in(text: &str) -> Option<&str> {
    text.strip_prefix('<')?.strip_suffix('>')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_symbol_has_a_rule_and_every_rule_suits_any_protocol() {
        let symbols = include_str!("grammar.json").split('"').filter_map(rule_in);
        let mut used: Vec<&str> = symbols.map(|rule| rule.trim_start_matches("the ")).chain(["plan"]).collect();
        used.sort_unstable();
        used.dedup();
        used.retain(|rule| !["fact", "any node"].contains(rule));
        assert_eq!(used, Vec::from_iter(RULES.keys()));

        let plans = crate::protocol::plan::plans();
        for (rule, alternatives) in RULES.iter() {
            assert!(alternatives.iter().any(|it| it.like.is_empty() && it.weight > 0), "{rule}");
            let mut named = alternatives.iter().flat_map(|it| &it.like);
            assert!(named.all(|name| plans.iter().any(|plan| plan.name == name)), "{rule}");
        }
    }
}
