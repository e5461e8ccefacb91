//! The arguments of system calls, decoded from the registers by the types of a handler's parameters.

use libc::{AT_EMPTY_PATH, AT_NO_AUTOMOUNT, AT_STATX_SYNC_TYPE, AT_SYMLINK_NOFOLLOW};
use rustix::io::Errno;

use super::Answer;

pub(super) type Fd = i32;
/// An address in the memory of the calling process.
pub(super) type Address = u64;

/// The registers of a call that hold its arguments.
pub(super) struct Operands {
    pub all: [u64; 6],
    undecoded: std::array::IntoIter<u64, 6>,
}

pub(super) trait Operand: Sized {
    fn decode(operands: &mut Operands) -> Answer<Self>;
}

impl Operands {
    pub(super) fn new(registers: [u64; 6]) -> Self {
        Operands { all: registers, undecoded: registers.into_iter() }
    }

    pub(super) fn get<T: Operand>(&mut self) -> Answer<T> {
        T::decode(self)
    }

    /// The path of an old call that has no directory.
    pub(super) fn path(&mut self) -> Answer<PathAt> {
        Ok(PathAt { directory: libc::AT_FDCWD, address: self.get()? })
    }

    /// The descriptor of an old call, as a path for use with `AT_EMPTY_PATH`.
    pub(super) fn file(&mut self) -> Answer<PathAt> {
        let directory @ 0.. = self.get()? else { return Err(Errno::BADF.into()) };
        Ok(PathAt { directory, address: 0 })
    }
}

macro_rules! integers {
    ($($integer:ty),*) => {$(
        impl Operand for $integer {
            /// Linux, too, ignores the upper half of the register of an `int`.
            #[allow(trivial_numeric_casts, clippy::unnecessary_cast, reason = "one of the types is that of a register")]
            fn decode(operands: &mut Operands) -> Answer<Self> {
                Ok(operands.undecoded.next().expect("no call has more than six arguments") as $integer)
            }
        }
    )*};
}
integers!(i32, u32, i64, u64, usize);

/// Flags within `KNOWN`. A call with any other flag fails with `EINVAL`.
#[derive(Clone, Copy, Default)]
pub(super) struct Flags<const KNOWN: i32>(pub i32);

impl<const KNOWN: i32> Flags<KNOWN> {
    pub(super) fn has(self, flag: i32) -> bool {
        debug_assert_eq!(flag & !KNOWN, 0);
        self.0 & flag != 0
    }
}

impl<const KNOWN: i32> Operand for Flags<KNOWN> {
    fn decode(operands: &mut Operands) -> Answer<Self> {
        let flags: i32 = operands.get()?;
        if flags & !KNOWN == 0 { Ok(Flags(flags)) } else { Err(Errno::INVAL.into()) }
    }
}

/// The flags of a call that looks a path up. There are no automounts and no remote file systems, so the last two have no effect.
pub(super) type LookupFlags = Flags<{ AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH | AT_NO_AUTOMOUNT | AT_STATX_SYNC_TYPE }>;

/// A position in a file, or a length of one. It is not negative.
#[derive(Clone, Copy)]
pub(super) struct Offset(pub usize);

impl Operand for Offset {
    fn decode(operands: &mut Operands) -> Answer<Self> {
        Ok(Offset(usize::try_from(operands.get::<i64>()?).map_err(|_| Errno::INVAL)?))
    }
}

#[derive(Clone, Copy)]
pub(super) struct Buffer {
    pub address: Address,
    pub length: usize,
}

impl Operand for Buffer {
    fn decode(operands: &mut Operands) -> Answer<Self> {
        Ok(Buffer { address: operands.get()?, length: operands.get()? })
    }
}

/// A buffer whose length is an `int`: the address of a socket, or the value of an option.
#[derive(Clone, Copy)]
pub(super) struct Value {
    pub address: Address,
    pub length: usize,
}

impl Operand for Value {
    fn decode(operands: &mut Operands) -> Answer<Self> {
        let (address, length) = (operands.get()?, operands.get::<i32>()?);
        Ok(Value { address, length: usize::try_from(length).map_err(|_| Errno::INVAL)? })
    }
}

/// Room for a [`Value`]. Its length is in memory, where the length of the value replaces it.
#[derive(Clone, Copy)]
pub(super) struct ValueOut {
    pub address: Address,
    pub length_at: Address,
}

impl Operand for ValueOut {
    fn decode(operands: &mut Operands) -> Answer<Self> {
        Ok(ValueOut { address: operands.get()?, length_at: operands.get()? })
    }
}

/// A path, and the directory from which a relative one starts.
#[derive(Clone, Copy)]
pub(super) struct PathAt {
    pub directory: Fd,
    pub address: Address,
}

impl Operand for PathAt {
    fn decode(operands: &mut Operands) -> Answer<Self> {
        Ok(PathAt { directory: operands.get()?, address: operands.get()? })
    }
}

/// The field of a structure that begins at this byte. The caller has checked the length.
pub(super) fn field<const N: usize>(bytes: &[u8], start: usize) -> [u8; N] {
    *bytes[start..].first_chunk().expect("the structure has this field")
}
