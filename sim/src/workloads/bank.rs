//! A bank: transfers move money between accounts, and every read of all balances finds the same total.
//!
//! Reads may be stale, so snapshot isolation is enough. A bank that ignores transfers also keeps its total, so the
//! final reads have to reflect the transfers, too. Only the proof checks a refusal.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::replies::{conforms, field, is_refusal, no_such, refusal};
use crate::history::import::{Entry, Importable, Names};
use crate::history::proof::{Halt, Proof, Proven};
use crate::history::{Footprint, History, Model, StateMachine, Turn, Verdict, Witness, Workload};

const ACCOUNTS: u64 = 5;
const OPENING_BALANCE: i64 = 10;
const AMOUNT_MAX: u64 = 5;
/// A read in words has at most this many accounts.
const SHOWN_MAX: usize = 10;

/// The balance of each account. A read may return an account without a balance, which is a violation.
type Balances = BTreeMap<u64, Option<i64>>;
type Calls = History<Operation, Output>;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub(crate) enum Operation {
    Transfer { from: u64, to: u64, amount: u32 },
    Read,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub(crate) enum Output {
    TransferOk,
    /// The account has too little money.
    Refused,
    ReadOk {
        balances: Balances,
    },
}

/// The accounts on one node.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct State(BTreeMap<u64, i64>);

impl Default for State {
    fn default() -> Self {
        State((0..ACCOUNTS).map(|account| (account, OPENING_BALANCE)).collect())
    }
}

impl Model for State {
    type Operation = Operation;
    type Output = Output;

    fn step(&self, operation: &Operation) -> impl IntoIterator<Item = (Output, Self)> {
        let mut next = self.clone();
        let output = match *operation {
            Operation::Transfer { from, amount, .. } if self.0.get(&from) < Some(&amount.into()) => Output::Refused,
            Operation::Transfer { from, to, amount } => {
                *next.0.entry(from).or_default() -= i64::from(amount);
                *next.0.entry(to).or_default() += i64::from(amount);
                Output::TransferOk
            }
            Operation::Read => Output::ReadOk { balances: self.0.iter().map(|(at, it)| (*at, Some(*it))).collect() },
        };
        [(output, next)]
    }
}

/// What is known about the accounts before the first transfer.
#[derive(Clone, Debug)]
enum Opening {
    Balances(BTreeMap<u64, i64>),
    Total(i64),
    /// The first read stands for the total.
    Unknown,
}

/// The workload.
#[derive(Clone, Debug)]
pub(crate) struct Bank {
    allows_overdrafts: bool,
    opening: Opening,
}

impl Bank {
    pub(super) fn new(allows_overdrafts: bool) -> Self {
        Bank { allows_overdrafts, opening: Opening::Balances(State::default().0) }
    }

    /// The same for a file, whose accounts are those of another test.
    pub(super) fn of_a_file(&self) -> Self {
        Bank { opening: Opening::Unknown, ..*self }
    }

    fn check_reads(&self, history: &Calls) -> Option<Witness> {
        let (first, first_balances) = reads(history).next()?;
        let (total, source) = match &self.opening {
            Opening::Balances(all) => (all.values().copied().map(i128::from).sum(), None),
            Opening::Total(total) => (i128::from(*total), None),
            Opening::Unknown => (sum(first_balances), Some(first)),
        };
        // Some of Jepsen's tests store no account that is empty, so only known accounts have to be in every read.
        let (accounts, are_known): (BTreeSet<u64>, _) = if let Opening::Balances(all) = &self.opening {
            (all.keys().copied().collect(), true)
        } else {
            let named = history.iter().filter_map(|call| match call.operation {
                Operation::Transfer { from, to, .. } => Some([from, to]),
                Operation::Read => None,
            });
            (named.flatten().chain(first_balances.keys().copied()).collect(), false)
        };
        reads(history).find_map(|(index, balances)| {
            let witness = |rule, expected: &str, found: String| {
                let seen = format!("a read of client {} found {found}", history[index].client);
                Some(Witness::new(rule, expected, seen).calls([index]).because(format!("#{index} finds {found}.")))
            };
            if let Some(account) = balances.keys().find(|account| !accounts.contains(account)) {
                let found = format!("the account {account}, which does not exist");
                return witness("an account is invented", "a read finds only the accounts of the bank", found);
            }
            let mut required = balances.keys().chain(are_known.then_some(&accounts).into_iter().flatten());
            if let Some(account) = required.find(|account| balances.get(account).is_none_or(Option::is_none)) {
                let found = format!("no balance of account {account}");
                return witness("an account is missing", "a read finds a balance of every account", found);
            }
            if sum(balances) != total {
                let (expected, found) = (format!("the balances add up to {total}"), sum(balances));
                let mut witness = witness("the total changes", &expected, format!("a total of {found}"))?;
                witness.reasons.extend(source.map(|first| format!("The first read, #{first}, finds {total}.")));
                return Some(witness.calls(source).calls([index]));
            }
            let mut all = balances.iter().filter_map(|(account, balance)| Some((account, (*balance)?)));
            let (account, balance) = all.find(|(_, balance)| *balance < 0 && !self.allows_overdrafts)?;
            witness("a balance is negative", "no account is overdrawn", format!("{balance} in account {account}"))
        })
    }
}

impl Workload for Bank {
    type Operation = Operation;
    type Output = Output;

    fn invariant(&self) -> &'static str {
        "bank"
    }

    fn generate(&mut self, turn: &mut Turn<'_>) -> Operation {
        if turn.below(10) < 2 + turn.per_run("reads", 4) {
            return Operation::Read;
        }
        let from = turn.below(ACCOUNTS);
        let to = (from + 1 + turn.below(ACCOUNTS - 1)) % ACCOUNTS;
        Operation::Transfer { from, to, amount: 1 + turn.below(AMOUNT_MAX) as u32 }
    }

    fn final_reads(&self) -> Vec<Operation> {
        vec![Operation::Read]
    }

    fn prove_service(&self, proof: &mut Proof<'_, Operation, Output>) -> Proven {
        let before = proof.ask(|_| Operation::Read)?;
        let mut latest = before;
        proof.until(|proof| {
            let is_covered =
                |account: &u64| matches!(latest, Output::ReadOk { balances } if balances.get(account) > Some(&Some(1)));
            let from = (proof.pick(ACCOUNTS)..ACCOUNTS).chain(0..ACCOUNTS).find(is_covered).unwrap_or(0);
            let end = proof.offer(|_| Operation::Transfer { from, to: (from + 1) % ACCOUNTS, amount: 1 })?;
            latest = proof.ask(|_| Operation::Read)?;
            proof.require(*end.ok_or(Halt::Again)? == Output::TransferOk, "a covered transfer is always refused")?;
            proof.require(latest != before, "a transfer of money is never seen")
        })
    }

    fn check(&self, history: &Calls) -> Verdict {
        let of_final_reads = || {
            if let Opening::Balances(opening) = &self.opening {
                check_final_reads(history, opening, None)
            } else {
                let (first, balances) = reads(history).next()?;
                let accounts: BTreeSet<_> = reads(history).flat_map(|(_, all)| all.keys()).collect();
                let opening = accounts.into_iter().map(|account| (*account, balance_of(balances, *account)));
                check_final_reads(history, &opening.collect(), Some(first))
            }
        };
        self.check_reads(history).or_else(of_final_reads).map_or(Verdict::Valid, Verdict::from)
    }

    fn examined(&self, history: &Calls) -> (u64, &'static str) {
        // A read shows nothing about transfers that began after it, or about a total that was taken from it.
        let Some((_, transfer, _)) = history.succeeded().find(|(.., output)| **output == Output::TransferOk) else {
            return (0, "successful transfers");
        };
        if reads(history).all(|(_, all)| all.values().flatten().all(|balance| *balance == 0)) {
            return (0, "reads that find any money");
        }
        let compared = reads(history).skip(matches!(self.opening, Opening::Unknown).into());
        (compared.filter(|(index, _)| !history[*index].precedes(transfer)).count() as u64, "reads after a transfer")
    }

    fn describe(&self, operation: &Operation, output: Option<&Output>) -> String {
        match (operation, output) {
            (Operation::Transfer { from, to, amount }, _) => {
                let end = if output == Some(&Output::Refused) { " \u{2192} refused" } else { "" };
                format!("transfer {amount} from {from} to {to}{end}")
            }
            (_, Some(Output::ReadOk { balances })) => {
                let pair = |(account, balance): (&u64, &Option<i64>)| format!("{account}:{}", json!(balance));
                let shown: Vec<_> = balances.iter().take(SHOWN_MAX).map(pair).collect();
                let more = if balances.len() > SHOWN_MAX { " \u{2026}" } else { "" };
                format!("read \u{2192} {{{}{more}}}", shown.join(" "))
            }
            _ => "read".into(),
        }
    }

    fn footprint(&self, operation: &Operation, _: Option<&Output>) -> Footprint {
        // A read touches every account, so all calls have one key.
        Footprint::of(if *operation == Operation::Read { "read" } else { "transfer" }, 0)
    }

    fn state_machine(&self) -> Option<StateMachine> {
        Some(StateMachine::of(State::default()))
    }

    fn output(&self, operation: &Operation, reply: &Value) -> Result<Output, String> {
        if *operation == Operation::Read {
            conforms(reply, "read", Some("balances"))?;
            Ok(Output::ReadOk { balances: field(reply, &["balances"])? })
        } else if is_refusal(reply) {
            Ok(Output::Refused)
        } else {
            conforms(reply, "transfer", None).map(|()| Output::TransferOk)
        }
    }

    fn reply_of_error(&self, operation: &Operation, code: u64) -> Option<Value> {
        refusal(code).filter(|_| *operation != Operation::Read)
    }

    fn in_jepsen(&self, operation: &Operation, output: Option<&Output>) -> (&'static str, Value) {
        match (operation, output) {
            (Operation::Transfer { from, to, amount }, _) => {
                ("transfer", json!({ "from": from, "to": to, "amount": amount }))
            }
            (_, Some(Output::ReadOk { balances })) => ("read", json!(balances)),
            _ => ("read", Value::Null),
        }
    }

    fn fails_in_jepsen(&self, output: &Output) -> bool {
        *output == Output::Refused
    }
}

