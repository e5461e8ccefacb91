//! What the kernel should hold after a sequence of commands, written from the documentation of its commands.

use std::collections::{BTreeMap, BTreeSet};

use kimberlite_kernel::command::{IndexId, TableId};
use kimberlite_kernel::state::TableMetadata;
use kimberlite_kernel::{Command, State};
use kimberlite_types::{StreamId, TenantId};

/// The tenants have the ids below this.
pub const TENANTS: usize = 3;

#[derive(Clone, Default)]
pub struct Model {
    pub tenants: [Tenant; TENANTS],
    /// The length of each stream that was created with an id.
    pub streams: BTreeMap<StreamId, u64>,
    /// The number of all streams, with those of tables and of requests.
    pub stream_count: usize,
}

#[derive(Clone, Default, PartialEq, Eq)]
pub struct Tenant {
    pub is_sealed: bool,
    pub tables: BTreeMap<TableId, Table>,
    policies: BTreeSet<String>,
    /// The policy of each masked column.
    pub masks: BTreeMap<(TableId, String), String>,
}

#[derive(Clone, Default, PartialEq, Eq)]
pub struct Table {
    name: String,
    /// The first one is the primary key.
    columns: Vec<String>,
    version: u32,
    pub indexes: BTreeSet<IndexId>,
    /// The length of its stream.
    length: u64,
}

/// Events that a command adds to a stream.
pub struct Append<'a> {
    pub to: Destination,
    pub offset: u64,
    pub events: Vec<&'a [u8]>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Destination {
    Stream(StreamId),
    Table(TenantId, TableId),
}

/// The kernel has to refuse the command.
pub struct Invalid;

fn require(condition: bool) -> Result<(), Invalid> {
    condition.then_some(()).ok_or(Invalid)
}

/// The index of the tenant whose data a command changes.
pub fn tenant_of(command: &Command) -> Option<usize> {
    match command {
        Command::CreateTable { tenant_id, .. }
        | Command::DropTable { tenant_id, .. }
        | Command::AlterTableAddColumn { tenant_id, .. }
        | Command::AlterTableDropColumn { tenant_id, .. }
        | Command::CreateIndex { tenant_id, .. }
        | Command::Insert { tenant_id, .. }
        | Command::Update { tenant_id, .. }
        | Command::Delete { tenant_id, .. }
        | Command::Upsert { tenant_id, .. }
        | Command::SealTenant { tenant_id, .. }
        | Command::UnsealTenant { tenant_id, .. }
        | Command::CreateMaskingPolicy { tenant_id, .. }
        | Command::AttachMaskingPolicy { tenant_id, .. }
        | Command::DetachMaskingPolicy { tenant_id, .. }
        | Command::DropMaskingPolicy { tenant_id, .. } => Some(u64::from(*tenant_id) as usize),
        _ => None,
    }
}

impl Model {
    /// Applies a valid command. An invalid one changes nothing.
    pub fn apply<'a>(&mut self, command: &'a Command) -> Result<Option<Append<'a>>, Invalid> {
        let append = match (command, tenant_of(command)) {
            (_, Some(tenant)) => self.tenants[tenant].apply(command)?,
            (Command::CreateStream { stream_id, .. }, _) => {
                require(!self.streams.contains_key(stream_id))?;
                self.streams.insert(*stream_id, 0);
                None
            }
            (Command::AppendBatch { stream_id, events, expected_offset, .. }, _) => {
                let offset = expected_offset.as_u64();
                let length = self.streams.get_mut(stream_id).filter(|length| **length == offset).ok_or(Invalid)?;
                *length += events.len() as u64;
                let events = events.iter().map(AsRef::as_ref).collect();
                Some(Append { to: Destination::Stream(*stream_id), offset, events })
            }
            _ => None,
        };
        self.stream_count += usize::from(crate::command::creates_stream(command));
        Ok(append)
    }

    pub fn has_streams_of(&self, state: &State) -> bool {
        self.stream_count == state.stream_count()
            && self.streams.iter().all(|(id, length)| length_of(state, *id) == Some(*length))
    }
}

fn length_of(state: &State, stream: StreamId) -> Option<u64> {
    Some(state.get_stream(&stream)?.current_offset.as_u64())
}

