//! Unix sockets: streams, datagrams and sequenced packets, with passed descriptors and credentials.
//!
//! Left out: the collection of sockets that only refer to each other through passed descriptors.

use std::collections::VecDeque;

use libc::{AF_UNIX, AT_FDCWD, O_CLOEXEC, O_NONBLOCK, O_RDWR, SOCK_DGRAM, SOCK_SEQPACKET, SOCK_STREAM, SOL_SOCKET};
use rustix::io::Errno;

use crate::kernel::io::socket_data::{Control, Envelope, Identity, Options, Received, credentials, family_of};
use crate::kernel::open::OpenId;
use crate::kernel::operands::{Address, Fd, ValueOut};
use crate::kernel::{Answer, Kind, Machine, Stop, Wait};
use crate::model::files::Inode;
use crate::model::ready::{self, ERROR, HUNG_UP, IN, OUT, PEER_DONE, RETRY};

/// What a message takes of its sender's buffer besides its bytes.
const OVERHEAD: usize = 768;

/// What a socket is bound to.
#[derive(Clone, PartialEq)]
enum Name {
    Abstract(Vec<u8>),
    File(Inode),
}

#[derive(Clone)]
struct Peer {
    /// It may be closed.
    open: OpenId,
    path: Vec<u8>,
    process: Identity,
}

#[derive(Clone)]
struct Message {
    bytes: Vec<u8>,
    /// It owns a reference to each.
    rights: Vec<OpenId>,
    sender: Peer,
}

#[derive(Clone, Default)]
pub(in crate::kernel) struct Local {
    /// `SOCK_STREAM`, `SOCK_DGRAM` or `SOCK_SEQPACKET`.
    pub kind: i32,
    pub options: Options,
    /// Reported once.
    pub error: Option<Errno>,
    name: Option<Name>,
    /// Its `sockaddr_un`, from the path on.
    path: Vec<u8>,
    /// The process that has created it, or has made it listen.
    process: Identity,
    peer: Option<Peer>,
    /// The socket whose buffer was full at the last `sendto`.
    blocked_by: Option<OpenId>,
    /// If it listens: no more connections are taken while more than so many wait to be accepted.
    backlog: Option<usize>,
    connections: VecDeque<OpenId>,
    inbox: VecDeque<Message>,
    /// What the inbox takes of the senders' buffers.
    queued: usize,
    reads_ended: bool,
    writes_ended: bool,
    edges: u64,
}

fn encode(path: &[u8]) -> Vec<u8> {
    [&[AF_UNIX as u8, 0], path].concat()
}

/// The path of a `sockaddr_un`. An abstract one begins with a zero, and any other is cut off at its first zero.
fn decode(address: &[u8]) -> Answer<&[u8]> {
    if family_of(address)? != AF_UNIX || !(3..=size_of::<libc::sockaddr_un>()).contains(&address.len()) {
        return Err(Errno::INVAL.into());
    }
    let path = &address[2..];
    Ok(&path[..path.iter().position(|byte| *byte == 0).filter(|end| *end > 0).unwrap_or(path.len())])
}

impl Local {
    pub(crate) fn listens(&self) -> bool {
        self.backlog.is_some()
    }

    pub(crate) fn address(&self, of_peer: bool) -> Option<Vec<u8>> {
        if of_peer { self.peer.as_ref().map(|peer| encode(&peer.path)) } else { Some(encode(&self.path)) }
    }

    pub(crate) fn peer_process(&self) -> Option<Identity> {
        self.peer.as_ref().map(|peer| peer.process).or(self.listens().then_some(self.process))
    }

    pub(crate) fn unread(&self) -> Result<usize, Errno> {
        let messages = self.inbox.iter().take(if self.kind == SOCK_DGRAM { 1 } else { usize::MAX });
        if self.listens() { Err(Errno::INVAL) } else { Ok(messages.map(|message| message.bytes.len()).sum()) }
    }

    fn send_buffer(&self) -> usize {
        self.options.number((SOL_SOCKET, libc::SO_SNDBUF)) as usize
    }

