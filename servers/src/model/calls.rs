//! The calls of a client, as its connection shows them: each request, and whether an answer comes.
//!
//! Any bytes from the server are an answer, except a response of HTTP/1 with a status of 5xx. The first bytes of each
//! request and reply are passed on, to be compared with those of a run without faults.

use rustix::io::Errno;
use sim::Time;
use sim::base::time::MILLISECOND;

/// A client that gives up a request sooner has not waited for an answer, as after a goodbye.
pub(crate) const WAIT_MIN: Time = 20 * MILLISECOND;
/// The start of a response with a status of 5xx. A question mark stands for any byte.
const SERVER_ERROR: &[u8] = b"HTTP/1.? 5";

/// So many bytes of a request and of its reply are kept.
const KEPT: usize = 128;

/// What has happened to a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CallNews {
    /// The client connects, or sends a request.
    Asked,
    /// The server's kernel has accepted the connection, which says nothing about the server.
    Connected,
    /// Bytes have come, so long after the request.
    Answered { waited: Time },
    /// The server's machine has said no: nothing listens there, or the status is 5xx.
    Refused,
    /// The connection has broken, or the client has waited in vain.
    Failed,
}

/// What a connection tells its machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum News {
    Call(CallNews),
    /// The first bytes of a request that is over, and those of its answer, if it has got one.
    Exchange {
        request: Vec<u8>,
        reply: Option<Vec<u8>>,
    },
}

/// How much of the reply to the last request has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Reply {
    /// So many bytes, all of which fit [`SERVER_ERROR`].
    Begun(usize),
    Answer,
    Refusal,
}

/// The calls on the end of a connection that has opened it.
#[derive(Clone, Debug)]
pub(crate) struct Calls {
    asked_at: Time,
    is_waiting: bool,
    reply: Reply,
    /// The first bytes of the last request and of its reply, until they are passed on.
    exchange: Option<[Vec<u8>; 2]>,
    /// What the machine has not been told yet.
    pub news: Vec<News>,
}

impl Calls {
    pub(crate) fn connect(now: Time) -> Calls {
        let news = vec![News::Call(CallNews::Asked)];
        Calls { asked_at: now, is_waiting: true, reply: Reply::Begun(0), exchange: None, news }
    }

    fn tell(&mut self, news: CallNews) {
        self.news.push(News::Call(news));
    }

    /// Adds to the request (0) or to the reply (1).
    fn keep(&mut self, side: usize, bytes: &[u8]) {
        if let Some(kept) = self.exchange.as_mut().map(|both| &mut both[side]) {
            kept.extend(bytes.iter().take(KEPT - kept.len()));
        }
    }

    fn end_exchange(&mut self) {
        if let Some([request, reply]) = self.exchange.take() {
            self.news.push(News::Exchange { request, reply: (self.reply == Reply::Answer).then_some(reply) });
        }
    }

    pub(crate) fn accepted(&mut self) {
        self.is_waiting = false;
        self.tell(CallNews::Connected);
    }

    /// `has_ended` says that the server has closed its end before.
    pub(crate) fn write(&mut self, bytes: &[u8], now: Time, has_ended: bool) {
        if has_ended {
            return self.tell(CallNews::Failed);
        }
        if !std::mem::replace(&mut self.is_waiting, true) {
            self.end_exchange();
            (self.asked_at, self.reply, self.exchange) = (now, Reply::Begun(0), Some(Default::default()));
            self.tell(CallNews::Asked);
        }
        self.keep(0, bytes);
    }

    /// The next bytes of the stream have come, and perhaps its end.
    pub(crate) fn receive(&mut self, bytes: &[u8], is_last: bool, now: Time) {
        if let Reply::Begun(known) = self.reply {
            let fits = SERVER_ERROR[known..].iter().zip(bytes).all(|(wanted, byte)| *wanted == b'?' || wanted == byte);
            self.reply = match known + bytes.len() {
                _ if !fits => Reply::Answer,
                length if length < SERVER_ERROR.len() => Reply::Begun(length),
                _ => Reply::Refusal,
            };
            self.news.extend((self.reply == Reply::Refusal).then_some(News::Call(CallNews::Refused)));
            self.is_waiting &= matches!(self.reply, Reply::Begun(_));
        }
        // A subscription is answered again and again.
        if self.reply == Reply::Answer && !bytes.is_empty() {
            self.tell(CallNews::Answered { waited: now.saturating_sub(self.asked_at) });
        }
        self.keep(1, bytes);
        // A reply may come in parts, which end anywhere.
        if is_last || self.exchange.as_ref().is_some_and(|[_, reply]| reply.len() == KEPT || reply.contains(&b'\n')) {
            self.end_exchange();
        }
        if is_last && std::mem::take(&mut self.is_waiting) {
            self.tell(CallNews::Failed);
        }
    }

    /// The connection has died. Linux reports `ECONNABORTED` if this machine has ended it.
    pub(crate) fn broke(&mut self, error: Errno) {
        self.is_waiting = false;
        self.end_exchange();
        match error {
            Errno::CONNREFUSED => self.tell(CallNews::Refused),
            Errno::CONNABORTED => {}
            _ => self.tell(CallNews::Failed),
        }
    }

    /// The client closes its socket. It sees nothing of what follows.
    pub(crate) fn close(mut self, now: Time) -> Vec<News> {
        self.end_exchange();
        if self.is_waiting && now >= self.asked_at + WAIT_MIN {
            self.tell(CallNews::Failed);
        }
        self.news
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The news of a request whose reply comes in these parts, after which the server closes its end.
    fn news(parts: &[&str]) -> Vec<CallNews> {
        let mut calls = Calls::connect(0);
        calls.accepted();
        calls.write(b"GET", 1, false);
        for part in parts {
            calls.receive(part.as_bytes(), false, 3);
        }
        calls.receive(&[], true, 4);
        calls.news.drain(3..).filter_map(|it| if let News::Call(it) = it { Some(it) } else { None }).collect()
    }

    #[test]
    fn all_bytes_are_an_answer_but_a_status_of_5xx() {
        let answer = CallNews::Answered { waited: 2 };
        assert_eq!(news(&["-ERR loading"]), [answer]);
        assert_eq!(news(&["HTTP/1.1 ", "404 Not Found"]), [answer]);
        assert_eq!(news(&["HT", "TP/1.0 503 Busy\r\n\r\n", "try again"]), [CallNews::Refused]);
        assert_eq!(news(&[]), [CallNews::Failed]);
    }

    #[test]
    fn a_client_that_closes_has_timed_out_only_if_it_has_waited() {
        let closed_at = |now| {
            let mut calls = Calls::connect(0);
            calls.accepted();
            calls.write(b"GET", 5, false);
            calls.close(now).contains(&News::Call(CallNews::Failed))
        };
        assert_eq!([5, 5 + WAIT_MIN].map(closed_at), [false, true]);
    }
}
