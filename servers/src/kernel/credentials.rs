//! The users, groups and capabilities of processes, as in `credentials(7)` and `capabilities(7)`.
//!
//! Left out: set-user-ID programs, secure bits, and threads of one process that differ in their credentials.

use rustix::io::Errno;

use super::identity::USER;
use super::operands::{Address, field};
use super::{Answer, Id, Machine};
use crate::root::Owner;

pub(super) const CHOWN: u64 = 1 << 0;
pub(super) const DAC_OVERRIDE: u64 = 1 << 1;
pub(super) const FOWNER: u64 = 1 << 3;
const FSETID: u64 = 1 << 4;
const KILL: u64 = 1 << 5;
const SETGID: u64 = 1 << 6;
const SETUID: u64 = 1 << 7;
const SETPCAP: u64 = 1 << 8;
const NET_BIND_SERVICE: u64 = 1 << 10;
const OVER_FILES: u64 = CHOWN | DAC_OVERRIDE | FOWNER | FSETID;
/// As in a container, root cannot mount, set the clock or change the network.
const OF_ROOT: u64 = OVER_FILES | KILL | SETGID | SETUID | SETPCAP | NET_BIND_SERVICE;
const CAP_LAST_CAP: u64 = 40;
const GROUPS_MAX: u32 = 65_536;
/// In the place of an id, it asks for no change.
pub(super) const KEEP: u32 = u32::MAX;

/// Which ids a call is about.
#[derive(Clone, Copy)]
pub(super) enum Of {
    User,
    Group,
}

#[derive(Clone, Copy, Default)]
pub(super) struct Ids {
    pub real: u32,
    pub effective: u32,
    saved: u32,
    /// Decides the access to files.
    pub files: u32,
}

impl Ids {
    fn all(id: u32) -> Ids {
        Ids { real: id, effective: id, saved: id, files: id }
    }

    fn has(self, id: u32) -> bool {
        [self.real, self.effective, self.saved].contains(&id)
    }

    /// As in `/proc/PID/status`.
    pub(super) fn columns(self) -> String {
        format!("\t{}\t{}\t{}\t{}", self.real, self.effective, self.saved, self.files)
    }
}

#[derive(Clone, Default)]
pub(super) struct Credentials {
    pub user: Ids,
    pub group: Ids,
    groups: Vec<u32>,
    /// The sets of capabilities.
    effective: u64,
    permitted: u64,
    inheritable: u64,
    ambient: u64,
    /// Those that have left the bounding set.
    dropped: u64,
}

impl Credentials {
    pub(super) fn can(&self, capability: u64) -> bool {
        self.effective & capability != 0
    }

    pub(super) fn is_in(&self, group: u32) -> bool {
        self.group.files == group || self.groups.contains(&group)
    }

    /// Those by which `access` decides.
    pub(super) fn of_real_user(&self) -> Credentials {
        let effective = if self.user.real == 0 { self.permitted } else { 0 };
        Credentials { user: Ids::all(self.user.real), group: Ids::all(self.group.real), effective, ..self.clone() }
    }

    /// The process runs a new program.
    pub(super) fn execute(&mut self) {
        for ids in [&mut self.user, &mut self.group] {
            *ids = Ids { real: ids.real, ..Ids::all(ids.effective) };
        }
        self.permitted = self.ambient | if self.user.has(0) { OF_ROOT & (!self.dropped | self.inheritable) } else { 0 };
        self.effective = if self.user.effective == 0 { self.permitted } else { self.ambient };
    }

    fn become_user(&mut self, new: Ids, keeps_capabilities: bool) {
        let old = std::mem::replace(&mut self.user, new);
        if old.has(0) && !new.has(0) {
            self.ambient = 0;
            self.permitted = if keeps_capabilities { self.permitted } else { 0 };
        }
        for (old, new, concerned) in [(old.files, new.files, OVER_FILES), (old.effective, new.effective, u64::MAX)] {
            match (old, new) {
                (0, 1..) => self.effective &= !concerned,
                (1.., 0) => self.effective |= concerned,
                _ => {}
            }
        }
        self.effective &= self.permitted;
    }
}

