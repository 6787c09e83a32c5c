//! The macros that declare the kinds of faults.

/// Declares a struct for each kind, with the common fields added. `serde` can reject unknown keys only if every key is
/// a field of the struct itself.
macro_rules! fault_structs {
    ($( $(#[doc = $about:literal])* $kind:ident {
        $( $(#[doc = $doc:literal])* $(#[serde($($serde:tt)*)])* $field:ident: $type:ty, )*
    } )*) => {
        $(
            $(#[doc = $about])*
            #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
            #[serde(deny_unknown_fields)]
            pub struct $kind {
                /// The name by which expectations refer to the fault.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                pub name: Option<String>,
                /// Occurs once, at this time. With `every`, this is the time of the first occurrence. With
                /// `whenever`, earlier facts cause nothing.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                pub at: Option<Span>,
                /// Occurs repeatedly. The time until the next occurrence is drawn from this interval.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                pub every: Option<Span>,
                /// Occurs once, when this fact is emitted for the k-th time: `Elected x2`.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                pub when: Option<Pattern>,
                /// Occurs each time this fact is emitted. With `x3`, it occurs every third time.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                pub whenever: Option<Pattern>,
                /// The delay after the fact of `when` or `whenever`.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                pub after: Option<Span>,
                /// The share of seeds in which the fault exists, from 0 to 1. Default: all seeds.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                pub seeds: Option<Chance>,
                /// The probability of each occurrence. Default: 1.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                pub chance: Option<Chance>,
                $( $(#[doc = $doc])* $(#[serde($($serde)*)])* pub $field: $type, )*
                /// The duration. Default: until the faults end.
                #[serde(default, rename = "for", skip_serializing_if = "Option::is_none")]
                pub length: Option<Length>,
            }
        )*
    };
}

/// Declares the variants of `Fault`, and then those of `CarriedFault`. The latter have a `target`.
///
/// The comment of each kind also appears in `splitbrain list` and `splitbrain explain`. `list` prints its first
/// sentence.
macro_rules! fault_kinds {
    ($( $(#[doc = $about:literal])* $kind:ident $word:literal {
        $( $(#[$($attribute:tt)*])* $field:ident: $type:ty, )*
    } )* ; $( $(#[doc = $later_about:literal])* $later:ident $later_word:literal {
        $( $(#[$($later_attribute:tt)*])* $later_field:ident: $later_type:ty, )*
    } )*) => {
        fault_structs! {
            $( $(#[doc = $about])* $kind { $( $(#[$($attribute)*])* $field: $type, )* } )*
            $( $(#[doc = $later_about])* $later { $( $(#[$($later_attribute)*])* $later_field: $later_type, )* } )*
        }

        /// A fault declared in a scenario. Some kinds are stored in a [`Crash`], so use
        /// [`Fault::kind`] to tell them apart.
        #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
        #[serde(from = "Written", into = "Written")]
        pub enum Fault {
            $( $(#[doc = $about])* $kind($kind), )*
        }

        /// A fault that is stored in a [`Crash`]. Its timing and its target are those of its `Fault`.
        #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
        #[doc(hidden)]
        pub enum CarriedFault {
            $( $later($later), )*
        }

        /// A fault declared in a scenario.
        #[derive(Serialize, Deserialize, JsonSchema)]
        #[serde(rename = "Fault", rename_all = "kebab-case", expecting = "enum Fault")]
        pub(super) enum Written {
            $( $(#[doc = $about])* $kind($kind), )*
            $( $(#[doc = $later_about])* $later($later), )*
        }

        impl From<Written> for Fault {
            fn from(written: Written) -> Fault {
                match written {
                    $( Written::$kind(fault) => Fault::$kind(fault), )*
                    $( Written::$later(mut fault) => {
                        let mut carrier = Crash::default();
                        swap_common_fields!(carrier, fault);
                        CarriedFault::$later(fault).stored_in(carrier)
                    } )*
                }
            }
        }

        impl From<Fault> for Written {
            fn from(fault: Fault) -> Written {
                match (fault.carried(), fault) {
                    $( (Some(CarriedFault::$later(mut fault)), Fault::Crash(mut carrier)) => {
                        swap_common_fields!(carrier, fault);
                        Written::$later(fault)
                    } )*
                    $( (_, Fault::$kind(fault)) => Written::$kind(fault), )*
                }
            }
        }

        impl Fault {
            /// All kinds of faults: the keyword, the description and the keys that only this kind has.
            pub const KINDS: &'static [(&'static str, &'static str, &'static [&'static str])] = &[
                $( ($word, concat!($($about),*), &[$(stringify!($field)),*]), )*
                $( ($later_word, concat!($($later_about),*), &[$(stringify!($later_field)),*]), )*
            ];

            /// Returns the keyword of the kind in a scenario, such as `disk-stall`.
            pub fn kind(&self) -> &'static str {
                match (self.carried(), self) {
                    $( (Some(CarriedFault::$later(_)), _) => $later_word, )*
                    $( (None, Fault::$kind(_)) => $word, )*
                }
            }

            /// Returns the same fault without a name, so that it occurs exactly once, at this time.
            #[must_use]
            pub fn once(self, at: Nanos, length: Option<Length>) -> Fault {
                let at = Some(Span::from(at));
                match self { $( Fault::$kind(fault) => Fault::$kind($kind {
                    name: None, at, every: None, when: None, whenever: None, after: None, seeds: None, chance: None,
                    length, ..fault
                }), )* }
            }

            #[doc(hidden)]
            pub fn patterns_mut(&mut self) -> impl Iterator<Item = &mut Pattern> {
                match self { $( Fault::$kind(fault) => fault.when.iter_mut().chain(&mut fault.whenever), )* }
            }

            /// Returns when the fault occurs and how long it lasts.
            pub fn timing(&self) -> Timing<'_> {
                match self { $( Fault::$kind(fault) => Timing {
                    name: fault.name.as_deref(),
                    at: fault.at,
                    every: fault.every,
                    when: fault.when.as_ref(),
                    whenever: fault.whenever.as_ref(),
                    after: fault.after,
                    seeds: fault.seeds,
                    chance: fault.chance,
                    length: fault.length,
                }, )* }
            }
        }
    };
}

macro_rules! swap_common_fields {
    ($one:ident, $other:ident) => {
        swap_common_fields!($one, $other: name, at, every, when, whenever, after, seeds, chance, target, length)
    };
    ($one:ident, $other:ident: $($field:ident),*) => {{
        $( std::mem::swap(&mut $one.$field, &mut $other.$field); )*
    }};
}

pub(super) use {fault_kinds, fault_structs, swap_common_fields};
