//! Who may send which request. In some steps, an intruder sends each request first, and has to be refused.

use kimberlite_wire::RequestPayload;

use crate::hazards::Hazards;
use crate::step::Step;
use crate::wire;

const TOKENS: &str = "a request needs a token of its tenant";
const ALL_TOKENS: &str = "a request about subscriptions, the schema or compliance needs a token of its tenant";
const ROLES: &str = "a role that only reads cannot write";
const ADMINS: &str = "only an admin manages tenants and keys";

/// Who asks: the tenant and the role in the token, the tenant that the requests name, and on which of its connections.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Caller {
    pub token: Option<(u64, &'static str)>,
    pub tenant: u64,
    pub connection: usize,
}

impl Caller {
    pub fn new(tenant: u64, role: &'static str) -> Caller {
        Caller { token: Some((tenant, role)), tenant, connection: 0 }
    }

    pub fn actor(self) -> String {
        format!("actor {}", self.connection)
    }
}

pub fn intruder(step: &mut Step, Caller { tenant, .. }: Caller) -> Option<Caller> {
    let own = |role| Some((tenant, role));
    let tokens = [None, Some((tenant + 1, "User")), own("Analyst"), own("Auditor"), own("User"), own("Unknown")];
    Some(Caller { token: *tokens.get(63 - step.below(64))?, tenant, connection: 0 })
}

/// The rule that forbids this request, if any does.
pub fn ban(caller: Caller, request: &RequestPayload, is_write: bool, hazards: &mut Hazards) -> Option<&'static str> {
    let role = caller.token.filter(|(tenant, _)| *tenant == caller.tenant).map(|(_, role)| role);
    match (&*wire::kind(request), role) {
        (kind, _) if kind.starts_with("Tenant") || kind.starts_with("ApiKey") => Some(ADMINS),
        ("CreateStream" | "AppendEvents" | "Query", Some("Analyst" | "Auditor")) if is_write => Some(ROLES),
        ("GetServerInfo" | "SubscribeCredit" | "Unsubscribe", _) | (_, Some(_)) => None,
        ("CreateStream" | "AppendEvents" | "Query" | "QueryAt" | "ReadEvents" | "StreamInfo" | "Sync", _) => {
            Some(TOKENS)
        }
        _ => hazards.take(ALL_TOKENS).then_some(ALL_TOKENS),
    }
}
