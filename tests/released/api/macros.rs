//! The macros of the files that `scripts/released-api` writes.

/// Stands for a value of any type.
pub fn any<T>() -> T {
    unreachable!("the programs are only compiled")
}

/// The module has these items.
macro_rules! paths {
    ($($module:ident)::+ { $($item:ident),* }) => {{
        use $($module)::+::{$($item),*};
    }};
}

macro_rules! constant {
    ($path:path: $type:ty) => {
        let _: $type = $path;
    };
}

macro_rules! call {
    ($function:path, ($($input:ty),*) -> $output:ty) => {
        let _ = || {
            let _: $output = $function($(super::macros::any::<$input>()),*);
        };
    };
}

/// The struct has exactly these fields.
macro_rules! literal {
    ($($path:ident)::+ { $($field:tt: $type:ty),* }) => {{
        use $($path)::+ as Struct;
        let _ = || Struct { $($field: super::macros::any::<$type>()),* };
    }};
}

/// The struct has these public fields, and may have others.
macro_rules! fields {
    ($path:path { $($field:tt: $type:ty),* }) => {
        $(let _ = |value: &$path| {
            let _: &$type = &value.$field;
        };)*
    };
}

/// The enum has these variants, and may have others.
macro_rules! variants {
    ($($path:ident)::+ { $($variant:ident $({ $($field:tt: $type:ty),* })?),* }) => {{
        use $($path)::+ as Enum;
        || [$(Enum::$variant { $($($field: super::macros::any::<$type>()),*)? }),*]
    }};
}

/// The enum has exactly these variants.
macro_rules! exhaustive {
    ($($path:ident)::+ { }) => {
        let _ = |value: $($path)::+| match value {};
    };
    ($($path:ident)::+ { $($variant:ident $({ $($fields:tt)* })?),* }) => {{
        use $($path)::+ as Enum;
        let values = variants!($($path)::+ { $($variant $({ $($fields)* })?),* });
        let _ = || match values()[0] {
            $(Enum::$variant { .. } => {})*
        };
    }};
}
