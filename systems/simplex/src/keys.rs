//! The validators, and a keyed hash in the place of their signatures. A replica's number is its key.

use std::sync::Arc;

use commonware_consensus::Supervisor;
use commonware_cryptography::{Signer, Specification, Verifier};
use commonware_utils::array::U64;
use vopr::host::chain::{hash, sign};

#[derive(Clone)]
pub struct Key(pub u64);

impl From<U64> for Key {
    fn from(key: U64) -> Self {
        Key(key.to_u64())
    }
}

impl Specification for Key {
    type PublicKey = U64;
    type Signature = U64;
}

impl Signer for Key {
    type PrivateKey = U64;

    fn new<R: rand::Rng>(random: &mut R) -> Self {
        Key(random.next_u64())
    }
    fn sign(&mut self, namespace: Option<&[u8]>, message: &[u8]) -> U64 {
        U64::new(sign(&[0; 32], [self.0, namespace.map_or(0, hash), hash(message)]))
    }
    fn private_key(&self) -> U64 {
        U64::new(self.0)
    }
    fn public_key(&self) -> U64 {
        U64::new(self.0)
    }
}

impl Verifier for Key {
    fn verify(namespace: Option<&[u8]>, message: &[u8], key: &U64, signature: &U64) -> bool {
        Key(key.to_u64()).sign(namespace, message) == *signature
    }
}

/// The validators of all views. They lead in turns.
#[derive(Clone)]
pub struct Validators(Arc<Vec<U64>>);

impl Validators {
    pub fn new(count: u8) -> Self {
        Validators(Arc::new((0..count.into()).map(U64::new).collect()))
    }
}

impl Supervisor for Validators {
    type Index = u64;
    type PublicKey = U64;

    fn leader(&self, view: u64) -> Option<U64> {
        Some(U64::new(view % self.0.len() as u64))
    }
    fn participants(&self, _: u64) -> Option<&Vec<U64>> {
        Some(&self.0)
    }
    fn is_participant(&self, _: u64, key: &U64) -> Option<u32> {
        self.0.iter().position(|it| it == key).map(|place| place as u32)
    }
}
