//! The examples in the error of a fault. They are fixed, so none can be taken for a reading of the user's words.

use super::verbs;
use splitbrain_core::spec::outline::Outline;
use splitbrain_core::text::escape::QUOTE;

/// Three examples for some verbs, each with its meaning after `#`. Capitals stand for the verb and for the protocol's
/// names. The first row is for an unknown verb.
const EXAMPLES: &str = "\
: crash n1,n2 at 2s for 1s # both are down from 2s to 3s; cut n1 from n2 at 2s for 1s # one link fails; \
    { crash: n1, at: 2s, for: 1s, disk: empty } # it returns without its data
crash kill stop: VERB n1,n2 at 2s for 1s # both are down from 2s to 3s; VERB emitter whenever FACT for 1s # \
    the node of each such fact, and with `when` only of the first; \
    { crash: random, every: 2s, for: 1s, disk: empty } # each returns without its data
pause disk-stall disk-full disk-lie: VERB n1,n2 at 2s for 1s # from 2s to 3s; VERB random every 2s for 1s # a drawn \
    node each time; VERB n1 when FACT by n1 for 1s # from its first such fact
restart reboot: VERB n1 at 2s # it starts, after a stop if it runs; VERB next every 2s # one node after another; \
    crash n1 at 2s for 1s # it restarts at 3s
recover resume timeout disk-corrupt bit-rot: VERB n1,n2 at 2s; VERB all at 2s; VERB n1 when FACT by any node
join leave: VERB n3 at 2s # one line for each time; VERB n2,n3 at 2s # both at once; VERB n3 when FACT by any node
members: members n1,n2 at 2s; members n1,n2,n3 at 4s; members n1,n2 when FACT
transfer: transfer leadership to n2 at 2s; transfer leadership to follower every 2s; \
    transfer leadership to n2 when FACT by any node
slow disk-slow: VERB n1 50ms at 2s for 1s # each takes 50ms; VERB all 10ms..50ms at 2s; \
    delay n1 by 50ms at 2s for 1s # its links are slow instead
clock: clock n1 offset -2s at 2s for 1s # it is 2s behind; clock n1 drift 5% at 2s # it runs 5% fast; \
    clock n1 jump 2s at 2s
partition: partition n1,n2 from others at 2s for 1s; partition n1 | n2 | others at 2s until 3s # three sides; \
    partition majority-minority every 2s for 1s # the sides are drawn
isolate: isolate n1 at 2s for 1s # all its links fail; isolate n1,n2 at 2s for 1s # they still reach each other; \
    cut n1 from n2 at 2s for 1s # only that link fails
cut: cut n1 from n2 at 2s for 1s # in both directions; cut n1->others at 2s for 1s # n1 still receives; \
    isolate n1 at 2s for 1s # all its links fail
hold: hold n1 at 2s for 1s # on all its links; hold n1->n2 at 2s for 1s # in one direction; hold n1 | n2 at 2s for 1s
heal: heal at 3s # all links; heal n1 at 3s # those of one node; heal n1 from n2 at 3s # one link
loss duplication: VERB 20% at 2s for 1s # on all links between nodes; VERB 5% on n1 at 2s # on its links, in both \
    directions; { VERB: 100% from n1 to n2, MESSAGESat: 0s, for: 2s }
latency delay: latency 50ms on n1 at 2s for 1s # its links take 50ms; delay 50ms at 2s for 1s # all links take 50ms \
    longer; { delay: 10ms..50ms from n1 to n2, MESSAGESat: 2s }
degrade: { degrade: n1, bandwidth: 100kB/s, at: 2s, for: 1s } # on its links; { degrade: n1->n2, loss: 5%, \
    MESSAGESat: 2s }; { type: degrade, network: { order: reordering }, at: 2s } # on all links
request: request n1 OPERATION at 2s; request random OPERATION at 2s; request n1 OPERATION when FACT
plant: plant nothing at 2s; plant nothing when FACT; { plant: nothing, target: n1, at: 2s }
walk: { type: walk, at: 0s, pace: 150ms }; { type: walk, at: 1s, for: 2s, pace: 50ms }; \
    { type: walk, at: 0s, pace: 150ms, no_crashes: true }
action: { action: compact, target: n1, at: 2s } # of `config.actions`; { action: compact, target: all, at: 2s }; \
    { action: compact, target: next, every: 2s }
damage: { damage: n1, files: '*', at: 2s }; { damage: n1, files: 'wal/*', at: 2s }; \
    { damage: next, files: '*', every: 2s }
failpoint: { failpoint: n1, call: sync, does: crash }; { failpoint: all, call: write, skip: 3, does: kill }; \
    { failpoint: n1, call: sync, does: crash, at: 2s, for: 1s } # armed at 2s, and then down for 1s";

/// The names of a protocol that a fault can have.
#[derive(Clone, Copy, Default)]
pub(crate) struct Vocabulary<'v> {
    /// `None` if the protocol is unknown.
    pub family: Option<&'v Outline>,
    /// The kinds of messages, or none if only a run shows them.
    pub kinds: &'v [&'static str],
}

impl Vocabulary<'_> {
    /// Returns the lines that follow an error in a fault. The verb is the first word that was `understood`.
    pub fn help(&self, understood: &str, lists_facts: bool) -> String {
        let word = understood.split(' ').next().unwrap_or_default();
        let verb = verbs::usual(word).unwrap_or_default();
        let meaning =
            if word.eq_ignore_ascii_case(verb) { String::new() } else { format!(" (`{word}` means `{verb}`)") };
        let mut rows = EXAMPLES.lines().filter_map(|row| row.split_once(": "));
        let (_, row) = rows.find(|(verbs, _)| verbs.split(' ').any(|it| it == verb)).expect("each verb has examples");

        let facts = Vec::from_iter(self.family.iter().flat_map(|family| family.facts).map(|fact| fact.name));
        let fact = self.family.and_then(|family| family.fact_roles.lead.or(family.fact_roles.promise));
        let operation = self.family.and_then(|family| family.operations.first());
        let messages = self.kinds.first().map(|kind| format!("messages: [{kind}], ")).unwrap_or_default();
        let names = [
            ("VERB", verb),
            ("FACT", fact.or(facts.first().copied()).unwrap_or("Elected")),
            ("OPERATION", operation.unwrap_or(&"get")),
            ("MESSAGES", &messages),
        ];

        let mut lines = Vec::from_iter((!verb.is_empty()).then(|| format!("understood: {understood}{meaning}")));
        lines.push("examples:".to_owned());
        let examples = names.iter().fold(row.to_owned(), |row, (mark, name)| row.replace(mark, name));
        lines.extend(examples.split(';').map(|example| format!("  - {}", example.trim().replace(" # ", "  # "))));
        if lists_facts && !facts.is_empty() {
            lines.push(format!("facts: {}", facts.join(", ")));
        }
        if row.contains("MESSAGES") && !self.kinds.is_empty() {
            lines.push(format!("messages: {}", self.kinds.join(", ")));
        }
        lines.iter().flat_map(|line| [QUOTE, line]).collect()
    }
}
