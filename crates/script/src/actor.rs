//! The actor that runs a script.

use crate::data::{Data, Snapshot};
use crate::interpreter::{Argument, Call, Handled, with_interpreter};
use crate::natives::{Effect, Step};
use crate::script::{Function, Program, Role};
use splitbrain_core::compact::interned::intern;
use splitbrain_core::node::{NodeId, RequestId};
use splitbrain_families::store::{Element, Op, Reply};
use splitbrain_simple::{Actor, Cx, Request};
use std::fmt;

/// The name of a node without a role.
const NODE: &str = "node";
/// A longer text in the field `role` is not a role. The name of each role stays in memory for good.
const ROLE_MAX: usize = 100;

/// The state of a node, or what it has saved.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) struct Scripted {
    role: Option<&'static str>,
    state: Snapshot,
}

#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) struct Message {
    name: &'static str,
    content: Snapshot,
}

impl fmt::Debug for Scripted {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.state.data.write_as(self.owner(), f)
    }
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.content.data.write_as(self.name, f)
    }
}

impl Actor for Scripted {
    type Message = Message;

    fn start(cx: &mut Cx<Self>) -> Self {
        let state = run(role(cx).start, None, None, ("start", &Snapshot::default()), cx);
        Scripted { role: cx.role(), state: state.unwrap_or_default() }
    }

    fn on_message(&mut self, from: NodeId, Message { name, content }: Message, cx: &mut Cx<Self>) {
        // A handler can take apart a message that has no content.
        let content = if content.data == Data::Undefined { Data::object([]).into() } else { content };
        // The sender has checked that there is a handler.
        self.handle(role(cx).messages[name], Some(from), (name, &content), cx);
    }

    fn on_timer(&mut self, timer: &'static str, cx: &mut Cx<Self>) {
        // The prelude names a timer with a key `name(key)`, with the key in JSON.
        let (name, key) = timer.strip_suffix(')').and_then(|timer| timer.split_once('(')).unwrap_or((timer, ""));
        let key = match serde_json::from_str(key) {
            Ok(serde_json::Value::String(text)) => Data::text(&text),
            Ok(number) => number.as_f64().map_or(Data::Undefined, Data::number),
            Err(_) => Data::Undefined,
        };
        self.handle(role(cx).timers[name], None, (name, &key.into()), cx);
    }

    fn on_request(&mut self, request: RequestId, op: Op, cx: &mut Cx<Self>) {
        self.serve(request, Request::Store(op), cx);
    }

    fn on_own_request(&mut self, request: RequestId, name: &'static str, number: u64, cx: &mut Cx<Self>) {
        self.serve(request, Request::Own { name, number }, cx);
    }

    fn present_role(&self) -> Option<&str> {
        let state = self.data().as_object()?;
        let place = state.keys.items.iter().position(|key| key.as_text().is_some_and(|key| &*key.text == "role"))?;
        Some(&*state.values[place].as_text()?.text).filter(|role| role.len() <= ROLE_MAX)
    }
}

impl Scripted {
    pub fn state(&self) -> &Snapshot {
        &self.state
    }

    pub fn data(&self) -> &Data {
        &self.state.data
    }

    /// Returns its name in the paths of its fields.
    pub fn owner(&self) -> &'static str {
        self.role.unwrap_or(NODE)
    }

    fn handle(&mut self, function: Function, from: Option<NodeId>, argument: Argument, cx: &mut Cx<Self>) {
        cx.note_handler(argument.0);
        if let Some(state) = run(function, Some(&self.state), from, argument, cx) {
            self.state = state;
        }
    }

    /// Handles a request, or sends its client to a role that does.
    fn serve(&mut self, id: RequestId, request: Request, cx: &mut Cx<Self>) {
        let name = name_of(request);
        if let Some(function) = role(cx).requests.get(name) {
            return self.handle(*function, None, (name, &Data::object(fields_of(id, request)).into()), cx);
        }

        let script = &cx.settings::<Program>().script;
        let able = script.description.roles.iter().filter(|role| role.requests.contains_key(name));
        let nodes: Vec<NodeId> =
            able.filter_map(|role| role.name.as_deref()).flat_map(|role| cx.nodes_of(role)).collect();
        match nodes.len() {
            0 => cx.fail(format!("gets the request `{name}`, but {} has no handler for it", script.file.file)),
            count => cx.redirect(id, nodes[(id.client.index() + id.sequence as usize) % count]),
        }
    }
}

