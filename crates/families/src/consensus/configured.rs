//! Reads the roles and quorums from the configuration of the scenario.
//!
//! The oracle does not take them from the nodes. If a node used quorums that are too small, it would also report the
//! wrong size, and every check would agree with it.

use crate::consensus::oracle::Rules;
use serde::Deserialize;
use splitbrain_core::spec::oracle::read_config;

/// The relevant keys of the configuration. The others are ignored.
#[derive(Deserialize)]
struct Keys {
    roles: Roles,
    #[serde(default)]
    phase1_quorum: Option<u32>,
    #[serde(default)]
    phase2_quorum: Option<u32>,
}

#[derive(Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Roles {
    Collocated,
    Apart { proposers: u32, acceptors: u32 },
}

impl Rules {
    /// Reads the rules from a configuration. Returns `None` if it does not contain roles.
    ///
    /// # Panics
    /// Panics if it contains roles, but they or the quorums cannot be read.
    pub(super) fn configured(config: &serde_json::Value, nodes: u32) -> Option<Self> {
        config.get("roles")?;
        let keys: Keys = read_config(config);
        let (acceptors, learners): (Vec<bool>, Vec<bool>) = match keys.roles {
            Roles::Collocated => (0..nodes).map(|_| (true, true)).unzip(),
            // The first nodes are proposers, and the next ones are acceptors. All nodes except the acceptors learn.
            Roles::Apart { proposers, acceptors } => {
                let votes = |place: u32| place >= proposers && place - proposers < acceptors;
                (0..nodes).map(|place| (votes(place), !votes(place))).unzip()
            }
        };
        let majority = acceptors.iter().filter(|votes| **votes).count() as u32 / 2 + 1;
        let phase1 = keys.phase1_quorum.unwrap_or(majority);
        Some(Rules { phase1, phase2: keys.phase2_quorum.unwrap_or(majority), acceptors, learners })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_configuration_says_who_decides() {
        let configured = |config| Rules::configured(&config, 5).unwrap();
        let all = configured(json!({ "roles": "collocated", "patience": "1s" }));
        assert_eq!((all.phase1, all.phase2), (3, 3));
        assert!((0..5).all(|place| all.is_acceptor(place) && all.learners[place]));
        let apart = json!({ "proposers": 1, "acceptors": 3, "learners": 1 });
        let apart = configured(json!({ "roles": { "apart": apart }, "phase2_quorum": 1 }));
        assert_eq!((apart.phase1, apart.phase2), (2, 1));
        assert_eq!(apart.acceptors, [false, true, true, true, false]);
        assert_eq!(apart.learners, [true, false, false, false, true]);
        assert_eq!(Rules::configured(&json!({}), 5), None);
    }

    #[test]
    #[should_panic = "the checks cannot read the configuration"]
    fn a_quorum_that_cannot_be_read_is_not_replaced_by_a_majority() {
        Rules::configured(&json!({ "roles": "collocated", "phase2_quorum": "all" }), 5);
    }
}
