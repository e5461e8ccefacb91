//! The state machine: a small multi-tenant store with versioned keys and streams. An operation sees only the data of
//! its own tenant. Reads can name an earlier position (multi-version concurrency control).

use sim::{Answer, Operation, OperationKind};

use crate::log::entry::Reader;

/// A tenant, and one of its keys or streams.
type Place = (u16, u16);

/// The store. Positions are op numbers of the log.
#[derive(Clone, Debug, Default)]
pub struct Store {
    /// The versions of keys: position and value.
    keys: Table<2>,
    /// The elements of streams.
    streams: Table<1>,
}

impl Store {
    /// Executes `operation` at `position`; positions only grow.
    pub fn execute(&mut self, position: u64, operation: &Operation) -> Answer {
        let tenant = operation.tenant;
        let (version, value) = match operation.kind {
            OperationKind::Put { key, value } => {
                self.keys.push((tenant, key), [position, value]);
                (position, value)
            }
            OperationKind::Get { key } => self.newest((tenant, key), position),
            OperationKind::GetAsOf { key, position: asked } => self.newest((tenant, key), asked.min(position)),
            OperationKind::Append { stream, value } => {
                self.streams.push((tenant, stream), [value]);
                (self.streams.of((tenant, stream)).len() as u64, value)
            }
            OperationKind::Read { stream, index } => {
                let found =
                    usize::try_from(index - 1).ok().and_then(|index| self.streams.of((tenant, stream)).get(index));
                found.map_or((0, 0), |&(_, [value])| (index, value))
            }
            // No client asks for it.
            OperationKind::Own { .. } => (0, 0),
        };
        Answer { position, version, value }
    }

    /// Appends the whole content to `into`. Equal content has equal bytes.
    pub fn encode(&self, into: &mut Vec<u8>) {
        self.keys.encode(into);
        self.streams.encode(into);
    }

    /// Decodes a store; `None` if the bytes are not one.
    pub fn decode(from: &mut Reader<'_>) -> Option<Store> {
        Some(Store { keys: Table::decode(from)?, streams: Table::decode(from)? })
    }

    /// The newest version of a key at or before `position`; zeros if there is none.
    fn newest(&self, key: Place, position: u64) -> (u64, u64) {
        let versions = self.keys.of(key);
        match versions.partition_point(|(_, [version, _])| *version <= position) {
            0 => (0, 0),
            n => versions[n - 1].1.into(),
        }
    }
}

/// Rows of `N` numbers, sorted by place and then oldest first. All are in one list, since each snapshot of a run copies them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Table<const N: usize>(Vec<(Place, [u64; N])>);

impl<const N: usize> Table<N> {
    fn end_of(&self, place: Place) -> usize {
        self.0.partition_point(|row| row.0 <= place)
    }

    fn of(&self, place: Place) -> &[(Place, [u64; N])] {
        &self.0[self.0.partition_point(|row| row.0 < place)..self.end_of(place)]
    }

    fn push(&mut self, place: Place, numbers: [u64; N]) {
        self.0.insert(self.end_of(place), (place, numbers));
    }

    /// The number of places; then of each: tenant, key or stream, the number of rows, and the rows.
    fn encode(&self, into: &mut Vec<u8>) {
        let places = self.0.chunk_by(|one, next| one.0 == next.0);
        into.extend_from_slice(&(places.clone().count() as u32).to_le_bytes());
        for rows in places {
            let (tenant, name) = rows[0].0;
            into.extend_from_slice(&tenant.to_le_bytes());
            into.extend_from_slice(&name.to_le_bytes());
            into.extend_from_slice(&(rows.len() as u32).to_le_bytes());
            for number in rows.iter().flat_map(|row| row.1) {
                into.extend_from_slice(&number.to_le_bytes());
            }
        }
    }

    fn decode(from: &mut Reader<'_>) -> Option<Self> {
        let mut table = Self::default();
        for _ in 0..from.try_u32()? {
            let head = from.try_u64()?;
            for _ in 0..head >> 32 {
                let mut numbers = [0; N];
                for number in &mut numbers {
                    *number = from.try_u64()?;
                }
                table.push((head as u16, (head >> 16) as u16), numbers);
            }
        }
        Some(table)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_store_is_decoded_to_itself_and_a_truncated_one_is_rejected() {
        let mut store = Store::default();
        for position in 1..=20 {
            let place = position as u16 % 3;
            let kind = if position % 2 == 0 {
                OperationKind::Put { key: place, value: position * 7 }
            } else {
                OperationKind::Append { stream: place, value: position * 7 }
            };
            store.execute(position, &Operation { tenant: place % 2, kind });
        }
        let mut bytes = Vec::new();
        store.encode(&mut bytes);
        let back = Store::decode(&mut Reader::new(&bytes)).expect("it is whole");
        assert_eq!((back.keys, back.streams), (store.keys, store.streams));
        assert!((0..bytes.len()).all(|end| Store::decode(&mut Reader::new(&bytes[..end])).is_none()));
    }

    #[test]
    fn reads_see_their_tenant_and_their_position() {
        let mut store = Store::default();
        let mut at = |position, tenant, kind| {
            let answer = store.execute(position, &Operation { tenant, kind });
            (answer.version, answer.value)
        };
        assert_eq!(at(1, 1, OperationKind::Put { key: 5, value: 10 }), (1, 10));
        assert_eq!(at(2, 2, OperationKind::Get { key: 5 }), (0, 0));
        assert_eq!(at(3, 1, OperationKind::Put { key: 5, value: 30 }), (3, 30));
        assert_eq!(at(4, 1, OperationKind::Get { key: 5 }), (3, 30));
        assert_eq!(at(5, 1, OperationKind::GetAsOf { key: 5, position: 2 }), (1, 10));
        assert_eq!(at(6, 1, OperationKind::GetAsOf { key: 5, position: 0 }), (0, 0));
        assert_eq!(at(7, 1, OperationKind::Append { stream: 1, value: 70 }), (1, 70));
        assert_eq!(at(8, 1, OperationKind::Read { stream: 1, index: 1 }), (1, 70));
        assert_eq!(at(9, 1, OperationKind::Read { stream: 1, index: u64::MAX }), (0, 0));
        assert_eq!(at(10, 2, OperationKind::Read { stream: 1, index: 1 }), (0, 0));
    }
}