fn reads(history: &Calls) -> impl Iterator<Item = (usize, &Balances)> {
    history.succeeded().filter_map(|(index, _, output)| match output {
        Output::ReadOk { balances } => Some((index, balances)),
        _ => None,
    })
}

/// An account that a read leaves out is empty.
fn balance_of(balances: &Balances, account: u64) -> i64 {
    balances.get(&account).copied().flatten().unwrap_or(0)
}

fn sum(balances: &Balances) -> i128 {
    balances.values().flatten().copied().map(i128::from).sum()
}

/// The money that has entered or left an account: moments, each with the sum up to it.
#[derive(Default)]
struct Flow(Vec<(u64, i128)>);

impl Flow {
    fn accumulate(&mut self) {
        self.0.sort_unstable();
        for place in 1..self.0.len() {
            self.0[place].1 += self.0[place - 1].1;
        }
    }

    fn before(&self, moment: u64) -> i128 {
        self.0[..self.0.partition_point(|it| it.0 < moment)].last().map_or(0, |it| it.1)
    }
}

/// Each balance of a final read lies between the least and the most that the transfers can have left in its account.
/// If the opening balances are those of the read `first`, they may already include the transfers that began by its end.
fn check_final_reads(history: &Calls, opening: &BTreeMap<u64, i64>, first: Option<usize>) -> Option<Witness> {
    let is_later = |index: usize| first.is_none_or(|first| history[first].precedes(&history[index]));
    // For each account, the credits and the debits that have begun, and those that have succeeded.
    let mut flows = BTreeMap::<u64, [[Flow; 2]; 2]>::new();
    let transfers = history.iter().enumerate().filter_map(|(index, call)| match call.operation {
        _ if call.has_failed() || call.output() == Some(&Output::Refused) => None,
        Operation::Transfer { from, to, amount } => Some((index, [to, from], i128::from(amount))),
        Operation::Read => None,
    });
    for (index, accounts, amount) in transfers.clone() {
        for (side, account) in accounts.into_iter().enumerate() {
            let [begun, succeeded] = flows.entry(account).or_default();
            begun[side].0.push((history[index].invoked.order, amount));
            succeeded[side].0.extend(history[index].succeeded_at().filter(|_| is_later(index)).map(|at| (at, amount)));
        }
    }
    flows.values_mut().flatten().flatten().for_each(Flow::accumulate);
    let none = Default::default();
    reads(history).filter(|(index, _)| history[*index].is_final && is_later(*index)).find_map(|(index, balances)| {
        let (began, ended) = (history[index].invoked.order, history[index].succeeded_at()?);
        opening.iter().find_map(|(account, opened)| {
            let [[may_get, may_give], [got, gave]] = flows.get(account).unwrap_or(&none);
            let least = i128::from(*opened) + got.before(began) - may_give.before(ended);
            let most = i128::from(*opened) + may_get.before(ended) - gave.before(began);
            let found =
                Some(balance_of(balances, *account)).filter(|found| !(least..=most).contains(&i128::from(*found)))?;
            let range = if least == most { least.to_string() } else { format!("between {least} and {most}") };
            let seen = format!("a final read of client {} found {found}", history[index].client);
            let expected = format!("account {account} has {range} after its transfers");
            let latest = transfers.clone().rev().filter(|it| it.1.contains(account) && it.0 < index).take(3);
            let witness = Witness::new("a final balance does not match the transfers", expected, seen);
            Some(witness.calls(first).calls(latest.map(|it| it.0)).calls([index]).because(format!(
                "Account {account} began with {opened}, and its transfers leave {range}, but #{index} finds {found}."
            )))
        })
    })
}

