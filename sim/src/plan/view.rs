//! The two parts of an action as complete enums. The released enums carry their later variants in tagged values.

use crate::base::ids::ReplicaId;
use crate::base::time::Time;
use crate::plan::action_kind::view::ActionView;
use crate::plan::at_site::AtSite;
use crate::plan::every::Every;
use crate::plan::round::is_in_order;
use crate::plan::{ActionKind, Trigger, When};

/// Offers `action.what.view()` and `action.when.view()`, without making them part of the API.
pub trait View {
    /// The complete enum.
    type Whole;

    /// The value to match on.
    fn view(self) -> Self::Whole;
}

impl View for ActionKind {
    type Whole = ActionView;

    fn view(self) -> ActionView {
        self.into()
    }
}

/// When an action is due. Each delay in it is a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum WhenView {
    /// At a fixed time.
    At(Time),
    /// After an observation, as [`When::After`] describes it.
    #[allow(missing_docs)]
    After { watch: Trigger, replica: Option<ReplicaId>, count: u8, delay: Time },
    /// At a site of a server.
    Site(AtSite),
    /// Repeatedly. Only a plan has this.
    Every(Every),
    /// As soon as the action before it in a plan of rounds is over.
    InOrder,
}

impl WhenView {
    /// The fixed time, or the time from the trigger to the action. A standing rule has no such time, and is never due.
    pub fn delay(self) -> Time {
        match self {
            WhenView::At(delay) | WhenView::After { delay, .. } | WhenView::Site(AtSite { delay, .. }) => delay,
            WhenView::Every(_) => Time::MAX,
            WhenView::InOrder => 0,
        }
    }
}

impl View for When {
    type Whole = WhenView;

    fn view(self) -> WhenView {
        match self {
            When::At(at) => WhenView::At(at),
            _ if is_in_order(&self) => WhenView::InOrder,
            _ if let Some(site) = AtSite::of(&self) => WhenView::Site(site),
            _ if let Some(every) = Every::of(&self) => WhenView::Every(every),
            When::After { watch, replica, count, delay } => WhenView::After { watch, replica, count, delay },
        }
    }
}
