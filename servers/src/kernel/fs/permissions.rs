//! Who owns a file, and who may use it. On a machine without an account, its single user owns all files.

use libc::{S_IFDIR, S_IFMT, S_ISGID, S_ISVTX, S_IWUSR, S_IXUSR};
use rustix::io::Errno;

use crate::kernel::credentials::{Credentials, DAC_OVERRIDE, FOWNER};
use crate::kernel::{Answer, DATA, Machine};
use crate::model::files::Inode;
use crate::root::{Owner, names_of};

impl Credentials {
    /// `wanted` has the bits that stand for the permissions of a file's owner.
    pub(crate) fn allow(&self, mode: u32, [user, group]: Owner, wanted: u32) -> bool {
        let granted = match user {
            _ if self.can(DAC_OVERRIDE) => {
                0o600 | if mode & S_IFMT == S_IFDIR || mode & 0o111 != 0 { S_IXUSR } else { 0 }
            }
            _ if user == self.user.files => mode,
            _ if self.is_in(group) => mode << 3,
            _ => mode << 6,
        };
        granted & wanted == wanted
    }
}

impl Machine {
    pub(in crate::kernel) fn owner(&self, stored: Option<Owner>) -> Owner {
        stored.filter(|_| self.settings.account.is_some()).unwrap_or(self.first_ids())
    }

    /// Whether the current process has these permissions for a file.
    pub(in crate::kernel) fn allows(&self, mode: u32, owner: Option<Owner>, wanted: u32) -> bool {
        if self.settings.account.is_none() {
            return mode & wanted == wanted;
        }
        self.credentials().allow(mode, self.owner(owner), wanted)
    }

    pub(in crate::kernel) fn permit(&self, inode: Inode, wanted: u32) -> Answer<()> {
        let it = self.files.attributes(inode);
        if self.allows(it.mode, it.owner, wanted) { Ok(()) } else { Err(Errno::ACCESS.into()) }
    }

    /// Fails unless the current process may do what only the owner of a file may.
    pub(super) fn permit_owner(&self, inode: Inode) -> Answer<()> {
        let [user, _] = self.owner(self.files.attributes(inode).owner);
        let own = self.credentials();
        if user == own.user.files || own.can(FOWNER) { Ok(()) } else { Err(Errno::PERM.into()) }
    }

    /// Fails unless it may change a name of this directory, which stands for this file.
    pub(super) fn permit_renaming(&self, directory: Inode, inode: Option<Inode>) -> Answer<()> {
        self.permit(directory, S_IWUSR)?;
        let guarded = inode.filter(|_| self.files.attributes(directory).mode & S_ISVTX != 0);
        guarded.map_or(Ok(()), |inode| self.permit_owner(directory).or(self.permit_owner(inode)))
    }

    /// Gives a new file in this directory to the current process.
    pub(in crate::kernel) fn claim(&mut self, inode: Inode, directory: Inode) {
        if self.settings.account.is_some() {
            let (own, above) = (self.credentials(), self.files.attributes(directory));
            let inherited = above.mode & S_ISGID;
            let owner = [own.user.files, if inherited == 0 { own.group.files } else { self.owner(above.owner)[1] }];
            let attributes = self.files.touch(inode);
            attributes.owner = Some(owner);
            attributes.mode |= if attributes.mode & S_IFMT == S_IFDIR { inherited } else { 0 };
        }
    }

    /// A server that starts as root still needs its working directory after it has changed its user.
    pub(in crate::kernel) fn share_data_folder(&mut self) {
        if let owner @ [0, _] = self.first_ids()
            && let Ok(data) = self.files.find(&names_of(DATA.as_bytes()))
            && self.files.attributes(data).owner.is_none()
        {
            let attributes = self.files.touch(data);
            (attributes.mode, attributes.owner) = (S_IFDIR | 0o755, Some(owner));
        }
    }
}