impl Machine {
    /// The user and the group with which commands start.
    pub(super) fn first_ids(&self) -> Owner {
        self.settings.account.as_ref().map_or([USER; 2], |account| account.ids)
    }

    pub(super) fn first_credentials(&self) -> Credentials {
        let [user, group] = self.first_ids().map(Ids::all);
        let groups = self.settings.account.iter().flat_map(|account| account.groups.clone()).collect();
        let mut credentials = Credentials { user, group, groups, ..Credentials::default() };
        credentials.execute();
        credentials
    }

    /// Those of the current process.
    pub(super) fn credentials(&self) -> &Credentials {
        &self.tasks[&self.threads[&self.current].process].credentials
    }

    pub(super) fn ids(&self, of: Of) -> Ids {
        match of {
            Of::User => self.credentials().user,
            Of::Group => self.credentials().group,
        }
    }

    fn may_choose(&self, of: Of) -> bool {
        self.credentials().can(if let Of::User = of { SETUID } else { SETGID })
    }

    /// `is_own`: the change needs no privilege.
    fn change_ids(&mut self, of: Of, new: Ids, is_own: bool) -> Answer {
        if !is_own && !self.may_choose(of) {
            return Err(Errno::PERM.into());
        }
        let task = self.task();
        match of {
            Of::User => task.credentials.become_user(new, task.settings.get(&libc::PR_SET_KEEPCAPS) == Some(&1)),
            Of::Group => task.credentials.group = new,
        }
        Ok(0)
    }

    /// `setuid` and `setgid`.
    pub(super) fn set_id(&mut self, of: Of, id: u32) -> Answer {
        let old = self.ids(of);
        let new = if self.may_choose(of) { Ids::all(id) } else { Ids { effective: id, files: id, ..old } };
        if id == KEEP {
            Err(Errno::INVAL.into())
        } else {
            self.change_ids(of, new, [old.real, old.saved].contains(&id))
        }
    }

    /// `setreuid` and `setregid`.
    pub(super) fn set_two_ids(&mut self, of: Of, real: u32, effective: u32) -> Answer {
        let old = self.ids(of);
        if ![KEEP, old.real, old.effective].contains(&real) && !self.may_choose(of) {
            return Err(Errno::PERM.into());
        }
        let saves = real != KEEP || ![KEEP, old.real].contains(&effective);
        self.set_three_ids(of, [real, effective, if saves { or_kept(effective, old.effective) } else { KEEP }])
    }

    /// `setresuid` and `setresgid`.
    pub(super) fn set_three_ids(&mut self, of: Of, ids @ [real, effective, saved]: [u32; 3]) -> Answer {
        let old = self.ids(of);
        let (real, saved) = (or_kept(real, old.real), or_kept(saved, old.saved));
        let new = Ids { real, saved, ..Ids::all(or_kept(effective, old.effective)) };
        self.change_ids(of, new, ids.iter().all(|id| *id == KEEP || old.has(*id)))
    }

    /// `setfsuid` and `setfsgid`, which report no error.
    pub(super) fn set_id_for_files(&mut self, of: Of, id: u32) -> i64 {
        let old = self.ids(of);
        let _ = self.change_ids(of, Ids { files: or_kept(id, old.files), ..old }, old.has(id));
        old.files.into()
    }

    pub(super) fn report_ids(&self, of: Of, into: &[Address]) -> Answer {
        let Ids { real, effective, saved, .. } = self.ids(of);
        into.iter().zip([real, effective, saved]).try_fold(0, |_, (into, id)| self.report_each(&[*into], id))
    }

    pub(super) fn getgroups(&mut self, room: i32, into: Address) -> Answer {
        let groups = &self.credentials().groups;
        match room {
            0 => {}
            _ if room < groups.len() as i32 => return Err(Errno::INVAL.into()),
            _ => self.memory().write(into, &groups.iter().flat_map(|id| id.to_le_bytes()).collect::<Vec<_>>())?,
        }
        Ok(groups.len() as i64)
    }