impl Tenant {
    /// What the kernel answers when it is asked for this tenant's data. `None` if its answers contradict each other.
    pub fn of(state: &State, id: TenantId) -> Option<Tenant> {
        let table = |it: &TableMetadata| {
            state.table_by_tenant_name(id, &it.table_name).filter(|named| *named == it && it.tenant_id == id)?;
            let indexes =
                state.indexes().values().filter(|index| (index.tenant_id, index.table_id) == (id, it.table_id));
            let table = Table {
                name: it.table_name.clone(),
                columns: it.columns.iter().map(|column| column.name.clone()).collect(),
                version: it.schema_version,
                indexes: indexes.map(|index| index.index_id).collect(),
                length: length_of(state, it.stream_id)?,
            };
            Some((it.table_id, table))
        };
        let masks = state.masking_attachments_for_tenant(id);
        Some(Tenant {
            is_sealed: state.is_tenant_sealed(id),
            tables: state.tables_for_tenant(id).map(table).collect::<Option<_>>()?,
            policies: state.masking_policies_for_tenant(id).map(|policy| policy.name.clone()).collect(),
            masks: masks.map(|(table, column, policy)| ((table, column.into()), policy.into())).collect(),
        })
    }

    fn table(&mut self, id: TableId) -> Result<&mut Table, Invalid> {
        self.tables.get_mut(&id).ok_or(Invalid)
    }

    fn apply<'a>(&mut self, command: &'a Command) -> Result<Option<Append<'a>>, Invalid> {
        require(self.is_sealed == matches!(command, Command::UnsealTenant { .. }))?;
        match command {
            Command::SealTenant { .. } | Command::UnsealTenant { .. } => self.is_sealed = !self.is_sealed,
            Command::CreateTable { table_id, table_name, columns, .. } => {
                require(self.tables.iter().all(|(id, table)| id != table_id && table.name != *table_name))?;
                let columns = columns.iter().map(|column| column.name.clone()).collect();
                self.tables
                    .insert(*table_id, Table { name: table_name.clone(), columns, version: 1, ..Table::default() });
            }
            Command::DropTable { table_id, .. } => require(self.tables.remove(table_id).is_some())?,
            Command::AlterTableAddColumn { table_id, column, .. } => {
                let table = self.table(*table_id)?;
                require(!table.columns.contains(&column.name))?;
                table.columns.push(column.name.clone());
                table.version += 1;
            }
            Command::AlterTableDropColumn { table_id, column_name, .. } => {
                let table = self.table(*table_id)?;
                require(table.columns[1..].contains(column_name))?;
                table.columns.retain(|name| name != column_name);
                table.version += 1;
            }
            Command::CreateIndex { table_id, index_id, .. } => {
                require(self.table(*table_id)?.indexes.insert(*index_id))?;
            }
            Command::Upsert { table_id, conflict_exists: true, do_nothing: true, .. } => {
                self.table(*table_id)?;
            }
            Command::Insert { tenant_id, table_id, row_data, .. }
            | Command::Update { tenant_id, table_id, row_data, .. }
            | Command::Delete { tenant_id, table_id, row_data, .. }
            | Command::Upsert { tenant_id, table_id, row_data, .. } => {
                let table = self.table(*table_id)?;
                table.length += 1;
                let to = Destination::Table(*tenant_id, *table_id);
                return Ok(Some(Append { to, offset: table.length - 1, events: vec![row_data] }));
            }
            Command::CreateMaskingPolicy { name, .. } => require(self.policies.insert(name.clone()))?,
            Command::DropMaskingPolicy { name, .. } => {
                require(self.masks.values().all(|policy| policy != name) && self.policies.remove(name))?;
            }
            Command::AttachMaskingPolicy { table_id, column_name, policy_name, .. } => {
                let column = (*table_id, column_name.clone());
                require(self.table(*table_id)?.columns.contains(column_name))?;
                require(self.policies.contains(policy_name) && !self.masks.contains_key(&column))?;
                self.masks.insert(column, policy_name.clone());
            }
            Command::DetachMaskingPolicy { table_id, column_name, .. } => {
                require(self.masks.remove(&(*table_id, column_name.clone())).is_some())?;
            }
            _ => return Err(Invalid),
        }
        Ok(None)
    }
}
