//! The public paths of 1638fea that need no feature. Generated from rustdoc's JSON; do not edit.

use splitbrain::consistency as _;
use splitbrain::consistency::answers as _;
use splitbrain::consistency::answers::Answers as _;
use splitbrain::consistency::answers::answers as _;
use splitbrain::consistency::counts as _;
use splitbrain::consistency::counts::Counts as _;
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
use splitbrain::consistency::linearizable::cell::Action::Propose as _;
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
use splitbrain::consistency::linearizable::moments as _;
use splitbrain::consistency::linearizable::moments::Moment as _;
use splitbrain::consistency::linearizable::moments::moments as _;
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
use splitbrain::consistency::linearizable::search::Preference as _;
use splitbrain::consistency::linearizable::search::Preference::Called as _;
use splitbrain::consistency::linearizable::search::Preference::Ranked as _;
use splitbrain::consistency::linearizable::search::Preference::Returned as _;
use splitbrain::consistency::linearizable::search::Search as _;
use splitbrain::consistency::linearizable::search::idle as _;
use splitbrain::consistency::linearizable::sequences as _;
use splitbrain::consistency::linearizable::sequences::EMPTY as _;
use splitbrain::consistency::linearizable::sequences::Sequences as _;
use splitbrain::consistency::linearizable::smallest as _;
use splitbrain::consistency::linearizable::smallest::Conflicts as _;
use splitbrain::consistency::linearizable::smallest::illegal as _;
use splitbrain::consistency::linearizable::suppliers as _;
use splitbrain::consistency::linearizable::suppliers::Set as _;
use splitbrain::consistency::linearizable::suppliers::Suppliers as _;
use splitbrain::consistency::linearizable::translate as _;
use splitbrain::consistency::linearizable::translate::Model as _;
use splitbrain::consistency::linearizable::translate::Model::Consensus as _;
use splitbrain::consistency::linearizable::translate::Model::KeyValue as _;
use splitbrain::consistency::linearizable::translate::Model::Lock as _;
use splitbrain::consistency::linearizable::translate::Model::Mutex as _;
use splitbrain::consistency::linearizable::translate::Model::Queue as _;
use splitbrain::consistency::linearizable::translate::Model::Register as _;
use splitbrain::consistency::linearizable::translate::translate as _;
use splitbrain::consistency::linearizable::turns as _;
use splitbrain::consistency::linearizable::turns::CheckedHistory as _;
use splitbrain::consistency::linearizable::turns::Limits as _;
use splitbrain::consistency::linearizable::turns::Verdict as _;
use splitbrain::consistency::linearizable::turns::Verdict::Holds as _;
use splitbrain::consistency::linearizable::turns::Verdict::Undecided as _;
use splitbrain::consistency::linearizable::turns::Verdict::Violated as _;
use splitbrain::consistency::linearizable::turns::judge as _;
use splitbrain::consistency::linearizable::turns::judge_and as _;
use splitbrain::consistency::linearizable::windows as _;
use splitbrain::consistency::linearizable::windows::SIZE as _;
use splitbrain::consistency::linearizable::windows::violation as _;
use splitbrain::consistency::order as _;
use splitbrain::consistency::order::Before as _;
use splitbrain::consistency::order::Budget as _;
use splitbrain::consistency::order::Clause as _;
use splitbrain::consistency::order::Solver as _;
use splitbrain::consistency::order::Step as _;
use splitbrain::consistency::order::Stop as _;
use splitbrain::consistency::order::Stop::GaveUp as _;
use splitbrain::consistency::order::Stop::Impossible as _;
use splitbrain::consistency::pairing as _;
use splitbrain::consistency::pairing::Pairing as _;
use splitbrain::consistency::transactions as _;
use splitbrain::consistency::transactions::ALIASES as _;
use splitbrain::consistency::transactions::Anomaly as _;
use splitbrain::consistency::transactions::Assume as _;
use splitbrain::consistency::transactions::Builder as _;
use splitbrain::consistency::transactions::Edge as _;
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
use splitbrain::consistency::transactions::Kind::NoOrder as _;
use splitbrain::consistency::transactions::Kind::ScrambledAppends as _;
use splitbrain::consistency::transactions::Kind::ThinAirRead as _;
use splitbrain::consistency::transactions::MODELS as _;
use splitbrain::consistency::transactions::Model as _;
use splitbrain::consistency::transactions::Model::Causal as _;
use splitbrain::consistency::transactions::Model::CausalCerone as _;
use splitbrain::consistency::transactions::Model::CursorStability as _;
use splitbrain::consistency::transactions::Model::CutIsolation as _;
use splitbrain::consistency::transactions::Model::MonotonicAtomicView as _;
use splitbrain::consistency::transactions::Model::MonotonicSnapshotRead as _;
use splitbrain::consistency::transactions::Model::MonotonicView as _;
use splitbrain::consistency::transactions::Model::ParallelSnapshotIsolation as _;
use splitbrain::consistency::transactions::Model::Prefix as _;
use splitbrain::consistency::transactions::Model::ReadAtomic as _;
use splitbrain::consistency::transactions::Model::ReadCommitted as _;
use splitbrain::consistency::transactions::Model::ReadUncommitted as _;
use splitbrain::consistency::transactions::Model::RepeatableRead as _;
use splitbrain::consistency::transactions::Model::Serializable as _;
use splitbrain::consistency::transactions::Model::SnapshotIsolation as _;
use splitbrain::consistency::transactions::Model::StrictSerializable as _;
use splitbrain::consistency::transactions::Model::StrongReadCommitted as _;
use splitbrain::consistency::transactions::Model::StrongReadUncommitted as _;
use splitbrain::consistency::transactions::Model::StrongSessionPrefix as _;
use splitbrain::consistency::transactions::Model::StrongSessionReadAtomic as _;
use splitbrain::consistency::transactions::Model::StrongSessionReadCommitted as _;
use splitbrain::consistency::transactions::Model::StrongSessionReadUncommitted as _;
use splitbrain::consistency::transactions::Model::StrongSessionSerializable as _;
use splitbrain::consistency::transactions::Model::StrongSessionSnapshotIsolation as _;
use splitbrain::consistency::transactions::Model::StrongSnapshotIsolation as _;
use splitbrain::consistency::transactions::Model::UpdateAtomic as _;
use splitbrain::consistency::transactions::Model::UpdateSerializable as _;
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
use splitbrain::consistency::transactions::are_steps as _;
use splitbrain::consistency::transactions::is_transactional as _;
use splitbrain::consistency::transactions::judge as _;
use splitbrain::consistency::transactions::judge_models as _;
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
use splitbrain::consistency::workloads as _;
use splitbrain::consistency::workloads::FINAL_READ as _;
use splitbrain::consistency::workloads::Finding as _;
use splitbrain::consistency::workloads::Options as _;
use splitbrain::consistency::workloads::Report as _;
use splitbrain::consistency::workloads::Workload as _;
use splitbrain::consistency::workloads::Workload::Bank as _;
use splitbrain::consistency::workloads::Workload::Convergent as _;
use splitbrain::consistency::workloads::Workload::Counter as _;
use splitbrain::consistency::workloads::Workload::EventualCounter as _;
use splitbrain::consistency::workloads::Workload::Kafka as _;
use splitbrain::consistency::workloads::Workload::Monotonic as _;
use splitbrain::consistency::workloads::Workload::Set as _;
use splitbrain::consistency::workloads::Workload::SetFull as _;
use splitbrain::consistency::workloads::Workload::TotalQueue as _;
use splitbrain::consistency::workloads::Workload::UniqueIds as _;
use splitbrain::engine as _;
use splitbrain::engine::clients as _;
use splitbrain::engine::cluster as _;
use splitbrain::engine::cluster::disk as _;
use splitbrain::engine::cluster::disk::Loss as _;
use splitbrain::engine::cluster::panics as _;
use splitbrain::engine::cluster::panics::quiet_panics as _;
use splitbrain::engine::config as _;
use splitbrain::engine::config::Arrivals as _;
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
use splitbrain::engine::faults as _;
use splitbrain::engine::faults::crash_point as _;
use splitbrain::engine::faults::crash_point::CrashPoint as _;
use splitbrain::engine::faults::crash_point::CrashPoint::Effects as _;
use splitbrain::engine::faults::crash_point::CrashPoint::Sends as _;
use splitbrain::engine::faults::crash_point::CrashPoint::Writes as _;
use splitbrain::engine::faults::declared as _;
use splitbrain::engine::faults::declared::Clock as _;
use splitbrain::engine::faults::declared::ClockChange as _;
use splitbrain::engine::faults::declared::ClockChange::Drift as _;
use splitbrain::engine::faults::declared::ClockChange::Freeze as _;
use splitbrain::engine::faults::declared::ClockChange::Jump as _;
use splitbrain::engine::faults::declared::ClockChange::Offset as _;
use splitbrain::engine::faults::declared::ClockChange::Strobe as _;
use splitbrain::engine::faults::declared::Count as _;
use splitbrain::engine::faults::declared::Crash as _;
use splitbrain::engine::faults::declared::Degrade as _;
use splitbrain::engine::faults::declared::DiskCorrupt as _;
use splitbrain::engine::faults::declared::DiskFull as _;
use splitbrain::engine::faults::declared::DiskLie as _;
use splitbrain::engine::faults::declared::DiskSlow as _;
use splitbrain::engine::faults::declared::DiskStall as _;
use splitbrain::engine::faults::declared::Fault as _;
use splitbrain::engine::faults::declared::Fault::Clock as _;
use splitbrain::engine::faults::declared::Fault::Crash as _;
use splitbrain::engine::faults::declared::Fault::Degrade as _;
use splitbrain::engine::faults::declared::Fault::DiskCorrupt as _;
use splitbrain::engine::faults::declared::Fault::DiskFull as _;
use splitbrain::engine::faults::declared::Fault::DiskLie as _;
use splitbrain::engine::faults::declared::Fault::DiskSlow as _;
use splitbrain::engine::faults::declared::Fault::DiskStall as _;
use splitbrain::engine::faults::declared::Fault::Hold as _;
use splitbrain::engine::faults::declared::Fault::Partition as _;
use splitbrain::engine::faults::declared::Fault::Pause as _;
use splitbrain::engine::faults::declared::Fault::Slow as _;
use splitbrain::engine::faults::declared::Hold as _;
use splitbrain::engine::faults::declared::Inside as _;
use splitbrain::engine::faults::declared::Inside::AfterEffects as _;
use splitbrain::engine::faults::declared::Inside::AfterSends as _;
use splitbrain::engine::faults::declared::Inside::AfterWrites as _;
use splitbrain::engine::faults::declared::Length as _;
use splitbrain::engine::faults::declared::Length::For as _;
use splitbrain::engine::faults::declared::Length::Forever as _;
use splitbrain::engine::faults::declared::OneWay as _;
use splitbrain::engine::faults::declared::Partition as _;
use splitbrain::engine::faults::declared::Pause as _;
use splitbrain::engine::faults::declared::Ppm as _;
use splitbrain::engine::faults::declared::Shape as _;
use splitbrain::engine::faults::declared::Shape::Any as _;
use splitbrain::engine::faults::declared::Shape::Bridge as _;
use splitbrain::engine::faults::declared::Shape::Chained as _;
use splitbrain::engine::faults::declared::Shape::Groups as _;
use splitbrain::engine::faults::declared::Shape::Isolate as _;
use splitbrain::engine::faults::declared::Shape::Links as _;
use splitbrain::engine::faults::declared::Shape::MajoritiesRing as _;
use splitbrain::engine::faults::declared::Shape::MajorityMinority as _;
use splitbrain::engine::faults::declared::Shape::MinorityThird as _;
use splitbrain::engine::faults::declared::Shape::OneWayIn as _;
use splitbrain::engine::faults::declared::Shape::OneWayOut as _;
use splitbrain::engine::faults::declared::Shape::QuorumLoss as _;
use splitbrain::engine::faults::declared::Shape::Split as _;
use splitbrain::engine::faults::declared::Shape::Swizzle as _;
use splitbrain::engine::faults::declared::Shift as _;
use splitbrain::engine::faults::declared::Slow as _;
use splitbrain::engine::faults::declared::Strobe as _;
use splitbrain::engine::faults::declared::Target as _;
use splitbrain::engine::faults::declared::Target::All as _;
use splitbrain::engine::faults::declared::Target::Emitter as _;
use splitbrain::engine::faults::declared::Target::Follower as _;
use splitbrain::engine::faults::declared::Target::Leader as _;
use splitbrain::engine::faults::declared::Target::LeaderOf as _;
use splitbrain::engine::faults::declared::Target::Minority as _;
use splitbrain::engine::faults::declared::Target::Next as _;
use splitbrain::engine::faults::declared::Target::Node as _;
use splitbrain::engine::faults::declared::Target::Random as _;
use splitbrain::engine::faults::declared::Timing as _;
use splitbrain::engine::faults::declared::Unsynced as _;
use splitbrain::engine::faults::declared::Unsynced::Any as _;
use splitbrain::engine::faults::declared::Unsynced::Lost as _;
use splitbrain::engine::faults::declared::Unsynced::Partly as _;
use splitbrain::engine::faults::declared::Unsynced::Torn as _;
use splitbrain::engine::faults::plan as _;
use splitbrain::engine::faults::plan::Action as _;
use splitbrain::engine::faults::plan::Action::Corrupt as _;
use splitbrain::engine::faults::plan::Action::Crash as _;
use splitbrain::engine::faults::plan::Action::Cut as _;
use splitbrain::engine::faults::plan::Action::Degrade as _;
use splitbrain::engine::faults::plan::Action::Hold as _;
use splitbrain::engine::faults::plan::Action::Node as _;
use splitbrain::engine::faults::plan::Draws as _;
use splitbrain::engine::faults::plan::Links as _;
use splitbrain::engine::faults::plan::Links::Between as _;
use splitbrain::engine::faults::plan::Links::Of as _;
use splitbrain::engine::faults::plan::Links::OneWay as _;
use splitbrain::engine::faults::plan::Links::Swizzled as _;
use splitbrain::engine::faults::plan::NodeFault as _;
use splitbrain::engine::faults::plan::NodeFault::Drifts as _;
use splitbrain::engine::faults::plan::NodeFault::Frozen as _;
use splitbrain::engine::faults::plan::NodeFault::Full as _;
use splitbrain::engine::faults::plan::NodeFault::Jumped as _;
use splitbrain::engine::faults::plan::NodeFault::Lies as _;
use splitbrain::engine::faults::plan::NodeFault::Offset as _;
use splitbrain::engine::faults::plan::NodeFault::Paused as _;
use splitbrain::engine::faults::plan::NodeFault::Slow as _;
use splitbrain::engine::faults::plan::NodeFault::SlowSync as _;
use splitbrain::engine::faults::plan::NodeFault::Stalled as _;
use splitbrain::engine::faults::plan::NodeFault::Strobes as _;
use splitbrain::engine::faults::plan::Planned as _;
use splitbrain::engine::faults::plan::Remains as _;
use splitbrain::engine::faults::plan::Remains::Exactly as _;
use splitbrain::engine::faults::plan::Remains::First as _;
use splitbrain::engine::faults::plan::Remains::Nothing as _;
use splitbrain::engine::faults::plan::Remains::Torn as _;
use splitbrain::engine::faults::plan::Whom as _;
use splitbrain::engine::faults::plan::Whom::Emitter as _;
use splitbrain::engine::faults::plan::Whom::Follower as _;
use splitbrain::engine::faults::plan::Whom::Leader as _;
use splitbrain::engine::faults::plan::Whom::LeaderOf as _;
use splitbrain::engine::faults::plan::Whom::Nodes as _;
use splitbrain::engine::faults::plan::Window as _;
use splitbrain::engine::faults::plan::Window::For as _;
use splitbrain::engine::faults::plan::Window::Forever as _;
use splitbrain::engine::faults::plan::Window::UntilSettling as _;
use splitbrain::engine::faults::plan::links_around as _;
use splitbrain::engine::faults::survivors as _;
use splitbrain::engine::faults::survivors::Survivors as _;
use splitbrain::engine::faults::survivors::Survivors::All as _;
use splitbrain::engine::faults::survivors::Survivors::Drawn as _;
use splitbrain::engine::faults::survivors::Survivors::Nodes as _;
use splitbrain::engine::network as _;
use splitbrain::engine::network::latency as _;
use splitbrain::engine::network::latency::CELLS as _;
use splitbrain::engine::network::latency::Draw as _;
use splitbrain::engine::network::latency::Draw::Constant as _;
use splitbrain::engine::network::latency::Draw::Table as _;
use splitbrain::engine::network::latency::Draw::Uniform as _;
use splitbrain::engine::network::latency::Exponential as _;
use splitbrain::engine::network::latency::Latency as _;
use splitbrain::engine::network::latency::Latency::Constant as _;
use splitbrain::engine::network::latency::Latency::Exponential as _;
use splitbrain::engine::network::latency::Latency::LogNormal as _;
use splitbrain::engine::network::latency::Latency::Normal as _;
use splitbrain::engine::network::latency::Latency::Pareto as _;
use splitbrain::engine::network::latency::Latency::Uniform as _;
use splitbrain::engine::network::latency::LogNormal as _;
use splitbrain::engine::network::latency::Normal as _;
use splitbrain::engine::network::latency::Pareto as _;
use splitbrain::engine::network::latency::Quantiles as _;
use splitbrain::engine::network::model as _;
use splitbrain::engine::network::model::LinkModel as _;
use splitbrain::engine::network::model::ModelChange as _;
use splitbrain::engine::network::model::NetworkModel as _;
use splitbrain::engine::network::model::client_model as _;
use splitbrain::engine::network::state as _;
use splitbrain::engine::network::state::Traffic as _;
use splitbrain::engine::observe as _;
use splitbrain::engine::observe::checks as _;
use splitbrain::engine::observe::checks::GENERIC as _;
use splitbrain::engine::observe::checks::Violation as _;
use splitbrain::engine::observe::coverage as _;
use splitbrain::engine::observe::coverage::Coverage as _;
use splitbrain::engine::observe::coverage::SITUATIONS as _;
use splitbrain::engine::observe::liveness as _;
use splitbrain::engine::observe::liveness::LIVENESS as _;
use splitbrain::engine::observe::liveness::LivenessBounds as _;
use splitbrain::engine::observe::summary as _;
use splitbrain::engine::observe::summary::Blocked as _;
use splitbrain::engine::observe::summary::ClientCount as _;
use splitbrain::engine::observe::summary::DiskLoss as _;
use splitbrain::engine::observe::summary::DoubtTimes as _;
use splitbrain::engine::observe::summary::Ending as _;
use splitbrain::engine::observe::summary::Ending::Completed as _;
use splitbrain::engine::observe::summary::Ending::Stalled as _;
use splitbrain::engine::observe::summary::Ending::Undecided as _;
use splitbrain::engine::observe::summary::Ending::Unplayable as _;
use splitbrain::engine::observe::summary::Ending::Violated as _;
use splitbrain::engine::observe::summary::FaultCount as _;
use splitbrain::engine::observe::summary::RecordsLost as _;
use splitbrain::engine::observe::summary::Summary as _;
use splitbrain::engine::observe::summary::Unplayable as _;
use splitbrain::engine::observe::trace as _;
use splitbrain::engine::observe::trace::Line as _;
use splitbrain::engine::observe::trace::MessageName as _;
use splitbrain::engine::observe::trace::Recording as _;
use splitbrain::engine::observe::trace::Sent as _;
use splitbrain::engine::observe::trace::Sent::Again as _;
use splitbrain::engine::observe::trace::Sent::Corrupted as _;
use splitbrain::engine::observe::trace::Sent::Cut as _;
use splitbrain::engine::observe::trace::Sent::HeldBack as _;
use splitbrain::engine::observe::trace::Sent::Lost as _;
use splitbrain::engine::observe::trace::Sent::OnItsWay as _;
use splitbrain::engine::observe::trace::Sent::Overflowed as _;
use splitbrain::engine::observe::trace::Sent::Twice as _;
use splitbrain::engine::observe::trace::TraceEvent as _;
use splitbrain::engine::observe::trace::TraceEvent::Answered as _;
use splitbrain::engine::observe::trace::TraceEvent::Begun as _;
use splitbrain::engine::observe::trace::TraceEvent::Changed as _;
use splitbrain::engine::observe::trace::TraceEvent::Chose as _;
use splitbrain::engine::observe::trace::TraceEvent::Client as _;
use splitbrain::engine::observe::trace::TraceEvent::ClockPut as _;
use splitbrain::engine::observe::trace::TraceEvent::CorruptionFound as _;
use splitbrain::engine::observe::trace::TraceEvent::CrashArmed as _;
use splitbrain::engine::observe::trace::TraceEvent::CrashDisarmed as _;
use splitbrain::engine::observe::trace::TraceEvent::Crashed as _;
use splitbrain::engine::observe::trace::TraceEvent::Delivered as _;
use splitbrain::engine::observe::trace::TraceEvent::Fact as _;
use splitbrain::engine::observe::trace::TraceEvent::Fault as _;
use splitbrain::engine::observe::trace::TraceEvent::Fired as _;
use splitbrain::engine::observe::trace::TraceEvent::GaveUp as _;
use splitbrain::engine::observe::trace::TraceEvent::Links as _;
use splitbrain::engine::observe::trace::TraceEvent::Logged as _;
use splitbrain::engine::observe::trace::TraceEvent::RecordCorrupted as _;
use splitbrain::engine::observe::trace::TraceEvent::Refused as _;
use splitbrain::engine::observe::trace::TraceEvent::Replied as _;
use splitbrain::engine::observe::trace::TraceEvent::Requested as _;
use splitbrain::engine::observe::trace::TraceEvent::Sent as _;
use splitbrain::engine::observe::trace::TraceEvent::Started as _;
use splitbrain::engine::observe::trace::TraceEvent::Synced as _;
use splitbrain::engine::observe::trace::TraceEvent::Undelivered as _;
use splitbrain::engine::observe::trace::TraceEvent::Violated as _;
use splitbrain::engine::observe::trace::TraceEvent::Wrote as _;
use splitbrain::engine::observe::trace::Viewed as _;
use splitbrain::engine::observe::trace::kind_of as _;
use splitbrain::engine::observe::trace::kind_of_value as _;
use splitbrain::engine::overrides as _;
use splitbrain::engine::overrides::Draw as _;
use splitbrain::engine::overrides::Draw::Choice as _;
use splitbrain::engine::overrides::Draw::Message as _;
use splitbrain::engine::overrides::Draw::Operation as _;
use splitbrain::engine::overrides::Draw::Pause as _;
use splitbrain::engine::overrides::Draw::Sync as _;
use splitbrain::engine::overrides::Draw::Timer as _;
use splitbrain::engine::overrides::End as _;
use splitbrain::engine::overrides::End::Client as _;
use splitbrain::engine::overrides::End::Node as _;
use splitbrain::engine::overrides::NewFate as _;
use splitbrain::engine::overrides::NewFate::Arrives as _;
use splitbrain::engine::overrides::NewFate::Lost as _;
use splitbrain::engine::overrides::NewFate::Repeated as _;
use splitbrain::engine::overrides::Redraw as _;
use splitbrain::engine::run as _;
use splitbrain::engine::run::interrupt as _;
use splitbrain::engine::run::interrupt::REASON as _;
use splitbrain::engine::run::interrupt::flag as _;
use splitbrain::engine::run::interrupt::is_set as _;
use splitbrain::engine::run::interrupt::set as _;
use splitbrain::engine::run::schedule as _;
use splitbrain::engine::run::schedule::Line as _;
use splitbrain::engine::run::schedule::ScheduleStep as _;
use splitbrain::engine::run::schedule::ScheduleStep::Answer as _;
use splitbrain::engine::run::schedule::ScheduleStep::Begin as _;
use splitbrain::engine::run::schedule::ScheduleStep::Choose as _;
use splitbrain::engine::run::schedule::ScheduleStep::Clock as _;
use splitbrain::engine::run::schedule::ScheduleStep::Corrupt as _;
use splitbrain::engine::run::schedule::ScheduleStep::Crash as _;
use splitbrain::engine::run::schedule::ScheduleStep::CrashPoint as _;
use splitbrain::engine::run::schedule::ScheduleStep::Cut as _;
use splitbrain::engine::run::schedule::ScheduleStep::Deliver as _;
use splitbrain::engine::run::schedule::ScheduleStep::Drop as _;
use splitbrain::engine::run::schedule::ScheduleStep::Fail as _;
use splitbrain::engine::run::schedule::ScheduleStep::Fire as _;
use splitbrain::engine::run::schedule::ScheduleStep::GiveUp as _;
use splitbrain::engine::run::schedule::ScheduleStep::Heal as _;
use splitbrain::engine::run::schedule::ScheduleStep::Request as _;
use splitbrain::engine::run::schedule::ScheduleStep::Restart as _;
use splitbrain::engine::run::schedule::ScheduleStep::Spare as _;
use splitbrain::engine::run::schedule::ScheduleStep::Sync as _;
use splitbrain::engine::run::schedule::of_recording as _;
use splitbrain::engine::run::schedule::parse as _;
use splitbrain::engine::run::schedule::timer_name as _;
use splitbrain::engine::run::scripted as _;
use splitbrain::engine::run::scripted::Script as _;
use splitbrain::engine::run::scripted::play as _;
use splitbrain::engine::run::setup as _;
use splitbrain::engine::run::setup::Setup as _;
use splitbrain::engine::run::subset as _;
use splitbrain::engine::run::subset::Played as _;
use splitbrain::engine::run::subset::Steps as _;
use splitbrain::engine::run::timed as _;
use splitbrain::engine::run::timed::Outcome as _;
use splitbrain::engine::run::timed::run as _;
use splitbrain::engine::units as _;
use splitbrain::engine::units::Rate as _;
use splitbrain::engine::units::Size as _;
use splitbrain::experiment as _;
use splitbrain::experiment::Axis as _;
use splitbrain::experiment::Bound as _;
use splitbrain::experiment::ChartKind as _;
use splitbrain::experiment::ChartKind::Bars as _;
use splitbrain::experiment::ChartKind::Cumulative as _;
use splitbrain::experiment::ChartKind::Heat as _;
use splitbrain::experiment::ChartKind::Histogram as _;
use splitbrain::experiment::ChartKind::Line as _;
use splitbrain::experiment::ChartKind::Step as _;
use splitbrain::experiment::ChartKind::Timeline as _;
use splitbrain::experiment::ChartPoint as _;
use splitbrain::experiment::Checkpoint as _;
use splitbrain::experiment::Claim as _;
use splitbrain::experiment::Direction as _;
use splitbrain::experiment::Direction::Falls as _;
use splitbrain::experiment::Direction::Rises as _;
use splitbrain::experiment::Drawn as _;
use splitbrain::experiment::DrawnNodes as _;
use splitbrain::experiment::Estimate as _;
use splitbrain::experiment::Evidence as _;
use splitbrain::experiment::Evidence::Experiment as _;
use splitbrain::experiment::Evidence::Scenario as _;
use splitbrain::experiment::Expectation as _;
use splitbrain::experiment::Expectation::Agrees as _;
use splitbrain::experiment::Expectation::Exactly as _;
use splitbrain::experiment::Expectation::Falls as _;
use splitbrain::experiment::Expectation::Reference as _;
use splitbrain::experiment::Expectation::Refuted as _;
use splitbrain::experiment::Expectation::Rises as _;
use splitbrain::experiment::Expectation::Within as _;
use splitbrain::experiment::Experiment as _;
use splitbrain::experiment::ExperimentFile as _;
use splitbrain::experiment::Finding as _;
use splitbrain::experiment::Identity as _;
use splitbrain::experiment::Law as _;
use splitbrain::experiment::Law::AnyHead as _;
use splitbrain::experiment::Law::ClaimedCount as _;
use splitbrain::experiment::Law::ClaimedShare as _;
use splitbrain::experiment::Law::Cliff as _;
use splitbrain::experiment::Law::Constant as _;
use splitbrain::experiment::Law::EvenDeviation as _;
use splitbrain::experiment::Law::Formula as _;
use splitbrain::experiment::Law::MajorityUp as _;
use splitbrain::experiment::Law::Minority as _;
use splitbrain::experiment::Law::MissedByReads as _;
use splitbrain::experiment::Law::NewcomersShare as _;
use splitbrain::experiment::Law::OneHead as _;
use splitbrain::experiment::Law::Proportional as _;
use splitbrain::experiment::Law::Ramp as _;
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
use splitbrain::experiment::Metric::Counted as _;
use splitbrain::experiment::Metric::Facts as _;
use splitbrain::experiment::Metric::Flawless as _;
use splitbrain::experiment::Metric::InDoubt as _;
use splitbrain::experiment::Metric::Latency as _;
use splitbrain::experiment::Metric::LeaderChanges as _;
use splitbrain::experiment::Metric::Leaderless as _;
use splitbrain::experiment::Metric::MeanLatency as _;
use splitbrain::experiment::Metric::Messages as _;
use splitbrain::experiment::Metric::OfFamily as _;
use splitbrain::experiment::Metric::Recovery as _;
use splitbrain::experiment::Metric::TermBumps as _;
use splitbrain::experiment::Metric::Throughput as _;
use splitbrain::experiment::Metric::Tolerated as _;
use splitbrain::experiment::Metric::Unavailable as _;
use splitbrain::experiment::Metric::Violations as _;
use splitbrain::experiment::Metric::Windows as _;
use splitbrain::experiment::Multiple as _;
use splitbrain::experiment::Point as _;
use splitbrain::experiment::PointAt as _;
use splitbrain::experiment::Sample as _;
use splitbrain::experiment::Sample::Amount as _;
use splitbrain::experiment::Sample::Nothing as _;
use splitbrain::experiment::Sample::Outcome as _;
use splitbrain::experiment::Sample::Ratio as _;
use splitbrain::experiment::Sample::Share as _;
use splitbrain::experiment::Series as _;
use splitbrain::experiment::Statistic as _;
use splitbrain::experiment::Statistic::Mean as _;
use splitbrain::experiment::Statistic::Median as _;
use splitbrain::experiment::Truth as _;
use splitbrain::experiment::Truth::False as _;
use splitbrain::experiment::Truth::NotTestable as _;
use splitbrain::experiment::Truth::True as _;
use splitbrain::experiment::Truth::TrueOnlyIf as _;
use splitbrain::experiment::Unit as _;
use splitbrain::experiment::Unit::Number as _;
use splitbrain::experiment::Unit::Share as _;
use splitbrain::experiment::Unit::Time as _;
use splitbrain::experiment::Unmeasured as _;
use splitbrain::experiment::Unmeasured::Failed as _;
use splitbrain::experiment::Unmeasured::Interrupted as _;
use splitbrain::experiment::Unmeasured::Wrong as _;
use splitbrain::experiment::bounds as _;
use splitbrain::experiment::drawn as _;
use splitbrain::experiment::estimate as _;
use splitbrain::experiment::findings as _;
use splitbrain::experiment::judge as _;
use splitbrain::experiment::law_at as _;
use splitbrain::experiment::may_differ as _;
use splitbrain::experiment::measure as _;
use splitbrain::experiment::quantile as _;
use splitbrain::experiment::schema as _;
use splitbrain::experiment::timeline as _;
use splitbrain::node as _;
use splitbrain::node::Answers as _;
use splitbrain::node::BugCount as _;
use splitbrain::node::Bugs as _;
use splitbrain::node::Chance as _;
use splitbrain::node::Choices as _;
use splitbrain::node::Choices::Changed as _;
use splitbrain::node::Choices::Scripted as _;
use splitbrain::node::Choices::Seeded as _;
use splitbrain::node::ClientId as _;
use splitbrain::node::Context as _;
use splitbrain::node::Deadline as _;
use splitbrain::node::Delays as _;
use splitbrain::node::Digest as _;
use splitbrain::node::DurableShadow as _;
use splitbrain::node::Effect as _;
use splitbrain::node::Effect::CancelTimer as _;
use splitbrain::node::Effect::Chose as _;
use splitbrain::node::Effect::Fact as _;
use splitbrain::node::Effect::Log as _;
use splitbrain::node::Effect::Reply as _;
use splitbrain::node::Effect::Send as _;
use splitbrain::node::Effect::SetTimer as _;
use splitbrain::node::Effect::Write as _;
use splitbrain::node::Entry as _;
use splitbrain::node::Entry::Occupied as _;
use splitbrain::node::Entry::Vacant as _;
use splitbrain::node::Fact as _;
use splitbrain::node::Family as _;
use splitbrain::node::Feature as _;
use splitbrain::node::FinalReads as _;
use splitbrain::node::Foreign as _;
use splitbrain::node::Hosts as _;
use splitbrain::node::LONGEST as _;
use splitbrain::node::Nanos as _;
use splitbrain::node::Need as _;
use splitbrain::node::Node as _;
use splitbrain::node::NodeId as _;
use splitbrain::node::NodeRng as _;
use splitbrain::node::NotDurable as _;
use splitbrain::node::Op as _;
use splitbrain::node::Outcome as _;
use splitbrain::node::Outcome::Done as _;
use splitbrain::node::Outcome::Redirect as _;
use splitbrain::node::Outcome::Refused as _;
use splitbrain::node::Outcome::Unknown as _;
use splitbrain::node::PlantedBug as _;
use splitbrain::node::Protocol as _;
use splitbrain::node::Purpose as _;
use splitbrain::node::Purpose::Answer as _;
use splitbrain::node::Purpose::Choices as _;
use splitbrain::node::Purpose::Client as _;
use splitbrain::node::Purpose::Disk as _;
use splitbrain::node::Purpose::Fault as _;
use splitbrain::node::Purpose::Link as _;
use splitbrain::node::Purpose::Members as _;
use splitbrain::node::Purpose::Operation as _;
use splitbrain::node::Purpose::Pace as _;
use splitbrain::node::Purpose::Request as _;
use splitbrain::node::Purpose::Resample as _;
use splitbrain::node::Purpose::Survivors as _;
use splitbrain::node::Purpose::Swarm as _;
use splitbrain::node::Purpose::Timer as _;
use splitbrain::node::Record as _;
use splitbrain::node::Replayed as _;
use splitbrain::node::Reply as _;
use splitbrain::node::RequestId as _;
use splitbrain::node::Requires as _;
use splitbrain::node::Requires::FactOfAnyNode as _;
use splitbrain::node::Requires::FactOfSender as _;
use splitbrain::node::Requires::Nothing as _;
use splitbrain::node::Seen as _;
use splitbrain::node::SortedMap as _;
use splitbrain::node::SortedSet as _;
use splitbrain::node::Span as _;
use splitbrain::node::Stable as _;
use splitbrain::node::StateConstraint as _;
use splitbrain::node::StepEnv as _;
use splitbrain::node::Stream as _;
use splitbrain::node::Wrapped as _;
use splitbrain::node::below as _;
use splitbrain::node::exponential as _;
use splitbrain::node::mix as _;
use splitbrain::node::planted_bugs as _;
use splitbrain::node::schema_of as _;
use splitbrain::node::within as _;
use splitbrain::parts as _;
use splitbrain::parts::attempts as _;
use splitbrain::parts::attempts::Attempt as _;
use splitbrain::parts::attempts::Attempts as _;
use splitbrain::parts::connections as _;
use splitbrain::parts::connections::Connections as _;
use splitbrain::parts::connections::Event as _;
use splitbrain::parts::connections::Event::Lost as _;
use splitbrain::parts::connections::Event::Message as _;
use splitbrain::parts::connections::Event::Reconnected as _;
use splitbrain::parts::connections::Patience as _;
use splitbrain::parts::connections::Segment as _;
use splitbrain::parts::connections::Segment::Data as _;
use splitbrain::parts::connections::Segment::Received as _;
use splitbrain::parts::connections::Segment::Restarted as _;
use splitbrain::parts::connections::Stream as _;
use splitbrain::parts::critical_section as _;
use splitbrain::parts::critical_section::Change as _;
use splitbrain::parts::critical_section::Change::Life as _;
use splitbrain::parts::critical_section::Change::Lock as _;
use splitbrain::parts::critical_section::Change::Resource as _;
use splitbrain::parts::critical_section::Counter as _;
use splitbrain::parts::critical_section::Cx as _;
use splitbrain::parts::critical_section::Disk as _;
use splitbrain::parts::critical_section::Event as _;
use splitbrain::parts::critical_section::Event::Acquired as _;
use splitbrain::parts::critical_section::Event::Lost as _;
use splitbrain::parts::critical_section::Key as _;
use splitbrain::parts::critical_section::KeyBug as _;
use splitbrain::parts::critical_section::KeyBug::DeleteWithoutOwnerCheck as _;
use splitbrain::parts::critical_section::KeyBug::ExpirySetSeparately as _;
use splitbrain::parts::critical_section::KeyBug::FenceNotPersisted as _;
use splitbrain::parts::critical_section::KeyBug::GetThenDelete as _;
use splitbrain::parts::critical_section::KeyBug::SetWithoutNx as _;
use splitbrain::parts::critical_section::KeyChange as _;
use splitbrain::parts::critical_section::KeyChange::Copied as _;
use splitbrain::parts::critical_section::KeyChange::Deleted as _;
use splitbrain::parts::critical_section::KeyChange::Emptied as _;
use splitbrain::parts::critical_section::KeyChange::Expired as _;
use splitbrain::parts::critical_section::KeyChange::Expires as _;
use splitbrain::parts::critical_section::KeyChange::Promoted as _;
use splitbrain::parts::critical_section::KeyChange::Raised as _;
use splitbrain::parts::critical_section::KeyChange::Set as _;
use splitbrain::parts::critical_section::KeyServer as _;
use splitbrain::parts::critical_section::Keys as _;
use splitbrain::parts::critical_section::LockUser as _;
use splitbrain::parts::critical_section::Locking as _;
use splitbrain::parts::critical_section::Message as _;
use splitbrain::parts::critical_section::Message::Lock as _;
use splitbrain::parts::critical_section::Message::Resource as _;
use splitbrain::parts::critical_section::Resource as _;
use splitbrain::parts::critical_section::ResourceBug as _;
use splitbrain::parts::critical_section::ResourceBug::AnswersForgotten as _;
use splitbrain::parts::critical_section::ResourceBug::FenceForgotten as _;
use splitbrain::parts::critical_section::ResourceBug::FenceMustRise as _;
use splitbrain::parts::critical_section::ResourceChange as _;
use splitbrain::parts::critical_section::ResourceChange::Counted as _;
use splitbrain::parts::critical_section::ResourceChange::Entered as _;
use splitbrain::parts::critical_section::ResourceMessage as _;
use splitbrain::parts::critical_section::ResourceMessage::Counter as _;
use splitbrain::parts::critical_section::ResourceMessage::Enter as _;
use splitbrain::parts::critical_section::ResourceMessage::Outdated as _;
use splitbrain::parts::critical_section::ResourceMessage::Rejected as _;
use splitbrain::parts::critical_section::ResourceMessage::Write as _;
use splitbrain::parts::critical_section::ResourceMessage::Written as _;
use splitbrain::parts::critical_section::Role as _;
use splitbrain::parts::critical_section::Role::Clients as _;
use splitbrain::parts::critical_section::Role::Resource as _;
use splitbrain::parts::critical_section::Role::Server as _;
use splitbrain::parts::critical_section::Section as _;
use splitbrain::parts::critical_section::Server as _;
use splitbrain::parts::critical_section::Shared as _;
use splitbrain::parts::critical_section::Stage as _;
use splitbrain::parts::critical_section::Stage::Acquiring as _;
use splitbrain::parts::critical_section::Stage::Entering as _;
use splitbrain::parts::critical_section::Stage::Rejected as _;
use splitbrain::parts::critical_section::Stage::Working as _;
use splitbrain::parts::critical_section::Stage::Writing as _;
use splitbrain::parts::critical_section::Timer as _;
use splitbrain::parts::critical_section::Timer::Answer as _;
use splitbrain::parts::critical_section::Timer::Lock as _;
use splitbrain::parts::critical_section::Timer::Work as _;
use splitbrain::parts::critical_section::View as _;
use splitbrain::parts::critical_section::fact_of_key as _;
use splitbrain::parts::critical_section::unfenced as _;
use splitbrain::parts::dotted as _;
use splitbrain::parts::dotted::Dotted as _;
use splitbrain::parts::gossip as _;
use splitbrain::parts::gossip::Rounds as _;
use splitbrain::parts::leader_timeouts as _;
use splitbrain::parts::leader_timeouts::LeaderTimeouts as _;
use splitbrain::parts::locks as _;
use splitbrain::parts::locks::Asked as _;
use splitbrain::parts::locks::Asked::Dies as _;
use splitbrain::parts::locks::Asked::Granted as _;
use splitbrain::parts::locks::Asked::Waits as _;
use splitbrain::parts::locks::Locks as _;
use splitbrain::parts::log as _;
use splitbrain::parts::log::EntryLog as _;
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
use splitbrain::parts::membership::needed_voters as _;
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
use splitbrain::parts::reads::PendingReads as _;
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
use splitbrain::parts::settings as _;
use splitbrain::parts::settings::check_count as _;
use splitbrain::parts::settings::check_times as _;
use splitbrain::parts::snapshot as _;
use splitbrain::parts::snapshot::Snapshot as _;
use splitbrain::parts::sometimes as _;
use splitbrain::parts::sometimes::Sometimes as _;
use splitbrain::parts::status as _;
use splitbrain::parts::status::Status as _;
use splitbrain::parts::transaction_requests as _;
use splitbrain::parts::transaction_requests::TransactionRequests as _;
use splitbrain::parts::transaction_requests::gather as _;
use splitbrain::parts::transaction_requests::listed as _;
use splitbrain::parts::waiting as _;
use splitbrain::parts::waiting::Waiting as _;
use splitbrain::planted_bugs as _;
use splitbrain::prelude as _;
use splitbrain::prelude::BugCount as _;
use splitbrain::prelude::Bugs as _;
use splitbrain::prelude::Chance as _;
use splitbrain::prelude::ClientId as _;
use splitbrain::prelude::Context as _;
use splitbrain::prelude::Deadline as _;
use splitbrain::prelude::Delays as _;
use splitbrain::prelude::Fact as _;
use splitbrain::prelude::Family as _;
use splitbrain::prelude::Feature as _;
use splitbrain::prelude::Hosts as _;
use splitbrain::prelude::Nanos as _;
use splitbrain::prelude::Need as _;
use splitbrain::prelude::Node as _;
use splitbrain::prelude::NodeId as _;
use splitbrain::prelude::NotDurable as _;
use splitbrain::prelude::Op as _;
use splitbrain::prelude::Outcome as _;
use splitbrain::prelude::Outcome::Done as _;
use splitbrain::prelude::Outcome::Redirect as _;
use splitbrain::prelude::Outcome::Refused as _;
use splitbrain::prelude::Outcome::Unknown as _;
use splitbrain::prelude::PlantedBug as _;
use splitbrain::prelude::Protocol as _;
use splitbrain::prelude::Record as _;
use splitbrain::prelude::Reply as _;
use splitbrain::prelude::RequestId as _;
use splitbrain::prelude::Requires as _;
use splitbrain::prelude::Requires::FactOfAnyNode as _;
use splitbrain::prelude::Requires::FactOfSender as _;
use splitbrain::prelude::Requires::Nothing as _;
use splitbrain::prelude::Scenario as _;
use splitbrain::prelude::Simulation as _;
use splitbrain::prelude::SortedMap as _;
use splitbrain::prelude::SortedSet as _;
use splitbrain::prelude::Span as _;
use splitbrain::prelude::Stable as _;
use splitbrain::prelude::VerdictKind as _;
use splitbrain::prelude::VerdictKind::Nondeterministic as _;
use splitbrain::prelude::VerdictKind::Pass as _;
use splitbrain::prelude::VerdictKind::Stalled as _;
use splitbrain::prelude::VerdictKind::Undecided as _;
use splitbrain::prelude::VerdictKind::Unmet as _;
use splitbrain::prelude::VerdictKind::Unplayable as _;
use splitbrain::prelude::VerdictKind::Vacuous as _;
use splitbrain::prelude::VerdictKind::Violated as _;
use splitbrain::prelude::entry as _;
use splitbrain::prelude::explorable_entry as _;
use splitbrain::prelude::replayed_entry as _;
use splitbrain::prelude::schema_of as _;
use splitbrain::protocols as _;
use splitbrain::protocols::ap_store as _;
use splitbrain::protocols::ap_store::ApStore as _;
use splitbrain::protocols::ap_store::Bug as _;
use splitbrain::protocols::ap_store::Bug::LastArrivalWins as _;
use splitbrain::protocols::ap_store::Bug::SetsMergedByUnion as _;
use splitbrain::protocols::ap_store::Bug::TieKeepsOwnValue as _;
use splitbrain::protocols::ap_store::Config as _;
use splitbrain::protocols::chain_replication as _;
use splitbrain::protocols::chain_replication::Bug as _;
use splitbrain::protocols::chain_replication::Bug::AppendNotSynced as _;
use splitbrain::protocols::chain_replication::Bug::CommittedBeforeTail as _;
use splitbrain::protocols::chain_replication::Bug::LatestVersionIgnored as _;
use splitbrain::protocols::chain_replication::Bug::OldAnswerCounted as _;
use splitbrain::protocols::chain_replication::Bug::RestartKeepsView as _;
use splitbrain::protocols::chain_replication::Bug::TailAddedTooEarly as _;
use splitbrain::protocols::chain_replication::Chain as _;
use splitbrain::protocols::chain_replication::ChainReplication as _;
use splitbrain::protocols::chain_replication::Config as _;
use splitbrain::protocols::compare_and_swap_lock as _;
use splitbrain::protocols::compare_and_swap_lock::Bug as _;
use splitbrain::protocols::compare_and_swap_lock::Bug::ForeignLockReleased as _;
use splitbrain::protocols::compare_and_swap_lock::Bug::HeldLockTaken as _;
use splitbrain::protocols::compare_and_swap_lock::Bug::LeaseFromReply as _;
use splitbrain::protocols::compare_and_swap_lock::Bug::RenewalsIgnored as _;
use splitbrain::protocols::compare_and_swap_lock::Bug::VersionNotChecked as _;
use splitbrain::protocols::compare_and_swap_lock::CompareAndSwap as _;
use splitbrain::protocols::compare_and_swap_lock::CompareAndSwapLock as _;
use splitbrain::protocols::compare_and_swap_lock::Config as _;
use splitbrain::protocols::compare_and_swap_lock::Message as _;
use splitbrain::protocols::compare_and_swap_lock::Message::Log as _;
use splitbrain::protocols::compare_and_swap_lock::Message::Read as _;
use splitbrain::protocols::compare_and_swap_lock::Message::Register as _;
use splitbrain::protocols::compare_and_swap_lock::Message::Swap as _;
use splitbrain::protocols::compare_and_swap_lock::Register as _;
use splitbrain::protocols::compare_and_swap_lock::Registers as _;
use splitbrain::protocols::compare_and_swap_lock::Swap as _;
use splitbrain::protocols::compare_and_swap_lock::Timer as _;
use splitbrain::protocols::compare_and_swap_lock::Timer::Lease as _;
use splitbrain::protocols::compare_and_swap_lock::Timer::Outdated as _;
use splitbrain::protocols::compare_and_swap_lock::Timer::Raft as _;
use splitbrain::protocols::compare_and_swap_lock::Timer::Retry as _;
use splitbrain::protocols::cp_store as _;
use splitbrain::protocols::cp_store::Bug as _;
use splitbrain::protocols::cp_store::Bug::AnyReplicaReads as _;
use splitbrain::protocols::cp_store::Config as _;
use splitbrain::protocols::cp_store::CpStore as _;
use splitbrain::protocols::dynamo as _;
use splitbrain::protocols::dynamo::Bug as _;
use splitbrain::protocols::dynamo::Bug::ClockTruncated as _;
use splitbrain::protocols::dynamo::Bug::CounterNotDurable as _;
use splitbrain::protocols::dynamo::Bug::DeleteSkipsTree as _;
use splitbrain::protocols::dynamo::Bug::FirstAnswerReturned as _;
use splitbrain::protocols::dynamo::Bug::GraceIgnored as _;
use splitbrain::protocols::dynamo::Bug::HintDeletedOnSend as _;
use splitbrain::protocols::dynamo::Bug::HintsCountedAsStrict as _;
use splitbrain::protocols::dynamo::Bug::LatestSiblingWins as _;
use splitbrain::protocols::dynamo::Bug::QuorumsOnlyAddUp as _;
use splitbrain::protocols::dynamo::Bug::RepairGetsNewTimestamp as _;
use splitbrain::protocols::dynamo::Bug::RepairPicksOneSibling as _;
use splitbrain::protocols::dynamo::Bug::SerialReadProposesNothing as _;
use splitbrain::protocols::dynamo::Bug::SuspectsLeaveRing as _;
use splitbrain::protocols::dynamo::Config as _;
use splitbrain::protocols::dynamo::Dynamo as _;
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
use splitbrain::protocols::file_system as _;
use splitbrain::protocols::file_system::Bug as _;
use splitbrain::protocols::file_system::Bug::AppendReusesOffset as _;
use splitbrain::protocols::file_system::Bug::CacheNeverExpires as _;
use splitbrain::protocols::file_system::Bug::CloneNotVerified as _;
use splitbrain::protocols::file_system::Bug::LeaseBeforeLog as _;
use splitbrain::protocols::file_system::Bug::LeaseCountedFromArrival as _;
use splitbrain::protocols::file_system::Bug::LeaseNotAwaited as _;
use splitbrain::protocols::file_system::Bug::MajorityAcknowledges as _;
use splitbrain::protocols::file_system::Bug::ReplyBeforeLog as _;
use splitbrain::protocols::file_system::Bug::SnapshotKeepsLeases as _;
use splitbrain::protocols::file_system::Bug::VersionNotIncreased as _;
use splitbrain::protocols::file_system::Config as _;
use splitbrain::protocols::file_system::FileSystem as _;
use splitbrain::protocols::hash_ring as _;
use splitbrain::protocols::hash_ring::Beat as _;
use splitbrain::protocols::hash_ring::Bug as _;
use splitbrain::protocols::hash_ring::Bug::CollisionOverwrites as _;
use splitbrain::protocols::hash_ring::Bug::HashComparedWithItself as _;
use splitbrain::protocols::hash_ring::Bug::LabelWithoutSeparator as _;
use splitbrain::protocols::hash_ring::Bug::ModuloBehindRing as _;
use splitbrain::protocols::hash_ring::Bug::NoWraparound as _;
use splitbrain::protocols::hash_ring::Bug::PointsCounted as _;
use splitbrain::protocols::hash_ring::Bug::RemovalTakesSharedPoints as _;
use splitbrain::protocols::hash_ring::Bug::ToyLookup as _;
use splitbrain::protocols::hash_ring::Bug::WeightsIgnored as _;
use splitbrain::protocols::hash_ring::Bug::ZonesIgnored as _;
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
use splitbrain::protocols::hash_table::Bug::EarlierTransferCounted as _;
use splitbrain::protocols::hash_table::Bug::EvictedKeepsCopies as _;
use splitbrain::protocols::hash_table::Bug::FenceForgetsReaders as _;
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
use splitbrain::protocols::load_balancer as _;
use splitbrain::protocols::load_balancer::Bug as _;
use splitbrain::protocols::load_balancer::Bug::FilteredAfterPick as _;
use splitbrain::protocols::load_balancer::Bug::HeaviestAlwaysFirst as _;
use splitbrain::protocols::load_balancer::Bug::HedgesAreFree as _;
use splitbrain::protocols::load_balancer::Bug::ModuloBias as _;
use splitbrain::protocols::load_balancer::Bug::RecoveryForgetsWeight as _;
use splitbrain::protocols::load_balancer::Bug::SameBackendTwice as _;
use splitbrain::protocols::load_balancer::Bug::TiesGoToFirst as _;
use splitbrain::protocols::load_balancer::Bug::TimeoutKeepsCounter as _;
use splitbrain::protocols::load_balancer::Bug::UpdateResetsTurn as _;
use splitbrain::protocols::load_balancer::Bug::WeightsServedInBursts as _;
use splitbrain::protocols::load_balancer::Config as _;
use splitbrain::protocols::load_balancer::LoadBalancer as _;
use splitbrain::protocols::load_balancer::Service as _;
use splitbrain::protocols::load_balancer::Service::Bimodal as _;
use splitbrain::protocols::load_balancer::Service::Constant as _;
use splitbrain::protocols::load_balancer::Service::Exponential as _;
use splitbrain::protocols::lock_service as _;
use splitbrain::protocols::lock_service::Bug as _;
use splitbrain::protocols::lock_service::Bug::KeepAliveUnconfirmed as _;
use splitbrain::protocols::lock_service::Bug::LowestWatched as _;
use splitbrain::protocols::lock_service::Bug::NotListedAgain as _;
use splitbrain::protocols::lock_service::Bug::NumberReused as _;
use splitbrain::protocols::lock_service::Bug::NumbersComparedAsText as _;
use splitbrain::protocols::lock_service::Bug::OwnNodeExists as _;
use splitbrain::protocols::lock_service::Bug::PersistentNode as _;
use splitbrain::protocols::lock_service::Bug::RetriedCreateUnnamed as _;
use splitbrain::protocols::lock_service::Bug::SessionChangeIgnored as _;
use splitbrain::protocols::lock_service::Bug::SessionsNotExtended as _;
use splitbrain::protocols::lock_service::Command as _;
use splitbrain::protocols::lock_service::Command::Create as _;
use splitbrain::protocols::lock_service::Command::Delete as _;
use splitbrain::protocols::lock_service::Command::Expire as _;
use splitbrain::protocols::lock_service::Command::Free as _;
use splitbrain::protocols::lock_service::Command::Open as _;
use splitbrain::protocols::lock_service::Config as _;
use splitbrain::protocols::lock_service::LockService as _;
use splitbrain::protocols::lock_service::Message as _;
use splitbrain::protocols::lock_service::Message::Alive as _;
use splitbrain::protocols::lock_service::Message::Ask as _;
use splitbrain::protocols::lock_service::Message::Created as _;
use splitbrain::protocols::lock_service::Message::Deleted as _;
use splitbrain::protocols::lock_service::Message::Exists as _;
use splitbrain::protocols::lock_service::Message::Expired as _;
use splitbrain::protocols::lock_service::Message::Gone as _;
use splitbrain::protocols::lock_service::Message::KeepAlive as _;
use splitbrain::protocols::lock_service::Message::List as _;
use splitbrain::protocols::lock_service::Message::Log as _;
use splitbrain::protocols::lock_service::Message::Nodes as _;
use splitbrain::protocols::lock_service::Session as _;
use splitbrain::protocols::lock_service::Sessions as _;
use splitbrain::protocols::lock_service::Timer as _;
use splitbrain::protocols::lock_service::Timer::Delay as _;
use splitbrain::protocols::lock_service::Timer::Grace as _;
use splitbrain::protocols::lock_service::Timer::KeepAlive as _;
use splitbrain::protocols::lock_service::Timer::Lease as _;
use splitbrain::protocols::lock_service::Timer::Raft as _;
use splitbrain::protocols::lock_service::Timer::Retry as _;
use splitbrain::protocols::lock_service::Timer::Session as _;
use splitbrain::protocols::lock_service::Tree as _;
use splitbrain::protocols::map_reduce as _;
use splitbrain::protocols::map_reduce::Bug as _;
use splitbrain::protocols::map_reduce::Bug::BothAttemptsCommit as _;
use splitbrain::protocols::map_reduce::Bug::HashDiffersAfterRestart as _;
use splitbrain::protocols::map_reduce::Bug::LostMapsNotRepeated as _;
use splitbrain::protocols::map_reduce::Bug::OutputAppendedDirectly as _;
use splitbrain::protocols::map_reduce::Bug::PartitionKeptTwice as _;
use splitbrain::protocols::map_reduce::Bug::ReduceCountsValues as _;
use splitbrain::protocols::map_reduce::Bug::SlowWorkerNeverReturns as _;
use splitbrain::protocols::map_reduce::Bug::StaleReportCounted as _;
use splitbrain::protocols::map_reduce::Config as _;
use splitbrain::protocols::map_reduce::MapReduce as _;
use splitbrain::protocols::model_store as _;
use splitbrain::protocols::model_store::Bug as _;
use splitbrain::protocols::model_store::Bug::ClockNotIncremented as _;
use splitbrain::protocols::model_store::Bug::DependenciesIgnored as _;
use splitbrain::protocols::model_store::Bug::ReadNotWrittenBack as _;
use splitbrain::protocols::model_store::Bug::TestAndSetBuffered as _;
use splitbrain::protocols::model_store::Bug::TokenIgnored as _;
use splitbrain::protocols::model_store::Config as _;
use splitbrain::protocols::model_store::Guarantee as _;
use splitbrain::protocols::model_store::Guarantee::MonotonicReads as _;
use splitbrain::protocols::model_store::Guarantee::MonotonicWrites as _;
use splitbrain::protocols::model_store::Guarantee::ReadYourWrites as _;
use splitbrain::protocols::model_store::Guarantee::WritesFollowReads as _;
use splitbrain::protocols::model_store::Model as _;
use splitbrain::protocols::model_store::Model::Causal as _;
use splitbrain::protocols::model_store::Model::Eventual as _;
use splitbrain::protocols::model_store::Model::Linearizable as _;
use splitbrain::protocols::model_store::Model::LinearizableLog as _;
use splitbrain::protocols::model_store::Model::None as _;
use splitbrain::protocols::model_store::Model::Pram as _;
use splitbrain::protocols::model_store::Model::Sequential as _;
use splitbrain::protocols::model_store::Model::Session as _;
use splitbrain::protocols::model_store::Model::SharedMemory as _;
use splitbrain::protocols::model_store::Model::StoreBuffers as _;
use splitbrain::protocols::model_store::ModelStore as _;
use splitbrain::protocols::multi_paxos as _;
use splitbrain::protocols::multi_paxos::Bug as _;
use splitbrain::protocols::multi_paxos::Bug::ChangeAtOnce as _;
use splitbrain::protocols::multi_paxos::Bug::CompactedTakenForEmpty as _;
use splitbrain::protocols::multi_paxos::Bug::FirstReportTaken as _;
use splitbrain::protocols::multi_paxos::Bug::GapsSkipped as _;
use splitbrain::protocols::multi_paxos::Bug::LearntSlotOverwritten as _;
use splitbrain::protocols::multi_paxos::Bug::NewMembersNotAsked as _;
use splitbrain::protocols::multi_paxos::Bug::NothingProposedAgain as _;
use splitbrain::protocols::multi_paxos::Bug::PromisesUnderLease as _;
use splitbrain::protocols::multi_paxos::Bug::ReadsLocally as _;
use splitbrain::protocols::multi_paxos::Bug::RestartForgetsLease as _;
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
use splitbrain::protocols::paxos::Bug::BallotUsedAgain as _;
use splitbrain::protocols::paxos::Bug::BallotWithoutNode as _;
use splitbrain::protocols::paxos::Bug::BallotsMixed as _;
use splitbrain::protocols::paxos::Bug::LeaderDecidesAlone as _;
use splitbrain::protocols::paxos::Bug::LearnersVote as _;
use splitbrain::protocols::paxos::Bug::LowestVoteTaken as _;
use splitbrain::protocols::paxos::Bug::NoPreparePhase as _;
use splitbrain::protocols::paxos::Bug::OwnValueKept as _;
use splitbrain::protocols::paxos::Bug::PromiseIgnored as _;
use splitbrain::protocols::paxos::Bug::PromiseNotPersisted as _;
use splitbrain::protocols::paxos::Bug::PromisedBallotReported as _;
use splitbrain::protocols::paxos::Bug::QuorumRoundedDown as _;
use splitbrain::protocols::paxos::Bug::StalePromiseCounted as _;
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
use splitbrain::protocols::paxos::Message::Toss as _;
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
use splitbrain::protocols::primary_backup as _;
use splitbrain::protocols::primary_backup::Bug as _;
use splitbrain::protocols::primary_backup::Bug::AddedTooEarly as _;
use splitbrain::protocols::primary_backup::Bug::AnsweredTooEarly as _;
use splitbrain::protocols::primary_backup::Bug::AppendNotSynced as _;
use splitbrain::protocols::primary_backup::Bug::BackupDropped as _;
use splitbrain::protocols::primary_backup::Bug::OldCommitTrusted as _;
use splitbrain::protocols::primary_backup::Bug::OldTransferAccepted as _;
use splitbrain::protocols::primary_backup::Bug::OldViewAccepted as _;
use splitbrain::protocols::primary_backup::Bug::ReadsUnconfirmed as _;
use splitbrain::protocols::primary_backup::Bug::RestartKeepsView as _;
use splitbrain::protocols::primary_backup::Bug::SessionsNotTransferred as _;
use splitbrain::protocols::primary_backup::Bug::TermNotCompared as _;
use splitbrain::protocols::primary_backup::Bug::TruncatedToCommit as _;
use splitbrain::protocols::primary_backup::Bug::UncleanElection as _;
use splitbrain::protocols::primary_backup::Bug::ViewWithoutQuorum as _;
use splitbrain::protocols::primary_backup::Config as _;
use splitbrain::protocols::primary_backup::PrimaryBackup as _;
use splitbrain::protocols::primary_backup::PrimaryToBackups as _;
use splitbrain::protocols::primary_backup::Replication as _;
use splitbrain::protocols::primary_backup::Replication::Async as _;
use splitbrain::protocols::primary_backup::Replication::SemiSync as _;
use splitbrain::protocols::primary_backup::Replication::Sync as _;
use splitbrain::protocols::raft as _;
use splitbrain::protocols::raft::Bug as _;
use splitbrain::protocols::raft::Bug::AcknowledgesOwnLastIndex as _;
use splitbrain::protocols::raft::Bug::AnswersNeverCleared as _;
use splitbrain::protocols::raft::Bug::AppendNotSynced as _;
use splitbrain::protocols::raft::Bug::ChangeBeforeOwnCommit as _;
use splitbrain::protocols::raft::Bug::CommitPastNewEntries as _;
use splitbrain::protocols::raft::Bug::ConflictKeepsTheTail as _;
use splitbrain::protocols::raft::Bug::DirectSwitch as _;
use splitbrain::protocols::raft::Bug::EarlierRoundCounted as _;
use splitbrain::protocols::raft::Bug::EntriesWaitForHeartbeat as _;
use splitbrain::protocols::raft::Bug::FirstTermNotPersisted as _;
use splitbrain::protocols::raft::Bug::HalfIsAMajority as _;
use splitbrain::protocols::raft::Bug::HeartbeatResetsNoTimer as _;
use splitbrain::protocols::raft::Bug::IdenticalTimeouts as _;
use splitbrain::protocols::raft::Bug::JointElectionByNewMajority as _;
use splitbrain::protocols::raft::Bug::LazyAppendCounted as _;
use splitbrain::protocols::raft::Bug::LeadsOnAfterRestart as _;
use splitbrain::protocols::raft::Bug::LeaseIgnoresDrift as _;
use splitbrain::protocols::raft::Bug::LeaseKeptWhileHandingOver as _;
use splitbrain::protocols::raft::Bug::LowerTermAppendAccepted as _;
use splitbrain::protocols::raft::Bug::NewcomersNotAwaited as _;
use splitbrain::protocols::raft::Bug::NoCheckQuorum as _;
use splitbrain::protocols::raft::Bug::NoUpToDateCheck as _;
use splitbrain::protocols::raft::Bug::OldSnapshotAccepted as _;
use splitbrain::protocols::raft::Bug::OldTermCommittedByCounting as _;
use splitbrain::protocols::raft::Bug::PreVoteAnswerResetsTimer as _;
use splitbrain::protocols::raft::Bug::PreVoteIgnoresLeader as _;
use splitbrain::protocols::raft::Bug::PrevTermUnchecked as _;
use splitbrain::protocols::raft::Bug::ReadIndexBeforeOwnCommit as _;
use splitbrain::protocols::raft::Bug::ReadsLocally as _;
use splitbrain::protocols::raft::Bug::RemovedLeaderCountsItself as _;
use splitbrain::protocols::raft::Bug::RemovedLeaderStays as _;
use splitbrain::protocols::raft::Bug::RestartForgetsLeader as _;
use splitbrain::protocols::raft::Bug::SnapshotHoldsUncommittedMembers as _;
use splitbrain::protocols::raft::Bug::SnapshotOmitsSessions as _;
use splitbrain::protocols::raft::Bug::StaleVotesCounted as _;
use splitbrain::protocols::raft::Bug::SuffixDroppedOnStepDown as _;
use splitbrain::protocols::raft::Bug::SuffixKeptBehindSnapshot as _;
use splitbrain::protocols::raft::Bug::TimeoutNowRunsPreVote as _;
use splitbrain::protocols::raft::Bug::TimerResetOnDeniedVote as _;
use splitbrain::protocols::raft::Bug::TransferIgnored as _;
use splitbrain::protocols::raft::Bug::TransferNeverGivenUp as _;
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
use splitbrain::protocols::raft::Consensus as _;
use splitbrain::protocols::raft::Disk as _;
use splitbrain::protocols::raft::Extras as _;
use splitbrain::protocols::raft::HostsLog as _;
use splitbrain::protocols::raft::Log as _;
use splitbrain::protocols::raft::LogChange as _;
use splitbrain::protocols::raft::LogChange::Command as _;
use splitbrain::protocols::raft::LogChange::Entries as _;
use splitbrain::protocols::raft::LogChange::Prune as _;
use splitbrain::protocols::raft::LogMessage as _;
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
use splitbrain::protocols::raft::Next as _;
use splitbrain::protocols::raft::Next::Confirmed as _;
use splitbrain::protocols::raft::Next::Execute as _;
use splitbrain::protocols::raft::Progress as _;
use splitbrain::protocols::raft::Raft as _;
use splitbrain::protocols::raft::Reads as _;
use splitbrain::protocols::raft::Reads::Lease as _;
use splitbrain::protocols::raft::Reads::Log as _;
use splitbrain::protocols::raft::Reads::ReadIndex as _;
use splitbrain::protocols::raft::Replica as _;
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
use splitbrain::protocols::raft::check_hosted as _;
use splitbrain::protocols::raft::check_with_snapshots as _;
use splitbrain::protocols::raft::hosted_deadlines as _;
use splitbrain::protocols::redis_cache as _;
use splitbrain::protocols::redis_cache::Application as _;
use splitbrain::protocols::redis_cache::Bug as _;
use splitbrain::protocols::redis_cache::Bug::DivergedReplicaContinued as _;
use splitbrain::protocols::redis_cache::Bug::EmptyMasterReturns as _;
use splitbrain::protocols::redis_cache::Bug::FirstReplicaPromoted as _;
use splitbrain::protocols::redis_cache::Bug::LeaseIgnored as _;
use splitbrain::protocols::redis_cache::Bug::OffsetsComparedAlone as _;
use splitbrain::protocols::redis_cache::Bug::OldExpiryKept as _;
use splitbrain::protocols::redis_cache::Bug::OldMasterKept as _;
use splitbrain::protocols::redis_cache::Bug::ReplicaEvictsKeys as _;
use splitbrain::protocols::redis_cache::Bug::ReplicaExpiresKeys as _;
use splitbrain::protocols::redis_cache::Bug::SentIsConfirmed as _;
use splitbrain::protocols::redis_cache::Bug::VoteNotPersisted as _;
use splitbrain::protocols::redis_cache::Change as _;
use splitbrain::protocols::redis_cache::Change::Configured as _;
use splitbrain::protocols::redis_cache::Change::Copied as _;
use splitbrain::protocols::redis_cache::Change::Renamed as _;
use splitbrain::protocols::redis_cache::Change::Started as _;
use splitbrain::protocols::redis_cache::Change::Stored as _;
use splitbrain::protocols::redis_cache::Change::Voted as _;
use splitbrain::protocols::redis_cache::Change::Written as _;
use splitbrain::protocols::redis_cache::Config as _;
use splitbrain::protocols::redis_cache::Configuration as _;
use splitbrain::protocols::redis_cache::Data as _;
use splitbrain::protocols::redis_cache::Disk as _;
use splitbrain::protocols::redis_cache::Lease as _;
use splitbrain::protocols::redis_cache::Message as _;
use splitbrain::protocols::redis_cache::Message::Ack as _;
use splitbrain::protocols::redis_cache::Message::Continue as _;
use splitbrain::protocols::redis_cache::Message::Copy as _;
use splitbrain::protocols::redis_cache::Message::Down as _;
use splitbrain::protocols::redis_cache::Message::Fill as _;
use splitbrain::protocols::redis_cache::Message::FindMaster as _;
use splitbrain::protocols::redis_cache::Message::Found as _;
use splitbrain::protocols::redis_cache::Message::Invalidate as _;
use splitbrain::protocols::redis_cache::Message::Invalidated as _;
use splitbrain::protocols::redis_cache::Message::IsDown as _;
use splitbrain::protocols::redis_cache::Message::Known as _;
use splitbrain::protocols::redis_cache::Message::Load as _;
use splitbrain::protocols::redis_cache::Message::Loaded as _;
use splitbrain::protocols::redis_cache::Message::Lookup as _;
use splitbrain::protocols::redis_cache::Message::Missed as _;
use splitbrain::protocols::redis_cache::Message::Outdated as _;
use splitbrain::protocols::redis_cache::Message::Ping as _;
use splitbrain::protocols::redis_cache::Message::Pong as _;
use splitbrain::protocols::redis_cache::Message::Promote as _;
use splitbrain::protocols::redis_cache::Message::Psync as _;
use splitbrain::protocols::redis_cache::Message::RequestVote as _;
use splitbrain::protocols::redis_cache::Message::Store as _;
use splitbrain::protocols::redis_cache::Message::Stored as _;
use splitbrain::protocols::redis_cache::Message::Stream as _;
use splitbrain::protocols::redis_cache::Message::Vote as _;
use splitbrain::protocols::redis_cache::Persistence as _;
use splitbrain::protocols::redis_cache::Persistence::Always as _;
use splitbrain::protocols::redis_cache::Persistence::Lazy as _;
use splitbrain::protocols::redis_cache::Persistence::None as _;
use splitbrain::protocols::redis_cache::RedisCache as _;
use splitbrain::protocols::redis_cache::RedisCache::Application as _;
use splitbrain::protocols::redis_cache::RedisCache::Database as _;
use splitbrain::protocols::redis_cache::RedisCache::Sentinel as _;
use splitbrain::protocols::redis_cache::RedisCache::Server as _;
use splitbrain::protocols::redis_cache::Sentinel as _;
use splitbrain::protocols::redis_cache::Server as _;
use splitbrain::protocols::redis_cache::Timer as _;
use splitbrain::protocols::redis_cache::Timer::Election as _;
use splitbrain::protocols::redis_cache::Timer::Expiry as _;
use splitbrain::protocols::redis_cache::Timer::Lease as _;
use splitbrain::protocols::redis_cache::Timer::Retry as _;
use splitbrain::protocols::redis_cache::Timer::Tick as _;
use splitbrain::protocols::redis_cache::Timer::Wait as _;
use splitbrain::protocols::redis_cache::View as _;
use splitbrain::protocols::redis_lock as _;
use splitbrain::protocols::redis_lock::Bug as _;
use splitbrain::protocols::redis_lock::Bug::AnswersForgotten as _;
use splitbrain::protocols::redis_lock::Bug::DeleteWithoutOwnerCheck as _;
use splitbrain::protocols::redis_lock::Bug::ExpirySetSeparately as _;
use splitbrain::protocols::redis_lock::Bug::FenceForgotten as _;
use splitbrain::protocols::redis_lock::Bug::FenceMustRise as _;
use splitbrain::protocols::redis_lock::Bug::FenceNotPersisted as _;
use splitbrain::protocols::redis_lock::Bug::GetThenDelete as _;
use splitbrain::protocols::redis_lock::Bug::SetWithoutNx as _;
use splitbrain::protocols::redis_lock::Config as _;
use splitbrain::protocols::redis_lock::Message as _;
use splitbrain::protocols::redis_lock::Message::Copy as _;
use splitbrain::protocols::redis_lock::Message::Delete as _;
use splitbrain::protocols::redis_lock::Message::DeleteAny as _;
use splitbrain::protocols::redis_lock::Message::Extend as _;
use splitbrain::protocols::redis_lock::Message::ExtendReply as _;
use splitbrain::protocols::redis_lock::Message::Get as _;
use splitbrain::protocols::redis_lock::Message::GetReply as _;
use splitbrain::protocols::redis_lock::Message::Set as _;
use splitbrain::protocols::redis_lock::Message::SetReply as _;
use splitbrain::protocols::redis_lock::Redis as _;
use splitbrain::protocols::redis_lock::RedisLock as _;
use splitbrain::protocols::redis_lock::Timer as _;
use splitbrain::protocols::redis_lock::Timer::Copy as _;
use splitbrain::protocols::redis_lock::Timer::Expiry as _;
use splitbrain::protocols::redis_lock::Timer::Failover as _;
use splitbrain::protocols::redis_lock::Timer::Lease as _;
use splitbrain::protocols::redis_lock::Timer::Renewal as _;
use splitbrain::protocols::redis_lock::Timer::Retry as _;
use splitbrain::protocols::redlock as _;
use splitbrain::protocols::redlock::Bug as _;
use splitbrain::protocols::redlock::Bug::DeleteWithoutOwnerCheck as _;
use splitbrain::protocols::redlock::Bug::ElapsedTimeIgnored as _;
use splitbrain::protocols::redlock::Bug::HalfIsAMajority as _;
use splitbrain::protocols::redlock::Bug::KeptAfterFailure as _;
use splitbrain::protocols::redlock::Bug::RestartWithoutDelay as _;
use splitbrain::protocols::redlock::Config as _;
use splitbrain::protocols::redlock::Majority as _;
use splitbrain::protocols::redlock::Message as _;
use splitbrain::protocols::redlock::Message::Delete as _;
use splitbrain::protocols::redlock::Message::Raise as _;
use splitbrain::protocols::redlock::Message::Raised as _;
use splitbrain::protocols::redlock::Message::Set as _;
use splitbrain::protocols::redlock::Message::SetReply as _;
use splitbrain::protocols::redlock::Redlock as _;
use splitbrain::protocols::redlock::Timer as _;
use splitbrain::protocols::redlock::Timer::Expiry as _;
use splitbrain::protocols::redlock::Timer::Lease as _;
use splitbrain::protocols::redlock::Timer::Restart as _;
use splitbrain::protocols::redlock::Timer::Retry as _;
use splitbrain::protocols::replicated_commit as _;
use splitbrain::protocols::replicated_commit::Acceptance as _;
use splitbrain::protocols::replicated_commit::Bug as _;
use splitbrain::protocols::replicated_commit::Bug::AbortedNeverCleared as _;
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
use splitbrain::protocols::replicated_commit::Command::RestoreDecisions as _;
use splitbrain::protocols::replicated_commit::Command::RestoreSite as _;
use splitbrain::protocols::replicated_commit::Config as _;
use splitbrain::protocols::replicated_commit::Disk as _;
use splitbrain::protocols::replicated_commit::GroupChange as _;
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
use splitbrain::protocols::sharded_log as _;
use splitbrain::protocols::sharded_log::Bug as _;
use splitbrain::protocols::sharded_log::Bug::BalanceStartsAfresh as _;
use splitbrain::protocols::sharded_log::Bug::BalanceUsesHashOrder as _;
use splitbrain::protocols::sharded_log::Bug::ConfigurationsSkipped as _;
use splitbrain::protocols::sharded_log::Bug::CopiedBeforeFreeze as _;
use splitbrain::protocols::sharded_log::Bug::DeletedWhenSent as _;
use splitbrain::protocols::sharded_log::Bug::NewLeaderReclaims as _;
use splitbrain::protocols::sharded_log::Bug::OldInstallAccepted as _;
use splitbrain::protocols::sharded_log::Bug::OwnerCheckedAtProposal as _;
use splitbrain::protocols::sharded_log::Bug::RestartForgetsMove as _;
use splitbrain::protocols::sharded_log::Bug::SessionsStayBehind as _;
use splitbrain::protocols::sharded_log::Bug::TransactionSpansMove as _;
use splitbrain::protocols::sharded_log::Config as _;
use splitbrain::protocols::sharded_log::Edit as _;
use splitbrain::protocols::sharded_log::Edit::Balance as _;
use splitbrain::protocols::sharded_log::Edit::Join as _;
use splitbrain::protocols::sharded_log::Edit::Leave as _;
use splitbrain::protocols::sharded_log::Edit::Move as _;
use splitbrain::protocols::sharded_log::Edit::Split as _;
use splitbrain::protocols::sharded_log::ShardedLog as _;
use splitbrain::protocols::sharded_log::Via as _;
use splitbrain::protocols::sharded_log::Via::MultiPaxos as _;
use splitbrain::protocols::sharded_log::Via::Raft as _;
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
use splitbrain::protocols::two_phase_commit::Bug::LatePrepareRevives as _;
use splitbrain::protocols::two_phase_commit::Bug::LocksNotRestored as _;
use splitbrain::protocols::two_phase_commit::Bug::MajorityCommits as _;
use splitbrain::protocols::two_phase_commit::Bug::NeverForgets as _;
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
use splitbrain::protocols::views as _;
use splitbrain::protocols::views::Answers as _;
use splitbrain::protocols::views::Answers::Appended as _;
use splitbrain::protocols::views::Answers::Committed as _;
use splitbrain::protocols::views::Answers::Copied as _;
use splitbrain::protocols::views::Change as _;
use splitbrain::protocols::views::Change::Append as _;
use splitbrain::protocols::views::Change::Compact as _;
use splitbrain::protocols::views::Change::Enter as _;
use splitbrain::protocols::views::Change::Install as _;
use splitbrain::protocols::views::Change::Life as _;
use splitbrain::protocols::views::Change::Truncate as _;
use splitbrain::protocols::views::Change::Views as _;
use splitbrain::protocols::views::Copies as _;
use splitbrain::protocols::views::Cx as _;
use splitbrain::protocols::views::Disk as _;
use splitbrain::protocols::views::End as _;
use splitbrain::protocols::views::Layout as _;
use splitbrain::protocols::views::Message as _;
use splitbrain::protocols::views::Message::Agreement as _;
use splitbrain::protocols::views::Message::Append as _;
use splitbrain::protocols::views::Message::Appended as _;
use splitbrain::protocols::views::Message::Confirm as _;
use splitbrain::protocols::views::Message::Confirmed as _;
use splitbrain::protocols::views::Message::Follow as _;
use splitbrain::protocols::views::Message::Log as _;
use splitbrain::protocols::views::Message::NewView as _;
use splitbrain::protocols::views::Message::Ping as _;
use splitbrain::protocols::views::Message::Propose as _;
use splitbrain::protocols::views::Message::Request as _;
use splitbrain::protocols::views::Message::Transfer as _;
use splitbrain::protocols::views::Mistake as _;
use splitbrain::protocols::views::Mistake::AddedTooEarly as _;
use splitbrain::protocols::views::Mistake::AnsweredTooEarly as _;
use splitbrain::protocols::views::Mistake::AppendNotSynced as _;
use splitbrain::protocols::views::Mistake::BackupDropped as _;
use splitbrain::protocols::views::Mistake::CommitNotAsked as _;
use splitbrain::protocols::views::Mistake::CommittedByAnyone as _;
use splitbrain::protocols::views::Mistake::OldAnswerCounted as _;
use splitbrain::protocols::views::Mistake::OldCommitTrusted as _;
use splitbrain::protocols::views::Mistake::OldTransferAccepted as _;
use splitbrain::protocols::views::Mistake::OldViewAccepted as _;
use splitbrain::protocols::views::Mistake::ReadsUnconfirmed as _;
use splitbrain::protocols::views::Mistake::RestartKeepsView as _;
use splitbrain::protocols::views::Mistake::SessionsNotTransferred as _;
use splitbrain::protocols::views::Mistake::TermNotCompared as _;
use splitbrain::protocols::views::Mistake::TruncatedToCommit as _;
use splitbrain::protocols::views::Mistake::UncleanElection as _;
use splitbrain::protocols::views::Mistake::ViewWithoutQuorum as _;
use splitbrain::protocols::views::Progress as _;
use splitbrain::protocols::views::Reads as _;
use splitbrain::protocols::views::Reads::Anyone as _;
use splitbrain::protocols::views::Reads::Committer as _;
use splitbrain::protocols::views::Reads::Log as _;
use splitbrain::protocols::views::Role as _;
use splitbrain::protocols::views::Role::Backup as _;
use splitbrain::protocols::views::Role::Primary as _;
use splitbrain::protocols::views::Role::Restarted as _;
use splitbrain::protocols::views::Server as _;
use splitbrain::protocols::views::Shared as _;
use splitbrain::protocols::views::Shown as _;
use splitbrain::protocols::views::Successor as _;
use splitbrain::protocols::views::Successor::FirstInLine as _;
use splitbrain::protocols::views::Successor::MostRecent as _;
use splitbrain::protocols::views::Timer as _;
use splitbrain::protocols::views::Timer::Ping as _;
use splitbrain::protocols::views::Timer::Views as _;
use splitbrain::protocols::views::View as _;
use splitbrain::protocols::views::ViewNode as _;
use splitbrain::protocols::views::ViewNode::Server as _;
use splitbrain::protocols::views::ViewNode::ViewServer as _;
use splitbrain::protocols::views::ViewServer as _;
use splitbrain::registry as _;
use splitbrain::registry::Entry as _;
use splitbrain::registry::FamilyInfo as _;
use splitbrain::registry::built_in as _;
use splitbrain::registry::entry as _;
use splitbrain::registry::explorable_entry as _;
use splitbrain::registry::find as _;
use splitbrain::registry::replayed_entry as _;
use splitbrain::registry::scenario_schema as _;
use splitbrain::scenario as _;
use splitbrain::scenario::Blocks as _;
use splitbrain::scenario::Difference as _;
use splitbrain::scenario::Expect as _;
use splitbrain::scenario::Finished as _;
use splitbrain::scenario::Parting as _;
use splitbrain::scenario::Plan as _;
use splitbrain::scenario::Problem as _;
use splitbrain::scenario::ProblemKind as _;
use splitbrain::scenario::ProblemKind::MissingKey as _;
use splitbrain::scenario::ProblemKind::MissingValue as _;
use splitbrain::scenario::ProblemKind::Other as _;
use splitbrain::scenario::ProblemKind::TooDeep as _;
use splitbrain::scenario::ProblemKind::UnknownKey as _;
use splitbrain::scenario::ProblemKind::UnknownName as _;
use splitbrain::scenario::Replay as _;
use splitbrain::scenario::Replayed as _;
use splitbrain::scenario::Run as _;
use splitbrain::scenario::RunConfig as _;
use splitbrain::scenario::Runnable as _;
use splitbrain::scenario::Scenario as _;
use splitbrain::scenario::ScenarioBuilder as _;
use splitbrain::scenario::ScenarioError as _;
use splitbrain::scenario::ScenarioFile as _;
use splitbrain::scenario::Seed as _;
use splitbrain::scenario::SeedRange as _;
use splitbrain::scenario::Seeded as _;
use splitbrain::scenario::Simulation as _;
use splitbrain::scenario::Strict as _;
use splitbrain::scenario::Twice as _;
use splitbrain::scenario::Twice::Differs as _;
use splitbrain::scenario::Twice::Interrupted as _;
use splitbrain::scenario::Twice::Same as _;
use splitbrain::scenario::Verdict as _;
use splitbrain::scenario::VerdictKind as _;
use splitbrain::scenario::VerdictKind::Nondeterministic as _;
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
use splitbrain::scenario::schema::ProtocolWords as _;
use splitbrain::scenario::schema::of_scenarios as _;
use splitbrain::search as _;
use splitbrain::search::cause as _;
use splitbrain::search::cause::Branching as _;
use splitbrain::search::cause::branch as _;
use splitbrain::search::crash_points as _;
use splitbrain::search::crash_points::CrashPoint as _;
use splitbrain::search::crash_points::Crashed as _;
use splitbrain::search::crash_points::StepKind as _;
use splitbrain::search::crash_points::crash_at_each as _;
use splitbrain::search::crash_points::crash_points as _;
use splitbrain::search::explore as _;
use splitbrain::search::explore::Ended as _;
use splitbrain::search::explore::Ended::Choices as _;
use splitbrain::search::explore::Ended::Depth as _;
use splitbrain::search::explore::Ended::Exhausted as _;
use splitbrain::search::explore::Ended::Interrupted as _;
use splitbrain::search::explore::Ended::Memory as _;
use splitbrain::search::explore::Ended::States as _;
use splitbrain::search::explore::Ended::Violation as _;
use splitbrain::search::explore::Explorable as _;
use splitbrain::search::explore::Exploration as _;
use splitbrain::search::explore::Limits as _;
use splitbrain::search::explore::Messages as _;
use splitbrain::search::explore::Messages::Bag as _;
use splitbrain::search::explore::Messages::Set as _;
use splitbrain::search::explore::Report as _;
use splitbrain::search::explore::Search as _;
use splitbrain::search::explore::Violation as _;
use splitbrain::search::explore::explore as _;
use splitbrain::search::explore::explore_scenario as _;
use splitbrain::search::first as _;
use splitbrain::search::first::first as _;
use splitbrain::search::hunt as _;
use splitbrain::search::hunt::Candidate as _;
use splitbrain::search::hunt::Found as _;
use splitbrain::search::hunt::Hunt as _;
use splitbrain::search::hunt::Method as _;
use splitbrain::search::hunt::Tally as _;
use splitbrain::search::hunt::hunt as _;
use splitbrain::search::measured as _;
use splitbrain::search::measured::Measured as _;
use splitbrain::search::outcomes as _;
use splitbrain::search::outcomes::Outcome as _;
use splitbrain::search::outcomes::Shown as _;
use splitbrain::search::outcomes::Shown::AsExpected as _;
use splitbrain::search::outcomes::Shown::Nothing as _;
use splitbrain::search::outcomes::Shown::Otherwise as _;
use splitbrain::search::outcomes::Shown::Stalled as _;
use splitbrain::search::outcomes::Shown::Undecided as _;
use splitbrain::search::outcomes::Shown::Vacuous as _;
use splitbrain::search::shrink as _;
use splitbrain::search::shrink::Failure as _;
use splitbrain::search::shrink::Load as _;
use splitbrain::search::shrink::Part as _;
use splitbrain::search::shrink::Reason as _;
use splitbrain::search::shrink::Remaining as _;
use splitbrain::search::shrink::alternatives as _;
use splitbrain::search::shrink::first_failure as _;
use splitbrain::search::shrink::freeze_faults as _;
use splitbrain::search::shrink::parts as _;
use splitbrain::search::shrink::shrink_settings as _;
use splitbrain::search::shrink::shrink_steps as _;
use splitbrain::search::swarm as _;
use splitbrain::search::swarm::Choices as _;
use splitbrain::search::swarm::Prepare as _;
use splitbrain::search::swarm::Swarm as _;
use splitbrain::search::swarm::merge as _;
use splitbrain::search::sweep as _;
use splitbrain::search::sweep::BugTotal as _;
use splitbrain::search::sweep::Group as _;
use splitbrain::search::sweep::Operations as _;
use splitbrain::search::sweep::Progress as _;
use splitbrain::search::sweep::REPEAT_EVERY as _;
use splitbrain::search::sweep::Repeat as _;
use splitbrain::search::sweep::Repeat::All as _;
use splitbrain::search::sweep::Repeat::Some as _;
use splitbrain::search::sweep::Repeated as _;
use splitbrain::search::sweep::SweepReport as _;
use splitbrain::search::sweep::sweep as _;
use splitbrain::spec as _;
use splitbrain::spec::asynchronous_replication as _;
use splitbrain::spec::asynchronous_replication::AsynchronousReplication as _;
use splitbrain::spec::asynchronous_replication::Epoch as _;
use splitbrain::spec::asynchronous_replication::Position as _;
use splitbrain::spec::asynchronous_replication::ReplicationFact as _;
use splitbrain::spec::asynchronous_replication::ReplicationFact::Began as _;
use splitbrain::spec::asynchronous_replication::ReplicationFact::Changed as _;
use splitbrain::spec::asynchronous_replication::ReplicationFact::Chosen as _;
use splitbrain::spec::asynchronous_replication::ReplicationFact::Copied as _;
use splitbrain::spec::asynchronous_replication::ReplicationFact::Demoted as _;
use splitbrain::spec::asynchronous_replication::ReplicationFact::Loaded as _;
use splitbrain::spec::asynchronous_replication::ReplicationFact::Replicated as _;
use splitbrain::spec::asynchronous_replication::ReplicationFact::Restored as _;
use splitbrain::spec::asynchronous_replication::ReplicationFact::Stored as _;
use splitbrain::spec::asynchronous_replication::ReplicationFact::Suspected as _;
use splitbrain::spec::asynchronous_replication::ReplicationFact::Voted as _;
use splitbrain::spec::asynchronous_replication::ReplicationId as _;
use splitbrain::spec::asynchronous_replication::ReplicationOracle as _;
use splitbrain::spec::asynchronous_replication::Write as _;
use splitbrain::spec::asynchronous_replication::Write::Evict as _;
use splitbrain::spec::asynchronous_replication::Write::Execute as _;
use splitbrain::spec::asynchronous_replication::Write::Expire as _;
use splitbrain::spec::asynchronous_replication::Write::Fill as _;
use splitbrain::spec::asynchronous_replication::Write::Invalidate as _;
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
use splitbrain::spec::atomic_commit::CommitOracle as _;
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
use splitbrain::spec::atomic_commit::recorded as _;
use splitbrain::spec::atomic_commit::recorded::RecordedTransactions as _;
use splitbrain::spec::atomic_commit::strict_serializable as _;
use splitbrain::spec::atomic_commit::strict_serializable::OfTransactions as _;
use splitbrain::spec::atomic_commit::strict_serializable::strict_serializable as _;
use splitbrain::spec::batch_jobs as _;
use splitbrain::spec::batch_jobs::BatchJobs as _;
use splitbrain::spec::batch_jobs::JobFact as _;
use splitbrain::spec::batch_jobs::JobFact::Began as _;
use splitbrain::spec::batch_jobs::JobFact::Committed as _;
use splitbrain::spec::batch_jobs::JobFact::Completed as _;
use splitbrain::spec::batch_jobs::JobFact::Finished as _;
use splitbrain::spec::batch_jobs::JobFact::Reopened as _;
use splitbrain::spec::batch_jobs::JobFact::Skipped as _;
use splitbrain::spec::batch_jobs::JobFact::Started as _;
use splitbrain::spec::batch_jobs::JobFact::Stopped as _;
use splitbrain::spec::batch_jobs::Output as _;
use splitbrain::spec::batch_jobs::Program as _;
use splitbrain::spec::batch_jobs::Program::InvertedIndex as _;
use splitbrain::spec::batch_jobs::Program::Join as _;
use splitbrain::spec::batch_jobs::Program::Sort as _;
use splitbrain::spec::batch_jobs::Program::WordCount as _;
use splitbrain::spec::batch_jobs::Task as _;
use splitbrain::spec::batch_jobs::Task::Load as _;
use splitbrain::spec::batch_jobs::Task::Map as _;
use splitbrain::spec::batch_jobs::Task::Reduce as _;
use splitbrain::spec::batch_jobs::input_line as _;
use splitbrain::spec::chunked_files as _;
use splitbrain::spec::chunked_files::Block as _;
use splitbrain::spec::chunked_files::Chunk as _;
use splitbrain::spec::chunked_files::ChunkedFiles as _;
use splitbrain::spec::chunked_files::Extent as _;
use splitbrain::spec::chunked_files::FileFact as _;
use splitbrain::spec::chunked_files::FileFact::Allocated as _;
use splitbrain::spec::chunked_files::FileFact::CacheUsed as _;
use splitbrain::spec::chunked_files::FileFact::Cloned as _;
use splitbrain::spec::chunked_files::FileFact::Dropped as _;
use splitbrain::spec::chunked_files::FileFact::Executed as _;
use splitbrain::spec::chunked_files::FileFact::Granted as _;
use splitbrain::spec::chunked_files::FileFact::Located as _;
use splitbrain::spec::chunked_files::FileFact::Ordered as _;
use splitbrain::spec::chunked_files::FileFact::Reclaimed as _;
use splitbrain::spec::chunked_files::FileFact::Released as _;
use splitbrain::spec::chunked_files::FileFact::Stored as _;
use splitbrain::spec::chunked_files::FileFact::TookOver as _;
use splitbrain::spec::chunked_files::FileFact::Versioned as _;
use splitbrain::spec::chunked_files::Op as _;
use splitbrain::spec::chunked_files::Op::Append as _;
use splitbrain::spec::chunked_files::Op::Create as _;
use splitbrain::spec::chunked_files::Op::Delete as _;
use splitbrain::spec::chunked_files::Op::Read as _;
use splitbrain::spec::chunked_files::Op::Rename as _;
use splitbrain::spec::chunked_files::Op::Snapshot as _;
use splitbrain::spec::chunked_files::Op::Write as _;
use splitbrain::spec::chunked_files::Path as _;
use splitbrain::spec::chunked_files::Reply as _;
use splitbrain::spec::chunked_files::Reply::Data as _;
use splitbrain::spec::chunked_files::Reply::Done as _;
use splitbrain::spec::chunked_files::Reply::Exists as _;
use splitbrain::spec::chunked_files::Reply::NotFound as _;
use splitbrain::spec::chunked_files::Reply::Written as _;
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
use splitbrain::spec::consensus::ConsensusOracle as _;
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
use splitbrain::spec::echo::EchoOracle as _;
use splitbrain::spec::echo::Words as _;
use splitbrain::spec::escape as _;
use splitbrain::spec::escape::data as _;
use splitbrain::spec::escape::joined as _;
use splitbrain::spec::escape::line as _;
use splitbrain::spec::escape::lines as _;
use splitbrain::spec::family as _;
use splitbrain::spec::family::Doubt as _;
use splitbrain::spec::family::Doubt::Begins as _;
use splitbrain::spec::family::Doubt::Ends as _;
use splitbrain::spec::family::FactRoles as _;
use splitbrain::spec::family::FactShape as _;
use splitbrain::spec::family::FamilySpec as _;
use splitbrain::spec::family::Generator as _;
use splitbrain::spec::family::Invariant as _;
use splitbrain::spec::family::Leadership as _;
use splitbrain::spec::family::Leadership::Begins as _;
use splitbrain::spec::family::Leadership::Ends as _;
use splitbrain::spec::family::Obligation as _;
use splitbrain::spec::family::Obligation::Made as _;
use splitbrain::spec::family::Obligation::MetBefore as _;
use splitbrain::spec::family::fact as _;
use splitbrain::spec::family::invariant as _;
use splitbrain::spec::family::kind as _;
use splitbrain::spec::field as _;
use splitbrain::spec::field::FieldValue as _;
use splitbrain::spec::field::has_form as _;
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
use splitbrain::spec::history_check as _;
use splitbrain::spec::history_check::Checked as _;
use splitbrain::spec::history_check::Failure as _;
use splitbrain::spec::history_check::Failure::Undecided as _;
use splitbrain::spec::history_check::Failure::Violated as _;
use splitbrain::spec::history_check::HistoryCheck as _;
use splitbrain::spec::load_balancing as _;
use splitbrain::spec::load_balancing::BalancerFact as _;
use splitbrain::spec::load_balancing::BalancerFact::Ejected as _;
use splitbrain::spec::load_balancing::BalancerFact::Ended as _;
use splitbrain::spec::load_balancing::BalancerFact::Picked as _;
use splitbrain::spec::load_balancing::BalancerFact::Probed as _;
use splitbrain::spec::load_balancing::BalancerFact::Rated as _;
use splitbrain::spec::load_balancing::BalancerFact::Served as _;
use splitbrain::spec::load_balancing::BalancerFact::Unrouted as _;
use splitbrain::spec::load_balancing::FULL_SHARE as _;
use splitbrain::spec::load_balancing::LoadBalancing as _;
use splitbrain::spec::load_balancing::Op as _;
use splitbrain::spec::load_balancing::Policy as _;
use splitbrain::spec::load_balancing::Policy::BoundedHashing as _;
use splitbrain::spec::load_balancing::Policy::ClassicWeighted as _;
use splitbrain::spec::load_balancing::Policy::EarliestDeadline as _;
use splitbrain::spec::load_balancing::Policy::JoinIdleQueue as _;
use splitbrain::spec::load_balancing::Policy::LeastConnections as _;
use splitbrain::spec::load_balancing::Policy::Random as _;
use splitbrain::spec::load_balancing::Policy::RoundRobin as _;
use splitbrain::spec::load_balancing::Policy::SmoothWeighted as _;
use splitbrain::spec::load_balancing::Policy::TwoChoices as _;
use splitbrain::spec::load_balancing::SPARE_RETRIES as _;
use splitbrain::spec::measure as _;
use splitbrain::spec::measure::Arguments as _;
use splitbrain::spec::measure::Measure as _;
use splitbrain::spec::measure::MeasureInfo as _;
use splitbrain::spec::measure::Sample as _;
use splitbrain::spec::measure::Sample::Amount as _;
use splitbrain::spec::measure::Sample::Nothing as _;
use splitbrain::spec::measure::Sample::Outcome as _;
use splitbrain::spec::measure::Sample::Ratio as _;
use splitbrain::spec::measure::Sample::Share as _;
use splitbrain::spec::measure::Unit as _;
use splitbrain::spec::measure::Unit::Number as _;
use splitbrain::spec::measure::Unit::Share as _;
use splitbrain::spec::measure::Unit::Time as _;
use splitbrain::spec::mutual_exclusion as _;
use splitbrain::spec::mutual_exclusion::Fence as _;
use splitbrain::spec::mutual_exclusion::Lock as _;
use splitbrain::spec::mutual_exclusion::LockFact as _;
use splitbrain::spec::mutual_exclusion::LockFact::Acquired as _;
use splitbrain::spec::mutual_exclusion::LockFact::Counted as _;
use splitbrain::spec::mutual_exclusion::LockFact::Dequeued as _;
use splitbrain::spec::mutual_exclusion::LockFact::Dropped as _;
use splitbrain::spec::mutual_exclusion::LockFact::Entered as _;
use splitbrain::spec::mutual_exclusion::LockFact::Expired as _;
use splitbrain::spec::mutual_exclusion::LockFact::Fenced as _;
use splitbrain::spec::mutual_exclusion::LockFact::Granted as _;
use splitbrain::spec::mutual_exclusion::LockFact::Left as _;
use splitbrain::spec::mutual_exclusion::LockFact::Queued as _;
use splitbrain::spec::mutual_exclusion::LockFact::Released as _;
use splitbrain::spec::mutual_exclusion::LockFact::Woken as _;
use splitbrain::spec::mutual_exclusion::LockOracle as _;
use splitbrain::spec::mutual_exclusion::MutualExclusion as _;
use splitbrain::spec::mutual_exclusion::Op as _;
use splitbrain::spec::mutual_exclusion::Owner as _;
use splitbrain::spec::mutual_exclusion::Sections as _;
use splitbrain::spec::names as _;
use splitbrain::spec::names::nearest as _;
use splitbrain::spec::names::unknown as _;
use splitbrain::spec::oracle as _;
use splitbrain::spec::oracle::Backlog as _;
use splitbrain::spec::oracle::CheckResults as _;
use splitbrain::spec::oracle::Observed as _;
use splitbrain::spec::oracle::Observed::Answered as _;
use splitbrain::spec::oracle::Observed::Asked as _;
use splitbrain::spec::oracle::Observed::Crashed as _;
use splitbrain::spec::oracle::Observed::Fact as _;
use splitbrain::spec::oracle::Observed::Holds as _;
use splitbrain::spec::oracle::Observed::Lost as _;
use splitbrain::spec::oracle::Observed::Restarted as _;
use splitbrain::spec::oracle::Oracle as _;
use splitbrain::spec::oracle::ensure as _;
use splitbrain::spec::pattern as _;
use splitbrain::spec::pattern::Pattern as _;
use splitbrain::spec::pattern::times as _;
use splitbrain::spec::placement as _;
use splitbrain::spec::placement::Answer as _;
use splitbrain::spec::placement::Lookups as _;
use splitbrain::spec::placement::Op as _;
use splitbrain::spec::placement::Op::Join as _;
use splitbrain::spec::placement::Op::Leave as _;
use splitbrain::spec::placement::Op::Lookup as _;
use splitbrain::spec::placement::Op::Survey as _;
use splitbrain::spec::placement::OwnershipSnapshot as _;
use splitbrain::spec::placement::Placement as _;
use splitbrain::spec::placement::PlacementFact as _;
use splitbrain::spec::placement::PlacementFact::Configured as _;
use splitbrain::spec::placement::PlacementFact::Noted as _;
use splitbrain::spec::placement::PlacementFact::Ordered as _;
use splitbrain::spec::placement::PlacementFact::Suspected as _;
use splitbrain::spec::placement::PlacementOracle as _;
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
use splitbrain::spec::placement::ownership_snapshots as _;
use splitbrain::spec::quorum_core as _;
use splitbrain::spec::quorum_core::majority_and_rest as _;
use splitbrain::spec::replicated_log as _;
use splitbrain::spec::replicated_log::Command as _;
use splitbrain::spec::replicated_log::Command::Apply as _;
use splitbrain::spec::replicated_log::Command::Configure as _;
use splitbrain::spec::replicated_log::Command::Noop as _;
use splitbrain::spec::replicated_log::Command::Opaque as _;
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
use splitbrain::spec::replicated_log::LogFact::HandedOver as _;
use splitbrain::spec::replicated_log::LogFact::Installed as _;
use splitbrain::spec::replicated_log::LogFact::Reconfigured as _;
use splitbrain::spec::replicated_log::LogFact::TermAdopted as _;
use splitbrain::spec::replicated_log::LogFact::Truncated as _;
use splitbrain::spec::replicated_log::LogFact::Voted as _;
use splitbrain::spec::replicated_log::LogOracle as _;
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
use splitbrain::spec::replicated_store::StoreOracle as _;
use splitbrain::spec::replicated_store::Table as _;
use splitbrain::spec::scoped as _;
use splitbrain::spec::scoped::In as _;
use splitbrain::spec::scoped::PerScope as _;
use splitbrain::spec::scoped::SCOPES as _;
use splitbrain::spec::scoped::Scope as _;
use splitbrain::spec::scoped::Scoped as _;
use splitbrain::spec::scoped::ScopedGenerator as _;
use splitbrain::spec::sharded_store as _;
use splitbrain::spec::sharded_store::Assignment as _;
use splitbrain::spec::sharded_store::Group as _;
use splitbrain::spec::sharded_store::Placement as _;
use splitbrain::spec::sharded_store::Placement::Hash as _;
use splitbrain::spec::sharded_store::Placement::Range as _;
use splitbrain::spec::sharded_store::Shard as _;
use splitbrain::spec::sharded_store::ShardFact as _;
use splitbrain::spec::sharded_store::ShardFact::Adopted as _;
use splitbrain::spec::sharded_store::ShardFact::Decided as _;
use splitbrain::spec::sharded_store::ShardFact::Deleted as _;
use splitbrain::spec::sharded_store::ShardFact::Elected as _;
use splitbrain::spec::sharded_store::ShardFact::Frozen as _;
use splitbrain::spec::sharded_store::ShardFact::Logged as _;
use splitbrain::spec::sharded_store::ShardFact::Published as _;
use splitbrain::spec::sharded_store::ShardFact::Received as _;
use splitbrain::spec::sharded_store::ShardFact::Served as _;
use splitbrain::spec::sharded_store::ShardedStore as _;
use splitbrain::spec::shared_objects as _;
use splitbrain::spec::shared_objects::Object as _;
use splitbrain::spec::shared_objects::Object::Counter as _;
use splitbrain::spec::shared_objects::Object::Register as _;
use splitbrain::spec::shared_objects::Object::Set as _;
use splitbrain::spec::shared_objects::ObjectFact as _;
use splitbrain::spec::shared_objects::ObjectFact::Accepted as _;
use splitbrain::spec::shared_objects::ObjectFact::Behind as _;
use splitbrain::spec::shared_objects::ObjectFact::Stored as _;
use splitbrain::spec::shared_objects::Program as _;
use splitbrain::spec::shared_objects::Program::Peterson as _;
use splitbrain::spec::shared_objects::Program::Random as _;
use splitbrain::spec::shared_objects::Program::TestAndSet as _;
use splitbrain::spec::shared_objects::SharedObjects as _;
use splitbrain::spec::shared_objects::checks_except as _;
use splitbrain::spec::sometimes as _;
use splitbrain::spec::sometimes::Sometimes as _;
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
use splitbrain::spec::store::linearizable as _;
use splitbrain::spec::store::linearizable::LINEARIZABLE as _;
use splitbrain::spec::store::linearizable::OnStore as _;
use splitbrain::spec::store::linearizable::linearizable as _;
use splitbrain::spec::store::linearizable::linearizable_check as _;
use splitbrain::spec::store::measures as _;
use splitbrain::spec::store::measures::STALE_READS as _;
use splitbrain::spec::store::measures::lost_appends_measure as _;
use splitbrain::spec::store::measures::lost_writes_measure as _;
use splitbrain::spec::store::measures::stale_reads as _;
use splitbrain::spec::store::measures::stale_reads_measure as _;
use splitbrain::spec::store::parse_op as _;
use splitbrain::spec::store::recorded as _;
use splitbrain::spec::store::recorded::regular_history as _;
use splitbrain::spec::store::regular as _;
use splitbrain::spec::store::regular::Regularity as _;
use splitbrain::spec::store::regular::regular as _;
use splitbrain::spec::store::regular::regular_check as _;
use splitbrain::spec::store::sessions as _;
use splitbrain::spec::store::sessions::Action as _;
use splitbrain::spec::store::sessions::Action::Add as _;
use splitbrain::spec::store::sessions::Action::FinalRead as _;
use splitbrain::spec::store::sessions::Action::Increment as _;
use splitbrain::spec::store::sessions::Action::Remove as _;
use splitbrain::spec::store::sessions::Action::Store as _;
use splitbrain::spec::store::sessions::Action::TestAndSet as _;
use splitbrain::spec::store::sessions::Op as _;
use splitbrain::spec::store::sessions::Reply as _;
use splitbrain::spec::store::sessions::Reply::All as _;
use splitbrain::spec::store::sessions::Reply::One as _;
use splitbrain::spec::store::sessions::Token as _;
use splitbrain::spec::store::sessions::parse_op as _;
use splitbrain::spec::store::sessions::plain_history as _;
use splitbrain::spec::version_vector as _;
use splitbrain::spec::version_vector::Dot as _;
use splitbrain::spec::version_vector::VersionVector as _;
use splitbrain::spec::versioned_store as _;
use splitbrain::spec::versioned_store::Version as _;
use splitbrain::spec::versioned_store::VersionFact as _;
use splitbrain::spec::versioned_store::VersionFact::Accepted as _;
use splitbrain::spec::versioned_store::VersionFact::Compared as _;
use splitbrain::spec::versioned_store::VersionFact::HandedOff as _;
use splitbrain::spec::versioned_store::VersionFact::Hinted as _;
use splitbrain::spec::versioned_store::VersionFact::Issued as _;
use splitbrain::spec::versioned_store::VersionFact::Purged as _;
use splitbrain::spec::versioned_store::VersionFact::Repaired as _;
use splitbrain::spec::versioned_store::VersionFact::Stored as _;
use splitbrain::spec::versioned_store::VersionedStore as _;
use splitbrain::spec::versioned_store::Versioning as _;
use splitbrain::spec::versioned_store::Versioning::LastWriteWins as _;
use splitbrain::spec::versioned_store::Versioning::Paxos as _;
use splitbrain::spec::versioned_store::Versioning::VectorClocks as _;

