//! The public paths of b049b61. Generated from rustdoc's JSON; do not edit.
//!
//! The lines in comments no longer compile in this form. docs/upgrading.md has their upgrade steps.

use splitbrain::cli as _;
use splitbrain::cli::main as _;
use splitbrain::consistency as _;
use splitbrain::consistency::committed as _;
use splitbrain::consistency::committed::OfTransactions as _;
use splitbrain::consistency::committed::strict_serializable as _;
use splitbrain::consistency::format as _;
use splitbrain::consistency::format::Format as _;
use splitbrain::consistency::format::Format::Edn as _;
use splitbrain::consistency::format::Format::JepsenLog as _;
use splitbrain::consistency::format::Format::JsonLines as _;
use splitbrain::consistency::format::edn as _;
use splitbrain::consistency::format::edn::events as _;
use splitbrain::consistency::format::edn::parse_value as _;
use splitbrain::consistency::format::jepsen_log as _;
use splitbrain::consistency::format::jepsen_log::events as _;
use splitbrain::consistency::format::json_lines as _;
use splitbrain::consistency::format::json_lines::events as _;
use splitbrain::consistency::format::read as _;
use splitbrain::consistency::format::write_edn as _;
use splitbrain::consistency::history as _;
use splitbrain::consistency::history::BadLine as _;
use splitbrain::consistency::history::End as _;
use splitbrain::consistency::history::End::Done as _;
use splitbrain::consistency::history::End::Failed as _;
use splitbrain::consistency::history::End::Unknown as _;
use splitbrain::consistency::history::Event as _;
use splitbrain::consistency::history::History as _;
use splitbrain::consistency::history::Kind as _;
use splitbrain::consistency::history::Kind::Fail as _;
use splitbrain::consistency::history::Kind::Info as _;
use splitbrain::consistency::history::Kind::Invoke as _;
use splitbrain::consistency::history::Kind::Ok as _;
use splitbrain::consistency::history::MISMATCH as _;
use splitbrain::consistency::history::Operation as _;
use splitbrain::consistency::history::Value as _;
use splitbrain::consistency::history::Value::Bool as _;
use splitbrain::consistency::history::Value::Int as _;
use splitbrain::consistency::history::Value::List as _;
use splitbrain::consistency::history::Value::Map as _;
use splitbrain::consistency::history::Value::Nil as _;
use splitbrain::consistency::history::Value::Other as _;
use splitbrain::consistency::history::Value::Text as _;
use splitbrain::consistency::history::Value::Word as _;
use splitbrain::consistency::linearizable as _;
use splitbrain::consistency::linearizable::cell as _;
use splitbrain::consistency::linearizable::cell::Action as _;
use splitbrain::consistency::linearizable::cell::Action::Append as _;
use splitbrain::consistency::linearizable::cell::Action::Cas as _;
use splitbrain::consistency::linearizable::cell::Action::Put as _;
use splitbrain::consistency::linearizable::cell::Action::Read as _;
use splitbrain::consistency::linearizable::cell::Cell as _;
use splitbrain::consistency::linearizable::cell_values as _;
use splitbrain::consistency::linearizable::cell_values::Symbols as _;
use splitbrain::consistency::linearizable::evidence as _;
use splitbrain::consistency::linearizable::evidence::Evidence as _;
use splitbrain::consistency::linearizable::evidence::blame as _;
use splitbrain::consistency::linearizable::lock as _;
use splitbrain::consistency::linearizable::lock::Action as _;
use splitbrain::consistency::linearizable::lock::Action::Acquire as _;
use splitbrain::consistency::linearizable::lock::Action::Expire as _;
use splitbrain::consistency::linearizable::lock::Action::FoundHeld as _;
use splitbrain::consistency::linearizable::lock::Action::Release as _;
use splitbrain::consistency::linearizable::lock::Lock as _;
use splitbrain::consistency::linearizable::model as _;
use splitbrain::consistency::linearizable::model::Object as _;
use splitbrain::consistency::linearizable::model::Span as _;
use splitbrain::consistency::linearizable::model::Traits as _;
use splitbrain::consistency::linearizable::part as _;
use splitbrain::consistency::linearizable::part::Action as _;
use splitbrain::consistency::linearizable::part::Action::Cell as _;
use splitbrain::consistency::linearizable::part::Action::Lock as _;
use splitbrain::consistency::linearizable::part::Action::Queue as _;
use splitbrain::consistency::linearizable::part::Part as _;
use splitbrain::consistency::linearizable::part::Placed as _;
use splitbrain::consistency::linearizable::part::Thing as _;
use splitbrain::consistency::linearizable::part::Thing::Cell as _;
use splitbrain::consistency::linearizable::part::Thing::Lock as _;
use splitbrain::consistency::linearizable::part::Thing::Queue as _;
use splitbrain::consistency::linearizable::queue as _;
use splitbrain::consistency::linearizable::queue::Action as _;
use splitbrain::consistency::linearizable::queue::Action::Dequeue as _;
use splitbrain::consistency::linearizable::queue::Action::Dequeued as _;
use splitbrain::consistency::linearizable::queue::Action::Enqueue as _;
use splitbrain::consistency::linearizable::queue::Action::FoundEmpty as _;
use splitbrain::consistency::linearizable::queue::Queue as _;
use splitbrain::consistency::linearizable::search as _;
use splitbrain::consistency::linearizable::search::Found as _;
use splitbrain::consistency::linearizable::search::Found::NoOrder as _;
use splitbrain::consistency::linearizable::search::Found::Order as _;
use splitbrain::consistency::linearizable::search::Found::Unknown as _;
use splitbrain::consistency::linearizable::search::Search as _;
use splitbrain::consistency::linearizable::search::idle as _;
use splitbrain::consistency::linearizable::sequences as _;
use splitbrain::consistency::linearizable::sequences::EMPTY as _;
use splitbrain::consistency::linearizable::sequences::Sequences as _;
use splitbrain::consistency::linearizable::translate as _;
use splitbrain::consistency::linearizable::translate::Model as _;
use splitbrain::consistency::linearizable::translate::Model::KeyValue as _;
use splitbrain::consistency::linearizable::translate::Model::Lock as _;
use splitbrain::consistency::linearizable::translate::Model::Queue as _;
use splitbrain::consistency::linearizable::translate::Model::Register as _;
use splitbrain::consistency::linearizable::translate::translate as _;
use splitbrain::consistency::linearizable::turns as _;
use splitbrain::consistency::linearizable::turns::Judged as _;
use splitbrain::consistency::linearizable::turns::Limits as _;
use splitbrain::consistency::linearizable::turns::Verdict as _;
use splitbrain::consistency::linearizable::turns::Verdict::Holds as _;
use splitbrain::consistency::linearizable::turns::Verdict::Undecided as _;
use splitbrain::consistency::linearizable::turns::Verdict::Violated as _;
use splitbrain::consistency::linearizable::turns::judge as _;
use splitbrain::consistency::regular as _;
use splitbrain::consistency::regular::Regularity as _;
use splitbrain::consistency::regular::regular as _;
use splitbrain::consistency::stores as _;
use splitbrain::consistency::stores::Broken as _;
use splitbrain::consistency::stores::Broken::Undecided as _;
use splitbrain::consistency::stores::Broken::Violated as _;
use splitbrain::consistency::stores::OnStore as _;
use splitbrain::consistency::stores::linearizable as _;
use splitbrain::consistency::transactions as _;
use splitbrain::consistency::transactions::Anomaly as _;
use splitbrain::consistency::transactions::Assume as _;
use splitbrain::consistency::transactions::Builder as _;
use splitbrain::consistency::transactions::Ending as _;
use splitbrain::consistency::transactions::Ending::Aborted as _;
use splitbrain::consistency::transactions::Ending::Committed as _;
use splitbrain::consistency::transactions::Ending::Unknown as _;
use splitbrain::consistency::transactions::Finding as _;
use splitbrain::consistency::transactions::History as _;
use splitbrain::consistency::transactions::Kind as _;
use splitbrain::consistency::transactions::Kind::CyclicVersions as _;
use splitbrain::consistency::transactions::Kind::DirtyUpdate as _;
use splitbrain::consistency::transactions::Kind::DuplicateElements as _;
use splitbrain::consistency::transactions::Kind::FracturedRead as _;
use splitbrain::consistency::transactions::Kind::FutureRead as _;
use splitbrain::consistency::transactions::Kind::G0 as _;
use splitbrain::consistency::transactions::Kind::G1a as _;
use splitbrain::consistency::transactions::Kind::G1b as _;
use splitbrain::consistency::transactions::Kind::G1c as _;
use splitbrain::consistency::transactions::Kind::G2Item as _;
use splitbrain::consistency::transactions::Kind::GNonadjacent as _;
use splitbrain::consistency::transactions::Kind::GSingle as _;
use splitbrain::consistency::transactions::Kind::IncompatibleOrder as _;
use splitbrain::consistency::transactions::Kind::Internal as _;
use splitbrain::consistency::transactions::Kind::LostUpdate as _;
use splitbrain::consistency::transactions::Kind::ScrambledAppends as _;
use splitbrain::consistency::transactions::Kind::ThinAirRead as _;
use splitbrain::consistency::transactions::MODELS as _;
use splitbrain::consistency::transactions::Model as _;
use splitbrain::consistency::transactions::Model::ParallelSnapshotIsolation as _;
use splitbrain::consistency::transactions::Model::ReadAtomic as _;
use splitbrain::consistency::transactions::Model::ReadCommitted as _;
use splitbrain::consistency::transactions::Model::ReadUncommitted as _;
use splitbrain::consistency::transactions::Model::RepeatableRead as _;
use splitbrain::consistency::transactions::Model::Serializable as _;
use splitbrain::consistency::transactions::Model::SnapshotIsolation as _;
use splitbrain::consistency::transactions::Model::StrictSerializable as _;
use splitbrain::consistency::transactions::Model::StrongSessionSerializable as _;
use splitbrain::consistency::transactions::Model::StrongSessionSnapshotIsolation as _;
use splitbrain::consistency::transactions::Model::StrongSnapshotIsolation as _;
use splitbrain::consistency::transactions::Report as _;
use splitbrain::consistency::transactions::SCOPES as _;
use splitbrain::consistency::transactions::Scope as _;
use splitbrain::consistency::transactions::Scope::Data as _;
use splitbrain::consistency::transactions::Scope::Process as _;
use splitbrain::consistency::transactions::Scope::Realtime as _;
use splitbrain::consistency::transactions::Seen as _;
use splitbrain::consistency::transactions::Seen::List as _;
use splitbrain::consistency::transactions::Seen::Nil as _;
use splitbrain::consistency::transactions::Seen::Unknown as _;
use splitbrain::consistency::transactions::Seen::Value as _;
use splitbrain::consistency::transactions::Shape as _;
use splitbrain::consistency::transactions::Shape::List as _;
use splitbrain::consistency::transactions::Shape::Register as _;
use splitbrain::consistency::transactions::Span as _;
use splitbrain::consistency::transactions::Standing as _;
use splitbrain::consistency::transactions::Standing::Holds as _;
use splitbrain::consistency::transactions::Standing::Undecided as _;
use splitbrain::consistency::transactions::Standing::Violated as _;
use splitbrain::consistency::transactions::Step as _;
use splitbrain::consistency::transactions::Step::Append as _;
use splitbrain::consistency::transactions::Step::Read as _;
use splitbrain::consistency::transactions::Step::Write as _;
use splitbrain::consistency::transactions::is_transactional as _;
use splitbrain::consistency::transactions::judge as _;
use splitbrain::consistency::transactions::transactions as _;
use splitbrain::consistency::weak as _;
use splitbrain::consistency::weak::Action as _;
use splitbrain::consistency::weak::Action::Read as _;
use splitbrain::consistency::weak::Action::Write as _;
use splitbrain::consistency::weak::Bound as _;
use splitbrain::consistency::weak::Bound::Time as _;
use splitbrain::consistency::weak::Bound::Versions as _;
use splitbrain::consistency::weak::Budget as _;
use splitbrain::consistency::weak::Ending as _;
use splitbrain::consistency::weak::Ending::Failed as _;
use splitbrain::consistency::weak::Ending::Open as _;
use splitbrain::consistency::weak::Ending::Returned as _;
use splitbrain::consistency::weak::Judgement as _;
use splitbrain::consistency::weak::Model as _;
use splitbrain::consistency::weak::Model::BoundedStaleness as _;
use splitbrain::consistency::weak::Model::Causal as _;
use splitbrain::consistency::weak::Model::CausalConvergence as _;
use splitbrain::consistency::weak::Model::CausalMemory as _;
use splitbrain::consistency::weak::Model::Eventual as _;
use splitbrain::consistency::weak::Model::Linearizable as _;
use splitbrain::consistency::weak::Model::MonotonicReads as _;
use splitbrain::consistency::weak::Model::MonotonicWrites as _;
use splitbrain::consistency::weak::Model::Pram as _;
use splitbrain::consistency::weak::Model::ReadYourWrites as _;
use splitbrain::consistency::weak::Model::Sequential as _;
use splitbrain::consistency::weak::Model::WritesFollowReads as _;
use splitbrain::consistency::weak::Moment as _;
use splitbrain::consistency::weak::Pattern as _;
use splitbrain::consistency::weak::Pattern::CrossedValues as _;
use splitbrain::consistency::weak::Pattern::CyclicCf as _;
use splitbrain::consistency::weak::Pattern::CyclicCo as _;
use splitbrain::consistency::weak::Pattern::CyclicHb as _;
use splitbrain::consistency::weak::Pattern::CyclicOrder as _;
use splitbrain::consistency::weak::Pattern::Disagreement as _;
use splitbrain::consistency::weak::Pattern::FutureRead as _;
use splitbrain::consistency::weak::Pattern::InitialRead as _;
use splitbrain::consistency::weak::Pattern::LostWrites as _;
use splitbrain::consistency::weak::Pattern::NoOrder as _;
use splitbrain::consistency::weak::Pattern::OldRead as _;
use splitbrain::consistency::weak::Pattern::ThinAirRead as _;
use splitbrain::consistency::weak::Pattern::TooOld as _;
use splitbrain::consistency::weak::Pattern::WriteCoInitRead as _;
use splitbrain::consistency::weak::Pattern::WriteCoRead as _;
use splitbrain::consistency::weak::Pattern::WriteHbInitRead as _;
use splitbrain::consistency::weak::Record as _;
use splitbrain::consistency::weak::Registers as _;
use splitbrain::consistency::weak::Verdict as _;
use splitbrain::consistency::weak::Verdict::Holds as _;
use splitbrain::consistency::weak::Verdict::Undecided as _;
use splitbrain::consistency::weak::Verdict::Violated as _;
use splitbrain::consistency::weak::Violation as _;
use splitbrain::consistency::weak::check as _;
use splitbrain::consistency::weak::registers as _;
use splitbrain::consistency::weak::smallest_delay as _;
use splitbrain::consistency::weak::smallest_lag as _;
use splitbrain::consistency::weak::strongest as _;
use splitbrain::consistency::weak::strongest_of as _;
use splitbrain::consistency::weak::survey as _;
use splitbrain::engine as _;
use splitbrain::engine::amount as _;
use splitbrain::engine::amount::Rate as _;
use splitbrain::engine::amount::Size as _;
use splitbrain::engine::config as _;
use splitbrain::engine::config::DiskConfig as _;
use splitbrain::engine::config::LinkChange as _;
use splitbrain::engine::config::NetworkConfig as _;
use splitbrain::engine::config::Order as _;
use splitbrain::engine::config::Order::Fifo as _;
use splitbrain::engine::config::Order::Reordering as _;
use splitbrain::engine::config::Override as _;
use splitbrain::engine::config::Replay as _;
use splitbrain::engine::config::Straggle as _;
use splitbrain::engine::config::WorkloadConfig as _;
use splitbrain::engine::core as _;
use splitbrain::engine::core::Core as _;
use splitbrain::engine::core::Core::All as _;
use splitbrain::engine::core::Core::Drawn as _;
use splitbrain::engine::core::Core::Nodes as _;
use splitbrain::engine::disk as _;
use splitbrain::engine::disk::Loss as _;
use splitbrain::engine::doom as _;
use splitbrain::engine::doom::Doom as _;
use splitbrain::engine::doom::Doom::Effects as _;
use splitbrain::engine::doom::Doom::Sends as _;
use splitbrain::engine::doom::Doom::Writes as _;
use splitbrain::engine::fault as _;
use splitbrain::engine::fault::Clock as _;
use splitbrain::engine::fault::ClockChange as _;
use splitbrain::engine::fault::ClockChange::Drift as _;
use splitbrain::engine::fault::ClockChange::Freeze as _;
use splitbrain::engine::fault::ClockChange::Jump as _;
use splitbrain::engine::fault::ClockChange::Offset as _;
use splitbrain::engine::fault::ClockChange::Strobe as _;
use splitbrain::engine::fault::Count as _;
use splitbrain::engine::fault::Crash as _;
use splitbrain::engine::fault::Degrade as _;
use splitbrain::engine::fault::DiskCorrupt as _;
use splitbrain::engine::fault::DiskFull as _;
use splitbrain::engine::fault::DiskLie as _;
use splitbrain::engine::fault::DiskSlow as _;
use splitbrain::engine::fault::DiskStall as _;
use splitbrain::engine::fault::Fault as _;
use splitbrain::engine::fault::Fault::Clock as _;
use splitbrain::engine::fault::Fault::Crash as _;
use splitbrain::engine::fault::Fault::Degrade as _;
use splitbrain::engine::fault::Fault::DiskCorrupt as _;
use splitbrain::engine::fault::Fault::DiskFull as _;
use splitbrain::engine::fault::Fault::DiskLie as _;
use splitbrain::engine::fault::Fault::DiskSlow as _;
use splitbrain::engine::fault::Fault::DiskStall as _;
use splitbrain::engine::fault::Fault::Hold as _;
use splitbrain::engine::fault::Fault::Partition as _;
use splitbrain::engine::fault::Fault::Pause as _;
use splitbrain::engine::fault::Fault::Slow as _;
use splitbrain::engine::fault::Hold as _;
use splitbrain::engine::fault::Inside as _;
use splitbrain::engine::fault::Inside::AfterEffects as _;
use splitbrain::engine::fault::Inside::AfterSends as _;
use splitbrain::engine::fault::Inside::AfterWrites as _;
use splitbrain::engine::fault::Length as _;
use splitbrain::engine::fault::Length::For as _;
use splitbrain::engine::fault::Length::Forever as _;
use splitbrain::engine::fault::Partition as _;
use splitbrain::engine::fault::Pause as _;
use splitbrain::engine::fault::Ppm as _;
use splitbrain::engine::fault::Shape as _;
use splitbrain::engine::fault::Shape::Any as _;
use splitbrain::engine::fault::Shape::Bridge as _;
use splitbrain::engine::fault::Shape::Chained as _;
use splitbrain::engine::fault::Shape::Groups as _;
use splitbrain::engine::fault::Shape::Isolate as _;
use splitbrain::engine::fault::Shape::Links as _;
use splitbrain::engine::fault::Shape::MajoritiesRing as _;
use splitbrain::engine::fault::Shape::MajorityMinority as _;
use splitbrain::engine::fault::Shape::MinorityThird as _;
use splitbrain::engine::fault::Shape::OneWayIn as _;
use splitbrain::engine::fault::Shape::OneWayOut as _;
use splitbrain::engine::fault::Shape::QuorumLoss as _;
use splitbrain::engine::fault::Shape::Split as _;
use splitbrain::engine::fault::Shape::Swizzle as _;
use splitbrain::engine::fault::Shift as _;
use splitbrain::engine::fault::Slow as _;
use splitbrain::engine::fault::Strobe as _;
use splitbrain::engine::fault::Target as _;
use splitbrain::engine::fault::Target::All as _;
use splitbrain::engine::fault::Target::Follower as _;
use splitbrain::engine::fault::Target::Leader as _;
use splitbrain::engine::fault::Target::Minority as _;
use splitbrain::engine::fault::Target::Next as _;
use splitbrain::engine::fault::Target::Node as _;
use splitbrain::engine::fault::Target::Random as _;
// use splitbrain::engine::fault::Target::Teller as _;
use splitbrain::engine::fault::Timing as _;
use splitbrain::engine::fault::Unsynced as _;
use splitbrain::engine::fault::Unsynced::Any as _;
use splitbrain::engine::fault::Unsynced::Lost as _;
use splitbrain::engine::fault::Unsynced::Partly as _;
use splitbrain::engine::fault::Unsynced::Torn as _;
use splitbrain::engine::judge as _;
use splitbrain::engine::judge::GENERIC as _;
use splitbrain::engine::judge::Violation as _;
use splitbrain::engine::latency as _;
use splitbrain::engine::latency::CELLS as _;
use splitbrain::engine::latency::Draw as _;
use splitbrain::engine::latency::Draw::Constant as _;
use splitbrain::engine::latency::Draw::Table as _;
use splitbrain::engine::latency::Draw::Uniform as _;
use splitbrain::engine::latency::Exponential as _;
use splitbrain::engine::latency::Latency as _;
use splitbrain::engine::latency::Latency::Constant as _;
use splitbrain::engine::latency::Latency::Exponential as _;
use splitbrain::engine::latency::Latency::LogNormal as _;
use splitbrain::engine::latency::Latency::Normal as _;
use splitbrain::engine::latency::Latency::Pareto as _;
use splitbrain::engine::latency::Latency::Uniform as _;
use splitbrain::engine::latency::LogNormal as _;
use splitbrain::engine::latency::Normal as _;
use splitbrain::engine::latency::Pareto as _;
use splitbrain::engine::latency::Quantiles as _;
use splitbrain::engine::model as _;
use splitbrain::engine::model::LinkModel as _;
use splitbrain::engine::model::ModelChange as _;
use splitbrain::engine::model::NetworkModel as _;
use splitbrain::engine::model::client_model as _;
use splitbrain::engine::network as _;
use splitbrain::engine::network::Traffic as _;
use splitbrain::engine::panics as _;
use splitbrain::engine::panics::quiet_panics as _;
use splitbrain::engine::plan as _;
use splitbrain::engine::plan::Action as _;
// use splitbrain::engine::plan::Action::Clock as _;
use splitbrain::engine::plan::Action::Crash as _;
use splitbrain::engine::plan::Action::Cut as _;
use splitbrain::engine::plan::Action::Degrade as _;
// use splitbrain::engine::plan::Action::Disk as _;
use splitbrain::engine::plan::Action::Hold as _;
// use splitbrain::engine::plan::Action::Pause as _;
// use splitbrain::engine::plan::Action::Slow as _;
// use splitbrain::engine::plan::DiskTrouble as _;
// use splitbrain::engine::plan::DiskTrouble::Corrupt as _;
// use splitbrain::engine::plan::DiskTrouble::Full as _;
// use splitbrain::engine::plan::DiskTrouble::Lie as _;
// use splitbrain::engine::plan::DiskTrouble::Slow as _;
// use splitbrain::engine::plan::DiskTrouble::Stall as _;
use splitbrain::engine::plan::Draws as _;
use splitbrain::engine::plan::Links as _;
use splitbrain::engine::plan::Links::Between as _;
use splitbrain::engine::plan::Links::Of as _;
use splitbrain::engine::plan::Links::OneWay as _;
use splitbrain::engine::plan::Links::Swizzled as _;
use splitbrain::engine::plan::Planned as _;
use splitbrain::engine::plan::Remains as _;
use splitbrain::engine::plan::Remains::Exactly as _;
use splitbrain::engine::plan::Remains::First as _;
use splitbrain::engine::plan::Remains::Nothing as _;
use splitbrain::engine::plan::Remains::Torn as _;
use splitbrain::engine::plan::Whom as _;
use splitbrain::engine::plan::Whom::Follower as _;
use splitbrain::engine::plan::Whom::Leader as _;
use splitbrain::engine::plan::Whom::Nodes as _;
// use splitbrain::engine::plan::Whom::Teller as _;
use splitbrain::engine::plan::Window as _;
use splitbrain::engine::plan::Window::For as _;
use splitbrain::engine::plan::Window::Forever as _;
use splitbrain::engine::plan::Window::UntilSettling as _;
use splitbrain::engine::play as _;
use splitbrain::engine::play::Script as _;
use splitbrain::engine::play::play as _;
use splitbrain::engine::record as _;
use splitbrain::engine::record::Line as _;
use splitbrain::engine::record::MessageName as _;
use splitbrain::engine::record::Recording as _;
use splitbrain::engine::record::Sent as _;
use splitbrain::engine::record::Sent::Again as _;
use splitbrain::engine::record::Sent::Corrupted as _;
use splitbrain::engine::record::Sent::Cut as _;
use splitbrain::engine::record::Sent::HeldBack as _;
use splitbrain::engine::record::Sent::Lost as _;
use splitbrain::engine::record::Sent::OnItsWay as _;
use splitbrain::engine::record::Sent::Overflowed as _;
use splitbrain::engine::record::Sent::Twice as _;
use splitbrain::engine::record::What as _;
use splitbrain::engine::record::What::Changed as _;
use splitbrain::engine::record::What::Chose as _;
use splitbrain::engine::record::What::Client as _;
use splitbrain::engine::record::What::ClockPut as _;
use splitbrain::engine::record::What::Crashed as _;
use splitbrain::engine::record::What::Delivered as _;
// use splitbrain::engine::record::What::Doomed as _;
use splitbrain::engine::record::What::Fact as _;
use splitbrain::engine::record::What::Fault as _;
use splitbrain::engine::record::What::Fired as _;
// use splitbrain::engine::record::What::FoundRot as _;
use splitbrain::engine::record::What::Links as _;
use splitbrain::engine::record::What::Replied as _;
use splitbrain::engine::record::What::Requested as _;
// use splitbrain::engine::record::What::Rotted as _;
use splitbrain::engine::record::What::Sent as _;
// use splitbrain::engine::record::What::Spared as _;
use splitbrain::engine::record::What::Started as _;
use splitbrain::engine::record::What::Synced as _;
use splitbrain::engine::record::What::Undelivered as _;
use splitbrain::engine::record::What::Violated as _;
use splitbrain::engine::record::What::Wrote as _;
use splitbrain::engine::record::kind_of as _;
use splitbrain::engine::schedule as _;
use splitbrain::engine::schedule::Happening as _;
use splitbrain::engine::schedule::Happening::Choose as _;
use splitbrain::engine::schedule::Happening::Clock as _;
use splitbrain::engine::schedule::Happening::Crash as _;
use splitbrain::engine::schedule::Happening::Cut as _;
use splitbrain::engine::schedule::Happening::Deliver as _;
// use splitbrain::engine::schedule::Happening::Doom as _;
use splitbrain::engine::schedule::Happening::Drop as _;
use splitbrain::engine::schedule::Happening::Fire as _;
use splitbrain::engine::schedule::Happening::Heal as _;
use splitbrain::engine::schedule::Happening::Request as _;
use splitbrain::engine::schedule::Happening::Restart as _;
// use splitbrain::engine::schedule::Happening::Rot as _;
use splitbrain::engine::schedule::Happening::Spare as _;
use splitbrain::engine::schedule::Happening::Sync as _;
use splitbrain::engine::schedule::Line as _;
use splitbrain::engine::schedule::of_recording as _;
use splitbrain::engine::schedule::parse as _;
use splitbrain::engine::schedule::timer_name as _;
use splitbrain::engine::summary as _;
use splitbrain::engine::summary::Blocked as _;
use splitbrain::engine::summary::ClientCount as _;
use splitbrain::engine::summary::DoubtTimes as _;
use splitbrain::engine::summary::Ending as _;
use splitbrain::engine::summary::Ending::Completed as _;
use splitbrain::engine::summary::Ending::Stalled as _;
use splitbrain::engine::summary::Ending::Undecided as _;
use splitbrain::engine::summary::Ending::Unplayable as _;
use splitbrain::engine::summary::Ending::Violated as _;
use splitbrain::engine::summary::FaultCount as _;
use splitbrain::engine::summary::RecordsLost as _;
use splitbrain::engine::summary::Summary as _;
use splitbrain::engine::world as _;
use splitbrain::engine::world::Outcome as _;
use splitbrain::engine::world::Setup as _;
use splitbrain::engine::world::run as _;
use splitbrain::experiment as _;
use splitbrain::experiment::Axis as _;
use splitbrain::experiment::ChartKind as _;
use splitbrain::experiment::ChartKind::Bars as _;
use splitbrain::experiment::ChartKind::Cumulative as _;
use splitbrain::experiment::ChartKind::Heat as _;
use splitbrain::experiment::ChartKind::Histogram as _;
use splitbrain::experiment::ChartKind::Line as _;
use splitbrain::experiment::ChartKind::Step as _;
use splitbrain::experiment::ChartKind::Timeline as _;
use splitbrain::experiment::Draw as _;
use splitbrain::experiment::Drawn as _;
use splitbrain::experiment::Estimate as _;
use splitbrain::experiment::Experiment as _;
use splitbrain::experiment::ExperimentFile as _;
use splitbrain::experiment::Finding as _;
use splitbrain::experiment::Kept as _;
use splitbrain::experiment::Law as _;
use splitbrain::experiment::Law::AnyHead as _;
use splitbrain::experiment::Law::ClaimedCount as _;
use splitbrain::experiment::Law::ClaimedShare as _;
use splitbrain::experiment::Law::Cliff as _;
use splitbrain::experiment::Law::Constant as _;
use splitbrain::experiment::Law::EvenDeviation as _;
use splitbrain::experiment::Law::MajorityUp as _;
use splitbrain::experiment::Law::Minority as _;
use splitbrain::experiment::Law::MissedByReads as _;
use splitbrain::experiment::Law::NewcomersShare as _;
use splitbrain::experiment::Law::OneHead as _;
use splitbrain::experiment::Law::Rehashed as _;
use splitbrain::experiment::Law::RingDeviation as _;
use splitbrain::experiment::Law::SeveralHeads as _;
use splitbrain::experiment::Law::ShortestTimeout as _;
use splitbrain::experiment::Law::Third as _;
use splitbrain::experiment::Law::TwoThirdsUp as _;
use splitbrain::experiment::LawLine as _;
use splitbrain::experiment::Measured as _;
use splitbrain::experiment::Metric as _;
use splitbrain::experiment::Metric::AllDone as _;
use splitbrain::experiment::Metric::Availability as _;
use splitbrain::experiment::Metric::Facts as _;
use splitbrain::experiment::Metric::Flawless as _;
// use splitbrain::experiment::Metric::Imbalance as _;
use splitbrain::experiment::Metric::InDoubt as _;
use splitbrain::experiment::Metric::Latency as _;
use splitbrain::experiment::Metric::LeaderChanges as _;
use splitbrain::experiment::Metric::Leaderless as _;
// use splitbrain::experiment::Metric::LostWrites as _;
use splitbrain::experiment::Metric::Messages as _;
// use splitbrain::experiment::Metric::Moved as _;
use splitbrain::experiment::Metric::Recovery as _;
// use splitbrain::experiment::Metric::StaleReads as _;
use splitbrain::experiment::Metric::TermBumps as _;
use splitbrain::experiment::Metric::Throughput as _;
use splitbrain::experiment::Metric::Tolerated as _;
use splitbrain::experiment::Metric::Unavailable as _;
use splitbrain::experiment::Metric::Violations as _;
use splitbrain::experiment::Metric::Windows as _;
use splitbrain::experiment::Multiple as _;
use splitbrain::experiment::Point as _;
use splitbrain::experiment::PointAt as _;
use splitbrain::experiment::Promise as _;
use splitbrain::experiment::Promise::Agrees as _;
use splitbrain::experiment::Promise::Exactly as _;
use splitbrain::experiment::Promise::Falls as _;
// use splitbrain::experiment::Promise::Nothing as _;
use splitbrain::experiment::Promise::Refuted as _;
use splitbrain::experiment::Promise::Rises as _;
use splitbrain::experiment::Promise::Within as _;
use splitbrain::experiment::Sample as _;
use splitbrain::experiment::Sample::Amount as _;
use splitbrain::experiment::Sample::Nothing as _;
use splitbrain::experiment::Sample::Share as _;
use splitbrain::experiment::Series as _;
use splitbrain::experiment::Spot as _;
use splitbrain::experiment::Statistic as _;
use splitbrain::experiment::Statistic::Mean as _;
use splitbrain::experiment::Statistic::Median as _;
use splitbrain::experiment::Unit as _;
use splitbrain::experiment::Unit::Number as _;
use splitbrain::experiment::Unit::Share as _;
use splitbrain::experiment::Unit::Time as _;
use splitbrain::experiment::Unmeasured as _;
use splitbrain::experiment::Unmeasured::Failed as _;
use splitbrain::experiment::Unmeasured::Interrupted as _;
use splitbrain::experiment::Unmeasured::Wrong as _;
use splitbrain::experiment::drawn as _;
use splitbrain::experiment::estimate as _;
use splitbrain::experiment::judge as _;
use splitbrain::experiment::law_at as _;
use splitbrain::experiment::measure as _;
use splitbrain::experiment::quantile as _;
use splitbrain::experiment::schema as _;
use splitbrain::main as _;
use splitbrain::node as _;
use splitbrain::node::Answers as _;
use splitbrain::node::Behind as _;
use splitbrain::node::Chance as _;
use splitbrain::node::Choices as _;
use splitbrain::node::Choices::Scripted as _;
use splitbrain::node::Choices::Seeded as _;
use splitbrain::node::ClientId as _;
use splitbrain::node::Context as _;
use splitbrain::node::Delays as _;
use splitbrain::node::Digest as _;
use splitbrain::node::Effect as _;
use splitbrain::node::Effect::CancelTimer as _;
use splitbrain::node::Effect::Chose as _;
use splitbrain::node::Effect::Fact as _;
use splitbrain::node::Effect::Reply as _;
use splitbrain::node::Effect::Send as _;
use splitbrain::node::Effect::SetTimer as _;
use splitbrain::node::Effect::Write as _;
use splitbrain::node::Fact as _;
use splitbrain::node::Family as _;
use splitbrain::node::Hosts as _;
use splitbrain::node::LONGEST as _;
use splitbrain::node::Nanos as _;
use splitbrain::node::Node as _;
use splitbrain::node::NodeId as _;
use splitbrain::node::Op as _;
use splitbrain::node::Outcome as _;
use splitbrain::node::Outcome::Done as _;
use splitbrain::node::Outcome::Redirect as _;
use splitbrain::node::Outcome::Refused as _;
use splitbrain::node::Outcome::Unknown as _;
use splitbrain::node::PlantedBug as _;
use splitbrain::node::Presupposes as _;
use splitbrain::node::Presupposes::Nothing as _;
use splitbrain::node::Presupposes::OfAnyone as _;
use splitbrain::node::Presupposes::OfSender as _;
use splitbrain::node::Protocol as _;
use splitbrain::node::Purpose as _;
use splitbrain::node::Purpose::Answer as _;
use splitbrain::node::Purpose::Choices as _;
use splitbrain::node::Purpose::Client as _;
// use splitbrain::node::Purpose::Core as _;
use splitbrain::node::Purpose::Disk as _;
use splitbrain::node::Purpose::Fault as _;
use splitbrain::node::Purpose::Link as _;
use splitbrain::node::Purpose::Members as _;
use splitbrain::node::Purpose::Operation as _;
use splitbrain::node::Purpose::Pace as _;
use splitbrain::node::Purpose::Request as _;
use splitbrain::node::Purpose::Resample as _;
use splitbrain::node::Purpose::Timer as _;
use splitbrain::node::Record as _;
use splitbrain::node::Reply as _;
use splitbrain::node::RequestId as _;
use splitbrain::node::Span as _;
use splitbrain::node::Stable as _;
use splitbrain::node::Stream as _;
use splitbrain::node::Surroundings as _;
use splitbrain::node::Unbacked as _;
use splitbrain::node::below as _;
use splitbrain::node::mix as _;
use splitbrain::node::schema_of as _;
use splitbrain::node::within as _;
use splitbrain::parts as _;
use splitbrain::parts::attempts as _;
use splitbrain::parts::attempts::Attempt as _;
use splitbrain::parts::attempts::Attempts as _;
use splitbrain::parts::intake as _;
use splitbrain::parts::intake::Intake as _;
use splitbrain::parts::intake::gather as _;
use splitbrain::parts::locks as _;
use splitbrain::parts::locks::Asked as _;
use splitbrain::parts::locks::Asked::Dies as _;
use splitbrain::parts::locks::Asked::Granted as _;
use splitbrain::parts::locks::Asked::Waits as _;
use splitbrain::parts::locks::Locks as _;
use splitbrain::parts::machine as _;
use splitbrain::parts::machine::Answer as _;
use splitbrain::parts::machine::Answer::None as _;
use splitbrain::parts::machine::Answer::Reply as _;
use splitbrain::parts::machine::Answer::Stale as _;
use splitbrain::parts::machine::Machine as _;
use splitbrain::parts::membership as _;
use splitbrain::parts::membership::Membership as _;
use splitbrain::parts::membership::Wrong as _;
use splitbrain::parts::membership::check_members as _;
use splitbrain::parts::membership::first_members as _;
use splitbrain::parts::membership::one_step as _;
use splitbrain::parts::participant as _;
use splitbrain::parts::participant::Participant as _;
use splitbrain::parts::participant::Ready as _;
use splitbrain::parts::participant::Refusal as _;
use splitbrain::parts::participant::Refusal::Aborted as _;
use splitbrain::parts::participant::Refusal::Dies as _;
use splitbrain::parts::participant::Refusal::Impossible as _;
use splitbrain::parts::participant::ToDo as _;
use splitbrain::parts::participant::ToDo::Nothing as _;
use splitbrain::parts::participant::ToDo::Prepare as _;
use splitbrain::parts::participant::ToDo::VoteAgain as _;
use splitbrain::parts::participant::ToDo::VoteNo as _;
use splitbrain::parts::participant::ToDo::VoteNoAgain as _;
use splitbrain::parts::participant::Vote as _;
use splitbrain::parts::participant::Vote::No as _;
use splitbrain::parts::participant::Vote::Yes as _;
use splitbrain::parts::placement as _;
use splitbrain::parts::placement::BoundedLoad as _;
use splitbrain::parts::placement::Buckets as _;
use splitbrain::parts::placement::Member as _;
use splitbrain::parts::placement::Placed as _;
use splitbrain::parts::placement::Placed::BoundedLoad as _;
use splitbrain::parts::placement::Placed::Buckets as _;
use splitbrain::parts::placement::Placed::Rendezvous as _;
use splitbrain::parts::placement::Placed::Ring as _;
use splitbrain::parts::placement::Point as _;
use splitbrain::parts::placement::Rendezvous as _;
use splitbrain::parts::placement::Ring as _;
use splitbrain::parts::placement::Row as _;
use splitbrain::parts::placement::Row::Jump as _;
use splitbrain::parts::placement::Row::Modulo as _;
use splitbrain::parts::placement::Zones as _;
use splitbrain::parts::placement::hash as _;
use splitbrain::parts::placement::hash_key as _;
use splitbrain::parts::placement::hash_virtual_node as _;
use splitbrain::parts::placement::jump as _;
use splitbrain::parts::quorum as _;
use splitbrain::parts::quorum::Tally as _;
use splitbrain::parts::quorum::majority as _;
use splitbrain::parts::quorum::reached_by_majority as _;
use splitbrain::parts::reads as _;
use splitbrain::parts::reads::Readings as _;
use splitbrain::parts::register as _;
use splitbrain::parts::register::Register as _;
use splitbrain::parts::register::Write as _;
use splitbrain::parts::resource as _;
use splitbrain::parts::resource::Effects as _;
use splitbrain::parts::resource::Resource as _;
use splitbrain::parts::resource::ResourceChange as _;
use splitbrain::parts::resource::ResourceChange::Finish as _;
use splitbrain::parts::resource::ResourceChange::Prepare as _;
use splitbrain::parts::resource::ResourceChange::Refuse as _;
use splitbrain::parts::resource::Work as _;
use splitbrain::parts::session as _;
use splitbrain::parts::session::Sessions as _;
use splitbrain::parts::session::Standing as _;
use splitbrain::parts::session::Standing::Executed as _;
use splitbrain::parts::session::Standing::Fresh as _;
use splitbrain::parts::session::Standing::Stale as _;
use splitbrain::parts::snapshot as _;
use splitbrain::parts::snapshot::Snapshot as _;
use splitbrain::protocols as _;
use splitbrain::protocols::echo as _;
use splitbrain::protocols::echo::Book as _;
use splitbrain::protocols::echo::Bug as _;
use splitbrain::protocols::echo::Bug::HeardNotNoted as _;
use splitbrain::protocols::echo::Config as _;
use splitbrain::protocols::echo::Echo as _;
use splitbrain::protocols::echo::Message as _;
use splitbrain::protocols::echo::Message::Heard as _;
use splitbrain::protocols::echo::Message::Say as _;
use splitbrain::protocols::echo::Noted as _;
use splitbrain::protocols::echo::Timer as _;
use splitbrain::protocols::echo::Timer::Repeat as _;
use splitbrain::protocols::echo::View as _;
use splitbrain::protocols::hash_ring as _;
use splitbrain::protocols::hash_ring::Beat as _;
use splitbrain::protocols::hash_ring::Bug as _;
use splitbrain::protocols::hash_ring::Bug::CollisionOverwrites as _;
use splitbrain::protocols::hash_ring::Bug::LabelWithoutSeparator as _;
use splitbrain::protocols::hash_ring::Bug::ModuloBehindRing as _;
use splitbrain::protocols::hash_ring::Bug::NoWraparound as _;
use splitbrain::protocols::hash_ring::Bug::PointsCounted as _;
use splitbrain::protocols::hash_ring::Bug::ToyLookup as _;
use splitbrain::protocols::hash_ring::Change as _;
use splitbrain::protocols::hash_ring::Change::Boot as _;
use splitbrain::protocols::hash_ring::Change::Note as _;
use splitbrain::protocols::hash_ring::Change::Order as _;
use splitbrain::protocols::hash_ring::Config as _;
use splitbrain::protocols::hash_ring::Disk as _;
use splitbrain::protocols::hash_ring::HashRing as _;
use splitbrain::protocols::hash_ring::Look as _;
use splitbrain::protocols::hash_ring::Message as _;
use splitbrain::protocols::hash_ring::Message::Pull as _;
use splitbrain::protocols::hash_ring::Message::Push as _;
use splitbrain::protocols::hash_ring::Timer as _;
use splitbrain::protocols::hash_ring::Timer::Gossip as _;
use splitbrain::protocols::hash_ring::Timer::Silence as _;
use splitbrain::protocols::hash_table as _;
use splitbrain::protocols::hash_table::Administrator as _;
use splitbrain::protocols::hash_table::Bug as _;
use splitbrain::protocols::hash_table::Bug::AcknowledgedBeforeDurable as _;
use splitbrain::protocols::hash_table::Bug::AnyVersionServed as _;
use splitbrain::protocols::hash_table::Bug::DropsBeforeHandover as _;
use splitbrain::protocols::hash_table::Bug::EvictedKeepsCopies as _;
use splitbrain::protocols::hash_table::Bug::FirstAnswerTaken as _;
use splitbrain::protocols::hash_table::Bug::OldOwnersOnly as _;
use splitbrain::protocols::hash_table::Bug::OneSourceSuffices as _;
use splitbrain::protocols::hash_table::Bug::RingNotPersisted as _;
use splitbrain::protocols::hash_table::Bug::ServesBeforeTransfer as _;
use splitbrain::protocols::hash_table::Bug::VersionFromClock as _;
use splitbrain::protocols::hash_table::Change as _;
use splitbrain::protocols::hash_table::Change::Adopt as _;
use splitbrain::protocols::hash_table::Change::Drop as _;
use splitbrain::protocols::hash_table::Change::Start as _;
use splitbrain::protocols::hash_table::Change::Store as _;
use splitbrain::protocols::hash_table::Change::Transferred as _;
use splitbrain::protocols::hash_table::Change::Want as _;
use splitbrain::protocols::hash_table::Config as _;
use splitbrain::protocols::hash_table::Disk as _;
use splitbrain::protocols::hash_table::HashTable as _;
use splitbrain::protocols::hash_table::Heard as _;
use splitbrain::protocols::hash_table::Message as _;
use splitbrain::protocols::hash_table::Message::Behind as _;
use splitbrain::protocols::hash_table::Message::Complete as _;
use splitbrain::protocols::hash_table::Message::Digest as _;
use splitbrain::protocols::hash_table::Message::Gossip as _;
use splitbrain::protocols::hash_table::Message::Pull as _;
use splitbrain::protocols::hash_table::Message::Read as _;
use splitbrain::protocols::hash_table::Message::ReadReply as _;
use splitbrain::protocols::hash_table::Message::Repair as _;
use splitbrain::protocols::hash_table::Message::Ring as _;
use splitbrain::protocols::hash_table::Message::Sync as _;
use splitbrain::protocols::hash_table::Message::Transfer as _;
use splitbrain::protocols::hash_table::Message::Write as _;
use splitbrain::protocols::hash_table::Message::Written as _;
use splitbrain::protocols::hash_table::Pending as _;
use splitbrain::protocols::hash_table::Phase as _;
use splitbrain::protocols::hash_table::Phase::Read as _;
use splitbrain::protocols::hash_table::Phase::Write as _;
use splitbrain::protocols::hash_table::RingView as _;
use splitbrain::protocols::hash_table::Timer as _;
use splitbrain::protocols::hash_table::Timer::Administrator as _;
use splitbrain::protocols::hash_table::Timer::AntiEntropy as _;
use splitbrain::protocols::hash_table::Timer::Gossip as _;
use splitbrain::protocols::hash_table::Timer::Patience as _;
use splitbrain::protocols::hash_table::Timer::Pull as _;
use splitbrain::protocols::hash_table::Value as _;
use splitbrain::protocols::hash_table::View as _;
use splitbrain::protocols::multi_paxos as _;
use splitbrain::protocols::multi_paxos::Bug as _;
use splitbrain::protocols::multi_paxos::Bug::ChangeAtOnce as _;
use splitbrain::protocols::multi_paxos::Bug::CompactedTakenForEmpty as _;
use splitbrain::protocols::multi_paxos::Bug::FirstReportTaken as _;
use splitbrain::protocols::multi_paxos::Bug::GapsSkipped as _;
use splitbrain::protocols::multi_paxos::Bug::NewMembersNotAsked as _;
use splitbrain::protocols::multi_paxos::Bug::NothingProposedAgain as _;
use splitbrain::protocols::multi_paxos::Bug::ReadsLocally as _;
use splitbrain::protocols::multi_paxos::Bug::StaleAcceptancesCounted as _;
use splitbrain::protocols::multi_paxos::Bug::TermUsedAgain as _;
use splitbrain::protocols::multi_paxos::Bug::WindowIgnored as _;
use splitbrain::protocols::multi_paxos::Change as _;
use splitbrain::protocols::multi_paxos::Change::Accept as _;
use splitbrain::protocols::multi_paxos::Change::Commit as _;
use splitbrain::protocols::multi_paxos::Change::Compact as _;
use splitbrain::protocols::multi_paxos::Change::Decide as _;
use splitbrain::protocols::multi_paxos::Change::Install as _;
use splitbrain::protocols::multi_paxos::Change::Promise as _;
use splitbrain::protocols::multi_paxos::Config as _;
use splitbrain::protocols::multi_paxos::Configurations as _;
use splitbrain::protocols::multi_paxos::Disk as _;
use splitbrain::protocols::multi_paxos::Message as _;
use splitbrain::protocols::multi_paxos::Message::Accept as _;
use splitbrain::protocols::multi_paxos::Message::Accepted as _;
use splitbrain::protocols::multi_paxos::Message::CatchUp as _;
use splitbrain::protocols::multi_paxos::Message::Confirm as _;
use splitbrain::protocols::multi_paxos::Message::Confirmed as _;
use splitbrain::protocols::multi_paxos::Message::Decision as _;
use splitbrain::protocols::multi_paxos::Message::Preempted as _;
use splitbrain::protocols::multi_paxos::Message::Prepare as _;
use splitbrain::protocols::multi_paxos::Message::Promise as _;
use splitbrain::protocols::multi_paxos::Message::Snapshot as _;
use splitbrain::protocols::multi_paxos::MultiPaxos as _;
use splitbrain::protocols::multi_paxos::Phase1 as _;
use splitbrain::protocols::multi_paxos::Reads as _;
use splitbrain::protocols::multi_paxos::Reads::Lease as _;
use splitbrain::protocols::multi_paxos::Reads::Log as _;
use splitbrain::protocols::multi_paxos::Reads::Quorum as _;
use splitbrain::protocols::multi_paxos::Role as _;
use splitbrain::protocols::multi_paxos::Role::Candidate as _;
use splitbrain::protocols::multi_paxos::Role::Follower as _;
use splitbrain::protocols::multi_paxos::Role::Leader as _;
use splitbrain::protocols::multi_paxos::Snapshot as _;
use splitbrain::protocols::multi_paxos::Timer as _;
use splitbrain::protocols::multi_paxos::Timer::Administrator as _;
use splitbrain::protocols::multi_paxos::Timer::Election as _;
use splitbrain::protocols::multi_paxos::Timer::Grant as _;
use splitbrain::protocols::multi_paxos::Timer::Heartbeat as _;
use splitbrain::protocols::multi_paxos::View as _;
use splitbrain::protocols::paxos as _;
use splitbrain::protocols::paxos::Apart as _;
use splitbrain::protocols::paxos::Bug as _;
use splitbrain::protocols::paxos::Bug::BallotWithoutNode as _;
use splitbrain::protocols::paxos::Bug::BallotsMixed as _;
use splitbrain::protocols::paxos::Bug::LeaderDecidesAlone as _;
use splitbrain::protocols::paxos::Bug::LowestVoteTaken as _;
use splitbrain::protocols::paxos::Bug::OwnValueKept as _;
use splitbrain::protocols::paxos::Bug::PromiseIgnored as _;
use splitbrain::protocols::paxos::Bug::PromiseNotPersisted as _;
use splitbrain::protocols::paxos::Bug::PromisedBallotReported as _;
use splitbrain::protocols::paxos::Bug::ThirdIsQuorum as _;
use splitbrain::protocols::paxos::Bug::VoteNotPersisted as _;
use splitbrain::protocols::paxos::Bug::VotePromisesNothing as _;
use splitbrain::protocols::paxos::Change as _;
use splitbrain::protocols::paxos::Change::Accept as _;
use splitbrain::protocols::paxos::Change::Begin as _;
use splitbrain::protocols::paxos::Change::Learn as _;
use splitbrain::protocols::paxos::Change::Promise as _;
use splitbrain::protocols::paxos::Config as _;
use splitbrain::protocols::paxos::Disk as _;
use splitbrain::protocols::paxos::Message as _;
use splitbrain::protocols::paxos::Message::Accept as _;
use splitbrain::protocols::paxos::Message::Accepted as _;
use splitbrain::protocols::paxos::Message::CatchUp as _;
use splitbrain::protocols::paxos::Message::Decided as _;
use splitbrain::protocols::paxos::Message::Nack as _;
use splitbrain::protocols::paxos::Message::Prepare as _;
use splitbrain::protocols::paxos::Message::Promise as _;
use splitbrain::protocols::paxos::Paxos as _;
use splitbrain::protocols::paxos::Phase as _;
use splitbrain::protocols::paxos::Phase::Accepting as _;
use splitbrain::protocols::paxos::Phase::BackingOff as _;
use splitbrain::protocols::paxos::Phase::Idle as _;
use splitbrain::protocols::paxos::Phase::Preparing as _;
use splitbrain::protocols::paxos::Promises as _;
use splitbrain::protocols::paxos::Proposal as _;
use splitbrain::protocols::paxos::Roles as _;
use splitbrain::protocols::paxos::Roles::Apart as _;
use splitbrain::protocols::paxos::Roles::Collocated as _;
use splitbrain::protocols::paxos::Timer as _;
use splitbrain::protocols::paxos::Timer::CatchUp as _;
use splitbrain::protocols::paxos::Timer::Retry as _;
use splitbrain::protocols::paxos::View as _;
use splitbrain::protocols::raft as _;
use splitbrain::protocols::raft::Bug as _;
use splitbrain::protocols::raft::Bug::AcknowledgesOwnLastIndex as _;
use splitbrain::protocols::raft::Bug::AppendNotSynced as _;
use splitbrain::protocols::raft::Bug::ChangeBeforeOwnCommit as _;
use splitbrain::protocols::raft::Bug::CommitPastNewEntries as _;
use splitbrain::protocols::raft::Bug::ConflictKeepsTheTail as _;
use splitbrain::protocols::raft::Bug::DirectSwitch as _;
use splitbrain::protocols::raft::Bug::HalfIsAMajority as _;
use splitbrain::protocols::raft::Bug::IdenticalTimeouts as _;
use splitbrain::protocols::raft::Bug::LazyAppendCounted as _;
use splitbrain::protocols::raft::Bug::LeaseIgnoresDrift as _;
use splitbrain::protocols::raft::Bug::LowerTermAppendAccepted as _;
use splitbrain::protocols::raft::Bug::NoCheckQuorum as _;
use splitbrain::protocols::raft::Bug::NoUpToDateCheck as _;
use splitbrain::protocols::raft::Bug::OldSnapshotAccepted as _;
use splitbrain::protocols::raft::Bug::OldTermCommittedByCounting as _;
use splitbrain::protocols::raft::Bug::PreVoteIgnoresLeader as _;
use splitbrain::protocols::raft::Bug::PrevTermUnchecked as _;
use splitbrain::protocols::raft::Bug::ReadIndexBeforeOwnCommit as _;
use splitbrain::protocols::raft::Bug::ReadsLocally as _;
use splitbrain::protocols::raft::Bug::SnapshotOmitsSessions as _;
use splitbrain::protocols::raft::Bug::StaleVotesCounted as _;
use splitbrain::protocols::raft::Bug::SuffixKeptBehindSnapshot as _;
use splitbrain::protocols::raft::Bug::TimerResetOnDeniedVote as _;
use splitbrain::protocols::raft::Bug::TruncatesToPrevIndex as _;
use splitbrain::protocols::raft::Bug::TwoChangesAtOnce as _;
use splitbrain::protocols::raft::Bug::UpToDateByLength as _;
use splitbrain::protocols::raft::Bug::VoteClearedOnStepDown as _;
use splitbrain::protocols::raft::Bug::VoteNotPersisted as _;
use splitbrain::protocols::raft::Change as _;
use splitbrain::protocols::raft::Change::Append as _;
use splitbrain::protocols::raft::Change::Compact as _;
use splitbrain::protocols::raft::Change::Install as _;
use splitbrain::protocols::raft::Change::Term as _;
use splitbrain::protocols::raft::Change::Truncate as _;
use splitbrain::protocols::raft::Change::Vote as _;
use splitbrain::protocols::raft::Config as _;
use splitbrain::protocols::raft::Disk as _;
use splitbrain::protocols::raft::Extras as _;
use splitbrain::protocols::raft::Message as _;
use splitbrain::protocols::raft::Message::AppendEntries as _;
use splitbrain::protocols::raft::Message::AppendResponse as _;
use splitbrain::protocols::raft::Message::Confirm as _;
use splitbrain::protocols::raft::Message::Confirmed as _;
use splitbrain::protocols::raft::Message::Conflict as _;
use splitbrain::protocols::raft::Message::InstallSnapshot as _;
use splitbrain::protocols::raft::Message::PreVote as _;
use splitbrain::protocols::raft::Message::PreVoteResponse as _;
use splitbrain::protocols::raft::Message::RequestVote as _;
use splitbrain::protocols::raft::Message::RequestVoteNow as _;
use splitbrain::protocols::raft::Message::TimeoutNow as _;
use splitbrain::protocols::raft::Message::Vote as _;
use splitbrain::protocols::raft::Progress as _;
use splitbrain::protocols::raft::Raft as _;
use splitbrain::protocols::raft::Reads as _;
use splitbrain::protocols::raft::Reads::Lease as _;
use splitbrain::protocols::raft::Reads::Log as _;
use splitbrain::protocols::raft::Reads::ReadIndex as _;
use splitbrain::protocols::raft::Role as _;
use splitbrain::protocols::raft::Role::Candidate as _;
use splitbrain::protocols::raft::Role::Follower as _;
use splitbrain::protocols::raft::Role::Leader as _;
use splitbrain::protocols::raft::Role::PreCandidate as _;
use splitbrain::protocols::raft::Timer as _;
use splitbrain::protocols::raft::Timer::Administrator as _;
use splitbrain::protocols::raft::Timer::Election as _;
use splitbrain::protocols::raft::Timer::Heartbeat as _;
use splitbrain::protocols::raft::Timer::Quorum as _;
use splitbrain::protocols::raft::Timer::Recency as _;
use splitbrain::protocols::raft::Timer::Transfer as _;
use splitbrain::protocols::raft::View as _;
use splitbrain::protocols::replicated_commit as _;
use splitbrain::protocols::replicated_commit::Acceptance as _;
use splitbrain::protocols::replicated_commit::Bug as _;
use splitbrain::protocols::replicated_commit::Bug::AcceptedSentFirst as _;
use splitbrain::protocols::replicated_commit::Bug::ActsBeforeApplied as _;
use splitbrain::protocols::replicated_commit::Bug::DecidesBeforeCommitted as _;
use splitbrain::protocols::replicated_commit::Bug::LeavesOrphans as _;
use splitbrain::protocols::replicated_commit::Bug::LocksNotRestored as _;
use splitbrain::protocols::replicated_commit::Bug::OneAcceptorCommits as _;
use splitbrain::protocols::replicated_commit::Bug::PresumesAbort as _;
use splitbrain::protocols::replicated_commit::Bug::PromiseIgnored as _;
use splitbrain::protocols::replicated_commit::Bug::VoteSentFirst as _;
use splitbrain::protocols::replicated_commit::Bug::VotesBeforeCommitted as _;
use splitbrain::protocols::replicated_commit::Change as _;
use splitbrain::protocols::replicated_commit::Change::Accept as _;
use splitbrain::protocols::replicated_commit::Change::Finish as _;
use splitbrain::protocols::replicated_commit::Change::GiveUp as _;
use splitbrain::protocols::replicated_commit::Change::Group as _;
use splitbrain::protocols::replicated_commit::Change::Life as _;
use splitbrain::protocols::replicated_commit::Change::Prepare as _;
use splitbrain::protocols::replicated_commit::Change::Promise as _;
use splitbrain::protocols::replicated_commit::Command as _;
use splitbrain::protocols::replicated_commit::Command::Decide as _;
use splitbrain::protocols::replicated_commit::Command::Finish as _;
use splitbrain::protocols::replicated_commit::Command::Prepare as _;
use splitbrain::protocols::replicated_commit::Command::Refuse as _;
use splitbrain::protocols::replicated_commit::Config as _;
use splitbrain::protocols::replicated_commit::Disk as _;
use splitbrain::protocols::replicated_commit::GroupChange as _;
// use splitbrain::protocols::replicated_commit::GroupChange::Command as _;
use splitbrain::protocols::replicated_commit::GroupChange::Log as _;
use splitbrain::protocols::replicated_commit::GroupChange::Made as _;
use splitbrain::protocols::replicated_commit::Groups as _;
use splitbrain::protocols::replicated_commit::Lead as _;
use splitbrain::protocols::replicated_commit::Member as _;
use splitbrain::protocols::replicated_commit::Message as _;
use splitbrain::protocols::replicated_commit::Message::AskSite as _;
use splitbrain::protocols::replicated_commit::Message::Decision as _;
use splitbrain::protocols::replicated_commit::Message::Inquire as _;
use splitbrain::protocols::replicated_commit::Message::Log as _;
use splitbrain::protocols::replicated_commit::Message::Phase1a as _;
use splitbrain::protocols::replicated_commit::Message::Phase1b as _;
use splitbrain::protocols::replicated_commit::Message::Phase2a as _;
use splitbrain::protocols::replicated_commit::Message::Phase2b as _;
use splitbrain::protocols::replicated_commit::Message::Preempted as _;
use splitbrain::protocols::replicated_commit::Message::Prepare as _;
use splitbrain::protocols::replicated_commit::Message::SiteDecision as _;
use splitbrain::protocols::replicated_commit::Message::SiteInquiry as _;
use splitbrain::protocols::replicated_commit::Message::SiteVote as _;
use splitbrain::protocols::replicated_commit::Phase as _;
use splitbrain::protocols::replicated_commit::Phase::Promises as _;
use splitbrain::protocols::replicated_commit::Phase::Votes as _;
use splitbrain::protocols::replicated_commit::ReplicatedCommit as _;
use splitbrain::protocols::replicated_commit::Timer as _;
use splitbrain::protocols::replicated_commit::Timer::Ballot as _;
use splitbrain::protocols::replicated_commit::Timer::Doubt as _;
use splitbrain::protocols::replicated_commit::Timer::Group as _;
use splitbrain::protocols::replicated_commit::Timer::SiteDoubt as _;
use splitbrain::protocols::replicated_commit::Timer::Votes as _;
use splitbrain::protocols::replicated_commit::Via as _;
use splitbrain::protocols::replicated_commit::Via::PaxosCommit as _;
use splitbrain::protocols::replicated_commit::Via::Raft as _;
use splitbrain::protocols::replicated_commit::View as _;
use splitbrain::protocols::replicated_commit::Vote as _;
use splitbrain::protocols::replicated_commit::Vote::Aborted as _;
use splitbrain::protocols::replicated_commit::Vote::Prepared as _;
use splitbrain::protocols::replicated_commit::Why as _;
use splitbrain::protocols::replicated_commit::Why::NoVote as _;
use splitbrain::protocols::replicated_commit::Why::Refused as _;
use splitbrain::protocols::replicated_commit::Why::Repeated as _;
use splitbrain::protocols::replicated_commit::Why::Stale as _;
use splitbrain::protocols::three_phase_commit as _;
use splitbrain::protocols::three_phase_commit::Bug as _;
use splitbrain::protocols::three_phase_commit::Bug::CommittableAborts as _;
use splitbrain::protocols::three_phase_commit::Bug::EveryoneTakesOver as _;
use splitbrain::protocols::three_phase_commit::Bug::MajorityCommittable as _;
use splitbrain::protocols::three_phase_commit::Bug::PrecommitSentFirst as _;
use splitbrain::protocols::three_phase_commit::Bug::RecoveredTakesPart as _;
use splitbrain::protocols::three_phase_commit::Change as _;
use splitbrain::protocols::three_phase_commit::Change::Abort as _;
use splitbrain::protocols::three_phase_commit::Change::Commit as _;
use splitbrain::protocols::three_phase_commit::Change::Epoch as _;
use splitbrain::protocols::three_phase_commit::Change::Forget as _;
use splitbrain::protocols::three_phase_commit::Change::GiveUp as _;
use splitbrain::protocols::three_phase_commit::Change::Hear as _;
use splitbrain::protocols::three_phase_commit::Change::PreCommit as _;
use splitbrain::protocols::three_phase_commit::Change::Resource as _;
use splitbrain::protocols::three_phase_commit::Committable as _;
use splitbrain::protocols::three_phase_commit::Config as _;
use splitbrain::protocols::three_phase_commit::Disk as _;
use splitbrain::protocols::three_phase_commit::Message as _;
use splitbrain::protocols::three_phase_commit::Message::Ack as _;
use splitbrain::protocols::three_phase_commit::Message::Decision as _;
use splitbrain::protocols::three_phase_commit::Message::Done as _;
use splitbrain::protocols::three_phase_commit::Message::Inquire as _;
use splitbrain::protocols::three_phase_commit::Message::Nominate as _;
use splitbrain::protocols::three_phase_commit::Message::PreCommit as _;
use splitbrain::protocols::three_phase_commit::Message::Prepare as _;
use splitbrain::protocols::three_phase_commit::Message::Recovered as _;
use splitbrain::protocols::three_phase_commit::Message::StateReport as _;
use splitbrain::protocols::three_phase_commit::Message::StateRequest as _;
use splitbrain::protocols::three_phase_commit::Message::Vote as _;
use splitbrain::protocols::three_phase_commit::Round as _;
use splitbrain::protocols::three_phase_commit::State as _;
use splitbrain::protocols::three_phase_commit::State::Aborted as _;
use splitbrain::protocols::three_phase_commit::State::Committable as _;
use splitbrain::protocols::three_phase_commit::State::Committed as _;
use splitbrain::protocols::three_phase_commit::State::Uncertain as _;
use splitbrain::protocols::three_phase_commit::ThreePhaseCommit as _;
use splitbrain::protocols::three_phase_commit::Timer as _;
use splitbrain::protocols::three_phase_commit::Timer::Answers as _;
use splitbrain::protocols::three_phase_commit::Timer::Doubt as _;
use splitbrain::protocols::three_phase_commit::Timer::Resend as _;
use splitbrain::protocols::three_phase_commit::Timer::Votes as _;
use splitbrain::protocols::three_phase_commit::View as _;
use splitbrain::protocols::three_phase_commit::Voting as _;
use splitbrain::protocols::three_phase_commit::Watch as _;
use splitbrain::protocols::two_phase_commit as _;
use splitbrain::protocols::two_phase_commit::Bug as _;
use splitbrain::protocols::two_phase_commit::Bug::AbortsInDoubt as _;
use splitbrain::protocols::two_phase_commit::Bug::DecisionSentFirst as _;
use splitbrain::protocols::two_phase_commit::Bug::ForgetsAfterOneAck as _;
use splitbrain::protocols::two_phase_commit::Bug::LocksNotRestored as _;
use splitbrain::protocols::two_phase_commit::Bug::MajorityCommits as _;
use splitbrain::protocols::two_phase_commit::Bug::VoteSentFirst as _;
use splitbrain::protocols::two_phase_commit::Bug::VotesOfEarlierAttempts as _;
use splitbrain::protocols::two_phase_commit::Change as _;
use splitbrain::protocols::two_phase_commit::Change::Commit as _;
use splitbrain::protocols::two_phase_commit::Change::Epoch as _;
use splitbrain::protocols::two_phase_commit::Change::Forget as _;
use splitbrain::protocols::two_phase_commit::Change::GiveUp as _;
use splitbrain::protocols::two_phase_commit::Change::Resource as _;
use splitbrain::protocols::two_phase_commit::Commit as _;
use splitbrain::protocols::two_phase_commit::Config as _;
use splitbrain::protocols::two_phase_commit::Disk as _;
use splitbrain::protocols::two_phase_commit::Message as _;
use splitbrain::protocols::two_phase_commit::Message::Ack as _;
use splitbrain::protocols::two_phase_commit::Message::Decision as _;
use splitbrain::protocols::two_phase_commit::Message::Inquire as _;
use splitbrain::protocols::two_phase_commit::Message::Prepare as _;
use splitbrain::protocols::two_phase_commit::Message::Vote as _;
use splitbrain::protocols::two_phase_commit::Timer as _;
use splitbrain::protocols::two_phase_commit::Timer::Acks as _;
use splitbrain::protocols::two_phase_commit::Timer::Doubt as _;
use splitbrain::protocols::two_phase_commit::Timer::Votes as _;
use splitbrain::protocols::two_phase_commit::TwoPhaseCommit as _;
use splitbrain::protocols::two_phase_commit::View as _;
use splitbrain::protocols::two_phase_commit::Voting as _;
use splitbrain::registry as _;
use splitbrain::registry::Entry as _;
use splitbrain::registry::FamilyInfo as _;
use splitbrain::registry::built_in as _;
use splitbrain::registry::entry as _;
use splitbrain::registry::find as _;
use splitbrain::report as _;
use splitbrain::report::chart as _;
use splitbrain::report::chart::Files as _;
use splitbrain::report::chart::of_measured as _;
use splitbrain::report::chart::of_run as _;
use splitbrain::report::charted as _;
use splitbrain::report::charted::json as _;
use splitbrain::report::charted::text as _;
use splitbrain::report::check as _;
use splitbrain::report::check::Checked as _;
use splitbrain::report::check::linearizable as _;
use splitbrain::report::consistency as _;
use splitbrain::report::consistency::all as _;
use splitbrain::report::consistency::json as _;
use splitbrain::report::consistency::kind as _;
use splitbrain::report::consistency::kind_of_all as _;
use splitbrain::report::consistency::lines as _;
use splitbrain::report::consistency::one as _;
use splitbrain::report::consistency::table as _;
use splitbrain::report::explored as _;
use splitbrain::report::explored::counterexample as _;
use splitbrain::report::explored::text as _;
use splitbrain::report::json as _;
use splitbrain::report::json::ENGINE as _;
use splitbrain::report::json::run as _;
use splitbrain::report::problems as _;
use splitbrain::report::problems::text as _;
use splitbrain::report::run as _;
use splitbrain::report::run::command as _;
use splitbrain::report::run::program as _;
use splitbrain::report::run::text as _;
use splitbrain::report::sweep as _;
use splitbrain::report::sweep::text as _;
use splitbrain::report::table as _;
use splitbrain::report::table::columns as _;
use splitbrain::report::table::count as _;
use splitbrain::report::table::number as _;
use splitbrain::report::trace as _;
use splitbrain::report::trace::text as _;
use splitbrain::report::transactions as _;
use splitbrain::report::transactions::checked as _;
use splitbrain::report::transactions::text as _;
use splitbrain::report::transactions::word as _;
use splitbrain::scenario as _;
use splitbrain::scenario::Blocks as _;
use splitbrain::scenario::Expect as _;
use splitbrain::scenario::Finished as _;
use splitbrain::scenario::Plan as _;
use splitbrain::scenario::Problem as _;
use splitbrain::scenario::Run as _;
use splitbrain::scenario::RunConfig as _;
use splitbrain::scenario::Runnable as _;
use splitbrain::scenario::Scenario as _;
use splitbrain::scenario::ScenarioError as _;
use splitbrain::scenario::ScenarioFile as _;
use splitbrain::scenario::Seed as _;
use splitbrain::scenario::SeedRange as _;
use splitbrain::scenario::Simulation as _;
use splitbrain::scenario::Strict as _;
use splitbrain::scenario::Verdict as _;
use splitbrain::scenario::VerdictKind as _;
use splitbrain::scenario::VerdictKind::Pass as _;
use splitbrain::scenario::VerdictKind::Stalled as _;
use splitbrain::scenario::VerdictKind::Undecided as _;
use splitbrain::scenario::VerdictKind::Unmet as _;
use splitbrain::scenario::VerdictKind::Unplayable as _;
use splitbrain::scenario::VerdictKind::Vacuous as _;
use splitbrain::scenario::VerdictKind::Violated as _;
use splitbrain::scenario::apply_override as _;
use splitbrain::scenario::apply_value as _;
use splitbrain::scenario::id_of as _;
use splitbrain::scenario::plans as _;
use splitbrain::scenario::schema as _;
use splitbrain::scenario::schema::of_scenarios as _;
use splitbrain::search as _;
use splitbrain::search::explore as _;
use splitbrain::search::explore::Ended as _;
use splitbrain::search::explore::Ended::Choices as _;
use splitbrain::search::explore::Ended::Depth as _;
use splitbrain::search::explore::Ended::Exhausted as _;
use splitbrain::search::explore::Ended::States as _;
use splitbrain::search::explore::Ended::Violation as _;
use splitbrain::search::explore::Explorable as _;
use splitbrain::search::explore::Exploration as _;
use splitbrain::search::explore::Horizon as _;
use splitbrain::search::explore::Limits as _;
use splitbrain::search::explore::Messages as _;
use splitbrain::search::explore::Messages::Bag as _;
use splitbrain::search::explore::Messages::Set as _;
use splitbrain::search::explore::Report as _;
use splitbrain::search::explore::Search as _;
use splitbrain::search::explore::Violation as _;
use splitbrain::search::explore::explore as _;
use splitbrain::search::explore::explore_scenario as _;
use splitbrain::search::sweep as _;
use splitbrain::search::sweep::Group as _;
use splitbrain::search::sweep::Operations as _;
use splitbrain::search::sweep::SweepReport as _;
use splitbrain::search::sweep::sweep as _;
use splitbrain::spec as _;
use splitbrain::spec::atomic_commit as _;
use splitbrain::spec::atomic_commit::AtomicCommit as _;
use splitbrain::spec::atomic_commit::CommitFact as _;
use splitbrain::spec::atomic_commit::CommitFact::Accepted as _;
use splitbrain::spec::atomic_commit::CommitFact::Began as _;
use splitbrain::spec::atomic_commit::CommitFact::Configured as _;
use splitbrain::spec::atomic_commit::CommitFact::Decided as _;
use splitbrain::spec::atomic_commit::CommitFact::Finished as _;
use splitbrain::spec::atomic_commit::CommitFact::Forgotten as _;
use splitbrain::spec::atomic_commit::CommitFact::InDoubt as _;
use splitbrain::spec::atomic_commit::CommitFact::Precommitted as _;
use splitbrain::spec::atomic_commit::CommitFact::Prepared as _;
use splitbrain::spec::atomic_commit::CommitFact::Promised as _;
use splitbrain::spec::atomic_commit::CommitFact::TimedOut as _;
use splitbrain::spec::atomic_commit::CommitFact::VotedNo as _;
use splitbrain::spec::atomic_commit::CommitLedger as _;
use splitbrain::spec::atomic_commit::Decision as _;
use splitbrain::spec::atomic_commit::Decision::Abort as _;
use splitbrain::spec::atomic_commit::Decision::Commit as _;
use splitbrain::spec::atomic_commit::Element as _;
use splitbrain::spec::atomic_commit::Key as _;
use splitbrain::spec::atomic_commit::Key::Account as _;
use splitbrain::spec::atomic_commit::Key::List as _;
use splitbrain::spec::atomic_commit::Key::Ring as _;
use splitbrain::spec::atomic_commit::OPENING_BALANCE as _;
use splitbrain::spec::atomic_commit::OPERATIONS as _;
use splitbrain::spec::atomic_commit::Op as _;
use splitbrain::spec::atomic_commit::Part as _;
use splitbrain::spec::atomic_commit::Part::Coordinator as _;
use splitbrain::spec::atomic_commit::Part::CoordinatorGroup as _;
use splitbrain::spec::atomic_commit::Part::Site as _;
use splitbrain::spec::atomic_commit::Reply as _;
use splitbrain::spec::atomic_commit::Reply::Aborted as _;
use splitbrain::spec::atomic_commit::Reply::Committed as _;
use splitbrain::spec::atomic_commit::Site as _;
use splitbrain::spec::atomic_commit::Step as _;
use splitbrain::spec::atomic_commit::Step::Add as _;
use splitbrain::spec::atomic_commit::Step::Append as _;
use splitbrain::spec::atomic_commit::Step::Read as _;
use splitbrain::spec::atomic_commit::Step::Relink as _;
use splitbrain::spec::atomic_commit::Transactions as _;
use splitbrain::spec::atomic_commit::Txn as _;
use splitbrain::spec::atomic_commit::Value as _;
use splitbrain::spec::atomic_commit::Value::List as _;
use splitbrain::spec::atomic_commit::Value::Number as _;
use splitbrain::spec::consensus as _;
use splitbrain::spec::consensus::Ballot as _;
use splitbrain::spec::consensus::Consensus as _;
use splitbrain::spec::consensus::ConsensusFact as _;
use splitbrain::spec::consensus::ConsensusFact::Accepted as _;
use splitbrain::spec::consensus::ConsensusFact::Asked as _;
use splitbrain::spec::consensus::ConsensusFact::Began as _;
use splitbrain::spec::consensus::ConsensusFact::Configured as _;
use splitbrain::spec::consensus::ConsensusFact::Issued as _;
use splitbrain::spec::consensus::ConsensusFact::Learned as _;
use splitbrain::spec::consensus::ConsensusFact::Promised as _;
use splitbrain::spec::consensus::ConsensusLedger as _;
use splitbrain::spec::consensus::Decided as _;
use splitbrain::spec::consensus::Decree as _;
use splitbrain::spec::consensus::Op as _;
use splitbrain::spec::consensus::Op::Learn as _;
use splitbrain::spec::consensus::Op::Propose as _;
use splitbrain::spec::consensus::Proposals as _;
use splitbrain::spec::consensus::Value as _;
use splitbrain::spec::consensus::Vote as _;
use splitbrain::spec::echo as _;
use splitbrain::spec::echo::Echo as _;
use splitbrain::spec::echo::EchoFact as _;
use splitbrain::spec::echo::EchoFact::Asked as _;
use splitbrain::spec::echo::EchoFact::Noted as _;
use splitbrain::spec::echo::EchoLedger as _;
use splitbrain::spec::echo::Words as _;
use splitbrain::spec::history as _;
use splitbrain::spec::history::Event as _;
use splitbrain::spec::history::History as _;
use splitbrain::spec::history::Operation as _;
use splitbrain::spec::history::Stage as _;
use splitbrain::spec::history::Stage::Fail as _;
use splitbrain::spec::history::Stage::Info as _;
use splitbrain::spec::history::Stage::Invoke as _;
use splitbrain::spec::history::Stage::Ok as _;
use splitbrain::spec::history::json_line as _;
use splitbrain::spec::history::operations as _;
use splitbrain::spec::judged as _;
use splitbrain::spec::judged::Doubt as _;
use splitbrain::spec::judged::Doubt::Begins as _;
use splitbrain::spec::judged::Doubt::Ends as _;
use splitbrain::spec::judged::FactShape as _;
use splitbrain::spec::judged::Findings as _;
use splitbrain::spec::judged::Generator as _;
use splitbrain::spec::judged::Invariant as _;
use splitbrain::spec::judged::Judged as _;
use splitbrain::spec::judged::Leadership as _;
use splitbrain::spec::judged::Leadership::Begins as _;
use splitbrain::spec::judged::Leadership::Ends as _;
use splitbrain::spec::judged::Ledger as _;
use splitbrain::spec::judged::Moments as _;
use splitbrain::spec::judged::Observed as _;
use splitbrain::spec::judged::Observed::Answered as _;
use splitbrain::spec::judged::Observed::Asked as _;
use splitbrain::spec::judged::Observed::Crashed as _;
use splitbrain::spec::judged::Observed::Fact as _;
use splitbrain::spec::judged::Observed::Holds as _;
use splitbrain::spec::judged::Observed::Lost as _;
use splitbrain::spec::judged::Observed::Restarted as _;
use splitbrain::spec::judged::Promise as _;
use splitbrain::spec::judged::Promise::Linearizable as _;
use splitbrain::spec::judged::Promise::Regular as _;
use splitbrain::spec::judged::Promise::StrictSerializable as _;
use splitbrain::spec::judged::fact as _;
use splitbrain::spec::names as _;
use splitbrain::spec::names::nearest as _;
use splitbrain::spec::names::unknown as _;
use splitbrain::spec::pattern as _;
use splitbrain::spec::pattern::Pattern as _;
use splitbrain::spec::placement as _;
use splitbrain::spec::placement::Answer as _;
use splitbrain::spec::placement::Census as _;
use splitbrain::spec::placement::Lookups as _;
use splitbrain::spec::placement::Op as _;
use splitbrain::spec::placement::Op::Join as _;
use splitbrain::spec::placement::Op::Leave as _;
use splitbrain::spec::placement::Op::Lookup as _;
use splitbrain::spec::placement::Op::Survey as _;
use splitbrain::spec::placement::Placement as _;
use splitbrain::spec::placement::PlacementFact as _;
use splitbrain::spec::placement::PlacementFact::Configured as _;
use splitbrain::spec::placement::PlacementFact::Noted as _;
use splitbrain::spec::placement::PlacementFact::Ordered as _;
use splitbrain::spec::placement::PlacementFact::Suspected as _;
use splitbrain::spec::placement::PlacementLedger as _;
use splitbrain::spec::placement::Rules as _;
use splitbrain::spec::placement::Said as _;
use splitbrain::spec::placement::Said::Changed as _;
use splitbrain::spec::placement::Said::Owners as _;
use splitbrain::spec::placement::Said::Replicas as _;
use splitbrain::spec::placement::Scheme as _;
use splitbrain::spec::placement::Scheme::BoundedLoad as _;
use splitbrain::spec::placement::Scheme::Jump as _;
use splitbrain::spec::placement::Scheme::Modulo as _;
use splitbrain::spec::placement::Scheme::Rendezvous as _;
use splitbrain::spec::placement::Scheme::Ring as _;
use splitbrain::spec::placement::Standing as _;
use splitbrain::spec::placement::Status as _;
use splitbrain::spec::placement::Status::Evicted as _;
use splitbrain::spec::placement::Status::In as _;
use splitbrain::spec::placement::Status::Left as _;
use splitbrain::spec::placement::View as _;
use splitbrain::spec::placement::censuses as _;
use splitbrain::spec::quorum_core as _;
use splitbrain::spec::quorum_core::majority_and_rest as _;
use splitbrain::spec::replicated_log as _;
use splitbrain::spec::replicated_log::Command as _;
use splitbrain::spec::replicated_log::Command::Apply as _;
use splitbrain::spec::replicated_log::Command::Configure as _;
use splitbrain::spec::replicated_log::Command::Noop as _;
use splitbrain::spec::replicated_log::Command::Reconfigure as _;
use splitbrain::spec::replicated_log::Configuration as _;
use splitbrain::spec::replicated_log::Entry as _;
use splitbrain::spec::replicated_log::Index as _;
use splitbrain::spec::replicated_log::LogFact as _;
use splitbrain::spec::replicated_log::LogFact::Accepted as _;
use splitbrain::spec::replicated_log::LogFact::Appended as _;
use splitbrain::spec::replicated_log::LogFact::Applied as _;
use splitbrain::spec::replicated_log::LogFact::Committed as _;
use splitbrain::spec::replicated_log::LogFact::Compacted as _;
use splitbrain::spec::replicated_log::LogFact::Decided as _;
use splitbrain::spec::replicated_log::LogFact::Elected as _;
use splitbrain::spec::replicated_log::LogFact::Installed as _;
use splitbrain::spec::replicated_log::LogFact::Reconfigured as _;
use splitbrain::spec::replicated_log::LogFact::TermAdopted as _;
use splitbrain::spec::replicated_log::LogFact::Truncated as _;
use splitbrain::spec::replicated_log::LogFact::Voted as _;
use splitbrain::spec::replicated_log::LogLedger as _;
use splitbrain::spec::replicated_log::NodeSet as _;
use splitbrain::spec::replicated_log::ReplicatedLog as _;
use splitbrain::spec::replicated_log::Term as _;
use splitbrain::spec::replicated_store as _;
use splitbrain::spec::replicated_store::Partition as _;
use splitbrain::spec::replicated_store::Placement as _;
use splitbrain::spec::replicated_store::ReplicatedStore as _;
use splitbrain::spec::replicated_store::Requests as _;
use splitbrain::spec::replicated_store::RingVersion as _;
use splitbrain::spec::replicated_store::StoreFact as _;
use splitbrain::spec::replicated_store::StoreFact::Acknowledged as _;
use splitbrain::spec::replicated_store::StoreFact::Adopted as _;
use splitbrain::spec::replicated_store::StoreFact::Configured as _;
use splitbrain::spec::replicated_store::StoreFact::Dropped as _;
use splitbrain::spec::replicated_store::StoreFact::Served as _;
use splitbrain::spec::replicated_store::StoreFact::Stored as _;
use splitbrain::spec::replicated_store::StoreFact::Suspected as _;
use splitbrain::spec::replicated_store::StoreFact::Transferred as _;
use splitbrain::spec::replicated_store::StoreLedger as _;
use splitbrain::spec::replicated_store::Table as _;
use splitbrain::spec::scoped as _;
use splitbrain::spec::scoped::In as _;
use splitbrain::spec::scoped::PerScope as _;
use splitbrain::spec::scoped::SCOPES as _;
use splitbrain::spec::scoped::Scope as _;
use splitbrain::spec::scoped::Scoped as _;
use splitbrain::spec::scoped::ScopedGenerator as _;
use splitbrain::spec::store as _;
use splitbrain::spec::store::Element as _;
use splitbrain::spec::store::Key as _;
use splitbrain::spec::store::Load as _;
use splitbrain::spec::store::Model as _;
use splitbrain::spec::store::OPERATIONS as _;
use splitbrain::spec::store::Op as _;
use splitbrain::spec::store::Op::Append as _;
use splitbrain::spec::store::Op::Cas as _;
use splitbrain::spec::store::Op::Delete as _;
use splitbrain::spec::store::Op::Get as _;
use splitbrain::spec::store::Op::Put as _;
use splitbrain::spec::store::Reply as _;
use splitbrain::spec::store::Reply::Swapped as _;
use splitbrain::spec::store::Reply::Value as _;
use splitbrain::spec::store::Reply::Written as _;
use splitbrain::spec::store::UNKNOWN_WRITES_MAX as _;
use splitbrain::spec::store::parse_op as _;

