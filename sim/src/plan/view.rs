//! What an action does as one enum, in which named actions are variants like any other.

use crate::plan::ActionKind;
use crate::plan::action_kind::view::ActionView;

/// Offers `action.what.view()`, without making it part of the API.
pub trait View {
    /// The value to match on.
    fn view(self) -> ActionView;
}

impl View for ActionKind {
    fn view(self) -> ActionView {
        self.into()
    }
}