fn members_0(value: &splitbrain::consistency::answers::Answers) {
    let _ = &value.family;
    let _ = &value.count;
    let _ = &value.wrong;
}

fn members_1() {
    let _ = <splitbrain::consistency::counts::Counts>::highest;
    let _ = <splitbrain::consistency::counts::Counts>::receive;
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
    let _ = &value.lacks_calls;
}

fn members_6() {
    let _ = <splitbrain::consistency::history::History>::observes;
    let _ = <splitbrain::consistency::history::History>::of_events;
    let _ = <splitbrain::consistency::history::History>::exchange_with_nil;
}

fn members_7() {
    let _ = <splitbrain::consistency::history::Kind>::word;
}

fn members_8(value: &splitbrain::consistency::history::Operation) {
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

fn members_9() {
    let _ = <splitbrain::consistency::history::Operation>::result;
    let _ = <splitbrain::consistency::history::Operation>::has_failed;
    let _ = <splitbrain::consistency::history::Operation>::precedes;
}

fn members_10(value: &splitbrain::consistency::history::Value) {
    let _ = matches!(value, splitbrain::consistency::history::Value::Bool { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::history::Value::Int { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::history::Value::Text { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::history::Value::Word { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::history::Value::List { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::history::Value::Map { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::history::Value::Other { 0: _, .. });
}

fn members_11() {
    let _ = <splitbrain::consistency::history::Value>::list;
    let _ = <splitbrain::consistency::history::Value>::int;
    let _ = <splitbrain::consistency::history::Value>::word;
    let _ = <splitbrain::consistency::history::Value>::pairs;
    let _ = <splitbrain::consistency::history::Value>::get;
    let _ = <splitbrain::consistency::history::Value>::bytes;
    let _ = <splitbrain::consistency::history::Value>::name;
}

fn members_12(value: &splitbrain::consistency::linearizable::cell::Action) {
    let _ = matches!(value, splitbrain::consistency::linearizable::cell::Action::Read { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::linearizable::cell::Action::Put { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::linearizable::cell::Action::Append { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::linearizable::cell::Action::Cas { 0: _, 1: _, 2: _, .. });
    let _ = matches!(value, splitbrain::consistency::linearizable::cell::Action::Propose { 0: _, 1: _, .. });
}

fn members_13() {
    let _ = <splitbrain::consistency::linearizable::cell_values::Symbols>::whole;
    let _ = <splitbrain::consistency::linearizable::cell_values::Symbols>::of;
    let _ = <splitbrain::consistency::linearizable::cell_values::Symbols>::one;
}

fn members_14(value: &splitbrain::consistency::linearizable::evidence::Evidence) {
    let _ = &value.key;
    let _ = &value.last;
    let _ = &value.conflicting;
    let _ = &value.shortest;
}

fn members_15(value: &splitbrain::consistency::linearizable::lock::Action) {
    let _ = matches!(value, splitbrain::consistency::linearizable::lock::Action::Acquire { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::consistency::linearizable::lock::Action::FoundHeld { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::linearizable::lock::Action::Release { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::consistency::linearizable::lock::Action::Expire { 0: _, .. });
}

fn members_16() {
    let _ = <splitbrain::consistency::linearizable::lock::Lock>::new;
}

fn members_17<T: splitbrain::consistency::linearizable::model::Object>() {
    let _ = <T as splitbrain::consistency::linearizable::model::Object>::traits;
    let _ = <T as splitbrain::consistency::linearizable::model::Object>::step;
    let _ = <T as splitbrain::consistency::linearizable::model::Object>::size;
}

fn members_18(value: &splitbrain::consistency::linearizable::model::Span) {
    let _ = &value.call;
    let _ = &value.ret;
}

fn members_19(value: &splitbrain::consistency::linearizable::model::Traits) {
    let _ = &value.pure;
    let _ = &value.blind;
    let _ = &value.class;
    let _ = &value.needs;
    let _ = &value.tries;
    let _ = &value.makes;
    let _ = &value.could_make;
    let _ = &value.makes_any;
}

fn members_20(value: &splitbrain::consistency::linearizable::moments::Moment) {
    let _ = &value.operation;
    let _ = &value.after_call_of;
}

fn members_21(value: &splitbrain::consistency::linearizable::part::Action) {
    let _ = matches!(value, splitbrain::consistency::linearizable::part::Action::Cell { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::linearizable::part::Action::Queue { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::linearizable::part::Action::Lock { 0: _, .. });
}

fn members_22(value: &splitbrain::consistency::linearizable::part::Part) {
    let _ = &value.key;
    let _ = &value.operations;
    let _ = &value.ranks;
}

fn members_23() {
    let _ = <splitbrain::consistency::linearizable::part::Part>::without_idle;
    let _ = <splitbrain::consistency::linearizable::part::Part>::search;
    let _ = <splitbrain::consistency::linearizable::part::Part>::traits;
}

fn members_24(value: &splitbrain::consistency::linearizable::part::Placed) {
    let _ = &value.action;
    let _ = &value.span;
    let _ = &value.operation;
}

fn members_25(value: &splitbrain::consistency::linearizable::part::Thing) {
    let _ = matches!(value, splitbrain::consistency::linearizable::part::Thing::Cell { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::linearizable::part::Thing::Queue { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::linearizable::part::Thing::Lock { 0: _, .. });
}

fn members_26(value: &splitbrain::consistency::linearizable::queue::Action) {
    let _ = matches!(value, splitbrain::consistency::linearizable::queue::Action::Enqueue { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::linearizable::queue::Action::Dequeued { 0: _, .. });
}

fn members_27() {
    let _ = <splitbrain::consistency::linearizable::queue::Queue>::new;
}

fn members_28(value: &splitbrain::consistency::linearizable::search::Preference) {
    let _ = matches!(value, splitbrain::consistency::linearizable::search::Preference::Ranked { 0: _, .. });
}

fn members_29<M>(value: &splitbrain::consistency::linearizable::search::Search<M>) {
    let _ = &value.steps;
}

fn members_30<M: splitbrain::consistency::linearizable::model::Object>() {
    let _ = <splitbrain::consistency::linearizable::search::Search<M>>::new;
    let _ = <splitbrain::consistency::linearizable::search::Search<M>>::size;
    let _ = <splitbrain::consistency::linearizable::search::Search<M>>::order;
    let _ = <splitbrain::consistency::linearizable::search::Search<M>>::run;
}

fn members_31() {
    let _ = <splitbrain::consistency::linearizable::sequences::Sequences>::push;
    let _ = <splitbrain::consistency::linearizable::sequences::Sequences>::extend;
    let _ = <splitbrain::consistency::linearizable::sequences::Sequences>::count;
}

fn members_32() {
    let _ = <splitbrain::consistency::linearizable::smallest::Conflicts>::new;
    let _ = <splitbrain::consistency::linearizable::smallest::Conflicts>::smallest;
}

fn members_33() {
    let _ = <splitbrain::consistency::linearizable::suppliers::Suppliers>::of;
    let _ = <splitbrain::consistency::linearizable::suppliers::Suppliers>::supplied;
    let _ = <splitbrain::consistency::linearizable::suppliers::Suppliers>::stays_supplied;
    let _ = <splitbrain::consistency::linearizable::suppliers::Suppliers>::is_closed;
}

fn members_34() {
    let _ = <splitbrain::consistency::linearizable::translate::Model>::ALL;
    let _ = <splitbrain::consistency::linearizable::translate::Model>::operations;
    let _ = <splitbrain::consistency::linearizable::translate::Model>::word;
    let _ = <splitbrain::consistency::linearizable::translate::Model>::of;
}

fn members_35(value: &splitbrain::consistency::linearizable::turns::CheckedHistory) {
    let _ = &value.verdict;
    let _ = &value.steps;
}

fn members_36(value: &splitbrain::consistency::linearizable::turns::Limits) {
    let _ = &value.steps;
    let _ = &value.size;
}

fn members_37() {
    let _ = <splitbrain::consistency::linearizable::turns::Limits>::PATIENT;
    let _ = <splitbrain::consistency::linearizable::turns::Limits>::BRIEF;
}

fn members_38(value: &splitbrain::consistency::linearizable::turns::Verdict) {
    let _ = matches!(value, splitbrain::consistency::linearizable::turns::Verdict::Violated { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::linearizable::turns::Verdict::Undecided { 0: _, .. });
}

fn members_39(value: &splitbrain::consistency::order::Budget) {
    let _ = &value.steps;
    let _ = &value.bytes;
}

fn members_40<W>(value: &splitbrain::consistency::order::Clause<W>) {
    let _ = &value.literals;
    let _ = &value.why;
}

fn members_41<W>() {
    let _ = <splitbrain::consistency::order::Solver<W>>::proof;
    let _ = <splitbrain::consistency::order::Solver<W>>::new;
    let _ = <splitbrain::consistency::order::Solver<W>>::start;
    let _ = <splitbrain::consistency::order::Solver<W>>::position;
    let _ = <splitbrain::consistency::order::Solver<W>>::holds;
    let _ = <splitbrain::consistency::order::Solver<W>>::close;
    let _ = <splitbrain::consistency::order::Solver<W>>::is_certain;
    let _ = <splitbrain::consistency::order::Solver<W>>::steps_left;
    let _ = <splitbrain::consistency::order::Solver<W>>::spend;
    let _ = <splitbrain::consistency::order::Solver<W>>::require;
    let _ = <splitbrain::consistency::order::Solver<W>>::repair;
}

fn members_42<W>(value: &splitbrain::consistency::order::Step<W>) {
    let _ = &value.literals;
    let _ = &value.why;
    let _ = &value.follows;
}

fn members_43() {
    let _ = <splitbrain::consistency::pairing::Pairing>::add;
    let _ = <splitbrain::consistency::pairing::Pairing>::unfinished;
}

fn members_44(value: &splitbrain::consistency::transactions::Anomaly) {
    let _ = &value.scope;
    let _ = &value.kind;
}

fn members_45(value: &splitbrain::consistency::transactions::Assume) {
    let _ = &value.sequential_keys;
    let _ = &value.linearizable_keys;
}

fn members_46(value: &splitbrain::consistency::transactions::Builder) {
    let _ = &value.initial;
    let _ = &value.lacks_real_time;
}

fn members_47() {
    let _ = <splitbrain::consistency::transactions::Builder>::add;
    let _ = <splitbrain::consistency::transactions::Builder>::finish;
    let _ = <splitbrain::consistency::transactions::Builder>::add_operation;
}

fn members_48(value: &splitbrain::consistency::transactions::Edge) {
    let _ = &value.from;
    let _ = &value.to;
    let _ = &value.label;
    let _ = &value.is_certain;
}

fn members_49(value: &splitbrain::consistency::transactions::Finding) {
    let _ = &value.anomaly;
    let _ = &value.transactions;
    let _ = &value.sentences;
    let _ = &value.edges;
    let _ = &value.more;
}

fn members_50() {
    let _ = <splitbrain::consistency::transactions::History>::describe;
    let _ = <splitbrain::consistency::transactions::History>::has_real_time;
    let _ = <splitbrain::consistency::transactions::History>::observes;
    let _ = <splitbrain::consistency::transactions::History>::count;
    let _ = <splitbrain::consistency::transactions::History>::keys;
    let _ = <splitbrain::consistency::transactions::History>::len;
    let _ = <splitbrain::consistency::transactions::History>::is_empty;
    let _ = <splitbrain::consistency::transactions::History>::end_of;
    let _ = <splitbrain::consistency::transactions::History>::line;
}

fn members_51(value: &splitbrain::consistency::transactions::Kind) {
    let _ = matches!(value, splitbrain::consistency::transactions::Kind::NoOrder { 0: _, .. });
}

fn members_52() {
    let _ = <splitbrain::consistency::transactions::Kind>::name;
    let _ = <splitbrain::consistency::transactions::Kind>::meaning;
}

fn members_53() {
    let _ = <splitbrain::consistency::transactions::Model>::name;
    let _ = <splitbrain::consistency::transactions::Model>::named;
    let _ = <splitbrain::consistency::transactions::Model>::weaker;
    let _ = <splitbrain::consistency::transactions::Model>::meaning;
    let _ = <splitbrain::consistency::transactions::Model>::scope;
    let _ = <splitbrain::consistency::transactions::Model>::implies;
    let _ = <splitbrain::consistency::transactions::Model>::forbids;
}

fn members_54(value: &splitbrain::consistency::transactions::Report) {
    let _ = &value.findings;
    let _ = &value.doubts;
}

fn members_55() {
    let _ = <splitbrain::consistency::transactions::Report>::standing;
    let _ = <splitbrain::consistency::transactions::Report>::strongest;
    let _ = <splitbrain::consistency::transactions::Report>::violated;
    let _ = <splitbrain::consistency::transactions::Report>::against;
}

fn members_56(value: &splitbrain::consistency::transactions::Seen) {
    let _ = matches!(value, splitbrain::consistency::transactions::Seen::Value { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::transactions::Seen::List { 0: _, .. });
}

fn members_57(value: &splitbrain::consistency::transactions::Span) {
    let _ = &value.begin;
    let _ = &value.end;
    let _ = &value.begin_line;
    let _ = &value.end_line;
}

fn members_58(value: &splitbrain::consistency::transactions::Step) {
    let _ = matches!(value, splitbrain::consistency::transactions::Step::Append { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::consistency::transactions::Step::Write { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::consistency::transactions::Step::Read { 0: _, 1: _, .. });
}

fn members_59(value: &splitbrain::consistency::weak::Action) {
    let _ = matches!(value, splitbrain::consistency::weak::Action::Read { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::weak::Action::Write { 0: _, .. });
}

fn members_60(value: &splitbrain::consistency::weak::Bound) {
    let _ = matches!(value, splitbrain::consistency::weak::Bound::Time { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::weak::Bound::Versions { 0: _, .. });
}

fn members_61(value: &splitbrain::consistency::weak::Budget) {
    let _ = &value.frontiers;
    let _ = &value.frontier_words;
    let _ = &value.work;
}

fn members_62(value: &splitbrain::consistency::weak::Ending) {
    let _ = matches!(value, splitbrain::consistency::weak::Ending::Returned { 0: _, .. });
}

fn members_63(value: &splitbrain::consistency::weak::Judgement) {
    let _ = &value.model;
    let _ = &value.verdict;
    let _ = &value.follows_from;
}

fn members_64(value: &splitbrain::consistency::weak::Model) {
    let _ = matches!(value, splitbrain::consistency::weak::Model::BoundedStaleness { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::weak::Model::Eventual { 0: _, .. });
}

fn members_65() {
    let _ = <splitbrain::consistency::weak::Model>::all;
    let _ = <splitbrain::consistency::weak::Model>::name;
    let _ = <splitbrain::consistency::weak::Model>::meaning;
    let _ = <splitbrain::consistency::weak::Model>::source;
    let _ = <splitbrain::consistency::weak::Model>::implies;
    let _ = <splitbrain::consistency::weak::Model>::parse;
}

fn members_66(value: &splitbrain::consistency::weak::Moment) {
    let _ = &value.place;
    let _ = &value.time;
}

fn members_67() {
    let _ = <splitbrain::consistency::weak::Pattern>::name;
}

fn members_68(value: &splitbrain::consistency::weak::Record) {
    let _ = &value.process;
    let _ = &value.key;
    let _ = &value.action;
    let _ = &value.call;
    let _ = &value.end;
    let _ = &value.line;
}

fn members_69() {
    let _ = <splitbrain::consistency::weak::Registers>::new;
    let _ = <splitbrain::consistency::weak::Registers>::len;
    let _ = <splitbrain::consistency::weak::Registers>::is_empty;
}

fn members_70(value: &splitbrain::consistency::weak::Verdict) {
    let _ = matches!(value, splitbrain::consistency::weak::Verdict::Violated { 0: _, .. });
    let _ = matches!(value, splitbrain::consistency::weak::Verdict::Undecided { 0: _, .. });
}

fn members_71(value: &splitbrain::consistency::weak::Violation) {
    let _ = &value.pattern;
    let _ = &value.story;
    let _ = &value.lines;
}

fn members_72(value: &splitbrain::consistency::workloads::Finding) {
    let _ = &value.anomaly;
    let _ = &value.sentence;
    let _ = &value.operations;
    let _ = &value.more;
}

fn members_73(value: &splitbrain::consistency::workloads::Options) {
    let _ = &value.initial;
    let _ = &value.negative_balances;
    let _ = &value.linearizable;
}

fn members_74(value: &splitbrain::consistency::workloads::Report) {
    let _ = &value.findings;
    let _ = &value.undecided;
    let _ = &value.checked;
    let _ = &value.counts;
    let _ = &value.visible_after;
}

fn members_75() {
    let _ = <splitbrain::consistency::workloads::Workload>::ALL;
    let _ = <splitbrain::consistency::workloads::Workload>::word;
    let _ = <splitbrain::consistency::workloads::Workload>::operations;
    let _ = <splitbrain::consistency::workloads::Workload>::of;
    let _ = <splitbrain::consistency::workloads::Workload>::check;
}

fn members_76(value: &splitbrain::engine::cluster::disk::Loss) {
    let _ = &value.unsynced;
    let _ = &value.torn;
    let _ = &value.claimed;
}

fn members_77(value: &splitbrain::engine::config::Arrivals) {
    let _ = &value.every;
    let _ = &value.burst;
}

fn members_78(value: &splitbrain::engine::config::DiskConfig) {
    let _ = &value.sync;
    let _ = &value.budget;
}

fn members_79(value: &splitbrain::engine::config::LinkChange) {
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

fn members_80() {
    let _ = <splitbrain::engine::config::LinkChange>::is_empty;
    let _ = <splitbrain::engine::config::LinkChange>::changes;
}

fn members_81(value: &splitbrain::engine::config::NetworkConfig) {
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

fn members_82(value: &splitbrain::engine::config::Override) {
    let _ = &value.between;
    let _ = &value.from;
    let _ = &value.to;
    let _ = &value.network;
}

fn members_83(value: &splitbrain::engine::config::Replay) {
    let _ = &value.chance;
    let _ = &value.after;
}

fn members_84(value: &splitbrain::engine::config::Straggle) {
    let _ = &value.chance;
    let _ = &value.length;
}

fn members_85(value: &splitbrain::engine::config::WorkloadConfig) {
    let _ = &value.clients;
    let _ = &value.operations;
    let _ = &value.keys;
    let _ = &value.mix;
    let _ = &value.timeout;
    let _ = &value.backoff;
    let _ = &value.deadline;
    let _ = &value.think;
    let _ = &value.roam;
    let _ = &value.bound;
    let _ = &value.arrivals;
}

fn members_86(value: &splitbrain::engine::faults::crash_point::CrashPoint) {
    let _ = matches!(value, splitbrain::engine::faults::crash_point::CrashPoint::Writes { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::crash_point::CrashPoint::Sends { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::crash_point::CrashPoint::Effects { 0: _, .. });
}

fn members_87(value: &splitbrain::engine::faults::declared::Clock) {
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

fn members_88(value: &splitbrain::engine::faults::declared::ClockChange) {
    let _ = matches!(value, splitbrain::engine::faults::declared::ClockChange::Offset { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::declared::ClockChange::Jump { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::declared::ClockChange::Drift { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::declared::ClockChange::Strobe { 0: _, .. });
}

fn members_89(value: &splitbrain::engine::faults::declared::Crash) {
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

fn members_90(value: &splitbrain::engine::faults::declared::Degrade) {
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
    let _ = &value.messages;
    let _ = &value.length;
}

fn members_91(value: &splitbrain::engine::faults::declared::DiskCorrupt) {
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

fn members_92(value: &splitbrain::engine::faults::declared::DiskFull) {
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

fn members_93(value: &splitbrain::engine::faults::declared::DiskLie) {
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

fn members_94(value: &splitbrain::engine::faults::declared::DiskSlow) {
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

fn members_95(value: &splitbrain::engine::faults::declared::DiskStall) {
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

fn members_96(value: &splitbrain::engine::faults::declared::Fault) {
    let _ = matches!(value, splitbrain::engine::faults::declared::Fault::Crash { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::declared::Fault::Pause { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::declared::Fault::Slow { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::declared::Fault::Partition { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::declared::Fault::Hold { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::declared::Fault::Degrade { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::declared::Fault::DiskStall { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::declared::Fault::DiskSlow { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::declared::Fault::DiskFull { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::declared::Fault::DiskLie { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::declared::Fault::DiskCorrupt { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::declared::Fault::Clock { 0: _, .. });
}

fn members_97() {
    let _ = <splitbrain::engine::faults::declared::Fault>::KINDS;
    let _ = <splitbrain::engine::faults::declared::Fault>::kind;
    let _ = <splitbrain::engine::faults::declared::Fault>::once;
    let _ = <splitbrain::engine::faults::declared::Fault>::timing;
    let _ = <splitbrain::engine::faults::declared::Fault>::headline;
    let _ = <splitbrain::engine::faults::declared::Fault>::target;
    let _ = <splitbrain::engine::faults::declared::Fault>::is_on_disks;
    let _ = <splitbrain::engine::faults::declared::Fault>::shape;
}

fn members_98(value: &splitbrain::engine::faults::declared::Hold) {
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

fn members_99(value: &splitbrain::engine::faults::declared::Inside) {
    let _ = matches!(value, splitbrain::engine::faults::declared::Inside::AfterWrites { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::declared::Inside::AfterSends { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::declared::Inside::AfterEffects { 0: _, .. });
}

fn members_100() {
    let _ = <splitbrain::engine::faults::declared::Inside>::draw;
}

fn members_101(value: &splitbrain::engine::faults::declared::Length) {
    let _ = matches!(value, splitbrain::engine::faults::declared::Length::For { 0: _, .. });
}

fn members_102(value: &splitbrain::engine::faults::declared::OneWay) {
    let _ = &value.from;
    let _ = &value.to;
}

fn members_103(value: &splitbrain::engine::faults::declared::Partition) {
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

fn members_104(value: &splitbrain::engine::faults::declared::Pause) {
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

fn members_105() {
    let _ = <splitbrain::engine::faults::declared::Ppm>::new;
    let _ = <splitbrain::engine::faults::declared::Ppm>::draw;
}

fn members_106(value: &splitbrain::engine::faults::declared::Shape) {
    let _ = matches!(value, splitbrain::engine::faults::declared::Shape::Isolate { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::declared::Shape::OneWayIn { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::declared::Shape::OneWayOut { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::declared::Shape::Groups { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::declared::Shape::Links { 0: _, .. });
}

fn members_107() {
    let _ = <splitbrain::engine::faults::declared::Shape>::words;
    let _ = <splitbrain::engine::faults::declared::Shape>::target;
    let _ = <splitbrain::engine::faults::declared::Shape>::nodes_min;
    let _ = <splitbrain::engine::faults::declared::Shape>::check;
}

fn members_108() {
    let _ = <splitbrain::engine::faults::declared::Shift>::new;
    let _ = <splitbrain::engine::faults::declared::Shift>::draw;
}

fn members_109(value: &splitbrain::engine::faults::declared::Slow) {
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

fn members_110(value: &splitbrain::engine::faults::declared::Strobe) {
    let _ = &value.by;
    let _ = &value.period;
}

fn members_111(value: &splitbrain::engine::faults::declared::Target) {
    let _ = matches!(value, splitbrain::engine::faults::declared::Target::Node { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::declared::Target::LeaderOf { 0: _, .. });
}

fn members_112() {
    let _ = <splitbrain::engine::faults::declared::Target>::words;
}

fn members_113(value: &splitbrain::engine::faults::declared::Timing) {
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

fn members_114() {
    let _ = <splitbrain::engine::faults::declared::Timing>::reacts_to;
    let _ = <splitbrain::engine::faults::declared::Timing>::may_be_missing;
}

fn members_115(value: &splitbrain::engine::faults::plan::Action) {
    let _ = matches!(value, splitbrain::engine::faults::plan::Action::Crash { whom: _, inside: _, again: _, remains: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::plan::Action::Node { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::plan::Action::Corrupt { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::plan::Action::Cut { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::plan::Action::Hold { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::plan::Action::Degrade { 0: _, .. });
}

fn members_116() {
    let _ = <splitbrain::engine::faults::plan::Draws>::new;
    let _ = <splitbrain::engine::faults::plan::Draws>::ahead;
    let _ = <splitbrain::engine::faults::plan::Draws>::key;
    let _ = <splitbrain::engine::faults::plan::Draws>::sort_reactions;
    let _ = <splitbrain::engine::faults::plan::Draws>::rekey;
    let _ = <splitbrain::engine::faults::plan::Draws>::is_absent;
    let _ = <splitbrain::engine::faults::plan::Draws>::reacting;
}

fn members_117(value: &splitbrain::engine::faults::plan::Links) {
    let _ = matches!(value, splitbrain::engine::faults::plan::Links::Between { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::plan::Links::OneWay { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::plan::Links::Swizzled { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::plan::Links::Of { whom: _, inbound: _, outbound: _, .. });
}

fn members_118() {
    let _ = <splitbrain::engine::faults::plan::Links>::ends;
}

fn members_119(value: &splitbrain::engine::faults::plan::NodeFault) {
    let _ = matches!(value, splitbrain::engine::faults::plan::NodeFault::Slow { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::plan::NodeFault::SlowSync { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::plan::NodeFault::Offset { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::plan::NodeFault::Jumped { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::plan::NodeFault::Strobes { by: _, off: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::plan::NodeFault::Drifts { 0: _, .. });
}

fn members_120() {
    let _ = <splitbrain::engine::faults::plan::NodeFault>::is_of_clock;
}

fn members_121(value: &splitbrain::engine::faults::plan::Planned) {
    let _ = &value.fault;
    let _ = &value.at;
    let _ = &value.length;
    let _ = &value.action;
    let _ = &value.emitter;
    let _ = &value.effective;
}

fn members_122(value: &splitbrain::engine::faults::plan::Remains) {
    let _ = matches!(value, splitbrain::engine::faults::plan::Remains::Exactly { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::plan::Remains::First { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::plan::Remains::Torn { 0: _, .. });
}

fn members_123(value: &splitbrain::engine::faults::plan::Whom) {
    let _ = matches!(value, splitbrain::engine::faults::plan::Whom::Nodes { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::plan::Whom::LeaderOf { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::faults::plan::Whom::Follower { 0: _, .. });
}

fn members_124(value: &splitbrain::engine::faults::plan::Window) {
    let _ = matches!(value, splitbrain::engine::faults::plan::Window::For { 0: _, .. });
}

fn members_125(value: &splitbrain::engine::faults::survivors::Survivors) {
    let _ = matches!(value, splitbrain::engine::faults::survivors::Survivors::Nodes { 0: _, .. });
}

fn members_126() {
    let _ = <splitbrain::engine::faults::survivors::Survivors>::check;
}

fn members_127(value: &splitbrain::engine::network::latency::Draw) {
    let _ = matches!(value, splitbrain::engine::network::latency::Draw::Constant { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::network::latency::Draw::Uniform { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::network::latency::Draw::Table { 0: _, .. });
}

fn members_128() {
    let _ = <splitbrain::engine::network::latency::Draw>::draw;
    let _ = <splitbrain::engine::network::latency::Draw>::median;
    let _ = <splitbrain::engine::network::latency::Draw>::max;
}

fn members_129(value: &splitbrain::engine::network::latency::Exponential) {
    let _ = &value.min;
    let _ = &value.mean;
    let _ = &value.max;
}

fn members_130(value: &splitbrain::engine::network::latency::Latency) {
    let _ = matches!(value, splitbrain::engine::network::latency::Latency::Constant { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::network::latency::Latency::Uniform { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::network::latency::Latency::Normal { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::network::latency::Latency::LogNormal { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::network::latency::Latency::Exponential { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::network::latency::Latency::Pareto { 0: _, .. });
}

fn members_131() {
    let _ = <splitbrain::engine::network::latency::Latency>::check;
}

fn members_132(value: &splitbrain::engine::network::latency::LogNormal) {
    let _ = &value.median;
    let _ = &value.p99;
    let _ = &value.max;
}

fn members_133(value: &splitbrain::engine::network::latency::Normal) {
    let _ = &value.mean;
    let _ = &value.deviation;
    let _ = &value.max;
}

fn members_134(value: &splitbrain::engine::network::latency::Pareto) {
    let _ = &value.min;
    let _ = &value.p99;
    let _ = &value.max;
}

fn members_135() {
    let _ = <splitbrain::engine::network::latency::Quantiles>::new;
    let _ = <splitbrain::engine::network::latency::Quantiles>::at;
}

fn members_136(value: &splitbrain::engine::network::model::LinkModel) {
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

fn members_137() {
    let _ = <splitbrain::engine::network::model::LinkModel>::is_plain;
    let _ = <splitbrain::engine::network::model::LinkModel>::with;
    let _ = <splitbrain::engine::network::model::LinkModel>::healed;
    let _ = <splitbrain::engine::network::model::LinkModel>::message_max;
}

fn members_138(value: &splitbrain::engine::network::model::ModelChange) {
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

fn members_139(value: &splitbrain::engine::network::model::NetworkModel) {
    let _ = &value.models;
    let _ = &value.classes;
    let _ = &value.class_count;
    let _ = &value.kinds;
    let _ = &value.clients;
    let _ = &value.changes;
}

fn members_140() {
    let _ = <splitbrain::engine::network::model::NetworkModel>::uniform;
    let _ = <splitbrain::engine::network::model::NetworkModel>::link;
    let _ = <splitbrain::engine::network::model::NetworkModel>::heal;
    let _ = <splitbrain::engine::network::model::NetworkModel>::message_median;
    let _ = <splitbrain::engine::network::model::NetworkModel>::message_max;
}

fn members_141(value: &splitbrain::engine::network::state::Traffic) {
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

fn members_142(value: &splitbrain::engine::observe::checks::Violation) {
    let _ = &value.invariant;
    let _ = &value.evidence;
    let _ = &value.step;
    let _ = &value.time;
    let _ = &value.node;
}

fn members_143() {
    let _ = <splitbrain::engine::observe::coverage::Coverage>::situations;
}

fn members_144(value: &splitbrain::engine::observe::liveness::LivenessBounds) {
    let _ = &value.recovery;
    let _ = &value.steady;
    let _ = &value.attempt;
    let _ = &value.average;
    let _ = &value.heard;
    let _ = &value.unnoticed;
    let _ = &value.due;
    let _ = &value.exchange;
    let _ = &value.batch;
}

fn members_145(value: &splitbrain::engine::observe::summary::Blocked) {
    let _ = &value.begun;
    let _ = &value.done;
    let _ = &value.longest;
}

fn members_146(value: &splitbrain::engine::observe::summary::ClientCount) {
    let _ = &value.begun;
    let _ = &value.done;
    let _ = &value.proving;
    let _ = &value.after_faults;
    let _ = &value.dropped;
    let _ = &value.refused;
    let _ = &value.unknown;
    let _ = &value.retries;
    let _ = &value.redirects;
    let _ = &value.latencies;
    let _ = &value.unknown_reads;
    let _ = &value.longest_gap;
}

fn members_147() {
    let _ = <splitbrain::engine::observe::summary::ClientCount>::percentile;
}

fn members_148(value: &splitbrain::engine::observe::summary::DiskLoss) {
    let _ = &value.node;
    let _ = &value.claimed;
    let _ = &value.corrupt;
}

fn members_149() {
    let _ = <splitbrain::engine::observe::summary::DiskLoss>::sentence;
}

fn members_150(value: &splitbrain::engine::observe::summary::DoubtTimes) {
    let _ = &value.lasting;
    let _ = &value.times;
}

fn members_151() {
    let _ = <splitbrain::engine::observe::summary::DoubtTimes>::shortest;
    let _ = <splitbrain::engine::observe::summary::DoubtTimes>::median;
    let _ = <splitbrain::engine::observe::summary::DoubtTimes>::longest;
}

fn members_152(value: &splitbrain::engine::observe::summary::Ending) {
    let _ = matches!(value, splitbrain::engine::observe::summary::Ending::Violated { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::observe::summary::Ending::Stalled { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::observe::summary::Ending::Undecided { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::observe::summary::Ending::Unplayable { 0: _, .. });
}

fn members_153(value: &splitbrain::engine::observe::summary::FaultCount) {
    let _ = &value.fault;
    let _ = &value.scheduled;
    let _ = &value.applied;
    let _ = &value.effective;
    let _ = &value.deferred;
    let _ = &value.absent;
    let _ = &value.withheld;
    let _ = &value.may_be_missing;
}

fn members_154(value: &splitbrain::engine::observe::summary::RecordsLost) {
    let _ = &value.unsynced;
    let _ = &value.torn;
    let _ = &value.claimed;
}

fn members_155(value: &splitbrain::engine::observe::summary::Summary) {
    let _ = &value.ending;
    let _ = &value.digest;
    let _ = &value.steps;
    let _ = &value.skipped;
    let _ = &value.time;
    let _ = &value.settled;
    let _ = &value.traffic;
    let _ = &value.outside;
    let _ = &value.records_lost;
    let _ = &value.disk_losses;
    let _ = &value.faults;
    let _ = &value.clients;
    let _ = &value.watched;
    let _ = &value.reached_at_start;
    let _ = &value.bugs;
    let _ = &value.blocked;
    let _ = &value.leaderless;
    let _ = &value.leaderless_spells;
    let _ = &value.term_bumps;
    let _ = &value.leader_changes;
    let _ = &value.doubts;
    let _ = &value.longest_wait_when_stable;
    let _ = &value.late;
    let _ = &value.reached;
    let _ = &value.covered;
    let _ = &value.sometimes;
    let _ = &value.idle_changes;
    let _ = &value.checked;
    let _ = &value.not_guaranteed;
    let _ = &value.stronger;
    let _ = &value.counted;
}

fn members_156(value: &splitbrain::engine::observe::summary::Unplayable) {
    let _ = &value.place;
    let _ = &value.why;
}

fn members_157(value: &splitbrain::engine::observe::trace::Line) {
    let _ = &value.time;
    let _ = &value.step;
    let _ = &value.node;
    let _ = &value.what;
}

fn members_158(value: &splitbrain::engine::observe::trace::MessageName) {
    let _ = &value.kind;
    let _ = &value.number;
}

fn members_159(value: &splitbrain::engine::observe::trace::Recording) {
    let _ = &value.lines;
    let _ = &value.views;
    let _ = &value.draws;
    let _ = &value.faults;
}

fn members_160() {
    let _ = <splitbrain::engine::observe::trace::Recording>::add_view;
    let _ = <splitbrain::engine::observe::trace::Recording>::name;
    let _ = <splitbrain::engine::observe::trace::Recording>::named;
}

fn members_161(value: &splitbrain::engine::observe::trace::TraceEvent) {
    let _ = matches!(value, splitbrain::engine::observe::trace::TraceEvent::Delivered { from: _, name: _, text: _, .. });
    let _ = matches!(value, splitbrain::engine::observe::trace::TraceEvent::Fired { timer: _, .. });
    let _ = matches!(value, splitbrain::engine::observe::trace::TraceEvent::Requested { request: _, op: _, .. });
    let _ = matches!(value, splitbrain::engine::observe::trace::TraceEvent::Synced { upto: _, lie: _, .. });
    let _ = matches!(value, splitbrain::engine::observe::trace::TraceEvent::Crashed { loss: _, kept: _, inside_step: _, .. });
    let _ = matches!(value, splitbrain::engine::observe::trace::TraceEvent::RecordCorrupted { record: _, .. });
    let _ = matches!(value, splitbrain::engine::observe::trace::TraceEvent::CorruptionFound { record: _, recovered: _, .. });
    let _ = matches!(value, splitbrain::engine::observe::trace::TraceEvent::ClockPut { reads: _, ppm: _, .. });
    let _ = matches!(value, splitbrain::engine::observe::trace::TraceEvent::Fault { text: _, .. });
    let _ = matches!(value, splitbrain::engine::observe::trace::TraceEvent::CrashArmed { crash_point: _, .. });
    let _ = matches!(value, splitbrain::engine::observe::trace::TraceEvent::Links { healed: _, from: _, to: _, .. });
    let _ = matches!(value, splitbrain::engine::observe::trace::TraceEvent::Wrote { record: _, barrier: _, .. });
    let _ = matches!(value, splitbrain::engine::observe::trace::TraceEvent::Sent { to: _, name: _, text: _, fate: _, .. });
    let _ = matches!(value, splitbrain::engine::observe::trace::TraceEvent::Replied { request: _, outcome: _, done: _, .. });
    let _ = matches!(value, splitbrain::engine::observe::trace::TraceEvent::Fact { fact: _, .. });
    let _ = matches!(value, splitbrain::engine::observe::trace::TraceEvent::Chose { number: _, answer: _, .. });
    let _ = matches!(value, splitbrain::engine::observe::trace::TraceEvent::Logged { text: _, .. });
    let _ = matches!(value, splitbrain::engine::observe::trace::TraceEvent::Changed { before: _, after: _, .. });
    let _ = matches!(value, splitbrain::engine::observe::trace::TraceEvent::Undelivered { from: _, name: _, why: _, .. });
    let _ = matches!(value, splitbrain::engine::observe::trace::TraceEvent::Begun { request: _, op: _, .. });
    let _ = matches!(value, splitbrain::engine::observe::trace::TraceEvent::Answered { request: _, from: _, number: _, reply: _, .. });
    let _ = matches!(value, splitbrain::engine::observe::trace::TraceEvent::Refused { request: _, .. });
    let _ = matches!(value, splitbrain::engine::observe::trace::TraceEvent::GaveUp { request: _, process: _, .. });
    let _ = matches!(value, splitbrain::engine::observe::trace::TraceEvent::Client { text: _, .. });
    let _ = matches!(value, splitbrain::engine::observe::trace::TraceEvent::Violated { invariant: _, evidence: _, .. });
}

fn members_162(value: &splitbrain::engine::observe::trace::Viewed) {
    let _ = &value.line;
    let _ = &value.node;
    let _ = &value.view;
}

fn members_163() {
    let _ = <splitbrain::engine::observe::trace::Viewed>::role;
}

fn members_164(value: &splitbrain::engine::overrides::Draw) {
    let _ = matches!(value, splitbrain::engine::overrides::Draw::Message { from: _, to: _, number: _, fate: _, .. });
    let _ = matches!(value, splitbrain::engine::overrides::Draw::Timer { node: _, timer: _, number: _, lasts: _, .. });
    let _ = matches!(value, splitbrain::engine::overrides::Draw::Choice { node: _, number: _, result: _, .. });
    let _ = matches!(value, splitbrain::engine::overrides::Draw::Sync { node: _, number: _, lasts: _, .. });
    let _ = matches!(value, splitbrain::engine::overrides::Draw::Pause { request: _, attempt: _, lasts: _, .. });
    let _ = matches!(value, splitbrain::engine::overrides::Draw::Operation { request: _, like: _, .. });
}

fn members_165() {
    let _ = <splitbrain::engine::overrides::Draw>::names;
}

fn members_166(value: &splitbrain::engine::overrides::End) {
    let _ = matches!(value, splitbrain::engine::overrides::End::Node { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::overrides::End::Client { 0: _, .. });
}

fn members_167(value: &splitbrain::engine::overrides::NewFate) {
    let _ = matches!(value, splitbrain::engine::overrides::NewFate::Arrives { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::overrides::NewFate::Repeated { 0: _, .. });
}

fn members_168(value: &splitbrain::engine::overrides::Redraw) {
    let _ = &value.from;
    let _ = &value.seed;
}

fn members_169<O>(value: &splitbrain::engine::run::schedule::Line<O>) {
    let _ = &value.at;
    let _ = &value.what;
}

fn members_170<O>(value: &splitbrain::engine::run::schedule::ScheduleStep<O>) {
    let _ = matches!(value, splitbrain::engine::run::schedule::ScheduleStep::Fire { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::engine::run::schedule::ScheduleStep::Deliver { 0: _, 1: _, 2: _, .. });
    let _ = matches!(value, splitbrain::engine::run::schedule::ScheduleStep::Drop { 0: _, 1: _, 2: _, .. });
    let _ = matches!(value, splitbrain::engine::run::schedule::ScheduleStep::Request { 0: _, 1: _, 2: _, .. });
    let _ = matches!(value, splitbrain::engine::run::schedule::ScheduleStep::Begin { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::engine::run::schedule::ScheduleStep::Answer { 0: _, 1: _, 2: _, .. });
    let _ = matches!(value, splitbrain::engine::run::schedule::ScheduleStep::Fail { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::run::schedule::ScheduleStep::GiveUp { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::engine::run::schedule::ScheduleStep::Sync { 0: _, 1: _, 2: _, .. });
    let _ = matches!(value, splitbrain::engine::run::schedule::ScheduleStep::Crash { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::engine::run::schedule::ScheduleStep::CrashPoint { 0: _, 1: _, 2: _, .. });
    let _ = matches!(value, splitbrain::engine::run::schedule::ScheduleStep::Corrupt { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::engine::run::schedule::ScheduleStep::Clock { 0: _, 1: _, 2: _, .. });
    let _ = matches!(value, splitbrain::engine::run::schedule::ScheduleStep::Spare { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::run::schedule::ScheduleStep::Restart { 0: _, .. });
    let _ = matches!(value, splitbrain::engine::run::schedule::ScheduleStep::Cut { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::engine::run::schedule::ScheduleStep::Heal { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::engine::run::schedule::ScheduleStep::Choose { 0: _, 1: _, .. });
}

fn members_171<O>() {
    let _ = <splitbrain::engine::run::schedule::ScheduleStep<O>>::request;
}

fn members_172<O>(value: &splitbrain::engine::run::scripted::Script<O>) {
    let _ = &value.nodes;
    let _ = &value.immediate;
    let _ = &value.lines;
    let _ = &value.except;
    let _ = &value.watched;
    let _ = &value.record;
}

fn members_173(value: &splitbrain::engine::run::setup::Setup) {
    let _ = &value.nodes;
    let _ = &value.network;
    let _ = &value.disk;
    let _ = &value.faults;
    let _ = &value.workload;
    let _ = &value.run_for;
    let _ = &value.events_max;
    let _ = &value.bounds;
    let _ = &value.too_short;
    let _ = &value.after_faults;
    let _ = &value.bounds_after_faults;
    let _ = &value.deaf_are_harmless;
    let _ = &value.keeps_connected_leaders;
    let _ = &value.liveness_bound;
    let _ = &value.exchange;
    let _ = &value.disk_budget;
    let _ = &value.survivors;
    let _ = &value.needs;
    let _ = &value.final_reads;
    let _ = &value.except;
    let _ = &value.watched;
    let _ = &value.blocks;
    let _ = &value.redraw;
    let _ = &value.draws;
    let _ = &value.seed;
    let _ = &value.record;
    let _ = &value.twins;
}

fn members_174<N: splitbrain::node::Node>(value: &splitbrain::engine::run::subset::Played<N>) {
    let _ = &value.outcome;
    let _ = &value.steps;
}

fn members_175<O: Clone>() {
    let _ = <splitbrain::engine::run::subset::Steps<O>>::count;
    let _ = <splitbrain::engine::run::subset::Steps<O>>::groups;
}

fn members_176<N: splitbrain::node::Node>(value: &splitbrain::engine::run::timed::Outcome<N>) {
    let _ = &value.summary;
    let _ = &value.history;
    let _ = &value.recording;
    let _ = &value.config;
}

fn members_177(value: &splitbrain::engine::units::Rate) {
    let _ = &value.0;
}

fn members_178() {
    let _ = <splitbrain::engine::units::Rate>::takes;
    let _ = <splitbrain::engine::units::Rate>::carries;
}

fn members_179(value: &splitbrain::engine::units::Size) {
    let _ = &value.0;
}

fn members_180() {
    let _ = <splitbrain::engine::units::Size>::DEFAULT_QUEUE;
}

fn members_181(value: &splitbrain::experiment::Axis) {
    let _ = &value.name;
    let _ = &value.unit;
    let _ = &value.log;
    let _ = &value.path;
    let _ = &value.crashes;
    let _ = &value.down;
    let _ = &value.values;
    let _ = &value.points;
}

fn members_182(value: &splitbrain::experiment::Bound) {
    let _ = &value.series;
    let _ = &value.sample;
    let _ = &value.runs;
    let _ = &value.points;
    let _ = &value.most;
}

fn members_183(value: &splitbrain::experiment::ChartPoint) {
    let _ = &value.x;
    let _ = &value.y;
    let _ = &value.nodes;
}

fn members_184() {
    let _ = <splitbrain::experiment::Checkpoint>::in_file;
    let _ = <splitbrain::experiment::Checkpoint>::disabled;
    let _ = <splitbrain::experiment::Checkpoint>::path;
    let _ = <splitbrain::experiment::Checkpoint>::get;
    let _ = <splitbrain::experiment::Checkpoint>::keep;
    let _ = <splitbrain::experiment::Checkpoint>::done;
}

fn members_185(value: &splitbrain::experiment::Claim) {
    let _ = &value.sentence;
    let _ = &value.gloss;
    let _ = &value.implies;
    let _ = &value.verdict;
    let _ = &value.examples;
    let _ = &value.counterexamples;
    let _ = &value.explanation;
    let _ = &value.chinese;
    let _ = &value.source;
}

fn members_186() {
    let _ = <splitbrain::experiment::Claim>::read;
    let _ = <splitbrain::experiment::Claim>::evidence;
}

fn members_187(value: &splitbrain::experiment::Drawn) {
    let _ = &value.series;
    let _ = &value.x;
    let _ = &value.y;
    let _ = &value.nodes;
    let _ = &value.estimate;
}

fn members_188(value: &splitbrain::experiment::DrawnNodes) {
    let _ = &value.path;
    let _ = &value.nodes;
}

fn members_189(value: &splitbrain::experiment::Estimate) {
    let _ = &value.value;
    let _ = &value.interval;
    let _ = &value.samples;
    let _ = &value.sure;
}

fn members_190(value: &splitbrain::experiment::Evidence) {
    let _ = matches!(value, splitbrain::experiment::Evidence::Scenario { 0: _, .. });
    let _ = matches!(value, splitbrain::experiment::Evidence::Experiment { file: _, law: _, seeds: _, .. });
}

fn members_191(value: &splitbrain::experiment::Expectation) {
    let _ = matches!(value, splitbrain::experiment::Expectation::Within { 0: _, .. });
}

fn members_192(value: &splitbrain::experiment::Experiment) {
    let _ = &value.id;
    let _ = &value.origin;
    let _ = &value.file;
    let _ = &value.xs;
    let _ = &value.ys;
    let _ = &value.points;
    let _ = &value.below;
}

fn members_193() {
    let _ = <splitbrain::experiment::Experiment>::read;
    let _ = <splitbrain::experiment::Experiment>::of;
    let _ = <splitbrain::experiment::Experiment>::with_drawn;
    let _ = <splitbrain::experiment::Experiment>::nodes;
}

fn members_194(value: &splitbrain::experiment::ExperimentFile) {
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
    let _ = &value.below;
}

fn members_195() {
    let _ = <splitbrain::experiment::ExperimentFile>::scale;
    let _ = <splitbrain::experiment::ExperimentFile>::shown;
    let _ = <splitbrain::experiment::ExperimentFile>::measured_title;
}

fn members_196(value: &splitbrain::experiment::Finding) {
    let _ = &value.law;
    let _ = &value.expectation;
    let _ = &value.kept;
    let _ = &value.tested;
    let _ = &value.evidence;
}

fn members_197() {
    let _ = <splitbrain::experiment::Identity>::of_this_program;
}

fn members_198(value: &splitbrain::experiment::Law) {
    let _ = matches!(value, splitbrain::experiment::Law::Constant { value: _, .. });
    let _ = matches!(value, splitbrain::experiment::Law::RingDeviation { members: _, keys: _, .. });
    let _ = matches!(value, splitbrain::experiment::Law::EvenDeviation { members: _, keys: _, .. });
    let _ = matches!(value, splitbrain::experiment::Law::NewcomersShare { members: _, .. });
    let _ = matches!(value, splitbrain::experiment::Law::Rehashed { members: _, .. });
    let _ = matches!(value, splitbrain::experiment::Law::MissedByReads { copies: _, writes: _, .. });
    let _ = matches!(value, splitbrain::experiment::Law::Ramp { from: _, to: _, .. });
    let _ = matches!(value, splitbrain::experiment::Law::Proportional { factor: _, .. });
    let _ = matches!(value, splitbrain::experiment::Law::Formula { is: _, with: _, .. });
    let _ = matches!(value, splitbrain::experiment::Law::Cliff { place: _, direction: _, .. });
}

fn members_199() {
    let _ = <splitbrain::experiment::Law>::at;
    let _ = <splitbrain::experiment::Law>::mistake;
    let _ = <splitbrain::experiment::Law>::cliff;
    let _ = <splitbrain::experiment::Law>::direction;
}

fn members_200(value: &splitbrain::experiment::LawLine) {
    let _ = &value.name;
    let _ = &value.law;
    let _ = &value.series;
    let _ = &value.holds;
}

fn members_201() {
    let _ = <splitbrain::experiment::LawLine>::is_about;
}

fn members_202(value: &splitbrain::experiment::Measured) {
    let _ = &value.samples;
    let _ = &value.below;
}

fn members_203(value: &splitbrain::experiment::Metric) {
    let _ = matches!(value, splitbrain::experiment::Metric::Availability { from: _, grace: _, .. });
    let _ = matches!(value, splitbrain::experiment::Metric::AllDone { from: _, grace: _, .. });
    let _ = matches!(value, splitbrain::experiment::Metric::Tolerated { from: _, grace: _, .. });
    let _ = matches!(value, splitbrain::experiment::Metric::Windows { length: _, .. });
    let _ = matches!(value, splitbrain::experiment::Metric::Latency { percentile: _, .. });
    let _ = matches!(value, splitbrain::experiment::Metric::MeanLatency { from: _, .. });
    let _ = matches!(value, splitbrain::experiment::Metric::Leaderless { from: _, .. });
    let _ = matches!(value, splitbrain::experiment::Metric::Facts { fact: _, .. });
    let _ = matches!(value, splitbrain::experiment::Metric::Counted { name: _, of: _, .. });
    let _ = matches!(value, splitbrain::experiment::Metric::Violations { invariant: _, .. });
    let _ = matches!(value, splitbrain::experiment::Metric::OfFamily { 0: _, .. });
}

fn members_204() {
    let _ = <splitbrain::experiment::Metric>::unit;
    let _ = <splitbrain::experiment::Metric>::title;
    let _ = <splitbrain::experiment::Metric>::finds_maximum;
    let _ = <splitbrain::experiment::Metric>::is_root;
    let _ = <splitbrain::experiment::Metric>::counts_violations;
    let _ = <splitbrain::experiment::Metric>::sample;
}

fn members_205(value: &splitbrain::experiment::Multiple) {
    let _ = &value.of;
    let _ = &value.name;
}

fn members_206(value: &splitbrain::experiment::Point) {
    let _ = &value.series;
    let _ = &value.x;
    let _ = &value.y;
    let _ = &value.ready;
    let _ = &value.text;
}

fn members_207(value: &splitbrain::experiment::PointAt) {
    let _ = &value.at;
    let _ = &value.label;
    let _ = &value.set;
    let _ = &value.only;
}

fn members_208(value: &splitbrain::experiment::Sample) {
    let _ = matches!(value, splitbrain::experiment::Sample::Outcome { 0: _, .. });
    let _ = matches!(value, splitbrain::experiment::Sample::Share { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::experiment::Sample::Ratio { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::experiment::Sample::Amount { 0: _, .. });
}

fn members_209(value: &splitbrain::experiment::Series) {
    let _ = &value.name;
    let _ = &value.set;
    let _ = &value.from;
    let _ = &value.draw;
}

fn members_210(value: &splitbrain::experiment::Truth) {
    let _ = matches!(value, splitbrain::experiment::Truth::TrueOnlyIf { 0: _, .. });
    let _ = matches!(value, splitbrain::experiment::Truth::NotTestable { 0: _, .. });
}

fn members_211(value: &splitbrain::experiment::Unmeasured) {
    let _ = matches!(value, splitbrain::experiment::Unmeasured::Interrupted { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::experiment::Unmeasured::Wrong { 0: _, .. });
    let _ = matches!(value, splitbrain::experiment::Unmeasured::Failed { 0: _, .. });
}

fn members_212(value: &splitbrain::node::BugCount) {
    let _ = &value.bug;
    let _ = &value.acted;
}

fn members_213() {
    let _ = <splitbrain::node::BugCount>::of_part;
}

fn members_214<B: Copy + PartialEq>() {
    let _ = <splitbrain::node::Bugs<B>>::makes;
}

fn members_215<B>() {
    let _ = <splitbrain::node::Bugs<B>>::is_empty;
    let _ = <splitbrain::node::Bugs<B>>::iter;
}

fn members_216() {
    let _ = <splitbrain::node::Chance>::NEVER;
    let _ = <splitbrain::node::Chance>::ALWAYS;
    let _ = <splitbrain::node::Chance>::from_parts;
    let _ = <splitbrain::node::Chance>::is_never;
    let _ = <splitbrain::node::Chance>::parts;
    let _ = <splitbrain::node::Chance>::happens;
    let _ = <splitbrain::node::Chance>::from_decimal;
}

fn members_217(value: &splitbrain::node::Choices) {
    let _ = matches!(value, splitbrain::node::Choices::Seeded { 0: _, .. });
    let _ = matches!(value, splitbrain::node::Choices::Changed { stream: _, results: _, .. });
    let _ = matches!(value, splitbrain::node::Choices::Scripted { script: _, asked: _, wrong: _, .. });
}

fn members_218() {
    let _ = <splitbrain::node::Choices>::sometimes;
    let _ = <splitbrain::node::Choices>::choose;
}

fn members_219() {
    let _ = <splitbrain::node::ClientId>::new;
    let _ = <splitbrain::node::ClientId>::index;
}

fn members_220<N: splitbrain::node::Node>() {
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
    let _ = <splitbrain::node::Context<N>>::sometimes;
    let _ = <splitbrain::node::Context<N>>::disk_is_full;
    let _ = <splitbrain::node::Context<N>>::rng;
}

fn members_221(value: &splitbrain::node::Deadline) {
    let _ = &value.key;
    let _ = &value.time;
    let _ = &value.delay;
    let _ = &value.messages;
    let _ = &value.syncs;
}

fn members_222() {
    let _ = <splitbrain::node::Deadline>::of;
    let _ = <splitbrain::node::Deadline>::takes;
}

fn members_223(value: &splitbrain::node::Delays) {
    let _ = &value.message_max;
    let _ = &value.sync_max;
    let _ = &value.retry_max;
    let _ = &value.refusal_max;
    let _ = &value.clients;
}

fn members_224() {
    let _ = <splitbrain::node::Delays>::round_trip;
    let _ = <splitbrain::node::Delays>::clients_ahead;
}

fn members_225() {
    let _ = <splitbrain::node::Digest>::absorb;
    let _ = <splitbrain::node::Digest>::value;
}

fn members_226<S>(value: &splitbrain::node::DurableShadow<S>) {
    let _ = &value.image;
    let _ = &value.folded;
}

fn members_227<S: Clone>() {
    let _ = <splitbrain::node::DurableShadow<S>>::keep;
}

fn members_228<N: splitbrain::node::Node>(value: &splitbrain::node::Effect<N>) {
    let _ = matches!(value, splitbrain::node::Effect::Write { record: _, barrier: _, .. });
    let _ = matches!(value, splitbrain::node::Effect::Send { to: _, message: _, .. });
    let _ = matches!(value, splitbrain::node::Effect::Reply { request: _, outcome: _, .. });
    let _ = matches!(value, splitbrain::node::Effect::Fact { 0: _, .. });
    let _ = matches!(value, splitbrain::node::Effect::SetTimer { timer: _, after: _, .. });
    let _ = matches!(value, splitbrain::node::Effect::CancelTimer { timer: _, .. });
    let _ = matches!(value, splitbrain::node::Effect::Chose { number: _, answer: _, .. });
    let _ = matches!(value, splitbrain::node::Effect::Log { 0: _, .. });
}

fn members_229<K, V>(value: &splitbrain::node::Entry<K, V>) {
    let _ = matches!(value, splitbrain::node::Entry::Occupied { 0: _, .. });
    let _ = matches!(value, splitbrain::node::Entry::Vacant { 0: _, .. });
}

fn members_230<K, V>() {
    let _ = <splitbrain::node::Entry<K, V>>::or_insert;
}

fn members_231(value: &splitbrain::node::Feature) {
    let _ = &value.name;
    let _ = &value.scenario;
    let _ = &value.group;
    let _ = &value.not_under;
    let _ = &value.only_under;
    let _ = &value.tested_by;
}

fn members_232() {
    let _ = <splitbrain::node::Feature>::of;
    let _ = <splitbrain::node::Feature>::config;
    let _ = <splitbrain::node::Feature>::one_of;
    let _ = <splitbrain::node::Feature>::tested_by;
    let _ = <splitbrain::node::Feature>::not_under;
    let _ = <splitbrain::node::Feature>::only_under;
    let _ = <splitbrain::node::Feature>::reserved_for;
    let _ = <splitbrain::node::Feature>::fits;
}

fn members_233(value: &splitbrain::node::FinalReads) {
    let _ = &value.after;
    let _ = &value.nodes;
}

fn members_234<T: splitbrain::node::Foreign>() {
    let _ = <T as splitbrain::node::Foreign>::kind;
    let _ = <T as splitbrain::node::Foreign>::bytes;
    let _ = <T as splitbrain::node::Foreign>::text;
}

fn members_235(value: &splitbrain::node::Nanos) {
    let _ = &value.0;
}

fn members_236() {
    let _ = <splitbrain::node::Nanos>::ZERO;
    let _ = <splitbrain::node::Nanos>::from_millis;
    let _ = <splitbrain::node::Nanos>::from_secs;
    let _ = <splitbrain::node::Nanos>::saturating_sub;
    let _ = <splitbrain::node::Nanos>::rounded;
    let _ = <splitbrain::node::Nanos>::of_decimal;
}

fn members_237(value: &splitbrain::node::Need) {
    let _ = &value.what;
    let _ = &value.nodes;
    let _ = &value.at_least;
}

fn members_238<T: splitbrain::node::Node>() {
    let _ = <T as splitbrain::node::Node>::start;
    let _ = <T as splitbrain::node::Node>::on_message;
    let _ = <T as splitbrain::node::Node>::on_timer;
    let _ = <T as splitbrain::node::Node>::on_request;
    let _ = <T as splitbrain::node::Node>::view;
    let _ = <T as splitbrain::node::Node>::configuration;
    let _ = <T as splitbrain::node::Node>::waits_for;
    let _ = <T as splitbrain::node::Node>::FORGETS_FACTS;
    let _ = <T as splitbrain::node::Node>::NOTIFY_ON_SYNC;
    let _ = <T as splitbrain::node::Node>::on_synced;
    let _ = <T as splitbrain::node::Node>::recover;
    let _ = <T as splitbrain::node::Node>::check_durable;
}

fn members_239() {
    let _ = <splitbrain::node::NodeId>::counted_from;
    let _ = <splitbrain::node::NodeId>::after;
    let _ = <splitbrain::node::NodeId>::new;
    let _ = <splitbrain::node::NodeId>::index;
    let _ = <splitbrain::node::NodeId>::all;
}

fn members_240<R>(value: &splitbrain::node::Outcome<R>) {
    let _ = matches!(value, splitbrain::node::Outcome::Done { 0: _, .. });
    let _ = matches!(value, splitbrain::node::Outcome::Refused { 0: _, .. });
    let _ = matches!(value, splitbrain::node::Outcome::Redirect { 0: _, .. });
}

fn members_241(value: &splitbrain::node::PlantedBug) {
    let _ = &value.name;
    let _ = &value.about;
    let _ = &value.caught_by;
    let _ = &value.source;
}

fn members_242<T: splitbrain::node::Protocol>() {
    let _ = <T as splitbrain::node::Protocol>::ABOUT;
    let _ = <T as splitbrain::node::Protocol>::SOURCE;
    let _ = <T as splitbrain::node::Protocol>::BUGS;
    let _ = <T as splitbrain::node::Protocol>::APPEND;
    let _ = <T as splitbrain::node::Protocol>::SAFE_ONLY_IN_TIME;
    let _ = <T as splitbrain::node::Protocol>::IS_EXTERNAL;
    let _ = <T as splitbrain::node::Protocol>::SIZES;
    let _ = <T as splitbrain::node::Protocol>::NOT_UNDER;
    let _ = <T as splitbrain::node::Protocol>::STATE_CONSTRAINTS;
    let _ = <T as splitbrain::node::Protocol>::NOT_EXPLORED;
    let _ = <T as splitbrain::node::Protocol>::features;
    let _ = <T as splitbrain::node::Protocol>::bugs;
    let _ = <T as splitbrain::node::Protocol>::check_config;
    let _ = <T as splitbrain::node::Protocol>::needs;
    let _ = <T as splitbrain::node::Protocol>::deadlines;
    let _ = <T as splitbrain::node::Protocol>::not_guaranteed;
    let _ = <T as splitbrain::node::Protocol>::stronger_model;
    let _ = <T as splitbrain::node::Protocol>::survives_crashes;
    let _ = <T as splitbrain::node::Protocol>::may_differ;
    let _ = <T as splitbrain::node::Protocol>::final_reads;
    let _ = <T as splitbrain::node::Protocol>::config_schema;
    let _ = <T as splitbrain::node::Protocol>::base_timeout;
    let _ = <T as splitbrain::node::Protocol>::liveness_bound;
    let _ = <T as splitbrain::node::Protocol>::recovery_bound;
    let _ = <T as splitbrain::node::Protocol>::steady_bound;
    let _ = <T as splitbrain::node::Protocol>::average_bound;
    let _ = <T as splitbrain::node::Protocol>::heard_bound;
    let _ = <T as splitbrain::node::Protocol>::deaf_are_harmless;
    let _ = <T as splitbrain::node::Protocol>::keeps_connected_leaders;
    let _ = <T as splitbrain::node::Protocol>::due_bound;
    let _ = <T as splitbrain::node::Protocol>::batch;
}

fn members_243(value: &splitbrain::node::RequestId) {
    let _ = &value.client;
    let _ = &value.sequence;
}

fn members_244() {
    let _ = <splitbrain::node::RequestId>::of_host;
}

fn members_245<F>(value: &splitbrain::node::Requires<F>) {
    let _ = matches!(value, splitbrain::node::Requires::FactOfSender { 0: _, .. });
    let _ = matches!(value, splitbrain::node::Requires::FactOfAnyNode { 0: _, .. });
}

fn members_246<K, V>() {
    let _ = <splitbrain::node::SortedMap<K, V>>::new;
    let _ = <splitbrain::node::SortedMap<K, V>>::len;
    let _ = <splitbrain::node::SortedMap<K, V>>::is_empty;
    let _ = <splitbrain::node::SortedMap<K, V>>::clear;
    let _ = <splitbrain::node::SortedMap<K, V>>::iter;
    let _ = <splitbrain::node::SortedMap<K, V>>::iter_mut;
    let _ = <splitbrain::node::SortedMap<K, V>>::keys;
    let _ = <splitbrain::node::SortedMap<K, V>>::values;
    let _ = <splitbrain::node::SortedMap<K, V>>::values_mut;
    let _ = <splitbrain::node::SortedMap<K, V>>::into_values;
    let _ = <splitbrain::node::SortedMap<K, V>>::first_key_value;
    let _ = <splitbrain::node::SortedMap<K, V>>::last_key_value;
}

fn members_247<K: Ord, V>() {
    let _ = <splitbrain::node::SortedMap<K, V>>::insert;
    let _ = <splitbrain::node::SortedMap<K, V>>::entry;
    let _ = <splitbrain::node::SortedMap<K, V>>::split_off;
}

fn members_248<T>() {
    let _ = <splitbrain::node::SortedSet<T>>::new;
    let _ = <splitbrain::node::SortedSet<T>>::len;
    let _ = <splitbrain::node::SortedSet<T>>::is_empty;
    let _ = <splitbrain::node::SortedSet<T>>::clear;
    let _ = <splitbrain::node::SortedSet<T>>::iter;
    let _ = <splitbrain::node::SortedSet<T>>::first;
}

fn members_249<T: Ord>() {
    let _ = <splitbrain::node::SortedSet<T>>::insert;
}

fn members_250(value: &splitbrain::node::Span) {
    let _ = &value.min;
    let _ = &value.max;
}

fn members_251() {
    let _ = <splitbrain::node::Span>::new;
    let _ = <splitbrain::node::Span>::contains;
}

fn members_252<T: splitbrain::node::Stable>() {
    let _ = <T as splitbrain::node::Stable>::IS_DISK;
    let _ = <T as splitbrain::node::Stable>::apply;
    let _ = <T as splitbrain::node::Stable>::damage;
}

fn members_253<N: splitbrain::node::Node>(value: &splitbrain::node::StateConstraint<N>) {
    let _ = &value.name;
    let _ = &value.text;
    let _ = &value.within;
}

fn members_254<N: splitbrain::node::Node>(value: &splitbrain::node::StepEnv<N>) {
    let _ = &value.id;
    let _ = &value.nodes;
    let _ = &value.now;
    let _ = &value.now_read;
    let _ = &value.config;
    let _ = &value.stable;
    let _ = &value.choices;
    let _ = &value.effects;
    let _ = &value.note_choices;
    let _ = &value.disk_is_full;
    let _ = &value.shadow;
}

fn members_255() {
    let _ = <splitbrain::node::Stream>::new;
    let _ = <splitbrain::node::Stream>::at;
    let _ = <splitbrain::node::Stream>::part;
    let _ = <splitbrain::node::Stream>::next_word;
    let _ = <splitbrain::node::Stream>::below;
    let _ = <splitbrain::node::Stream>::within;
}

fn members_256<T>(value: &splitbrain::node::Wrapped<T>) {
    let _ = &value.0;
}

fn members_257(value: &splitbrain::parts::attempts::Attempt) {
    let _ = &value.sequence;
    let _ = &value.txn;
    let _ = &value.given_up;
}

fn members_258() {
    let _ = <splitbrain::parts::attempts::Attempts>::last;
    let _ = <splitbrain::parts::attempts::Attempts>::of;
    let _ = <splitbrain::parts::attempts::Attempts>::aborted;
}

fn members_259<M: Clone>() {
    let _ = <splitbrain::parts::connections::Connections<M>>::new;
    let _ = <splitbrain::parts::connections::Connections<M>>::send;
    let _ = <splitbrain::parts::connections::Connections<M>>::take_segments;
    let _ = <splitbrain::parts::connections::Connections<M>>::next_event;
    let _ = <splitbrain::parts::connections::Connections<M>>::receive;
    let _ = <splitbrain::parts::connections::Connections<M>>::tick;
}

fn members_260<M>(value: &splitbrain::parts::connections::Event<M>) {
    let _ = matches!(value, splitbrain::parts::connections::Event::Message { 0: _, .. });
    let _ = matches!(value, splitbrain::parts::connections::Event::Lost { 0: _, .. });
}

fn members_261(value: &splitbrain::parts::connections::Patience) {
    let _ = &value.repeat;
    let _ = &value.give_up;
}

fn members_262<M>(value: &splitbrain::parts::connections::Segment<M>) {
    let _ = matches!(value, splitbrain::parts::connections::Segment::Data { stream: _, to: _, place: _, again: _, message: _, .. });
    let _ = matches!(value, splitbrain::parts::connections::Segment::Received { stream: _, all: _, last: _, .. });
    let _ = matches!(value, splitbrain::parts::connections::Segment::Restarted { stream: _, life: _, .. });
}

fn members_263(value: &splitbrain::parts::connections::Stream) {
    let _ = &value.life;
    let _ = &value.number;
}

fn members_264<C>(value: &splitbrain::parts::critical_section::Change<C>) {
    let _ = matches!(value, splitbrain::parts::critical_section::Change::Life { 0: _, .. });
    let _ = matches!(value, splitbrain::parts::critical_section::Change::Lock { 0: _, .. });
    let _ = matches!(value, splitbrain::parts::critical_section::Change::Resource { 0: _, .. });
}

fn members_265(value: &splitbrain::parts::critical_section::Counter) {
    let _ = &value.count;
    let _ = &value.latest;
}

fn members_266<D>(value: &splitbrain::parts::critical_section::Disk<D>) {
    let _ = &value.life;
    let _ = &value.lock;
    let _ = &value.resource;
}

fn members_267(value: &splitbrain::parts::critical_section::Event) {
    let _ = matches!(value, splitbrain::parts::critical_section::Event::Acquired { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::parts::critical_section::Event::Lost { 0: _, .. });
}

fn members_268(value: &splitbrain::parts::critical_section::Key) {
    let _ = &value.owner;
    let _ = &value.fence;
    let _ = &value.expires;
}

fn members_269(value: &splitbrain::parts::critical_section::KeyChange) {
    let _ = matches!(value, splitbrain::parts::critical_section::KeyChange::Set { lock: _, key: _, .. });
    let _ = matches!(value, splitbrain::parts::critical_section::KeyChange::Expires { lock: _, .. });
    let _ = matches!(value, splitbrain::parts::critical_section::KeyChange::Expired { lock: _, owner: _, .. });
    let _ = matches!(value, splitbrain::parts::critical_section::KeyChange::Raised { lock: _, fence: _, .. });
    let _ = matches!(value, splitbrain::parts::critical_section::KeyChange::Promoted { epoch: _, .. });
    let _ = matches!(value, splitbrain::parts::critical_section::KeyChange::Copied { epoch: _, keys: _, dropped: _, .. });
    let _ = matches!(value, splitbrain::parts::critical_section::KeyChange::Deleted { lock: _, owner: _, by: _, .. });
}

fn members_270<T: splitbrain::parts::critical_section::KeyServer>() {
    let _ = <T as splitbrain::parts::critical_section::KeyServer>::expiry;
    let _ = <T as splitbrain::parts::critical_section::KeyServer>::makes_at_server;
}

fn members_271() {
    let _ = <splitbrain::parts::critical_section::Keys>::key;
    let _ = <splitbrain::parts::critical_section::Keys>::epoch;
    let _ = <splitbrain::parts::critical_section::Keys>::fences;
    let _ = <splitbrain::parts::critical_section::Keys>::highest_fence;
    let _ = <splitbrain::parts::critical_section::Keys>::check_grant;
    let _ = <splitbrain::parts::critical_section::Keys>::held;
    let _ = <splitbrain::parts::critical_section::Keys>::keys;
}

fn members_272<L>(value: &splitbrain::parts::critical_section::LockUser<L>) {
    let _ = &value.locking;
}

fn members_273<T: splitbrain::parts::critical_section::Locking>() {
    let _ = <T as splitbrain::parts::critical_section::Locking>::ABOUT;
    let _ = <T as splitbrain::parts::critical_section::Locking>::SOURCE;
    let _ = <T as splitbrain::parts::critical_section::Locking>::BUGS;
    let _ = <T as splitbrain::parts::critical_section::Locking>::SIZES;
    let _ = <T as splitbrain::parts::critical_section::Locking>::NOT_UNDER;
    let _ = <T as splitbrain::parts::critical_section::Locking>::SAFE_ONLY_IN_TIME;
    let _ = <T as splitbrain::parts::critical_section::Locking>::REPLICATED;
    let _ = <T as splitbrain::parts::critical_section::Locking>::IS_FAIR;
    let _ = <T as splitbrain::parts::critical_section::Locking>::SERVERS_EXPIRE_LOCKS;
    let _ = <T as splitbrain::parts::critical_section::Locking>::SMALL;
    let _ = <T as splitbrain::parts::critical_section::Locking>::takes_over_within;
    let _ = <T as splitbrain::parts::critical_section::Locking>::shared;
    let _ = <T as splitbrain::parts::critical_section::Locking>::makes;
    let _ = <T as splitbrain::parts::critical_section::Locking>::start;
    let _ = <T as splitbrain::parts::critical_section::Locking>::on_message;
    let _ = <T as splitbrain::parts::critical_section::Locking>::on_timer;
    let _ = <T as splitbrain::parts::critical_section::Locking>::acquire;
    let _ = <T as splitbrain::parts::critical_section::Locking>::release;
    let _ = <T as splitbrain::parts::critical_section::Locking>::abandon;
    let _ = <T as splitbrain::parts::critical_section::Locking>::may_use;
    let _ = <T as splitbrain::parts::critical_section::Locking>::check_durable;
    let _ = <T as splitbrain::parts::critical_section::Locking>::is_small;
    let _ = <T as splitbrain::parts::critical_section::Locking>::held;
    let _ = <T as splitbrain::parts::critical_section::Locking>::features;
    let _ = <T as splitbrain::parts::critical_section::Locking>::bugs;
    let _ = <T as splitbrain::parts::critical_section::Locking>::check_config;
    let _ = <T as splitbrain::parts::critical_section::Locking>::needs;
    let _ = <T as splitbrain::parts::critical_section::Locking>::deadlines;
    let _ = <T as splitbrain::parts::critical_section::Locking>::time_to_live;
    let _ = <T as splitbrain::parts::critical_section::Locking>::acquires_within;
    let _ = <T as splitbrain::parts::critical_section::Locking>::tell_all;
    let _ = <T as splitbrain::parts::critical_section::Locking>::tell;
}

fn members_274<M>(value: &splitbrain::parts::critical_section::Message<M>) {
    let _ = matches!(value, splitbrain::parts::critical_section::Message::Lock { 0: _, .. });
    let _ = matches!(value, splitbrain::parts::critical_section::Message::Resource { 0: _, .. });
}

fn members_275() {
    let _ = <splitbrain::parts::critical_section::Resource>::counter;
}

fn members_276(value: &splitbrain::parts::critical_section::ResourceChange) {
    let _ = matches!(value, splitbrain::parts::critical_section::ResourceChange::Entered { lock: _, owner: _, fence: _, .. });
    let _ = matches!(value, splitbrain::parts::critical_section::ResourceChange::Counted { lock: _, owner: _, request: _, count: _, .. });
}

fn members_277(value: &splitbrain::parts::critical_section::ResourceMessage) {
    let _ = matches!(value, splitbrain::parts::critical_section::ResourceMessage::Enter { lock: _, owner: _, fence: _, request: _, .. });
    let _ = matches!(value, splitbrain::parts::critical_section::ResourceMessage::Counter { lock: _, owner: _, count: _, .. });
    let _ = matches!(value, splitbrain::parts::critical_section::ResourceMessage::Write { lock: _, owner: _, fence: _, request: _, count: _, .. });
    let _ = matches!(value, splitbrain::parts::critical_section::ResourceMessage::Written { owner: _, request: _, count: _, .. });
    let _ = matches!(value, splitbrain::parts::critical_section::ResourceMessage::Rejected { owner: _, .. });
    let _ = matches!(value, splitbrain::parts::critical_section::ResourceMessage::Outdated { owner: _, .. });
}

fn members_278(value: &splitbrain::parts::critical_section::Section) {
    let _ = &value.request;
    let _ = &value.lock;
    let _ = &value.owner;
    let _ = &value.stage;
}

fn members_279(value: &splitbrain::parts::critical_section::Shared) {
    let _ = &value.servers;
    let _ = &value.work;
    let _ = &value.resend;
    let _ = &value.fencing;
}

fn members_280() {
    let _ = <splitbrain::parts::critical_section::Shared>::resource;
    let _ = <splitbrain::parts::critical_section::Shared>::is_server;
    let _ = <splitbrain::parts::critical_section::Shared>::servers;
    let _ = <splitbrain::parts::critical_section::Shared>::check_servers;
    let _ = <splitbrain::parts::critical_section::Shared>::workers;
}

fn members_281(value: &splitbrain::parts::critical_section::Stage) {
    let _ = matches!(value, splitbrain::parts::critical_section::Stage::Entering { fence: _, .. });
    let _ = matches!(value, splitbrain::parts::critical_section::Stage::Working { fence: _, count: _, .. });
    let _ = matches!(value, splitbrain::parts::critical_section::Stage::Writing { fence: _, count: _, .. });
}

fn members_282<T>(value: &splitbrain::parts::critical_section::Timer<T>) {
    let _ = matches!(value, splitbrain::parts::critical_section::Timer::Lock { 0: _, .. });
    let _ = matches!(value, splitbrain::parts::critical_section::Timer::Work { 0: _, .. });
    let _ = matches!(value, splitbrain::parts::critical_section::Timer::Answer { 0: _, .. });
}

fn members_283(value: &splitbrain::parts::critical_section::View) {
    let _ = &value.role;
    let _ = &value.held;
    let _ = &value.waiting;
    let _ = &value.inside;
}

fn members_284<V>(value: &splitbrain::parts::dotted::Dotted<V>) {
    let _ = &value.seen;
    let _ = &value.values;
}

fn members_285<V: Copy>() {
    let _ = <splitbrain::parts::dotted::Dotted<V>>::add;
    let _ = <splitbrain::parts::dotted::Dotted<V>>::merge;
}

fn members_286(value: &splitbrain::parts::leader_timeouts::LeaderTimeouts) {
    let _ = &value.heartbeat;
    let _ = &value.election;
}

fn members_287() {
    let _ = <splitbrain::parts::leader_timeouts::LeaderTimeouts>::check;
    let _ = <splitbrain::parts::leader_timeouts::LeaderTimeouts>::deadlines;
    let _ = <splitbrain::parts::leader_timeouts::LeaderTimeouts>::liveness_bound;
    let _ = <splitbrain::parts::leader_timeouts::LeaderTimeouts>::recovery_bound;
    let _ = <splitbrain::parts::leader_timeouts::LeaderTimeouts>::steady_bound;
    let _ = <splitbrain::parts::leader_timeouts::LeaderTimeouts>::average_bound;
    let _ = <splitbrain::parts::leader_timeouts::LeaderTimeouts>::heard_bound;
}

fn members_288() {
    let _ = <splitbrain::parts::locks::Locks>::acquire;
    let _ = <splitbrain::parts::locks::Locks>::restore;
    let _ = <splitbrain::parts::locks::Locks>::release;
    let _ = <splitbrain::parts::locks::Locks>::holders;
}

fn members_289(value: &splitbrain::parts::log::EntryLog) {
    let _ = &value.snapshot;
}

fn members_290() {
    let _ = <splitbrain::parts::log::EntryLog>::put;
    let _ = <splitbrain::parts::log::EntryLog>::truncate;
    let _ = <splitbrain::parts::log::EntryLog>::replace_start;
    let _ = <splitbrain::parts::log::EntryLog>::last_index;
    let _ = <splitbrain::parts::log::EntryLog>::last_term;
    let _ = <splitbrain::parts::log::EntryLog>::snapshot_index;
    let _ = <splitbrain::parts::log::EntryLog>::entry;
    let _ = <splitbrain::parts::log::EntryLog>::term_at;
    let _ = <splitbrain::parts::log::EntryLog>::entries_after;
    let _ = <splitbrain::parts::log::EntryLog>::begin_of;
    let _ = <splitbrain::parts::log::EntryLog>::configuration;
    let _ = <splitbrain::parts::log::EntryLog>::configuration_up_to;
}

fn members_291(value: &splitbrain::parts::machine::Answer) {
    let _ = matches!(value, splitbrain::parts::machine::Answer::Reply { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::parts::machine::Answer::Stale { 0: _, .. });
}

fn members_292() {
    let _ = <splitbrain::parts::machine::Machine>::hash;
    let _ = <splitbrain::parts::machine::Machine>::standing;
    let _ = <splitbrain::parts::machine::Machine>::apply;
    let _ = <splitbrain::parts::machine::Machine>::value;
    let _ = <splitbrain::parts::machine::Machine>::replace;
    let _ = <splitbrain::parts::machine::Machine>::without_sessions;
    let _ = <splitbrain::parts::machine::Machine>::to_bytes;
    let _ = <splitbrain::parts::machine::Machine>::from_bytes;
}

fn members_293(value: &splitbrain::parts::membership::Membership) {
    let _ = &value.every;
    let _ = &value.sets;
    let _ = &value.single;
}

fn members_294() {
    let _ = <splitbrain::parts::participant::Participant>::asked;
    let _ = <splitbrain::parts::participant::Participant>::let_go;
    let _ = <splitbrain::parts::participant::Participant>::restore;
    let _ = <splitbrain::parts::participant::Participant>::waiting;
}

fn members_295(value: &splitbrain::parts::participant::Ready) {
    let _ = &value.txn;
    let _ = &value.request;
    let _ = &value.work;
}

fn members_296() {
    let _ = <splitbrain::parts::participant::Refusal>::words;
}

fn members_297(value: &splitbrain::parts::participant::ToDo) {
    let _ = matches!(value, splitbrain::parts::participant::ToDo::Prepare { 0: _, .. });
    let _ = matches!(value, splitbrain::parts::participant::ToDo::VoteAgain { 0: _, .. });
    let _ = matches!(value, splitbrain::parts::participant::ToDo::VoteNo { 0: _, .. });
}

fn members_298(value: &splitbrain::parts::participant::Vote) {
    let _ = matches!(value, splitbrain::parts::participant::Vote::Yes { reads: _, .. });
    let _ = matches!(value, splitbrain::parts::participant::Vote::No { why: _, .. });
}

fn members_299() {
    let _ = <splitbrain::parts::placement::BoundedLoad>::new;
    let _ = <splitbrain::parts::placement::BoundedLoad>::join;
    let _ = <splitbrain::parts::placement::BoundedLoad>::leave;
    let _ = <splitbrain::parts::placement::BoundedLoad>::capacities;
    let _ = <splitbrain::parts::placement::BoundedLoad>::owner;
    let _ = <splitbrain::parts::placement::BoundedLoad>::walk;
    let _ = <splitbrain::parts::placement::BoundedLoad>::members;
}

fn members_300() {
    let _ = <splitbrain::parts::placement::Buckets>::new;
    let _ = <splitbrain::parts::placement::Buckets>::join;
    let _ = <splitbrain::parts::placement::Buckets>::leave;
    let _ = <splitbrain::parts::placement::Buckets>::walk;
    let _ = <splitbrain::parts::placement::Buckets>::members;
}

fn members_301(value: &splitbrain::parts::placement::Member) {
    let _ = &value.node;
    let _ = &value.weight;
    let _ = &value.zone;
}

fn members_302() {
    let _ = <splitbrain::parts::placement::Member>::plain;
}

fn members_303(value: &splitbrain::parts::placement::Placed) {
    let _ = matches!(value, splitbrain::parts::placement::Placed::Ring { 0: _, .. });
    let _ = matches!(value, splitbrain::parts::placement::Placed::Buckets { 0: _, .. });
    let _ = matches!(value, splitbrain::parts::placement::Placed::Rendezvous { 0: _, .. });
    let _ = matches!(value, splitbrain::parts::placement::Placed::BoundedLoad { 0: _, .. });
}

fn members_304() {
    let _ = <splitbrain::parts::placement::Placed>::join;
    let _ = <splitbrain::parts::placement::Placed>::leave;
    let _ = <splitbrain::parts::placement::Placed>::owner;
    let _ = <splitbrain::parts::placement::Placed>::preference_list;
    let _ = <splitbrain::parts::placement::Placed>::members;
}

fn members_305(value: &splitbrain::parts::placement::Point) {
    let _ = &value.token;
    let _ = &value.node;
}

fn members_306() {
    let _ = <splitbrain::parts::placement::Rendezvous>::join;
    let _ = <splitbrain::parts::placement::Rendezvous>::leave;
    let _ = <splitbrain::parts::placement::Rendezvous>::owner;
    let _ = <splitbrain::parts::placement::Rendezvous>::walk;
    let _ = <splitbrain::parts::placement::Rendezvous>::members;
}

fn members_307() {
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

fn members_308() {
    let _ = <splitbrain::parts::placement::Zones>::insert;
    let _ = <splitbrain::parts::placement::Zones>::remove;
    let _ = <splitbrain::parts::placement::Zones>::iter;
    let _ = <splitbrain::parts::placement::Zones>::count;
    let _ = <splitbrain::parts::placement::Zones>::has;
}

fn members_309() {
    let _ = <splitbrain::parts::quorum::Tally>::of;
    let _ = <splitbrain::parts::quorum::Tally>::with;
    let _ = <splitbrain::parts::quorum::Tally>::add;
    let _ = <splitbrain::parts::quorum::Tally>::nodes;
    let _ = <splitbrain::parts::quorum::Tally>::count;
    let _ = <splitbrain::parts::quorum::Tally>::has;
    let _ = <splitbrain::parts::quorum::Tally>::count_among;
    let _ = <splitbrain::parts::quorum::Tally>::is_majority_of;
}

fn members_310() {
    let _ = <splitbrain::parts::reads::PendingReads>::give_up_lease;
    let _ = <splitbrain::parts::reads::PendingReads>::may_lease;
    let _ = <splitbrain::parts::reads::PendingReads>::is_leased_at;
    let _ = <splitbrain::parts::reads::PendingReads>::is_under_way;
    let _ = <splitbrain::parts::reads::PendingReads>::wait;
    let _ = <splitbrain::parts::reads::PendingReads>::begin_round;
    let _ = <splitbrain::parts::reads::PendingReads>::round;
    let _ = <splitbrain::parts::reads::PendingReads>::answered;
    let _ = <splitbrain::parts::reads::PendingReads>::answer;
    let _ = <splitbrain::parts::reads::PendingReads>::end_round;
    let _ = <splitbrain::parts::reads::PendingReads>::take_ready;
    let _ = <splitbrain::parts::reads::PendingReads>::abandon;
}

fn members_311<V: Copy + Eq>() {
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

fn members_312<V>(value: &splitbrain::parts::register::Write<V>) {
    let _ = &value.sequence;
    let _ = &value.version;
    let _ = &value.value;
}

fn members_313(value: &splitbrain::parts::resource::Effects) {
    let _ = &value.reads;
    let _ = &value.writes;
}

fn members_314() {
    let _ = <splitbrain::parts::resource::Resource>::apply;
    let _ = <splitbrain::parts::resource::Resource>::execute;
    let _ = <splitbrain::parts::resource::Resource>::prepared;
    let _ = <splitbrain::parts::resource::Resource>::in_doubt;
    let _ = <splitbrain::parts::resource::Resource>::finished;
    let _ = <splitbrain::parts::resource::Resource>::finished_count;
}

fn members_315(value: &splitbrain::parts::resource::ResourceChange) {
    let _ = matches!(value, splitbrain::parts::resource::ResourceChange::Prepare { site: _, txn: _, work: _, effects: _, .. });
    let _ = matches!(value, splitbrain::parts::resource::ResourceChange::Refuse { site: _, txn: _, why: _, .. });
    let _ = matches!(value, splitbrain::parts::resource::ResourceChange::Finish { site: _, txn: _, decision: _, .. });
}

fn members_316() {
    let _ = <splitbrain::parts::resource::ResourceChange>::finishes;
}

fn members_317(value: &splitbrain::parts::resource::Work) {
    let _ = &value.age;
    let _ = &value.sites;
    let _ = &value.steps;
}

fn members_318<R>() {
    let _ = <splitbrain::parts::session::Sessions<R>>::standing;
    let _ = <splitbrain::parts::session::Sessions<R>>::iter;
    let _ = <splitbrain::parts::session::Sessions<R>>::executed;
}

fn members_319<R>(value: &splitbrain::parts::session::Standing<R>) {
    let _ = matches!(value, splitbrain::parts::session::Standing::Executed { 0: _, .. });
}

fn members_320<C>(value: &splitbrain::parts::snapshot::Snapshot<C>) {
    let _ = &value.index;
    let _ = &value.term;
    let _ = &value.configuration;
    let _ = &value.machine;
}

fn members_321(value: &splitbrain::parts::sometimes::Sometimes) {
    let _ = &value.snapshot_now;
    let _ = &value.single_entry;
}

fn members_322() {
    let _ = <splitbrain::parts::sometimes::Sometimes>::is_never;
}

fn members_323() {
    let _ = <splitbrain::parts::status::Status>::of;
}

fn members_324() {
    let _ = <splitbrain::parts::transaction_requests::TransactionRequests>::running;
    let _ = <splitbrain::parts::transaction_requests::TransactionRequests>::begin;
    let _ = <splitbrain::parts::transaction_requests::TransactionRequests>::end;
}

fn members_325<T>() {
    let _ = <splitbrain::parts::waiting::Waiting<T>>::insert;
    let _ = <splitbrain::parts::waiting::Waiting<T>>::get_mut;
    let _ = <splitbrain::parts::waiting::Waiting<T>>::remove;
    let _ = <splitbrain::parts::waiting::Waiting<T>>::states_mut;
    let _ = <splitbrain::parts::waiting::Waiting<T>>::iter;
}

fn members_326(value: &splitbrain::protocols::ap_store::Config) {
    let _ = &value.object;
    let _ = &value.push;
    let _ = &value.gossip;
    let _ = &value.bugs;
}

fn members_327(value: &splitbrain::protocols::chain_replication::Config) {
    let _ = &value.view_servers;
    let _ = &value.spares;
    let _ = &value.apportioned;
    let _ = &value.fail_stop;
    let _ = &value.ping;
    let _ = &value.misses;
    let _ = &value.batch;
    let _ = &value.snapshot_every;
    let _ = &value.raft;
    let _ = &value.bugs;
}

fn members_328(value: &splitbrain::protocols::compare_and_swap_lock::Config) {
    let _ = &value.servers;
    let _ = &value.ttl;
    let _ = &value.renew_deadline;
    let _ = &value.retry;
    let _ = &value.work;
    let _ = &value.resend;
    let _ = &value.fencing;
    let _ = &value.raft;
    let _ = &value.bugs;
}

fn members_329(value: &splitbrain::protocols::compare_and_swap_lock::Message) {
    let _ = matches!(value, splitbrain::protocols::compare_and_swap_lock::Message::Log { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::compare_and_swap_lock::Message::Read { lock: _, owner: _, .. });
    let _ = matches!(value, splitbrain::protocols::compare_and_swap_lock::Message::Swap { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::compare_and_swap_lock::Message::Register { lock: _, owner: _, version: _, holder: _, .. });
}

fn members_330(value: &splitbrain::protocols::compare_and_swap_lock::Register) {
    let _ = &value.version;
    let _ = &value.holder;
}

fn members_331() {
    let _ = <splitbrain::protocols::compare_and_swap_lock::Registers>::register;
    let _ = <splitbrain::protocols::compare_and_swap_lock::Registers>::held;
}

fn members_332(value: &splitbrain::protocols::compare_and_swap_lock::Swap) {
    let _ = &value.lock;
    let _ = &value.expected;
    let _ = &value.by;
    let _ = &value.holder;
    let _ = &value.outdated;
}

fn members_333(value: &splitbrain::protocols::compare_and_swap_lock::Timer) {
    let _ = matches!(value, splitbrain::protocols::compare_and_swap_lock::Timer::Raft { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::compare_and_swap_lock::Timer::Retry { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::compare_and_swap_lock::Timer::Lease { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::compare_and_swap_lock::Timer::Outdated { 0: _, .. });
}

fn members_334(value: &splitbrain::protocols::cp_store::Config) {
    let _ = &value.raft;
    let _ = &value.bugs;
}

fn members_335() {
    let _ = <splitbrain::protocols::cp_store::CpStore>::read_locally;
}

fn members_336(value: &splitbrain::protocols::dynamo::Config) {
    let _ = &value.copies;
    let _ = &value.reads;
    let _ = &value.writes;
    let _ = &value.versioning;
    let _ = &value.sloppy;
    let _ = &value.read_repair;
    let _ = &value.proxies;
    let _ = &value.timeout;
    let _ = &value.anti_entropy;
    let _ = &value.grace;
    let _ = &value.bugs;
}

fn members_337(value: &splitbrain::protocols::echo::Config) {
    let _ = &value.repeat;
    let _ = &value.bugs;
}

fn members_338() {
    let _ = <splitbrain::protocols::echo::Echo>::heard;
}

fn members_339(value: &splitbrain::protocols::echo::Message) {
    let _ = matches!(value, splitbrain::protocols::echo::Message::Say { request: _, word: _, .. });
    let _ = matches!(value, splitbrain::protocols::echo::Message::Heard { request: _, .. });
}

fn members_340(value: &splitbrain::protocols::echo::Noted) {
    let _ = &value.request;
    let _ = &value.word;
}

fn members_341(value: &splitbrain::protocols::echo::Timer) {
    let _ = matches!(value, splitbrain::protocols::echo::Timer::Repeat { 0: _, .. });
}

fn members_342(value: &splitbrain::protocols::echo::View) {
    let _ = &value.heard;
    let _ = &value.noted;
    let _ = &value.open;
}

fn members_343(value: &splitbrain::protocols::file_system::Config) {
    let _ = &value.masters;
    let _ = &value.shadows;
    let _ = &value.servers;
    let _ = &value.copies;
    let _ = &value.min_copies;
    let _ = &value.chunk_size;
    let _ = &value.files;
    let _ = &value.lease;
    let _ = &value.heartbeat;
    let _ = &value.cache;
    let _ = &value.clones;
    let _ = &value.clone_time;
    let _ = &value.bit_rot;
    let _ = &value.raft;
    let _ = &value.bugs;
}

fn members_344(value: &splitbrain::protocols::hash_ring::Beat) {
    let _ = &value.generation;
    let _ = &value.count;
}

fn members_345(value: &splitbrain::protocols::hash_ring::Change) {
    let _ = matches!(value, splitbrain::protocols::hash_ring::Change::Boot { generation: _, .. });
    let _ = matches!(value, splitbrain::protocols::hash_ring::Change::Order { about: _, standing: _, .. });
    let _ = matches!(value, splitbrain::protocols::hash_ring::Change::Note { about: _, standing: _, .. });
}

fn members_346(value: &splitbrain::protocols::hash_ring::Config) {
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

fn members_347() {
    let _ = <splitbrain::protocols::hash_ring::Config>::begins_with;
    let _ = <splitbrain::protocols::hash_ring::Config>::member;
    let _ = <splitbrain::protocols::hash_ring::Config>::rules;
}

fn members_348(value: &splitbrain::protocols::hash_ring::Disk) {
    let _ = &value.view;
    let _ = &value.generation;
}

fn members_349(value: &splitbrain::protocols::hash_ring::Look) {
    let _ = &value.view;
    let _ = &value.to_tell;
}

fn members_350(value: &splitbrain::protocols::hash_ring::Message) {
    let _ = matches!(value, splitbrain::protocols::hash_ring::Message::Push { view: _, beats: _, .. });
    let _ = matches!(value, splitbrain::protocols::hash_ring::Message::Pull { view: _, beats: _, .. });
}

fn members_351(value: &splitbrain::protocols::hash_ring::Timer) {
    let _ = matches!(value, splitbrain::protocols::hash_ring::Timer::Silence { 0: _, .. });
}

fn members_352(value: &splitbrain::protocols::hash_table::Administrator) {
    let _ = &value.every;
    let _ = &value.sets;
}

fn members_353(value: &splitbrain::protocols::hash_table::Change) {
    let _ = matches!(value, splitbrain::protocols::hash_table::Change::Start { generation: _, .. });
    let _ = matches!(value, splitbrain::protocols::hash_table::Change::Adopt { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::hash_table::Change::Want { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::hash_table::Change::Transferred { ring: _, .. });
    let _ = matches!(value, splitbrain::protocols::hash_table::Change::Store { key: _, partition: _, copy: _, .. });
    let _ = matches!(value, splitbrain::protocols::hash_table::Change::Drop { partition: _, keys: _, .. });
}

fn members_354(value: &splitbrain::protocols::hash_table::Config) {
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

fn members_355(value: &splitbrain::protocols::hash_table::Disk) {
    let _ = &value.generation;
    let _ = &value.view;
    let _ = &value.wanted;
    let _ = &value.transferred;
}

fn members_356() {
    let _ = <splitbrain::protocols::hash_table::Disk>::ring;
    let _ = <splitbrain::protocols::hash_table::Disk>::copy;
    let _ = <splitbrain::protocols::hash_table::Disk>::copies;
    let _ = <splitbrain::protocols::hash_table::Disk>::has_exactly;
}

fn members_357(value: &splitbrain::protocols::hash_table::Heard) {
    let _ = &value.beat;
    let _ = &value.silent;
}

fn members_358(value: &splitbrain::protocols::hash_table::Message) {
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

fn members_359(value: &splitbrain::protocols::hash_table::Pending) {
    let _ = &value.op;
    let _ = &value.phase;
    let _ = &value.copy;
    let _ = &value.answers;
    let _ = &value.found;
}

fn members_360(value: &splitbrain::protocols::hash_table::RingView) {
    let _ = &value.ring;
    let _ = &value.members;
    let _ = &value.joining;
    let _ = &value.table;
}

fn members_361(value: &splitbrain::protocols::hash_table::Timer) {
    let _ = matches!(value, splitbrain::protocols::hash_table::Timer::Patience { 0: _, .. });
}

fn members_362(value: &splitbrain::protocols::hash_table::View) {
    let _ = &value.ring;
    let _ = &value.gains;
    let _ = &value.keys;
    let _ = &value.pending;
}

fn members_363(value: &splitbrain::protocols::load_balancer::Config) {
    let _ = &value.balancers;
    let _ = &value.policy;
    let _ = &value.weights;
    let _ = &value.service;
    let _ = &value.queue;
    let _ = &value.fan_out;
    let _ = &value.timeout;
    let _ = &value.retries;
    let _ = &value.retry_budget;
    let _ = &value.hedge;
    let _ = &value.probe_every;
    let _ = &value.unhealthy_after;
    let _ = &value.eject_after;
    let _ = &value.slow_start;
    let _ = &value.bugs;
}

fn members_364(value: &splitbrain::protocols::load_balancer::Service) {
    let _ = matches!(value, splitbrain::protocols::load_balancer::Service::Constant { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::load_balancer::Service::Exponential { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::load_balancer::Service::Bimodal { fast: _, slow: _, chance: _, .. });
}

fn members_365(value: &splitbrain::protocols::lock_service::Command) {
    let _ = matches!(value, splitbrain::protocols::lock_service::Command::Open { session: _, number: _, .. });
    let _ = matches!(value, splitbrain::protocols::lock_service::Command::Expire { session: _, .. });
    let _ = matches!(value, splitbrain::protocols::lock_service::Command::Create { session: _, lock: _, owner: _, .. });
    let _ = matches!(value, splitbrain::protocols::lock_service::Command::Delete { session: _, lock: _, owner: _, .. });
    let _ = matches!(value, splitbrain::protocols::lock_service::Command::Free { lock: _, place: _, .. });
}

fn members_366(value: &splitbrain::protocols::lock_service::Config) {
    let _ = &value.servers;
    let _ = &value.session_timeout;
    let _ = &value.grace;
    let _ = &value.lock_delay;
    let _ = &value.retry;
    let _ = &value.work;
    let _ = &value.resend;
    let _ = &value.fencing;
    let _ = &value.raft;
    let _ = &value.bugs;
}

fn members_367(value: &splitbrain::protocols::lock_service::Message) {
    let _ = matches!(value, splitbrain::protocols::lock_service::Message::Log { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::lock_service::Message::Ask { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::lock_service::Message::KeepAlive { session: _, number: _, .. });
    let _ = matches!(value, splitbrain::protocols::lock_service::Message::Alive { session: _, number: _, .. });
    let _ = matches!(value, splitbrain::protocols::lock_service::Message::Expired { session: _, .. });
    let _ = matches!(value, splitbrain::protocols::lock_service::Message::Created { owner: _, place: _, .. });
    let _ = matches!(value, splitbrain::protocols::lock_service::Message::List { lock: _, owner: _, .. });
    let _ = matches!(value, splitbrain::protocols::lock_service::Message::Nodes { owner: _, places: _, .. });
    let _ = matches!(value, splitbrain::protocols::lock_service::Message::Exists { lock: _, owner: _, place: _, .. });
    let _ = matches!(value, splitbrain::protocols::lock_service::Message::Gone { owner: _, place: _, .. });
    let _ = matches!(value, splitbrain::protocols::lock_service::Message::Deleted { owner: _, .. });
}

fn members_368(value: &splitbrain::protocols::lock_service::Session) {
    let _ = &value.node;
    let _ = &value.life;
    let _ = &value.number;
}

fn members_369(value: &splitbrain::protocols::lock_service::Timer) {
    let _ = matches!(value, splitbrain::protocols::lock_service::Timer::Raft { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::lock_service::Timer::Session { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::lock_service::Timer::Delay { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::protocols::lock_service::Timer::KeepAlive { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::lock_service::Timer::Lease { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::lock_service::Timer::Grace { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::lock_service::Timer::Retry { 0: _, .. });
}

fn members_370() {
    let _ = <splitbrain::protocols::lock_service::Tree>::has;
    let _ = <splitbrain::protocols::lock_service::Tree>::sessions;
    let _ = <splitbrain::protocols::lock_service::Tree>::place_of;
    let _ = <splitbrain::protocols::lock_service::Tree>::exists;
    let _ = <splitbrain::protocols::lock_service::Tree>::places;
    let _ = <splitbrain::protocols::lock_service::Tree>::delayed;
    let _ = <splitbrain::protocols::lock_service::Tree>::held;
}

fn members_371(value: &splitbrain::protocols::map_reduce::Config) {
    let _ = &value.maps;
    let _ = &value.reduces;
    let _ = &value.records_per_map;
    let _ = &value.bad_records;
    let _ = &value.work;
    let _ = &value.slowdown;
    let _ = &value.backups;
    let _ = &value.combiner;
    let _ = &value.heartbeat;
    let _ = &value.checkpoint;
    let _ = &value.file_system;
    let _ = &value.bugs;
}

fn members_372(value: &splitbrain::protocols::model_store::Config) {
    let _ = &value.model;
    let _ = &value.program;
    let _ = &value.guarantees;
    let _ = &value.retry;
    let _ = &value.buffered;
    let _ = &value.log;
    let _ = &value.eventual;
    let _ = &value.bugs;
}

fn members_373(value: &splitbrain::protocols::multi_paxos::Change) {
    let _ = matches!(value, splitbrain::protocols::multi_paxos::Change::Promise { term: _, leader: _, .. });
    let _ = matches!(value, splitbrain::protocols::multi_paxos::Change::Accept { index: _, entry: _, .. });
    let _ = matches!(value, splitbrain::protocols::multi_paxos::Change::Decide { index: _, entry: _, .. });
    let _ = matches!(value, splitbrain::protocols::multi_paxos::Change::Commit { index: _, .. });
    let _ = matches!(value, splitbrain::protocols::multi_paxos::Change::Compact { snapshot: _, .. });
    let _ = matches!(value, splitbrain::protocols::multi_paxos::Change::Install { snapshot: _, .. });
}

fn members_374(value: &splitbrain::protocols::multi_paxos::Config) {
    let _ = &value.election_timeout;
    let _ = &value.heartbeat;
    let _ = &value.batch;
    let _ = &value.snapshot_every;
    let _ = &value.reads;
    let _ = &value.alpha;
    let _ = &value.voters;
    let _ = &value.membership;
    let _ = &value.sometimes;
    let _ = &value.bugs;
}

fn members_375() {
    let _ = <splitbrain::protocols::multi_paxos::Configurations>::at;
    let _ = <splitbrain::protocols::multi_paxos::Configurations>::add;
    let _ = <splitbrain::protocols::multi_paxos::Configurations>::forget_before;
    let _ = <splitbrain::protocols::multi_paxos::Configurations>::last;
    let _ = <splitbrain::protocols::multi_paxos::Configurations>::all;
    let _ = <splitbrain::protocols::multi_paxos::Configurations>::voters;
    let _ = <splitbrain::protocols::multi_paxos::Configurations>::has;
}

fn members_376(value: &splitbrain::protocols::multi_paxos::Disk) {
    let _ = &value.promised;
    let _ = &value.snapshot;
    let _ = &value.commit;
}

fn members_377() {
    let _ = <splitbrain::protocols::multi_paxos::Disk>::entry;
    let _ = <splitbrain::protocols::multi_paxos::Disk>::compacted;
    let _ = <splitbrain::protocols::multi_paxos::Disk>::holds_all;
    let _ = <splitbrain::protocols::multi_paxos::Disk>::last_index;
    let _ = <splitbrain::protocols::multi_paxos::Disk>::accepted_from;
}

fn members_378(value: &splitbrain::protocols::multi_paxos::Message) {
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

fn members_379(value: &splitbrain::protocols::multi_paxos::Phase1) {
    let _ = &value.promises;
    let _ = &value.reported;
    let _ = &value.compacted;
}

fn members_380(value: &splitbrain::protocols::multi_paxos::Role) {
    let _ = matches!(value, splitbrain::protocols::multi_paxos::Role::Candidate { phase1: _, .. });
    let _ = matches!(value, splitbrain::protocols::multi_paxos::Role::Leader { next: _, votes: _, asked: _, begins: _, readings: _, phase1: _, waiting: _, heard: _, .. });
}

fn members_381(value: &splitbrain::protocols::multi_paxos::View) {
    let _ = &value.role;
    let _ = &value.term;
    let _ = &value.leader;
    let _ = &value.last_index;
    let _ = &value.commit;
    let _ = &value.applied;
    let _ = &value.members;
}

fn members_382(value: &splitbrain::protocols::paxos::Apart) {
    let _ = &value.proposers;
    let _ = &value.acceptors;
    let _ = &value.learners;
}

fn members_383(value: &splitbrain::protocols::paxos::Change) {
    let _ = matches!(value, splitbrain::protocols::paxos::Change::Begin { decree: _, ballot: _, .. });
    let _ = matches!(value, splitbrain::protocols::paxos::Change::Promise { decree: _, ballot: _, .. });
    let _ = matches!(value, splitbrain::protocols::paxos::Change::Accept { decree: _, vote: _, .. });
    let _ = matches!(value, splitbrain::protocols::paxos::Change::Learn { decree: _, value: _, .. });
}

fn members_384(value: &splitbrain::protocols::paxos::Config) {
    let _ = &value.roles;
    let _ = &value.phase1_quorum;
    let _ = &value.phase2_quorum;
    let _ = &value.allow_disjoint_quorums;
    let _ = &value.patience;
    let _ = &value.backoff;
    let _ = &value.catch_up;
    let _ = &value.leaders_by_coin;
    let _ = &value.leader_by_first_head;
    let _ = &value.bugs;
}

fn members_385() {
    let _ = <splitbrain::protocols::paxos::Config>::phase1;
    let _ = <splitbrain::protocols::paxos::Config>::phase2;
}

fn members_386() {
    let _ = <splitbrain::protocols::paxos::Disk>::begun;
    let _ = <splitbrain::protocols::paxos::Disk>::promises;
    let _ = <splitbrain::protocols::paxos::Disk>::all_promises;
    let _ = <splitbrain::protocols::paxos::Disk>::learnt;
    let _ = <splitbrain::protocols::paxos::Disk>::learnt_from;
    let _ = <splitbrain::protocols::paxos::Disk>::highest_round;
}

fn members_387(value: &splitbrain::protocols::paxos::Message) {
    let _ = matches!(value, splitbrain::protocols::paxos::Message::Prepare { decree: _, ballot: _, .. });
    let _ = matches!(value, splitbrain::protocols::paxos::Message::Promise { decree: _, ballot: _, accepted: _, .. });
    let _ = matches!(value, splitbrain::protocols::paxos::Message::Accept { decree: _, ballot: _, value: _, .. });
    let _ = matches!(value, splitbrain::protocols::paxos::Message::Accepted { decree: _, vote: _, .. });
    let _ = matches!(value, splitbrain::protocols::paxos::Message::Nack { decree: _, ballot: _, promised: _, .. });
    let _ = matches!(value, splitbrain::protocols::paxos::Message::Decided { decree: _, value: _, .. });
    let _ = matches!(value, splitbrain::protocols::paxos::Message::CatchUp { first: _, beyond: _, .. });
}

fn members_388() {
    let _ = <splitbrain::protocols::paxos::Paxos>::counts_votes;
}

fn members_389(value: &splitbrain::protocols::paxos::Phase) {
    let _ = matches!(value, splitbrain::protocols::paxos::Phase::Preparing { promises: _, reported: _, .. });
}

fn members_390(value: &splitbrain::protocols::paxos::Promises) {
    let _ = &value.promised;
    let _ = &value.accepted;
}

fn members_391(value: &splitbrain::protocols::paxos::Proposal) {
    let _ = &value.ballot;
    let _ = &value.own;
    let _ = &value.phase;
    let _ = &value.heard;
    let _ = &value.preempted;
}

fn members_392(value: &splitbrain::protocols::paxos::Roles) {
    let _ = matches!(value, splitbrain::protocols::paxos::Roles::Apart { 0: _, .. });
}

fn members_393() {
    let _ = <splitbrain::protocols::paxos::Roles>::acceptor_count;
    let _ = <splitbrain::protocols::paxos::Roles>::proposer_count;
    let _ = <splitbrain::protocols::paxos::Roles>::is_proposer;
    let _ = <splitbrain::protocols::paxos::Roles>::is_acceptor;
    let _ = <splitbrain::protocols::paxos::Roles>::is_learner;
    let _ = <splitbrain::protocols::paxos::Roles>::acceptors;
    let _ = <splitbrain::protocols::paxos::Roles>::learners;
}

fn members_394(value: &splitbrain::protocols::paxos::Timer) {
    let _ = matches!(value, splitbrain::protocols::paxos::Timer::Retry { 0: _, .. });
}

fn members_395(value: &splitbrain::protocols::paxos::View) {
    let _ = &value.proposals;
    let _ = &value.learnt;
    let _ = &value.asked;
}

fn members_396(value: &splitbrain::protocols::primary_backup::Config) {
    let _ = &value.view_servers;
    let _ = &value.spares;
    let _ = &value.replication;
    let _ = &value.min_in_sync;
    let _ = &value.successor;
    let _ = &value.ping;
    let _ = &value.misses;
    let _ = &value.batch;
    let _ = &value.snapshot_every;
    let _ = &value.raft;
    let _ = &value.bugs;
}

fn members_397(value: &splitbrain::protocols::primary_backup::Replication) {
    let _ = matches!(value, splitbrain::protocols::primary_backup::Replication::SemiSync { 0: _, .. });
}

fn members_398(value: &splitbrain::protocols::raft::Change) {
    let _ = matches!(value, splitbrain::protocols::raft::Change::Term { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::raft::Change::Vote { term: _, candidate: _, .. });
    let _ = matches!(value, splitbrain::protocols::raft::Change::Append { index: _, entry: _, .. });
    let _ = matches!(value, splitbrain::protocols::raft::Change::Truncate { last: _, .. });
    let _ = matches!(value, splitbrain::protocols::raft::Change::Compact { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::raft::Change::Install { snapshot: _, keep: _, .. });
}

fn members_399(value: &splitbrain::protocols::raft::Config) {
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
    let _ = &value.sometimes;
    let _ = &value.bugs;
}

fn members_400<T: splitbrain::protocols::raft::Consensus>() {
    let _ = <T as splitbrain::protocols::raft::Consensus>::start_hosted;
    let _ = <T as splitbrain::protocols::raft::Consensus>::last_applied;
    let _ = <T as splitbrain::protocols::raft::Consensus>::is_leader;
    let _ = <T as splitbrain::protocols::raft::Consensus>::snapshot_every;
    let _ = <T as splitbrain::protocols::raft::Consensus>::take_snapshot;
    let _ = <T as splitbrain::protocols::raft::Consensus>::extent;
    let _ = <T as splitbrain::protocols::raft::Consensus>::command;
    let _ = <T as splitbrain::protocols::raft::Consensus>::content;
    let _ = <T as splitbrain::protocols::raft::Consensus>::acknowledges;
}

fn members_401(value: &splitbrain::protocols::raft::Disk) {
    let _ = &value.term;
    let _ = &value.voted_for;
}

fn members_402(value: &splitbrain::protocols::raft::Extras) {
    let _ = &value.active;
    let _ = &value.readings;
    let _ = &value.wanted;
    let _ = &value.successor;
}

fn members_403<C>() {
    let _ = <splitbrain::protocols::raft::Log<C>>::raft;
}

fn members_404<C, P: splitbrain::protocols::raft::Consensus>() {
    let _ = <splitbrain::protocols::raft::Log<C, P>>::check_durable;
}

fn members_405<C, R>(value: &splitbrain::protocols::raft::LogChange<C, R>) {
    let _ = matches!(value, splitbrain::protocols::raft::LogChange::Command { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::protocols::raft::LogChange::Entries { 0: _, .. });
}

fn members_406<C, P: splitbrain::node::Node>(value: &splitbrain::protocols::raft::LogMessage<C, P>) {
    let _ = &value.message;
    let _ = &value.commands;
}

fn members_407(value: &splitbrain::protocols::raft::Message) {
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

fn members_408() {
    let _ = <splitbrain::protocols::raft::Message>::entries;
    let _ = <splitbrain::protocols::raft::Message>::term;
}

fn members_409<C>(value: &splitbrain::protocols::raft::Next<C>) {
    let _ = matches!(value, splitbrain::protocols::raft::Next::Execute { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::raft::Next::Confirmed { 0: _, .. });
}

fn members_410(value: &splitbrain::protocols::raft::Progress) {
    let _ = &value.next;
    let _ = &value.matched;
    let _ = &value.inflight;
}

fn members_411() {
    let _ = <splitbrain::protocols::raft::Raft>::applied;
    let _ = <splitbrain::protocols::raft::Raft>::value;
    let _ = <splitbrain::protocols::raft::Raft>::leader;
    let _ = <splitbrain::protocols::raft::Raft>::leads;
    let _ = <splitbrain::protocols::raft::Raft>::leads_up_to_date;
}

fn members_412<P: splitbrain::protocols::raft::Consensus>() {
    let _ = <splitbrain::protocols::raft::Replica<P>>::leads;
}

fn members_413() {
    let _ = <splitbrain::protocols::raft::Replica>::leader;
    let _ = <splitbrain::protocols::raft::Replica>::leads_up_to_date;
}

fn members_414(value: &splitbrain::protocols::raft::Role) {
    let _ = matches!(value, splitbrain::protocols::raft::Role::Candidate { votes: _, .. });
    let _ = matches!(value, splitbrain::protocols::raft::Role::Leader { progress: _, asked: _, begins: _, extras: _, .. });
    let _ = matches!(value, splitbrain::protocols::raft::Role::PreCandidate { votes: _, .. });
}

fn members_415(value: &splitbrain::protocols::raft::View) {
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

fn members_416(value: &splitbrain::protocols::redis_cache::Change) {
    let _ = matches!(value, splitbrain::protocols::redis_cache::Change::Started { saves_first: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Change::Configured { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Change::Voted { epoch: _, candidate: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Change::Written { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Change::Renamed { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Change::Copied { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Change::Stored { request: _, op: _, version: _, .. });
}

fn members_417(value: &splitbrain::protocols::redis_cache::Config) {
    let _ = &value.servers;
    let _ = &value.applications;
    let _ = &value.persistence;
    let _ = &value.wait;
    let _ = &value.wait_timeout;
    let _ = &value.min_replicas;
    let _ = &value.max_lag;
    let _ = &value.ttl;
    let _ = &value.max_keys;
    let _ = &value.samples;
    let _ = &value.backlog;
    let _ = &value.ping;
    let _ = &value.down_after;
    let _ = &value.failover_timeout;
    let _ = &value.quorum;
    let _ = &value.leases;
    let _ = &value.retry;
    let _ = &value.bugs;
}

fn members_418(value: &splitbrain::protocols::redis_cache::Configuration) {
    let _ = &value.epoch;
    let _ = &value.master;
}

fn members_419(value: &splitbrain::protocols::redis_cache::Lease) {
    let _ = &value.id;
    let _ = &value.number;
}

fn members_420(value: &splitbrain::protocols::redis_cache::Message) {
    let _ = matches!(value, splitbrain::protocols::redis_cache::Message::Psync { epoch: _, position: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Message::Continue { after: _, id: _, writes: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Message::Copy { position: _, data: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Message::Stream { after: _, write: _, confirm: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Message::Ack { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Message::Pong { configuration: _, is_master: _, position: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Message::IsDown { epoch: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Message::Down { epoch: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Message::RequestVote { epoch: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Message::Vote { epoch: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Message::Promote { epoch: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Message::Known { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Message::Lookup { request: _, key: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Message::Found { request: _, value: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Message::Missed { request: _, lease: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Message::Fill { key: _, value: _, version: _, lease: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Message::Invalidate { request: _, key: _, version: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Message::Invalidated { request: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Message::Load { request: _, key: _, lease: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Message::Loaded { request: _, value: _, version: _, lease: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Message::Store { request: _, op: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Message::Stored { request: _, reply: _, version: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Message::Outdated { request: _, .. });
}

fn members_421(value: &splitbrain::protocols::redis_cache::RedisCache) {
    let _ = matches!(value, splitbrain::protocols::redis_cache::RedisCache::Server { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::RedisCache::Sentinel { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::RedisCache::Application { 0: _, .. });
}

fn members_422(value: &splitbrain::protocols::redis_cache::Timer) {
    let _ = matches!(value, splitbrain::protocols::redis_cache::Timer::Expiry { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Timer::Lease { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Timer::Wait { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_cache::Timer::Retry { 0: _, .. });
}

fn members_423(value: &splitbrain::protocols::redis_cache::View) {
    let _ = &value.role;
    let _ = &value.epoch;
    let _ = &value.position;
    let _ = &value.open;
}

fn members_424(value: &splitbrain::protocols::redis_lock::Config) {
    let _ = &value.ttl;
    let _ = &value.renew;
    let _ = &value.retry;
    let _ = &value.failover;
    let _ = &value.work;
    let _ = &value.resend;
    let _ = &value.fencing;
    let _ = &value.bugs;
}

fn members_425(value: &splitbrain::protocols::redis_lock::Message) {
    let _ = matches!(value, splitbrain::protocols::redis_lock::Message::Set { lock: _, owner: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_lock::Message::SetReply { lock: _, owner: _, fence: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_lock::Message::Extend { lock: _, owner: _, number: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_lock::Message::ExtendReply { owner: _, number: _, extended: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_lock::Message::Delete { lock: _, owner: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_lock::Message::Copy { epoch: _, keys: _, fences: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_lock::Message::Get { lock: _, owner: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_lock::Message::GetReply { lock: _, owner: _, owns: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_lock::Message::DeleteAny { lock: _, owner: _, .. });
}

fn members_426(value: &splitbrain::protocols::redis_lock::Timer) {
    let _ = matches!(value, splitbrain::protocols::redis_lock::Timer::Expiry { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_lock::Timer::Lease { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_lock::Timer::Retry { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::redis_lock::Timer::Renewal { 0: _, .. });
}

fn members_427(value: &splitbrain::protocols::redlock::Config) {
    let _ = &value.servers;
    let _ = &value.ttl;
    let _ = &value.margin;
    let _ = &value.retry;
    let _ = &value.work;
    let _ = &value.resend;
    let _ = &value.persistent;
    let _ = &value.fencing;
    let _ = &value.bugs;
}

fn members_428(value: &splitbrain::protocols::redlock::Message) {
    let _ = matches!(value, splitbrain::protocols::redlock::Message::Set { lock: _, owner: _, .. });
    let _ = matches!(value, splitbrain::protocols::redlock::Message::SetReply { lock: _, owner: _, fence: _, .. });
    let _ = matches!(value, splitbrain::protocols::redlock::Message::Delete { lock: _, owner: _, .. });
    let _ = matches!(value, splitbrain::protocols::redlock::Message::Raise { lock: _, owner: _, fence: _, .. });
    let _ = matches!(value, splitbrain::protocols::redlock::Message::Raised { owner: _, .. });
}

fn members_429(value: &splitbrain::protocols::redlock::Timer) {
    let _ = matches!(value, splitbrain::protocols::redlock::Timer::Expiry { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::redlock::Timer::Lease { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::redlock::Timer::Retry { 0: _, .. });
}

fn members_430(value: &splitbrain::protocols::replicated_commit::Acceptance) {
    let _ = &value.promised;
    let _ = &value.accepted;
}

fn members_431(value: &splitbrain::protocols::replicated_commit::Change) {
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Change::Life { life: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Change::Promise { txn: _, ballot: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Change::Accept { txn: _, ballot: _, votes: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Change::Prepare { request: _, resource: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Change::GiveUp { request: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Change::Finish { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Change::Group { 0: _, .. });
}

fn members_432(value: &splitbrain::protocols::replicated_commit::Command) {
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Command::Decide { txn: _, decision: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Command::Prepare { txn: _, request: _, work: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Command::Refuse { txn: _, why: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Command::Finish { txn: _, decision: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Command::RestoreDecisions { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Command::RestoreSite { 0: _, .. });
}

fn members_433(value: &splitbrain::protocols::replicated_commit::Config) {
    let _ = &value.via;
    let _ = &value.acceptors;
    let _ = &value.vote_timeout;
    let _ = &value.ballot_timeout;
    let _ = &value.decision_timeout;
    let _ = &value.sites;
    let _ = &value.raft;
    let _ = &value.bugs;
}

fn members_434() {
    let _ = <splitbrain::protocols::replicated_commit::Disk>::promised;
    let _ = <splitbrain::protocols::replicated_commit::Disk>::life;
    let _ = <splitbrain::protocols::replicated_commit::Disk>::highest_round;
    let _ = <splitbrain::protocols::replicated_commit::Disk>::resource;
}

fn members_435(value: &splitbrain::protocols::replicated_commit::GroupChange) {
    let _ = matches!(value, splitbrain::protocols::replicated_commit::GroupChange::Made { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::GroupChange::Log { 0: _, 1: _, .. });
}

fn members_436() {
    let _ = <splitbrain::protocols::replicated_commit::Groups>::apply;
}

fn members_437(value: &splitbrain::protocols::replicated_commit::Lead) {
    let _ = &value.sites;
    let _ = &value.asked;
    let _ = &value.ballot;
    let _ = &value.heard;
    let _ = &value.begun;
    let _ = &value.phase;
}

fn members_438(value: &splitbrain::protocols::replicated_commit::Message) {
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Message::Prepare { txn: _, request: _, sites: _, age: _, steps: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Message::Phase2a { txn: _, sites: _, ballot: _, votes: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Message::Phase2b { txn: _, ballot: _, votes: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Message::Phase1a { txn: _, ballot: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Message::Phase1b { txn: _, ballot: _, accepted: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Message::Preempted { txn: _, ballot: _, promised: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Message::Decision { txn: _, decision: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Message::Inquire { txn: _, sites: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Message::Log { group: _, message: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Message::AskSite { site: _, txn: _, request: _, work: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Message::SiteVote { site: _, txn: _, vote: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Message::SiteDecision { site: _, txn: _, decision: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Message::SiteInquiry { site: _, txn: _, .. });
}

fn members_439(value: &splitbrain::protocols::replicated_commit::Phase) {
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Phase::Promises { promised: _, reported: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Phase::Votes { accepted: _, .. });
}

fn members_440(value: &splitbrain::protocols::replicated_commit::Timer) {
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Timer::Ballot { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Timer::Doubt { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Timer::Votes { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Timer::SiteDoubt { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Timer::Group { 0: _, 1: _, .. });
}

fn members_441(value: &splitbrain::protocols::replicated_commit::View) {
    let _ = &value.voting;
    let _ = &value.recovering;
    let _ = &value.waiting;
    let _ = &value.in_doubt;
    let _ = &value.finished;
    let _ = &value.leads;
}

fn members_442(value: &splitbrain::protocols::replicated_commit::Vote) {
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Vote::Prepared { reads: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Vote::Aborted { why: _, .. });
}

fn members_443() {
    let _ = <splitbrain::protocols::replicated_commit::Vote>::decision;
}

fn members_444(value: &splitbrain::protocols::replicated_commit::Why) {
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Why::Refused { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::replicated_commit::Why::Repeated { other: _, .. });
}

fn members_445() {
    let _ = <splitbrain::protocols::replicated_commit::Why>::words;
}

fn members_446(value: &splitbrain::protocols::sharded_log::Config) {
    let _ = &value.groups;
    let _ = &value.spare_groups;
    let _ = &value.replicas;
    let _ = &value.shards;
    let _ = &value.placement;
    let _ = &value.split_above;
    let _ = &value.changes;
    let _ = &value.random_changes;
    let _ = &value.change_every;
    let _ = &value.retry;
    let _ = &value.via;
    let _ = &value.raft;
    let _ = &value.multi_paxos;
    let _ = &value.bugs;
}

fn members_447(value: &splitbrain::protocols::sharded_log::Edit) {
    let _ = matches!(value, splitbrain::protocols::sharded_log::Edit::Join { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::sharded_log::Edit::Leave { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::sharded_log::Edit::Move { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::protocols::sharded_log::Edit::Split { 0: _, .. });
}

fn members_448(value: &splitbrain::protocols::three_phase_commit::Change) {
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Change::Epoch { epoch: _, .. });
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Change::PreCommit { txn: _, committable: _, .. });
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Change::Commit { txn: _, .. });
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Change::Abort { txn: _, .. });
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Change::GiveUp { request: _, .. });
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Change::Forget { txn: _, .. });
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Change::Hear { site: _, txn: _, .. });
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Change::Resource { 0: _, .. });
}

fn members_449(value: &splitbrain::protocols::three_phase_commit::Committable) {
    let _ = &value.request;
    let _ = &value.sites;
    let _ = &value.reply;
}

fn members_450(value: &splitbrain::protocols::three_phase_commit::Config) {
    let _ = &value.vote_timeout;
    let _ = &value.timeout;
    let _ = &value.resend;
    let _ = &value.bugs;
}

fn members_451() {
    let _ = <splitbrain::protocols::three_phase_commit::Disk>::epoch;
    let _ = <splitbrain::protocols::three_phase_commit::Disk>::resource;
}

fn members_452(value: &splitbrain::protocols::three_phase_commit::Message) {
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

fn members_453(value: &splitbrain::protocols::three_phase_commit::Round) {
    let _ = &value.reports;
    let _ = &value.unheard;
}

fn members_454(value: &splitbrain::protocols::three_phase_commit::Timer) {
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Timer::Votes { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Timer::Answers { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Timer::Resend { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::three_phase_commit::Timer::Doubt { 0: _, .. });
}

fn members_455(value: &splitbrain::protocols::three_phase_commit::View) {
    let _ = &value.voting;
    let _ = &value.precommitted;
    let _ = &value.unfinished;
    let _ = &value.waiting;
    let _ = &value.uncertain;
    let _ = &value.committable;
    let _ = &value.finished;
}

fn members_456(value: &splitbrain::protocols::three_phase_commit::Voting) {
    let _ = &value.request;
    let _ = &value.op;
    let _ = &value.sites;
    let _ = &value.yes;
}

fn members_457(value: &splitbrain::protocols::three_phase_commit::Watch) {
    let _ = &value.suspects;
    let _ = &value.round;
}

fn members_458(value: &splitbrain::protocols::two_phase_commit::Change) {
    let _ = matches!(value, splitbrain::protocols::two_phase_commit::Change::Epoch { epoch: _, .. });
    let _ = matches!(value, splitbrain::protocols::two_phase_commit::Change::Commit { txn: _, request: _, sites: _, reply: _, .. });
    let _ = matches!(value, splitbrain::protocols::two_phase_commit::Change::GiveUp { request: _, .. });
    let _ = matches!(value, splitbrain::protocols::two_phase_commit::Change::Forget { txn: _, .. });
    let _ = matches!(value, splitbrain::protocols::two_phase_commit::Change::Resource { 0: _, .. });
}

fn members_459(value: &splitbrain::protocols::two_phase_commit::Commit) {
    let _ = &value.sites;
}

fn members_460(value: &splitbrain::protocols::two_phase_commit::Config) {
    let _ = &value.vote_timeout;
    let _ = &value.decision_timeout;
    let _ = &value.resend;
    let _ = &value.cooperative;
    let _ = &value.bugs;
}

fn members_461() {
    let _ = <splitbrain::protocols::two_phase_commit::Disk>::epoch;
    let _ = <splitbrain::protocols::two_phase_commit::Disk>::resource;
}

fn members_462(value: &splitbrain::protocols::two_phase_commit::Message) {
    let _ = matches!(value, splitbrain::protocols::two_phase_commit::Message::Prepare { txn: _, request: _, age: _, sites: _, steps: _, .. });
    let _ = matches!(value, splitbrain::protocols::two_phase_commit::Message::Vote { txn: _, request: _, vote: _, .. });
    let _ = matches!(value, splitbrain::protocols::two_phase_commit::Message::Decision { txn: _, decision: _, .. });
    let _ = matches!(value, splitbrain::protocols::two_phase_commit::Message::Ack { txn: _, .. });
    let _ = matches!(value, splitbrain::protocols::two_phase_commit::Message::Inquire { txn: _, .. });
}

fn members_463(value: &splitbrain::protocols::two_phase_commit::Timer) {
    let _ = matches!(value, splitbrain::protocols::two_phase_commit::Timer::Votes { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::two_phase_commit::Timer::Acks { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::two_phase_commit::Timer::Doubt { 0: _, .. });
}

fn members_464(value: &splitbrain::protocols::two_phase_commit::View) {
    let _ = &value.voting;
    let _ = &value.unacknowledged;
    let _ = &value.waiting;
    let _ = &value.in_doubt;
    let _ = &value.finished;
}

fn members_465(value: &splitbrain::protocols::two_phase_commit::Voting) {
    let _ = &value.request;
    let _ = &value.op;
    let _ = &value.sites;
    let _ = &value.yes;
}

fn members_466(value: &splitbrain::protocols::views::Answers) {
    let _ = matches!(value, splitbrain::protocols::views::Answers::Copied { 0: _, .. });
}

fn members_467(value: &splitbrain::protocols::views::Change) {
    let _ = matches!(value, splitbrain::protocols::views::Change::Life { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::views::Change::Views { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::views::Change::Enter { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::views::Change::Append { index: _, entry: _, .. });
    let _ = matches!(value, splitbrain::protocols::views::Change::Truncate { last: _, .. });
    let _ = matches!(value, splitbrain::protocols::views::Change::Compact { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::views::Change::Install { 0: _, .. });
}

fn members_468(value: &splitbrain::protocols::views::Disk) {
    let _ = &value.life;
    let _ = &value.views;
    let _ = &value.view;
    let _ = &value.log;
}

fn members_469() {
    let _ = <splitbrain::protocols::views::Disk>::end;
}

fn members_470<T: splitbrain::protocols::views::Layout>() {
    let _ = <T as splitbrain::protocols::views::Layout>::ABOUT;
    let _ = <T as splitbrain::protocols::views::Layout>::SOURCE;
    let _ = <T as splitbrain::protocols::views::Layout>::BUGS;
    let _ = <T as splitbrain::protocols::views::Layout>::PASSES_ON;
    let _ = <T as splitbrain::protocols::views::Layout>::shared;
    let _ = <T as splitbrain::protocols::views::Layout>::raft;
    let _ = <T as splitbrain::protocols::views::Layout>::bugs;
    let _ = <T as splitbrain::protocols::views::Layout>::bug;
    let _ = <T as splitbrain::protocols::views::Layout>::features;
    let _ = <T as splitbrain::protocols::views::Layout>::not_guaranteed;
    let _ = <T as splitbrain::protocols::views::Layout>::check;
    let _ = <T as splitbrain::protocols::views::Layout>::source;
    let _ = <T as splitbrain::protocols::views::Layout>::committer;
    let _ = <T as splitbrain::protocols::views::Layout>::answers;
    let _ = <T as splitbrain::protocols::views::Layout>::reads;
    let _ = <T as splitbrain::protocols::views::Layout>::trusts_detector;
    let _ = <T as splitbrain::protocols::views::Layout>::makes;
}

fn members_471(value: &splitbrain::protocols::views::Message) {
    let _ = matches!(value, splitbrain::protocols::views::Message::Log { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::views::Message::Ping { view: _, end: _, .. });
    let _ = matches!(value, splitbrain::protocols::views::Message::NewView { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::views::Message::Propose { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::views::Message::Request { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::protocols::views::Message::Follow { view: _, start: _, end: _, .. });
    let _ = matches!(value, splitbrain::protocols::views::Message::Agreement { view: _, start: _, asked: _, last: _, .. });
    let _ = matches!(value, splitbrain::protocols::views::Message::Append { view: _, after: _, entries: _, commit: _, .. });
    let _ = matches!(value, splitbrain::protocols::views::Message::Appended { view: _, index: _, commit: _, .. });
    let _ = matches!(value, splitbrain::protocols::views::Message::Transfer { view: _, snapshot: _, .. });
    let _ = matches!(value, splitbrain::protocols::views::Message::Confirm { view: _, start: _, round: _, .. });
    let _ = matches!(value, splitbrain::protocols::views::Message::Confirmed { view: _, start: _, round: _, commit: _, .. });
}

fn members_472() {
    let _ = <splitbrain::protocols::views::Message>::view;
}

fn members_473(value: &splitbrain::protocols::views::Progress) {
    let _ = &value.next;
    let _ = &value.matched;
    let _ = &value.missed;
}

fn members_474(value: &splitbrain::protocols::views::Role) {
    let _ = matches!(value, splitbrain::protocols::views::Role::Backup { joined: _, .. });
}

fn members_475(value: &splitbrain::protocols::views::Shared) {
    let _ = &value.view_servers;
    let _ = &value.spares;
    let _ = &value.min_in_sync;
    let _ = &value.successor;
    let _ = &value.ping;
    let _ = &value.misses;
    let _ = &value.batch;
    let _ = &value.snapshot_every;
}

fn members_476() {
    let _ = <splitbrain::protocols::views::Shared>::is_view_server;
    let _ = <splitbrain::protocols::views::Shared>::view_servers;
    let _ = <splitbrain::protocols::views::Shared>::servers;
    let _ = <splitbrain::protocols::views::Shared>::first_view;
    let _ = <splitbrain::protocols::views::Shared>::dead_after;
}

fn members_477(value: &splitbrain::protocols::views::Shown) {
    let _ = &value.role;
    let _ = &value.view;
    let _ = &value.in_sync;
    let _ = &value.last_index;
    let _ = &value.commit;
    let _ = &value.applied;
}

fn members_478(value: &splitbrain::protocols::views::Timer) {
    let _ = matches!(value, splitbrain::protocols::views::Timer::Views { 0: _, .. });
}

fn members_479(value: &splitbrain::protocols::views::View) {
    let _ = &value.number;
    let _ = &value.in_sync;
}

fn members_480() {
    let _ = <splitbrain::protocols::views::View>::primary;
    let _ = <splitbrain::protocols::views::View>::next;
}

fn members_481<L>(value: &splitbrain::protocols::views::ViewNode<L>) {
    let _ = matches!(value, splitbrain::protocols::views::ViewNode::ViewServer { 0: _, .. });
    let _ = matches!(value, splitbrain::protocols::views::ViewNode::Server { 0: _, .. });
}

fn members_482(value: &splitbrain::registry::Entry) {
    let _ = &value.name;
    let _ = &value.about;
    let _ = &value.source;
    let _ = &value.family;
    let _ = &value.bugs;
    let _ = &value.sizes;
    let _ = &value.features;
    let _ = &value.not_under;
    let _ = &value.safe_only_in_time;
    let _ = &value.not_explored;
    let _ = &value.config_schema;
}

fn members_483() {
    let _ = <splitbrain::registry::Entry>::load;
    let _ = <splitbrain::registry::Entry>::swarm;
    let _ = <splitbrain::registry::Entry>::is_explorable;
    let _ = <splitbrain::registry::Entry>::explore;
    let _ = <splitbrain::registry::Entry>::invariants;
    let _ = <splitbrain::registry::Entry>::is_named;
}

fn members_484(value: &splitbrain::registry::FamilyInfo) {
    let _ = &value.name;
    let _ = &value.about;
    let _ = &value.invariants;
    let _ = &value.history_checks;
    let _ = &value.not_guaranteed;
    let _ = &value.measures;
    let _ = &value.facts;
    let _ = &value.operations;
}

fn members_485() {
    let _ = <splitbrain::registry::FamilyInfo>::checks;
}

fn members_486(value: &splitbrain::scenario::Blocks) {
    let _ = &value.fault;
}

fn members_487(value: &splitbrain::scenario::Difference) {
    let _ = &value.parts;
    let _ = &value.digests;
    let _ = &value.verdicts;
    let _ = &value.parting;
}

fn members_488() {
    let _ = <splitbrain::scenario::Difference>::sentence;
}

fn members_489(value: &splitbrain::scenario::Expect) {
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

fn members_490() {
    let _ = <splitbrain::scenario::Expect>::BREAKABLE;
    let _ = <splitbrain::scenario::Expect>::names;
    let _ = <splitbrain::scenario::Expect>::left_out;
    let _ = <splitbrain::scenario::Expect>::watched;
    let _ = <splitbrain::scenario::Expect>::bounds;
    let _ = <splitbrain::scenario::Expect>::of_variants;
    let _ = <splitbrain::scenario::Expect>::about_time;
}

fn members_491(value: &splitbrain::scenario::Finished) {
    let _ = &value.verdict;
    let _ = &value.summary;
    let _ = &value.history;
    let _ = &value.recording;
    let _ = &value.operations;
    let _ = &value.measured;
    let _ = &value.twice;
}

fn members_492() {
    let _ = <splitbrain::scenario::Finished>::shows_no_violation;
}

fn members_493(value: &splitbrain::scenario::Parting) {
    let _ = &value.entry;
    let _ = &value.lines;
}

fn members_494() {
    let _ = <splitbrain::scenario::Parting>::step;
    let _ = <splitbrain::scenario::Parting>::of;
}

fn members_495(value: &splitbrain::scenario::Plan) {
    let _ = &value.name;
    let _ = &value.about;
    let _ = &value.source;
}

fn members_496(value: &splitbrain::scenario::Problem) {
    let _ = &value.kind;
    let _ = &value.at;
    let _ = &value.key;
    let _ = &value.message;
}

fn members_497() {
    let _ = <splitbrain::scenario::Problem>::under;
}

fn members_498(value: &splitbrain::scenario::ProblemKind) {
    let _ = matches!(value, splitbrain::scenario::ProblemKind::UnknownKey { 0: _, .. });
    let _ = matches!(value, splitbrain::scenario::ProblemKind::UnknownName { 0: _, .. });
    let _ = matches!(value, splitbrain::scenario::ProblemKind::MissingKey { 0: _, .. });
}

fn members_499<T: splitbrain::scenario::Replay>() {
    let _ = <T as splitbrain::scenario::Replay>::count;
    let _ = <T as splitbrain::scenario::Replay>::groups;
    let _ = <T as splitbrain::scenario::Replay>::play;
}

fn members_500(value: &splitbrain::scenario::Replayed) {
    let _ = &value.summary;
    let _ = &value.steps;
    let _ = &value.recording;
}

fn members_501(value: &splitbrain::scenario::RunConfig) {
    let _ = &value.length;
    let _ = &value.after_faults;
    let _ = &value.events;
    let _ = &value.survivors;
    let _ = &value.redraw;
    let _ = &value.draws;
}

fn members_502<T: splitbrain::scenario::Runnable>() {
    let _ = <T as splitbrain::scenario::Runnable>::measure;
    let _ = <T as splitbrain::scenario::Runnable>::steps;
    let _ = <T as splitbrain::scenario::Runnable>::measures;
    let _ = <T as splitbrain::scenario::Runnable>::scenario;
    let _ = <T as splitbrain::scenario::Runnable>::config;
    let _ = <T as splitbrain::scenario::Runnable>::base_timeout;
    let _ = <T as splitbrain::scenario::Runnable>::is_external;
    let _ = <T as splitbrain::scenario::Runnable>::may_differ;
}

fn members_503(value: &splitbrain::scenario::Scenario) {
    let _ = &value.id;
    let _ = &value.origin;
    let _ = &value.overrides;
    let _ = &value.file;
    let _ = &value.drawn;
    let _ = &value.text;
}

fn members_504() {
    let _ = <splitbrain::scenario::Scenario>::builder;
    let _ = <splitbrain::scenario::Scenario>::without_faults;
    let _ = <splitbrain::scenario::Scenario>::read;
    let _ = <splitbrain::scenario::Scenario>::parse;
    let _ = <splitbrain::scenario::Scenario>::read_so_far;
}

fn members_505() {
    let _ = <splitbrain::scenario::ScenarioBuilder>::build;
}

fn members_506(value: &splitbrain::scenario::ScenarioError) {
    let _ = &value.origin;
    let _ = &value.problems;
    let _ = &value.text;
}

fn members_507() {
    let _ = <splitbrain::scenario::ScenarioError>::position;
}

fn members_508(value: &splitbrain::scenario::ScenarioFile) {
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
    let _ = &value.lenient;
    let _ = &value.run;
    let _ = &value.seed;
    let _ = &value.seeds;
    let _ = &value.swarm;
    let _ = &value.expect;
}

fn members_509() {
    let _ = <splitbrain::scenario::ScenarioFile>::seeds_to_run;
    let _ = <splitbrain::scenario::ScenarioFile>::seeds_to_sweep;
    let _ = <splitbrain::scenario::ScenarioFile>::played;
}

fn members_510(value: &splitbrain::scenario::Seed) {
    let _ = &value.0;
}

fn members_511(value: &splitbrain::scenario::SeedRange) {
    let _ = &value.first;
    let _ = &value.last;
}

fn members_512() {
    let _ = <splitbrain::scenario::SeedRange>::only;
    let _ = <splitbrain::scenario::SeedRange>::count;
    let _ = <splitbrain::scenario::SeedRange>::all;
}

fn members_513<T: splitbrain::scenario::Seeded>() {
    let _ = <T as splitbrain::scenario::Seeded>::run;
    let _ = <T as splitbrain::scenario::Seeded>::run_twice;
    let _ = <T as splitbrain::scenario::Seeded>::lint;
    let _ = <T as splitbrain::scenario::Seeded>::find_parting;
}

fn members_514<T>(value: &splitbrain::scenario::Strict<T>) {
    let _ = &value.origin;
    let _ = &value.text;
    let _ = &value.file;
}

fn members_515(value: &splitbrain::scenario::Twice) {
    let _ = matches!(value, splitbrain::scenario::Twice::Differs { 0: _, .. });
}

fn members_516(value: &splitbrain::scenario::Verdict) {
    let _ = &value.kind;
    let _ = &value.reasons;
    let _ = &value.unmet;
}

fn members_517() {
    let _ = <splitbrain::scenario::Verdict>::on;
}

fn members_518() {
    let _ = <splitbrain::scenario::VerdictKind>::exit_code;
    let _ = <splitbrain::scenario::VerdictKind>::badness;
}

fn members_519(value: &splitbrain::scenario::schema::ProtocolWords) {
    let _ = &value.name;
    let _ = &value.config;
    let _ = &value.checks;
    let _ = &value.facts;
    let _ = &value.operations;
}

fn members_520(value: &splitbrain::search::cause::Branching) {
    let _ = &value.step;
    let _ = &value.time;
    let _ = &value.failing;
    let _ = &value.lowest;
}

fn members_521(value: &splitbrain::search::crash_points::CrashPoint) {
    let _ = &value.kind;
    let _ = &value.fault;
}

fn members_522(value: &splitbrain::search::crash_points::Crashed) {
    let _ = &value.failure;
    let _ = &value.undecided;
    let _ = &value.bugs;
}

fn members_523(value: &splitbrain::search::crash_points::StepKind) {
    let _ = &value.begins;
    let _ = &value.writes;
    let _ = &value.sends;
}

fn members_524(value: &splitbrain::search::explore::Exploration) {
    let _ = &value.report;
    let _ = &value.constraint;
    let _ = &value.expects;
    let _ = &value.ruled_out;
    let _ = &value.vacuous;
}

fn members_525(value: &splitbrain::search::explore::Limits) {
    let _ = &value.depth;
    let _ = &value.states;
    let _ = &value.memory;
    let _ = &value.crashes;
    let _ = &value.requests;
    let _ = &value.constraint;
    let _ = &value.bag;
}

fn members_526(value: &splitbrain::search::explore::Report) {
    let _ = &value.distinct;
    let _ = &value.generated;
    let _ = &value.runs;
    let _ = &value.depth;
    let _ = &value.local_states;
    let _ = &value.ended;
    let _ = &value.beyond;
    let _ = &value.reached;
    let _ = &value.beyond_start;
    let _ = &value.watched;
    let _ = &value.checked;
    let _ = &value.violation;
}

fn members_527() {
    let _ = <splitbrain::search::explore::Report>::ALTERNATIVES_MAX;
    let _ = <splitbrain::search::explore::Report>::complete;
}

fn members_528<N: splitbrain::search::explore::Explorable>(value: &splitbrain::search::explore::Search<N>) {
    let _ = &value.nodes;
    let _ = &value.config;
    let _ = &value.messages;
    let _ = &value.crashes;
    let _ = &value.requests;
    let _ = &value.depth;
    let _ = &value.states;
    let _ = &value.memory;
    let _ = &value.limit;
    let _ = &value.except;
    let _ = &value.watched;
}

fn members_529<N: splitbrain::search::explore::Explorable>() {
    let _ = <splitbrain::search::explore::Search<N>>::new;
}

fn members_530(value: &splitbrain::search::explore::Violation) {
    let _ = &value.invariant;
    let _ = &value.evidence;
    let _ = &value.schedule;
}

fn members_531(value: &splitbrain::search::hunt::Candidate) {
    let _ = &value.plan;
    let _ = &value.swarm;
}

fn members_532(value: &splitbrain::search::hunt::Found) {
    let _ = &value.seed;
    let _ = &value.after;
    let _ = &value.drawn;
    let _ = &value.reason;
    let _ = &value.evidence;
    let _ = &value.by_plan;
}

fn members_533(value: &splitbrain::search::hunt::Hunt) {
    let _ = &value.tallies;
    let _ = &value.count;
    let _ = &value.found;
    let _ = &value.bugs;
    let _ = &value.sometimes;
}

fn members_534(value: &splitbrain::search::hunt::Method) {
    let _ = &value.first;
    let _ = &value.guided;
}

fn members_535(value: &splitbrain::search::hunt::Tally) {
    let _ = &value.seeds;
    let _ = &value.new;
    let _ = &value.failed;
    let _ = &value.undecided;
}

fn members_536(value: &splitbrain::search::measured::Measured) {
    let _ = &value.seed;
    let _ = &value.verdict;
    let _ = &value.cause;
    let _ = &value.steps;
    let _ = &value.begun;
    let _ = &value.done;
    let _ = &value.median_latency;
    let _ = &value.latency_99;
    let _ = &value.unavailable;
    let _ = &value.recovery;
    let _ = &value.messages;
    let _ = &value.leader_changes;
}

fn members_537(value: &splitbrain::search::outcomes::Outcome) {
    let _ = &value.shown;
    let _ = &value.count;
    let _ = &value.seed;
    let _ = &value.steps;
}

fn members_538() {
    let _ = <splitbrain::search::outcomes::Shown>::of;
}

fn members_539(value: &splitbrain::search::shrink::Failure) {
    let _ = &value.file;
    let _ = &value.steps;
    let _ = &value.time;
    let _ = &value.reason;
    let _ = &value.evidence;
    let _ = &value.is_external;
}

fn members_540() {
    let _ = <splitbrain::search::shrink::Failure>::seed;
}

fn members_541(value: &splitbrain::search::shrink::Part) {
    let _ = &value.name;
    let _ = &value.tried;
    let _ = &value.failed;
}

fn members_542(value: &splitbrain::search::shrink::Reason) {
    let _ = &value.check;
}

fn members_543() {
    let _ = <splitbrain::search::shrink::Reason>::new;
    let _ = <splitbrain::search::shrink::Reason>::of;
    let _ = <splitbrain::search::shrink::Reason>::nondeterminism;
    let _ = <splitbrain::search::shrink::Reason>::is_stall;
}

fn members_544(value: &splitbrain::search::shrink::Remaining) {
    let _ = &value.steps;
    let _ = &value.all_needed;
}

fn members_545(value: &splitbrain::search::swarm::Choices) {
    let _ = &value.sizes;
    let _ = &value.features;
    let _ = &value.operations;
    let _ = &value.any_network;
}

fn members_546() {
    let _ = <splitbrain::search::swarm::Swarm>::new;
    let _ = <splitbrain::search::swarm::Swarm>::tests_a_feature;
    let _ = <splitbrain::search::swarm::Swarm>::draw;
    let _ = <splitbrain::search::swarm::Swarm>::draw_again;
}

fn members_547(value: &splitbrain::search::sweep::BugTotal) {
    let _ = &value.bug;
    let _ = &value.acted;
    let _ = &value.seeds;
}

fn members_548(value: &splitbrain::search::sweep::Group) {
    let _ = &value.kind;
    let _ = &value.cause;
    let _ = &value.count;
    let _ = &value.seeds;
    let _ = &value.shortest;
    let _ = &value.shortest_steps;
    let _ = &value.evidence;
}

fn members_549(value: &splitbrain::search::sweep::Operations) {
    let _ = &value.begun;
    let _ = &value.done;
    let _ = &value.latency_sum;
    let _ = &value.longest_gap;
}

fn members_550(value: &splitbrain::search::sweep::Progress) {
    let _ = &value.latest;
    let _ = &value.count;
    let _ = &value.failed;
}

fn members_551() {
    let _ = <splitbrain::search::sweep::Repeat>::has;
}

fn members_552(value: &splitbrain::search::sweep::Repeated) {
    let _ = &value.seeds;
    let _ = &value.differing;
    let _ = &value.named;
    let _ = &value.difference;
    let _ = &value.all;
}

fn members_553(value: &splitbrain::search::sweep::SweepReport) {
    let _ = &value.seeds;
    let _ = &value.asked;
    let _ = &value.interrupted;
    let _ = &value.count;
    let _ = &value.passed;
    let _ = &value.vacuous;
    let _ = &value.found;
    let _ = &value.outcomes;
    let _ = &value.failures;
    let _ = &value.steps;
    let _ = &value.operations;
    let _ = &value.faults;
    let _ = &value.bugs;
    let _ = &value.reached;
    let _ = &value.twice;
    let _ = &value.digest;
    let _ = &value.verdict;
    let _ = &value.reasons;
}

fn members_554(value: &splitbrain::spec::asynchronous_replication::Epoch) {
    let _ = &value.0;
}

fn members_555() {
    let _ = <splitbrain::spec::asynchronous_replication::Epoch>::next;
}

fn members_556(value: &splitbrain::spec::asynchronous_replication::Position) {
    let _ = &value.id;
    let _ = &value.offset;
}

fn members_557() {
    let _ = <splitbrain::spec::asynchronous_replication::Position>::next;
}

fn members_558(value: &splitbrain::spec::asynchronous_replication::ReplicationFact) {
    let _ = matches!(value, splitbrain::spec::asynchronous_replication::ReplicationFact::Began { epoch: _, position: _, continues: _, state: _, .. });
    let _ = matches!(value, splitbrain::spec::asynchronous_replication::ReplicationFact::Changed { position: _, write: _, state: _, .. });
    let _ = matches!(value, splitbrain::spec::asynchronous_replication::ReplicationFact::Replicated { position: _, state: _, .. });
    let _ = matches!(value, splitbrain::spec::asynchronous_replication::ReplicationFact::Copied { position: _, state: _, .. });
    let _ = matches!(value, splitbrain::spec::asynchronous_replication::ReplicationFact::Restored { position: _, state: _, .. });
    let _ = matches!(value, splitbrain::spec::asynchronous_replication::ReplicationFact::Demoted { epoch: _, master: _, .. });
    let _ = matches!(value, splitbrain::spec::asynchronous_replication::ReplicationFact::Voted { epoch: _, candidate: _, .. });
    let _ = matches!(value, splitbrain::spec::asynchronous_replication::ReplicationFact::Suspected { epoch: _, master: _, .. });
    let _ = matches!(value, splitbrain::spec::asynchronous_replication::ReplicationFact::Chosen { epoch: _, server: _, position: _, highest: _, .. });
    let _ = matches!(value, splitbrain::spec::asynchronous_replication::ReplicationFact::Stored { write: _, version: _, .. });
    let _ = matches!(value, splitbrain::spec::asynchronous_replication::ReplicationFact::Loaded { key: _, version: _, .. });
}

fn members_559(value: &splitbrain::spec::asynchronous_replication::ReplicationId) {
    let _ = &value.epoch;
    let _ = &value.start;
}

fn members_560(value: &splitbrain::spec::asynchronous_replication::Write) {
    let _ = matches!(value, splitbrain::spec::asynchronous_replication::Write::Execute { request: _, op: _, expires: _, .. });
    let _ = matches!(value, splitbrain::spec::asynchronous_replication::Write::Expire { key: _, now: _, .. });
    let _ = matches!(value, splitbrain::spec::asynchronous_replication::Write::Evict { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::asynchronous_replication::Write::Fill { key: _, value: _, version: _, expires: _, .. });
    let _ = matches!(value, splitbrain::spec::asynchronous_replication::Write::Invalidate { key: _, version: _, .. });
}

fn members_561() {
    let _ = <splitbrain::spec::asynchronous_replication::Write>::key;
}

fn members_562(value: &splitbrain::spec::atomic_commit::CommitFact) {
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

fn members_563(value: &splitbrain::spec::atomic_commit::Element) {
    let _ = &value.0;
}

fn members_564(value: &splitbrain::spec::atomic_commit::Key) {
    let _ = matches!(value, splitbrain::spec::atomic_commit::Key::List { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::atomic_commit::Key::Account { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::atomic_commit::Key::Ring { place: _, length: _, .. });
}

fn members_565() {
    let _ = <splitbrain::spec::atomic_commit::Key>::site;
    let _ = <splitbrain::spec::atomic_commit::Key>::initial;
}

fn members_566(value: &splitbrain::spec::atomic_commit::Op) {
    let _ = &value.steps;
}

fn members_567() {
    let _ = <splitbrain::spec::atomic_commit::Op>::sites;
    let _ = <splitbrain::spec::atomic_commit::Op>::part;
}

fn members_568(value: &splitbrain::spec::atomic_commit::Part) {
    let _ = matches!(value, splitbrain::spec::atomic_commit::Part::Site { 0: _, .. });
}

fn members_569(value: &splitbrain::spec::atomic_commit::Reply) {
    let _ = matches!(value, splitbrain::spec::atomic_commit::Reply::Committed { 0: _, .. });
}

fn members_570(value: &splitbrain::spec::atomic_commit::Site) {
    let _ = &value.0;
}

fn members_571(value: &splitbrain::spec::atomic_commit::Step) {
    let _ = matches!(value, splitbrain::spec::atomic_commit::Step::Read { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::atomic_commit::Step::Append { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::spec::atomic_commit::Step::Add { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::spec::atomic_commit::Step::Relink { 0: _, 1: _, 2: _, .. });
}

fn members_572() {
    let _ = <splitbrain::spec::atomic_commit::Step>::key;
    let _ = <splitbrain::spec::atomic_commit::Step>::only_reads;
}

fn members_573(value: &splitbrain::spec::atomic_commit::Txn) {
    let _ = &value.epoch;
    let _ = &value.number;
}

fn members_574(value: &splitbrain::spec::atomic_commit::Value) {
    let _ = matches!(value, splitbrain::spec::atomic_commit::Value::List { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::atomic_commit::Value::Number { 0: _, .. });
}

fn members_575() {
    let _ = <splitbrain::spec::atomic_commit::recorded::RecordedTransactions>::of;
    let _ = <splitbrain::spec::atomic_commit::recorded::RecordedTransactions>::count;
    let _ = <splitbrain::spec::atomic_commit::recorded::RecordedTransactions>::check;
}

fn members_576(value: &splitbrain::spec::atomic_commit::strict_serializable::OfTransactions) {
    let _ = &value.verdict;
    let _ = &value.transactions;
}

fn members_577(value: &splitbrain::spec::batch_jobs::JobFact) {
    let _ = matches!(value, splitbrain::spec::batch_jobs::JobFact::Began { job: _, program: _, resumed: _, .. });
    let _ = matches!(value, splitbrain::spec::batch_jobs::JobFact::Started { task: _, worker: _, backup: _, local: _, .. });
    let _ = matches!(value, splitbrain::spec::batch_jobs::JobFact::Stopped { task: _, worker: _, .. });
    let _ = matches!(value, splitbrain::spec::batch_jobs::JobFact::Completed { task: _, .. });
    let _ = matches!(value, splitbrain::spec::batch_jobs::JobFact::Reopened { task: _, .. });
    let _ = matches!(value, splitbrain::spec::batch_jobs::JobFact::Skipped { line: _, .. });
    let _ = matches!(value, splitbrain::spec::batch_jobs::JobFact::Committed { job: _, task: _, maps: _, output: _, .. });
    let _ = matches!(value, splitbrain::spec::batch_jobs::JobFact::Finished { took: _, .. });
}

fn members_578(value: &splitbrain::spec::batch_jobs::Output) {
    let _ = &value.0;
}

fn members_579(value: &splitbrain::spec::batch_jobs::Task) {
    let _ = matches!(value, splitbrain::spec::batch_jobs::Task::Load { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::batch_jobs::Task::Map { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::batch_jobs::Task::Reduce { 0: _, .. });
}

fn members_580(value: &splitbrain::spec::chunked_files::Chunk) {
    let _ = &value.0;
}

fn members_581(value: &splitbrain::spec::chunked_files::Extent) {
    let _ = &value.chunk;
    let _ = &value.order;
    let _ = &value.offset;
    let _ = &value.replicas;
}

fn members_582(value: &splitbrain::spec::chunked_files::FileFact) {
    let _ = matches!(value, splitbrain::spec::chunked_files::FileFact::TookOver { index: _, at: _, .. });
    let _ = matches!(value, splitbrain::spec::chunked_files::FileFact::Executed { index: _, request: _, .. });
    let _ = matches!(value, splitbrain::spec::chunked_files::FileFact::Allocated { index: _, path: _, position: _, chunk: _, .. });
    let _ = matches!(value, splitbrain::spec::chunked_files::FileFact::Versioned { index: _, chunk: _, version: _, replicas: _, .. });
    let _ = matches!(value, splitbrain::spec::chunked_files::FileFact::Granted { chunk: _, version: _, at: _, since: _, .. });
    let _ = matches!(value, splitbrain::spec::chunked_files::FileFact::Reclaimed { chunk: _, at: _, .. });
    let _ = matches!(value, splitbrain::spec::chunked_files::FileFact::Released { chunk: _, version: _, .. });
    let _ = matches!(value, splitbrain::spec::chunked_files::FileFact::Located { chunk: _, version: _, replicas: _, shadow: _, .. });
    let _ = matches!(value, splitbrain::spec::chunked_files::FileFact::CacheUsed { age: _, .. });
    let _ = matches!(value, splitbrain::spec::chunked_files::FileFact::Cloned { chunk: _, .. });
    let _ = matches!(value, splitbrain::spec::chunked_files::FileFact::Dropped { chunk: _, corrupt: _, .. });
    let _ = matches!(value, splitbrain::spec::chunked_files::FileFact::Stored { chunk: _, version: _, serial: _, blocks: _, .. });
    let _ = matches!(value, splitbrain::spec::chunked_files::FileFact::Ordered { chunk: _, version: _, serial: _, offset: _, blocks: _, at: _, .. });
}

fn members_583(value: &splitbrain::spec::chunked_files::Op) {
    let _ = matches!(value, splitbrain::spec::chunked_files::Op::Create { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::chunked_files::Op::Delete { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::chunked_files::Op::Rename { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::spec::chunked_files::Op::Snapshot { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::spec::chunked_files::Op::Write { 0: _, 1: _, 2: _, .. });
    let _ = matches!(value, splitbrain::spec::chunked_files::Op::Append { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::spec::chunked_files::Op::Read { 0: _, 1: _, .. });
}

fn members_584(value: &splitbrain::spec::chunked_files::Path) {
    let _ = &value.0;
}

fn members_585(value: &splitbrain::spec::chunked_files::Reply) {
    let _ = matches!(value, splitbrain::spec::chunked_files::Reply::Written { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::chunked_files::Reply::Data { 0: _, 1: _, 2: _, .. });
}

fn members_586(value: &splitbrain::spec::consensus::Ballot) {
    let _ = &value.round;
    let _ = &value.node;
}

fn members_587(value: &splitbrain::spec::consensus::ConsensusFact) {
    let _ = matches!(value, splitbrain::spec::consensus::ConsensusFact::Configured { acceptor: _, learner: _, phase1: _, phase2: _, .. });
    let _ = matches!(value, splitbrain::spec::consensus::ConsensusFact::Asked { request: _, op: _, .. });
    let _ = matches!(value, splitbrain::spec::consensus::ConsensusFact::Began { decree: _, ballot: _, .. });
    let _ = matches!(value, splitbrain::spec::consensus::ConsensusFact::Promised { decree: _, ballot: _, .. });
    let _ = matches!(value, splitbrain::spec::consensus::ConsensusFact::Issued { decree: _, ballot: _, value: _, .. });
    let _ = matches!(value, splitbrain::spec::consensus::ConsensusFact::Accepted { decree: _, ballot: _, value: _, .. });
    let _ = matches!(value, splitbrain::spec::consensus::ConsensusFact::Learned { decree: _, value: _, .. });
}

fn members_588(value: &splitbrain::spec::consensus::Decided) {
    let _ = &value.decree;
    let _ = &value.value;
}

fn members_589(value: &splitbrain::spec::consensus::Decree) {
    let _ = &value.0;
}

fn members_590() {
    let _ = <splitbrain::spec::consensus::Decree>::next;
}

fn members_591(value: &splitbrain::spec::consensus::Op) {
    let _ = matches!(value, splitbrain::spec::consensus::Op::Propose { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::spec::consensus::Op::Learn { 0: _, .. });
}

fn members_592() {
    let _ = <splitbrain::spec::consensus::Op>::decree;
}

fn members_593(value: &splitbrain::spec::consensus::Value) {
    let _ = &value.0;
}

fn members_594(value: &splitbrain::spec::consensus::Vote) {
    let _ = &value.ballot;
    let _ = &value.value;
}

fn members_595(value: &splitbrain::spec::echo::EchoFact) {
    let _ = matches!(value, splitbrain::spec::echo::EchoFact::Asked { request: _, word: _, .. });
    let _ = matches!(value, splitbrain::spec::echo::EchoFact::Noted { request: _, word: _, .. });
}

fn members_596(value: &splitbrain::spec::family::Doubt) {
    let _ = matches!(value, splitbrain::spec::family::Doubt::Begins { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::family::Doubt::Ends { 0: _, .. });
}

fn members_597(value: &splitbrain::spec::family::FactRoles) {
    let _ = &value.append;
    let _ = &value.promise;
    let _ = &value.lead;
    let _ = &value.suspect;
}

fn members_598(value: &splitbrain::spec::family::FactShape) {
    let _ = &value.name;
    let _ = &value.fields;
    let _ = &value.forms;
    let _ = &value.about;
}

fn members_599<T: splitbrain::spec::family::FamilySpec>() {
    let _ = <T as splitbrain::spec::family::FamilySpec>::NAME;
    let _ = <T as splitbrain::spec::family::FamilySpec>::ABOUT;
    let _ = <T as splitbrain::spec::family::FamilySpec>::INVARIANTS;
    let _ = <T as splitbrain::spec::family::FamilySpec>::FACTS;
    let _ = <T as splitbrain::spec::family::FamilySpec>::OPERATIONS;
    let _ = <T as splitbrain::spec::family::FamilySpec>::PROVING;
    let _ = <T as splitbrain::spec::family::FamilySpec>::RETRIES;
    let _ = <T as splitbrain::spec::family::FamilySpec>::HAS_LEADERS;
    let _ = <T as splitbrain::spec::family::FamilySpec>::HAS_GROUPS;
    let _ = <T as splitbrain::spec::family::FamilySpec>::HAS_DOUBTS;
    let _ = <T as splitbrain::spec::family::FamilySpec>::FACT_ROLES;
    let _ = <T as splitbrain::spec::family::FamilySpec>::HISTORY_CHECKS;
    let _ = <T as splitbrain::spec::family::FamilySpec>::MEASURES;
    let _ = <T as splitbrain::spec::family::FamilySpec>::fact_kind;
    let _ = <T as splitbrain::spec::family::FamilySpec>::can_be_required;
    let _ = <T as splitbrain::spec::family::FamilySpec>::leads;
    let _ = <T as splitbrain::spec::family::FamilySpec>::leads_group;
    let _ = <T as splitbrain::spec::family::FamilySpec>::doubt;
    let _ = <T as splitbrain::spec::family::FamilySpec>::obligation;
    let _ = <T as splitbrain::spec::family::FamilySpec>::suffice;
    let _ = <T as splitbrain::spec::family::FamilySpec>::survivors;
    let _ = <T as splitbrain::spec::family::FamilySpec>::serves;
    let _ = <T as splitbrain::spec::family::FamilySpec>::is_progress;
    let _ = <T as splitbrain::spec::family::FamilySpec>::reads_only;
    let _ = <T as splitbrain::spec::family::FamilySpec>::depends_on_others;
    let _ = <T as splitbrain::spec::family::FamilySpec>::applies;
    let _ = <T as splitbrain::spec::family::FamilySpec>::exported;
    let _ = <T as splitbrain::spec::family::FamilySpec>::exported_model;
    let _ = <T as splitbrain::spec::family::FamilySpec>::parse_op;
}

fn members_600(value: &splitbrain::spec::family::Invariant) {
    let _ = &value.name;
    let _ = &value.meaning;
    let _ = &value.source;
}

fn members_601(value: &splitbrain::spec::family::Leadership) {
    let _ = matches!(value, splitbrain::spec::family::Leadership::Begins { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::family::Leadership::Ends { 0: _, .. });
}

fn members_602(value: &splitbrain::spec::family::Obligation) {
    let _ = matches!(value, splitbrain::spec::family::Obligation::Made { number: _, what: _, .. });
    let _ = matches!(value, splitbrain::spec::family::Obligation::MetBefore { 0: _, .. });
}

fn members_603<T: splitbrain::spec::field::FieldValue>() {
    let _ = <T as splitbrain::spec::field::FieldValue>::FORMS;
}

fn members_604<O, R>(value: &splitbrain::spec::history::Event<O, R>) {
    let _ = &value.time;
    let _ = &value.process;
    let _ = &value.request;
    let _ = &value.op;
    let _ = &value.stage;
    let _ = &value.rank;
}

fn members_605(value: &splitbrain::spec::history::Operation) {
    let _ = &value.begun;
    let _ = &value.done;
}

fn members_606<R>(value: &splitbrain::spec::history::Stage<R>) {
    let _ = matches!(value, splitbrain::spec::history::Stage::Ok { 0: _, .. });
}

fn members_607(value: &splitbrain::spec::history_check::Checked) {
    let _ = &value.count;
    let _ = &value.verdict;
}

fn members_608(value: &splitbrain::spec::history_check::Failure) {
    let _ = matches!(value, splitbrain::spec::history_check::Failure::Violated { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::spec::history_check::Failure::Undecided { 0: _, .. });
}

fn members_609<F: splitbrain::node::Family>(value: &splitbrain::spec::history_check::HistoryCheck<F>) {
    let _ = &value.invariant;
    let _ = &value.guaranteed;
    let _ = &value.check;
}

fn members_610(value: &splitbrain::spec::load_balancing::BalancerFact) {
    let _ = matches!(value, splitbrain::spec::load_balancing::BalancerFact::Probed { sent: _, completed: _, failed: _, in_flight: _, .. });
    let _ = matches!(value, splitbrain::spec::load_balancing::BalancerFact::Rated { backend: _, share: _, .. });
    let _ = matches!(value, splitbrain::spec::load_balancing::BalancerFact::Ejected { backend: _, .. });
    let _ = matches!(value, splitbrain::spec::load_balancing::BalancerFact::Unrouted { request: _, .. });
    let _ = matches!(value, splitbrain::spec::load_balancing::BalancerFact::Picked { request: _, kind: _, backend: _, rival: _, in_flight: _, .. });
    let _ = matches!(value, splitbrain::spec::load_balancing::BalancerFact::Ended { backend: _, ok: _, .. });
    let _ = matches!(value, splitbrain::spec::load_balancing::BalancerFact::Served { request: _, .. });
}

fn members_611(value: &splitbrain::spec::load_balancing::Op) {
    let _ = &value.is_idempotent;
    let _ = &value.key;
    let _ = &value.number;
}

fn members_612(value: &splitbrain::spec::measure::Arguments) {
    let _ = &value.nodes;
    let _ = &value.times;
}

fn members_613() {
    let _ = <splitbrain::spec::measure::Arguments>::time;
}

fn members_614<F: splitbrain::node::Family>(value: &splitbrain::spec::measure::Measure<F>) {
    let _ = &value.info;
    let _ = &value.sample;
}

fn members_615(value: &splitbrain::spec::measure::MeasureInfo) {
    let _ = &value.name;
    let _ = &value.about;
    let _ = &value.title;
    let _ = &value.unit;
    let _ = &value.is_root;
    let _ = &value.times;
}

fn members_616(value: &splitbrain::spec::mutual_exclusion::Fence) {
    let _ = &value.0;
}

fn members_617() {
    let _ = <splitbrain::spec::mutual_exclusion::Fence>::before;
    let _ = <splitbrain::spec::mutual_exclusion::Fence>::next;
    let _ = <splitbrain::spec::mutual_exclusion::Fence>::number;
}

fn members_618(value: &splitbrain::spec::mutual_exclusion::Lock) {
    let _ = &value.0;
}

fn members_619(value: &splitbrain::spec::mutual_exclusion::LockFact) {
    let _ = matches!(value, splitbrain::spec::mutual_exclusion::LockFact::Queued { lock: _, owner: _, .. });
    let _ = matches!(value, splitbrain::spec::mutual_exclusion::LockFact::Dequeued { lock: _, owner: _, .. });
    let _ = matches!(value, splitbrain::spec::mutual_exclusion::LockFact::Woken { lock: _, owner: _, gone: _, .. });
    let _ = matches!(value, splitbrain::spec::mutual_exclusion::LockFact::Granted { lock: _, owner: _, fence: _, expires: _, .. });
    let _ = matches!(value, splitbrain::spec::mutual_exclusion::LockFact::Expired { lock: _, owner: _, .. });
    let _ = matches!(value, splitbrain::spec::mutual_exclusion::LockFact::Dropped { lock: _, owner: _, .. });
    let _ = matches!(value, splitbrain::spec::mutual_exclusion::LockFact::Released { lock: _, owner: _, by: _, .. });
    let _ = matches!(value, splitbrain::spec::mutual_exclusion::LockFact::Acquired { lock: _, owner: _, fence: _, .. });
    let _ = matches!(value, splitbrain::spec::mutual_exclusion::LockFact::Left { lock: _, owner: _, .. });
    let _ = matches!(value, splitbrain::spec::mutual_exclusion::LockFact::Entered { lock: _, owner: _, fence: _, .. });
    let _ = matches!(value, splitbrain::spec::mutual_exclusion::LockFact::Counted { lock: _, owner: _, request: _, count: _, .. });
    let _ = matches!(value, splitbrain::spec::mutual_exclusion::LockFact::Fenced { lock: _, owner: _, fence: _, .. });
}

fn members_620(value: &splitbrain::spec::mutual_exclusion::Op) {
    let _ = &value.0;
}

fn members_621(value: &splitbrain::spec::mutual_exclusion::Owner) {
    let _ = &value.node;
    let _ = &value.life;
    let _ = &value.number;
}

fn members_622(value: &splitbrain::spec::oracle::Backlog) {
    let _ = &value.missing;
    let _ = &value.unseen;
}

fn members_623(value: &splitbrain::spec::oracle::CheckResults) {
    let _ = &value.violated;
}

fn members_624() {
    let _ = <splitbrain::spec::oracle::CheckResults>::new;
    let _ = <splitbrain::spec::oracle::CheckResults>::check;
    let _ = <splitbrain::spec::oracle::CheckResults>::met;
    let _ = <splitbrain::spec::oracle::CheckResults>::counts;
}

fn members_625<F: splitbrain::node::Family>(value: &splitbrain::spec::oracle::Observed<F>) {
    let _ = matches!(value, splitbrain::spec::oracle::Observed::Fact { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::spec::oracle::Observed::Asked { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::spec::oracle::Observed::Answered { 0: _, 1: _, 2: _, .. });
    let _ = matches!(value, splitbrain::spec::oracle::Observed::Crashed { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::oracle::Observed::Restarted { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::oracle::Observed::Lost { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::oracle::Observed::Holds { 0: _, 1: _, .. });
}

fn members_626(value: &splitbrain::spec::pattern::Pattern) {
    let _ = &value.fact;
    let _ = &value.fields;
    let _ = &value.times;
}

fn members_627() {
    let _ = <splitbrain::spec::pattern::Pattern>::one;
}

fn members_628(value: &splitbrain::spec::placement::Answer) {
    let _ = &value.view;
    let _ = &value.said;
}

fn members_629(value: &splitbrain::spec::placement::Op) {
    let _ = matches!(value, splitbrain::spec::placement::Op::Lookup { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::placement::Op::Join { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::placement::Op::Leave { 0: _, .. });
}

fn members_630(value: &splitbrain::spec::placement::OwnershipSnapshot) {
    let _ = &value.changed;
    let _ = &value.outside;
    let _ = &value.owners;
}

fn members_631(value: &splitbrain::spec::placement::PlacementFact) {
    let _ = matches!(value, splitbrain::spec::placement::PlacementFact::Configured { rules: _, member: _, weight: _, zone: _, .. });
    let _ = matches!(value, splitbrain::spec::placement::PlacementFact::Ordered { about: _, standing: _, .. });
    let _ = matches!(value, splitbrain::spec::placement::PlacementFact::Noted { about: _, standing: _, .. });
    let _ = matches!(value, splitbrain::spec::placement::PlacementFact::Suspected { about: _, .. });
}

fn members_632(value: &splitbrain::spec::placement::Rules) {
    let _ = &value.scheme;
    let _ = &value.virtual_nodes;
    let _ = &value.hash_bits;
    let _ = &value.keys;
    let _ = &value.slack;
    let _ = &value.replicas;
    let _ = &value.evicts;
}

fn members_633(value: &splitbrain::spec::placement::Said) {
    let _ = matches!(value, splitbrain::spec::placement::Said::Replicas { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::placement::Said::Owners { owners: _, outside: _, .. });
}

fn members_634(value: &splitbrain::spec::placement::Standing) {
    let _ = &value.incarnation;
    let _ = &value.status;
}

fn members_635(value: &splitbrain::spec::placement::View) {
    let _ = &value.0;
}

fn members_636() {
    let _ = <splitbrain::spec::placement::View>::standing;
    let _ = <splitbrain::spec::placement::View>::has;
    let _ = <splitbrain::spec::placement::View>::next_incarnation;
}

fn members_637(value: &splitbrain::spec::replicated_log::Command) {
    let _ = matches!(value, splitbrain::spec::replicated_log::Command::Apply { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_log::Command::Configure { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_log::Command::Reconfigure { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_log::Command::Opaque { 0: _, .. });
}

fn members_638(value: &splitbrain::spec::replicated_log::Configuration) {
    let _ = &value.voters;
    let _ = &value.joining;
    let _ = &value.learners;
}

fn members_639() {
    let _ = <splitbrain::spec::replicated_log::Configuration>::of;
    let _ = <splitbrain::spec::replicated_log::Configuration>::is_joint;
    let _ = <splitbrain::spec::replicated_log::Configuration>::votes;
    let _ = <splitbrain::spec::replicated_log::Configuration>::members;
}

fn members_640(value: &splitbrain::spec::replicated_log::Entry) {
    let _ = &value.term;
    let _ = &value.command;
}

fn members_641(value: &splitbrain::spec::replicated_log::Index) {
    let _ = &value.0;
}

fn members_642() {
    let _ = <splitbrain::spec::replicated_log::Index>::next;
    let _ = <splitbrain::spec::replicated_log::Index>::previous;
}

fn members_643(value: &splitbrain::spec::replicated_log::LogFact) {
    let _ = matches!(value, splitbrain::spec::replicated_log::LogFact::Elected { term: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_log::LogFact::TermAdopted { term: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_log::LogFact::Voted { term: _, candidate: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_log::LogFact::Appended { index: _, entry: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_log::LogFact::Truncated { last: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_log::LogFact::Committed { index: _, entry_term: _, term: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_log::LogFact::Applied { index: _, state: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_log::LogFact::Accepted { index: _, entry: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_log::LogFact::Decided { index: _, entry: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_log::LogFact::Compacted { index: _, entry_term: _, state: _, members: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_log::LogFact::Installed { index: _, entry_term: _, state: _, members: _, kept: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_log::LogFact::Reconfigured { from: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_log::LogFact::HandedOver { term: _, .. });
}

fn members_644() {
    let _ = <splitbrain::spec::replicated_log::NodeSet>::NODES_MAX;
    let _ = <splitbrain::spec::replicated_log::NodeSet>::has;
    let _ = <splitbrain::spec::replicated_log::NodeSet>::with;
    let _ = <splitbrain::spec::replicated_log::NodeSet>::union;
    let _ = <splitbrain::spec::replicated_log::NodeSet>::without;
    let _ = <splitbrain::spec::replicated_log::NodeSet>::is_empty;
    let _ = <splitbrain::spec::replicated_log::NodeSet>::count;
    let _ = <splitbrain::spec::replicated_log::NodeSet>::nodes;
}

fn members_645(value: &splitbrain::spec::replicated_log::Term) {
    let _ = &value.0;
}

fn members_646() {
    let _ = <splitbrain::spec::replicated_log::Term>::next;
}

fn members_647(value: &splitbrain::spec::replicated_store::Partition) {
    let _ = &value.0;
}

fn members_648(value: &splitbrain::spec::replicated_store::Placement) {
    let _ = &value.owners;
    let _ = &value.next;
}

fn members_649() {
    let _ = <splitbrain::spec::replicated_store::Placement>::moves;
    let _ = <splitbrain::spec::replicated_store::Placement>::all;
    let _ = <splitbrain::spec::replicated_store::Placement>::has;
    let _ = <splitbrain::spec::replicated_store::Placement>::gains;
}

fn members_650(value: &splitbrain::spec::replicated_store::RingVersion) {
    let _ = &value.0;
}

fn members_651() {
    let _ = <splitbrain::spec::replicated_store::RingVersion>::FIRST;
    let _ = <splitbrain::spec::replicated_store::RingVersion>::next;
}

fn members_652(value: &splitbrain::spec::replicated_store::StoreFact) {
    let _ = matches!(value, splitbrain::spec::replicated_store::StoreFact::Configured { copies: _, reads: _, writes: _, master: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_store::StoreFact::Adopted { ring: _, table: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_store::StoreFact::Served { key: _, partition: _, ring: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_store::StoreFact::Stored { key: _, partition: _, writes: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_store::StoreFact::Transferred { ring: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_store::StoreFact::Dropped { key: _, partition: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_store::StoreFact::Suspected { node: _, dead: _, .. });
    let _ = matches!(value, splitbrain::spec::replicated_store::StoreFact::Acknowledged { request: _, key: _, .. });
}

fn members_653() {
    let _ = <splitbrain::spec::replicated_store::Table>::new;
    let _ = <splitbrain::spec::replicated_store::Table>::get;
    let _ = <splitbrain::spec::replicated_store::Table>::iter;
    let _ = <splitbrain::spec::replicated_store::Table>::moves;
}

fn members_654<T>(value: &splitbrain::spec::scoped::In<T>) {
    let _ = &value.scope;
    let _ = &value.inner;
}

fn members_655(value: &splitbrain::spec::sharded_store::Assignment) {
    let _ = &value.number;
    let _ = &value.groups;
    let _ = &value.owners;
}

fn members_656() {
    let _ = <splitbrain::spec::sharded_store::Assignment>::first;
    let _ = <splitbrain::spec::sharded_store::Assignment>::find;
    let _ = <splitbrain::spec::sharded_store::Assignment>::shards_of;
}

fn members_657(value: &splitbrain::spec::sharded_store::Group) {
    let _ = &value.0;
}

fn members_658() {
    let _ = <splitbrain::spec::sharded_store::Group>::SERVICE;
    let _ = <splitbrain::spec::sharded_store::Group>::first_node;
    let _ = <splitbrain::spec::sharded_store::Group>::members;
}

fn members_659() {
    let _ = <splitbrain::spec::sharded_store::Placement>::position;
}

fn members_660(value: &splitbrain::spec::sharded_store::Shard) {
    let _ = &value.0;
}

fn members_661(value: &splitbrain::spec::sharded_store::ShardFact) {
    let _ = matches!(value, splitbrain::spec::sharded_store::ShardFact::Logged { group: _, fact: _, .. });
    let _ = matches!(value, splitbrain::spec::sharded_store::ShardFact::Elected { group: _, term: _, .. });
    let _ = matches!(value, splitbrain::spec::sharded_store::ShardFact::Published { group: _, event: _, assignment: _, change: _, .. });
    let _ = matches!(value, splitbrain::spec::sharded_store::ShardFact::Adopted { group: _, event: _, config: _, .. });
    let _ = matches!(value, splitbrain::spec::sharded_store::ShardFact::Frozen { group: _, event: _, shard: _, digest: _, .. });
    let _ = matches!(value, splitbrain::spec::sharded_store::ShardFact::Received { group: _, event: _, shard: _, digest: _, .. });
    let _ = matches!(value, splitbrain::spec::sharded_store::ShardFact::Deleted { group: _, event: _, shard: _, .. });
    let _ = matches!(value, splitbrain::spec::sharded_store::ShardFact::Decided { group: _, event: _, commit: _, .. });
    let _ = matches!(value, splitbrain::spec::sharded_store::ShardFact::Served { group: _, event: _, key: _, config: _, .. });
}

fn members_662() {
    let _ = <splitbrain::spec::sharded_store::ShardFact>::of_log;
}

fn members_663(value: &splitbrain::spec::shared_objects::ObjectFact) {
    let _ = matches!(value, splitbrain::spec::shared_objects::ObjectFact::Accepted { request: _, dot: _, .. });
    let _ = matches!(value, splitbrain::spec::shared_objects::ObjectFact::Behind { request: _, .. });
    let _ = matches!(value, splitbrain::spec::shared_objects::ObjectFact::Stored { key: _, updates: _, value: _, .. });
}

fn members_664() {
    let _ = <splitbrain::spec::shared_objects::ObjectFact>::ordered;
}

fn members_665() {
    let _ = <splitbrain::spec::sometimes::Sometimes>::note;
    let _ = <splitbrain::spec::sometimes::Sometimes>::merge;
    let _ = <splitbrain::spec::sometimes::Sometimes>::missed;
}

fn members_666(value: &splitbrain::spec::store::Key) {
    let _ = &value.0;
}

fn members_667() {
    let _ = <splitbrain::spec::store::Load>::on;
    let _ = <splitbrain::spec::store::Load>::next;
    let _ = <splitbrain::spec::store::Load>::ended;
}

fn members_668() {
    let _ = <splitbrain::spec::store::Model>::execute;
    let _ = <splitbrain::spec::store::Model>::answer;
    let _ = <splitbrain::spec::store::Model>::value;
    let _ = <splitbrain::spec::store::Model>::step;
}

fn members_669(value: &splitbrain::spec::store::Op) {
    let _ = matches!(value, splitbrain::spec::store::Op::Get { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::store::Op::Put { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::spec::store::Op::Delete { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::store::Op::Append { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::spec::store::Op::Cas { 0: _, 1: _, 2: _, .. });
}

fn members_670() {
    let _ = <splitbrain::spec::store::Op>::key;
}

fn members_671(value: &splitbrain::spec::store::Reply) {
    let _ = matches!(value, splitbrain::spec::store::Reply::Value { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::store::Reply::Swapped { 0: _, .. });
}

fn members_672(value: &splitbrain::spec::store::linearizable::OnStore) {
    let _ = &value.verdict;
    let _ = &value.keys;
    let _ = &value.steps;
}

fn members_673(value: &splitbrain::spec::store::regular::Regularity) {
    let _ = &value.reads;
    let _ = &value.stale;
}

fn members_674() {
    let _ = <splitbrain::spec::store::regular::Regularity>::verdict;
}

fn members_675(value: &splitbrain::spec::store::sessions::Action) {
    let _ = matches!(value, splitbrain::spec::store::sessions::Action::Store { 0: _, .. });
    let _ = matches!(value, splitbrain::spec::store::sessions::Action::Increment { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::spec::store::sessions::Action::Add { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::spec::store::sessions::Action::Remove { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::spec::store::sessions::Action::TestAndSet { 0: _, 1: _, .. });
}

fn members_676() {
    let _ = <splitbrain::spec::store::sessions::Action>::key;
    let _ = <splitbrain::spec::store::sessions::Action>::element;
    let _ = <splitbrain::spec::store::sessions::Action>::on_register;
    let _ = <splitbrain::spec::store::sessions::Action>::reads_only;
    let _ = <splitbrain::spec::store::sessions::Action>::exported;
}

fn members_677(value: &splitbrain::spec::store::sessions::Op) {
    let _ = &value.action;
    let _ = &value.token;
}

fn members_678(value: &splitbrain::spec::store::sessions::Reply) {
    let _ = matches!(value, splitbrain::spec::store::sessions::Reply::One { 0: _, 1: _, .. });
    let _ = matches!(value, splitbrain::spec::store::sessions::Reply::All { 0: _, .. });
}

fn members_679() {
    let _ = <splitbrain::spec::store::sessions::Reply>::written;
    let _ = <splitbrain::spec::store::sessions::Reply>::values;
}

fn members_680(value: &splitbrain::spec::store::sessions::Token) {
    let _ = &value.read;
    let _ = &value.wrote;
    let _ = &value.time;
    let _ = &value.home;
}

fn members_681(value: &splitbrain::spec::version_vector::Dot) {
    let _ = &value.node;
    let _ = &value.counter;
}

fn members_682() {
    let _ = <splitbrain::spec::version_vector::VersionVector>::get;
    let _ = <splitbrain::spec::version_vector::VersionVector>::next;
    let _ = <splitbrain::spec::version_vector::VersionVector>::contains;
    let _ = <splitbrain::spec::version_vector::VersionVector>::includes;
    let _ = <splitbrain::spec::version_vector::VersionVector>::add;
    let _ = <splitbrain::spec::version_vector::VersionVector>::join;
    let _ = <splitbrain::spec::version_vector::VersionVector>::dots;
    let _ = <splitbrain::spec::version_vector::VersionVector>::count;
}

fn members_683(value: &splitbrain::spec::versioned_store::Version) {
    let _ = &value.time;
    let _ = &value.dot;
    let _ = &value.value;
}

fn members_684(value: &splitbrain::spec::versioned_store::VersionFact) {
    let _ = matches!(value, splitbrain::spec::versioned_store::VersionFact::Issued { request: _, version: _, replicas: _, .. });
    let _ = matches!(value, splitbrain::spec::versioned_store::VersionFact::Hinted { key: _, target: _, versions: _, .. });
    let _ = matches!(value, splitbrain::spec::versioned_store::VersionFact::HandedOff { key: _, target: _, .. });
    let _ = matches!(value, splitbrain::spec::versioned_store::VersionFact::Repaired { key: _, .. });
    let _ = matches!(value, splitbrain::spec::versioned_store::VersionFact::Compared { peer: _, root: _, .. });
    let _ = matches!(value, splitbrain::spec::versioned_store::VersionFact::Purged { key: _, .. });
    let _ = matches!(value, splitbrain::spec::versioned_store::VersionFact::Accepted { key: _, .. });
    let _ = matches!(value, splitbrain::spec::versioned_store::VersionFact::Stored { key: _, versions: _, .. });
}

/// Generic members and associated types. Rustdoc resolves these links without type arguments.
///
/// - [`splitbrain::consistency::linearizable::cell::Cell::new()`]
/// - [`splitbrain::consistency::linearizable::cell_values::Symbols::new()`]
/// - [`splitbrain::consistency::linearizable::part::Part::loosened()`]
/// - [`splitbrain::engine::faults::declared::Fault::check()`]
/// - [`splitbrain::engine::observe::trace::Recording::add()`]
/// - [`splitbrain::engine::run::subset::Steps::of()`]
/// - [`splitbrain::engine::run::subset::Steps::play()`]
/// - [`splitbrain::experiment::Identity::of()`]
/// - [`splitbrain::node::Bugs::makes_if()`]
/// - [`splitbrain::node::Bugs::counts()`]
/// - [`splitbrain::node::Choices::scripted()`]
/// - [`splitbrain::node::Context::set_timer()`]
/// - [`splitbrain::node::Context::log()`]
/// - [`splitbrain::node::Context::lend()`]
/// - [`splitbrain::node::Digest::fingerprint()`]
/// - [`splitbrain::node::Digest::of()`]
/// - [`splitbrain::node::Entry::or_insert_with()`]
/// - [`splitbrain::node::Entry::or_default()`]
/// - [`splitbrain::node::Family::Op`]
/// - [`splitbrain::node::Family::Reply`]
/// - [`splitbrain::node::Family::Fact`]
/// - [`splitbrain::node::Hosts::Key`]
/// - [`splitbrain::node::Hosts::part_config()`]
/// - [`splitbrain::node::Hosts::part_nodes()`]
/// - [`splitbrain::node::Hosts::first_node()`]
/// - [`splitbrain::node::Hosts::part_stable()`]
/// - [`splitbrain::node::Hosts::message()`]
/// - [`splitbrain::node::Hosts::timer()`]
/// - [`splitbrain::node::Hosts::record()`]
/// - [`splitbrain::node::Hosts::fact()`]
/// - [`splitbrain::node::Need::of()`]
/// - [`splitbrain::node::Need::all()`]
/// - [`splitbrain::node::Need::missing()`]
/// - [`splitbrain::node::Node::Family`]
/// - [`splitbrain::node::Node::Config`]
/// - [`splitbrain::node::Node::Stable`]
/// - [`splitbrain::node::Node::Message`]
/// - [`splitbrain::node::Node::Timer`]
/// - [`splitbrain::node::Node::View`]
/// - [`splitbrain::node::Node::remains()`]
/// - [`splitbrain::node::Node::facts_of()`]
/// - [`splitbrain::node::Outcome::map()`]
/// - [`splitbrain::node::Replayed::length()`]
/// - [`splitbrain::node::Requires::map()`]
/// - [`splitbrain::node::SortedMap::retain()`]
/// - [`splitbrain::node::SortedMap::get()`]
/// - [`splitbrain::node::SortedMap::get_mut()`]
/// - [`splitbrain::node::SortedMap::contains_key()`]
/// - [`splitbrain::node::SortedMap::remove()`]
/// - [`splitbrain::node::SortedMap::range()`]
/// - [`splitbrain::node::SortedMap::range_mut()`]
/// - [`splitbrain::node::SortedSet::retain()`]
/// - [`splitbrain::node::SortedSet::contains()`]
/// - [`splitbrain::node::SortedSet::remove()`]
/// - [`splitbrain::node::SortedSet::range()`]
/// - [`splitbrain::node::Stable::Record`]
/// - [`splitbrain::parts::critical_section::Locking::Config`]
/// - [`splitbrain::parts::critical_section::Locking::Disk`]
/// - [`splitbrain::parts::critical_section::Locking::Message`]
/// - [`splitbrain::parts::critical_section::Locking::Timer`]
/// - [`splitbrain::parts::critical_section::Locking::facts_of()`]
/// - [`splitbrain::parts::critical_section::Server::recover()`]
/// - [`splitbrain::parts::critical_section::Server::set()`]
/// - [`splitbrain::parts::critical_section::Server::extend()`]
/// - [`splitbrain::parts::critical_section::Server::delete()`]
/// - [`splitbrain::parts::critical_section::Server::takes_two_commands()`]
/// - [`splitbrain::parts::critical_section::Server::expire()`]
/// - [`splitbrain::parts::gossip::Rounds::start()`]
/// - [`splitbrain::parts::gossip::Rounds::next()`]
/// - [`splitbrain::parts::placement::Placed::of()`]
/// - [`splitbrain::parts::placement::Ring::of()`]
/// - [`splitbrain::parts::placement::Ring::join_at()`]
/// - [`splitbrain::parts::placement::Zones::spread()`]
/// - [`splitbrain::parts::resource::ResourceChange::facts()`]
/// - [`splitbrain::parts::waiting::Waiting::take()`]
/// - [`splitbrain::protocols::raft::HostsLog::Group`]
/// - [`splitbrain::protocols::raft::HostsLog::Command`]
/// - [`splitbrain::protocols::raft::HostsLog::log_config()`]
/// - [`splitbrain::protocols::raft::HostsLog::replicas()`]
/// - [`splitbrain::protocols::raft::HostsLog::first_replica()`]
/// - [`splitbrain::protocols::raft::HostsLog::log()`]
/// - [`splitbrain::protocols::raft::HostsLog::log_mut()`]
/// - [`splitbrain::protocols::raft::HostsLog::log_message()`]
/// - [`splitbrain::protocols::raft::HostsLog::log_timer()`]
/// - [`splitbrain::protocols::raft::HostsLog::log_record()`]
/// - [`splitbrain::protocols::raft::HostsLog::log_fact()`]
/// - [`splitbrain::protocols::raft::Replica::start()`]
/// - [`splitbrain::protocols::raft::Replica::on_message()`]
/// - [`splitbrain::protocols::raft::Replica::on_timer()`]
/// - [`splitbrain::protocols::raft::Replica::append()`]
/// - [`splitbrain::protocols::raft::Replica::compact()`]
/// - [`splitbrain::protocols::raft::Replica::next()`]
/// - [`splitbrain::protocols::raft::Replica::confirm()`]
/// - [`splitbrain::protocols::raft::Replica::passes_on()`]
/// - [`splitbrain::protocols::views::Layout::Config`]
/// - [`splitbrain::protocols::views::Layout::Bug`]
/// - [`splitbrain::protocols::views::Layout::makes_if()`]
/// - [`splitbrain::protocols::views::View::without()`]
/// - [`splitbrain::protocols::views::View::configuration()`]
/// - [`splitbrain::scenario::Problem::at()`]
/// - [`field@splitbrain::scenario::Run::verdict`]
/// - [`field@splitbrain::scenario::Run::summary`]
/// - [`field@splitbrain::scenario::Run::history`]
/// - [`field@splitbrain::scenario::Run::recording`]
/// - [`splitbrain::scenario::ScenarioBuilder::set()`]
/// - [`splitbrain::scenario::ScenarioBuilder::fault()`]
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
/// - [`splitbrain::scenario::Simulation::lint()`]
/// - [`splitbrain::scenario::Simulation::run_twice()`]
/// - [`splitbrain::scenario::Simulation::find_parting()`]
/// - [`splitbrain::scenario::Strict::read()`]
/// - [`splitbrain::scenario::Strict::parse()`]
/// - [`splitbrain::scenario::Strict::error()`]
/// - [`splitbrain::spec::family::FamilySpec::Oracle`]
/// - [`splitbrain::spec::family::FamilySpec::Generator`]
/// - [`splitbrain::spec::family::Generator::new()`]
/// - [`splitbrain::spec::family::Generator::configured()`]
/// - [`splitbrain::spec::family::Generator::draw()`]
/// - [`splitbrain::spec::family::Generator::draw_fresh()`]
/// - [`splitbrain::spec::family::Generator::final_read()`]
/// - [`splitbrain::spec::family::Generator::learn()`]
/// - [`splitbrain::spec::family::Generator::learn_for()`]
/// - [`splitbrain::spec::oracle::CheckResults::require()`]
/// - [`splitbrain::spec::oracle::Oracle::new()`]
/// - [`splitbrain::spec::oracle::Oracle::configured()`]
/// - [`splitbrain::spec::oracle::Oracle::observe()`]
/// - [`splitbrain::spec::oracle::Oracle::sometimes()`]
/// - [`splitbrain::spec::oracle::Oracle::counted()`]
/// - [`splitbrain::spec::oracle::Oracle::is_quiescent()`]
/// - [`splitbrain::spec::oracle::Oracle::begin_bound()`]
/// - [`splitbrain::spec::oracle::Oracle::keeps_up()`]
/// - [`splitbrain::spec::oracle::Oracle::known()`]
/// - [`splitbrain::spec::oracle::Oracle::backlog()`]
/// - [`splitbrain::spec::pattern::Pattern::check()`]
/// - [`splitbrain::spec::pattern::Pattern::check_limit()`]
/// - [`splitbrain::spec::pattern::Pattern::kind()`]
/// - [`splitbrain::spec::pattern::Pattern::fields_match()`]
/// - [`splitbrain::spec::replicated_log::Configuration::is_quorum()`]
/// - [`splitbrain::spec::store::sessions::Reply::read()`]
struct Links;