fn members_0(value: &splitbrain::consistency::committed::OfTransactions) {
    let _ = &value.verdict;
    let _ = &value.transactions;
}

fn members_1() {
    let _ = <splitbrain::consistency::format::Format>::ALL;
    let _ = <splitbrain::consistency::format::Format>::word;
    let _ = <splitbrain::consistency::format::Format>::of;
    let _ = <splitbrain::consistency::format::Format>::events;
}

fn members_2(value: &splitbrain::consistency::history::BadLine) {
    let _ = &value.line;
    let _ = &value.message;
}

fn members_3(value: &splitbrain::consistency::history::End) {
    let _ = matches!(value, splitbrain::consistency::history::End::Done { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::history::End::Failed { 0: _, .. });
}

fn members_4(value: &splitbrain::consistency::history::Event) {
    let _ = &value.line;
    let _ = &value.process;
    let _ = &value.kind;
    let _ = &value.f;
    let _ = &value.key;
    let _ = &value.value;
    let _ = &value.error;
    let _ = &value.time;
}

fn members_5(value: &splitbrain::consistency::history::History) {
    let _ = &value.events;
    let _ = &value.operations;
}

fn members_6() {
    let _ = <splitbrain::consistency::history::History>::of_events;
}

fn members_7(value: &splitbrain::consistency::history::Operation) {
    let _ = &value.process;
    let _ = &value.f;
    let _ = &value.key;
    let _ = &value.asked;
    let _ = &value.end;
    let _ = &value.call;
    let _ = &value.ret;
    let _ = &value.line;
    let _ = &value.end_line;
    let _ = &value.time;
    let _ = &value.end_time;
}

fn members_8(value: &splitbrain::consistency::history::Value) {
    let _ = matches!(value, splitbrain::consistency::history::Value::Bool { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::history::Value::Int { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::history::Value::Text { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::history::Value::Word { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::history::Value::List { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::history::Value::Map { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::history::Value::Other { 0: _, .. });
}

fn members_9() {
    let _ = <splitbrain::consistency::history::Value>::list;
    let _ = <splitbrain::consistency::history::Value>::name;
}

fn members_10(value: &splitbrain::consistency::linearizable::cell::Action) {
    let _ = matches!(value, splitbrain::consistency::linearizable::cell::Action::Read { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::linearizable::cell::Action::Put { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::linearizable::cell::Action::Append { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::linearizable::cell::Action::Cas { 0: _, 1: _, 2: _, .. });
}

fn members_11() {
    let _ = <splitbrain::consistency::linearizable::cell_values::Symbols>::of;
    let _ = <splitbrain::consistency::linearizable::cell_values::Symbols>::one;
}

fn members_12(value: &splitbrain::consistency::linearizable::evidence::Evidence) {
    let _ = &value.key;
    let _ = &value.last;
    let _ = &value.conflicting;
    let _ = &value.shortest;
}

fn members_13(value: &splitbrain::consistency::linearizable::lock::Action) {
    let _ = matches!(value, splitbrain::consistency::linearizable::lock::Action::Acquire { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::consistency::linearizable::lock::Action::FoundHeld { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::linearizable::lock::Action::Release { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::consistency::linearizable::lock::Action::Expire { 0: _, .. });
}

fn members_14() {
    let _ = <splitbrain::consistency::linearizable::lock::Lock>::new;
}

fn members_15<T: splitbrain::consistency::linearizable::model::Object>() {
    let _ = <T as splitbrain::consistency::linearizable::model::Object>::traits;
    let _ = <T as splitbrain::consistency::linearizable::model::Object>::step;
    let _ = <T as splitbrain::consistency::linearizable::model::Object>::size;
}

fn members_16(value: &splitbrain::consistency::linearizable::model::Span) {
    let _ = &value.call;
    let _ = &value.ret;
}

fn members_17(value: &splitbrain::consistency::linearizable::model::Traits) {
    let _ = &value.pure;
    let _ = &value.blind;
    let _ = &value.class;
    let _ = &value.needs;
    let _ = &value.tries;
    let _ = &value.makes;
    let _ = &value.makes_any;
}

fn members_18(value: &splitbrain::consistency::linearizable::part::Action) {
    let _ = matches!(value, splitbrain::consistency::linearizable::part::Action::Cell { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::linearizable::part::Action::Queue { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::linearizable::part::Action::Lock { 0: _, .. });
}

fn members_19(value: &splitbrain::consistency::linearizable::part::Part) {
    let _ = &value.key;
    let _ = &value.operations;
}

fn members_20() {
    let _ = <splitbrain::consistency::linearizable::part::Part>::without_idle;
    let _ = <splitbrain::consistency::linearizable::part::Part>::search;
}

fn members_21(value: &splitbrain::consistency::linearizable::part::Placed) {
    let _ = &value.action;
    let _ = &value.span;
    let _ = &value.operation;
}

fn members_22(value: &splitbrain::consistency::linearizable::part::Thing) {
    let _ = matches!(value, splitbrain::consistency::linearizable::part::Thing::Cell { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::linearizable::part::Thing::Queue { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::linearizable::part::Thing::Lock { 0: _, .. });
}

fn members_23(value: &splitbrain::consistency::linearizable::queue::Action) {
    let _ = matches!(value, splitbrain::consistency::linearizable::queue::Action::Enqueue { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::linearizable::queue::Action::Dequeued { 0: _, .. });
}

fn members_24() {
    let _ = <splitbrain::consistency::linearizable::queue::Queue>::new;
}

fn members_25<M>(value: &splitbrain::consistency::linearizable::search::Search<M>) {
    let _ = &value.steps;
}

fn members_26<M: splitbrain::consistency::linearizable::model::Object>() {
    let _ = <splitbrain::consistency::linearizable::search::Search<M>>::new;
    let _ = <splitbrain::consistency::linearizable::search::Search<M>>::size;
    let _ = <splitbrain::consistency::linearizable::search::Search<M>>::run;
}

fn members_27() {
    let _ = <splitbrain::consistency::linearizable::sequences::Sequences>::push;
    let _ = <splitbrain::consistency::linearizable::sequences::Sequences>::extend;
    let _ = <splitbrain::consistency::linearizable::sequences::Sequences>::count;
}

fn members_28() {
    let _ = <splitbrain::consistency::linearizable::translate::Model>::ALL;
    let _ = <splitbrain::consistency::linearizable::translate::Model>::operations;
    let _ = <splitbrain::consistency::linearizable::translate::Model>::word;
    let _ = <splitbrain::consistency::linearizable::translate::Model>::of;
}

fn members_29(value: &splitbrain::consistency::linearizable::turns::Judged) {
    let _ = &value.verdict;
    let _ = &value.steps;
}

fn members_30(value: &splitbrain::consistency::linearizable::turns::Limits) {
    let _ = &value.steps;
    let _ = &value.size;
}

fn members_31() {
    let _ = <splitbrain::consistency::linearizable::turns::Limits>::PATIENT;
    let _ = <splitbrain::consistency::linearizable::turns::Limits>::BRIEF;
}

fn members_32(value: &splitbrain::consistency::linearizable::turns::Verdict) {
    let _ = matches!(value, splitbrain::consistency::linearizable::turns::Verdict::Violated { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::linearizable::turns::Verdict::Undecided { 0: _, .. });
}

fn members_33(value: &splitbrain::consistency::regular::Regularity) {
    let _ = &value.reads;
    let _ = &value.stale;
}

fn members_34() {
    let _ = <splitbrain::consistency::regular::Regularity>::verdict;
}

fn members_35(value: &splitbrain::consistency::stores::Broken) {
    let _ = matches!(value, splitbrain::consistency::stores::Broken::Violated { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::consistency::stores::Broken::Undecided { 0: _, .. });
}

fn members_36(value: &splitbrain::consistency::stores::OnStore) {
    let _ = &value.verdict;
    let _ = &value.keys;
    let _ = &value.steps;
}

fn members_37(value: &splitbrain::consistency::transactions::Anomaly) {
    let _ = &value.scope;
    let _ = &value.kind;
}

fn members_38(value: &splitbrain::consistency::transactions::Assume) {
    let _ = &value.sequential_keys;
    let _ = &value.linearizable_keys;
}

fn members_39() {
    let _ = <splitbrain::consistency::transactions::Builder>::add;
    let _ = <splitbrain::consistency::transactions::Builder>::finish;
}

fn members_40(value: &splitbrain::consistency::transactions::Finding) {
    let _ = &value.anomaly;
    let _ = &value.transactions;
    let _ = &value.sentences;
    let _ = &value.more;
}

fn members_41() {
    let _ = <splitbrain::consistency::transactions::History>::describe;
    let _ = <splitbrain::consistency::transactions::History>::count;
    let _ = <splitbrain::consistency::transactions::History>::keys;
    let _ = <splitbrain::consistency::transactions::History>::len;
    let _ = <splitbrain::consistency::transactions::History>::is_empty;
    let _ = <splitbrain::consistency::transactions::History>::end_of;
}

fn members_42() {
    let _ = <splitbrain::consistency::transactions::Kind>::name;
    let _ = <splitbrain::consistency::transactions::Kind>::meaning;
}

fn members_43() {
    let _ = <splitbrain::consistency::transactions::Model>::name;
    let _ = <splitbrain::consistency::transactions::Model>::named;
    let _ = <splitbrain::consistency::transactions::Model>::weaker;
    let _ = <splitbrain::consistency::transactions::Model>::implies;
    let _ = <splitbrain::consistency::transactions::Model>::forbids;
}

fn members_44(value: &splitbrain::consistency::transactions::Report) {
    let _ = &value.findings;
    let _ = &value.doubts;
}

fn members_45() {
    let _ = <splitbrain::consistency::transactions::Report>::standing;
    let _ = <splitbrain::consistency::transactions::Report>::strongest;
    let _ = <splitbrain::consistency::transactions::Report>::violated;
    let _ = <splitbrain::consistency::transactions::Report>::against;
}

fn members_46(value: &splitbrain::consistency::transactions::Seen) {
    let _ = matches!(value, splitbrain::consistency::transactions::Seen::Value { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::transactions::Seen::List { 0: _, .. });
}

fn members_47(value: &splitbrain::consistency::transactions::Span) {
    let _ = &value.begin;
    let _ = &value.end;
    let _ = &value.begin_line;
    let _ = &value.end_line;
}

fn members_48(value: &splitbrain::consistency::transactions::Step) {
    let _ = matches!(value, splitbrain::consistency::transactions::Step::Append { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::consistency::transactions::Step::Write { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::consistency::transactions::Step::Read { 0: _, 1: _, .. });
}

fn members_49(value: &splitbrain::consistency::weak::Action) {
    let _ = matches!(value, splitbrain::consistency::weak::Action::Read { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::weak::Action::Write { 0: _, .. });
}

fn members_50(value: &splitbrain::consistency::weak::Bound) {
    let _ = matches!(value, splitbrain::consistency::weak::Bound::Time { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::weak::Bound::Versions { 0: _, .. });
}

fn members_51(value: &splitbrain::consistency::weak::Budget) {
    let _ = &value.frontiers;
    let _ = &value.frontier_words;
    let _ = &value.work;
}

fn members_52(value: &splitbrain::consistency::weak::Ending) {
    let _ = matches!(value, splitbrain::consistency::weak::Ending::Returned { 0: _, .. });
}

fn members_53(value: &splitbrain::consistency::weak::Judgement) {
    let _ = &value.model;
    let _ = &value.verdict;
    let _ = &value.follows_from;
}

fn members_54(value: &splitbrain::consistency::weak::Model) {
    let _ = matches!(value, splitbrain::consistency::weak::Model::BoundedStaleness { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::weak::Model::Eventual { 0: _, .. });
}

fn members_55() {
    let _ = <splitbrain::consistency::weak::Model>::all;
    let _ = <splitbrain::consistency::weak::Model>::name;
    let _ = <splitbrain::consistency::weak::Model>::meaning;
    let _ = <splitbrain::consistency::weak::Model>::source;
    let _ = <splitbrain::consistency::weak::Model>::implies;
    let _ = <splitbrain::consistency::weak::Model>::parse;
}

fn members_56(value: &splitbrain::consistency::weak::Moment) {
    let _ = &value.place;
    let _ = &value.time;
}

fn members_57() {
    let _ = <splitbrain::consistency::weak::Pattern>::name;
}

fn members_58(value: &splitbrain::consistency::weak::Record) {
    let _ = &value.process;
    let _ = &value.key;
    let _ = &value.action;
    let _ = &value.call;
    let _ = &value.end;
    let _ = &value.line;
}

fn members_59() {
    let _ = <splitbrain::consistency::weak::Registers>::new;
    let _ = <splitbrain::consistency::weak::Registers>::len;
    let _ = <splitbrain::consistency::weak::Registers>::is_empty;
}

fn members_60(value: &splitbrain::consistency::weak::Verdict) {
    let _ = matches!(value, splitbrain::consistency::weak::Verdict::Violated { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::weak::Verdict::Undecided { 0: _, .. });
}

fn members_61(value: &splitbrain::consistency::weak::Violation) {
    let _ = &value.pattern;
    let _ = &value.story;
    let _ = &value.lines;
}

fn members_62(value: &splitbrain::engine::amount::Rate) {
    let _ = &value.0;
}

fn members_63() {
    let _ = <splitbrain::engine::amount::Rate>::takes;
    let _ = <splitbrain::engine::amount::Rate>::carries;
}

fn members_64(value: &splitbrain::engine::amount::Size) {
    let _ = &value.0;
}

fn members_65() {
    let _ = <splitbrain::engine::amount::Size>::DEFAULT_QUEUE;
}

fn members_66(value: &splitbrain::engine::config::DiskConfig) {
    let _ = &value.sync;
    let _ = &value.budget;
}

fn members_67(value: &splitbrain::engine::config::LinkChange) {
    let _ = &value.latency;
    let _ = &value.loss;
    let _ = &value.duplication;
    let _ = &value.corruption;
    let _ = &value.order;
    let _ = &value.bandwidth;
    let _ = &value.queue;
    let _ = &value.straggle;
    let _ = &value.replay;
}

fn members_68() {
    let _ = <splitbrain::engine::config::LinkChange>::is_empty;
    let _ = <splitbrain::engine::config::LinkChange>::changes;
}

fn members_69(value: &splitbrain::engine::config::NetworkConfig) {
    let _ = &value.latency;
    let _ = &value.loss;
    let _ = &value.duplication;
    let _ = &value.corruption;
    let _ = &value.order;
    let _ = &value.bandwidth;
    let _ = &value.queue;
    let _ = &value.straggle;
    let _ = &value.replay;
    let _ = &value.zones;
    let _ = &value.overrides;
}

fn members_70(value: &splitbrain::engine::config::Override) {
    let _ = &value.between;
    let _ = &value.from;
    let _ = &value.to;
    let _ = &value.network;
}

fn members_71(value: &splitbrain::engine::config::Replay) {
    let _ = &value.chance;
    let _ = &value.after;
}

fn members_72(value: &splitbrain::engine::config::Straggle) {
    let _ = &value.chance;
    let _ = &value.length;
}

fn members_73(value: &splitbrain::engine::config::WorkloadConfig) {
    let _ = &value.clients;
    let _ = &value.operations;
    let _ = &value.keys;
    let _ = &value.mix;
    let _ = &value.timeout;
    let _ = &value.backoff;
    let _ = &value.deadline;
    let _ = &value.think;
}

fn members_74(value: &splitbrain::engine::core::Core) {
    let _ = matches!(value, splitbrain::engine::core::Core::Nodes { 0: _, .. });
}

fn members_75() {
    let _ = <splitbrain::engine::core::Core>::check;
}

fn members_76(value: &splitbrain::engine::disk::Loss) {
    let _ = &value.unsynced;
    let _ = &value.torn;
    let _ = &value.claimed;
}

fn members_77(value: &splitbrain::engine::doom::Doom) {
    let _ = matches!(value, splitbrain::engine::doom::Doom::Writes { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::doom::Doom::Sends { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::doom::Doom::Effects { 0: _, .. });
}

fn members_78(value: &splitbrain::engine::fault::Clock) {
    let _ = &value.name;
    let _ = &value.at;
    let _ = &value.every;
    let _ = &value.when;
    let _ = &value.whenever;
    let _ = &value.after;
    let _ = &value.seeds;
    let _ = &value.chance;
    let _ = &value.target;
    let _ = &value.change;
    let _ = &value.length;
}

fn members_79(value: &splitbrain::engine::fault::ClockChange) {
    let _ = matches!(value, splitbrain::engine::fault::ClockChange::Offset { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::fault::ClockChange::Jump { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::fault::ClockChange::Drift { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::fault::ClockChange::Strobe { 0: _, .. });
}

fn members_80(value: &splitbrain::engine::fault::Crash) {
    let _ = &value.name;
    let _ = &value.at;
    let _ = &value.every;
    let _ = &value.when;
    let _ = &value.whenever;
    let _ = &value.after;
    let _ = &value.seeds;
    let _ = &value.chance;
    let _ = &value.target;
    let _ = &value.inside;
    let _ = &value.again;
    let _ = &value.unsynced;
    let _ = &value.length;
}

fn members_81(value: &splitbrain::engine::fault::Degrade) {
    let _ = &value.name;
    let _ = &value.at;
    let _ = &value.every;
    let _ = &value.when;
    let _ = &value.whenever;
    let _ = &value.after;
    let _ = &value.seeds;
    let _ = &value.chance;
    let _ = &value.shape;
    let _ = &value.network;
    let _ = &value.length;
}

fn members_82(value: &splitbrain::engine::fault::DiskCorrupt) {
    let _ = &value.name;
    let _ = &value.at;
    let _ = &value.every;
    let _ = &value.when;
    let _ = &value.whenever;
    let _ = &value.after;
    let _ = &value.seeds;
    let _ = &value.chance;
    let _ = &value.target;
    let _ = &value.length;
}

fn members_83(value: &splitbrain::engine::fault::DiskFull) {
    let _ = &value.name;
    let _ = &value.at;
    let _ = &value.every;
    let _ = &value.when;
    let _ = &value.whenever;
    let _ = &value.after;
    let _ = &value.seeds;
    let _ = &value.chance;
    let _ = &value.target;
    let _ = &value.length;
}

fn members_84(value: &splitbrain::engine::fault::DiskLie) {
    let _ = &value.name;
    let _ = &value.at;
    let _ = &value.every;
    let _ = &value.when;
    let _ = &value.whenever;
    let _ = &value.after;
    let _ = &value.seeds;
    let _ = &value.chance;
    let _ = &value.target;
    let _ = &value.length;
}

fn members_85(value: &splitbrain::engine::fault::DiskSlow) {
    let _ = &value.name;
    let _ = &value.at;
    let _ = &value.every;
    let _ = &value.when;
    let _ = &value.whenever;
    let _ = &value.after;
    let _ = &value.seeds;
    let _ = &value.chance;
    let _ = &value.target;
    let _ = &value.sync;
    let _ = &value.length;
}

fn members_86(value: &splitbrain::engine::fault::DiskStall) {
    let _ = &value.name;
    let _ = &value.at;
    let _ = &value.every;
    let _ = &value.when;
    let _ = &value.whenever;
    let _ = &value.after;
    let _ = &value.seeds;
    let _ = &value.chance;
    let _ = &value.target;
    let _ = &value.length;
}

fn members_87(value: &splitbrain::engine::fault::Fault) {
    let _ = matches!(value, splitbrain::engine::fault::Fault::Crash { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::fault::Fault::Pause { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::fault::Fault::Slow { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::fault::Fault::Partition { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::fault::Fault::Hold { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::fault::Fault::Degrade { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::fault::Fault::DiskStall { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::fault::Fault::DiskSlow { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::fault::Fault::DiskFull { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::fault::Fault::DiskLie { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::fault::Fault::DiskCorrupt { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::fault::Fault::Clock { 0: _, .. });
}

fn members_88() {
    let _ = <splitbrain::engine::fault::Fault>::KINDS;
    let _ = <splitbrain::engine::fault::Fault>::kind;
    let _ = <splitbrain::engine::fault::Fault>::timing;
    let _ = <splitbrain::engine::fault::Fault>::headline;
    let _ = <splitbrain::engine::fault::Fault>::target;
    let _ = <splitbrain::engine::fault::Fault>::is_on_disks;
    let _ = <splitbrain::engine::fault::Fault>::shape;
}

fn members_89(value: &splitbrain::engine::fault::Hold) {
    let _ = &value.name;
    let _ = &value.at;
    let _ = &value.every;
    let _ = &value.when;
    let _ = &value.whenever;
    let _ = &value.after;
    let _ = &value.seeds;
    let _ = &value.chance;
    let _ = &value.shape;
    let _ = &value.length;
}

fn members_90(value: &splitbrain::engine::fault::Inside) {
    let _ = matches!(value, splitbrain::engine::fault::Inside::AfterWrites { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::fault::Inside::AfterSends { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::fault::Inside::AfterEffects { 0: _, .. });
}

fn members_91() {
    let _ = <splitbrain::engine::fault::Inside>::draw;
}

fn members_92(value: &splitbrain::engine::fault::Length) {
    let _ = matches!(value, splitbrain::engine::fault::Length::For { 0: _, .. });
}

fn members_93(value: &splitbrain::engine::fault::Partition) {
    let _ = &value.name;
    let _ = &value.at;
    let _ = &value.every;
    let _ = &value.when;
    let _ = &value.whenever;
    let _ = &value.after;
    let _ = &value.seeds;
    let _ = &value.chance;
    let _ = &value.shape;
    let _ = &value.length;
}

fn members_94(value: &splitbrain::engine::fault::Pause) {
    let _ = &value.name;
    let _ = &value.at;
    let _ = &value.every;
    let _ = &value.when;
    let _ = &value.whenever;
    let _ = &value.after;
    let _ = &value.seeds;
    let _ = &value.chance;
    let _ = &value.target;
    let _ = &value.length;
}

fn members_95() {
    let _ = <splitbrain::engine::fault::Ppm>::new;
    let _ = <splitbrain::engine::fault::Ppm>::draw;
}

fn members_96(value: &splitbrain::engine::fault::Shape) {
    let _ = matches!(value, splitbrain::engine::fault::Shape::Isolate { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::fault::Shape::OneWayIn { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::fault::Shape::OneWayOut { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::fault::Shape::Groups { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::fault::Shape::Links { 0: _, .. });
}

fn members_97() {
    let _ = <splitbrain::engine::fault::Shape>::words;
    let _ = <splitbrain::engine::fault::Shape>::target;
    let _ = <splitbrain::engine::fault::Shape>::nodes_min;
    let _ = <splitbrain::engine::fault::Shape>::check;
}

fn members_98() {
    let _ = <splitbrain::engine::fault::Shift>::new;
    let _ = <splitbrain::engine::fault::Shift>::draw;
}

fn members_99(value: &splitbrain::engine::fault::Slow) {
    let _ = &value.name;
    let _ = &value.at;
    let _ = &value.every;
    let _ = &value.when;
    let _ = &value.whenever;
    let _ = &value.after;
    let _ = &value.seeds;
    let _ = &value.chance;
    let _ = &value.target;
    let _ = &value.takes;
    let _ = &value.length;
}

fn members_100(value: &splitbrain::engine::fault::Strobe) {
    let _ = &value.by;
    let _ = &value.period;
}

fn members_101(value: &splitbrain::engine::fault::Target) {
    let _ = matches!(value, splitbrain::engine::fault::Target::Node { 0: _, .. });
}

fn members_102() {
    let _ = <splitbrain::engine::fault::Target>::words;
}

fn members_103(value: &splitbrain::engine::fault::Timing) {
    let _ = &value.name;
    let _ = &value.at;
    let _ = &value.every;
    let _ = &value.when;
    let _ = &value.whenever;
    let _ = &value.after;
    let _ = &value.seeds;
    let _ = &value.chance;
    let _ = &value.length;
}

fn members_104() {
    let _ = <splitbrain::engine::fault::Timing>::reacts_to;
}

fn members_105(value: &splitbrain::engine::judge::Violation) {
    let _ = &value.invariant;
    let _ = &value.evidence;
    let _ = &value.step;
    let _ = &value.time;
    let _ = &value.node;
}

fn members_106(value: &splitbrain::engine::latency::Draw) {
    let _ = matches!(value, splitbrain::engine::latency::Draw::Constant { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::latency::Draw::Uniform { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::latency::Draw::Table { 0: _, .. });
}

fn members_107() {
    let _ = <splitbrain::engine::latency::Draw>::draw;
    let _ = <splitbrain::engine::latency::Draw>::max;
}

fn members_108(value: &splitbrain::engine::latency::Exponential) {
    let _ = &value.min;
    let _ = &value.mean;
    let _ = &value.max;
}

fn members_109(value: &splitbrain::engine::latency::Latency) {
    let _ = matches!(value, splitbrain::engine::latency::Latency::Constant { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::latency::Latency::Uniform { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::latency::Latency::Normal { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::latency::Latency::LogNormal { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::latency::Latency::Exponential { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::latency::Latency::Pareto { 0: _, .. });
}

fn members_110() {
    let _ = <splitbrain::engine::latency::Latency>::check;
}

fn members_111(value: &splitbrain::engine::latency::LogNormal) {
    let _ = &value.median;
    let _ = &value.p99;
    let _ = &value.max;
}

fn members_112(value: &splitbrain::engine::latency::Normal) {
    let _ = &value.mean;
    let _ = &value.deviation;
    let _ = &value.max;
}

fn members_113(value: &splitbrain::engine::latency::Pareto) {
    let _ = &value.min;
    let _ = &value.p99;
    let _ = &value.max;
}

fn members_114() {
    let _ = <splitbrain::engine::latency::Quantiles>::new;
    let _ = <splitbrain::engine::latency::Quantiles>::at;
}

fn members_115(value: &splitbrain::engine::model::LinkModel) {
    let _ = &value.latency;
    let _ = &value.loss;
    let _ = &value.duplication;
    let _ = &value.corruption;
    let _ = &value.order;
    let _ = &value.bandwidth;
    let _ = &value.queue;
    let _ = &value.straggle;
    let _ = &value.replay;
}

fn members_116() {
    let _ = <splitbrain::engine::model::LinkModel>::is_plain;
    let _ = <splitbrain::engine::model::LinkModel>::with;
    let _ = <splitbrain::engine::model::LinkModel>::healed;
    let _ = <splitbrain::engine::model::LinkModel>::message_max;
}

fn members_117(value: &splitbrain::engine::model::ModelChange) {
    let _ = &value.latency;
    let _ = &value.loss;
    let _ = &value.duplication;
    let _ = &value.corruption;
    let _ = &value.order;
    let _ = &value.bandwidth;
    let _ = &value.queue;
    let _ = &value.straggle;
    let _ = &value.replay;
}

fn members_118(value: &splitbrain::engine::model::NetworkModel) {
    let _ = &value.models;
    let _ = &value.classes;
    let _ = &value.class_count;
    let _ = &value.kinds;
    let _ = &value.clients;
    let _ = &value.changes;
}

fn members_119() {
    let _ = <splitbrain::engine::model::NetworkModel>::uniform;
    let _ = <splitbrain::engine::model::NetworkModel>::link;
    let _ = <splitbrain::engine::model::NetworkModel>::heal;
    let _ = <splitbrain::engine::model::NetworkModel>::message_max;
}

fn members_120(value: &splitbrain::engine::network::Traffic) {
    let _ = &value.sent;
    let _ = &value.delivered;
    let _ = &value.lost;
    let _ = &value.corrupted;
    let _ = &value.overflowed;
    let _ = &value.duplicated;
    let _ = &value.straggled;
    let _ = &value.replayed;
    let _ = &value.cut;
    let _ = &value.at_down_node;
}

fn members_121(value: &splitbrain::engine::plan::Action) {
    let _ = matches!(value, splitbrain::engine::plan::Action::Crash { whom: _, inside: _, again: _, remains: _, .. });
    // let _ = matches!(value, splitbrain::engine::plan::Action::Pause { 0: _, .. });
    // let _ = matches!(value, splitbrain::engine::plan::Action::Slow { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::plan::Action::Cut { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::plan::Action::Hold { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::plan::Action::Degrade { 0: _, .. });
    // let _ = matches!(value, splitbrain::engine::plan::Action::Disk { 0: _, 1: _, .. });
    // let _ = matches!(value, splitbrain::engine::plan::Action::Clock { 0: _, 1: _, .. });
}

// fn members_122(value: &splitbrain::engine::plan::DiskTrouble) {
    // let _ = matches!(value, splitbrain::engine::plan::DiskTrouble::Corrupt { 0: _, .. });
// }

fn members_123() {
    let _ = <splitbrain::engine::plan::Draws>::new;
    let _ = <splitbrain::engine::plan::Draws>::ahead;
    let _ = <splitbrain::engine::plan::Draws>::is_absent;
    let _ = <splitbrain::engine::plan::Draws>::reacting;
}

fn members_124(value: &splitbrain::engine::plan::Links) {
    let _ = matches!(value, splitbrain::engine::plan::Links::Between { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::plan::Links::OneWay { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::plan::Links::Swizzled { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::plan::Links::Of { whom: _, inbound: _, outbound: _, .. });
}

fn members_125(value: &splitbrain::engine::plan::Planned) {
    let _ = &value.fault;
    let _ = &value.at;
    let _ = &value.length;
    let _ = &value.action;
    // let _ = &value.teller;
    let _ = &value.effective;
}

fn members_126(value: &splitbrain::engine::plan::Remains) {
    let _ = matches!(value, splitbrain::engine::plan::Remains::Exactly { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::plan::Remains::First { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::plan::Remains::Torn { 0: _, .. });
}

fn members_127(value: &splitbrain::engine::plan::Whom) {
    let _ = matches!(value, splitbrain::engine::plan::Whom::Nodes { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::plan::Whom::Follower { 0: _, .. });
}

fn members_128(value: &splitbrain::engine::plan::Window) {
    let _ = matches!(value, splitbrain::engine::plan::Window::For { 0: _, .. });
}

fn members_129<O>(value: &splitbrain::engine::play::Script<O>) {
    let _ = &value.nodes;
    let _ = &value.immediate;
    let _ = &value.lines;
    let _ = &value.except;
    let _ = &value.watched;
    let _ = &value.record;
}

fn members_130(value: &splitbrain::engine::record::Line) {
    let _ = &value.time;
    let _ = &value.step;
    let _ = &value.node;
    let _ = &value.what;
}

fn members_131(value: &splitbrain::engine::record::MessageName) {
    let _ = &value.kind;
    let _ = &value.number;
}

fn members_132(value: &splitbrain::engine::record::Recording) {
    let _ = &value.lines;
}

fn members_133() {
    let _ = <splitbrain::engine::record::Recording>::name;
    let _ = <splitbrain::engine::record::Recording>::named;
}

fn members_134(value: &splitbrain::engine::record::What) {
    let _ = matches!(value, splitbrain::engine::record::What::Delivered { from: _, name: _, text: _, .. });
    let _ = matches!(value, splitbrain::engine::record::What::Fired { timer: _, .. });
    let _ = matches!(value, splitbrain::engine::record::What::Requested { request: _, op: _, .. });
    let _ = matches!(value, splitbrain::engine::record::What::Synced { upto: _, lie: _, .. });
    // let _ = matches!(value, splitbrain::engine::record::What::Crashed { loss: _, kept: _, doomed: _, .. });
    // let _ = matches!(value, splitbrain::engine::record::What::Rotted { record: _, .. });
    // let _ = matches!(value, splitbrain::engine::record::What::FoundRot { record: _, recovered: _, .. });
    let _ = matches!(value, splitbrain::engine::record::What::ClockPut { reads: _, ppm: _, .. });
    let _ = matches!(value, splitbrain::engine::record::What::Fault { text: _, .. });
    // let _ = matches!(value, splitbrain::engine::record::What::Doomed { doom: _, .. });
    let _ = matches!(value, splitbrain::engine::record::What::Links { healed: _, from: _, to: _, .. });
    let _ = matches!(value, splitbrain::engine::record::What::Wrote { record: _, barrier: _, .. });
    let _ = matches!(value, splitbrain::engine::record::What::Sent { to: _, name: _, text: _, fate: _, .. });
    let _ = matches!(value, splitbrain::engine::record::What::Replied { request: _, outcome: _, .. });
    let _ = matches!(value, splitbrain::engine::record::What::Fact { fact: _, .. });
    let _ = matches!(value, splitbrain::engine::record::What::Chose { answer: _, .. });
    let _ = matches!(value, splitbrain::engine::record::What::Changed { before: _, after: _, .. });
    let _ = matches!(value, splitbrain::engine::record::What::Undelivered { from: _, name: _, why: _, .. });
    let _ = matches!(value, splitbrain::engine::record::What::Client { text: _, .. });
    let _ = matches!(value, splitbrain::engine::record::What::Violated { invariant: _, evidence: _, .. });
}

fn members_135<O>(value: &splitbrain::engine::schedule::Happening<O>) {
    let _ = matches!(value, splitbrain::engine::schedule::Happening::Fire { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::engine::schedule::Happening::Deliver { 0: _, 1: _, 2: _, .. });
    let _ = matches!(value, splitbrain::engine::schedule::Happening::Drop { 0: _, 1: _, 2: _, .. });
    let _ = matches!(value, splitbrain::engine::schedule::Happening::Request { 0: _, 1: _, 2: _, .. });
    let _ = matches!(value, splitbrain::engine::schedule::Happening::Sync { 0: _, 1: _, 2: _, .. });
    let _ = matches!(value, splitbrain::engine::schedule::Happening::Crash { 0: _, 1: _, .. });
    // let _ = matches!(value, splitbrain::engine::schedule::Happening::Doom { 0: _, 1: _, 2: _, .. });
    // let _ = matches!(value, splitbrain::engine::schedule::Happening::Rot { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::engine::schedule::Happening::Clock { 0: _, 1: _, 2: _, .. });
    let _ = matches!(value, splitbrain::engine::schedule::Happening::Spare { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::schedule::Happening::Restart { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::schedule::Happening::Cut { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::engine::schedule::Happening::Heal { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::engine::schedule::Happening::Choose { 0: _, 1: _, .. });
}

fn members_136<O>(value: &splitbrain::engine::schedule::Line<O>) {
    let _ = &value.at;
    let _ = &value.what;
}

fn members_137(value: &splitbrain::engine::summary::Blocked) {
    let _ = &value.begun;
    let _ = &value.done;
}

fn members_138(value: &splitbrain::engine::summary::ClientCount) {
    let _ = &value.begun;
    let _ = &value.done;
    let _ = &value.refused;
    let _ = &value.unknown;
    let _ = &value.retries;
    let _ = &value.redirects;
    let _ = &value.latencies;
    let _ = &value.unknown_reads;
    let _ = &value.longest_gap;
}

fn members_139() {
    let _ = <splitbrain::engine::summary::ClientCount>::percentile;
}

fn members_140(value: &splitbrain::engine::summary::DoubtTimes) {
    let _ = &value.lasting;
    let _ = &value.times;
}

fn members_141() {
    let _ = <splitbrain::engine::summary::DoubtTimes>::shortest;
    let _ = <splitbrain::engine::summary::DoubtTimes>::median;
    let _ = <splitbrain::engine::summary::DoubtTimes>::longest;
}

fn members_142(value: &splitbrain::engine::summary::Ending) {
    let _ = matches!(value, splitbrain::engine::summary::Ending::Violated { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::summary::Ending::Stalled { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::summary::Ending::Undecided { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::summary::Ending::Unplayable { 0: _, .. });
}

fn members_143(value: &splitbrain::engine::summary::FaultCount) {
    let _ = &value.fault;
    let _ = &value.scheduled;
    let _ = &value.applied;
    let _ = &value.effective;
    let _ = &value.deferred;
    let _ = &value.absent;
    let _ = &value.withheld;
}

fn members_144(value: &splitbrain::engine::summary::RecordsLost) {
    let _ = &value.unsynced;
    let _ = &value.torn;
    let _ = &value.claimed;
}

fn members_145(value: &splitbrain::engine::summary::Summary) {
    let _ = &value.ending;
    let _ = &value.digest;
    let _ = &value.steps;
    let _ = &value.time;
    let _ = &value.settled;
    let _ = &value.traffic;
    let _ = &value.outside;
    let _ = &value.records_lost;
    let _ = &value.faults;
    let _ = &value.clients;
    let _ = &value.watched;
    let _ = &value.blocked;
    let _ = &value.leaderless;
    let _ = &value.leaderless_spells;
    let _ = &value.term_bumps;
    let _ = &value.leader_changes;
    let _ = &value.doubts;
    let _ = &value.reached;
    let _ = &value.checked;
}

fn members_146<N: splitbrain::node::Node>(value: &splitbrain::engine::world::Outcome<N>) {
    let _ = &value.summary;
    let _ = &value.history;
    let _ = &value.recording;
}

fn members_147(value: &splitbrain::engine::world::Setup) {
    let _ = &value.nodes;
    let _ = &value.network;
    let _ = &value.disk;
    let _ = &value.faults;
    let _ = &value.workload;
    let _ = &value.run_for;
    let _ = &value.events_max;
    let _ = &value.liveness_bound;
    let _ = &value.disk_budget;
    // let _ = &value.core;
    let _ = &value.except;
    let _ = &value.watched;
    let _ = &value.blocks;
    let _ = &value.seed;
    let _ = &value.record;
}

fn members_148(value: &splitbrain::experiment::Axis) {
    let _ = &value.name;
    let _ = &value.unit;
    let _ = &value.log;
    let _ = &value.path;
    let _ = &value.crashes;
    let _ = &value.down;
    let _ = &value.values;
    let _ = &value.points;
}

fn members_149(value: &splitbrain::experiment::Draw) {
    let _ = &value.path;
    let _ = &value.nodes;
}

fn members_150(value: &splitbrain::experiment::Drawn) {
    let _ = &value.series;
    let _ = &value.x;
    let _ = &value.y;
    let _ = &value.nodes;
    let _ = &value.estimate;
}

fn members_151(value: &splitbrain::experiment::Estimate) {
    let _ = &value.value;
    let _ = &value.interval;
    // let _ = &value.wide;
    let _ = &value.samples;
}

fn members_152(value: &splitbrain::experiment::Experiment) {
    let _ = &value.id;
    let _ = &value.origin;
    let _ = &value.file;
    let _ = &value.xs;
    let _ = &value.ys;
    let _ = &value.points;
}

fn members_153() {
    let _ = <splitbrain::experiment::Experiment>::read;
    let _ = <splitbrain::experiment::Experiment>::of;
    let _ = <splitbrain::experiment::Experiment>::with_drawn;
    let _ = <splitbrain::experiment::Experiment>::nodes;
}

fn members_154(value: &splitbrain::experiment::ExperimentFile) {
    let _ = &value.schema;
    let _ = &value.question;
    let _ = &value.about;
    let _ = &value.source;
    let _ = &value.scenario;
    let _ = &value.series;
    let _ = &value.x;
    let _ = &value.y;
    let _ = &value.seeds;
    let _ = &value.metric;
    let _ = &value.measured;
    let _ = &value.statistic;
    let _ = &value.times;
    let _ = &value.chart;
    let _ = &value.log;
    let _ = &value.laws;
}

fn members_155() {
    let _ = <splitbrain::experiment::ExperimentFile>::scale;
    let _ = <splitbrain::experiment::ExperimentFile>::shown;
    let _ = <splitbrain::experiment::ExperimentFile>::measured_title;
}

fn members_156(value: &splitbrain::experiment::Finding) {
    let _ = &value.law;
    let _ = &value.kept;
    let _ = &value.evidence;
}

fn members_157() {
    let _ = <splitbrain::experiment::Kept>::in_file;
    let _ = <splitbrain::experiment::Kept>::nowhere;
    let _ = <splitbrain::experiment::Kept>::get;
    let _ = <splitbrain::experiment::Kept>::keep;
    let _ = <splitbrain::experiment::Kept>::done;
}

fn members_158(value: &splitbrain::experiment::Law) {
    let _ = matches!(value, splitbrain::experiment::Law::Constant { value: _, .. });
    let _ = matches!(value, splitbrain::experiment::Law::RingDeviation { members: _, keys: _, .. });
    let _ = matches!(value, splitbrain::experiment::Law::EvenDeviation { members: _, keys: _, .. });
    let _ = matches!(value, splitbrain::experiment::Law::NewcomersShare { members: _, .. });
    let _ = matches!(value, splitbrain::experiment::Law::Rehashed { members: _, .. });
    let _ = matches!(value, splitbrain::experiment::Law::MissedByReads { copies: _, writes: _, .. });
    let _ = matches!(value, splitbrain::experiment::Law::Cliff { place: _, .. });
}

fn members_159() {
    let _ = <splitbrain::experiment::Law>::at;
    let _ = <splitbrain::experiment::Law>::cliff;
}

fn members_160(value: &splitbrain::experiment::LawLine) {
    let _ = &value.name;
    let _ = &value.law;
    let _ = &value.series;
    let _ = &value.holds;
}

fn members_161() {
    let _ = <splitbrain::experiment::LawLine>::is_about;
}

fn members_162(value: &splitbrain::experiment::Measured) {
    let _ = &value.samples;
}

fn members_163(value: &splitbrain::experiment::Metric) {
    let _ = matches!(value, splitbrain::experiment::Metric::Availability { from: _, grace: _, .. });
    let _ = matches!(value, splitbrain::experiment::Metric::AllDone { from: _, grace: _, .. });
    let _ = matches!(value, splitbrain::experiment::Metric::Tolerated { from: _, grace: _, .. });
    let _ = matches!(value, splitbrain::experiment::Metric::Windows { length: _, .. });
    let _ = matches!(value, splitbrain::experiment::Metric::Latency { percentile: _, .. });
    let _ = matches!(value, splitbrain::experiment::Metric::Leaderless { from: _, .. });
    let _ = matches!(value, splitbrain::experiment::Metric::Facts { fact: _, .. });
    // let _ = matches!(value, splitbrain::experiment::Metric::StaleReads { written_before: _, .. });
    let _ = matches!(value, splitbrain::experiment::Metric::Violations { invariant: _, .. });
}

fn members_164() {
    let _ = <splitbrain::experiment::Metric>::unit;
    let _ = <splitbrain::experiment::Metric>::title;
    let _ = <splitbrain::experiment::Metric>::is_climb;
    let _ = <splitbrain::experiment::Metric>::is_root;
    let _ = <splitbrain::experiment::Metric>::counts_violations;
    let _ = <splitbrain::experiment::Metric>::sample;
}

fn members_165(value: &splitbrain::experiment::Multiple) {
    let _ = &value.of;
    let _ = &value.name;
}

fn members_166(value: &splitbrain::experiment::Point) {
    let _ = &value.series;
    let _ = &value.x;
    let _ = &value.y;
    let _ = &value.ready;
    let _ = &value.text;
}

fn members_167(value: &splitbrain::experiment::PointAt) {
    let _ = &value.at;
    let _ = &value.label;
    let _ = &value.set;
    let _ = &value.only;
}

fn members_168(value: &splitbrain::experiment::Promise) {
    let _ = matches!(value, splitbrain::experiment::Promise::Within { 0: _, .. });
}

fn members_169(value: &splitbrain::experiment::Sample) {
    let _ = matches!(value, splitbrain::experiment::Sample::Share { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::experiment::Sample::Amount { 0: _, .. });
}

fn members_170(value: &splitbrain::experiment::Series) {
    let _ = &value.name;
    let _ = &value.set;
    let _ = &value.from;
    let _ = &value.draw;
}

fn members_171(value: &splitbrain::experiment::Spot) {
    let _ = &value.x;
    let _ = &value.y;
    let _ = &value.nodes;
}

fn members_172(value: &splitbrain::experiment::Unmeasured) {
    let _ = matches!(value, splitbrain::experiment::Unmeasured::Wrong { 0: _, .. });
    let _ = matches!(value, splitbrain::experiment::Unmeasured::Failed { 0: _, .. });
}

fn members_173<S>(value: &splitbrain::node::Behind<S>) {
    let _ = &value.image;
    let _ = &value.folded;
}

fn members_174<S: Clone>() {
    let _ = <splitbrain::node::Behind<S>>::keep;
}

fn members_175() {
    let _ = <splitbrain::node::Chance>::NEVER;
    let _ = <splitbrain::node::Chance>::ALWAYS;
    let _ = <splitbrain::node::Chance>::from_parts;
    let _ = <splitbrain::node::Chance>::happens;
    let _ = <splitbrain::node::Chance>::from_decimal;
}

fn members_176(value: &splitbrain::node::Choices) {
    let _ = matches!(value, splitbrain::node::Choices::Seeded { 0: _, .. });
    let _ = matches!(value, splitbrain::node::Choices::Scripted { script: _, asked: _, .. });
}

fn members_177() {
    let _ = <splitbrain::node::Choices>::choose;
}

fn members_178() {
    let _ = <splitbrain::node::ClientId>::new;
    let _ = <splitbrain::node::ClientId>::index;
}

fn members_179<N: splitbrain::node::Node>() {
    let _ = <splitbrain::node::Context<N>>::new;
    let _ = <splitbrain::node::Context<N>>::id;
    let _ = <splitbrain::node::Context<N>>::nodes;
    let _ = <splitbrain::node::Context<N>>::peers;
    let _ = <splitbrain::node::Context<N>>::now;
    let _ = <splitbrain::node::Context<N>>::config;
    let _ = <splitbrain::node::Context<N>>::stable;
    let _ = <splitbrain::node::Context<N>>::write;
    let _ = <splitbrain::node::Context<N>>::write_lazy;
    let _ = <splitbrain::node::Context<N>>::send;
    let _ = <splitbrain::node::Context<N>>::broadcast;
    let _ = <splitbrain::node::Context<N>>::cancel_timer;
    let _ = <splitbrain::node::Context<N>>::reply;
    let _ = <splitbrain::node::Context<N>>::fact;
    let _ = <splitbrain::node::Context<N>>::choose;
}

fn members_180(value: &splitbrain::node::Delays) {
    let _ = &value.message_max;
    let _ = &value.sync_max;
    let _ = &value.retry_max;
}

fn members_181() {
    let _ = <splitbrain::node::Digest>::absorb;
    let _ = <splitbrain::node::Digest>::value;
}

fn members_182<N: splitbrain::node::Node>(value: &splitbrain::node::Effect<N>) {
    let _ = matches!(value, splitbrain::node::Effect::Write { record: _, barrier: _, .. });
    let _ = matches!(value, splitbrain::node::Effect::Send { to: _, message: _, .. });
    let _ = matches!(value, splitbrain::node::Effect::Reply { request: _, outcome: _, .. });
    let _ = matches!(value, splitbrain::node::Effect::Fact { 0: _, .. });
    let _ = matches!(value, splitbrain::node::Effect::SetTimer { timer: _, after: _, .. });
    let _ = matches!(value, splitbrain::node::Effect::CancelTimer { timer: _, .. });
    let _ = matches!(value, splitbrain::node::Effect::Chose { answer: _, .. });
}

fn members_183(value: &splitbrain::node::Nanos) {
    let _ = &value.0;
}

fn members_184() {
    let _ = <splitbrain::node::Nanos>::ZERO;
    let _ = <splitbrain::node::Nanos>::from_millis;
    let _ = <splitbrain::node::Nanos>::from_secs;
    let _ = <splitbrain::node::Nanos>::saturating_sub;
    let _ = <splitbrain::node::Nanos>::rounded;
}

fn members_185<T: splitbrain::node::Node>() {
    let _ = <T as splitbrain::node::Node>::start;
    let _ = <T as splitbrain::node::Node>::on_message;
    let _ = <T as splitbrain::node::Node>::on_timer;
    let _ = <T as splitbrain::node::Node>::on_request;
    let _ = <T as splitbrain::node::Node>::view;
    let _ = <T as splitbrain::node::Node>::waits_for;
    let _ = <T as splitbrain::node::Node>::HEARS_SYNCS;
    let _ = <T as splitbrain::node::Node>::on_synced;
    let _ = <T as splitbrain::node::Node>::recover;
    let _ = <T as splitbrain::node::Node>::backed;
}

fn members_186() {
    let _ = <splitbrain::node::NodeId>::new;
    let _ = <splitbrain::node::NodeId>::index;
    let _ = <splitbrain::node::NodeId>::all;
}

fn members_187<R>(value: &splitbrain::node::Outcome<R>) {
    let _ = matches!(value, splitbrain::node::Outcome::Done { 0: _, .. });
    let _ = matches!(value, splitbrain::node::Outcome::Refused { 0: _, .. });
    let _ = matches!(value, splitbrain::node::Outcome::Redirect { 0: _, .. });
}

fn members_188(value: &splitbrain::node::PlantedBug) {
    let _ = &value.name;
    let _ = &value.about;
    let _ = &value.caught_by;
    let _ = &value.source;
}

fn members_189<F>(value: &splitbrain::node::Presupposes<F>) {
    let _ = matches!(value, splitbrain::node::Presupposes::OfSender { 0: _, .. });
    let _ = matches!(value, splitbrain::node::Presupposes::OfAnyone { 0: _, .. });
}

fn members_190<T: splitbrain::node::Protocol>() {
    let _ = <T as splitbrain::node::Protocol>::ABOUT;
    let _ = <T as splitbrain::node::Protocol>::SOURCE;
    let _ = <T as splitbrain::node::Protocol>::BUGS;
    let _ = <T as splitbrain::node::Protocol>::APPEND;
    let _ = <T as splitbrain::node::Protocol>::check_config;
    let _ = <T as splitbrain::node::Protocol>::config_schema;
    let _ = <T as splitbrain::node::Protocol>::pace;
    let _ = <T as splitbrain::node::Protocol>::liveness_bound;
}

fn members_191(value: &splitbrain::node::RequestId) {
    let _ = &value.client;
    let _ = &value.sequence;
}

fn members_192() {
    let _ = <splitbrain::node::RequestId>::of_host;
}

fn members_193(value: &splitbrain::node::Span) {
    let _ = &value.min;
    let _ = &value.max;
}

fn members_194() {
    let _ = <splitbrain::node::Span>::new;
}

fn members_195<T: splitbrain::node::Stable>() {
    let _ = <T as splitbrain::node::Stable>::apply;
}

fn members_196() {
    let _ = <splitbrain::node::Stream>::new;
    let _ = <splitbrain::node::Stream>::at;
    let _ = <splitbrain::node::Stream>::next_word;
    let _ = <splitbrain::node::Stream>::below;
    let _ = <splitbrain::node::Stream>::within;
}

fn members_197<N: splitbrain::node::Node>(value: &splitbrain::node::Surroundings<N>) {
    let _ = &value.id;
    let _ = &value.nodes;
    let _ = &value.now;
    let _ = &value.now_read;
    let _ = &value.config;
    let _ = &value.stable;
    let _ = &value.choices;
    let _ = &value.effects;
    let _ = &value.note_choices;
    // let _ = &value.behind;
}

fn members_198(value: &splitbrain::parts::attempts::Attempt) {
    let _ = &value.sequence;
    let _ = &value.txn;
    let _ = &value.given_up;
}

fn members_199() {
    let _ = <splitbrain::parts::attempts::Attempts>::last;
    let _ = <splitbrain::parts::attempts::Attempts>::of;
    let _ = <splitbrain::parts::attempts::Attempts>::aborted;
}

fn members_200() {
    let _ = <splitbrain::parts::intake::Intake>::running;
    let _ = <splitbrain::parts::intake::Intake>::begin;
    let _ = <splitbrain::parts::intake::Intake>::end;
}

fn members_201() {
    let _ = <splitbrain::parts::locks::Locks>::acquire;
    let _ = <splitbrain::parts::locks::Locks>::restore;
    let _ = <splitbrain::parts::locks::Locks>::release;
    let _ = <splitbrain::parts::locks::Locks>::holders;
}

fn members_202(value: &splitbrain::parts::machine::Answer) {
    let _ = matches!(value, splitbrain::parts::machine::Answer::Reply { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::parts::machine::Answer::Stale { 0: _, .. });
}

fn members_203() {
    let _ = <splitbrain::parts::machine::Machine>::hash;
    let _ = <splitbrain::parts::machine::Machine>::standing;
    let _ = <splitbrain::parts::machine::Machine>::apply;
    let _ = <splitbrain::parts::machine::Machine>::value;
    let _ = <splitbrain::parts::machine::Machine>::without_sessions;
}

fn members_204(value: &splitbrain::parts::membership::Membership) {
    let _ = &value.every;
    let _ = &value.sets;
    let _ = &value.single;
}

fn members_205() {
    let _ = <splitbrain::parts::participant::Participant>::asked;
    let _ = <splitbrain::parts::participant::Participant>::let_go;
    let _ = <splitbrain::parts::participant::Participant>::restore;
    let _ = <splitbrain::parts::participant::Participant>::waiting;
}

fn members_206(value: &splitbrain::parts::participant::Ready) {
    let _ = &value.txn;
    let _ = &value.request;
    let _ = &value.work;
}

fn members_207() {
    let _ = <splitbrain::parts::participant::Refusal>::words;
}

fn members_208(value: &splitbrain::parts::participant::ToDo) {
    let _ = matches!(value, splitbrain::parts::participant::ToDo::Prepare { 0: _, .. });
    let _ = matches!(value, splitbrain::parts::participant::ToDo::VoteAgain { 0: _, .. });
    let _ = matches!(value, splitbrain::parts::participant::ToDo::VoteNo { 0: _, .. });
}

fn members_209(value: &splitbrain::parts::participant::Vote) {
    let _ = matches!(value, splitbrain::parts::participant::Vote::Yes { reads: _, .. });
    let _ = matches!(value, splitbrain::parts::participant::Vote::No { why: _, .. });
}

fn members_210() {
    let _ = <splitbrain::parts::placement::BoundedLoad>::new;
    let _ = <splitbrain::parts::placement::BoundedLoad>::join;
    let _ = <splitbrain::parts::placement::BoundedLoad>::leave;
    let _ = <splitbrain::parts::placement::BoundedLoad>::capacities;
    let _ = <splitbrain::parts::placement::BoundedLoad>::owner;
    let _ = <splitbrain::parts::placement::BoundedLoad>::walk;
    let _ = <splitbrain::parts::placement::BoundedLoad>::members;
}

fn members_211() {
    let _ = <splitbrain::parts::placement::Buckets>::new;
    let _ = <splitbrain::parts::placement::Buckets>::join;
    let _ = <splitbrain::parts::placement::Buckets>::leave;
    let _ = <splitbrain::parts::placement::Buckets>::walk;
    let _ = <splitbrain::parts::placement::Buckets>::members;
}

fn members_212(value: &splitbrain::parts::placement::Member) {
    let _ = &value.node;
    let _ = &value.weight;
    let _ = &value.zone;
}

fn members_213() {
    let _ = <splitbrain::parts::placement::Member>::plain;
}

fn members_214(value: &splitbrain::parts::placement::Placed) {
    let _ = matches!(value, splitbrain::parts::placement::Placed::Ring { 0: _, .. });
    let _ = matches!(value, splitbrain::parts::placement::Placed::Buckets { 0: _, .. });
    let _ = matches!(value, splitbrain::parts::placement::Placed::Rendezvous { 0: _, .. });
    let _ = matches!(value, splitbrain::parts::placement::Placed::BoundedLoad { 0: _, .. });
}

fn members_215() {
    let _ = <splitbrain::parts::placement::Placed>::join;
    let _ = <splitbrain::parts::placement::Placed>::leave;
    let _ = <splitbrain::parts::placement::Placed>::owner;
    let _ = <splitbrain::parts::placement::Placed>::preference_list;
    let _ = <splitbrain::parts::placement::Placed>::members;
}

fn members_216(value: &splitbrain::parts::placement::Point) {
    let _ = &value.token;
    let _ = &value.node;
}

fn members_217() {
    let _ = <splitbrain::parts::placement::Rendezvous>::join;
    let _ = <splitbrain::parts::placement::Rendezvous>::leave;
    let _ = <splitbrain::parts::placement::Rendezvous>::owner;
    let _ = <splitbrain::parts::placement::Rendezvous>::walk;
    let _ = <splitbrain::parts::placement::Rendezvous>::members;
}

fn members_218() {
    let _ = <splitbrain::parts::placement::Ring>::new;
    let _ = <splitbrain::parts::placement::Ring>::join;
    let _ = <splitbrain::parts::placement::Ring>::leave;
    let _ = <splitbrain::parts::placement::Ring>::tokens_of;
    let _ = <splitbrain::parts::placement::Ring>::vacate;
    let _ = <splitbrain::parts::placement::Ring>::position;
    let _ = <splitbrain::parts::placement::Ring>::points;
    let _ = <splitbrain::parts::placement::Ring>::clockwise;
    let _ = <splitbrain::parts::placement::Ring>::owner;
    let _ = <splitbrain::parts::placement::Ring>::owner_at;
    let _ = <splitbrain::parts::placement::Ring>::walk;
    let _ = <splitbrain::parts::placement::Ring>::walk_from;
    let _ = <splitbrain::parts::placement::Ring>::preference_list;
    let _ = <splitbrain::parts::placement::Ring>::members;
}

fn members_219() {
    let _ = <splitbrain::parts::placement::Zones>::insert;
    let _ = <splitbrain::parts::placement::Zones>::remove;
    let _ = <splitbrain::parts::placement::Zones>::iter;
    let _ = <splitbrain::parts::placement::Zones>::count;
    let _ = <splitbrain::parts::placement::Zones>::has;
}

fn members_220() {
    let _ = <splitbrain::parts::quorum::Tally>::of;
    let _ = <splitbrain::parts::quorum::Tally>::add;
    let _ = <splitbrain::parts::quorum::Tally>::nodes;
    let _ = <splitbrain::parts::quorum::Tally>::count;
    let _ = <splitbrain::parts::quorum::Tally>::has;
    let _ = <splitbrain::parts::quorum::Tally>::count_among;
    let _ = <splitbrain::parts::quorum::Tally>::is_majority_of;
}

fn members_221() {
    let _ = <splitbrain::parts::reads::Readings>::give_up_lease;
    let _ = <splitbrain::parts::reads::Readings>::may_lease;
    let _ = <splitbrain::parts::reads::Readings>::is_leased_at;
    let _ = <splitbrain::parts::reads::Readings>::is_under_way;
    let _ = <splitbrain::parts::reads::Readings>::wait;
    let _ = <splitbrain::parts::reads::Readings>::begin_round;
    let _ = <splitbrain::parts::reads::Readings>::round;
    let _ = <splitbrain::parts::reads::Readings>::answered;
    let _ = <splitbrain::parts::reads::Readings>::answer;
    let _ = <splitbrain::parts::reads::Readings>::end_round;
    let _ = <splitbrain::parts::reads::Readings>::take_ready;
    let _ = <splitbrain::parts::reads::Readings>::abandon;
}

fn members_222<V: Copy + Eq>() {
    let _ = <splitbrain::parts::register::Register<V>>::is_empty;
    let _ = <splitbrain::parts::register::Register<V>>::has;
    let _ = <splitbrain::parts::register::Register<V>>::has_later;
    let _ = <splitbrain::parts::register::Register<V>>::value;
    let _ = <splitbrain::parts::register::Register<V>>::next_version;
    let _ = <splitbrain::parts::register::Register<V>>::write;
    let _ = <splitbrain::parts::register::Register<V>>::merge;
    let _ = <splitbrain::parts::register::Register<V>>::merged;
    let _ = <splitbrain::parts::register::Register<V>>::writes;
}

fn members_223<V>(value: &splitbrain::parts::register::Write<V>) {
    let _ = &value.sequence;
    let _ = &value.version;
    let _ = &value.value;
}

fn members_224(value: &splitbrain::parts::resource::Effects) {
    let _ = &value.reads;
    let _ = &value.writes;
}

fn members_225() {
    let _ = <splitbrain::parts::resource::Resource>::apply;
    let _ = <splitbrain::parts::resource::Resource>::execute;
    let _ = <splitbrain::parts::resource::Resource>::prepared;
    let _ = <splitbrain::parts::resource::Resource>::in_doubt;
    let _ = <splitbrain::parts::resource::Resource>::finished;
    let _ = <splitbrain::parts::resource::Resource>::finished_count;
}

fn members_226(value: &splitbrain::parts::resource::ResourceChange) {
    let _ = matches!(value, splitbrain::parts::resource::ResourceChange::Prepare { site: _, txn: _, work: _, effects: _, .. });
    let _ = matches!(value, splitbrain::parts::resource::ResourceChange::Refuse { site: _, txn: _, why: _, .. });
    let _ = matches!(value, splitbrain::parts::resource::ResourceChange::Finish { site: _, txn: _, decision: _, .. });
}

fn members_227() {
    let _ = <splitbrain::parts::resource::ResourceChange>::finishes;
}

fn members_228(value: &splitbrain::parts::resource::Work) {
    let _ = &value.age;
    let _ = &value.sites;
    let _ = &value.steps;
}

fn members_229<R>() {
    let _ = <splitbrain::parts::session::Sessions<R>>::standing;
    let _ = <splitbrain::parts::session::Sessions<R>>::executed;
}

fn members_230<R>(value: &splitbrain::parts::session::Standing<R>) {
    let _ = matches!(value, splitbrain::parts::session::Standing::Executed { 0: _, .. });
}

fn members_231<C>(value: &splitbrain::parts::snapshot::Snapshot<C>) {
    let _ = &value.index;
    let _ = &value.term;
    let _ = &value.configuration;
    let _ = &value.machine;
}

fn members_232(value: &splitbrain::protocols::echo::Config) {
    let _ = &value.repeat;
    let _ = &value.bugs;
}

fn members_233() {
    let _ = <splitbrain::protocols::echo::Echo>::heard;
}

fn members_234(value: &splitbrain::protocols::echo::Message) {
    let _ = matches!(value, splitbrain::protocols::echo::Message::Say { request: _, word: _, .. });
    let _ = matches!(value, splitbrain::protocols::echo::Message::Heard { request: _, .. });
}

fn members_235(value: &splitbrain::protocols::echo::Noted) {
    let _ = &value.request;
    let _ = &value.word;
}

fn members_236(value: &splitbrain::protocols::echo::Timer) {
    let _ = matches!(value, splitbrain::protocols::echo::Timer::Repeat { 0: _, .. });
}

fn members_237(value: &splitbrain::protocols::echo::View) {
    let _ = &value.heard;
    let _ = &value.noted;
    let _ = &value.open;
}

fn members_238(value: &splitbrain::protocols::hash_ring::Beat) {
    let _ = &value.generation;
    let _ = &value.count;
}

fn members_239(value: &splitbrain::protocols::hash_ring::Change) {
    let _ = matches!(value, splitbrain::protocols::hash_ring::Change::Boot { generation: _, .. });
    let _ = matches!(value, splitbrain::protocols::hash_ring::Change::Order { about: _, standing: _, .. });
    let _ = matches!(value, splitbrain::protocols::hash_ring::Change::Note { about: _, standing: _, .. });
}

fn members_240(value: &splitbrain::protocols::hash_ring::Config) {
    let _ = &value.placement;
    let _ = &value.virtual_nodes;
    let _ = &value.hash_bits;
    let _ = &value.keys;
    let _ = &value.slack;
    let _ = &value.replicas;
    let _ = &value.members;
    let _ = &value.weights;
    let _ = &value.zones;
    let _ = &value.gossip;
    let _ = &value.evict_after;
    let _ = &value.bugs;
}

fn members_241() {
    let _ = <splitbrain::protocols::hash_ring::Config>::has;
    let _ = <splitbrain::protocols::hash_ring::Config>::begins_with;
    let _ = <splitbrain::protocols::hash_ring::Config>::member;
    let _ = <splitbrain::protocols::hash_ring::Config>::rules;
}

fn members_242(value: &splitbrain::protocols::hash_ring::Disk) {
    let _ = &value.view;
    let _ = &value.generation;
}

fn members_243(value: &splitbrain::protocols::hash_ring::Look) {
    let _ = &value.view;
    let _ = &value.to_tell;
}

fn members_244(value: &splitbrain::protocols::hash_ring::Message) {
    let _ = matches!(value, splitbrain::protocols::hash_ring::Message::Push { view: _, beats: _, .. });
    let _ = matches!(value, splitbrain::protocols::hash_ring::Message::Pull { view: _, beats: _, .. });
}

fn members_245(value: &splitbrain::protocols::hash_ring::Timer) {
    let _ = matches!(value, splitbrain::protocols::hash_ring::Timer::Silence { 0: _, .. });
}

fn members_246(value: &splitbrain::protocols::hash_table::Administrator) {
    let _ = &value.every;
    let _ = &value.sets;
}

fn members_247(value: &splitbrain::protocols::hash_table::Change) {
    let _ = matches!(value, splitbrain::protocols::hash_table::Change::Start { generation: _, .. });
    let _ = matches!(value, splitbrain::protocols::hash_table::Change::Adopt { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::hash_table::Change::Want { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::hash_table::Change::Transferred { ring: _, .. });
    let _ = matches!(value, splitbrain::protocols::hash_table::Change::Store { key: _, partition: _, copy: _, .. });
    let _ = matches!(value, splitbrain::protocols::hash_table::Change::Drop { partition: _, keys: _, .. });
}

fn members_248(value: &splitbrain::protocols::hash_table::Config) {
    let _ = &value.copies;
    let _ = &value.reads;
    let _ = &value.writes;
    let _ = &value.allow_stale_reads;
    let _ = &value.write_back;
    let _ = &value.read_repair;
    let _ = &value.partitions;
    let _ = &value.virtual_nodes;
    let _ = &value.zones;
    let _ = &value.members;
    let _ = &value.master;
    let _ = &value.administrator;
    let _ = &value.gossip;
    let _ = &value.suspect_after;
    let _ = &value.patience;
    let _ = &value.anti_entropy;
    let _ = &value.bugs;
}

fn members_249() {
    let _ = <splitbrain::protocols::hash_table::Config>::has;
}

fn members_250(value: &splitbrain::protocols::hash_table::Disk) {
    let _ = &value.generation;
    let _ = &value.view;
    let _ = &value.wanted;
    let _ = &value.transferred;
}

fn members_251() {
    let _ = <splitbrain::protocols::hash_table::Disk>::ring;
    let _ = <splitbrain::protocols::hash_table::Disk>::copy;
    let _ = <splitbrain::protocols::hash_table::Disk>::copies;
    let _ = <splitbrain::protocols::hash_table::Disk>::has_exactly;
}

fn members_252(value: &splitbrain::protocols::hash_table::Heard) {
    let _ = &value.beat;
    let _ = &value.silent;
}

fn members_253(value: &splitbrain::protocols::hash_table::Message) {
    let _ = matches!(value, splitbrain::protocols::hash_table::Message::Gossip { ring: _, beats: _, .. });
    let _ = matches!(value, splitbrain::protocols::hash_table::Message::Behind { ring: _, .. });
    let _ = matches!(value, splitbrain::protocols::hash_table::Message::Ring { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::hash_table::Message::Read { request: _, ring: _, key: _, .. });
    let _ = matches!(value, splitbrain::protocols::hash_table::Message::ReadReply { request: _, ring: _, key: _, copy: _, .. });
    let _ = matches!(value, splitbrain::protocols::hash_table::Message::Write { request: _, ring: _, key: _, copy: _, .. });
    let _ = matches!(value, splitbrain::protocols::hash_table::Message::Written { request: _, ring: _, key: _, writes: _, .. });
    let _ = matches!(value, splitbrain::protocols::hash_table::Message::Repair { ring: _, key: _, copy: _, .. });
    let _ = matches!(value, splitbrain::protocols::hash_table::Message::Pull { ring: _, partitions: _, .. });
    let _ = matches!(value, splitbrain::protocols::hash_table::Message::Transfer { ring: _, partitions: _, copies: _, .. });
    let _ = matches!(value, splitbrain::protocols::hash_table::Message::Complete { ring: _, .. });
    let _ = matches!(value, splitbrain::protocols::hash_table::Message::Digest { ring: _, hashes: _, .. });
    let _ = matches!(value, splitbrain::protocols::hash_table::Message::Sync { ring: _, copies: _, wants: _, .. });
}

fn members_254(value: &splitbrain::protocols::hash_table::Pending) {
    let _ = &value.op;
    let _ = &value.phase;
    let _ = &value.copy;
    let _ = &value.answers;
    let _ = &value.found;
}

fn members_255(value: &splitbrain::protocols::hash_table::RingView) {
    let _ = &value.ring;
    let _ = &value.members;
    let _ = &value.joining;
    let _ = &value.table;
}

fn members_256(value: &splitbrain::protocols::hash_table::Timer) {
    let _ = matches!(value, splitbrain::protocols::hash_table::Timer::Patience { 0: _, .. });
}

fn members_257(value: &splitbrain::protocols::hash_table::View) {
    let _ = &value.ring;
    let _ = &value.gains;
    let _ = &value.keys;
    let _ = &value.pending;
}

fn members_258(value: &splitbrain::protocols::multi_paxos::Change) {
    let _ = matches!(value, splitbrain::protocols::multi_paxos::Change::Promise { term: _, leader: _, .. });
    let _ = matches!(value, splitbrain::protocols::multi_paxos::Change::Accept { index: _, entry: _, .. });
    let _ = matches!(value, splitbrain::protocols::multi_paxos::Change::Decide { index: _, entry: _, .. });
    let _ = matches!(value, splitbrain::protocols::multi_paxos::Change::Commit { index: _, .. });
    let _ = matches!(value, splitbrain::protocols::multi_paxos::Change::Compact { snapshot: _, .. });
    let _ = matches!(value, splitbrain::protocols::multi_paxos::Change::Install { snapshot: _, .. });
}

fn members_259(value: &splitbrain::protocols::multi_paxos::Config) {
    let _ = &value.election_timeout;
    let _ = &value.heartbeat;
    let _ = &value.batch;
    let _ = &value.snapshot_every;
    let _ = &value.reads;
    let _ = &value.alpha;
    let _ = &value.voters;
    let _ = &value.membership;
    let _ = &value.bugs;
}

fn members_260() {
    let _ = <splitbrain::protocols::multi_paxos::Config>::has;
}

fn members_261() {
    let _ = <splitbrain::protocols::multi_paxos::Configurations>::at;
    let _ = <splitbrain::protocols::multi_paxos::Configurations>::add;
    let _ = <splitbrain::protocols::multi_paxos::Configurations>::forget_before;
    let _ = <splitbrain::protocols::multi_paxos::Configurations>::last;
    let _ = <splitbrain::protocols::multi_paxos::Configurations>::all;
    let _ = <splitbrain::protocols::multi_paxos::Configurations>::voters;
    let _ = <splitbrain::protocols::multi_paxos::Configurations>::has;
}

fn members_262(value: &splitbrain::protocols::multi_paxos::Disk) {
    let _ = &value.promised;
    let _ = &value.snapshot;
    let _ = &value.commit;
}

fn members_263() {
    let _ = <splitbrain::protocols::multi_paxos::Disk>::entry;
    let _ = <splitbrain::protocols::multi_paxos::Disk>::compacted;
    let _ = <splitbrain::protocols::multi_paxos::Disk>::holds_all;
    let _ = <splitbrain::protocols::multi_paxos::Disk>::last_index;
    let _ = <splitbrain::protocols::multi_paxos::Disk>::accepted_from;
}

fn members_264(value: &splitbrain::protocols::multi_paxos::Message) {
    let _ = matches!(value, splitbrain::protocols::multi_paxos::Message::Prepare { term: _, first: _, .. });
    let _ = matches!(value, splitbrain::protocols::multi_paxos::Message::Promise { term: _, accepted: _, compacted: _, .. });
    let _ = matches!(value, splitbrain::protocols::multi_paxos::Message::Accept { term: _, slots: _, commit: _, .. });
    let _ = matches!(value, splitbrain::protocols::multi_paxos::Message::Accepted { term: _, slots: _, .. });
    let _ = matches!(value, splitbrain::protocols::multi_paxos::Message::Preempted { term: _, .. });
    let _ = matches!(value, splitbrain::protocols::multi_paxos::Message::CatchUp { first: _, .. });
    let _ = matches!(value, splitbrain::protocols::multi_paxos::Message::Decision { slots: _, commit: _, .. });
    let _ = matches!(value, splitbrain::protocols::multi_paxos::Message::Snapshot { snapshot: _, .. });
    let _ = matches!(value, splitbrain::protocols::multi_paxos::Message::Confirm { term: _, round: _, .. });
    let _ = matches!(value, splitbrain::protocols::multi_paxos::Message::Confirmed { term: _, round: _, .. });
}

fn members_265(value: &splitbrain::protocols::multi_paxos::Phase1) {
    let _ = &value.promises;
    let _ = &value.reported;
    let _ = &value.compacted;
}

fn members_266(value: &splitbrain::protocols::multi_paxos::Role) {
    let _ = matches!(value, splitbrain::protocols::multi_paxos::Role::Candidate { phase1: _, .. });
    let _ = matches!(value, splitbrain::protocols::multi_paxos::Role::Leader { next: _, votes: _, asked: _, begins: _, readings: _, phase1: _, waiting: _, heard: _, .. });
}

fn members_267(value: &splitbrain::protocols::multi_paxos::View) {
    let _ = &value.role;
    let _ = &value.term;
    let _ = &value.leader;
    let _ = &value.last_index;
    let _ = &value.commit;
    let _ = &value.applied;
    let _ = &value.members;
}

fn members_268(value: &splitbrain::protocols::paxos::Apart) {
    let _ = &value.proposers;
    let _ = &value.acceptors;
    let _ = &value.learners;
}

fn members_269(value: &splitbrain::protocols::paxos::Change) {
    let _ = matches!(value, splitbrain::protocols::paxos::Change::Begin { decree: _, ballot: _, .. });
    let _ = matches!(value, splitbrain::protocols::paxos::Change::Promise { decree: _, ballot: _, .. });
    let _ = matches!(value, splitbrain::protocols::paxos::Change::Accept { decree: _, vote: _, .. });
    let _ = matches!(value, splitbrain::protocols::paxos::Change::Learn { decree: _, value: _, .. });
}

fn members_270(value: &splitbrain::protocols::paxos::Config) {
    let _ = &value.roles;
    let _ = &value.phase1_quorum;
    let _ = &value.phase2_quorum;
    let _ = &value.allow_disjoint_quorums;
    let _ = &value.patience;
    let _ = &value.backoff;
    let _ = &value.catch_up;
    let _ = &value.leaders_by_coin;
    let _ = &value.bugs;
}

fn members_271() {
    let _ = <splitbrain::protocols::paxos::Config>::phase1;
    let _ = <splitbrain::protocols::paxos::Config>::phase2;
    let _ = <splitbrain::protocols::paxos::Config>::has;
}

fn members_272() {
    let _ = <splitbrain::protocols::paxos::Disk>::begun;
    let _ = <splitbrain::protocols::paxos::Disk>::promises;
    let _ = <splitbrain::protocols::paxos::Disk>::all_promises;
    let _ = <splitbrain::protocols::paxos::Disk>::learnt;
    let _ = <splitbrain::protocols::paxos::Disk>::learnt_from;
    let _ = <splitbrain::protocols::paxos::Disk>::highest_round;
}

fn members_273(value: &splitbrain::protocols::paxos::Message) {
    let _ = matches!(value, splitbrain::protocols::paxos::Message::Prepare { decree: _, ballot: _, .. });
    let _ = matches!(value, splitbrain::protocols::paxos::Message::Promise { decree: _, ballot: _, accepted: _, .. });
    let _ = matches!(value, splitbrain::protocols::paxos::Message::Accept { decree: _, ballot: _, value: _, .. });
    let _ = matches!(value, splitbrain::protocols::paxos::Message::Accepted { decree: _, vote: _, .. });
    let _ = matches!(value, splitbrain::protocols::paxos::Message::Nack { decree: _, ballot: _, promised: _, .. });
    let _ = matches!(value, splitbrain::protocols::paxos::Message::Decided { decree: _, value: _, .. });
    let _ = matches!(value, splitbrain::protocols::paxos::Message::CatchUp { first: _, beyond: _, .. });
}

fn members_274() {
    let _ = <splitbrain::protocols::paxos::Paxos>::counts_votes;
}

fn members_275(value: &splitbrain::protocols::paxos::Phase) {
    let _ = matches!(value, splitbrain::protocols::paxos::Phase::Preparing { promises: _, reported: _, .. });
}

fn members_276(value: &splitbrain::protocols::paxos::Promises) {
    let _ = &value.promised;
    let _ = &value.accepted;
}

fn members_277(value: &splitbrain::protocols::paxos::Proposal) {
    let _ = &value.ballot;
    let _ = &value.own;
    let _ = &value.phase;
    let _ = &value.heard;
    let _ = &value.preempted;
}

fn members_278(value: &splitbrain::protocols::paxos::Roles) {
    let _ = matches!(value, splitbrain::protocols::paxos::Roles::Apart { 0: _, .. });
}

fn members_279() {
    let _ = <splitbrain::protocols::paxos::Roles>::acceptor_count;
    let _ = <splitbrain::protocols::paxos::Roles>::proposer_count;
    let _ = <splitbrain::protocols::paxos::Roles>::is_proposer;
    let _ = <splitbrain::protocols::paxos::Roles>::is_acceptor;
    let _ = <splitbrain::protocols::paxos::Roles>::is_learner;
    let _ = <splitbrain::protocols::paxos::Roles>::acceptors;
    let _ = <splitbrain::protocols::paxos::Roles>::learners;
}

fn members_280(value: &splitbrain::protocols::paxos::Timer) {
    let _ = matches!(value, splitbrain::protocols::paxos::Timer::Retry { 0: _, .. });
}

fn members_281(value: &splitbrain::protocols::paxos::View) {
    let _ = &value.proposals;
    let _ = &value.learnt;
    let _ = &value.asked;
}

fn members_282(value: &splitbrain::protocols::raft::Change) {
    let _ = matches!(value, splitbrain::protocols::raft::Change::Term { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::raft::Change::Vote { term: _, candidate: _, .. });
    let _ = matches!(value, splitbrain::protocols::raft::Change::Append { index: _, entry: _, .. });
    let _ = matches!(value, splitbrain::protocols::raft::Change::Truncate { last: _, .. });
    let _ = matches!(value, splitbrain::protocols::raft::Change::Compact { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::raft::Change::Install { snapshot: _, keep: _, .. });
}

fn members_283(value: &splitbrain::protocols::raft::Config) {
    let _ = &value.election_timeout;
    let _ = &value.heartbeat;
    let _ = &value.batch;
    let _ = &value.max_inflight;
    let _ = &value.pre_vote;
    let _ = &value.check_quorum;
    let _ = &value.fast_backtracking;
    let _ = &value.lazy_append;
    let _ = &value.snapshot_every;
    let _ = &value.reads;
    let _ = &value.clock_drift;
    let _ = &value.voters;
    let _ = &value.membership;
    let _ = &value.transfer;
    let _ = &value.bugs;
}

fn members_284() {
    let _ = <splitbrain::protocols::raft::Config>::has;
}

fn members_285(value: &splitbrain::protocols::raft::Disk) {
    let _ = &value.term;
    let _ = &value.voted_for;
    let _ = &value.snapshot;
}

fn members_286() {
    // let _ = <splitbrain::protocols::raft::Disk>::last_index;
    // let _ = <splitbrain::protocols::raft::Disk>::last_term;
    // let _ = <splitbrain::protocols::raft::Disk>::snapshot_index;
    // let _ = <splitbrain::protocols::raft::Disk>::entry;
    // let _ = <splitbrain::protocols::raft::Disk>::term_at;
    // let _ = <splitbrain::protocols::raft::Disk>::entries_after;
    // let _ = <splitbrain::protocols::raft::Disk>::begin_of;
    // let _ = <splitbrain::protocols::raft::Disk>::configuration;
}

fn members_287(value: &splitbrain::protocols::raft::Extras) {
    let _ = &value.active;
    let _ = &value.readings;
    let _ = &value.wanted;
    let _ = &value.successor;
}

fn members_288(value: &splitbrain::protocols::raft::Message) {
    let _ = matches!(value, splitbrain::protocols::raft::Message::RequestVote { term: _, last_index: _, last_term: _, .. });
    let _ = matches!(value, splitbrain::protocols::raft::Message::Vote { term: _, granted: _, .. });
    let _ = matches!(value, splitbrain::protocols::raft::Message::AppendEntries { term: _, prev_index: _, prev_term: _, entries: _, leader_commit: _, .. });
    let _ = matches!(value, splitbrain::protocols::raft::Message::AppendResponse { term: _, success: _, index: _, .. });
    let _ = matches!(value, splitbrain::protocols::raft::Message::Conflict { term: _, conflict_term: _, index: _, .. });
    let _ = matches!(value, splitbrain::protocols::raft::Message::InstallSnapshot { term: _, snapshot: _, .. });
    let _ = matches!(value, splitbrain::protocols::raft::Message::PreVote { term: _, last_index: _, last_term: _, .. });
    let _ = matches!(value, splitbrain::protocols::raft::Message::PreVoteResponse { term: _, granted: _, .. });
    let _ = matches!(value, splitbrain::protocols::raft::Message::TimeoutNow { term: _, .. });
    let _ = matches!(value, splitbrain::protocols::raft::Message::RequestVoteNow { term: _, last_index: _, last_term: _, .. });
    let _ = matches!(value, splitbrain::protocols::raft::Message::Confirm { term: _, round: _, .. });
    let _ = matches!(value, splitbrain::protocols::raft::Message::Confirmed { term: _, round: _, .. });
}

fn members_289() {
    let _ = <splitbrain::protocols::raft::Message>::entries;
    let _ = <splitbrain::protocols::raft::Message>::term;
}

fn members_290(value: &splitbrain::protocols::raft::Progress) {
    let _ = &value.next;
    let _ = &value.matched;
    let _ = &value.inflight;
}

fn members_291() {
    let _ = <splitbrain::protocols::raft::Raft>::applied;
    let _ = <splitbrain::protocols::raft::Raft>::leader;
    let _ = <splitbrain::protocols::raft::Raft>::leads;
    let _ = <splitbrain::protocols::raft::Raft>::leads_up_to_date;
}

fn members_292(value: &splitbrain::protocols::raft::Role) {
    let _ = matches!(value, splitbrain::protocols::raft::Role::Candidate { votes: _, .. });
    let _ = matches!(value, splitbrain::protocols::raft::Role::Leader { progress: _, asked: _, begins: _, extras: _, .. });
    let _ = matches!(value, splitbrain::protocols::raft::Role::PreCandidate { votes: _, .. });
}

fn members_293(value: &splitbrain::protocols::raft::View) {
    let _ = &value.role;
    let _ = &value.term;
    let _ = &value.voted_for;
    let _ = &value.leader;
    let _ = &value.last_index;
    let _ = &value.snapshot;
    let _ = &value.commit;
    let _ = &value.applied;
    let _ = &value.members;
}

fn members_294(value: &splitbrain::protocols::replicated_commit::Acceptance) {
    let _ = &value.promised;
    let _ = &value.accepted;
}

fn members_295(value: &splitbrain::protocols::replicated_commit::Change) {
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Change::Life { life: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Change::Promise { txn: _, ballot: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Change::Accept { txn: _, ballot: _, votes: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Change::Prepare { request: _, resource: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Change::GiveUp { request: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Change::Finish { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Change::Group { 0: _, .. });
}

fn members_296(value: &splitbrain::protocols::replicated_commit::Command) {
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Command::Decide { txn: _, decision: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Command::Prepare { txn: _, request: _, work: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Command::Refuse { txn: _, why: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Command::Finish { txn: _, decision: _, .. });
}

fn members_297(value: &splitbrain::protocols::replicated_commit::Config) {
    let _ = &value.via;
    let _ = &value.acceptors;
    let _ = &value.vote_timeout;
    let _ = &value.ballot_timeout;
    let _ = &value.decision_timeout;
    let _ = &value.sites;
    let _ = &value.raft;
    let _ = &value.bugs;
}

fn members_298() {
    let _ = <splitbrain::protocols::replicated_commit::Config>::has;
}

fn members_299() {
    let _ = <splitbrain::protocols::replicated_commit::Disk>::promised;
    let _ = <splitbrain::protocols::replicated_commit::Disk>::life;
    let _ = <splitbrain::protocols::replicated_commit::Disk>::highest_round;
    let _ = <splitbrain::protocols::replicated_commit::Disk>::resource;
}

fn members_300(value: &splitbrain::protocols::replicated_commit::GroupChange) {
    let _ = matches!(value, splitbrain::protocols::replicated_commit::GroupChange::Made { 0: _, .. });
    // let _ = matches!(value, splitbrain::protocols::replicated_commit::GroupChange::Command { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::GroupChange::Log { 0: _, 1: _, .. });
}

fn members_301() {
    let _ = <splitbrain::protocols::replicated_commit::Groups>::apply;
    // let _ = <splitbrain::protocols::replicated_commit::Groups>::log;
    // let _ = <splitbrain::protocols::replicated_commit::Groups>::command;
}

fn members_302(value: &splitbrain::protocols::replicated_commit::Lead) {
    let _ = &value.sites;
    let _ = &value.asked;
    let _ = &value.ballot;
    let _ = &value.heard;
    let _ = &value.begun;
    let _ = &value.phase;
}

fn members_303(value: &splitbrain::protocols::replicated_commit::Message) {
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Message::Prepare { txn: _, request: _, sites: _, age: _, steps: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Message::Phase2a { txn: _, sites: _, ballot: _, votes: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Message::Phase2b { txn: _, ballot: _, votes: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Message::Phase1a { txn: _, ballot: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Message::Phase1b { txn: _, ballot: _, accepted: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Message::Preempted { txn: _, ballot: _, promised: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Message::Decision { txn: _, decision: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Message::Inquire { txn: _, sites: _, .. });
    // let _ = matches!(value, splitbrain::protocols::replicated_commit::Message::Log { group: _, message: _, commands: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Message::AskSite { site: _, txn: _, request: _, work: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Message::SiteVote { site: _, txn: _, vote: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Message::SiteDecision { site: _, txn: _, decision: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Message::SiteInquiry { site: _, txn: _, .. });
}

fn members_304(value: &splitbrain::protocols::replicated_commit::Phase) {
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Phase::Promises { promised: _, reported: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Phase::Votes { accepted: _, .. });
}

fn members_305(value: &splitbrain::protocols::replicated_commit::Timer) {
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Timer::Ballot { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Timer::Doubt { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Timer::Votes { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Timer::SiteDoubt { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Timer::Group { 0: _, 1: _, .. });
}

fn members_306(value: &splitbrain::protocols::replicated_commit::View) {
    let _ = &value.voting;
    let _ = &value.recovering;
    let _ = &value.waiting;
    let _ = &value.in_doubt;
    let _ = &value.finished;
    let _ = &value.leads;
}

fn members_307(value: &splitbrain::protocols::replicated_commit::Vote) {
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Vote::Prepared { reads: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Vote::Aborted { why: _, .. });
}

fn members_308() {
    let _ = <splitbrain::protocols::replicated_commit::Vote>::decision;
}

fn members_309(value: &splitbrain::protocols::replicated_commit::Why) {
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Why::Refused { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Why::Repeated { other: _, .. });
}

fn members_310() {
    let _ = <splitbrain::protocols::replicated_commit::Why>::words;
}

fn members_311(value: &splitbrain::protocols::three_phase_commit::Change) {
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Change::Epoch { epoch: _, .. });
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Change::PreCommit { txn: _, committable: _, .. });
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Change::Commit { txn: _, .. });
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Change::Abort { txn: _, .. });
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Change::GiveUp { request: _, .. });
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Change::Forget { txn: _, .. });
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Change::Hear { site: _, txn: _, .. });
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Change::Resource { 0: _, .. });
}

fn members_312(value: &splitbrain::protocols::three_phase_commit::Committable) {
    let _ = &value.request;
    let _ = &value.sites;
    let _ = &value.reply;
}

fn members_313(value: &splitbrain::protocols::three_phase_commit::Config) {
    let _ = &value.vote_timeout;
    let _ = &value.timeout;
    let _ = &value.resend;
    let _ = &value.bugs;
}

fn members_314() {
    let _ = <splitbrain::protocols::three_phase_commit::Config>::has;
}

fn members_315() {
    let _ = <splitbrain::protocols::three_phase_commit::Disk>::epoch;
    let _ = <splitbrain::protocols::three_phase_commit::Disk>::resource;
}

fn members_316(value: &splitbrain::protocols::three_phase_commit::Message) {
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Message::Prepare { txn: _, request: _, age: _, sites: _, steps: _, .. });
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Message::Vote { txn: _, request: _, vote: _, .. });
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Message::PreCommit { txn: _, .. });
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Message::Ack { txn: _, .. });
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Message::Decision { txn: _, decision: _, .. });
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Message::Done { txn: _, .. });
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Message::Nominate { txn: _, .. });
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Message::StateRequest { txn: _, .. });
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Message::StateReport { txn: _, state: _, .. });
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Message::Inquire { txn: _, .. });
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Message::Recovered { txn: _, .. });
}

fn members_317(value: &splitbrain::protocols::three_phase_commit::Round) {
    let _ = &value.reports;
    let _ = &value.unheard;
}

fn members_318(value: &splitbrain::protocols::three_phase_commit::Timer) {
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Timer::Votes { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Timer::Answers { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Timer::Resend { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Timer::Doubt { 0: _, .. });
}

fn members_319(value: &splitbrain::protocols::three_phase_commit::View) {
    let _ = &value.voting;
    let _ = &value.precommitted;
    let _ = &value.unfinished;
    let _ = &value.waiting;
    let _ = &value.uncertain;
    let _ = &value.committable;
    let _ = &value.finished;
}

fn members_320(value: &splitbrain::protocols::three_phase_commit::Voting) {
    let _ = &value.request;
    let _ = &value.op;
    let _ = &value.sites;
    let _ = &value.yes;
}

fn members_321(value: &splitbrain::protocols::three_phase_commit::Watch) {
    let _ = &value.suspects;
    let _ = &value.round;
}

fn members_322(value: &splitbrain::protocols::two_phase_commit::Change) {
    let _ = matches!(value, splitbrain::protocols::two_phase_commit::Change::Epoch { epoch: _, .. });
    let _ = matches!(value, splitbrain::protocols::two_phase_commit::Change::Commit { txn: _, request: _, sites: _, reply: _, .. });
    let _ = matches!(value, splitbrain::protocols::two_phase_commit::Change::GiveUp { request: _, .. });
    let _ = matches!(value, splitbrain::protocols::two_phase_commit::Change::Forget { txn: _, .. });
    let _ = matches!(value, splitbrain::protocols::two_phase_commit::Change::Resource { 0: _, .. });
}

fn members_323(value: &splitbrain::protocols::two_phase_commit::Commit) {
    let _ = &value.sites;
}

fn members_324(value: &splitbrain::protocols::two_phase_commit::Config) {
    let _ = &value.vote_timeout;
    let _ = &value.decision_timeout;
    let _ = &value.resend;
    let _ = &value.cooperative;
    let _ = &value.bugs;
}

fn members_325() {
    let _ = <splitbrain::protocols::two_phase_commit::Config>::has;
}

fn members_326() {
    let _ = <splitbrain::protocols::two_phase_commit::Disk>::epoch;
    let _ = <splitbrain::protocols::two_phase_commit::Disk>::resource;
}

fn members_327(value: &splitbrain::protocols::two_phase_commit::Message) {
    let _ = matches!(value, splitbrain::protocols::two_phase_commit::Message::Prepare { txn: _, request: _, age: _, sites: _, steps: _, .. });
    let _ = matches!(value, splitbrain::protocols::two_phase_commit::Message::Vote { txn: _, request: _, vote: _, .. });
    let _ = matches!(value, splitbrain::protocols::two_phase_commit::Message::Decision { txn: _, decision: _, .. });
    let _ = matches!(value, splitbrain::protocols::two_phase_commit::Message::Ack { txn: _, .. });
    let _ = matches!(value, splitbrain::protocols::two_phase_commit::Message::Inquire { txn: _, .. });
}

fn members_328(value: &splitbrain::protocols::two_phase_commit::Timer) {
    let _ = matches!(value, splitbrain::protocols::two_phase_commit::Timer::Votes { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::two_phase_commit::Timer::Acks { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::two_phase_commit::Timer::Doubt { 0: _, .. });
}

fn members_329(value: &splitbrain::protocols::two_phase_commit::View) {
    let _ = &value.voting;
    let _ = &value.unacknowledged;
    let _ = &value.waiting;
    let _ = &value.in_doubt;
    let _ = &value.finished;
}

fn members_330(value: &splitbrain::protocols::two_phase_commit::Voting) {
    let _ = &value.request;
    let _ = &value.op;
    let _ = &value.sites;
    let _ = &value.yes;
}

fn members_331(value: &splitbrain::registry::Entry) {
    let _ = &value.name;
    let _ = &value.about;
    let _ = &value.source;
    let _ = &value.family;
    let _ = &value.bugs;
    let _ = &value.config_schema;
}

fn members_332() {
    let _ = <splitbrain::registry::Entry>::load;
    let _ = <splitbrain::registry::Entry>::explore;
    let _ = <splitbrain::registry::Entry>::invariants;
}

fn members_333(value: &splitbrain::registry::FamilyInfo) {
    let _ = &value.name;
    let _ = &value.about;
    let _ = &value.invariants;
    // let _ = &value.promise;
    // let _ = &value.beyond;
    let _ = &value.facts;
    let _ = &value.operations;
}

fn members_334() {
    let _ = <splitbrain::registry::FamilyInfo>::checks;
}

fn members_335(value: &splitbrain::report::chart::Files) {
    let _ = &value.svg;
    let _ = &value.png;
    let _ = &value.csv;
}

fn members_336(value: &splitbrain::report::check::Checked) {
    let _ = &value.kind;
    let _ = &value.lines;
    let _ = &value.json;
}

fn members_337(value: &splitbrain::scenario::Blocks) {
    let _ = &value.fault;
}

fn members_338(value: &splitbrain::scenario::Expect) {
    let _ = &value.holds;
    let _ = &value.except;
    let _ = &value.violates;
    let _ = &value.stalls;
    let _ = &value.blocks;
    let _ = &value.reaches;
    let _ = &value.at_most;
    let _ = &value.leader_within;
    let _ = &value.unavailable_at_most;
    let _ = &value.in_doubt_at_most;
    let _ = &value.in_doubt_at_least;
    let _ = &value.term_bumps_at_most;
    let _ = &value.settles_within;
    let _ = &value.done_at_least;
}

fn members_339() {
    let _ = <splitbrain::scenario::Expect>::watched;
    let _ = <splitbrain::scenario::Expect>::bounds;
    let _ = <splitbrain::scenario::Expect>::about_time;
}

fn members_340(value: &splitbrain::scenario::Finished) {
    let _ = &value.verdict;
    let _ = &value.summary;
    let _ = &value.history;
    let _ = &value.recording;
    let _ = &value.operations;
    // let _ = &value.store;
    // let _ = &value.censuses;
}

fn members_341() {
    let _ = <splitbrain::scenario::Finished>::shows_no_violation;
}

fn members_342(value: &splitbrain::scenario::Plan) {
    let _ = &value.name;
    let _ = &value.about;
    let _ = &value.source;
}

fn members_343(value: &splitbrain::scenario::Problem) {
    let _ = &value.at;
    let _ = &value.key;
    let _ = &value.message;
}

fn members_344() {
    let _ = <splitbrain::scenario::Problem>::under;
}

fn members_345(value: &splitbrain::scenario::RunConfig) {
    let _ = &value.length;
    let _ = &value.events;
    // let _ = &value.core;
}

fn members_346<T: splitbrain::scenario::Runnable>() {
    // let _ = <T as splitbrain::scenario::Runnable>::run;
    let _ = <T as splitbrain::scenario::Runnable>::measure;
    let _ = <T as splitbrain::scenario::Runnable>::scenario;
    let _ = <T as splitbrain::scenario::Runnable>::config;
}

fn members_347(value: &splitbrain::scenario::Scenario) {
    let _ = &value.id;
    let _ = &value.origin;
    let _ = &value.overrides;
    let _ = &value.file;
    let _ = &value.text;
}

fn members_348() {
    let _ = <splitbrain::scenario::Scenario>::read;
    let _ = <splitbrain::scenario::Scenario>::parse;
    let _ = <splitbrain::scenario::Scenario>::read_so_far;
}

fn members_349(value: &splitbrain::scenario::ScenarioError) {
    let _ = &value.origin;
    let _ = &value.problems;
    let _ = &value.text;
}

fn members_350() {
    let _ = <splitbrain::scenario::ScenarioError>::position;
}

fn members_351(value: &splitbrain::scenario::ScenarioFile) {
    let _ = &value.schema;
    let _ = &value.about;
    let _ = &value.source;
    let _ = &value.protocol;
    let _ = &value.nodes;
    let _ = &value.config;
    let _ = &value.network;
    let _ = &value.disk;
    let _ = &value.faults;
    let _ = &value.plan;
    let _ = &value.workload;
    let _ = &value.schedule;
    let _ = &value.run;
    let _ = &value.seed;
    let _ = &value.seeds;
    let _ = &value.expect;
}

fn members_352() {
    let _ = <splitbrain::scenario::ScenarioFile>::played;
}

fn members_353(value: &splitbrain::scenario::Seed) {
    let _ = &value.0;
}

fn members_354(value: &splitbrain::scenario::SeedRange) {
    // let _ = &value.0;
}

fn members_355<T>(value: &splitbrain::scenario::Strict<T>) {
    let _ = &value.origin;
    let _ = &value.text;
    let _ = &value.file;
}

fn members_356(value: &splitbrain::scenario::Verdict) {
    let _ = &value.kind;
    let _ = &value.reasons;
    let _ = &value.unmet;
}

fn members_357() {
    let _ = <splitbrain::scenario::Verdict>::on;
}

fn members_358() {
    let _ = <splitbrain::scenario::VerdictKind>::exit_code;
    let _ = <splitbrain::scenario::VerdictKind>::badness;
}

fn members_359(value: &splitbrain::search::explore::Exploration) {
    let _ = &value.report;
    // let _ = &value.horizon;
    let _ = &value.expects;
}

fn members_360<N: splitbrain::search::explore::Explorable>(value: &splitbrain::search::explore::Horizon<N>) {
    let _ = &value.name;
    let _ = &value.text;
    let _ = &value.within;
}

fn members_361(value: &splitbrain::search::explore::Limits) {
    let _ = &value.depth;
    let _ = &value.states;
    let _ = &value.crashes;
    let _ = &value.requests;
    // let _ = &value.horizon;
    let _ = &value.bag;
}

fn members_362(value: &splitbrain::search::explore::Report) {
    let _ = &value.distinct;
    let _ = &value.generated;
    let _ = &value.runs;
    let _ = &value.depth;
    let _ = &value.local_states;
    let _ = &value.ended;
    let _ = &value.beyond;
    let _ = &value.reached;
    let _ = &value.checked;
    let _ = &value.violation;
}

fn members_363() {
    let _ = <splitbrain::search::explore::Report>::ALTERNATIVES_MAX;
    let _ = <splitbrain::search::explore::Report>::complete;
}

fn members_364<N: splitbrain::search::explore::Explorable>(value: &splitbrain::search::explore::Search<N>) {
    let _ = &value.nodes;
    let _ = &value.config;
    let _ = &value.messages;
    let _ = &value.crashes;
    let _ = &value.requests;
    let _ = &value.depth;
    let _ = &value.states;
    let _ = &value.limit;
    let _ = &value.except;
}

fn members_365<N: splitbrain::search::explore::Explorable>() {
    let _ = <splitbrain::search::explore::Search<N>>::new;
}

fn members_366(value: &splitbrain::search::explore::Violation) {
    let _ = &value.invariant;
    let _ = &value.evidence;
    let _ = &value.schedule;
}

fn members_367(value: &splitbrain::search::sweep::Group) {
    let _ = &value.kind;
    let _ = &value.cause;
    let _ = &value.count;
    let _ = &value.seeds;
    let _ = &value.shortest;
    let _ = &value.shortest_steps;
    let _ = &value.evidence;
}

fn members_368(value: &splitbrain::search::sweep::Operations) {
    let _ = &value.begun;
    let _ = &value.done;
}

fn members_369(value: &splitbrain::search::sweep::SweepReport) {
    let _ = &value.seeds;
    let _ = &value.count;
    let _ = &value.passed;
    let _ = &value.found;
    let _ = &value.failures;
    let _ = &value.steps;
    let _ = &value.operations;
    let _ = &value.faults;
    let _ = &value.reached;
    let _ = &value.digest;
    let _ = &value.verdict;
    let _ = &value.reasons;
}

fn members_370(value: &splitbrain::spec::atomic_commit::CommitFact) {
    let _ = matches!(value, splitbrain::spec::atomic_commit::CommitFact::Configured { part: _, sites: _, .. });
    let _ = matches!(value, splitbrain::spec::atomic_commit::CommitFact::Began { txn: _, request: _, op: _, .. });
    let _ = matches!(value, splitbrain::spec::atomic_commit::CommitFact::Prepared { site: _, txn: _, steps: _, reads: _, .. });
    let _ = matches!(value, splitbrain::spec::atomic_commit::CommitFact::VotedNo { site: _, txn: _, why: _, .. });
    let _ = matches!(value, splitbrain::spec::atomic_commit::CommitFact::Precommitted { site: _, txn: _, .. });
    let _ = matches!(value, splitbrain::spec::atomic_commit::CommitFact::TimedOut { txn: _, .. });
    let _ = matches!(value, splitbrain::spec::atomic_commit::CommitFact::InDoubt { site: _, txn: _, .. });
    let _ = matches!(value, splitbrain::spec::atomic_commit::CommitFact::Decided { txn: _, decision: _, .. });
    let _ = matches!(value, splitbrain::spec::atomic_commit::CommitFact::Finished { site: _, txn: _, decision: _, .. });
    let _ = matches!(value, splitbrain::spec::atomic_commit::CommitFact::Forgotten { txn: _, .. });
    let _ = matches!(value, splitbrain::spec::atomic_commit::CommitFact::Promised { txn: _, ballot: _, .. });
    let _ = matches!(value, splitbrain::spec::atomic_commit::CommitFact::Accepted { txn: _, site: _, ballot: _, vote: _, .. });
}

fn members_371(value: &splitbrain::spec::atomic_commit::Element) {
    let _ = &value.0;
}

fn members_372(value: &splitbrain::spec::atomic_commit::Key) {
    let _ = matches!(value, splitbrain::spec::atomic_commit::Key::List { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::atomic_commit::Key::Account { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::atomic_commit::Key::Ring { place: _, length: _, .. });
}

fn members_373() {
    let _ = <splitbrain::spec::atomic_commit::Key>::site;
    let _ = <splitbrain::spec::atomic_commit::Key>::initial;
}

fn members_374(value: &splitbrain::spec::atomic_commit::Op) {
    let _ = &value.steps;
}

fn members_375() {
    let _ = <splitbrain::spec::atomic_commit::Op>::sites;
    let _ = <splitbrain::spec::atomic_commit::Op>::part;
}

fn members_376(value: &splitbrain::spec::atomic_commit::Part) {
    let _ = matches!(value, splitbrain::spec::atomic_commit::Part::Site { 0: _, .. });
}

fn members_377(value: &splitbrain::spec::atomic_commit::Reply) {
    let _ = matches!(value, splitbrain::spec::atomic_commit::Reply::Committed { 0: _, .. });
}

fn members_378(value: &splitbrain::spec::atomic_commit::Site) {
    let _ = &value.0;
}

fn members_379(value: &splitbrain::spec::atomic_commit::Step) {
    let _ = matches!(value, splitbrain::spec::atomic_commit::Step::Read { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::atomic_commit::Step::Append { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::spec::atomic_commit::Step::Add { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::spec::atomic_commit::Step::Relink { 0: _, 1: _, 2: _, .. });
}

fn members_380() {
    let _ = <splitbrain::spec::atomic_commit::Step>::key;
    let _ = <splitbrain::spec::atomic_commit::Step>::only_reads;
}

fn members_381(value: &splitbrain::spec::atomic_commit::Txn) {
    let _ = &value.epoch;
    let _ = &value.number;
}

fn members_382(value: &splitbrain::spec::atomic_commit::Value) {
    let _ = matches!(value, splitbrain::spec::atomic_commit::Value::List { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::atomic_commit::Value::Number { 0: _, .. });
}

fn members_383(value: &splitbrain::spec::consensus::Ballot) {
    let _ = &value.round;
    let _ = &value.node;
}

fn members_384(value: &splitbrain::spec::consensus::ConsensusFact) {
    let _ = matches!(value, splitbrain::spec::consensus::ConsensusFact::Configured { acceptor: _, learner: _, phase1: _, phase2: _, .. });
    let _ = matches!(value, splitbrain::spec::consensus::ConsensusFact::Asked { request: _, op: _, .. });
    let _ = matches!(value, splitbrain::spec::consensus::ConsensusFact::Began { decree: _, ballot: _, .. });
    let _ = matches!(value, splitbrain::spec::consensus::ConsensusFact::Promised { decree: _, ballot: _, .. });
    let _ = matches!(value, splitbrain::spec::consensus::ConsensusFact::Issued { decree: _, ballot: _, value: _, .. });
    let _ = matches!(value, splitbrain::spec::consensus::ConsensusFact::Accepted { decree: _, ballot: _, value: _, .. });
    let _ = matches!(value, splitbrain::spec::consensus::ConsensusFact::Learned { decree: _, value: _, .. });
}

fn members_385(value: &splitbrain::spec::consensus::Decided) {
    let _ = &value.decree;
    let _ = &value.value;
}

fn members_386(value: &splitbrain::spec::consensus::Decree) {
    let _ = &value.0;
}

fn members_387() {
    let _ = <splitbrain::spec::consensus::Decree>::next;
}

fn members_388(value: &splitbrain::spec::consensus::Op) {
    let _ = matches!(value, splitbrain::spec::consensus::Op::Propose { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::spec::consensus::Op::Learn { 0: _, .. });
}

fn members_389() {
    let _ = <splitbrain::spec::consensus::Op>::decree;
}

fn members_390(value: &splitbrain::spec::consensus::Value) {
    let _ = &value.0;
}

fn members_391(value: &splitbrain::spec::consensus::Vote) {
    let _ = &value.ballot;
    let _ = &value.value;
}

fn members_392(value: &splitbrain::spec::echo::EchoFact) {
    let _ = matches!(value, splitbrain::spec::echo::EchoFact::Asked { request: _, word: _, .. });
    let _ = matches!(value, splitbrain::spec::echo::EchoFact::Noted { request: _, word: _, .. });
}

fn members_393<O, R>(value: &splitbrain::spec::history::Event<O, R>) {
    let _ = &value.time;
    let _ = &value.process;
    let _ = &value.request;
    let _ = &value.op;
    let _ = &value.stage;
}

fn members_394(value: &splitbrain::spec::history::Operation) {
    let _ = &value.begun;
    let _ = &value.done;
}

fn members_395<R>(value: &splitbrain::spec::history::Stage<R>) {
    let _ = matches!(value, splitbrain::spec::history::Stage::Ok { 0: _, .. });
}

fn members_396(value: &splitbrain::spec::judged::Doubt) {
    let _ = matches!(value, splitbrain::spec::judged::Doubt::Begins { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::judged::Doubt::Ends { 0: _, .. });
}

fn members_397(value: &splitbrain::spec::judged::FactShape) {
    let _ = &value.name;
    let _ = &value.fields;
}

fn members_398(value: &splitbrain::spec::judged::Findings) {
    let _ = &value.violated;
}

fn members_399() {
    let _ = <splitbrain::spec::judged::Findings>::new;
    let _ = <splitbrain::spec::judged::Findings>::check;
    let _ = <splitbrain::spec::judged::Findings>::met;
    let _ = <splitbrain::spec::judged::Findings>::counts;
}

fn members_400(value: &splitbrain::spec::judged::Invariant) {
    let _ = &value.name;
    let _ = &value.meaning;
    let _ = &value.source;
}

fn members_401<T: splitbrain::spec::judged::Judged>() {
    let _ = <T as splitbrain::spec::judged::Judged>::NAME;
    let _ = <T as splitbrain::spec::judged::Judged>::ABOUT;
    let _ = <T as splitbrain::spec::judged::Judged>::INVARIANTS;
    let _ = <T as splitbrain::spec::judged::Judged>::FACTS;
    let _ = <T as splitbrain::spec::judged::Judged>::OPERATIONS;
    let _ = <T as splitbrain::spec::judged::Judged>::HAS_LEADERS;
    let _ = <T as splitbrain::spec::judged::Judged>::HAS_DOUBTS;
    let _ = <T as splitbrain::spec::judged::Judged>::MOMENTS;
    let _ = <T as splitbrain::spec::judged::Judged>::PROMISE;
    let _ = <T as splitbrain::spec::judged::Judged>::BEYOND;
    let _ = <T as splitbrain::spec::judged::Judged>::fact_kind;
    let _ = <T as splitbrain::spec::judged::Judged>::presupposable;
    let _ = <T as splitbrain::spec::judged::Judged>::leads;
    let _ = <T as splitbrain::spec::judged::Judged>::doubt;
    let _ = <T as splitbrain::spec::judged::Judged>::core;
    let _ = <T as splitbrain::spec::judged::Judged>::on_a_store;
    let _ = <T as splitbrain::spec::judged::Judged>::as_transactions;
    let _ = <T as splitbrain::spec::judged::Judged>::as_placement;
    let _ = <T as splitbrain::spec::judged::Judged>::reads_only;
    let _ = <T as splitbrain::spec::judged::Judged>::parse_op;
}

fn members_402(value: &splitbrain::spec::judged::Leadership) {
    let _ = matches!(value, splitbrain::spec::judged::Leadership::Begins { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::judged::Leadership::Ends { 0: _, .. });
}

fn members_403(value: &splitbrain::spec::judged::Moments) {
    let _ = &value.append;
    let _ = &value.promise;
    let _ = &value.lead;
}

fn members_404<F: splitbrain::node::Family>(value: &splitbrain::spec::judged::Observed<F>) {
    let _ = matches!(value, splitbrain::spec::judged::Observed::Fact { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::spec::judged::Observed::Asked { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::spec::judged::Observed::Answered { 0: _, 1: _, 2: _, .. });
    let _ = matches!(value, splitbrain::spec::judged::Observed::Crashed { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::judged::Observed::Restarted { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::judged::Observed::Lost { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::judged::Observed::Holds { 0: _, 1: _, .. });
}

fn members_405() {
    let _ = <splitbrain::spec::judged::Promise>::invariant;
}

fn members_406(value: &splitbrain::spec::pattern::Pattern) {
    let _ = &value.fact;
    let _ = &value.fields;
    let _ = &value.times;
}

fn members_407() {
    let _ = <splitbrain::spec::pattern::Pattern>::one;
}

fn members_408(value: &splitbrain::spec::placement::Answer) {
    let _ = &value.view;
    let _ = &value.said;
}

fn members_409(value: &splitbrain::spec::placement::Census) {
    let _ = &value.changed;
    let _ = &value.outside;
    let _ = &value.owners;
}

fn members_410(value: &splitbrain::spec::placement::Op) {
    let _ = matches!(value, splitbrain::spec::placement::Op::Lookup { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::placement::Op::Join { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::placement::Op::Leave { 0: _, .. });
}

fn members_411(value: &splitbrain::spec::placement::PlacementFact) {
    let _ = matches!(value, splitbrain::spec::placement::PlacementFact::Configured { rules: _, member: _, weight: _, zone: _, .. });
    let _ = matches!(value, splitbrain::spec::placement::PlacementFact::Ordered { about: _, standing: _, .. });
    let _ = matches!(value, splitbrain::spec::placement::PlacementFact::Noted { about: _, standing: _, .. });
    let _ = matches!(value, splitbrain::spec::placement::PlacementFact::Suspected { about: _, .. });
}

fn members_412(value: &splitbrain::spec::placement::Rules) {
    let _ = &value.scheme;
    let _ = &value.virtual_nodes;
    let _ = &value.hash_bits;
    let _ = &value.keys;
    let _ = &value.slack;
    let _ = &value.replicas;
    let _ = &value.evicts;
}

fn members_413(value: &splitbrain::spec::placement::Said) {
    let _ = matches!(value, splitbrain::spec::placement::Said::Replicas { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::placement::Said::Owners { owners: _, outside: _, .. });
}

fn members_414(value: &splitbrain::spec::placement::Standing) {
    let _ = &value.incarnation;
    let _ = &value.status;
}

fn members_415(value: &splitbrain::spec::placement::View) {
    let _ = &value.0;
}

fn members_416() {
    let _ = <splitbrain::spec::placement::View>::standing;
    let _ = <splitbrain::spec::placement::View>::has;
    let _ = <splitbrain::spec::placement::View>::next_incarnation;
}

fn members_417(value: &splitbrain::spec::replicated_log::Command) {
    let _ = matches!(value, splitbrain::spec::replicated_log::Command::Apply { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_log::Command::Configure { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_log::Command::Reconfigure { 0: _, 1: _, .. });
}

fn members_418(value: &splitbrain::spec::replicated_log::Configuration) {
    let _ = &value.voters;
    let _ = &value.joining;
    let _ = &value.learners;
}

fn members_419() {
    let _ = <splitbrain::spec::replicated_log::Configuration>::of;
    let _ = <splitbrain::spec::replicated_log::Configuration>::is_joint;
    let _ = <splitbrain::spec::replicated_log::Configuration>::votes;
    let _ = <splitbrain::spec::replicated_log::Configuration>::members;
}

fn members_420(value: &splitbrain::spec::replicated_log::Entry) {
    let _ = &value.term;
    let _ = &value.command;
}

fn members_421(value: &splitbrain::spec::replicated_log::Index) {
    let _ = &value.0;
}

fn members_422() {
    let _ = <splitbrain::spec::replicated_log::Index>::next;
    let _ = <splitbrain::spec::replicated_log::Index>::previous;
}

fn members_423(value: &splitbrain::spec::replicated_log::LogFact) {
    let _ = matches!(value, splitbrain::spec::replicated_log::LogFact::Elected { term: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_log::LogFact::TermAdopted { term: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_log::LogFact::Voted { term: _, candidate: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_log::LogFact::Appended { index: _, entry: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_log::LogFact::Truncated { last: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_log::LogFact::Committed { index: _, entry_term: _, term: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_log::LogFact::Applied { index: _, state: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_log::LogFact::Accepted { index: _, entry: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_log::LogFact::Decided { index: _, entry: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_log::LogFact::Compacted { index: _, entry_term: _, state: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_log::LogFact::Installed { index: _, entry_term: _, state: _, kept: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_log::LogFact::Reconfigured { from: _, .. });
}

fn members_424() {
    let _ = <splitbrain::spec::replicated_log::NodeSet>::NODES_MAX;
    let _ = <splitbrain::spec::replicated_log::NodeSet>::has;
    let _ = <splitbrain::spec::replicated_log::NodeSet>::with;
    let _ = <splitbrain::spec::replicated_log::NodeSet>::union;
    let _ = <splitbrain::spec::replicated_log::NodeSet>::without;
    let _ = <splitbrain::spec::replicated_log::NodeSet>::is_empty;
    let _ = <splitbrain::spec::replicated_log::NodeSet>::count;
    let _ = <splitbrain::spec::replicated_log::NodeSet>::nodes;
}

fn members_425(value: &splitbrain::spec::replicated_log::Term) {
    let _ = &value.0;
}

fn members_426() {
    let _ = <splitbrain::spec::replicated_log::Term>::next;
}

fn members_427(value: &splitbrain::spec::replicated_store::Partition) {
    let _ = &value.0;
}

fn members_428(value: &splitbrain::spec::replicated_store::Placement) {
    let _ = &value.owners;
    let _ = &value.next;
}

fn members_429() {
    let _ = <splitbrain::spec::replicated_store::Placement>::moves;
    let _ = <splitbrain::spec::replicated_store::Placement>::all;
    let _ = <splitbrain::spec::replicated_store::Placement>::has;
    let _ = <splitbrain::spec::replicated_store::Placement>::gains;
}

fn members_430(value: &splitbrain::spec::replicated_store::RingVersion) {
    let _ = &value.0;
}

fn members_431() {
    let _ = <splitbrain::spec::replicated_store::RingVersion>::FIRST;
    let _ = <splitbrain::spec::replicated_store::RingVersion>::next;
}

fn members_432(value: &splitbrain::spec::replicated_store::StoreFact) {
    let _ = matches!(value, splitbrain::spec::replicated_store::StoreFact::Configured { copies: _, reads: _, writes: _, master: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_store::StoreFact::Adopted { ring: _, table: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_store::StoreFact::Served { key: _, partition: _, ring: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_store::StoreFact::Stored { key: _, partition: _, writes: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_store::StoreFact::Transferred { ring: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_store::StoreFact::Dropped { key: _, partition: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_store::StoreFact::Suspected { node: _, dead: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_store::StoreFact::Acknowledged { request: _, key: _, .. });
}

fn members_433() {
    let _ = <splitbrain::spec::replicated_store::Table>::new;
    let _ = <splitbrain::spec::replicated_store::Table>::get;
    let _ = <splitbrain::spec::replicated_store::Table>::iter;
    let _ = <splitbrain::spec::replicated_store::Table>::moves;
}

fn members_434<T>(value: &splitbrain::spec::scoped::In<T>) {
    let _ = &value.scope;
    let _ = &value.inner;
}

fn members_435(value: &splitbrain::spec::store::Key) {
    let _ = &value.0;
}

fn members_436() {
    let _ = <splitbrain::spec::store::Model>::execute;
    let _ = <splitbrain::spec::store::Model>::value;
    let _ = <splitbrain::spec::store::Model>::step;
}

fn members_437(value: &splitbrain::spec::store::Op) {
    let _ = matches!(value, splitbrain::spec::store::Op::Get { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::store::Op::Put { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::spec::store::Op::Delete { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::store::Op::Append { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::spec::store::Op::Cas { 0: _, 1: _, 2: _, .. });
}

fn members_438() {
    let _ = <splitbrain::spec::store::Op>::key;
}

fn members_439(value: &splitbrain::spec::store::Reply) {
    let _ = matches!(value, splitbrain::spec::store::Reply::Value { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::store::Reply::Swapped { 0: _, .. });
}

/// Generic members and associated types. Rustdoc resolves these links without type arguments.
///
/// - [`splitbrain::consistency::linearizable::cell::Cell::new()`]
/// - [`splitbrain::consistency::linearizable::cell_values::Symbols::new()`]
/// - [`splitbrain::consistency::linearizable::part::Part::loosened()`]
/// - [`splitbrain::engine::fault::Fault::check()`]
/// - [`splitbrain::engine::record::Recording::add()`]
/// - [`splitbrain::node::Choices::scripted()`]
/// - [`splitbrain::node::Context::set_timer()`]
/// - [`splitbrain::node::Context::lend()`]
/// - [`splitbrain::node::Digest::fingerprint()`]
/// - [`splitbrain::node::Digest::of()`]
/// - [`splitbrain::node::Family::Op`]
/// - [`splitbrain::node::Family::Reply`]
/// - [`splitbrain::node::Family::Fact`]
/// - [`splitbrain::node::Hosts::Key`]
/// - [`splitbrain::node::Hosts::part_config()`]
/// - [`splitbrain::node::Hosts::part_stable()`]
/// - [`splitbrain::node::Hosts::message()`]
/// - [`splitbrain::node::Hosts::timer()`]
/// - [`splitbrain::node::Hosts::record()`]
/// - [`splitbrain::node::Hosts::fact()`]
/// - [`splitbrain::node::Node::Family`]
/// - [`splitbrain::node::Node::Config`]
/// - [`splitbrain::node::Node::Stable`]
/// - [`splitbrain::node::Node::Message`]
/// - [`splitbrain::node::Node::Timer`]
/// - [`splitbrain::node::Node::View`]
/// - [`splitbrain::node::Node::facts_of()`]
/// - [`splitbrain::node::Outcome::map()`]
/// - [`splitbrain::node::Presupposes::map()`]
/// - [`splitbrain::node::Stable::Record`]
/// - [`splitbrain::parts::placement::Placed::of()`]
/// - [`splitbrain::parts::placement::Ring::of()`]
/// - [`splitbrain::parts::placement::Ring::join_at()`]
/// - [`splitbrain::parts::placement::Zones::spread()`]
/// - [`splitbrain::parts::resource::ResourceChange::facts()`]
/// - [`splitbrain::registry::Entry::explorable()`]
/// - [`splitbrain::scenario::Expect::left_out()`]
/// - [`splitbrain::scenario::Problem::at()`]
/// - [`field@splitbrain::scenario::Run::verdict`]
/// - [`field@splitbrain::scenario::Run::summary`]
/// - [`field@splitbrain::scenario::Run::history`]
/// - [`field@splitbrain::scenario::Run::recording`]
/// - [`splitbrain::scenario::Simulation::from_file()`]
/// - [`splitbrain::scenario::Simulation::from_text()`]
/// - [`splitbrain::scenario::Simulation::of()`]
/// - [`splitbrain::scenario::Simulation::seed()`]
/// - [`splitbrain::scenario::Simulation::record()`]
/// - [`splitbrain::scenario::Simulation::config()`]
/// - [`splitbrain::scenario::Simulation::with_config()`]
/// - [`splitbrain::scenario::Simulation::scenario()`]
/// - [`splitbrain::scenario::Simulation::except()`]
/// - [`splitbrain::scenario::Simulation::run()`]
/// - [`splitbrain::scenario::Simulation::run_from()`]
/// - [`splitbrain::scenario::Strict::read()`]
/// - [`splitbrain::scenario::Strict::parse()`]
/// - [`splitbrain::scenario::Strict::error()`]
/// - [`splitbrain::spec::judged::Generator::new()`]
/// - [`splitbrain::spec::judged::Generator::draw()`]
/// - [`splitbrain::spec::judged::Generator::learn()`]
/// - [`splitbrain::spec::judged::Judged::Ledger`]
/// - [`splitbrain::spec::judged::Judged::Generator`]
/// - [`splitbrain::spec::judged::Ledger::new()`]
/// - [`splitbrain::spec::judged::Ledger::observe()`]
/// - [`splitbrain::spec::judged::Ledger::at_rest()`]
/// - [`splitbrain::spec::pattern::Pattern::check()`]
/// - [`splitbrain::spec::pattern::Pattern::kind()`]
/// - [`splitbrain::spec::pattern::Pattern::fields_match()`]
/// - [`splitbrain::spec::replicated_log::Configuration::is_quorum()`]
struct Links;