    fn as_peer(&self, open: OpenId) -> Peer {
        Peer { open, path: self.path.clone(), process: self.process }
    }
}

impl Machine {
    pub(super) fn identity(&self) -> Identity {
        [self.sender().0, self.credentials().user.effective, self.credentials().group.effective]
    }

    pub(in crate::kernel) fn new_local(&mut self, kind: i32, protocol: i32) -> Answer<Local> {
        let kind = match kind {
            _ if protocol != 0 && protocol != AF_UNIX => return Err(Errno::PROTONOSUPPORT.into()),
            SOCK_STREAM | SOCK_DGRAM | SOCK_SEQPACKET => kind,
            libc::SOCK_RAW => SOCK_DGRAM,
            _ => return Err(Errno::SOCKTNOSUPPORT.into()),
        };
        Ok(Local { kind, process: self.identity(), ..Local::default() })
    }

    /// `None` if it is closed.
    fn find_local(&mut self, id: OpenId) -> Option<&mut Local> {
        if let Kind::Local(local) = &mut self.opens.get_mut(&id)?.kind { Some(local) } else { None }
    }

    fn local(&mut self, id: OpenId) -> &mut Local {
        self.find_local(id).expect("the caller has seen that it is a Unix socket")
    }

    fn join(&mut self, one: OpenId, other: OpenId) {
        self.local(one).peer = Some(self.local(other).as_peer(other));
        self.local(other).peer = Some(self.local(one).as_peer(one));
    }

    pub(in crate::kernel) fn local_pair(&mut self, kind: i32, protocol: i32, flags: i32, into: Address) -> Answer {
        let [one, other] = [self.new_local(kind, protocol)?, self.new_local(kind, protocol)?].map(Kind::Local);
        let fds = [self.install(one, flags)? as Fd, self.install(other, flags)? as Fd];
        let (one, other) = (self.id_of(fds[0])?, self.id_of(fds[1])?);
        self.join(one, other);
        Ok(self.memory().write(into, fds.map(Fd::to_le_bytes).as_flattened()).map(|()| 0)?)
    }

    /// Each type of socket has abstract names of its own.
    fn bound_to(&self, name: &Name, kind: i32) -> Option<OpenId> {
        let has_it =
            |local: &Local| local.name.as_ref() == Some(name) && (local.kind == kind || matches!(name, Name::File(_)));
        self.opens.iter().find(|(_, open)| matches!(&open.kind, Kind::Local(local) if has_it(local))).map(|(id, _)| *id)
    }

    pub(in crate::kernel) fn bind_local(&mut self, id: OpenId, address: &[u8]) -> Answer {
        let is_automatic = address == encode(&[]);
        let mut path = if is_automatic { format!("\0{:05x}", id & 0xF_FFFF).into() } else { decode(address)?.to_vec() };
        let (kind, is_bound) = (self.local(id).kind, !self.local(id).path.is_empty());
        let name = match path[0] {
            _ if is_bound => return if is_automatic { Ok(0) } else { Err(Errno::INVAL.into()) },
            0 if self.bound_to(&Name::Abstract(path.clone()), kind).is_some() => return Err(Errno::ADDRINUSE.into()),
            0 => Name::Abstract(path.clone()),
            _ => {
                let (whole, mode) = (self.below(AT_FDCWD, path.clone())?, libc::S_IFSOCK | 0o777 & !self.task().umask);
                path.push(0);
                match self.new_name(&whole, false).and_then(|name| self.create(name, mode)) {
                    Err(Stop::Error(Errno::EXIST)) => return Err(Errno::ADDRINUSE.into()),
                    inode => Name::File(inode?),
                }
            }
        };
        let local = self.local(id);
        (local.name, local.path) = (Some(name), path);
        Ok(0)
    }

    pub(in crate::kernel) fn listen_local(&mut self, id: OpenId, backlog: usize) -> Answer {
        let process = self.identity();
        match self.local(id) {
            Local { kind: SOCK_DGRAM, .. } => return Err(Errno::OPNOTSUPP.into()),
            local @ Local { name: Some(_), peer: None, .. } => {
                (local.backlog, local.process) = (Some(backlog), process);
            }
            _ => return Err(Errno::INVAL.into()),
        }
        Ok(0)
    }