    pub(super) fn setgroups(&mut self, count: u32, list: Address) -> Answer {
        if !self.may_choose(Of::Group) {
            return Err(Errno::PERM.into());
        } else if count > GROUPS_MAX {
            return Err(Errno::INVAL.into());
        }
        let bytes = self.memory().read(list, 4 * count as usize)?;
        let groups = &mut self.task().credentials.groups;
        *groups = bytes.as_chunks().0.iter().map(|id| u32::from_le_bytes(*id)).collect();
        groups.sort_unstable();
        Ok(0)
    }

    pub(super) fn may_signal(&self, process: Id) -> bool {
        let own = self.credentials();
        let shares =
            |other: Ids| [other.real, other.saved].iter().any(|id| [own.user.real, own.user.effective].contains(id));
        own.can(KILL) || self.tasks.get(&process).is_none_or(|task| shares(task.credentials.user))
    }

    /// How many bytes the sets take in the version of a header. An unknown version is replaced by the newest.
    fn capability_bytes(&self, header: Address) -> Answer<Option<usize>> {
        const NEWEST: u32 = 0x2008_0522;
        match self.memory().integer(header)? {
            0x1998_0330 => Ok(Some(12)),
            0x2007_1026 | NEWEST => Ok(Some(24)),
            _ => self.report_each(&[header], NEWEST).map(|_| None),
        }
    }

    pub(super) fn capget(&mut self, header: Address, into: Address) -> Answer {
        let length = self.capability_bytes(header)?;
        if into != 0 {
            let named = self.tasks.get(&self.memory().integer(header + 4)?);
            let it = named.map_or(self.credentials(), |task| &task.credentials);
            let halves =
                [0, 32].map(|shift| [it.effective, it.permitted, it.inheritable].map(|set| (set >> shift) as u32));
            let bytes: Vec<_> = halves.into_iter().flatten().flat_map(u32::to_le_bytes).collect();
            self.memory().write(into, &bytes[..length.ok_or(Errno::INVAL)?])?;
        }
        Ok(0)
    }

    pub(super) fn capset(&mut self, header: Address, sets: Address) -> Answer {
        let mut bytes = self.memory().read(sets, self.capability_bytes(header)?.ok_or(Errno::INVAL)?)?;
        bytes.resize(24, 0);
        let half = |at| u64::from(u32::from_le_bytes(field(&bytes, at)));
        let [effective, permitted, inheritable] = [0, 4, 8].map(|at| half(at) | half(at + 12) << 32);
        let is_own = [0, self.current].contains(&self.memory().integer(header + 4)?);
        let it = &mut self.task().credentials;
        let may_inherit = it.inheritable | !it.dropped & if it.can(SETPCAP) { u64::MAX } else { it.permitted };
        if !is_own || permitted & !it.permitted | effective & !permitted | inheritable & !may_inherit != 0 {
            return Err(Errno::PERM.into());
        }
        (it.effective, it.permitted, it.inheritable) = (effective, permitted, inheritable);
        it.ambient &= permitted & inheritable;
        Ok(0)
    }

    /// The options of `prctl` for the bounding set and for the ambient set.
    pub(super) fn control_capability(&mut self, option: i32, operation: i32, number: u64) -> Answer {
        let it = &mut self.task().credentials;
        let bit = if number <= CAP_LAST_CAP { 1 << number } else { return Err(Errno::INVAL.into()) };
        match (option, operation) {
            (libc::PR_CAPBSET_READ, _) => return Ok((it.dropped & bit == 0).into()),
            (libc::PR_CAPBSET_DROP, _) if it.can(SETPCAP) => it.dropped |= bit,
            (_, libc::PR_CAP_AMBIENT_IS_SET) => return Ok((it.ambient & bit != 0).into()),
            (_, libc::PR_CAP_AMBIENT_RAISE) if it.permitted & it.inheritable & bit != 0 => it.ambient |= bit,
            (libc::PR_CAPBSET_DROP, _) | (_, libc::PR_CAP_AMBIENT_RAISE) => return Err(Errno::PERM.into()),
            (_, libc::PR_CAP_AMBIENT_LOWER) => it.ambient &= !bit,
            (_, libc::PR_CAP_AMBIENT_CLEAR_ALL) => it.ambient = 0,
            _ => return Err(Errno::INVAL.into()),
        }
        Ok(0)
    }
}

pub(super) fn or_kept(new: u32, old: u32) -> u32 {
    if new == KEEP { old } else { new }
}
