//! The findings of results/findings/kimberlite-server.md, by their numbers and without vopr. Each test fails on the published
//! crates, and passes with the corrections unless it is in `uncorrected`. Finding 3 needs a power failure, so it has only
//! its scenario file.

#[path = "../gate/edges.rs"]
mod edges;

use std::fs;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;

use kimberlite::{Kimberlite, KimberliteConfig, TenantHandle};
use kimberlite_client::{Client, ClientConfig};
use kimberlite_server::{AuthMode, Server, ServerConfig};
use kimberlite_storage::Storage;
use kimberlite_types::{CheckpointPolicy, DataClass, Offset, StreamId, TenantId};
use tempfile::{TempDir, tempdir};

const TABLE: &str = "CREATE TABLE t (id BIGINT NOT NULL, a BIGINT NOT NULL, n BIGINT, s TEXT, PRIMARY KEY (id))";

fn open(folder: &Path) -> (Kimberlite, TenantHandle) {
    let database = Kimberlite::open_with_config(KimberliteConfig::new(folder).with_cache_capacity(4)).unwrap();
    (database.clone(), database.tenant(TenantId::new(1)))
}

/// A table of three rows, after these statements.
fn after(statements: &[&str]) -> (TempDir, Kimberlite, TenantHandle) {
    let folder = tempdir().unwrap();
    let (database, tenant) = open(folder.path());
    let rows = "INSERT INTO t VALUES (1, 9, 4, ' x'), (2, 8, NULL, 'y'), (3, 8, 2, 'z')";
    for sql in [TABLE, rows].iter().chain(statements) {
        tenant.execute(sql, &[]).unwrap();
    }
    (folder, database, tenant)
}

fn cells(tenant: &TenantHandle, query: &str) -> String {
    tenant.query(query, &[]).unwrap().rows.concat().iter().map(ToString::to_string).collect::<Vec<_>>().join(" ")
}

macro_rules! queries {
    ($($name:ident: $statements:expr, $query:literal => $expected:literal;)*) => {$(
        #[test]
        fn $name() {
            assert_eq!(cells(&after(&$statements).2, $query), $expected);
        }
    )*};
}

const INDEX: &str = "CREATE INDEX i ON t (a, n)";

queries! {
    finding_07: [], "SELECT id FROM t WHERE id = 1 AND a = 0" => "";
    finding_10: [], "SELECT id FROM t WHERE id > 2 AND id > 0" => "3";
    finding_11: [INDEX], "SELECT id FROM t WHERE a = 8 AND n = 2" => "3";
    finding_12: [], "SELECT id FROM t WHERE id > 0 ORDER BY id DESC LIMIT 1" => "3";
    finding_13: [], "SELECT id FROM t WHERE n < 3" => "3";
    finding_14: [INDEX], "SELECT id FROM t WHERE a > 0 ORDER BY id" => "1 2 3";
    finding_15: [], "SELECT a, COUNT(*) FROM t GROUP BY a ORDER BY a LIMIT 1" => "8 2";
    finding_16: [], "SELECT AVG(n) FROM t" => "3";
    finding_17: ["CREATE TABLE u (k BIGINT, PRIMARY KEY (k))", "INSERT INTO u VALUES (9)"],
        "SELECT t.id FROM t JOIN u ON t.a = u.k" => "1";
    finding_20: [INDEX, "DROP TABLE t", TABLE, INDEX], "SELECT id FROM t WHERE a > 0" => "";
    finding_22: [], "SELECT id FROM (SELECT id FROM t) AS x WHERE id = 2" => "2";
    finding_23: [], "SELECT id, CASE WHEN a = 9 THEN 5 ELSE 6 END AS x FROM t WHERE id = 1" => "1 5";
    finding_24: [], "SELECT id FROM t WHERE TRIM(s) = 'x'" => "1";
}

#[test]
fn finding_01() {
    let (folder, ..) = after(&[]);
    assert_eq!(cells(&open(folder.path()).1, "SELECT id FROM t"), "1 2 3");
}

