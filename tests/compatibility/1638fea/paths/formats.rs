//! The public paths of 1638fea that need the feature `formats`. Generated from rustdoc's JSON; do not edit.

use splitbrain::consistency::format as _;
use splitbrain::consistency::format::Format as _;
use splitbrain::consistency::format::Format::Dbcop as _;
use splitbrain::consistency::format::Format::Edn as _;
use splitbrain::consistency::format::Format::JepsenLog as _;
use splitbrain::consistency::format::Format::Json as _;
use splitbrain::consistency::format::Format::JsonLines as _;
use splitbrain::consistency::format::Format::Plume as _;
use splitbrain::consistency::format::Notes as _;
use splitbrain::consistency::format::Reader as _;
use splitbrain::consistency::format::converted as _;
use splitbrain::consistency::format::edn as _;
use splitbrain::consistency::format::edn::parse_value as _;
use splitbrain::consistency::format::json_lines as _;
use splitbrain::consistency::format::json_lines::events as _;
use splitbrain::consistency::format::only_lists as _;
use splitbrain::consistency::format::promised as _;
use splitbrain::consistency::format::read as _;
use splitbrain::consistency::format::write_edn as _;

fn members_0() {
    let _ = <splitbrain::consistency::format::Format>::ALL;
    let _ = <splitbrain::consistency::format::Format>::word;
    let _ = <splitbrain::consistency::format::Format>::of;
    let _ = <splitbrain::consistency::format::Format>::events;
}

fn members_1(value: &splitbrain::consistency::format::Notes) {
    let _ = &value.names;
    let _ = &value.unknown;
    let _ = &value.first_unknown;
    let _ = &value.promised;
}

fn members_2<R>(value: &splitbrain::consistency::format::Reader<R>) {
    let _ = &value.format;
    let _ = &value.notes;
}

/// Generic members and associated types. Rustdoc resolves these links without type arguments.
///
/// - [`splitbrain::consistency::format::Reader::new()`]
/// - [`splitbrain::consistency::format::Reader::batch()`]
/// - [`splitbrain::consistency::format::Reader::history()`]
struct Links;
