//! Hides a column in one of the ways that Kimberlite offers, and reads it in many. No answer may have its values.

use kimberlite::{AccessPolicy, FieldMask, MaskingPolicy, MaskingStrategy, Role, RowFilter, RowFilterOperator};
use kimberlite_wire::QueryResponse;

use crate::access::Caller;
use crate::grammar::Statement;
use crate::oracle::{self, compare};
use crate::session::Session;
use crate::step::Step;
use crate::tables::Tables;
use crate::verdict::{Answer, Checked, Stop, accepted, check, equal};

/// Each secret of the table `people` has this in a part that every mask hides.
pub const MARK: &str = "777-7";

const HIDDEN: &str = "no answer has a value that its reader may not see";
const VISIBLE: &str = "a reader gets what it may see";
const ROLES: &str = "a policy allows the writes of its role, and no others";
const PAST: &str = "a mask hides the past, too";
const INDIRECT: &str = "a mask hides a column from expressions and subqueries";
const POLICIES: &str = "an attached masking policy hides its column";

pub fn step(session: &mut Session, step: &mut Step, tables: &mut Tables) -> Checked {
    tables.need(session, "people")?;
    let (guard, column) = (step.below(10), step.pick(&["ssn", "mail", "card"]));
    let is_indirect = step.one_in(3) && (guard > 5 || session.hazards.take(INDIRECT));
    let mut query = tables.prepare(session, step, if is_indirect { "indirect view" } else { "direct view" })?.remove(0);
    query.sql = query.sql.replace("secret", column);
    let open = AccessPolicy::new(Role::Analyst).allow_stream("*").allow_column("*");
    let policy = match guard {
        0..3 => return mask(session, step, tables, column, &query),
        3 if session.hazards.take(POLICIES) => return attach_policy(session, column, &query),
        3 | 4 => return write_with_role(session, step),
        5 => {
            let truncate = MaskingStrategy::Truncate { max_chars: 3 };
            let strategy = step.pick(&[MaskingStrategy::Null, MaskingStrategy::Hash, truncate]);
            open.with_masking(MaskingPolicy::new().with_mask(FieldMask::new(column, strategy).exempt(Role::Admin)))
        }
        6 | 7 => {
            let pattern = step.pick(&[column.into(), format!("{}*", &column[..2]), format!("*{}", &column[1..])]);
            open.deny_column(if step.one_in(2) { pattern.to_uppercase() } else { pattern })
        }
        8 => open.with_row_filter(RowFilter::new("id", RowFilterOperator::Eq, "2")),
        _ => open.deny_stream(step.pick(&["people", "peo*", "*ple"])),
    };
    session.announce(format!("{query} under {policy:?}"));
    let tenant = session.caller.tenant;
    hidden(&query, column, &session.read_aside(&query.call(tenant, Some(policy.clone())))?)?;
    let harmless = Statement::new(if guard < 9 { "SELECT id FROM people WHERE id = 2" } else { "SELECT id FROM y" });
    compare(
        VISIBLE,
        &harmless,
        session.read_aside(&harmless.call(tenant, Some(policy)))?,
        tables.oracle.run(&harmless.sql),
    )
}

/// An error must not have the value either.
fn hidden(query: &Statement, column: &str, answer: &Answer<QueryResponse>) -> Checked {
    let before = match column {
        "ssn" => "\"",
        "mail" => "a",
        _ => "7",
    };
    let text = format!("{answer:?}").to_lowercase().replace('\'', "\"");
    check(HIDDEN, !text.contains(&format!("{before}{MARK}")), || format!("{query}: got {answer:?}"))
}

fn command(session: &mut Session, sql: &str) -> Checked {
    session.announce(sql);
    let (reply, is_repeated) = session.insist(&Statement::new(sql).request())?;
    session.needs_memory()?;
    if is_repeated { Err(Stop::Interrupted) } else { accepted(VISIBLE, sql, reply).map(drop) }
}

fn mask(session: &mut Session, step: &mut Step, tables: &Tables, column: &str, query: &Statement) -> Checked {
    let (strategy, shown) = match (step.below(5), column) {
        (0, _) => ("NULL", Some("NULL")),
        (1, _) => ("HASH", None),
        (2, _) => ("TOKENIZE", None),
        (_, "ssn") => ("REDACT", Some("'***-**-1234'")),
        (_, "mail") => ("REDACT_EMAIL", None),
        (3, _) => ("REDACT_PHONE", Some("'***-***-1234'")),
        _ => ("REDACT_CREDIT_CARD", Some("'****-****-****-1234'")),
    };
    command(session, &format!("CREATE MASK m ON people.{column} USING {strategy}"))?;
    let request = if step.one_in(2) && session.hazards.take(PAST) {
        let now = session.now()?;
        tables.as_of(session, query, now, step.below(4))
    } else {
        session.announce(query);
        query.request()
    };
    let answer = oracle::result(session.read(&request)?);
    session.needs_memory()?;
    hidden(query, column, &answer)?;
    if let Some(shown) = shown {
        let result = tables.check_query(
            session,
            VISIBLE,
            &format!("SELECT id, [~{shown} AS ]{column} FROM people WHERE id = 1"),
        );
        session.needs_memory().and(result)?;
    }
    command(session, "DROP MASK m")?;
    tables.check_query(session, VISIBLE, "SELECT * FROM people")
}

fn attach_policy(session: &mut Session, column: &str, query: &Statement) -> Checked {
    command(session, "CREATE MASKING POLICY hide STRATEGY HASH EXEMPT ROLES (admin)")?;
    command(session, &format!("ALTER TABLE people ALTER COLUMN {column} SET MASKING POLICY hide"))?;
    session.announce(format!("an analyst asks {query}"));
    let reply = session.read_as(Caller::new(session.caller.tenant, "Analyst"), &query.request())?;
    hidden(query, column, &oracle::result(reply))?;
    command(session, &format!("ALTER TABLE people ALTER COLUMN {column} DROP MASKING POLICY"))?;
    command(session, "DROP MASKING POLICY hide")
}

/// None of these writes changes anything.
fn write_with_role(session: &mut Session, step: &mut Step) -> Checked {
    let role = step.pick(&[Role::Admin, Role::User, Role::Analyst, Role::Auditor]);
    let (sql, is_for_users) = step.pick(&[
        ("UPDATE people SET ssn = '' WHERE id = 0", true),
        ("INSERT INTO people (id) VALUES (1) ON CONFLICT (id) DO NOTHING", true),
        ("DELETE FROM people WHERE id = 0", false),
        ("DROP TABLE IF EXISTS missing", false),
        ("GRANT SELECT (id) ON people TO nobody", false),
    ]);
    let words = format!("{sql} as {role:?}");
    session.announce(&words);
    let call = Statement::new(sql).call(session.caller.tenant, Some(AccessPolicy::new(role).allow_stream("*")));
    let answer: Answer<QueryResponse> = session.repeat(|session| session.write_aside(&call))?.0;
    session.needs_memory()?;
    equal(ROLES, &words, &answer.is_ok(), &(role == Role::Admin || role == Role::User && is_for_users))
}
