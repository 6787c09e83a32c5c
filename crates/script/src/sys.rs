//! All that needs `unsafe`.
#![expect(unsafe_code, reason = "this module reaches below the safe interface of the interpreter")]

use crate::shared::Shared;
use crate::view::View;
use rquickjs::{Ctx, Error, Exception, JsLifetime, Object, Result, qjs};

// SAFETY: `Changed` is the same type with another lifetime, and that lifetime is only that of its values.
unsafe impl<'js> JsLifetime<'js> for View<'js> {
    type Changed<'to> = View<'to>;
}

// SAFETY: the same.
unsafe impl<'js> JsLifetime<'js> for Shared<'js> {
    type Changed<'to> = Shared<'to>;
}

/// Gives `Object.prototype` a prototype, which then sees every read that finds no field. JavaScript itself cannot.
pub(crate) fn end_all_chains_in<'js>(plain: &Object<'js>, last: &Object<'js>) -> Result<()> {
    /// The class of plain objects is the first one in `quickjs.c`.
    const CLASS_OF_OBJECTS: qjs::JSClassID = 1;
    let set_prototype_of_objects = |prototype: &Object| {
        let ctx = plain.ctx().as_raw().as_ptr();
        // SAFETY: the context is alive and has this class, and it takes over the reference that is made for it.
        unsafe { qjs::JS_SetClassProto(ctx, CLASS_OF_OBJECTS, qjs::JS_DupValue(ctx, prototype.as_raw())) }
    };

    // QuickJS protects the object that has this function at the moment.
    set_prototype_of_objects(last);
    let result = plain.set_prototype(Some(last));
    set_prototype_of_objects(plain);
    result
}

/// Makes the interpreter refuse to give an object a field or a prototype of its own.
pub(crate) fn prevent_extensions(object: &Object) {
    // SAFETY: the context and the object are alive. The call can fail only for a proxy or a typed array.
    unsafe { qjs::JS_PreventExtensions(object.ctx().as_raw().as_ptr(), object.as_raw()) };
}

/// Throws an error that no `catch` sees, so that a loop cannot run into the same limit again and again.
pub(crate) fn end_call(ctx: &Ctx, why: &str) -> Error {
    let exception = match Exception::from_message(ctx.clone(), why) {
        Ok(exception) => exception,
        Err(error) => return error,
    };
    // SAFETY: the context and the value are alive, and the call only sets a flag of the value.
    unsafe { qjs::JS_SetUncatchableError(ctx.as_raw().as_ptr(), exception.as_raw()) };
    exception.throw()
}

/// Defines functions of the C library, which the linker then prefers to those of the host.
macro_rules! from_libm {
    ($($name:ident($($argument:ident),+))*) => {$(
        // SAFETY: the function has the signature and the meaning that C gives to this name.
        #[unsafe(no_mangle)]
        extern "C" fn $name($($argument: f64),+) -> f64 {
            libm::$name($($argument),+)
        }
    )*};
}

// All of `math.h` for `double` whose last bit IEEE 754 leaves open, whether or not QuickJS calls it today.
from_libm! {
    acos(x) acosh(x) asin(x) asinh(x) atan(x) atan2(y, x) atanh(x) cbrt(x) cos(x) cosh(x) erf(x) erfc(x) exp(x) exp2(x)
    expm1(x) hypot(x, y) lgamma(x) log(x) log10(x) log1p(x) log2(x) pow(x, y) sin(x) sinh(x) tan(x) tanh(x) tgamma(x)
}
