//! The frozen states that properties have seen last. A step changes one node, so the others need no new copy.

use crate::copy::Tools;
use crate::data::Data;
use crate::restore::{Frozen, frozen};
use rquickjs::{Array, Persistent, Result, Value};

/// Indexed by node.
#[derive(Default)]
pub(crate) struct Shown(Vec<Option<State>>);

#[derive(Clone)]
struct State {
    data: Data,
    value: Persistent<Value<'static>>,
}

impl Shown {
    /// Returns whether these are the states that were shown last.
    pub fn shows(&self, states: &[Option<&Data>]) -> bool {
        self.0.iter().map(|shown| shown.as_ref().map(|shown| &shown.data)).eq(states.iter().copied())
    }

    /// Returns the frozen values of these states, with a hole for each that is missing.
    pub fn show<'js>(&mut self, tools: Tools<'_, 'js>, states: &[Option<&Data>]) -> Result<Array<'js>> {
        let (ctx, values) = (tools.0.ctx(), Array::new(tools.0.ctx().clone())?);
        self.0.resize(states.len(), None);

        for (place, (shown, data)) in self.0.iter_mut().zip(states).enumerate() {
            let (earlier, Some(data)) = (shown.take(), data) else { continue };
            let earlier = match &earlier {
                Some(State { data, value }) => Some(Frozen { data, value: value.clone().restore(ctx)? }),
                None => None,
            };

            let value = frozen(tools, data, earlier)?;
            *shown = Some(State { data: (*data).clone(), value: Persistent::save(ctx, value.clone()) });
            values.set(place, value)?;
        }
        Ok(values)
    }
}
