//! Brings a value back into the interpreter.

use crate::copy::Tools;
use crate::data::{Alias, Data, Snapshot};
use rquickjs::object::Property;
use rquickjs::{Array, Ctx, Function, Object, Result, Value};

/// Returns a new value that a handler may change.
pub(crate) fn restore<'js>(tools: Tools<'_, 'js>, snapshot: &Snapshot) -> Result<Value<'js>> {
    let mut restorer = Restorer { tools, aliases: &snapshot.aliases, objects: Vec::new() };
    restorer.value(&snapshot.data)
}

struct Restorer<'a, 'js> {
    tools: Tools<'a, 'js>,
    /// Those that are still to come.
    aliases: &'a [Alias],
    /// The objects by their numbers, once they are complete.
    objects: Vec<Option<Value<'js>>>,
}

impl<'js> Restorer<'_, 'js> {
    fn value(&mut self, data: &Data) -> Result<Value<'js>> {
        let tools = self.tools;
        if let Some(value) = primitive(tools.0.ctx(), data)? {
            return Ok(value);
        }
        if self.aliases.is_empty() {
            return collection(tools, data, &mut |_, part| self.value(part));
        }

        let number = self.objects.len();
        self.objects.push(None);
        if let Some(alias) = self.aliases.first().filter(|alias| alias.number as usize == number) {
            self.aliases = &self.aliases[1..];
            return Ok(self.objects[alias.first as usize].clone().expect("an alias follows its object"));
        }
        let value = collection(tools, data, &mut |_, part| self.value(part))?;
        self.objects[number] = Some(value.clone());
        Ok(value)
    }
}

/// A value, and its frozen form in the interpreter.
pub(crate) struct Frozen<'d, 'js> {
    pub data: &'d Data,
    pub value: Value<'js>,
}

/// Returns a value that nobody can change. It shares its unchanged parts with an earlier one.
pub(crate) fn frozen<'js>(tools: Tools<'_, 'js>, data: &Data, earlier: Option<Frozen<'_, 'js>>) -> Result<Value<'js>> {
    Freezer { tools, freeze: tools.function("freeze")? }.value(data, earlier)
}

struct Freezer<'a, 'js> {
    tools: Tools<'a, 'js>,
    freeze: Function<'js>,
}

impl<'js> Freezer<'_, 'js> {
    fn value(&self, data: &Data, earlier: Option<Frozen<'_, 'js>>) -> Result<Value<'js>> {
        if let Some(earlier) = earlier.as_ref().filter(|earlier| earlier.data.is(data)) {
            return Ok(earlier.value.clone());
        }

        let value = collection(self.tools, data, &mut |place, part| match primitive(self.tools.0.ctx(), part)? {
            Some(value) => Ok(value),
            None => self.value(part, earlier.as_ref().map(|earlier| earlier.part(place)).transpose()?.flatten()),
        })?;
        self.freeze.call((value,))
    }
}

impl<'d, 'js> Frozen<'d, 'js> {
    fn part(&self, place: usize) -> Result<Option<Self>> {
        Ok(match (self.data, self.value.as_object()) {
            (Data::Object(fields), Some(object)) if place < fields.len() => {
                Some(Frozen { data: &fields[place].value, value: object.get(&*fields[place].name)? })
            }
            (Data::Array(items), Some(array)) if place < items.len() => {
                Some(Frozen { data: &items[place], value: array.get(place as u32)? })
            }
            _ => None,
        })
    }
}

/// Returns `None` for a collection.
fn primitive<'js>(ctx: &Ctx<'js>, data: &Data) -> Result<Option<Value<'js>>> {
    Ok(Some(match data {
        Data::Undefined | Data::Hole => Value::new_undefined(ctx.clone()),
        Data::Null => Value::new_null(ctx.clone()),
        Data::Bool(value) => Value::new_bool(ctx.clone(), *value),
        // As an integer, -0 would lose its sign.
        Data::Number(bits) if *bits == (-0.0_f64).to_bits() => Value::new_float(ctx.clone(), -0.0),
        Data::Number(bits) => Value::new_number(ctx.clone(), f64::from_bits(*bits)),
        Data::Text(text) => rquickjs::String::from_str(ctx.clone(), text)?.into_value(),
        Data::Array(_) | Data::Object(_) | Data::Set(_) | Data::Map(_) => return Ok(None),
    }))
}

/// Makes the part at a place of a collection.
type Part<'p, 'js> = &'p mut dyn FnMut(usize, &Data) -> Result<Value<'js>>;

fn collection<'js>(tools: Tools<'_, 'js>, data: &Data, part: Part<'_, 'js>) -> Result<Value<'js>> {
    let ctx = tools.0.ctx();
    match data {
        Data::Object(fields) => {
            let object = Object::new(ctx.clone())?;
            for (place, field) in fields.iter().enumerate() {
                // An assignment would treat `__proto__` and `constructor` specially.
                let property = Property::from(part(place, &field.value)?).writable().enumerable().configurable();
                object.prop(&*field.name, property)?;
            }
            Ok(object.into_value())
        }
        Data::Array(items) => array(ctx, items, part),
        Data::Set(items) => tools.function("toSet")?.call((array(ctx, items, part)?,)),
        Data::Map(entries) => tools.function("toMap")?.call((array(ctx, entries, part)?,)),
        other => Ok(primitive(ctx, other)?.expect("it is no collection")),
    }
}

fn array<'js>(ctx: &Ctx<'js>, items: &[Data], part: Part<'_, 'js>) -> Result<Value<'js>> {
    let array = Array::new(ctx.clone())?;
    for (place, item) in items.iter().enumerate().filter(|(_, item)| **item != Data::Hole) {
        array.set(place, part(place, item)?)?;
    }
    if items.last() == Some(&Data::Hole) {
        array.as_object().set("length", items.len())?;
    }
    Ok(array.into_value())
}
