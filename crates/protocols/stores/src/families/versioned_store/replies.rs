//! The checks of new versions and of the replies to clients.

use super::checks::Check;
use super::facts::Version;
use super::oracle::VersionOracle;
use splitbrain_core::node::{NodeId, RequestId, SortedSet};
use splitbrain_core::spec::evidence::{evidence, phrase};
use splitbrain_core::spec::oracle::CheckResults;
use splitbrain_families::store::Key;
use splitbrain_families::store::sessions::Reply;
use splitbrain_families::version_vector::Dot;

impl VersionOracle {
    pub(super) fn issued(
        &mut self,
        node: NodeId,
        request: RequestId,
        version: Version,
        replicas: &[NodeId],
        results: &mut CheckResults,
    ) {
        let Some(asked) = self.requests.get_mut(&request) else {
            let evidence =
                evidence!("unrequested", "{node} created {version} for {request}, which no client has requested");
            return results.check(Check::UniqueVersions as usize, Err(evidence));
        };
        asked.versions.insert(node, version);

        let key = asked.key;
        self.check_replicas(node, key, replicas, results);
        self.check_new_version(node, request, version, results);

        let context = &self.requests[&request].op.token.read;
        let known = self.keys.entry(key).or_default();
        known.issue(version, context);
        self.counts.writes += 1;

        if self.rules.has_siblings() {
            known.live.retain(|other, _| !context.contains(other.dot));
        } else if known.live.keys().any(|winner| *winner > version) {
            self.counts.discarded += 1;
            return;
        } else {
            self.counts.overwritten += known.live.keys().filter(|other| !context.contains(other.dot)).count() as u64;
            known.live.clear();
        }
        known.live.insert(version, SortedSet::new());
    }

    /// Checks the replicas that a coordinator has chosen for a key.
    pub(super) fn check_replicas(&mut self, node: NodeId, key: Key, chosen: &[NodeId], results: &mut CheckResults) {
        // If the configuration does not describe the ring, all nodes must agree with the first choice.
        if self.key(key).order.is_empty() {
            self.key(key).order = chosen.to_vec();
        }

        let expected = self.rings.replicas(node, &self.keys[&key]);
        let copies = self.rules.copies;
        let is_right =
            expected.clone().eq(chosen.iter().copied()) && chosen.iter().collect::<SortedSet<_>>().len() >= copies;
        results.require(Check::OnePreferenceList as usize, is_right, || {
            evidence!(
                "wrong-replicas",
                "{node} looks for {key} on {chosen:?}, expected {copies} nodes: {:?}",
                Vec::from_iter(expected)
            )
        });
    }

    fn check_new_version(&self, node: NodeId, request: RequestId, version: Version, results: &mut CheckResults) {
        let asked = &self.requests[&request];
        let key = asked.key;

        let later = self.keys[&key].issued.range(version.dot..=Dot { counter: u64::MAX, ..version.dot }).next();
        let reused = later.map_or(Ok(()), |(_, other)| {
            Err(evidence!("second-version", "{node} created {version} for {key} after {other}"))
        });
        results.check(Check::UniqueVersions as usize, reused);

        let is_requested = version.value == asked.op.action.element() && !asked.op.action.reads_only();
        results.require(Check::UniqueVersions as usize, is_requested, || {
            evidence!("other-operation", "{node} created {version} for `{}`", asked.op)
        });

        // The fact follows a sync, so the timestamp lies between the request and now.
        let time = results.time().filter(|time| time.clocks_are_true && self.rules.timed_steps().is_some());
        if let (Some(time), Some(arrived)) = (time, asked.arrived) {
            results.require(Check::TrueTimestamps as usize, (arrived..=time.now).contains(&version.time), || {
                evidence!(
                    "wrong-time",
                    "{node} created {version} between {} and {}",
                    arrived.rounded(),
                    time.now.rounded()
                )
            });
        }
    }

    pub(super) fn completed(&mut self, node: NodeId, request: RequestId, reply: &Reply, results: &mut CheckResults) {
        let Some(asked) = self.requests.get(&request) else { return };
        let values = reply.values();
        let but =
            |why| evidence!("wrong-reply", "{node} returned {values:?} for {request} ({}), but {why}", asked.op.action);
        let Reply::One(_, token) = reply else {
            return results.check(Check::ExactContext as usize, Err(but(phrase!("it has no context"))));
        };

        let has_siblings = self.rules.has_siblings();
        let known = self.keys.entry(asked.key).or_default();
        let fits = known.check_context(values, &token.read, has_siblings);
        results.check(Check::ExactContext as usize, fits.map_err(but));

        if asked.op.action.reads_only() {
            let is_fresh = known.check_fresh(&asked.due, values, &token.read, has_siblings);
            self.counts.stale_reads += u64::from(is_fresh.is_err());
            return results.check(Check::StrictQuorum as usize, is_fresh.map_err(but));
        }

        let Some(&version) = asked.versions.get(&node) else {
            let evidence = but(phrase!("it has created no version"));
            return results.check(Check::AcknowledgedIsDurable as usize, Err(evidence));
        };

        // A version that another write has replaced need not reach any disk.
        if let Some(holders) = known.live.get(&version) {
            let counts = |holder: &&NodeId| self.rules.sloppy || self.rings.owns(**holder, node, known);
            let copies = holders.iter().filter(counts).count();
            results.require(Check::AcknowledgedIsDurable as usize, copies >= self.rules.writes, || {
                evidence!(
                    "too-few-copies",
                    "{node} acknowledged {request} with {copies} of {} copies of {}",
                    self.rules.writes,
                    asked.key
                )
            });
        }

        self.counts.lost += u64::from(!has_siblings && asked.due.latest > Some(version));
        known.acknowledged.writes.add(version.dot);
        known.acknowledged.replaced.join(&asked.op.token.read);
        known.acknowledged.latest = known.acknowledged.latest.max(Some(version));
    }
}
