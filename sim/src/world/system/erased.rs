//! A system without its type. Only this file and the methods of [`Env`] are compiled for each system; the world is compiled once.

use std::any::Any;
use std::ops::Range;
use std::rc::Rc;

use crate::base::ids::{ReplicaId, TimerId};
use crate::base::storage::{IoId, IoResult, Zone};
use crate::base::time::Time;
use crate::config::own_workload::OwnWorkload;
use crate::config::spec::Cluster;
use crate::config::workload::Request;
use crate::faults::derived::DerivedLies;
use crate::history::Clients;
use crate::invariants::OwnInvariant;
use crate::observers::mark::Mark;
use crate::plan::ActionKind;
use crate::protocol::lie::{Liar, Lie, LieClass, LieRule};
use crate::protocol::observation::{Fault, MessageKind};
use crate::protocol::profile::Profile;
use crate::world::core::Core;
use crate::world::deployment::Visit;
use crate::world::message::{Content, Message};
use crate::world::system::{AdminCommand, Bug, BugSet, ClusterSpec, Env, System};

/// A [`System::Durable`].
pub(crate) type Durable = Box<dyn Any>;

/// The items of [`System`] that need neither a replica nor a message, under the same names.
pub(crate) struct SystemTable {
    pub profile: Profile,
    /// `profile.family().is_some()`, which each message asks.
    pub has_family: bool,
    pub has_durable: bool,
    pub bugs: &'static [Bug],
    pub exempt: &'static [(&'static str, &'static str)],
    pub invariants: &'static [OwnInvariant],
    pub workload: Option<OwnWorkload>,
    pub message_bytes_max: u64,
    pub derived_lies: Option<DerivedLies<Message>>,
    pub spoiled_proofs: &'static [LieRule],
    pub faults: &'static [Fault],
    pub wipes_max_amid_change: u8,
    pub founded: bool,
    pub certain_profile: fn() -> &'static Profile,
    pub clients: fn() -> Option<Clients>,
    pub shows: fn(Mark) -> Option<Mark>,
    pub crashes_max: fn(&Cluster) -> u8,
    pub wipes_max: fn(&Cluster) -> u8,
    pub zones: fn(&Cluster) -> Vec<Zone>,
    pub damage_files: fn(ReplicaId, ActionKind) -> bool,
    pub decode: fn(&[u8], BugSet) -> Option<Message>,
    pub copy_durable: fn(&Durable) -> Option<Durable>,
    pub boot: Boot,
}

type Boot = fn(&mut Core, ReplicaId, &ClusterSpec, Option<Durable>) -> Box<dyn Replica>;

const ONE_SYSTEM: &str = "a world has values of one system only";

impl SystemTable {
    pub(crate) const fn of<S: System>() -> &'static SystemTable {
        const {
            &SystemTable {
                profile: S::PROFILE,
                has_family: S::PROFILE.family().is_some(),
                has_durable: size_of::<S::Durable>() > 0,
                bugs: S::BUGS,
                exempt: S::EXEMPT,
                invariants: S::INVARIANTS,
                workload: S::WORKLOAD,
                message_bytes_max: S::MESSAGE_BYTES_MAX,
                derived_lies: if S::DERIVED_LIES.is_some() { Some(derived_lies::<S>()) } else { None },
                spoiled_proofs: S::SPOILED_PROOFS,
                faults: S::FAULTS,
                wipes_max_amid_change: S::WIPES_MAX_AMID_CHANGE,
                founded: S::FOUNDED,
                certain_profile: S::certain_profile,
                clients: S::clients,
                shows: S::shows,
                crashes_max: S::crashes_max,
                wipes_max: S::wipes_max,
                zones: S::zones,
                damage_files: S::damage_files,
                decode: |bytes, bugs| S::decode(bytes, bugs).map(Message::of::<S>),
                copy_durable: |durable| Some(Box::new(S::copy_durable(durable.downcast_ref().expect(ONE_SYSTEM))?)),
                boot: |core, id, spec, left| {
                    let left = left.map_or_default(|left| *left.downcast().expect(ONE_SYSTEM));
                    Box::new(ReplicaOf(S::boot(&mut Env::new(id, core), id, spec, left)))
                },
            }
        }
    }
}

const fn derived_lies<S: System>() -> DerivedLies<Message> {
    fn own<S: System>() -> DerivedLies<S::Message> {
        S::DERIVED_LIES.expect("the table has asked")
    }
    let shape = |message: &Message| (own::<S>().shape)(message.get::<S>());
    let build = |message: &Message, shape| (own::<S>().build)(message.get::<S>(), shape).map(Message::of::<S>);
    DerivedLies::through(shape, build).signed(|message, liar| {
        let mut signed = message.get::<S>().clone();
        (own::<S>().sign)(&mut signed, liar);
        *message = Message::of::<S>(signed);
    })
}

