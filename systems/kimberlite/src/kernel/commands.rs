//! Random commands of the kernel. All tenants use the same few names, so that a mix-up shows.

use kimberlite_kernel::Command;
use kimberlite_kernel::command::{ColumnDefinition, IndexId, TableId};
use kimberlite_kernel::masking::{MaskingStrategyKind, RoleGuard};
use kimberlite_types::{DataClass, Placement, SealReason, StreamId, StreamName, TenantId};
use sim::base::random::{below, prf};

use super::model::{Model, TENANTS};

const COLUMNS: [&str; 3] = ["id", "a", "b"];

fn column(name: &str) -> ColumnDefinition {
    ColumnDefinition { name: name.into(), data_type: "TEXT".into(), nullable: false }
}

/// A command for the op with this number, which may be invalid. It never names the table of another tenant, since a debug
/// build of the kernel panics then. The test of the server sends those.
pub fn random(model: &Model, op: u64, seed: u64) -> Command {
    let mut draws = 0;
    let mut draw = |bound: usize| {
        draws += 1;
        below(prf(seed, draws, 0, 0), bound.max(1) as u64) as usize
    };
    let index = draw(TENANTS);
    let tenant = &model.tenants[index];
    let tenant_id = TenantId::from(index as u64);
    // One id in a few is new, and so names nothing yet. Automatic ids of streams follow the highest id.
    let table_id = tenant.tables.keys().nth(draw(tenant.tables.len() + 1)).copied().unwrap_or(TableId(op));
    let stream = model.streams.iter().nth(draw(model.streams.len() + 1));
    let (stream_id, length) = stream.map_or((StreamId::new(op << 24), 0), |(id, length)| (*id, *length));
    let name = ["x", "y"][draw(2)].to_string();
    let column_name = COLUMNS[draw(COLUMNS.len())].to_string();
    let row_data = format!("row {op}").into();
    // The kernel does not document what becomes of the masks of a dropped table or column.
    let is_masked = tenant.masks.keys().any(|(table, _)| *table == table_id);
    match draw(22) {
        0 => Command::create_stream(stream_id, StreamName::new("__events"), DataClass::Public, Placement::Global),
        1 => {
            let events = (0..=draw(3)).map(|event| format!("event {op}.{event}").into()).collect();
            Command::append_batch(stream_id, events, (length + draw(3) as u64).saturating_sub(1).into())
        }
        2 | 3 => {
            let columns = COLUMNS[..2].iter().copied().map(column).collect();
            Command::CreateTable {
                tenant_id,
                table_id,
                table_name: name,
                columns,
                primary_key: vec![COLUMNS[0].into()],
            }
        }
        4 if !is_masked => Command::DropTable { tenant_id, table_id },
        5 => Command::AlterTableAddColumn { tenant_id, table_id, column: column(&column_name) },
        6 if !is_masked => Command::AlterTableDropColumn { tenant_id, table_id, column_name },
        7 => {
            let taken = tenant.tables.get(&table_id).and_then(|table| table.indexes.first()).filter(|_| draw(2) == 0);
            let index_id = taken.copied().unwrap_or(IndexId(op));
            let columns = vec![COLUMNS[0].into()];
            Command::CreateIndex { tenant_id, index_id, table_id, index_name: format!("index{op}"), columns }
        }
        8 => Command::Insert { tenant_id, table_id, row_data },
        9 => Command::Update { tenant_id, table_id, row_data },
        10 => Command::Delete { tenant_id, table_id, row_data },
        11 | 12 => {
            Command::Upsert { tenant_id, table_id, row_data, conflict_exists: draw(2) == 0, do_nothing: draw(2) == 0 }
        }
        13 => Command::SealTenant { tenant_id, reason: SealReason::LegalHold, sealed_at_ns: op },
        14 | 15 => Command::UnsealTenant { tenant_id },
        16 => {
            let role_guard = RoleGuard { exempt_roles: Vec::new(), default_masked: true };
            Command::CreateMaskingPolicy { tenant_id, name, strategy: MaskingStrategyKind::Hash, role_guard }
        }
        17 => Command::DropMaskingPolicy { tenant_id, name },
        18..=20 => Command::AttachMaskingPolicy { tenant_id, table_id, column_name, policy_name: name },
        _ => Command::DetachMaskingPolicy { tenant_id, table_id, column_name },
    }
}
