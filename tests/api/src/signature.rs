//! Writes types and signatures in a normal form.
//!
//! The form ignores the names of parameters, the order and the place of bounds, type aliases, and the use of `Self`.

use crate::crates::{Definition, Found};
use crate::names::Names;
use rustdoc_types::{
    AssocItemConstraintKind, Crate, Function, FunctionHeader, FunctionSignature, GenericArg, GenericArgs, GenericBound,
    GenericParamDef, GenericParamDefKind, Generics, ItemEnum, Path, PreciseCapturingArg, Term, TraitBoundModifier,
    Type, TypeAlias, WherePredicate,
};
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// The generic parameters and the bounds at one place in a crate.
#[derive(Clone)]
pub struct Scope<'a> {
    names: &'a Names<'a>,
    pub krate: &'a Crate,
    /// The text for each generic parameter, and for `Self`.
    replacements: BTreeMap<String, String>,
    parameter_count: usize,
    conditions: BTreeSet<String>,
    /// The items of the library that this scope and its copies have written, in order.
    mentions: Rc<RefCell<Vec<Definition>>>,
}

impl<'a> Scope<'a> {
    pub fn new(names: &'a Names, krate: &'a Crate) -> Self {
        Scope {
            names,
            krate,
            replacements: BTreeMap::new(),
            parameter_count: 0,
            conditions: BTreeSet::new(),
            mentions: Rc::default(),
        }
    }

    pub fn take_mentions(&self) -> Vec<Definition> {
        self.mentions.take()
    }

    pub fn set_self(&mut self, text: &str) {
        self.replacements.insert("Self".to_owned(), text.to_owned());
    }

    /// Adds parameters and their bounds to the scope, and returns the list of parameters.
    pub fn declare(&mut self, generics: &Generics) -> String {
        let parameters = self.declare_parameters(&generics.params);

        for predicate in &generics.where_predicates {
            match predicate {
                WherePredicate::BoundPredicate { type_, bounds, generic_params } => {
                    let mut inner = self.clone();
                    let subject = inner.binder(generic_params) + &inner.type_(type_);
                    self.require(&subject, inner.bounds(bounds));
                }
                WherePredicate::LifetimePredicate { lifetime, outlives } => self.outlive(lifetime, outlives),
                WherePredicate::EqPredicate { lhs, rhs } => {
                    self.conditions.insert(format!("{} = {}", self.type_(lhs), self.term(rhs)));
                }
            }
        }
        parameters
    }

    fn declare_parameters(&mut self, parameters: &[GenericParamDef]) -> String {
        // Rustdoc adds a parameter for each `impl Trait`, but the argument shows its bounds too.
        let written = parameters
            .iter()
            .filter(|parameter| !matches!(parameter.kind, GenericParamDefKind::Type { is_synthetic: true, .. }));

        // A bound can name a later parameter, so all of them get their numbers first.
        for parameter in written.clone() {
            self.parameter_count += 1;
            let prefix = if parameter.name.starts_with('\'') { "'a" } else { "T" };
            self.replacements.insert(parameter.name.clone(), format!("{prefix}{}", self.parameter_count));
        }

        angle_brackets(written.map(|parameter| self.declare_parameter(parameter)).collect())
    }

    fn declare_parameter(&mut self, parameter: &GenericParamDef) -> String {
        let name = self.replace(&parameter.name);
        match &parameter.kind {
            GenericParamDefKind::Lifetime { outlives } => {
                self.outlive(&parameter.name, outlives);
                name
            }
            GenericParamDefKind::Type { bounds, default, .. } => {
                self.require(&name, self.bounds(bounds));
                name + &prefixed(" = ", default.as_ref().map(|default| self.type_(default)))
            }
            GenericParamDefKind::Const { type_, default } => {
                format!("const {name}: {}{}", self.type_(type_), prefixed(" = ", default.clone()))
            }
        }
    }

    fn binder(&mut self, parameters: &[GenericParamDef]) -> String {
        if parameters.is_empty() { String::new() } else { format!("for{} ", self.declare_parameters(parameters)) }
    }

    fn outlive(&mut self, lifetime: &str, others: &[String]) {
        self.require(&self.replace(lifetime), others.iter().map(|other| self.replace(other)).collect());
    }

    pub fn require(&mut self, subject: &str, bounds: BTreeSet<String>) {
        self.conditions.extend(bounds.iter().map(|bound| format!("{subject}: {bound}")));
    }

