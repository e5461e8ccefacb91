//! Links as the crate requires them: in order, without duplicates, and with a notice when a connection was lost.
//!
//! The simulated network loses, duplicates and reorders single messages, and delivers them to a replica that has restarted
//! since. No transport does that with which this crate would be used. So each message carries its position on a connection
//! between two processes. The receiver drops duplicates, late messages, and those to an earlier process. It treats a gap as
//! a lost connection, and then begins a new one, which informs the other side.

use vopr::REPLICAS_MAX;

/// The number of a replica's first process. Later ones have higher numbers.
pub const FIRST: u64 = 1;

/// A message's position on its link.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Place {
    /// The process that sends it.
    sender: u64,
    /// The connection; later ones of the process have higher numbers.
    connection: u64,
    /// The number of the message on its connection, from 1.
    number: u64,
    /// The last process of the receiver that the sender knows.
    receiver: u64,
}

/// The result of an arrival.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Arrival {
    /// It is the next one.
    Next,
    /// Messages before it are missing: the connection was lost.
    Reconnected,
    /// It is a duplicate or late.
    Old,
}

/// The links of one replica to all others.
#[derive(Clone, Debug)]
pub struct Links {
    process: u64,
    sent: [Place; REPLICAS_MAX],
    received: [Place; REPLICAS_MAX],
}

impl Links {
    /// The links of this process, whose number is higher than those before a restart.
    pub fn new(process: u64) -> Self {
        let first = Place { sender: process, receiver: FIRST, ..Place::default() };
        Links { process, sent: [first; REPLICAS_MAX], received: [Place::default(); REPLICAS_MAX] }
    }

    /// The position of the next message to this replica.
    pub fn send(&mut self, to: usize) -> Place {
        self.sent[to].number += 1;
        self.sent[to]
    }

    /// Handles the arrival of a message from this replica.
    pub fn arrive(&mut self, from: usize, place: Place) -> Arrival {
        let (sent, received) = (&mut self.sent[from], &mut self.received[from]);
        sent.receiver = sent.receiver.max(place.sender);
        if place.receiver != self.process || place <= *received {
            return Arrival::Old;
        }
        let last = std::mem::replace(received, place);
        if (place.sender, place.connection) == (last.sender, last.connection) {
            if place.number == last.number + 1 {
                return Arrival::Next;
            }
            (sent.connection, sent.number) = (sent.connection + 1, 0);
            Arrival::Reconnected
        } else if last == Place::default() && place.number == 1 {
            Arrival::Next
        } else {
            Arrival::Reconnected
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn gaps_are_lost_connections_for_both_sides() {
        let (mut one, mut other) = (Links::new(FIRST), Links::new(FIRST));
        let places: Vec<_> = (0..4).map(|_| one.send(1)).collect();
        assert_eq!(other.arrive(0, places[0]), Arrival::Next);
        assert_eq!(other.arrive(0, places[0]), Arrival::Old);
        assert_eq!(one.arrive(1, other.send(0)), Arrival::Next);
        assert_eq!(other.arrive(0, places[2]), Arrival::Reconnected);
        assert_eq!(other.arrive(0, places[1]), Arrival::Old);
        assert_eq!(other.arrive(0, places[3]), Arrival::Next);
        assert_eq!(one.arrive(1, other.send(0)), Arrival::Reconnected, "it was told");
        assert_eq!(one.arrive(1, other.send(0)), Arrival::Next);
    }

    #[test]
    fn what_was_sent_to_an_earlier_process_does_not_arrive() {
        let (mut one, mut other) = (Links::new(FIRST), Links::new(FIRST));
        let late = one.send(1);
        assert_eq!(one.arrive(1, other.send(0)), Arrival::Next);
        other = Links::new(7);
        assert_eq!(other.arrive(0, late), Arrival::Old);
        assert_eq!(other.arrive(0, one.send(1)), Arrival::Old, "the other side does not know yet");
        assert_eq!(one.arrive(1, other.send(0)), Arrival::Reconnected);
        assert_eq!(other.arrive(0, one.send(1)), Arrival::Reconnected);
        assert_eq!(other.arrive(0, one.send(1)), Arrival::Next);
        assert_eq!(other.arrive(0, late), Arrival::Old);
    }
}
