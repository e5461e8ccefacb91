//! The options of a library that no setting of the cluster names.

use crate::base::random::{below, prf};

/// Chooses a value for each option of a system. All replicas that start between two `Tune` actions get the same ones.
///
/// ```
/// assert_eq!(sim::Options::DEFAULT.pick("batch_size", &[1, 2, 8]), 1);
/// ```
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Options(pub(crate) u16);

impl Options {
    /// Each option has its first value.
    pub const DEFAULT: Options = Options(0);

    /// One of the values of the option with this name. List the default first, and small limits often.
    ///
    /// # Panics
    /// If there are no values.
    pub fn pick<T: Copy>(self, name: &str, values: &[T]) -> T {
        let draw = name.bytes().fold(0, |draw, byte| prf(self.0.into(), draw, byte.into(), 0));
        values[if self == Options::DEFAULT { 0 } else { below(draw, values.len() as u64) as usize }]
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn options_vary_independently() {
        let pair = |draws| ["a", "b"].map(|name| Options(draws).pick(name, &[1, 2, 3]));
        assert_eq!((1..100).map(pair).collect::<BTreeSet<_>>().len(), 9);
    }
}