    /// Returns the bounds as a `where` clause, and removes them from the scope.
    pub fn take_conditions(&mut self) -> String {
        let conditions = std::mem::take(&mut self.conditions);
        prefixed(" where ", (!conditions.is_empty()).then(|| join(conditions, " and ")))
    }

    pub fn function(&self, name: &str, function: &Function) -> String {
        let mut inner = self.clone();
        let parameters = inner.declare(&function.generics);
        let call = inner.call(&function.sig);
        format!("{}fn {name}{parameters}{call}{}", qualifiers(&function.header), inner.take_conditions())
    }

    fn call(&self, signature: &FunctionSignature) -> String {
        let inputs = signature.inputs.iter().map(|(name, type_)| self.input(name, type_));
        format!("({}){}", join(inputs, ", "), self.output(signature.output.as_ref()))
    }

    /// Only the name `self` matters, because it allows the syntax of a method call.
    fn input(&self, name: &str, type_: &Type) -> String {
        let text = self.type_(type_);
        if name != "self" {
            return text;
        }

        match text.strip_suffix(&self.replace("Self")) {
            Some(reference) => format!("{reference}self"),
            None => format!("self: {text}"),
        }
    }

    fn output(&self, output: Option<&Type>) -> String {
        prefixed(" -> ", output.map(|output| self.type_(output)))
    }