#[test]
fn finding_02() {
    let (folder, _, tenant) = after(&[]);
    let stream = tenant.create_stream("s", DataClass::Public).unwrap();
    // A file in the place of the stream's folder makes the write fail.
    fs::write(folder.path().join(stream.to_string()), "").unwrap();
    let append = catch_unwind(AssertUnwindSafe(|| tenant.append(stream, vec![vec![0]], Offset::ZERO)));
    assert!(!matches!(append, Ok(Ok(_))));
    assert_ne!(tenant.stream_length(stream).ok(), Some(1), "it serves a length that its log does not have");
}

#[test]
fn finding_08() {
    let (_folder, _, tenant) = after(&[]);
    assert!((0..200).any(|_| tenant.execute("UPDATE t SET a = 0 WHERE id = 1", &[]).is_err()));
    assert_eq!(cells(&tenant, "SELECT id FROM t"), "1 2 3");
}

#[test]
fn finding_09() {
    let (_folder, database, tenant) = after(&[]);
    // The first table has stream 0.
    assert_eq!(tenant.read_events(StreamId::new(0), Offset::ZERO, 1 << 20).unwrap().len(), 3);
    assert!(database.tenant(TenantId::new(2)).read_events(StreamId::new(0), Offset::ZERO, 1 << 20).is_err());
}

#[test]
fn finding_18() {
    let (_folder, database, tenant) = after(&[]);
    let then = database.projection_position().unwrap();
    tenant.execute(INDEX, &[]).unwrap();
    assert_eq!(tenant.query_at("SELECT id FROM t WHERE a > 0", &[], then).unwrap().rows.len(), 3);
}

#[test]
fn finding_19() {
    assert!(after(&[]).2.execute("UPDATE t SET a = NULL WHERE id = 1", &[]).is_err());
}

/// A server on loopback, and a client of tenant 1.
fn serve(statements: &[&str], auth: AuthMode, auth_token: Option<String>) -> (TempDir, Client) {
    let (folder, database, _) = after(statements);
    let mut config = ServerConfig::new(std::net::SocketAddr::from(([127, 0, 0, 1], 0)), folder.path()).with_auth(auth);
    config.metrics_bind_addr = None;
    let mut server = Server::new(config, database).unwrap();
    let address = server.local_addr().unwrap();
    std::thread::spawn(move || server.run());
    (
        folder,
        Client::connect(address, TenantId::new(1), ClientConfig { auth_token, ..ClientConfig::default() }).unwrap(),
    )
}

#[test]
fn finding_21() {
    let (_folder, mut client) = serve(&[], AuthMode::None, None);
    assert_eq!(client.query("WITH x AS (SELECT s FROM t) SELECT s FROM x", &[]).unwrap().rows.len(), 3);
}

#[test]
fn finding_25() {
    let (_folder, database, tenant) = after(&[]);
    let (other, query) = (database.tenant(TenantId::new(2)), "SELECT s FROM (SELECT s FROM t) AS x");
    other.execute(TABLE, &[]).unwrap();
    cells(&tenant, query);
    assert_eq!(cells(&other, query), "", "these are the rows of tenant 1");
}

#[test]
fn finding_26() {
    after(&[INDEX]).1.sync().unwrap();
}

/// A log of three events.
fn log(segment_bytes: u64) -> (TempDir, Storage, StreamId) {
    let (folder, stream, mut head) = (tempdir().unwrap(), StreamId::new(1), None);
    let mut storage = Storage::with_max_segment_size(folder.path(), CheckpointPolicy::default(), segment_bytes);
    for offset in 0..3 {
        head = Some(storage.append_batch(stream, vec!["event".into()], Offset::new(offset), head, true).unwrap().1);
    }
    (folder, storage, stream)
}

#[test]
fn finding_27() {
    let (folder, stream) = (tempdir().unwrap(), StreamId::new(1));
    let mut storage = Storage::new(folder.path());
    storage.create_checkpoint(stream, Offset::ZERO, None, 0, true).unwrap();
    assert_eq!(storage.load_or_rebuild_index(stream).unwrap().len(), 1);
}

