//! The macro that turns the table in `kinds.rs` into types, and into their form in a scenario.

/// Declares [`Kind`](super::Kind), and a struct with the keys of each kind. An entry has these parts:
///
/// - A comment, which `explain` prints. `list` prints its first sentence.
/// - The keyword, the name of the struct, and the keys without a default. These are the parameters of `new`.
/// - For a fault of nodes, the description of its `target`, and after `or` the function that gives its default.
/// - The keys.
macro_rules! fault_kinds {
    ($(
        $(#[doc = $about:literal])*
        $word:literal => $kind:ident($($required:ident: $required_type:ty),*)
        $(, $target:ident: $target_about:tt $(or $target_default:literal)?)? {
            $( $(#[doc = $doc:literal])* $(#[serde($($serde:tt)*)])* $key:ident: $type:ty, )*
        }
    )*) => {
        /// What a [`Fault`] does.
        #[derive(Clone, Debug, PartialEq, Eq)]
        #[non_exhaustive]
        pub enum Kind {
            $( $(#[doc = $about])* $kind($kind), )*
        }

        /// All kinds of faults.
        pub const KINDS: &[KindInfo] = &[$(
            KindInfo {
                word: $word,
                about: concat!($($about),*),
                keys: &[$(stringify!($target),)? $(stringify!($key)),*],
            },
        )*];

        impl Kind {
            /// Returns the keyword in a scenario, such as `disk-stall`.
            pub fn word(&self) -> &'static str {
                match self { $( Kind::$kind(_) => $word, )* }
            }
        }

        $(
            $(#[doc = $about])*
            #[derive(Clone, Debug, Default, PartialEq, Eq)]
            #[non_exhaustive]
            #[must_use]
            pub struct $kind {
                $( $(#[doc = $doc])* pub $key: $type, )*
            }

            impl $kind {
                /// Takes the keys that have no default.
                pub fn new($($required: impl Into<$required_type>),*) -> Self {
                    Self::default()$(.$required($required))*
                }

                $(
                    $(#[doc = $doc])*
                    pub fn $key(mut self, $key: impl Into<$type>) -> Self {
                        self.$key = $key.into();
                        self
                    }
                )*

                $(
                    /// Returns the fault on these nodes. It still needs a trigger, such as [`Fault::at`].
                    pub fn on(self, $target: impl Into<Target>) -> Fault {
                        Fault::new(Some($target.into()), Kind::$kind(self))
                    }
                )?
            }
        )*

        /// In a scenario, all keys of a fault are in one object. serde rejects unknown keys only if they are all fields
        /// of one struct. Their order must not change, because the text of a fault selects its random stream.
        mod written {
            use super::*;

            $(
                $(#[doc = $about])*
                #[derive(Serialize, Deserialize, JsonSchema)]
                #[serde(deny_unknown_fields)]
                pub struct $kind {
                    /// The name by which expectations refer to the fault.
                    #[serde(default, skip_serializing_if = "Option::is_none")]
                    name: Option<String>,
                    /// Occurs once, at this time. With `every`, this is the time of the first occurrence. With
                    /// `whenever`, earlier facts cause nothing.
                    #[serde(default, skip_serializing_if = "Option::is_none")]
                    at: Option<Span>,
                    /// Occurs repeatedly. The time until the next occurrence is drawn from this interval.
                    #[serde(default, skip_serializing_if = "Option::is_none")]
                    every: Option<Drawn<Span>>,
                    /// Occurs once, when this fact is emitted for the k-th time: `Elected x2`.
                    #[serde(default, skip_serializing_if = "Option::is_none")]
                    when: Option<Pattern>,
                    /// Occurs each time this fact is emitted. With `x3`, it occurs every third time.
                    #[serde(default, skip_serializing_if = "Option::is_none")]
                    whenever: Option<Pattern>,
                    /// The nodes whose facts count for `when` or `whenever`. Default: all.
                    #[serde(default, skip_serializing_if = "Option::is_none")]
                    by: Option<Target>,
                    /// The delay after the fact of `when` or `whenever`.
                    #[serde(default, skip_serializing_if = "Option::is_none")]
                    after: Option<Span>,
                    /// The time after a fact of `whenever` in which further facts cause nothing.
                    #[serde(default, skip_serializing_if = "Option::is_none")]
                    cooldown: Option<Nanos>,
                    /// The share of seeds in which the fault exists, from 0 to 1. Default: all seeds.
                    #[serde(default, skip_serializing_if = "Option::is_none")]
                    seeds: Option<Chance>,
                    /// The probability of each occurrence. Default: 1.
                    #[serde(default, skip_serializing_if = "Option::is_none")]
                    chance: Option<Chance>,
                    $(
                        #[schemars(description = $target_about)]
                        $(#[serde(default = $target_default)])?
                        $target: Target,
                    )?
                    $( $(#[doc = $doc])* $(#[serde($($serde)*)])* $key: $type, )*
                    /// The duration. Default: until the faults end.
                    #[serde(default, rename = "for", skip_serializing_if = "Option::is_none")]
                    length: Option<Drawn<Length>>,
                }
            )*

            /// A fault declared in a scenario.
            #[derive(Serialize, Deserialize, JsonSchema)]
            #[serde(rename = "Fault", expecting = "enum Fault")]
            pub enum Written {
                $( $(#[doc = $about])* #[serde(rename = $word)] $kind($kind), )*
            }

            impl From<Written> for Fault {
                fn from(written: Written) -> Fault {
                    let fault = match written { $(
                        Written::$kind($kind {
                            name, at, every, when, whenever, by, after, cooldown, seeds, chance, length,
                            $($target,)? $($key),*
                        }) => Fault {
                            name,
                            timing: Timing {
                                at, when, whenever, after, cooldown, seeds, chance,
                                by: by.filter(|by| *by != Target::All),
                                ..Timing::drawn(every, length)
                            },
                            target: None $(.or(Some($target)))?,
                            kind: Kind::$kind(super::$kind { $($key),* }),
                        },
                    )* };
                    fault.with_default_trigger()
                }
            }

            impl From<Fault> for Written {
                fn from(Fault { name, timing, target, kind }: Fault) -> Written {
                    let every = timing.every.map(|time| Drawn { time, spread: timing.spread_of_every });
                    let length = timing.length.map(|time| Drawn { time, spread: timing.spread_of_length });
                    let Timing { at, when, whenever, by, after, cooldown, seeds, chance, .. } = timing;
                    match kind { $(
                        Kind::$kind(super::$kind { $($key),* }) => Written::$kind($kind {
                            name, at, every, when, whenever, by, after, cooldown, seeds, chance, length,
                            $($target: target.expect("a fault of nodes has a target"),)? $($key),*
                        }),
                    )* }
                }
            }
        }

        pub(super) use written::Written;
    };
}

pub(super) use fault_kinds;
