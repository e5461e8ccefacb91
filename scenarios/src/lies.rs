//! Every lie that a replica can tell about the messages of Viewstamped Replication, for scenarios in which anything may
//! happen. A system ignores those that do not apply to its messages. Left out are lies about kinds of messages that a
//! cluster with liars hardly sends.

use sim::protocol::lie::LieRule;
use sim::{Field, How, MessageKind};

/// Declares lies: kinds of messages, their fields, and the ways in which each field lies.
macro_rules! lies {
    ($($kind:ident { $($field:ident: $($how:ident)*;)* })*) => {
        &[$($($((MessageKind::$kind, Field::$field, How::$how),)*)*)*]
    };
}

/// All lies.
pub(crate) const EVERY_LIE: &[LieRule] = lies! {
    Prepare {
        Message: Silence Replay Flood;
        View: Increase Decrease Huge Zero;
        Commit: Increase Decrease Huge Zero Truncate Extend Corrupt Forge;
        Op: Increase Decrease Huge Zero;
        EntryView: Increase Decrease Huge Zero;
        EntryHash: Corrupt Zero Forge;
        Command: Corrupt Zero Forge Huge Truncate;
        Sender: Forge;
        Signature: Corrupt Zero;
    }
    PrepareOk {
        Message: Silence Replay Flood;
        View: Increase Decrease Huge Zero;
        Op: Increase Decrease Huge Zero;
        EntryHash: Corrupt Zero;
        Sender: Forge;
        Signature: Corrupt Zero;
    }
    Commit {
        Message: Silence Replay Flood;
        View: Increase Decrease Huge Zero;
        Op: Increase Decrease Huge Zero;
        Commit: Increase Decrease Huge Zero Truncate Extend Corrupt Forge;
        Sender: Forge;
        Signature: Corrupt Zero;
    }
    StartViewChange {
        Message: Silence Replay Flood;
        View: Increase Decrease Huge Zero;
        Reasons: Truncate Zero Extend Corrupt Forge;
        Sender: Forge;
        Signature: Corrupt Zero;
    }
    DoViewChange {
        Message: Silence Replay Flood;
        View: Increase Decrease Huge Zero;
        LastNormalView: Increase Decrease Huge Zero Forge;
        Op: Increase Decrease Huge Zero;
        TailLength: Increase Decrease Huge Zero;
        Commit: Increase Decrease Huge Zero;
        RangeStart: Increase Huge;
        State: Increase Huge;
        Tail: Truncate Zero Extend Forge;
        EntryView: Increase Decrease Huge Zero;
        EntryHash: Corrupt Zero Forge;
        Clock: Increase Decrease Huge Zero;
        Command: Corrupt Zero Forge Huge Truncate;
        Sender: Forge;
        Signature: Corrupt Zero;
    }
    StartView {
        Message: Silence Replay Flood;
        View: Increase Decrease Huge Zero;
        Op: Increase Decrease Huge Zero;
        TailLength: Increase Decrease Huge Zero;
        Commit: Increase Decrease Huge Zero Truncate Extend Corrupt Forge;
        RangeStart: Increase Huge;
        RangeEnd: Increase Decrease Huge Zero;
        Nonce: Increase Huge;
        Reasons: Truncate Zero Extend Corrupt Forge;
        Tail: Truncate Zero Forge Huge Increase Decrease;
        EntryView: Increase Decrease Huge Zero;
        EntryHash: Corrupt Zero Forge;
        Clock: Increase Decrease Huge Zero;
        Command: Corrupt Zero Forge Huge Truncate;
        Sender: Forge;
        Signature: Corrupt Zero;
    }
    RequestStartView {
        Message: Silence Replay Flood;
        View: Increase Decrease Huge Zero;
        Nonce: Increase Decrease Huge Zero;
        Sender: Forge;
        Signature: Corrupt Zero;
    }
    RequestRepair {
        Message: Silence Replay Flood;
        View: Increase Decrease Huge Zero;
        RangeStart: Increase Decrease Huge Zero;
        RangeEnd: Increase Decrease Huge Zero;
        Nonce: Increase Decrease Huge Zero;
        Sender: Forge;
        Signature: Corrupt Zero;
    }
    Repair {
        Message: Silence Replay Flood;
        View: Increase Decrease Huge Zero;
        Nonce: Increase Decrease Huge Zero;
        Op: Increase Decrease Huge Zero;
        Tail: Truncate Zero Forge;
        EntryView: Increase Decrease Huge Zero;
        EntryHash: Corrupt Zero Forge;
        Clock: Increase Decrease Huge Zero;
        Command: Corrupt Zero Forge Huge Truncate;
        Sender: Forge;
        Signature: Corrupt Zero;
    }
    Ping {
        Message: Silence Replay Flood;
        Clock: Increase Decrease Huge Zero;
        Sender: Forge;
        Signature: Corrupt Zero;
    }
    Pong {
        Message: Silence Replay Flood;
        Clock: Increase Decrease Huge Zero;
        Nonce: Increase Decrease Huge Zero;
        Sender: Forge;
        Signature: Corrupt Zero;
    }
    DoViewChange {
        Reasons: Truncate Zero Extend Corrupt Forge;
    }
    State {
        Message: Silence Replay Flood;
        View: Increase Decrease Huge Zero;
        Op: Increase Decrease Huge Zero;
        EntryHash: Corrupt Zero;
        Clock: Increase Decrease Huge Zero;
        State: Corrupt Zero;
        TailLength: Increase Decrease Huge Zero;
        RangeStart: Increase Huge;
        Tail: Truncate Zero Corrupt Forge;
        Sender: Forge;
        Signature: Corrupt Zero;
    }
};