    fn types<'t>(&self, types: impl IntoIterator<Item = &'t Type>) -> String {
        join(types.into_iter().map(|type_| self.type_(type_)), ", ")
    }

    pub fn type_(&self, type_: &Type) -> String {
        match type_ {
            Type::ResolvedPath(path) => self.path(path),
            Type::Generic(name) => self.replace(name),
            Type::Primitive(name) => name.clone(),
            Type::Infer => "_".to_owned(),
            Type::Tuple(types) => format!("({})", self.types(types)),
            Type::Slice(element) => format!("[{}]", self.type_(element)),
            Type::Array { type_, len } => format!("[{}; {}]", self.type_(type_), self.replace(len)),
            Type::Pat { type_, .. } => self.type_(type_),
            Type::ImplTrait(bounds) => format!("impl {}", join(self.bounds(bounds), " + ")),
            Type::DynTrait(object) => {
                let traits = object.traits.iter().map(|bound| self.trait_bound(&bound.generic_params, &bound.trait_));
                let lifetime = prefixed(" + ", object.lifetime.as_ref().map(|name| self.replace(name)));
                format!("dyn {}{lifetime}", join(traits.collect::<BTreeSet<_>>(), " + "))
            }
            Type::FunctionPointer(pointer) => {
                let mut inner = self.clone();
                let binder = inner.binder(&pointer.generic_params);
                format!("{binder}{}fn{}", qualifiers(&pointer.header), inner.call(&pointer.sig))
            }
            Type::RawPointer { is_mutable, type_ } => {
                format!("*{} {}", if *is_mutable { "mut" } else { "const" }, self.type_(type_))
            }
            Type::BorrowedRef { lifetime, is_mutable, type_ } => {
                let lifetime = lifetime.as_ref().map(|name| self.replace(name)).filter(|name| name != "'_");
                let lifetime = lifetime.map_or_else(String::new, |name| name + " ");
                format!("&{lifetime}{}{}", if *is_mutable { "mut " } else { "" }, self.type_(type_))
            }
            Type::QualifiedPath { name, args, self_type, trait_ } => {
                let owner = self.type_(self_type) + &prefixed(" as ", trait_.as_ref().map(|path| self.path(path)));
                format!("<{owner}>::{name}{}", self.arguments(args.as_deref()))
            }
        }
    }

    pub fn path(&self, path: &Path) -> String {
        let Some(definition) = Definition::of(self.krate, path.id) else {
            return path.path.clone() + &self.arguments(path.args.as_deref());
        };

        if let Some(Found { krate, item }) = self.names.crates.find(&definition) {
            if let ItemEnum::TypeAlias(alias) = &item.inner {
                return self.expand(alias, krate, path.args.as_deref());
            }
            self.mentions.borrow_mut().push(definition.clone());
        }
        self.names.of(&definition) + &self.arguments(path.args.as_deref())
    }

    fn expand(&self, alias: &TypeAlias, krate: &'a Crate, arguments: Option<&GenericArgs>) -> String {
        let mut inner = Scope { krate, replacements: BTreeMap::new(), ..self.clone() };
        let mut given = match arguments {
            Some(GenericArgs::AngleBracketed { args, .. }) => args.iter().peekable(),
            _ => [].iter().peekable(),
        };

        for parameter in &alias.generics.params {
            // A use of the alias can leave out lifetimes and parameters with defaults.
            let is_lifetime = matches!(parameter.kind, GenericParamDefKind::Lifetime { .. });
            let argument = given.next_if(|argument| matches!(argument, GenericArg::Lifetime(_)) == is_lifetime);

            let text = match (argument, &parameter.kind) {
                (Some(argument), _) => self.argument(argument),
                (None, GenericParamDefKind::Type { default: Some(default), .. }) => inner.type_(default),
                (None, GenericParamDefKind::Const { default: Some(default), .. }) => default.clone(),
                (None, _) => "'_".to_owned(),
            };
            inner.replacements.insert(parameter.name.clone(), text);
        }
        inner.type_(&alias.type_)
    }

    fn arguments(&self, arguments: Option<&GenericArgs>) -> String {
        match arguments {
            None => String::new(),
            Some(GenericArgs::ReturnTypeNotation) => "(..)".to_owned(),
            Some(GenericArgs::Parenthesized { inputs, output }) => {
                format!("({}){}", self.types(inputs), self.output(output.as_ref()))
            }
            Some(GenericArgs::AngleBracketed { args, constraints }) => {
                let constraints = constraints.iter().map(|constraint| match &constraint.binding {
                    AssocItemConstraintKind::Equality(term) => format!("{} = {}", constraint.name, self.term(term)),
                    AssocItemConstraintKind::Constraint(bounds) => {
                        format!("{}: {}", constraint.name, join(self.bounds(bounds), " + "))
                    }
                });

                let plain = args.iter().map(|argument| self.argument(argument));
                angle_brackets(plain.chain(constraints.collect::<BTreeSet<_>>()).collect())
            }
        }
    }

    fn argument(&self, argument: &GenericArg) -> String {
        match argument {
            GenericArg::Lifetime(name) => self.replace(name),
            GenericArg::Type(type_) => self.type_(type_),
            GenericArg::Const(constant) => self.replace(&constant.expr),
            GenericArg::Infer => "_".to_owned(),
        }
    }

    fn term(&self, term: &Term) -> String {
        match term {
            Term::Type(type_) => self.type_(type_),
            Term::Constant(constant) => self.replace(&constant.expr),
        }
    }

    pub fn bounds(&self, bounds: &[GenericBound]) -> BTreeSet<String> {
        bounds.iter().map(|bound| self.bound(bound)).collect()
    }

    fn bound(&self, bound: &GenericBound) -> String {
        match bound {
            GenericBound::TraitBound { modifier: TraitBoundModifier::Maybe, .. } => "?Sized".to_owned(),
            GenericBound::TraitBound { trait_, generic_params, .. } => self.trait_bound(generic_params, trait_),
            GenericBound::Outlives(lifetime) => self.replace(lifetime),
            GenericBound::Use(captures) => {
                let names = captures.iter().map(|capture| match capture {
                    PreciseCapturingArg::Lifetime(name) | PreciseCapturingArg::Param(name) => self.replace(name),
                });
                format!("use<{}>", join(names, ", "))
            }
        }
    }

    fn trait_bound(&self, parameters: &[GenericParamDef], path: &Path) -> String {
        let mut inner = self.clone();
        inner.binder(parameters) + &inner.path(path)
    }

    fn replace(&self, name: &str) -> String {
        self.replacements.get(name).map_or(name, String::as_str).to_owned()
    }
}

fn qualifiers(header: &FunctionHeader) -> String {
    let word = |is_set: bool, word| if is_set { word } else { "" };
    [word(header.is_const, "const "), word(header.is_async, "async "), word(header.is_unsafe, "unsafe ")].concat()
}

fn angle_brackets(parts: Vec<String>) -> String {
    if parts.is_empty() { String::new() } else { format!("<{}>", parts.join(", ")) }
}

fn prefixed(prefix: &str, text: Option<String>) -> String {
    text.map_or_else(String::new, |text| format!("{prefix}{text}"))
}

pub fn join(parts: impl IntoIterator<Item = String>, separator: &str) -> String {
    parts.into_iter().collect::<Vec<_>>().join(separator)
}
