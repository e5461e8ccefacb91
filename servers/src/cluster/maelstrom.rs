//! One node's end of Maelstrom's protocol: the greeting (`init` and `topology`), the routing of its lines, and its services.

use std::cell::RefCell;
use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;

use serde_json::{Value, json};
use sim::Time;
use sim::base::time::MILLISECOND;

use super::file::Place;
use super::services::{NAMES, Services};

/// The client that greets nodes. The world's clients count from `c1`.
const GREETER: &str = "c0";
/// The longest time that a message to or from a service takes.
const SERVICE_DELAY_MAX: Time = MILLISECOND;
/// Python's Antithesis SDK prints this line.
const SDK_BANNER: &str = "Assertion output will be sent to: ";

/// What a node's line on its standard output is.
#[derive(Debug, PartialEq)]
pub(super) enum Routed {
    /// It needs nothing more.
    Handled,
    ToNode(u8),
    /// A reply to the request with this ticket.
    Reply(u64, Value),
    /// The node is to get this line.
    Answer(String),
    /// Maelstrom drops it.
    Dropped,
    Invalid,
}

/// A message between a node and a service.
#[derive(Clone)]
enum Travelling {
    Request(&'static str, Value),
    Reply(String),
}

#[derive(Clone)]
pub(super) struct Endpoint {
    place: Place,
    /// Whether the workload is `broadcast`, whose nodes get a topology.
    has_topology: bool,
    /// The requests of the greeting that the node has not answered. It has got the first one.
    greeting: VecDeque<Value>,
    services: Rc<RefCell<Services>>,
    /// By the time of arrival and the order of sending.
    travelling: BTreeMap<(Time, u64), Travelling>,
    sent: u64,
}

impl Endpoint {
    pub(super) fn new(place: Place, has_topology: bool, services: Rc<RefCell<Services>>) -> Self {
        Endpoint { place, has_topology, greeting: VecDeque::new(), services, travelling: BTreeMap::new(), sent: 0 }
    }

    /// A new process of the node has started. Returns its first line.
    pub(super) fn greet(&mut self) -> String {
        let Place { id, nodes, .. } = self.place;
        let names: Vec<_> = (0..nodes).map(name).collect();
        self.greeting = [json!({"type": "init", "msg_id": 1, "node_id": name(id), "node_ids": names})].into();
        if self.has_topology {
            self.greeting.push_back(json!({"type": "topology", "msg_id": 2, "topology": grid(nodes)}));
        }
        self.travelling.clear();
        self.line(GREETER, &self.greeting[0])
    }

    /// The type of the request of the greeting that the node has not answered yet.
    pub(super) fn unanswered(&self) -> Option<&str> {
        self.greeting.front()?["type"].as_str()
    }

    /// The line for a client's request.
    pub(super) fn request(&self, client: u16, ticket: u64, mut body: Value) -> String {
        body["msg_id"] = ticket.into();
        self.line(&format!("c{}", u32::from(client) + 1), &body)
    }

    fn line(&self, source: &str, body: &Value) -> String {
        json!({"src": source, "dest": name(self.place.id), "body": body}).to_string()
    }

    pub(super) fn route(&mut self, line: &str, now: Time) -> Routed {
        if line.trim().is_empty() || line.starts_with(SDK_BANNER) {
            return Routed::Handled;
        }
        let Ok(mut message @ Value::Object(_)) = serde_json::from_str(line) else { return Routed::Invalid };
        let body = message["body"].take();
        let Some(target) = message["dest"].as_str().filter(|_| body.is_object()) else { return Routed::Invalid };
        let number = |prefix| target.strip_prefix(prefix)?.parse::<u16>().ok();
        if let Some(service) = NAMES.into_iter().find(|service| *service == target) {
            self.send(now, Travelling::Request(service, body));
            Routed::Handled
        } else if let Some(node) = number('n').filter(|node| *node < self.place.nodes.into()) {
            Routed::ToNode(node as u8)
        } else if target == GREETER {
            self.greeted(&body)
        } else if number('c').is_some() {
            body["in_reply_to"].as_u64().map_or(Routed::Dropped, |ticket| Routed::Reply(ticket, body))
        } else {
            Routed::Invalid
        }
    }

    fn greeted(&mut self, reply: &Value) -> Routed {
        let is_answer = |request: &mut Value| reply["in_reply_to"] == request["msg_id"] && reply["type"] != "error";
        if self.greeting.pop_front_if(is_answer).is_none() {
            return Routed::Dropped;
        }
        self.greeting.front().map_or(Routed::Handled, |next| Routed::Answer(self.line(GREETER, next)))
    }

    fn send(&mut self, now: Time, message: Travelling) {
        self.sent += 1;
        let delay = SERVICE_DELAY_MAX / 10 + self.services.borrow_mut().below(SERVICE_DELAY_MAX * 9 / 10);
        self.travelling.insert((now + delay, self.sent), message);
    }

    /// When the next message to or from a service arrives.
    pub(super) fn deadline(&self) -> Option<Time> {
        self.travelling.keys().next().map(|(due, _)| *due)
    }

    /// Lets the services handle the requests that have arrived. Returns the replies that have reached the node.
    pub(super) fn arrivals(&mut self, now: Time) -> Vec<String> {
        let mut replies = Vec::new();
        while let Some(first) = self.travelling.first_entry().filter(|first| first.key().0 <= now) {
            match first.remove() {
                Travelling::Request(service, request) => {
                    let reply = self.services.borrow_mut().serve(service, self.place.id, &request);
                    self.send(now, Travelling::Reply(self.line(service, &reply)));
                }
                Travelling::Reply(line) => replies.push(line),
            }
        }
        replies
    }
}

fn name(node: u8) -> String {
    format!("n{node}")
}

/// Maelstrom's default topology: the nodes fill a square row by row, and each has the neighbours beside, above and below it.
fn grid(nodes: u8) -> Value {
    let side = (1..=nodes).find(|side| side * side >= nodes).unwrap_or(1);
    let are_neighbours = |a: u8, b: u8| (a / side).abs_diff(b / side) + (a % side).abs_diff(b % side) == 1;
    let neighbours = |node| (0..nodes).filter(|other| are_neighbours(node, *other)).map(name).collect::<Value>();
    (0..nodes).map(|node| (name(node), neighbours(node))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_topology_follows_the_answer_to_init() {
        let mut endpoint = Endpoint::new(Place::of(1, 5), true, Rc::default());
        assert!(endpoint.greet().contains(r#""msg_id":1,"node_id":"n1""#));
        let answer = |id: u64| json!({"dest": "c0", "body": {"type": "ok", "in_reply_to": id}}).to_string();
        let Routed::Answer(line) = endpoint.route(&answer(1), 0) else { panic!("no topology") };
        assert!(line.contains(r#""n1":["n0","n2","n4"]"#) && endpoint.unanswered() == Some("topology"), "{line}");
        assert_eq!((endpoint.route(&answer(2), 0), endpoint.unanswered()), (Routed::Handled, None));
    }
}
