// The node of the tests in `required_methods.md`. It implements no method that has two names.

use splitbrain::node::*;

#[derive(Clone, Default)]
struct Disk;

impl Stable for Disk {
    type Record = ();
    fn apply(&mut self, (): ()) {}
}

struct Incomplete<S>(S);

impl<S: Stable + 'static> Node for Incomplete<S> {
    type Family = splitbrain::spec::echo::Echo;
    type Config = ();
    type Stable = S;
    type Message = ();
    type Timer = ();
    type View = u8;

    fn start(_: &mut Context<Self>) -> Self {
        Incomplete(S::default())
    }
    fn on_message(&mut self, _: NodeId, (): (), _: &mut Context<Self>) {}
    fn on_timer(&mut self, (): (), _: &mut Context<Self>) {}
    fn on_request(&mut self, _: RequestId, _: u64, _: &mut Context<Self>) {}
    fn view(&self, _: &S) -> u8 {
        0
    }
}

impl<S: Stable + 'static> Protocol for Incomplete<S> {
    const ABOUT: &'static str = "an incomplete protocol";
    const SOURCE: &'static str = "a test";
    const BUGS: &'static [PlantedBug] = &[];

    fn check_config((): &(), _: u32) -> Result<(), (&'static str, String)> {
        Ok(())
    }
    fn liveness_bound((): &(), _: u32, _: &Delays) -> Nanos {
        Nanos::ZERO
    }
}
