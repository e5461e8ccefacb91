//! What the pages of the manual leave out around their code. `build.rs` fills it in.

mod my_store {
    pub async fn serve<T>(_: impl Sized, _: impl Sized) -> T { unreachable!() }
    pub struct Client;
    impl Client {
        pub fn new(_: [&str; 3]) -> Self { Client }
        pub async fn put(&self, _: &str, _: &str) -> Result<(), ()> { Ok(()) }
    }
}

mod readme {
    use crate::my_store;
    //@ README 1
}

mod rust_test {
    use std::time::Duration;
    mod my_store {
        pub use crate::my_store::Client;
        pub async fn serve(_: impl Sized, _: impl Sized, _: impl Sized) -> anyhow::Result<()> { Ok(()) }
    }
    //@ rust-tests 1

    fn rule() {
        use std::collections::HashMap;
        //@ rust-tests 2
    }
    enum Error { Refused, Timeout }
    struct Store;
    impl Store {
        async fn put(&self, _: u8) -> Result<(), Error> { Ok(()) }
    }
    async fn history(client: Host, store: Store) {
        use Error::{Refused, Timeout};
        //@ rust-tests 3
    }
    fn script(client: Host, put: fn(&str, &str, &str)) {
        //@ rust-tests 4
    }
    #[derive(Debug)]
    struct Frame;
    impl Frame {
        fn parse(_: &[u8]) -> Result<Frame, ()> { Ok(Frame) }
    }
    fn decoder(cluster: Cluster<'_>) -> Cluster<'_> {
        //@ rust-tests 5
    }
}

fn steps() -> anyhow::Result<()> {
    use std::{env, fs};
    use arbitrary::{Arbitrary, Unstructured};
    type Change = u8;
    //@ assertions 6
    Ok(())
}

mod library {
    //@ libraries 9
}

mod invariant {
    //@ assertions 3
}

mod replica {
    use vopr::history::Clients;
    use vopr::workloads::Register;
    use vopr::*;
    use crate::invariant::{LOCKED, OneHolder};

    #[derive(Default)]
    pub struct Replica { leads: bool, held: Vec<u64>, stale_reads: bool, log: Vec<Request>, hashes: Vec<EntryHash>, executed: usize }

    mod liars {
        use vopr::{Feature, Profile};
        //@ byzantine-faults 2
    }

    impl System for Replica {
        type Message = (usize, Vec<Request>);
        type Durable = Vec<Request>;
        const NAME: &'static str = "manual";
        const VERSION: &'static str = "1";
        //@ libraries 2
        //@ byzantine-faults 1
        //@ assertions 4
        //@ libraries 10

        fn boot(env: &mut Env<'_, Self>, id: ReplicaId, spec: &ClusterSpec, log: Vec<Request>) -> Self {
            let held = Vec::new();
            //@ libraries 3
        }
        fn crash(self) -> Vec<Request> { self.log }
        fn deliver(&mut self, env: &mut Env<'_, Self>, _: ReplicaId, (start, entries): Self::Message) {
            //@ libraries 4
            //@ libraries 8
        }
        fn request(&mut self, env: &mut Env<'_, Self>, request: Request) {
            //@ libraries 5
        }
    }

    impl Replica {
        //@ libraries 1
        //@ libraries 7

        fn execute(&mut self, env: &mut Env<'_, Self>, request: &Request, [replica, token]: [u64; 2]) {
            //@ libraries 6
            //@ assertions 5
        }
        fn first_neglected_duty(&self) -> Option<&str> { None }
        fn properties(&self, commit: u64, last: u64, missing: &[u64], queue: &[u64]) {
            //@ assertions 1
            //@ assertions 2
        }
    }

    type MyReplica = Replica;
    //@ campaigns 1
}
