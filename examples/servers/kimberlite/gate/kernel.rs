//! The commands of the kernel that no request of the protocol makes: seals, automatic ids, and a table of another tenant.

use kimberlite_kernel::Command;
use kimberlite_kernel::command::{ColumnDefinition, IndexId, TableId};
use kimberlite_types::{DataClass, Placement, SealReason, StreamName, TenantId};

use crate::node::SideRequest;
use crate::session::Session;
use crate::step::{Step, announce};
use crate::verdict::{Answer, Checked, accepted, refused};

const VALID: &str = "the kernel accepts a valid command";
const FOREIGN: &str = "the kernel refuses a command on the table of another tenant";
const SEALED: &str = "the kernel refuses the commands of a sealed tenant";

fn column(name: &str) -> ColumnDefinition {
    ColumnDefinition { name: name.into(), data_type: "BIGINT".into(), nullable: true }
}

/// Commands that are valid for the table's owner, in this order.
fn commands(tenant_id: TenantId, table_id: TableId) -> [Command; 8] {
    let event = |kind: &str| {
        let key = r#"[{"op":"eq","column":"id","values":[1]}]"#;
        format!(r#"{{"type":"{kind}","data":{{"id":1}},"set":[],"where":{key}}}"#).into()
    };
    [
        Command::Insert { tenant_id, table_id, row_data: event("insert") },
        Command::Update { tenant_id, table_id, row_data: event("update") },
        Command::Upsert {
            tenant_id,
            table_id,
            row_data: event("upsert_update"),
            conflict_exists: true,
            do_nothing: false,
        },
        Command::Delete { tenant_id, table_id, row_data: event("delete") },
        Command::CreateIndex {
            tenant_id,
            index_id: IndexId(table_id.0),
            table_id,
            index_name: "i".into(),
            columns: vec!["id".into()],
        },
        Command::AlterTableAddColumn { tenant_id, table_id, column: column("x") },
        Command::AlterTableDropColumn { tenant_id, table_id, column_name: "x".into() },
        Command::DropTable { tenant_id, table_id },
    ]
}

pub fn check_owners_and_seals(session: &mut Session, step: &mut Step) -> Checked {
    announce("each command of the kernel on a new table, by its owner and by another tenant");
    session.names += 1;
    let table_id = TableId((1 << 60) + session.names);
    let (tenant_id, other) = (TenantId::new(8), TenantId::new(9));
    let (columns, primary_key) = (vec![column("id")], vec!["id".into()]);
    valid(
        session,
        &Command::create_stream_with_auto_id(StreamName::new("auto"), DataClass::Public, Placement::Global),
    )?;
    valid(session, &Command::CreateTable { tenant_id, table_id, table_name: "k".into(), columns, primary_key })?;
    for (own, foreign) in commands(tenant_id, table_id).into_iter().zip(commands(other, table_id)) {
        invalid(session, FOREIGN, &foreign)?;
        if step.one_in(3) {
            let seal = Command::SealTenant { tenant_id, reason: SealReason::ForensicHold, sealed_at_ns: 0 };
            valid(session, &seal)?;
            for command in [&own, &seal, &Command::UnsealTenant { tenant_id: other }] {
                invalid(session, SEALED, command)?;
            }
            valid(session, &Command::UnsealTenant { tenant_id })?;
        }
        valid(session, &own)?;
    }
    Ok(())
}

/// Also returns whether the command was repeated.
fn submit(session: &mut Session, command: &Command) -> Checked<(Answer<()>, bool)> {
    session.repeat(|session| session.write_aside(&SideRequest::Submit(command.clone())))
}

fn valid(session: &mut Session, command: &Command) -> Checked {
    let (answer, is_repeated) = submit(session, command)?;
    if is_repeated { Ok(()) } else { accepted(VALID, &format!("{command:?}"), answer) }
}

fn invalid(session: &mut Session, rule: &'static str, command: &Command) -> Checked {
    refused(rule, &format!("{command:?}"), &submit(session, command)?.0)
}
