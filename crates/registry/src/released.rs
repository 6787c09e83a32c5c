//! Macros that keep the released types of a protocol, while the protocol itself grows. `docs/CONTRIBUTING.md` has the
//! recipe.
//!
//! The conversions are private methods, so no inner type becomes part of the public interface.

/// Gives a released enum `into_inner` and `from_inner`.
///
/// The list has the released variants. A field after a semicolon is new: it is dropped on the way out, and has its
/// default on the way in. The patterns after `later` are the new variants, for which `from_inner` returns `None`.
#[macro_export]
macro_rules! convert_enum {
    (
        $name:ty = $inner:ty {
            $($variant:ident $({ $($field:ident),* $(; $($new:ident),+)? })? $(( $($part:ident),* ))?),* $(,)?
        }
        $(later { $($later:pat),* $(,)? })?
    ) => {
        impl $name {
            #[inline]
            pub(crate) fn into_inner(self) -> $inner {
                type Inner = $inner;
                match self {
                    $(Self::$variant $({ $($field),* })? $(( $($part),* ))? => {
                        Inner::$variant $({ $($field,)* $($($new: Default::default()),+)? })? $(( $($part),* ))?
                    })*
                }
            }

            #[inline]
            pub(crate) fn from_inner(inner: $inner) -> Option<Self> {
                type Inner = $inner;
                match inner {
                    $(Inner::$variant $({ $($field,)* $($($new: _),+)? })? $(( $($part),* ))? => {
                        Some(Self::$variant $({ $($field),* })? $(( $($part),* ))?)
                    })*
                    $($($later => None,)*)?
                }
            }
        }
    };
}

/// Defines the released enum `Bug`, and its table `BUGS`. They are the first bugs of the inner protocol `$node`.
#[macro_export]
macro_rules! released_bugs {
    ($inner:ty, $node:ty: $($bug:ident)+) => {
        /// A planted bug. `splitbrain list bugs` describes each, and also has the newer ones.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
        #[serde(rename_all = "kebab-case")]
        pub enum Bug {
            $(#[doc = concat!("The planted bug `", stringify!($bug), "`.")] $bug,)+
        }

        pub(super) const BUGS: &[splitbrain_core::node::PlantedBug] =
            <$node as splitbrain_core::node::Protocol>::BUGS.split_at([$(Bug::$bug),+].len()).0;

        impl Bug {
            fn into_inner(self) -> $inner {
                match self { $(Bug::$bug => <$inner>::$bug,)+ }
            }

            fn from_inner(inner: $inner) -> Option<Bug> {
                [$(Bug::$bug),+].into_iter().find(|bug| bug.into_inner() == inner)
            }
        }

        impl schemars::JsonSchema for Bug {
            fn schema_name() -> std::borrow::Cow<'static, str> {
                "Bug".into()
            }

            fn schema_id() -> std::borrow::Cow<'static, str> {
                concat!(module_path!(), "::Bug").into()
            }

            fn json_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
                let mut schema = <$inner>::json_schema(generator);
                let bugs = schema.get_mut("oneOf").and_then(serde_json::Value::as_array_mut);
                bugs.expect("each bug has a description").truncate(BUGS.len());
                schema
            }
        }
    };
}

/// Converts a released `Config`. The list has its fields with the same type, and after a semicolon its enums. It also
/// has `bugs`.
#[macro_export]
macro_rules! convert_config {
    ($inner:ty { $($same:ident),*; $($converted:ident: $type:ty),* }) => {
        impl Config {
            #[inline]
            pub(crate) fn to_inner(&self) -> $inner {
                self.replace_in(<$inner>::default())
            }

            /// Overwrites the released part. The newer options stay, and so do the newer bugs.
            #[inline]
            pub(crate) fn replace_in(&self, mut inner: $inner) -> $inner {
                $(inner.$same.clone_from(&self.$same);)*
                $(inner.$converted = self.$converted.into_inner();)*
                if !self.bugs.is_empty() || !inner.bugs.is_empty() {
                    let newer = inner.bugs.iter().copied().filter(|bug| Bug::from_inner(*bug).is_none());
                    inner.bugs = self.bugs.iter().map(|bug| bug.into_inner()).chain(newer).collect();
                }
                inner
            }

            pub(crate) fn from_inner(inner: $inner) -> Config {
                Config {
                    $($same: inner.$same,)*
                    $($converted: <$type>::from_inner(inner.$converted).expect("a new mode needs a new option"),)*
                    bugs: inner.bugs.iter().copied().filter_map(Bug::from_inner).collect(),
                }
            }
        }

        impl Default for Config {
            fn default() -> Self {
                Config::from_inner(<$inner>::default())
            }
        }
    };
}

