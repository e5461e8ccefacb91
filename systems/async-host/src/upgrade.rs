//! Two versions of a library in one cluster, during a rolling upgrade.

use host::Offers;
use sim::{Case, Mark, MessageKind, OwnInvariant, OwnWorkload, Profile, ReplicaId, ReplicaSet, Request};

use crate::{Encoded, Library, Start};

/// Two versions of a library, which read each other's messages ([`Library::encode`]). The new one reads the records of the old one,
/// and has all its features.
pub trait Versions: 'static {
    /// The name of the system.
    const NAME: &'static str;
    /// The version before the upgrade.
    type Old: Library;
    /// The version after it.
    type New: Library;
}

/// A replica during a rolling upgrade. The last replica runs the new version from the beginning, and each of the others from its
/// first restart with something on its disk.
pub enum Upgrade<V: Versions> {
    /// It runs the old version.
    Old(V::Old),
    /// It runs the new one.
    New(V::New),
}

/// Evaluates an expression for the version that runs.
macro_rules! either {
    ($of:expr, $it:ident => $body:expr) => {
        match $of {
            Upgrade::Old($it) => $body,
            Upgrade::New($it) => $body,
        }
    };
}

impl<V: Versions> Clone for Upgrade<V> {
    fn clone(&self) -> Self {
        match self {
            Upgrade::Old(old) => Upgrade::Old(old.clone()),
            Upgrade::New(new) => Upgrade::New(new.clone()),
        }
    }
}

fn encode<L: Library>(message: &L::Message) -> Encoded {
    let mut bytes = Vec::new();
    L::encode(message, &mut bytes);
    Encoded { kind: L::kind(message), size: L::size(message), bytes }
}

fn decode<L: Library>(message: &Encoded) -> L::Message {
    L::decode(&message.bytes).unwrap_or_else(|| panic!("a version of {} cannot read a message", L::NAME))
}

async fn started<L: Library>(Start { id, cluster, bugs, records, port }: Start<Encoded>) -> L {
    L::start(Start { id, cluster, bugs, records, port: port.of_version(encode::<L>, decode::<L>) }).await
}

async fn served<L: Library>(library: L, from: ReplicaId, call: &Encoded) -> Option<Encoded> {
    library.serve(from, decode::<L>(call)).await.as_ref().map(encode::<L>)
}

impl<V: Versions> Library for Upgrade<V> {
    type Message = Encoded;
    const NAME: &'static str = V::NAME;
    const VERSION: &'static str = V::New::VERSION;
    const PROFILE: Profile = V::Old::PROFILE;
    const EXEMPT: &'static [(&'static str, &'static str)] = V::Old::EXEMPT;
    const INVARIANTS: &'static [OwnInvariant] = V::Old::INVARIANTS;
    const OFFERS: Offers = V::Old::OFFERS;
    const WORKLOAD: Option<OwnWorkload> = V::Old::WORKLOAD;
    const TOKIO: bool = V::Old::TOKIO || V::New::TOKIO;

    fn clients() -> Option<sim::history::Clients> {
        V::Old::clients()
    }

    fn not_applicable(case: &Case) -> Option<&'static str> {
        V::Old::not_applicable(case).or_else(|| V::New::not_applicable(case))
    }

    fn shows(mark: Mark) -> Option<Mark> {
        V::Old::shows(mark)
    }

    async fn start(start: Start<Encoded>) -> Self {
        if start.records.is_empty() && start.id.0 + 1 < start.cluster.replicas {
            Upgrade::Old(started(start).await)
        } else {
            Upgrade::New(started(start).await)
        }
    }

    async fn serve(self, from: ReplicaId, call: Encoded) -> Option<Encoded> {
        either!(self, it => served(it, from, &call).await)
    }

    async fn request(self, request: Request) {
        either!(self, it => it.request(request).await);
    }

    async fn reconfigure(self, members: ReplicaSet) {
        either!(self, it => it.reconfigure(members).await);
    }

    async fn transfer(self, to: ReplicaId) {
        either!(self, it => it.transfer(to).await);
    }

    fn kind(message: &Encoded) -> MessageKind {
        message.kind
    }

    fn size(message: &Encoded) -> u64 {
        message.size
    }
}