/// The balances of a file: a map from accounts, or a list in the order of the accounts.
fn balances_in(value: &Value, names: &mut Names) -> Result<Balances, String> {
    let pairs: Vec<(u64, &Value)> = match value {
        Value::Null => Vec::new(),
        Value::Array(all) => (0..).zip(all).collect(),
        Value::Object(all) => all.iter().map(|(name, it)| (account_in(&name.as_str().into(), names), it)).collect(),
        _ => return Err("a read has to return a map from accounts to balances".into()),
    };
    let balance = |(account, value): (u64, &Value)| match value.as_i64() {
        None if !value.is_null() => Err(format!("the balance {value} is not a whole number")),
        balance => Ok((account, balance)),
    };
    pairs.into_iter().map(balance).collect()
}

/// The keys of a map are text, so the account `"1"` is the account 1.
fn account_in(name: &Value, names: &mut Names) -> u64 {
    let number = name.as_str().and_then(|text| text.parse::<i64>().ok());
    names.number(number.map(Value::from).as_ref().unwrap_or(name))
}

impl Importable for Bank {
    fn operation(&mut self, entry: &Entry, names: &mut Names) -> Result<Option<Operation>, String> {
        let (from, to) = (&entry.value["from"], &entry.value["to"]);
        let amount = entry.value["amount"].as_u64().and_then(|amount| u32::try_from(amount).ok());
        match (entry.function.as_str(), amount.filter(|_| !from.is_null() && !to.is_null())) {
            ("read" | "final-read", _) => Ok(Some(Operation::Read)),
            ("transfer", Some(amount)) => {
                Ok(Some(Operation::Transfer { from: account_in(from, names), to: account_in(to, names), amount }))
            }
            ("transfer", None) => Err("a transfer needs `from`, `to` and an `amount` from 0 to 4294967295".into()),
            _ => Err(no_such(entry, "bank", "transfer and read")),
        }
    }

    fn completion(&mut self, operation: &mut Operation, entry: &Entry, names: &mut Names) -> Result<Output, String> {
        Ok(match operation {
            Operation::Read => Output::ReadOk { balances: balances_in(&entry.value, names)? },
            Operation::Transfer { .. } => Output::TransferOk,
        })
    }

    fn returns_a_value(operation: &Operation) -> bool {
        *operation == Operation::Read
    }

    fn begin_as_a_run(&mut self) {
        if matches!(self.opening, Opening::Unknown) {
            *self = Bank::new(self.allows_overdrafts);
        }
    }

    fn begin_with(&mut self, value: &Value, names: &mut Names) -> Result<(), String> {
        let all = balances_in(value, names).ok().filter(|all| !all.is_empty());
        let all = all.and_then(|all| all.into_iter().map(|(account, it)| Some((account, it?))).collect());
        let opening = value.as_i64().map(Opening::Total).or(all.map(Opening::Balances));
        self.opening = opening.ok_or("a bank begins with a total, or with a list or a map of balances")?;
        Ok(())
    }
}
