//! Carries out vopr's steps on redb and on a model. After a restart, the store has to be in a state that was committed,
//! and no older than the last durable one.

use std::collections::BTreeMap;
use std::error::Error;
use std::fs::{self, File};
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::io::Write;

use arbitrary::{Arbitrary, Unstructured};
use redb::{CompactionMode, Database, Durability, ReadableDatabase, ReadableTable, TableDefinition};

const TABLE: TableDefinition<u8, &[u8]> = TableDefinition::new("values");

type Model = BTreeMap<u8, Vec<u8>>;
type Result<T = ()> = std::result::Result<T, Box<dyn Error>>;

#[derive(Arbitrary, Debug)]
enum Step {
    Commit { durable: bool, first: Change, more: Vec<Change> },
    Abort(Change),
    Compare,
    Compact { fully: bool },
    Reopen,
}

#[derive(Arbitrary, Debug)]
enum Change {
    Put { key: u8, byte: u8, length: u16 },
    Remove { key: u8 },
    RemoveRange { from: u8, to: u8 },
}

fn main() -> Result {
    open_and_take_steps()
}

fn open_and_take_steps() -> Result {
    let is_careless = std::env::args().any(|argument| argument == "--careless");
    let (steps, notes) = (std::env::var("VOPR_STEP")?, std::env::var("VOPR_NOTES")?);
    let mut store = Database::create("store.redb")?;
    let mut model = contents(&store)?;
    let noted = format!("durable {}\n", name(&Model::new())) + &fs::read_to_string(&notes)?;
    let allowed = noted.rsplit("durable").next().unwrap_or_default();
    always(allowed.contains(&name(&model)), "a restart keeps each durable commit, and no part of a commit");

    let mut notes = File::options().append(true).open(notes)?;
    loop {
        let bytes = fs::read(&steps)?;
        let step = if bytes.is_empty() { Step::Compare } else { Unstructured::new(&bytes).arbitrary()? };
        println!("vopr step {step:?}");
        match step {
            Step::Commit { durable, first, more } => {
                let mut transaction = store.begin_write()?;
                transaction.set_durability(if durable { Durability::Immediate } else { Durability::None })?;
                for change in [first].iter().chain(&more) {
                    apply(change, &mut transaction.open_table(TABLE)?, &mut model)?;
                }
                // One write for each note, so that a crash cannot come in the middle of it.
                notes.write_all(format!("begun {}\n", name(&model)).as_bytes())?;
                transaction.commit()?;
                if durable || is_careless {
                    notes.write_all(format!("durable {}\n", name(&model)).as_bytes())?;
                }
            }
            Step::Abort(change) => {
                let transaction = store.begin_write()?;
                apply(&change, &mut transaction.open_table(TABLE)?, &mut model.clone())?;
                transaction.abort()?;
            }
            Step::Compare => always(contents(&store)? == model, "the store has what the model has"),
            Step::Compact { fully } => {
                _ = store.compact(if fully { CompactionMode::Maximum } else { CompactionMode::Balanced })?
            }
            Step::Reopen => {
                // Closing reports no error, so it promises no more than a crash does.
                drop(store);
                return open_and_take_steps();
            }
        }
        if bytes.is_empty() {
            return Ok(());
        }
    }
}

fn apply(change: &Change, table: &mut redb::Table<u8, &[u8]>, model: &mut Model) -> Result {
    match *change {
        Change::Put { key, byte, length } => {
            let value = vec![byte; usize::from(length) % 9_000];
            let old = table.insert(key, &*value)?.map(|old| old.value().to_vec());
            always(old == model.insert(key, value), "a write returns the old value");
        }
        Change::Remove { key } => {
            let old = table.remove(key)?.map(|old| old.value().to_vec());
            always(old == model.remove(&key), "a removal returns the old value");
        }
        Change::RemoveRange { from, to } => {
            let range = from..to.max(from);
            model.retain(|key, _| !range.contains(key));
            table.retain_in(range, |_, _| false)?;
        }
    }
    Ok(())
}

fn contents(store: &Database) -> Result<Model> {
    match store.begin_read()?.open_table(TABLE) {
        Err(redb::TableError::TableDoesNotExist(_)) => Ok(Model::new()),
        table => {
            table?.iter()?.map(|entry| Ok(entry.map(|(key, value)| (key.value(), value.value().to_vec()))?)).collect()
        }
    }
}

/// A name of a state that is the same in every process.
fn name(model: &Model) -> String {
    format!("{:016x}", BuildHasherDefault::<DefaultHasher>::new().hash_one(model))
}

fn always(holds: bool, message: &str) {
    println!("vopr always {} {message}", u8::from(holds));
}
