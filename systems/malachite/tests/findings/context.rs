//! The least that malachite asks of its user: numbers for everything, and no signatures.

use std::convert::Infallible;
use std::fmt;

use malachite_types::{self as types, NilOrVal, Round, SignedExtension, VoteType};

/// A height, a value, or a validator.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct N(pub u64);

/// The context and its four validators. They propose in turn, and the last one weighs two of five.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Ctx;

/// Its round, value, valid round and signer. There is one height.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Proposal(pub Round, pub N, pub Round, pub N);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Vote(pub VoteType, pub Round, pub NilOrVal<N>, pub N);

/// Implements a trait whose methods are one expression each.
macro_rules! implement {
    ($name:path, $of:ty { $($item:item)* } $($method:ident $arguments:tt -> $result:ty = $body:expr;)*) => {
        impl $name for $of {
            $($item)*
            $(fn $method $arguments -> $result { $body })*
        }
    };
}

implement! { fmt::Display, N {} fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result = self.0.fmt(f); }
implement! { types::Address, N {} }
implement! { types::Value, N { type Id = N; } id(&self) -> N = *self; }
implement! { types::ProposalPart<Ctx>, N {} is_first(&self) -> bool = true; is_last(&self) -> bool = true; }
implement! { types::Height, N { const ZERO: N = N(0); const INITIAL: N = N(1); }
    increment_by(&self, more: u64) -> N = N(self.0 + more);
    decrement_by(&self, less: u64) -> Option<N> = self.0.checked_sub(less).map(N);
    as_u64(&self) -> u64 = self.0;
}
implement! { types::Validator<Ctx>, N {}
    address(&self) -> &N = self;
    public_key(&self) -> &() = &();
    voting_power(&self) -> u64 = 1 + self.0 / 3;
}
implement! { types::ValidatorSet<Ctx>, Ctx {}
    count(&self) -> usize = 4;
    total_voting_power(&self) -> u64 = 5;
    get_by_address(&self, address: &N) -> Option<&N> = self.get_by_index(address.0 as usize);
    get_by_index(&self, index: usize) -> Option<&N> = [N(0), N(1), N(2), N(3)].get(index);
}
implement! { types::Proposal<Ctx>, Proposal {}
    height(&self) -> N = N(1);
    round(&self) -> Round = self.0;
    value(&self) -> &N = &self.1;
    take_value(self) -> N = self.1;
    pol_round(&self) -> Round = self.2;
    validator_address(&self) -> &N = &self.3;
}
implement! { types::Vote<Ctx>, Vote {}
    height(&self) -> N = N(1);
    vote_type(&self) -> VoteType = self.0;
    round(&self) -> Round = self.1;
    value(&self) -> &NilOrVal<N> = &self.2;
    take_value(self) -> NilOrVal<N> = self.2;
    validator_address(&self) -> &N = &self.3;
    extension(&self) -> Option<&SignedExtension<Ctx>> = None;
    take_extension(&mut self) -> Option<SignedExtension<Ctx>> = None;
    extend(self, _: SignedExtension<Ctx>) -> Self = self;
}
implement! { types::SigningScheme, Ctx { type DecodingError = Infallible; type Signature = (); type PublicKey = (); type PrivateKey = (); }
    decode_signature(_: &[u8]) -> Result<(), Infallible> = Ok(());
    encode_signature((): &()) -> Vec<u8> = Vec::new();
    decode_public_key(_: &[u8]) -> Result<(), Infallible> = Ok(());
    encode_public_key((): &()) -> Vec<u8> = Vec::new();
}
implement! { types::Context, Ctx {
        type Address = N; type Height = N; type ProposalPart = N; type Validator = N; type Value = N;
        type Proposal = Proposal; type Vote = Vote; type ValidatorSet = Ctx; type SigningScheme = Ctx;
        type Extension = (); type Timeouts = types::LinearTimeouts;

        fn select_proposer<'a>(&self, validators: &'a Ctx, _: N, round: Round) -> &'a N {
            types::ValidatorSet::get_by_index(validators, round.as_i64() as usize % 4).unwrap()
        }
    }
    new_proposal(&self, _: N, round: Round, value: N, valid: Round, signer: N) -> Proposal = Proposal(round, value, valid, signer);
    new_prevote(&self, _: N, round: Round, value: NilOrVal<N>, signer: N) -> Vote = Vote(VoteType::Prevote, round, value, signer);
    new_precommit(&self, _: N, round: Round, value: NilOrVal<N>, signer: N) -> Vote = Vote(VoteType::Precommit, round, value, signer);
}