    /// The socket of this type that is bound to an address.
    fn look_up(&mut self, address: &[u8], kind: i32) -> Answer<OpenId> {
        let path = decode(address)?.to_vec();
        let name = if path[0] == 0 {
            Name::Abstract(path)
        } else {
            let path = self.below(AT_FDCWD, path)?;
            // The host's sockets do not exist for a node.
            let inode = self.status_of_path(&path, true)?.on_disk().ok_or(Errno::NOENT)?;
            self.permit(inode, libc::S_IWUSR).map(|()| Name::File(inode))?
        };
        let found = self.bound_to(&name, kind).ok_or(Errno::CONNREFUSED)?;
        if self.local(found).kind == kind { Ok(found) } else { Err(Errno::PROTOTYPE.into()) }
    }

    /// A connected socket takes datagrams from its peer only.
    fn may_send(&mut self, sender: OpenId, receiver: OpenId) -> Answer<()> {
        if self.local(receiver).peer.as_ref().is_none_or(|peer| peer.open == sender) {
            Ok(())
        } else {
            Err(Errno::PERM.into())
        }
    }

    /// A socket for datagrams drops what it has got from its old peer. That peer gets a reset, if it is connected to this socket.
    fn change_peer(&mut self, id: OpenId, target: Option<OpenId>) {
        let new = target.map(|target| self.local(target).as_peer(target));
        let local = self.local(id);
        let Some(old) = std::mem::replace(&mut local.peer, new).filter(|old| Some(old.open) != target) else { return };
        local.queued = 0;
        let dropped = std::mem::take(&mut local.inbox);
        let is_mutual = |peer: &&mut Local| peer.peer.as_ref().is_some_and(|it| it.open == id);
        if let Some(peer) = self.find_local(old.open).filter(is_mutual).filter(|_| !dropped.is_empty()) {
            (peer.error, peer.edges) = (Some(Errno::CONNRESET), peer.edges + 1);
        }
        dropped.into_iter().flat_map(|message| message.rights).for_each(|open| self.release(open));
    }

    pub(in crate::kernel) fn connect_local(&mut self, fd: Fd, address: &[u8]) -> Answer {
        let (id, process) = (self.id_of(fd)?, self.identity());
        let kind = self.local(id).kind;
        if kind == SOCK_DGRAM {
            let target = (family_of(address)? != libc::AF_UNSPEC).then(|| self.look_up(address, kind)).transpose()?;
            target.map(|target| self.may_send(id, target)).transpose()?;
            self.change_peer(id, target);
            return Ok(0);
        }
        let listener_id = self.look_up(address, kind)?;
        let listener = self.local(listener_id);
        if listener.connections.len() > listener.backlog.filter(|_| !listener.reads_ended).ok_or(Errno::CONNREFUSED)? {
            if self.opens[&id].flags & O_NONBLOCK == 0 {
                let span = self.local(id).options.send_timeout;
                self.wait(Wait::Ready(vec![(id, RETRY)]), span)?;
            }
            return Err(Errno::AGAIN.into());
        }
        let options = listener.options.inherited_by_local();
        let far = Local { kind, options, path: listener.path.clone(), process: listener.process, ..Local::default() };
        match self.local(id) {
            Local { peer: Some(_), .. } => return Err(Errno::ISCONN.into()),
            Local { backlog: Some(_), .. } => return Err(Errno::INVAL.into()),
            near => (near.process, near.edges) = (process, near.edges + 1),
        }
        let far = self.new_open(Kind::Local(far), O_RDWR);
        self.join(id, far);
        let listener = self.local(listener_id);
        listener.connections.push_back(far);
        listener.edges += 1;
        Ok(0)
    }

