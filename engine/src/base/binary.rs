//! bincode, as failure files use it.

use bincode::config::{self, Configuration, Limit, LittleEndian, Varint};
use serde::Serialize;
use serde::de::DeserializeOwned;

/// No length in the bytes makes a reader allocate more than this.
pub(crate) const BYTES_MAX: usize = 1 << 20;
const CODEC: Configuration<LittleEndian, Varint, Limit<BYTES_MAX>> = config::standard().with_limit();

/// What is wrong with some bytes, in one line.
#[derive(Debug)]
pub(crate) struct Malformed(pub String);

pub(crate) fn encode(value: impl Serialize) -> Result<Vec<u8>, Malformed> {
    bincode::serde::encode_to_vec(value, CODEC).map_err(|error| Malformed(error.to_string()))
}

/// Removes a value from the start of the bytes.
#[inline]
pub(crate) fn take<T: DeserializeOwned>(bytes: &mut &[u8]) -> Result<T, Malformed> {
    let decoded = bincode::serde::decode_from_slice(bytes, CODEC);
    let (value, length) = decoded.map_err(|error| Malformed(error.to_string().escape_debug().to_string()))?;
    *bytes = &bytes[length..];
    Ok(value)
}
