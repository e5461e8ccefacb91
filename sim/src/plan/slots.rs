//! Slots: how a byte of an input chooses from a table, so that inputs keep their meaning when tables grow.

/// The index that `byte` selects in a table. `length` is the number of entries now; `frozen` is their number when the
/// meaning of all 256 bytes was fixed.
///
/// A byte below `length` is an index. Every other byte keeps its meaning from when the table had `frozen` entries: the
/// index modulo that number. A new entry goes to the end of its table. It takes over one byte value, whose earlier
/// meaning another byte value also has, and changes no other. Encoders write only indices, so encoded plans never
/// change their meaning.
///
/// ```
/// use sim::plan::slots::slot;
///
/// assert_eq!((slot(31, 32, 32), slot(32, 32, 32), slot(33, 32, 32)), (31, 0, 1));
/// assert_eq!((slot(31, 33, 32), slot(32, 33, 32), slot(33, 33, 32)), (31, 32, 1));
/// ```
///
/// # Panics
/// If `frozen` is 0.
pub fn slot(byte: u8, length: usize, frozen: usize) -> usize {
    let byte = usize::from(byte);
    if byte < length { byte } else { byte % frozen }
}

/// The number of entries of each table when the meaning of all bytes was fixed. Never change these numbers.
pub(super) mod frozen {
    pub(crate) const KINDS: usize = 32;
    /// The kinds of actions whose records have no mark.
    pub(crate) const UNMARKED: usize = 40;
    /// The kinds before the named actions.
    pub(crate) const UNNAMED: usize = 50;
    pub(crate) const WATCHES: usize = 36;
    pub(crate) const LIE_KINDS: usize = 12;
    pub(crate) const FIELDS: usize = 22;
    pub(crate) const HOWS: usize = 11;
    pub(crate) const WAYS: usize = 13;
}

pub(super) fn pick<T: Copy>(table: &[T], frozen: usize, byte: u8) -> T {
    table[slot(byte, table.len(), frozen)]
}

/// The index of `value` in the table; 0 if the table does not contain it.
pub(super) fn number<T: PartialEq>(table: &[T], value: &T) -> u8 {
    table.iter().position(|other| other == value).unwrap_or(0) as u8
}
