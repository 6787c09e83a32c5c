//! The conversion between a released type and its inner one, and macros for the parts that both have.

/// A released type that stands for an inner one.
pub(crate) trait Released {
    type Inner;

    fn from_inner(inner: Self::Inner) -> Self;
    fn to_inner(&self) -> Self::Inner;
}

pub(crate) fn all_to_inner<'a, T: Released + 'a>(all: impl IntoIterator<Item = &'a T>) -> Vec<T::Inner> {
    all.into_iter().map(T::to_inner).collect()
}

impl<T: Released> Released for Vec<T> {
    type Inner = Vec<T::Inner>;

    fn from_inner(inner: Self::Inner) -> Self {
        inner.into_iter().map(T::from_inner).collect()
    }

    fn to_inner(&self) -> Self::Inner {
        all_to_inner(self)
    }
}

impl<T: Released> Released for Option<T> {
    type Inner = Option<T::Inner>;

    fn from_inner(inner: Self::Inner) -> Self {
        inner.map(T::from_inner)
    }

    fn to_inner(&self) -> Self::Inner {
        self.as_ref().map(T::to_inner)
    }
}

impl<T: Released> Released for Box<T> {
    type Inner = Box<T::Inner>;

    fn from_inner(inner: Self::Inner) -> Self {
        Box::new(T::from_inner(*inner))
    }

    fn to_inner(&self) -> Self::Inner {
        Box::new(T::to_inner(self))
    }
}

impl<T: Released> Released for [T; 2] {
    type Inner = [T::Inner; 2];

    fn from_inner(inner: Self::Inner) -> Self {
        inner.map(T::from_inner)
    }

    fn to_inner(&self) -> Self::Inner {
        self.each_ref().map(T::to_inner)
    }
}

/// Converts a struct whose fields are all public. Semicolons separate the fields with the same type, those with a
/// released type, and those that only the inner struct has. The last ones get their defaults.
macro_rules! convert_struct {
    ($name:ty = $inner:ty { $($same:ident),*; $($converted:ident),* $(; $($later:ident),*)? }) => {
        impl Released for $name {
            type Inner = $inner;

            #[inline]
            fn from_inner(inner: $inner) -> Self {
                Self { $($same: inner.$same,)* $($converted: Released::from_inner(inner.$converted),)* }
            }

            #[inline]
            fn to_inner(&self) -> $inner {
                Self::Inner {
                    $($same: self.$same.clone(),)*
                    $($converted: self.$converted.to_inner(),)*
                    $($($later: Default::default(),)*)?
                }
            }
        }
    };
}

/// Converts a struct that keeps the whole inner one in its private field `inner`. Users can change the public fields,
/// so these win. A semicolon separates the fields with the same type from those with a released type.
macro_rules! convert_view {
    ($name:ty = $inner:ty { $($same:ident),*; $($converted:ident),* }) => {
        impl Released for $name {
            type Inner = $inner;

            #[inline]
            fn from_inner(inner: $inner) -> Self {
                Self {
                    $($same: inner.$same.clone(),)*
                    $($converted: Released::from_inner(inner.$converted.clone()),)*
                    inner,
                }
            }

            #[inline]
            fn to_inner(&self) -> $inner {
                let mut inner = self.inner.clone();
                $(inner.$same = self.$same.clone();)*
                $(inner.$converted = self.$converted.to_inner();)*
                inner
            }
        }
    };
}

/// Converts an enum. The list has the variants that both types share, and the two blocks have arms for the others.
macro_rules! convert_enum {
    (
        $name:ty = $inner:ty { $($variant:ident $({ $($field:ident),* })? $(( $($part:ident),* ))?,)* }
        from_inner { $($from:tt)* }
        to_inner { $($to:tt)* }
    ) => {
        impl Released for $name {
            type Inner = $inner;

            #[inline]
            fn from_inner(inner: $inner) -> Self {
                type Inner = $inner;
                match inner {
                    $(Inner::$variant $({ $($field),* })? $(( $($part),* ))? => {
                        Self::$variant $({ $($field),* })? $(( $($part),* ))?
                    })*
                    $($from)*
                }
            }

            #[inline]
            fn to_inner(&self) -> $inner {
                type Inner = $inner;
                match self.clone() {
                    $(Self::$variant $({ $($field),* })? $(( $($part),* ))? => {
                        Inner::$variant $({ $($field),* })? $(( $($part),* ))?
                    })*
                    $($to)*
                }
            }
        }
    };
}

pub(super) use {convert_enum, convert_struct, convert_view};
