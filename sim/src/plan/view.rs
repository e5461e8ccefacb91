//! The two halves of an action as complete enums, in which named actions and sites are variants like any other.

use crate::plan::action_kind::view::ActionView;
use crate::plan::at_site::WhenView;
use crate::plan::{ActionKind, When};

/// Offers `action.what.view()` and `action.when.view()`, without making them part of the API.
pub trait View: Copy {
    /// The complete enum.
    type Complete: From<Self>;

    /// The value to match on.
    fn view(self) -> Self::Complete {
        self.into()
    }
}

impl View for ActionKind {
    type Complete = ActionView;
}

impl View for When {
    type Complete = WhenView;
}
