//! One node that executes the model of any workload, and in which one operation has a defect.

use std::cell::RefCell;

use serde_json::{Value, json};
use sim::config::model::Store;
use sim::history::{Clients, StateMachine};
use sim::{Answer, ClusterSpec, Env, Feature, Observation, Operation, Profile, ReplicaId, Reply, Request, System};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Defect {
    /// It replies with an error.
    Refuses,
    /// It has no effect, and replies as if the data did not allow it, or as if there were no data.
    AnswersEmpty,
    /// It replies as usual, and has no effect.
    DoesNothing,
    /// It takes effect twice.
    RepeatsEffect,
    /// It has no effect, and always replies from the data that it first found.
    RepeatsAnswer,
    Hangs,
    /// No defect: it replies with an error where the data does not allow it.
    FailsForRefusal,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Onset {
    Start,
    AfterTen,
    AfterRestart,
}

#[derive(Clone, Default)]
pub struct Variant {
    /// `None` for the default store.
    pub clients: Option<Clients>,
    pub sabotage: Option<(String, Defect, Onset)>,
}

thread_local! {
    pub static VARIANT: RefCell<Variant> = RefCell::default();
    /// The operations that the node has got.
    pub static ASKED: RefCell<Vec<String>> = RefCell::default();
}

#[derive(Clone)]
enum Data {
    Machine(StateMachine),
    Store(Store),
    Echo,
}

impl Default for Data {
    fn default() -> Self {
        match <Node>::clients() {
            Some(clients) => clients.state_machine().map_or(Data::Echo, Data::Machine),
            None => Data::Store(Store::default()),
        }
    }
}

impl Data {
    fn execute(&mut self, request: &Request, position: u64) -> Value {
        match self {
            Data::Machine(machine) => machine.execute(request.json()).unwrap(),
            Data::Store(store) => {
                let answer = store.execute(position, &Operation::decode(&request.payload).unwrap());
                json!([answer.version, answer.value])
            }
            Data::Echo => request.operation(),
        }
    }

    fn name_of(&self, request: &Request) -> String {
        if let Data::Store(_) = self {
            let words = format!("{:?}", Operation::decode(&request.payload).unwrap().kind);
            return words.split(' ').next().unwrap().to_lowercase();
        }
        let operation: Value = request.operation();
        match operation["txn"].as_array() {
            Some(steps) if steps.iter().all(|step| step[0] == "r") => "read",
            Some(steps) if steps.iter().any(|step| step[0] == "r") => "update",
            Some(_) => "write",
            None if operation["delta"].as_i64().is_some_and(i64::is_negative) => "subtract",
            None if operation["catch_up"] == true => "catch-up",
            None => operation["type"].as_str().unwrap(),
        }
        .into()
    }
}

/// The default store needs a node that reports its log.
#[derive(Default)]
pub struct Node<const IS_STORE: bool = false> {
    data: Data,
    first_found: Option<Data>,
    requests: u64,
    executed: u64,
    has_restarted: bool,
}

impl<const IS_STORE: bool> System for Node<IS_STORE> {
    type Message = ();
    type Durable = Self;

    const NAME: &'static str = "sabotaged";
    const VERSION: &'static str = "1";
    const PROFILE: Profile = if IS_STORE { Profile::BLACK_BOX.with(&[Feature::Commits]) } else { Profile::BLACK_BOX };

    fn clients() -> Option<Clients> {
        VARIANT.with_borrow(|variant| variant.clients.clone())
    }

    fn boot(_: &mut Env<'_, Self>, _: ReplicaId, _: &ClusterSpec, node: Self) -> Self {
        node
    }

    fn crash(self) -> Self {
        Node { has_restarted: true, ..self }
    }

    fn deliver(&mut self, _: &mut Env<'_, Self>, _: ReplicaId, (): ()) {}

    fn request(&mut self, env: &mut Env<'_, Self>, request: Request) {
        self.requests += 1;
        let (name, position) = (self.data.name_of(&request), self.executed + 1);
        ASKED.with_borrow_mut(|asked| asked.push(name.clone()));
        let sabotage = VARIANT.with_borrow(|variant| variant.sabotage.clone()).filter(|it| it.0 == name);
        let sabotage = sabotage.filter(|(.., onset)| match onset {
            Onset::Start => true,
            Onset::AfterTen => self.requests > 10,
            Onset::AfterRestart => self.has_restarted,
        });
        let is_guarded = !IS_STORE && request.operation::<Value>().get("token").is_some();
        let output = match sabotage.map(|(_, defect, _)| defect) {
            None => self.data.execute(&request, position),
            Some(Defect::Refuses) if !IS_STORE => return env.fail(&request),
            Some(Defect::Refuses | Defect::Hangs) => return,
            Some(Defect::AnswersEmpty) if is_guarded || ["transfer", "acquire"].contains(&&*name) => {
                json!({ "type": "refused" })
            }
            Some(Defect::AnswersEmpty) if name == "echo" => Value::Null,
            Some(Defect::AnswersEmpty) => Data::default().execute(&request, position),
            Some(Defect::DoesNothing) => self.data.clone().execute(&request, position),
            Some(Defect::RepeatsEffect) => {
                let output = self.data.execute(&request, position);
                // A key of the store has only one version for each position.
                if !IS_STORE || name != "put" {
                    self.data.execute(&request, position);
                }
                output
            }
            Some(Defect::RepeatsAnswer) => {
                self.first_found.get_or_insert_with(|| self.data.clone()).clone().execute(&request, position)
            }
            Some(Defect::FailsForRefusal) => match self.data.execute(&request, position) {
                output if output["type"] == "refused" || output["type"] == "cas_mismatch" => return env.fail(&request),
                output => output,
            },
        };
        if !IS_STORE {
            return env.ok(&request, &output);
        }
        let ((version, value), Request { client, session, number, .. }) =
            (serde_json::from_value(output).unwrap(), request.clone());
        let (operation, answer) = (Operation::decode(&request.payload), Answer { position, version, value });
        env.observe(Observation::Committed { op: position, entry: position.into() });
        env.observe(Observation::Executed { op: position, client, session, number, operation, answer });
        self.executed = position;
        env.reply(Reply { client, session, number, view: 0, answer });
    }
}
