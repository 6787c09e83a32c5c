//! Lookups: every node answers at once from its own view (Karger et al. 1997, 4; DeCandia et al. 2007, 4.2 and 4.3).
//!
//! The placement is computed for the first lookup. After that, each membership change updates it.

use crate::families::placement::{Answer, Rules, Said, Scheme};
use crate::hash_ring::{Bug, Config, HashRing, mistakes, surveys};
use crate::parts::placement::{Member, Placed, Salt};
use splitbrain_core::node::{Context, NodeId, Outcome, RequestId};
use splitbrain_families::store::Key;

impl HashRing {
    /// Answers with the nodes that store a key.
    pub(super) fn on_lookup(&mut self, request: RequestId, key: Key, cx: &mut Context<Self>) {
        let replicas = replicas(self.placed(cx), key, cx.config().replicas, cx.config());
        self.answer(request, Said::Replicas(replicas), cx);
    }

    /// Answers with the owner of every key, as Cassandra's `nodetool ring` does for administrators.
    pub(super) fn on_survey(&mut self, request: RequestId, cx: &mut Context<Self>) {
        let config = cx.config();
        let owners = if config.bugs.is_empty() {
            self.owners(cx)
        } else {
            let placed = self.placed(cx);
            (0..config.keys).map(|key| replicas(placed, Key(key), 1, config).first().copied()).collect()
        };
        let outside = NodeId::all(cx.nodes()).filter(|node| !self.has(*node, cx)).collect();
        self.answer(request, Said::Owners { owners, outside }, cx);
    }

    /// Returns the owner of every key. They stay the same until the members change.
    fn owners(&mut self, cx: &Context<Self>) -> Vec<Option<NodeId>> {
        if self.owners.0.is_empty() {
            self.owners.0 = surveys::owners_in(self.placed(cx), cx.config().keys, cx.nodes());
        }
        self.owners.0.clone()
    }

    fn answer(&self, request: RequestId, said: Said, cx: &mut Context<Self>) {
        cx.reply(request, Outcome::Done(Answer { view: self.view.clone(), said }));
    }

    fn placed(&mut self, cx: &Context<Self>) -> &Placed {
        if self.placed.is_none() {
            let members: Vec<Member> = self.members(cx).map(|node| cx.config().member(node)).collect();
            self.placed = Some(placed(members, cx.config(), Salt::of(cx.salt())));
        }
        self.placed.as_ref().expect("made just now")
    }

    /// Adds a new member to the placement.
    pub(super) fn place(&mut self, member: NodeId, cx: &Context<Self>) {
        self.owners.0.clear();
        if let Some(placed) = &mut self.placed {
            join(placed, cx.config().member(member), cx.config());
        }
    }

    /// Removes a former member from the placement.
    pub(super) fn displace(&mut self, member: NodeId, cx: &Context<Self>) {
        self.owners.0.clear();
        let Some(placed) = &mut self.placed else { return };
        let bugs = &cx.config().bugs;
        if let Placed::Ring(ring) = &mut *placed
            && bugs.makes(Bug::RemovalTakesSharedPoints)
        {
            ring.tokens_of(cx.config().member(member)).for_each(|token| ring.vacate(token));
        }
        placed.leave(member);
    }
}

/// Computes the placement for the given members.
fn placed(members: Vec<Member>, config: &Config, salt: Salt) -> Placed {
    let modulo =
        config.bugs.makes_if(Bug::ModuloBehindRing, || config.placement != Scheme::Modulo).then_some(Scheme::Modulo);
    let rules = Rules { scheme: modulo.unwrap_or(config.placement), ..config.rules() };
    if config.bugs.is_empty() {
        return Placed::salted(&rules, members, salt);
    }
    // The members join one by one, because some planted bugs act at a join. Without bugs, the result is the same.
    let mut placed = Placed::salted(&rules, [], salt);
    members.into_iter().for_each(|member| join(&mut placed, member, config));
    placed
}

fn join(placed: &mut Placed, member: Member, config: &Config) {
    if let Placed::Ring(ring) = placed {
        let taken = |token: u64| ring.clockwise(token).next().is_some_and(|point| point.token == token);
        if config.bugs.makes_if(Bug::CollisionOverwrites, || ring.tokens_of(member).any(taken)) {
            ring.tokens_of(member).for_each(|token| ring.vacate(token));
        }
        if config.bugs.makes(Bug::LabelWithoutSeparator) {
            let tokens = mistakes::tokens_run_together(member, config.virtual_nodes, config.hash_bits);
            return ring.join_at(member, tokens);
        }
    }
    placed.join(member);
}

/// Returns up to `count` nodes that store a key, starting with its owner.
fn replicas(placed: &Placed, key: Key, count: u32, config: &Config) -> Vec<NodeId> {
    let key = u64::from(key.0);
    if let Placed::Ring(ring) = placed {
        let position = ring.position(key);
        let mistaken = |bug, wrong: &dyn Fn() -> Vec<NodeId>| {
            let differs = || wrong() != placed.preference_list(key, count);
            config.bugs.makes_if(bug, differs).then(wrong)
        };
        let wrong = mistaken(Bug::ToyLookup, &|| mistakes::toy_lookup(ring, position))
            .or_else(|| mistaken(Bug::HashComparedWithItself, &|| mistakes::first_node(ring)))
            .or_else(|| mistaken(Bug::NoWraparound, &|| mistakes::without_wraparound(ring, position, count)))
            .or_else(|| mistaken(Bug::PointsCounted, &|| mistakes::points_counted(ring, position, count)));
        if let Some(wrong) = wrong {
            return wrong;
        }
    }
    placed.preference_list(key, count)
}