    pub(in crate::kernel) fn accept_local(&mut self, fd: Fd, peer: ValueOut, flags: i32) -> Answer {
        let id = self.id_of(fd)?;
        let waits = self.opens[&id].flags & O_NONBLOCK == 0;
        let listener = self.local(id);
        let far = match listener.connections.pop_front() {
            Some(far) => far,
            None if listener.kind == SOCK_DGRAM => return Err(Errno::OPNOTSUPP.into()),
            None if !listener.listens() || listener.reads_ended && waits => return Err(Errno::INVAL.into()),
            None => return self.block(fd, IN, false),
        };
        self.retry_all();
        self.opens.entry(far).and_modify(|open| open.flags |= flags & O_NONBLOCK);
        let address = self.local(far).address(true).unwrap_or_default();
        let accepted = self.name(far, 0, flags & O_CLOEXEC != 0)?;
        self.report_address(peer, &address).map(|_| accepted)
    }

    pub(in crate::kernel) fn shut_local(&mut self, id: OpenId, ends_reading: bool, ends_writing: bool) {
        let local = self.local(id);
        let peer = local.peer.as_ref().filter(|_| local.kind != SOCK_DGRAM).map(|peer| peer.open);
        for (id, reading, writing) in [(Some(id), ends_reading, ends_writing), (peer, ends_writing, ends_reading)] {
            if let Some(it) = id.and_then(|id| self.find_local(id)) {
                (it.reads_ended, it.writes_ended) = (it.reads_ended || reading, it.writes_ended || writing);
                it.edges += 1;
            }
        }
    }

    /// The last descriptor of a socket is closed. Its peer gets a reset if that loses anything.
    pub(in crate::kernel) fn close_local(&mut self, local: Local) {
        if let Some(peer) = local.peer.filter(|_| local.kind != SOCK_DGRAM).and_then(|peer| self.find_local(peer.open))
        {
            (peer.reads_ended, peer.writes_ended, peer.edges) = (true, true, peer.edges + 1);
            peer.error = peer.error.or((!local.inbox.is_empty()).then_some(Errno::CONNRESET));
        }
        for far in local.connections {
            if let Some(near) = self.local(far).peer.clone().and_then(|peer| self.find_local(peer.open)) {
                near.error = Some(Errno::CONNRESET);
            }
            self.release(far);
        }
        local.inbox.into_iter().flat_map(|message| message.rights).for_each(|open| self.release(open));
    }

    /// The socket that gets what this one sends.
    fn receiver_of(&mut self, id: OpenId, target: Option<&[u8]>) -> Answer<OpenId> {
        let local = self.local(id);
        let (kind, peer) = (local.kind, local.peer.as_ref().map(|peer| peer.open));
        if let Some(error) = local.error.take_if(|_| kind != SOCK_STREAM) {
            return Err(error.into());
        }
        let writes_ended = local.writes_ended;
        let receiver = match (kind, target) {
            (SOCK_STREAM, Some(_)) => return Err(if peer.is_some() { Errno::ISCONN } else { Errno::OPNOTSUPP }.into()),
            (SOCK_DGRAM, Some(target)) => self.look_up(target, kind)?,
            _ => peer.ok_or(Errno::NOTCONN)?,
        };
        match self.find_local(receiver) {
            _ if writes_ended => Err(Errno::PIPE.into()),
            Some(_) => self.may_send(id, receiver).map(|()| receiver),
            None => {
                self.change_peer(id, None);
                Err(Errno::CONNREFUSED.into())
            }
        }
    }

    pub(in crate::kernel) fn send_local(&mut self, id: OpenId, envelope: &Envelope, bytes: &[u8]) -> Answer<usize> {
        let receiver = self.receiver_of(id, envelope.target.as_deref())?;
        let (kind, buffer) = (self.local(id).kind, self.local(id).send_buffer());
        let room = buffer.saturating_sub(self.local(receiver).queued);
        self.local(id).blocked_by = (room == 0).then_some(receiver);
        let count = match kind {
            _ if self.local(receiver).reads_ended => return Err(Errno::PIPE.into()),
            SOCK_STREAM if bytes.is_empty() => return Ok(0),
            SOCK_DGRAM | SOCK_SEQPACKET if bytes.len() > buffer - 32 => return Err(Errno::MSGSIZE.into()),
            _ if room == 0 => return Err(Errno::AGAIN.into()),
            SOCK_STREAM => bytes.len().min(room.max(OVERHEAD)),
            _ => bytes.len(),
        };
        // The descriptors travel with the first bytes.
        let fds = if self.thread().written == 0 { &envelope.rights[..] } else { &[] };
        let rights = fds.iter().map(|fd| self.share(*fd)).collect::<Answer<_>>()?;
        let sender = Peer { process: self.identity(), ..self.local(id).as_peer(id) };
        let receiver = self.local(receiver);
        receiver.inbox.push_back(Message { bytes: bytes[..count].into(), rights, sender });
        (receiver.queued, receiver.edges) = (receiver.queued + OVERHEAD + count, receiver.edges + 1);
        Ok(count)
    }