struct ContentOf<S: System>(S::Message);

impl Message {
    pub(crate) fn of<S: System>(message: S::Message) -> Message {
        Message(Rc::new(ContentOf::<S>(message)))
    }

    fn get<S: System>(&self) -> &S::Message {
        let content: &dyn Any = &*self.0;
        &content.downcast_ref::<ContentOf<S>>().expect(ONE_SYSTEM).0
    }

    fn take<S: System>(self) -> S::Message {
        let content: Rc<dyn Any> = self.0;
        let content = content.downcast::<ContentOf<S>>().expect(ONE_SYSTEM);
        Rc::try_unwrap(content).map_or_else(|shared| shared.0.clone(), |own| own.0)
    }
}

impl<S: System> Content for ContentOf<S> {
    fn kind(&self) -> MessageKind {
        S::kind(&self.0)
    }
    fn size(&self) -> u64 {
        S::size(&self.0)
    }
    fn describe(&self) -> Option<String> {
        S::describe_message(&self.0)
    }
    fn encode(&self, into: &mut Vec<u8>) {
        S::encode(&self.0, into);
    }
    fn tamper(&self, lie: Lie, liar: &mut Liar) -> Option<(Message, LieClass)> {
        S::tamper(&self.0, &lie, liar).map(|(changed, class)| (Message::of::<S>(changed), class))
    }
    fn agree(&self, said: &Message, liar: &Liar) -> Option<Message> {
        S::agree(&self.0, said.get::<S>(), liar).map(Message::of::<S>)
    }
}

/// The methods of [`System`]. Those with an [`Env`] get its two parts.
pub(crate) trait Replica {
    fn deliver(&mut self, core: &mut Core, id: ReplicaId, from: ReplicaId, message: Message);
    fn request(&mut self, core: &mut Core, id: ReplicaId, request: Request);
    fn timer(&mut self, core: &mut Core, id: ReplicaId, timer: TimerId);
    fn disk_done(&mut self, core: &mut Core, id: ReplicaId, io: IoId, result: IoResult<'_>);
    fn admin(&mut self, core: &mut Core, id: ReplicaId, command: AdminCommand);
    fn starve(&mut self, core: &mut Core, id: ReplicaId, span: Time);
    fn forget(&mut self, core: &mut Core, id: ReplicaId);
    fn crash(self: Box<Self>) -> Durable;
    fn copy(&self) -> Option<Box<dyn Replica>>;
    fn bytes_outside(&self) -> usize;
    fn visit(&mut self, visit: Visit);
    fn needs_on_disk(&self, need: &mut dyn FnMut(&[Range<u64>]));
}

struct ReplicaOf<S>(S);

impl<S: System> Replica for ReplicaOf<S> {
    fn deliver(&mut self, core: &mut Core, id: ReplicaId, from: ReplicaId, message: Message) {
        self.0.deliver(&mut Env::new(id, core), from, message.take::<S>());
    }
    fn request(&mut self, core: &mut Core, id: ReplicaId, request: Request) {
        self.0.request(&mut Env::new(id, core), request);
    }
    fn timer(&mut self, core: &mut Core, id: ReplicaId, timer: TimerId) {
        self.0.timer(&mut Env::new(id, core), timer);
    }
    fn disk_done(&mut self, core: &mut Core, id: ReplicaId, io: IoId, result: IoResult<'_>) {
        self.0.disk_done(&mut Env::new(id, core), io, result);
    }
    fn admin(&mut self, core: &mut Core, id: ReplicaId, command: AdminCommand) {
        self.0.admin(&mut Env::new(id, core), command);
    }
    fn starve(&mut self, core: &mut Core, id: ReplicaId, span: Time) {
        self.0.starve(&mut Env::new(id, core), span);
    }
    fn forget(&mut self, core: &mut Core, id: ReplicaId) {
        self.0.forget(&mut Env::new(id, core));
    }
    fn crash(self: Box<Self>) -> Durable {
        Box::new(self.0.crash())
    }
    fn copy(&self) -> Option<Box<dyn Replica>> {
        Some(Box::new(ReplicaOf(self.0.copy()?)))
    }
    fn bytes_outside(&self) -> usize {
        self.0.bytes_outside()
    }
    fn visit(&mut self, visit: Visit) {
        self.0.visit(visit);
    }
    fn needs_on_disk(&self, need: &mut dyn FnMut(&[Range<u64>])) {
        self.0.needs_on_disk(need);
    }
}