/// Implements `Node` for `struct $node($inner)`, by passing every call on. The released `Config`, `Disk`, `Change`,
/// `Message`, `Timer` and `View` must be in scope.
#[macro_export]
macro_rules! released_node {
    ($node:ident = $inner:ty, family: $family:ty) => {
        const _: () = {
            use splitbrain_core::node::external::{Event, LogLine};
            use splitbrain_core::node::order::Order;
            use splitbrain_core::node::{
                Context, Conversions, Fact, Node, NodeId, NotDurable, Op, RequestId, Requires,
            };
            use splitbrain_core::spec::picture::Votes;

            const CONVERSIONS: Conversions<$node, $inner> = Conversions {
                open_disk: Disk::open,
                close_disk: Disk::close,
                message: Message::from_inner,
                timer: Timer::from_inner,
                record: Change::from_inner,
            };

            impl $node {
                /// Runs a handler of the inner node. A fault can change the configuration between any two steps.
                #[inline]
                pub(crate) fn step<T>(cx: &mut Context<Self>, step: impl FnOnce(&mut Context<$inner>) -> T) -> T {
                    let config = cx.config().to_inner();
                    let value = cx.lend_to_inner(&config, &CONVERSIONS, step);
                    cx.config().bugs.add_counts(&config.bugs);
                    value
                }
            }

            impl Node for $node {
                type Family = $family;
                type Config = Config;
                type Stable = Disk;
                type Message = Message;
                type Timer = Timer;
                type View = View;
                const FORGETS_FACTS: bool = <$inner>::FORGETS_FACTS;
                const NOTIFY_ON_SYNC: bool = <$inner>::NOTIFY_ON_SYNC;
                const HEARS_SYNCS: bool = Self::NOTIFY_ON_SYNC;

                fn start(cx: &mut Context<Self>) -> Self {
                    $node(Self::step(cx, <$inner>::start))
                }
                fn recover(damaged: u64, cx: &mut Context<Self>) -> Option<Self> {
                    Self::step(cx, |cx| <$inner>::recover(damaged, cx)).map($node)
                }
                fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context<Self>) {
                    Self::step(cx, |cx| self.0.on_message(from, message.into_inner(), cx));
                }
                fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
                    Self::step(cx, |cx| self.0.on_timer(timer.into_inner(), cx));
                }
                fn on_request(&mut self, request: RequestId, op: Op<Self>, cx: &mut Context<Self>) {
                    Self::step(cx, |cx| self.0.on_request(request, op, cx));
                }
                fn on_synced(&mut self, durable: &Disk, cx: &mut Context<Self>) {
                    Self::step(cx, |cx| self.0.on_synced(&durable.inner(), cx));
                }
                fn facts_of(record: &Change, emit: &mut impl FnMut(Fact<Self>)) {
                    <$inner>::facts_of(&record.clone().into_inner(), emit);
                }
                fn check_durable(
                    message: &Message,
                    from: NodeId,
                    to: NodeId,
                    durable: &Disk,
                ) -> Result<Requires<Fact<Self>>, NotDurable> {
                    <$inner>::check_durable(&message.clone().into_inner(), from, to, &durable.inner())
                }
                fn view(&self, disk: &Disk) -> View {
                    View::from_inner(self.0.view(&disk.inner()))
                }
                fn fields_of_view(&self) -> Option<String> {
                    self.0.fields_of_view()
                }
                fn configuration(config: &Config) -> Option<serde_json::Value> {
                    <$inner>::configuration(&config.to_inner())
                }
                fn waits_for(&self, id: NodeId, nodes: u32, disk: &Disk) -> Option<String> {
                    self.0.waits_for(id, nodes, &disk.inner())
                }
                fn remains(disk: &Disk, survivors: impl Fn(NodeId) -> bool) -> Option<String> {
                    <$inner>::remains(&disk.inner(), survivors)
                }
                fn answer_in(message: &Message) -> Option<bool> {
                    <$inner>::answer_in(&message.clone().into_inner())
                }
                fn message_in_words(message: &Message) -> Option<String> {
                    <$inner>::message_in_words(&message.clone().into_inner())
                }
                fn votes_so_far(&self, config: &Config, nodes: u32) -> Option<Votes> {
                    self.0.votes_so_far(&config.to_inner(), nodes)
                }
                #[inline]
                fn may_lead(&self) -> bool {
                    self.0.may_lead()
                }
                fn timer_for(event: Event) -> Option<Timer> {
                    Timer::from_inner(<$inner>::timer_for(event)?)
                }
                fn order_of(timer: Timer) -> Option<Order> {
                    <$inner>::order_of(timer.into_inner())
                }
                #[inline]
                fn line_of(fact: &Fact<Self>) -> Option<&LogLine> {
                    <$inner>::line_of(fact)
                }
                splitbrain_core::former_names!(Node);
            }
        };
    };
}

