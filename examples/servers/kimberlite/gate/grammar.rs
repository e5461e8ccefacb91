//! Generates SQL from the subset that `kimberlite-query` documents. `{name}` stands for one of its alternatives.

/// A rule, and the statements that check it. A semicolon separates statements that run one after the other.
pub type Form = (&'static str, &'static [&'static str]);

pub const SCHEMA: &str = "\
    CREATE TABLE t (id BIGINT NOT NULL, a BIGINT NOT NULL, b BIGINT NOT NULL, n BIGINT, s TEXT NOT NULL, PRIMARY KEY (id));\
    CREATE TABLE u (k BIGINT NOT NULL, j TEXT NOT NULL, c BIGINT NOT NULL, f BOOLEAN, PRIMARY KEY (k, j));\
    INSERT INTO u VALUES {u}, {u}, {u}, {u} ON CONFLICT (k, j) DO NOTHING";

pub const FILL: &str = "INSERT INTO t VALUES {t}, {t}, {t}, {t}, {t}, {t}, {t}, {t} ON CONFLICT (id) DO NOTHING";

/// Each can be repeated after a fault, also if it was carried out in part. Some are invalid on purpose.
pub const WRITES: &[&str] = &[
    "INSERT INTO t VALUES {t}",
    "INSERT INTO t (s, id, b, a) VALUES ({text}, {id}, {parameter}, {null})",
    "INSERT INTO t VALUES {t} ON CONFLICT (id) DO UPDATE SET a = EXCLUDED.a, s = {text}",
    "INSERT INTO u VALUES {u} ON CONFLICT (k, j) DO UPDATE SET c = EXCLUDED.c",
    "UPDATE t SET a = {parameter}, n = {null} WHERE {few}",
    "UPDATE t SET b = {v}, s = {text} WHERE {few}",
    "UPDATE u SET c = {v} WHERE k = {v}",
    "DELETE FROM t WHERE {few}",
    "DELETE FROM t WHERE id = {id}",
    "DELETE FROM u WHERE k = {v} AND j = {text}",
    "CREATE INDEX by_a ON t (a)",
    "CREATE INDEX by_s ON t (s)",
];

pub const CONTENTS: Form = ("a table has the rows that its tenant wrote", &["SELECT * FROM t", "SELECT * FROM u"]);

pub const QUERIES: &[Form] = &[
    CONTENTS,
    (
        "a lookup by key agrees with SQLite",
        &["SELECT s, a FROM t WHERE id = {id}", "SELECT c FROM u WHERE j = {text} AND k = {v}"],
    ),
    ("a range agrees with SQLite", &["SELECT id, b FROM t WHERE {range}"]),
    ("a condition agrees with SQLite", &["SELECT * FROM t WHERE {where}", "SELECT id FROM t WHERE {filter}"]),
    (
        "ORDER BY agrees with SQLite",
        &[
            "SELECT id, b FROM t WHERE {where} ORDER BY b {direction}, id {direction}",
            "SELECT id, s FROM t ORDER BY s {direction}, id",
            "SELECT id FROM t WHERE id > {id} ORDER BY id {direction}",
            "SELECT id FROM t ORDER BY id LIMIT {count} OFFSET {count}",
            "SELECT id FROM t WHERE id >= {id} ORDER BY id LIMIT {count}",
        ],
    ),
    (
        "an aggregate agrees with SQLite",
        &[
            "SELECT {aggregate} FROM t WHERE {where}",
            "SELECT a, COUNT(*), {aggregate} FROM t GROUP BY a",
            "SELECT b, COUNT(*) FROM t GROUP BY b HAVING COUNT(*) {compare} {count}",
            "SELECT COUNT(*) FILTER (WHERE b {compare} {v}), SUM(a) FROM t",
            "SELECT DISTINCT a, s FROM t WHERE {where}",
        ],
    ),
    (
        "a join agrees with SQLite",
        &[
            "SELECT * FROM t {join} JOIN u ON t.a = u.k",
            "SELECT * FROM t JOIN u ON t.b {compare} u.c WHERE t.a = {v}",
            "SELECT * FROM t CROSS JOIN u WHERE t.b = {v}",
        ],
    ),
    ("an expression agrees with SQLite", &["SELECT id, b, {scalar} AS x FROM t WHERE {range}"]),
];

/// These are asked only about the present.
pub const NESTED: &[Form] = &[
    (
        "a subquery agrees with SQLite",
        &[
            "SELECT id FROM t WHERE a {not} IN (SELECT k FROM u WHERE c {compare} {v})",
            "SELECT k, j FROM u WHERE {not} EXISTS (SELECT id FROM t WHERE t.b = u.c)",
        ],
    ),
    ("a set operation agrees with SQLite", &["SELECT a FROM t WHERE {range} {set} SELECT k FROM u"]),
    (
        "a window function agrees with SQLite",
        &[
            "SELECT id, a, {window} OVER (PARTITION BY a ORDER BY id) AS w FROM t",
            "SELECT id, b, {rank} OVER (ORDER BY b) AS w FROM t",
        ],
    ),
];

/// Each ends by dropping its table.
pub const SCHEMA_CHANGES: Form = (
    "a change of the schema agrees with SQLite",
    &[
        "{w}; ALTER TABLE w ADD COLUMN z BIGINT; ALTER TABLE w ADD COLUMN z BIGINT; INSERT INTO w VALUES (9, 1, 2, 3); SELECT * FROM w; DROP TABLE w",
        "{w}; ALTER TABLE w DROP COLUMN x; ALTER TABLE w DROP COLUMN id; ALTER TABLE w DROP COLUMN x; SELECT * FROM w; DROP TABLE w",
        "{w}; {w}; SELECT * FROM w; DROP TABLE w; SELECT * FROM w; DROP TABLE w; DROP TABLE IF EXISTS w",
    ],
);

/// The published server gets these wrong. A violation ends a run, so a run tries at most one, and as its last step.
pub const LAST: &[Form] = &[
    ("a lookup by key obeys its other conditions", &["SELECT id FROM t WHERE id = {id} AND {filter}"]),
    (
        "a scan obeys all bounds of a column",
        &["SELECT id FROM t WHERE id > {id} AND id > {id}", "SELECT id FROM t WHERE id < {id} AND id <= {id}"],
    ),
    (
        "an index scan obeys the conditions on all its columns",
        &["{w}; CREATE INDEX by_xy ON w (x, y); SELECT id FROM w WHERE x >= {v} AND y = {v}"],
    ),
    (
        "LIMIT applies after WHERE and ORDER BY",
        &[
            "SELECT id FROM t WHERE {where} ORDER BY b DESC, id LIMIT 1",
            "SELECT id FROM t WHERE id > {id} ORDER BY id DESC LIMIT {count}",
        ],
    ),
    (
        "a comparison with NULL is not true",
        &["SELECT id FROM t WHERE n {compare} {v}", "SELECT id FROM t WHERE n = NULL"],
    ),
    ("UPDATE obeys NOT NULL", &["{w}; UPDATE w SET x = NULL WHERE id = 1"]),
    ("DROP TABLE drops the indexes", &["{w}; CREATE INDEX by_x ON w (x); DROP TABLE w"]),
    ("a query may begin with WITH", &["WITH x AS (SELECT s FROM t WHERE {range}) SELECT s FROM x"]),
    ("a join returns the selected columns", &["SELECT t.id, u.j FROM t {join} JOIN u ON t.a = u.k"]),
    (
        "a subquery in FROM may return numbers",
        &["SELECT id FROM (SELECT id, b FROM t WHERE {range}) AS x WHERE b {compare} {v}"],
    ),
    (
        "an index scan obeys ORDER BY the key",
        &["CREATE INDEX by_a ON t (a); SELECT id FROM t WHERE a >= {v} ORDER BY id"],
    ),
    ("ORDER BY and LIMIT apply after GROUP BY", &["SELECT b, COUNT(*) FROM t GROUP BY b ORDER BY b LIMIT {count}"]),
    ("a subquery in FROM returns no rows of an earlier one", &["SELECT s FROM (SELECT s FROM t WHERE {range}) AS x"]),
    ("AVG leaves out NULL", &["SELECT AVG(n) FROM t WHERE {where}"]),
    (
        "CASE may test a column that is not selected",
        &["SELECT id, CASE WHEN b = {v} THEN 'yes' ELSE 'no' END AS x FROM t"],
    ),
    ("TRIM agrees with SQLite", &["SELECT id, TRIM(s) AS x FROM t"]),
];

fn alternatives(name: &str) -> &'static [&'static str] {
    match name {
        "t" => &["({id}, {v}, {v}, {null}, {text})"],
        "u" => &["({v}, {text}, {v}, TRUE)", "({v}, {text}, {v}, FALSE)"],
        "w" => &["CREATE TABLE w (id BIGINT NOT NULL, x BIGINT NOT NULL, y BIGINT, PRIMARY KEY (id));\
                  INSERT INTO w VALUES (1, {v}, {v}), ({count}, {v}, {v}) ON CONFLICT (id) DO NOTHING"],
        "null" => &["{v}", "{v}", "NULL"],
        "text" => &["''", "'a'", "'ab'", "'abc'", "'B'", "'b a'", "' c '", "'it''s'"],
        "pattern" => &["'a%'", "'%b'", "'_b%'", "'%a%'", "'_'"],
        "compare" => &["=", "{order}", "{order}"],
        "order" => &["<", "<=", ">", ">="],
        "not" => &["", "NOT"],
        "direction" => &["ASC", "DESC"],
        "join" => &["INNER", "LEFT", "RIGHT", "FULL OUTER"],
        "set" => &["UNION", "UNION ALL", "INTERSECT", "EXCEPT"],
        "few" => &["id = {id}", "id IN ({id}, {id}, {id})", "a = {v} AND b {order} {v}"],
        "where" => &["{range}", "{filter}", "{range} AND {filter}", "({filter} OR {range})", "{filter} AND {filter}"],
        "range" => &[
            "id {order} {id}",
            "id BETWEEN {id} AND {id}",
            "a {compare} {v}",
            "a > {v} AND a <= {v}",
            "s {compare} {text}",
        ],
        "filter" => &[
            "b {compare} {parameter}",
            "b <> {v}",
            "b {not} IN ({v}, {v})",
            "b {not} BETWEEN {v} AND {v}",
            "n IS {not} NULL",
            "n = {v}",
            "s {not} LIKE {pattern}",
            "LENGTH(s) {compare} {count}",
            "(b = {v} OR a = {v})",
        ],
        "aggregate" => &["COUNT(*)", "COUNT(n)", "SUM(b)", "SUM(n)", "MIN(n)", "MAX(id)", "MIN(s)", "AVG(b)"],
        "scalar" => &[
            "UPPER(s)",
            "LOWER(s)",
            "LENGTH(s)",
            "s || {text}",
            "ABS(b)",
            "COALESCE(n, b)",
            "NULLIF(a, b)",
            "CAST(b AS TEXT)",
            "CASE WHEN b {compare} {v} THEN 'yes' ELSE 'no' END",
        ],
        "window" => &["ROW_NUMBER()", "LAG(id)", "LEAD(id)", "FIRST_VALUE(id)"],
        "rank" => &["RANK()", "DENSE_RANK()"],
        _ => panic!("the grammar has no {name}"),
    }
}

pub fn pick<T: Copy>(all: &[T]) -> T {
    all[fastrand::usize(..all.len())]
}

#[derive(Clone, Debug, Default)]
pub struct Statement {
    pub sql: String,
    pub parameters: Vec<i64>,
}

impl Statement {
    pub fn is_query(&self) -> bool {
        ["SELECT", "WITH"].iter().any(|word| self.sql.trim_start().starts_with(word))
    }

    /// An `ORDER BY` in parentheses does not order the result. The others in this grammar leave no ties.
    pub fn is_ordered(&self) -> bool {
        self.sql.rsplit(')').next().is_some_and(|end| end.contains("ORDER BY"))
    }
}

pub fn generate(template: &str) -> Vec<Statement> {
    let (mut all, mut next, mut rest) = (Vec::new(), Statement::default(), format!("{template};"));
    while let Some(place) = rest.find(['{', ';']) {
        next.sql.extend(rest.drain(..place));
        if rest.remove(0) == ';' {
            all.push(std::mem::take(&mut next));
            continue;
        }
        let end = rest.find('}').expect("braces come in pairs");
        let value = fastrand::i64(-2..6);
        let text = match &rest[..end] {
            // Keys of both signs, and of more than one byte.
            "id" => (fastrand::i64(-20..80) * 5).to_string(),
            "count" => fastrand::u8(1..6).to_string(),
            "v" => value.to_string(),
            "parameter" => {
                next.parameters.push(value);
                format!("${}", next.parameters.len())
            }
            name => pick(alternatives(name)).to_string(),
        };
        rest.replace_range(..=end, &text);
    }
    all
}