    pub(in crate::kernel) fn receive_local(&mut self, id: OpenId, most: usize, peeks: bool) -> Answer<Received> {
        let waits = self.opens[&id].flags & O_NONBLOCK == 0;
        let local = self.local(id);
        let (is_stream, is_connected) = (local.kind == SOCK_STREAM, local.peer.is_some() || local.kind == SOCK_DGRAM);
        if !is_connected {
            return Err(if is_stream { Errno::INVAL } else { Errno::NOTCONN }.into());
        } else if let Some(error) = local.error.take_if(|_| !is_stream || local.inbox.is_empty()) {
            return Err(error.into());
        }
        let Some(sender) = local.inbox.front().map(|message| message.sender.clone()) else {
            let has_ended = local.reads_ended && (waits || local.kind != SOCK_DGRAM);
            return if has_ended { Ok(Received::default()) } else { Err(Errno::AGAIN.into()) };
        };
        let source = if sender.path.is_empty() { Vec::new() } else { encode(&sender.path) };
        let (mut received, mut place) = (Received { source, ..Received::default() }, 0);
        // A stream is read up to the end of the first message that has descriptors. A peek looks for one beyond its bytes.
        while let Some(message) = local.inbox.get_mut(place) {
            let count = message.bytes.len().min(most - received.bytes.len());
            let (rest, rights) = (message.bytes.len() - count, &mut message.rights);
            received.rights = if peeks { rights.clone() } else { std::mem::take(rights) };
            received.bytes.extend(&message.bytes[..count]);
            received.excess = if is_stream { 0 } else { rest };
            if peeks {
                place += 1;
            } else if is_stream && rest > 0 {
                message.bytes.drain(..count);
                local.queued -= count;
            } else {
                local.queued -= OVERHEAD + count + rest;
                local.inbox.pop_front();
            }
            if !is_stream || received.bytes.len() == most && !peeks || !received.rights.is_empty() {
                break;
            }
        }
        if local.options.number((SOL_SOCKET, libc::SO_PASSCRED)) != 0 {
            let data = credentials(Some(sender.process));
            received.control.push(Control { level: SOL_SOCKET, kind: libc::SCM_CREDENTIALS, data });
        }
        if peeks {
            for passed in &received.rights {
                self.opens.entry(*passed).and_modify(|open| open.references += 1);
            }
        } else if let Some(sender) = self.find_local(sender.open) {
            // Linux wakes a writer whenever its buffer gets room.
            sender.edges += 1;
        }
        Ok(received)
    }

    pub(in crate::kernel) fn local_ready(&self, local: &Local) -> (u32, u64) {
        let receiver =
            local.blocked_by.or(local.peer.as_ref().map(|peer| peer.open)).and_then(|id| self.opens.get(&id));
        let queued = if let Some(Kind::Local(it)) = receiver.map(|open| &open.kind) { it.queued } else { 0 };
        let is_unconnected = local.kind != SOCK_DGRAM && local.peer.is_none() && !local.listens();
        let bits = ready::of([
            (!local.inbox.is_empty() || !local.connections.is_empty(), IN),
            (local.reads_ended, IN | PEER_DONE),
            (!local.listens() && 4 * queued <= local.send_buffer(), OUT),
            (is_unconnected || local.reads_ended && local.writes_ended, HUNG_UP),
            (local.error.is_some(), ERROR),
        ]);
        (bits, local.edges)
    }
}