#[test]
fn finding_28() {
    let (folder, _, stream) = log(1);
    // A crash leaves this between the truncation of the manifest and its write.
    fs::write(folder.path().join("1/manifest.json"), "").unwrap();
    assert_eq!(Storage::new(folder.path()).read_from(stream, Offset::ZERO, 99).unwrap().len(), 3);
}

#[test]
fn finding_29() {
    let (folder, storage, stream) = log(999);
    let segment = folder.path().join("1/segment_000000.log");
    let mut bytes = fs::read(&segment).unwrap();
    bytes[0] ^= 1;
    fs::write(&segment, &bytes).unwrap();
    let _ = storage.rebuild_index(stream);
    assert_eq!(fs::read(segment).unwrap().len(), bytes.len());
}

const MASK: &str = "CREATE MASK m ON t.s USING NULL";

#[test]
fn finding_30() {
    let (_folder, database, tenant) = after(&[MASK]);
    let now = database.projection_position().unwrap();
    assert_eq!(cells(&tenant, &format!("SELECT s FROM t WHERE id = 2 AT OFFSET {now}")), "NULL");
}

#[test]
fn finding_31() {
    let (_folder, _, tenant) = after(&[]);
    let key = if tenant.execute("UPDATE t SET id = 7 WHERE id = 1", &[]).is_ok() { "7" } else { "1" };
    assert_eq!(cells(&tenant, &format!("SELECT id FROM t WHERE id = {key}")), key);
}

mod uncorrected {
    use kimberlite::Purpose;
    use kimberlite_server::JwtConfig;
    use kimberlite_wire::{ConsentPurpose, QueryValue};

    use super::*;

    const OTHER: [&str; 2] = ["CREATE TABLE u (k BIGINT PRIMARY KEY, a BIGINT)", "INSERT INTO u VALUES (1, 6), (2, 5)"];

    queries! {
        finding_32: [MASK], "SELECT UPPER(s) FROM t WHERE id = 2" => "NULL";
        finding_37: [], "SELECT ABS(a) AS x, ABS(n) AS y FROM t WHERE id = 1" => "9 4";
        finding_43: ["ALTER TABLE t DROP COLUMN n", "ALTER TABLE t ADD COLUMN n BIGINT"], "SELECT COUNT(n) FROM t" => "0";
        finding_44: [], "SELECT id FROM t WHERE a NOT IN (9, NULL)" => "";
        finding_45: [], "SELECT COUNT(DISTINCT a) FROM t" => "2";
        finding_46: [], "SELECT a FROM t GROUP BY a HAVING COUNT(*) > 1" => "8";
        finding_47: [], "SELECT ABS(a), id FROM t WHERE id = 1" => "9 1";
        finding_48: OTHER, "SELECT id FROM t JOIN u ON t.id = u.k ORDER BY k DESC" => "2 1";
        finding_49: OTHER, "SELECT u.a FROM t JOIN u ON t.id = u.k WHERE id = 1" => "6";
        finding_55: ["CREATE TABLE z (s TEXT PRIMARY KEY)", "INSERT INTO z VALUES ('a\0')"],
            "SELECT COUNT(*) FROM z WHERE s > 'a'" => "1";
        finding_50: [], "SELECT a FROM t UNION SELECT a FROM t ORDER BY a LIMIT 1" => "8";
    }

    #[test]
    fn finding_33() {
        let policy = [
            "CREATE MASKING POLICY p STRATEGY NULL EXEMPT ROLES (admin)",
            "ALTER TABLE t ALTER COLUMN s SET MASKING POLICY p",
        ];
        let tokens = JwtConfig::new("secret");
        let token = tokens.create_token("test", TenantId::new(1), vec!["Analyst".into()]).unwrap();
        let (_folder, mut client) = serve(&policy, AuthMode::Jwt(tokens), Some(token));
        let rows = client.query("SELECT s FROM t", &[]).unwrap().rows;
        assert!(matches!(rows[0][0], QueryValue::Null), "{rows:?}");
    }