fn name_of(request: Request) -> &'static str {
    match request {
        Request::Store(Op::Put(..)) => "put",
        Request::Store(_) => "get",
        Request::Own { name, .. } => name,
    }
}

/// Returns the fields of a request as a script sees it.
pub(crate) fn fields_of(id: RequestId, request: Request) -> Vec<(&'static str, Data)> {
    let mut fields = vec![("id", Data::text(&id.to_string())), ("name", Data::text(name_of(request)))];
    match request {
        Request::Store(op) => fields.push(("key", Data::text(&op.key().to_string()))),
        Request::Own { number, .. } => fields.push(("number", Data::number(number as f64))),
    }
    if let Request::Store(Op::Put(_, Element(value))) = request {
        fields.push(("value", Data::number(value as f64)));
    }
    fields
}

fn role<'a>(cx: &Cx<'_, 'a, Scripted>) -> &'a Role {
    let (roles, own) = (&cx.settings::<Program>().script.description.roles, cx.role());
    roles.iter().find(|role| role.name.as_deref() == own).expect("the cluster has the roles of the script")
}

/// Runs a handler and carries out its effects. Returns the new state, unless the handler fails.
fn run(
    function: Function,
    state: Option<&Snapshot>,
    from: Option<NodeId>,
    argument: Argument,
    cx: &mut Cx<Scripted>,
) -> Option<Snapshot> {
    let program = cx.settings::<Program>();
    let step = Step::new(cx.now_unread(), cx.saved().map(|saved| saved.state.clone()));
    let owner = cx.role().unwrap_or(NODE);
    let mut call = Call { function, node: cx.id(), nodes: cx.nodes(), owner, from, state, argument, step };

    // Every run begins with this step. Even a script with hidden state then cannot remember an earlier run.
    let is_first = state.is_none() && cx.id().index() == 0;

    loop {
        let handled = with_interpreter(&program.script, |interpreter| {
            if is_first {
                interpreter.begin_again();
            }
            interpreter.handle(program, &call)
        });
        match handled {
            // The interpreter cannot borrow the context. A handler is pure, so it can run again with the result.
            Ok(Handled { step: Step { needs_choice: Some(bound), .. }, .. }) => {
                call.step.choices.push(cx.choose(bound))
            }
            Ok(Handled { state, step }) => {
                if step.has_read_clock {
                    cx.now();
                }
                step.effects.into_iter().for_each(|effect| carry_out(effect, cx));
                return Some(state);
            }
            Err(mistake) => {
                // A schedule has times only for the steps that have read them.
                if mistake.may_know_time {
                    cx.now();
                }
                cx.fail(program.script.failure(function, &mistake));
                return None;
            }
        }
    }
}

fn carry_out(effect: Effect, cx: &mut Cx<Scripted>) {
    let result = |state: Snapshot| Scripted { role: None, state };
    match &effect {
        Effect::Read { request, value } => {
            cx.note_result(*request, || result(value.map_or(Data::Null, |value| Data::number(value as f64)).into()));
        }
        Effect::Answer { request, result: data } => cx.note_result(*request, || result(data.clone())),
        _ => {}
    }

    match effect {
        Effect::Send { to, name, content } => {
            let message = Message { name, content };
            to.into_iter().for_each(|node| cx.send(node, message.clone()));
        }
        Effect::SetTimer { timer, after } => cx.set_timer(intern(&timer), after),
        Effect::CancelTimer { timer } => cx.cancel_timer(intern(&timer)),
        Effect::Save(state) => cx.save(&Scripted { role: cx.role(), state }),
        Effect::Read { request, value } => cx.reply(request, Reply::Value(value.map(Element).into_iter().collect())),
        Effect::Written { request } => cx.reply(request, Reply::Written),
        Effect::Answer { request, result: Snapshot { data: Data::Undefined, .. } } => cx.answer(request, "ok"),
        Effect::Answer { request, result } => cx.answer(request, format_args!("{:?}", result.data)),
        Effect::Refuse { request } => cx.refuse(request),
        Effect::Redirect { request, to } => cx.redirect(request, to),
        Effect::Log(text) => cx.log(|| text),
    }
}
