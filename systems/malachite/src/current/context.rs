//! The types that malachite asks of its user. `super::additions!` has the items that not all versions know.

use std::fmt;
use std::sync::Arc;

use vopr::bft::{Stage, Weights};
use vopr::host::chain::Block;

use super::types::{self, NilOrVal, Round, SignedExtension, VoteType};
use crate::consensus::{Setup, proposer};
use crate::message::Statement;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Ctx;

/// A height, or the address of a validator.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Number<T>(pub T);
pub type Height = Number<u64>;
pub type Address = Number<u8>;

impl<T: fmt::Display> fmt::Display for Number<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl types::Address for Address {}

impl types::Height for Height {
    const ZERO: Self = Number(0);
    const INITIAL: Self = Number(1);

    fn increment_by(&self, more: u64) -> Self {
        Number(self.0.saturating_add(more))
    }
    fn decrement_by(&self, less: u64) -> Option<Self> {
        self.0.checked_sub(less).map(Number)
    }
    fn as_u64(&self) -> u64 {
        self.0
    }
}

/// A block with its id.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Value(pub u64, pub Arc<Block>);

impl From<Arc<Block>> for Value {
    fn from(block: Arc<Block>) -> Self {
        Value(block.id(), block)
    }
}

impl types::Value for Value {
    type Id = u64;

    fn id(&self) -> u64 {
        self.0
    }
}

/// The core never sees a part.
impl types::ProposalPart<Ctx> for Value {
    fn is_first(&self) -> bool {
        true
    }
    fn is_last(&self) -> bool {
        true
    }
}

/// The number of a round that has begun.
pub fn number(round: Round) -> u32 {
    round.as_u32().expect("a round that is not nil")
}

pub fn option(value: NilOrVal<u64>) -> Option<u64> {
    if let NilOrVal::Val(id) = value { Some(id) } else { None }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Proposal {
    pub height: Height,
    pub round: Round,
    pub value: Value,
    pub valid_round: Round,
    pub signer: Address,
}

impl Proposal {
    pub fn mac(&self, key: &[u8; 32]) -> u64 {
        Statement::proposal(self.height.0, number(self.round), self.valid_round.as_u32(), self.value.0).mac(key)
    }
}

impl types::Proposal<Ctx> for Proposal {
    fn height(&self) -> Height {
        self.height
    }
    fn round(&self) -> Round {
        self.round
    }
    fn value(&self) -> &Value {
        &self.value
    }
    fn take_value(self) -> Value {
        self.value
    }
    fn pol_round(&self) -> Round {
        self.valid_round
    }
    fn validator_address(&self) -> &Address {
        &self.signer
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Vote {
    pub kind: VoteType,
    pub height: Height,
    pub round: Round,
    pub value: NilOrVal<u64>,
    pub signer: Address,
}

impl Vote {
    pub fn mac(&self, key: &[u8; 32]) -> u64 {
        let stage = if self.kind == VoteType::Prevote { Stage::Prevote } else { Stage::Precommit };
        Statement::vote(self.height.0, number(self.round), stage, option(self.value)).mac(key)
    }
}

impl types::Vote<Ctx> for Vote {
    fn height(&self) -> Height {
        self.height
    }
    fn round(&self) -> Round {
        self.round
    }
    fn value(&self) -> &NilOrVal<u64> {
        &self.value
    }
    fn take_value(self) -> NilOrVal<u64> {
        self.value
    }
    fn vote_type(&self) -> VoteType {
        self.kind
    }
    fn validator_address(&self) -> &Address {
        &self.signer
    }
    fn extension(&self) -> Option<&SignedExtension<Ctx>> {
        None
    }
    fn take_extension(&mut self) -> Option<SignedExtension<Ctx>> {
        None
    }
    fn extend(self, _: SignedExtension<Ctx>) -> Self {
        self
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Validator {
    address: Address,
    key: [u8; 32],
    weight: u64,
}

impl types::Validator<Ctx> for Validator {
    fn address(&self) -> &Address {
        &self.address
    }
    fn public_key(&self) -> &[u8; 32] {
        &self.key
    }
    fn voting_power(&self) -> u64 {
        self.weight
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Validators(Weights, Arc<[Validator]>);

impl Validators {
    pub fn new(setup: &Setup, weights: Weights) -> Self {
        let weights = setup.told(weights);
        let validator = |id: vopr::ReplicaId| Validator {
            address: Number(id.0),
            key: setup.keys[id.index()],
            weight: weights.of(id),
        };
        Validators(weights, weights.validators().map(validator).collect())
    }
}

impl types::ValidatorSet<Ctx> for Validators {
    fn count(&self) -> usize {
        self.1.len()
    }
    fn total_voting_power(&self) -> u64 {
        self.1.iter().map(|validator| validator.weight).sum()
    }
    fn get_by_address(&self, address: &Address) -> Option<&Validator> {
        self.1.iter().find(|validator| validator.address == *address)
    }
    fn get_by_index(&self, index: usize) -> Option<&Validator> {
        self.1.get(index)
    }
}

impl types::SigningScheme for Ctx {
    type DecodingError = std::array::TryFromSliceError;
    type Signature = u64;
    type PublicKey = [u8; 32];
    type PrivateKey = [u8; 32];

    fn decode_signature(bytes: &[u8]) -> Result<u64, Self::DecodingError> {
        bytes.try_into().map(u64::from_le_bytes)
    }
    fn encode_signature(signature: &u64) -> Vec<u8> {
        signature.to_le_bytes().to_vec()
    }
    super::additions!(SigningScheme);
}

impl types::Context for Ctx {
    type Address = Address;
    type Height = Height;
    type ProposalPart = Value;
    type Proposal = Proposal;
    type Validator = Validator;
    type ValidatorSet = Validators;
    type Value = Value;
    type Vote = Vote;
    type Extension = ();
    type SigningScheme = Ctx;
    super::additions!(Context);

    fn select_proposer<'a>(&self, validators: &'a Validators, height: Height, round: Round) -> &'a Validator {
        let address = Number(proposer(validators.0, height.0, number(round)).0);
        types::ValidatorSet::get_by_address(validators, &address).expect("a proposer is a validator")
    }
    fn new_proposal(
        &self,
        height: Height,
        round: Round,
        value: Value,
        valid_round: Round,
        signer: Address,
    ) -> Proposal {
        Proposal { height, round, value, valid_round, signer }
    }
    fn new_prevote(&self, height: Height, round: Round, value: NilOrVal<u64>, signer: Address) -> Vote {
        Vote { kind: VoteType::Prevote, height, round, value, signer }
    }
    fn new_precommit(&self, height: Height, round: Round, value: NilOrVal<u64>, signer: Address) -> Vote {
        Vote { kind: VoteType::Precommit, height, round, value, signer }
    }
}