/// Implements `Protocol` for the same struct. The released `BUGS` must be in scope, too. The list has the places of the
/// state constraints.
#[macro_export]
macro_rules! released_protocol {
    ($node:ident = $inner:ty, constraints: [$($place:literal),*]) => {
        const _: () = {
            use serde_json::{Map, Value, json};
            use splitbrain_core::node::{
                BugCount, Deadline, Delays, Feature, FinalReads, FormerBehaviour, Harness, InnerProtocol, MemberKeys,
                Nanos, Need, Node, NodeRole, PlantedBug, Protocol, StateConstraint, schema_of,
            };

            fn read(config: Value) -> <$inner as Node>::Config {
                serde_json::from_value(config).expect("the inner protocol has written it")
            }

            impl Protocol for $node {
                const INNER: Option<InnerProtocol<Config>> = Some(InnerProtocol {
                    entry: |name| Box::new($crate::explorable_entry::<$inner>(name)),
                    released_config: |inner| Config::from_inner(read(inner)),
                    replace_config: |inner, config| json!(config.replace_in(read(inner))),
                });
                const BUGS: &'static [PlantedBug] = BUGS;
                const STATE_CONSTRAINTS: &'static [StateConstraint<Self>] = &[$(StateConstraint {
                    name: <$inner>::STATE_CONSTRAINTS[$place].name,
                    text: <$inner>::STATE_CONSTRAINTS[$place].text,
                    within: |node, disk| (<$inner>::STATE_CONSTRAINTS[$place].within)(&node.0, &disk.inner()),
                }),*];
                const ABOUT: &'static str = <$inner>::ABOUT;
                const SOURCE: &'static str = <$inner>::SOURCE;
                const APPEND: Option<&'static str> = <$inner>::APPEND;
                const SAFE_ONLY_IN_TIME: bool = <$inner>::SAFE_ONLY_IN_TIME;
                const IS_EXTERNAL: bool = <$inner>::IS_EXTERNAL;
                const SIZES: &'static [u32] = <$inner>::SIZES;
                const NOT_UNDER: &'static [&'static str] = <$inner>::NOT_UNDER;
                const INAPPLICABLE_CHECKS: &'static [&'static str] = <$inner>::INAPPLICABLE_CHECKS;
                const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] = <$inner>::FEATURE_SIGNS;
                const NODE_OPTIONS: Option<&'static [&'static str]> = <$inner>::NODE_OPTIONS;
                const EXPLORED_SIZE: Option<u32> = <$inner>::EXPLORED_SIZE;
                const NOT_EXPLORED: Option<&'static str> = <$inner>::NOT_EXPLORED;
                const MEMBERS: Option<MemberKeys> = <$inner>::MEMBERS;
                const FORMER_BEHAVIOURS: &'static [FormerBehaviour] = <$inner>::FORMER_BEHAVIOURS;
                const USES_SALT: bool = <$inner>::USES_SALT;

                /// Leaves out those that need a newer option.
                fn features() -> Vec<Feature> {
                    let fits = |config: &Value| serde_json::from_value::<Config>(config.clone()).is_ok();
                    let mut features = <$inner>::features();
                    features.retain(|feature| feature.scenario.get("config").is_none_or(fits));
                    features
                }
                fn bugs(config: &Config) -> Vec<BugCount> {
                    config.bugs.counts()
                }
                fn config_schema() -> Option<Value> {
                    Some(schema_of::<Config>())
                }
                fn complete_config(config: &mut Map<String, Value>, nodes: u32) {
                    <$inner>::complete_config(config, nodes);
                }
                fn harness(config: &Config, nodes: u32) -> Harness {
                    let mut harness = <$inner>::harness(&config.to_inner(), nodes);
                    // No released timer stands for that order, and no released option for a new disk.
                    (harness.transfer_timeout, harness.on_new_disk) = (None, None);
                    harness
                }
                splitbrain_core::former_names!(Protocol);

                $crate::released_protocol! {
                    @with_config $inner;
                    salted_disk_groups(nodes: u32, salt: u64) -> Vec<Need>;
                    check_config(nodes: u32) -> Result<(), (&'static str, String)>;
                    mixed_configuration() -> Option<serde_json::Value>;
                    unused_options() -> Vec<(&'static str, &'static str)>;
                    disk_groups(nodes: u32) -> Vec<Need>;
                    needs(nodes: u32) -> Vec<Need>;
                    deadlines(nodes: u32) -> Vec<Deadline>;
                    not_guaranteed() -> Vec<&'static str>;
                    stronger_model() -> Option<&'static str>;
                    survives_crashes() -> bool;
                    may_differ() -> bool;
                    named_nodes(nodes: u32) -> Vec<NodeRole>;
                    final_reads(nodes: u32) -> Option<FinalReads>;
                    base_timeout() -> Nanos;
                    liveness_bound(nodes: u32, delays: &Delays) -> Nanos;
                    recovery_bound(nodes: u32, delays: &Delays) -> Nanos;
                    steady_bound(nodes: u32, delays: &Delays) -> Option<Nanos>;
                    average_bound(nodes: u32, delays: &Delays) -> Option<Nanos>;
                    heard_bound(nodes: u32, delays: &Delays) -> Option<Nanos>;
                    deaf_are_harmless() -> bool;
                    keeps_connected_leaders() -> bool;
                    due_bound(delays: &Delays) -> Option<Nanos>;
                    batch() -> u64;
                    message_kinds() -> Vec<&'static str>;
                }
            }
        };
    };

    (@with_config $inner:ty; $($name:ident($($parameter:ident: $type:ty),*) -> $result:ty;)*) => {$(
        fn $name(config: &Config, $($parameter: $type),*) -> $result {
            <$inner>::$name(&config.to_inner(), $($parameter),*)
        }
    )*};
}
