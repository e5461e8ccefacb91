//! What a closure knows of its machine, and what it can ask of vopr.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Debug};
use std::net::{IpAddr, Ipv4Addr};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use std::{env, fs, thread};

use arbitrary::{Arbitrary, Unstructured};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::fault::TIMES_MAX;
use crate::history::Session;
use crate::job::{mistake, tell};
use crate::layout::{CLIENT, Layout};
use crate::reports::Reports;

/// The machine on which a closure runs: that of a host, or that of the client. Clones can go to other threads.
#[derive(Clone)]
pub struct Host(Arc<Shared>);

impl Debug for Host {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Host").field(&self.name()).finish()
    }
}

struct Shared {
    layout: Layout,
    machine: usize,
    index: usize,
    name: String,
    has_fixed_addresses: bool,
    /// The declared faults, and how often this process has injected each.
    faults: Mutex<BTreeMap<String, usize>>,
    reports: Mutex<Reports>,
}

impl Host {
    pub(crate) fn new(
        layout: Layout,
        (first, index): (usize, usize),
        faults: impl Iterator<Item = String>,
        has_fixed_addresses: bool,
        reports: Reports,
    ) -> Host {
        let (machine, faults) = (first + index, Mutex::new(faults.map(|name| (name, 0)).collect()));
        let (name, reports) = (layout.name(machine), Mutex::new(reports));
        Host(Arc::new(Shared { layout, machine, index, name, has_fixed_addresses, faults, reports }))
    }

    pub(crate) fn all_reports(&self) -> MutexGuard<'_, Reports> {
        self.0.reports.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Its name, such as `store` or `node-1`. Other machines can connect to a host by that name. The client is `test`.
    pub fn name(&self) -> &str {
        &self.0.name
    }

    /// Its number within its group, from 0.
    pub fn index(&self) -> usize {
        self.0.index
    }

    /// The address at which other machines reach it.
    #[track_caller]
    pub fn address(&self) -> IpAddr {
        self.address_of_machine(self.0.machine)
    }

    /// The address of another host, such as `store` or `node-1`. Panics if there is none of that name.
    #[track_caller]
    pub fn address_of(&self, host: &str) -> IpAddr {
        self.address_of_machine(or_panic(self.0.layout.machine(host)))
    }

    /// The addresses of all hosts of a group, in their order. Panics if there is none of that name.
    #[track_caller]
    pub fn addresses_of(&self, group: &str) -> Vec<IpAddr> {
        or_panic(self.0.layout.machines(group)).map(|machine| self.address_of_machine(machine)).collect()
    }

    #[track_caller]
    fn address_of_machine(&self, machine: usize) -> IpAddr {
        assert!(self.0.has_fixed_addresses, "with `new_addresses`, an address does not last; use the hosts' names");
        Ipv4Addr::new(10, 0, 0, machine as u8 + 1).into()
    }

    /// Draws the next operation, which vopr searches and minimizes together with the faults. The story shows it.
    ///
    /// It blocks the thread until the operation is due. `None` says that the operations and the faults are over, so
    /// the last checks can follow. A value is made of at most 64 bytes.
    pub fn step<T: for<'a> Arbitrary<'a> + Debug>(&self) -> Option<T> {
        let file = env::var_os("VOPR_STEP").expect("vopr names the file of the steps");
        loop {
            let bytes = Some(fs::read(&file).expect("vopr has the file of the steps")).filter(|it| !it.is_empty())?;
            // A type may refuse some bytes.
            if let Ok(step) = T::arbitrary(&mut Unstructured::new(&bytes)) {
                tell(&format!("step {step:?}"));
                return Some(step);
            }
        }
    }

    /// Injects the faults that the test has [declared](crate::Cluster::fault) under this name, and returns once they
    /// have begun. A run can have each fault 16 times. Panics if there is none of that name.
    #[track_caller]
    pub fn inject(&self, fault: &str) {
        let mut faults = self.0.faults.lock().unwrap_or_else(PoisonError::into_inner);
        let Some(times) = faults.get_mut(fault) else { panic!("no fault `{fault}` is declared with `Cluster::fault`") };
        *times += 1;
        assert!(*times <= TIMES_MAX, "the fault `{fault}` can happen at most {TIMES_MAX} times in a run");
        tell(&format!("cue {fault}"));
    }

    /// Shows an observation to each [rule](crate::Cluster::rule) of its type. No fault loses or delays it.
    pub fn report<T: Serialize + DeserializeOwned>(&self, observation: &T) {
        self.all_reports().add(self.name(), observation);
    }

    /// All reports of this type so far in their order, each with the name of its machine.
    pub fn reports<T: DeserializeOwned>(&self) -> Vec<(String, T)> {
        self.all_reports().all()
    }

    /// A new client of the [history](crate::Cluster::history).
    pub fn session(&self) -> Session {
        Session::new()
    }

    /// Loses all messages between two sides until [`release`](Host::release). A side is a host, a group, or `test` for
    /// the client.
    ///
    /// This and the following faults last until the test ends them, or the client ends. vopr's own come on top.
    pub fn cut(&self, one: &str, other: &str) {
        self.order("cut", &[&[one, other], &[other, one]]);
    }

    /// The same for one direction.
    pub fn cut_one_way(&self, from: &str, to: &str) {
        self.order("cut", &[&[from, to]]);
    }

    /// Keeps all messages between two sides back until [`release`](Host::release).
    pub fn hold(&self, one: &str, other: &str) {
        self.order("hold", &[&[one, other], &[other, one]]);
    }

    /// Ends the cuts and the holds between two sides, and delivers what was held.
    pub fn release(&self, one: &str, other: &str) {
        self.order("release", &[&[one, other], &[other, one]]);
    }

    /// Crashes a host or a group, which stays down until [`restart`](Host::restart). That is a power failure, unless the
    /// cluster has `power_loss(false)`.
    pub fn crash(&self, host: &str) {
        self.order("crash", &[&[host]]);
    }

    /// Starts a host or a group again. One that is up crashes first.
    pub fn restart(&self, host: &str) {
        self.order("restart", &[&[host]]);
    }

    fn order(&self, verb: &str, targets: &[&[&str]]) {
        let layout = &self.0.layout;
        let machines = |side: &str| {
            let of_client = (side == CLIENT && targets[0].len() == 2).then(|| layout.hosts()..layout.hosts() + 1);
            of_client
                .unwrap_or_else(|| layout.machines(side).unwrap_or_else(|why| mistake(&format!("`{verb}`: {why}"))))
        };
        let mut orders = BTreeSet::new();
        for sides in targets {
            for first in machines(sides[0]) {
                let Some(other) = sides.get(1) else {
                    orders.insert(layout.name(first));
                    continue;
                };
                let others = machines(other).filter(|other| *other != first);
                orders.extend(others.map(|other| format!("{} {}", layout.name(first), layout.name(other))));
            }
        }
        if orders.is_empty() {
            mistake(&format!("`{verb}` needs two different machines"));
        }
        for names in orders {
            tell(&format!("fault {verb} {names}"));
        }
        // The other machines follow the order before time goes on.
        thread::sleep(Duration::from_micros(1));
    }
}

/// The panic names the line of the test.
#[track_caller]
pub(crate) fn or_panic<T>(result: Result<T, String>) -> T {
    match result {
        Ok(value) => value,
        Err(why) => panic!("{why}"),
    }
}