    #[test]
    fn finding_34() {
        let (_folder, mut client) = serve(&[], AuthMode::Jwt(JwtConfig::new("secret")), None);
        let subscription = client.subscribe(StreamId::new(0), Offset::ZERO, 1, None);
        assert!(subscription.is_err(), "without a token: {:?}", client.next_push());
    }

    #[test]
    fn finding_35() {
        let (_folder, database, tenant) = after(&[]);
        tenant.grant_consent("ann", Purpose::Marketing).unwrap();
        assert!(!database.tenant(TenantId::new(2)).check_consent("ann", Purpose::Marketing).unwrap());
    }

    #[test]
    fn finding_36() {
        let (_folder, mut client) = serve(&[], AuthMode::None, None);
        client.consent_grant_with_terms("ann", ConsentPurpose::Marketing, None, None, None, false).unwrap();
        assert!(!client.consent_check("ann", ConsentPurpose::Marketing).unwrap());
    }

    #[test]
    fn finding_38() {
        let (_folder, mut client) = serve(&[], AuthMode::None, None);
        client.query("a日本", &[]).unwrap_err();
        client.query("SELECT id FROM t", &[]).unwrap();
    }

    #[test]
    fn finding_39() {
        let (_folder, mut client) = serve(&[], AuthMode::None, None);
        let stream = client.create_stream("s", DataClass::Public).unwrap();
        let _ = client.append(stream, Vec::new(), Offset::ZERO);
        assert_eq!(client.stream_length(stream).unwrap(), 0);
    }

    #[test]
    fn finding_40() {
        let (_folder, _, tenant) = after(&[]);
        let stream = tenant.create_stream("s", DataClass::Public).unwrap();
        let is_accepted = tenant.append(stream, vec![vec![0; 5000]], Offset::ZERO).is_ok();
        assert_eq!(tenant.read_events(stream, Offset::ZERO, 1).unwrap().len(), usize::from(is_accepted));
    }

    #[test]
    fn finding_41() {
        let (_folder, _, tenant) = after(&[]);
        tenant.execute("INSERT INTO t (id, a) VALUES (4, 0), (1, 0)", &[]).unwrap_err();
        assert_eq!(cells(&tenant, "SELECT id FROM t"), "1 2 3");
    }

    #[test]
    fn finding_42() {
        assert!(after(&[]).2.execute("INSERT INTO t (id) VALUES (4)", &[]).is_err());
    }

    #[test]
    fn finding_51() {
        let (_folder, database, tenant) = after(&[]);
        let (query, now) =
            ("SELECT id, RANK() OVER (ORDER BY id) AS r FROM t", database.projection_position().unwrap());
        assert_eq!(cells(&tenant, &format!("{query} AT OFFSET {now}")), cells(&tenant, query));
    }

    #[test]
    fn finding_52() {
        let (_folder, _, tenant) = after(&[]);
        let mut refused = vec!["SUBSTRING(s FROM 1)", "FLOOR(a)", "CEIL(a)", "EXTRACT(YEAR FROM NOW())"];
        refused.retain(|call| tenant.query(&format!("SELECT {call} AS x FROM t"), &[]).is_err());
        assert!(refused.is_empty(), "{refused:?}");
    }

    #[test]
    fn finding_53() {
        let (_folder, mut client) = serve(&[], AuthMode::None, None);
        assert_eq!(client.query("DELETE FROM t RETURNING id", &[]).unwrap().columns, ["id"]);
    }

    #[test]
    fn finding_54() {
        let (_folder, mut client) = serve(&[INDEX], AuthMode::None, None);
        let is_key = client.describe_table("t").unwrap().columns[0].primary_key;
        assert_eq!((is_key, client.list_indexes("t").unwrap().len()), (true, 1));
    }

    #[test]
    fn finding_56() {
        let (folder, stream) = (tempdir().unwrap(), StreamId::new(1));
        let mut storage = Storage::new(folder.path());
        storage.create_checkpoint(stream, Offset::ZERO, None, 0, true).unwrap();
        assert!(storage.read_from(stream, Offset::ZERO, 1).unwrap().is_empty());
    }
}
