//! The table of the system calls: how far each is supported, and its handler. It also gives the list in the manual.
//!
//! `it.pass` calls a method whose parameters are the call's arguments. `it.get` decodes the next argument by its type.

use libc::{AT_EMPTY_PATH, AT_REMOVEDIR, AT_SYMLINK_NOFOLLOW, CLONE_VFORK, CLONE_VM, O_CREAT, O_TRUNC, O_WRONLY};
use rustix::io::Errno;
use syscalls::Sysno;

use crate::kernel::credentials::Of::{Group, User};
use crate::kernel::fs::attributes::TimeFormat;
use crate::kernel::io::transfer::Transfer;
use crate::kernel::operands::{Flags, Operands};
use crate::kernel::{Answer, Machine, refused};
use crate::model::files::Scope;

macro_rules! calls {
    (|$machine:ident, $name:ident, $it:ident| $($level:ident $(($note:literal))?: $($call:ident)+ => $handler:expr;)*) => {
        /// A call that is not in the table is refused, which ends the run.
        #[allow(clippy::too_many_lines, clippy::match_same_arms, reason = "a table, grouped by subject")]
        pub(in crate::kernel) fn carry_out($machine: &mut Machine, $name: Sysno, $it: &mut Operands) -> Answer {
            match $name {
                $($(Sysno::$call)|+ => $handler,)*
                _ => refused(""),
            }
        }

        #[cfg(test)]
        const CALLS: &[(tests::Support, &[Sysno])] = &[$((tests::Support::$level $(($note))?, &[$(Sysno::$call),+])),*];
    };
}

calls! { |m, name, it|
    Full: read => m.read(it.get()?, &Transfer::of(it.get()?));
    Full: write => m.write(it.get()?, &Transfer::of(it.get()?));
    Full: pread64 => m.read(it.get()?, &Transfer::of(it.get()?).at(it.get()?));
    Full: pwrite64 => m.write(it.get()?, &Transfer::of(it.get()?).at(it.get()?));
    Full: readv => m.read(it.get()?, &m.vector(it.get()?)?);
    Full: writev => m.write(it.get()?, &m.vector(it.get()?)?);
    Full: preadv => m.read(it.get()?, &m.vector(it.get()?)?.at(it.get()?));
    Full: pwritev => m.write(it.get()?, &m.vector(it.get()?)?.at(it.get()?));
    Full: preadv2 => m.read(it.get()?, &m.vector(it.get()?)?.extended(it)?);
    Full: pwritev2 => m.write(it.get()?, &m.vector(it.get()?)?.extended(it)?);
    Full: sendfile => it.pass(m, Machine::send_file);
    Full: copy_file_range => it.pass(m, Machine::copy_range);
    Full: splice => it.pass(m, Machine::splice);
    Full: tee => it.pass(m, Machine::tee);
    Full: vmsplice => it.pass(m, Machine::vmsplice);

    Full: lseek => it.pass(m, Machine::seek);
    Full: truncate => m.truncate_path(it.path()?, it.get()?);
    Full: ftruncate => it.pass(m, Machine::truncate);
    Partial("cannot punch holes"): fallocate => it.pass(m, Machine::allocate);
    Full: fsync => m.sync(it.get()?, Scope::All);
    Full: fdatasync => m.sync(it.get()?, Scope::Data);
    Full: sync => m.sync_all(None);
    Full: syncfs => m.sync_all(Some(it.get()?));
    Ignored: sync_file_range => it.pass(m, Machine::start_writeback);
    Full: fadvise64 => it.pass(m, Machine::advise);
    Ignored: readahead => m.advise(it.get()?, it.get()?, it.get()?, libc::POSIX_FADV_WILLNEED);
    Full: flock => it.pass(m, Machine::flock);

    Full: io_setup => it.pass(m, Machine::aio_setup);
    Full: io_destroy => it.pass(m, Machine::aio_destroy);
    Partial("cannot poll"): io_submit => it.pass(m, Machine::aio_submit);
    Full: io_getevents => it.pass(m, Machine::aio_events);
    Partial("cancels nothing"): io_cancel => Err(Errno::INVAL.into());

    Partial("has no raw sockets"): socket => it.pass(m, Machine::socket);
    Full: socketpair => it.pass(m, Machine::socket_pair);
    Full: bind => it.pass(m, Machine::bind);
    Full: listen => it.pass(m, Machine::listen);
    Full: accept => m.accept(it.get()?, it.get()?, Flags(0));
    Full: accept4 => it.pass(m, Machine::accept);
    Full: connect => it.pass(m, Machine::connect);
    Full: shutdown => it.pass(m, Machine::shutdown);
    Full: getsockname => m.socket_name(it.get()?, it.get()?, false);
    Full: getpeername => m.socket_name(it.get()?, it.get()?, true);
    Partial("knows the options in [the model](../reference/linux.md#the-network)"): setsockopt
        => m.set_option(it.get()?, (it.get()?, it.get()?), it.get()?);
    Partial("knows the options in [the model](../reference/linux.md#the-network)"): getsockopt
        => m.get_option(it.get()?, (it.get()?, it.get()?), it.get()?);
    Full: sendto => it.pass(m, Machine::send_to);
    Full: recvfrom => it.pass(m, Machine::receive_from);
    Full: sendmsg => it.pass(m, Machine::send_message);
    Full: recvmsg => it.pass(m, Machine::receive_message);
    Full: sendmmsg => it.pass(m, Machine::send_messages);
    Full: recvmmsg => it.pass(m, Machine::receive_messages);
    Full: close => it.pass(m, Machine::linger);

    Full: open => m.open(it.path()?, it.get()?, it.get()?);
    Full: openat => it.pass(m, Machine::open);
    Partial("has neither `RESOLVE_IN_ROOT` nor `RESOLVE_NO_XDEV`"): openat2 => it.pass(m, Machine::open_confined);
    Full: creat => m.open(it.path()?, O_CREAT | O_WRONLY | O_TRUNC, it.get()?);
    Full: mkdir => m.make_directory(it.path()?, it.get()?);
    Full: mkdirat => it.pass(m, Machine::make_directory);
    Partial("makes no devices"): mknod => m.make_node(it.path()?, it.get()?);
    Partial("makes no devices"): mknodat => it.pass(m, Machine::make_node);
    Full: unlink => m.remove(it.path()?, Flags(0));
    Full: rmdir => m.remove(it.path()?, Flags(AT_REMOVEDIR));
    Full: unlinkat => it.pass(m, Machine::remove);
    Full: rename => m.rename(it.path()?, it.path()?, Flags(0));
    Full: renameat => m.rename(it.get()?, it.get()?, Flags(0));
    Full: renameat2 => it.pass(m, Machine::rename);
    Full: link => m.link(it.path()?, it.path()?, Flags(0));
    Full: linkat => it.pass(m, Machine::link);
    Full: symlink => m.symbolic_link(it.get()?, it.path()?);
    Full: symlinkat => it.pass(m, Machine::symbolic_link);
    Full: readlink => m.read_link(it.path()?, it.get()?);
    Full: readlinkat => it.pass(m, Machine::read_link);
    Full: getcwd => it.pass(m, Machine::working_directory);
    Full: chdir => m.change_directory(it.path()?, Flags(0));
    Full: fchdir => m.change_directory(it.file()?, Flags(AT_EMPTY_PATH));
    Partial("accepts only `/`"): chroot => it.pass(m, Machine::change_root);
    Full: getdents64 => m.list(it.get()?, it.get()?, false);
    Full: getdents => m.list(it.get()?, it.get()?, true);

    Full: stat => m.stat(it.path()?, it.get()?, Flags(0));
    Full: lstat => m.stat(it.path()?, it.get()?, Flags(AT_SYMLINK_NOFOLLOW));
    Full: fstat => m.stat(it.file()?, it.get()?, Flags(AT_EMPTY_PATH));
    Full: newfstatat => it.pass(m, Machine::stat);
    Full: statx => it.pass(m, Machine::statx);
    Full: statfs => m.file_system(it.path()?, it.get()?, Flags(0));
    Full: fstatfs => m.file_system(it.file()?, it.get()?, Flags(AT_EMPTY_PATH));
    Full: access => m.access(it.path()?, it.get()?, Flags(0));
    Full: faccessat => m.access(it.get()?, it.get()?, Flags(0));
    Full: faccessat2 => it.pass(m, Machine::access);
    Full: chmod => m.change_mode(it.path()?, it.get()?, Flags(0));
    Full: fchmod => m.change_mode(it.file()?, it.get()?, Flags(AT_EMPTY_PATH));
    Full: fchmodat => m.change_mode(it.get()?, it.get()?, Flags(0));
    Full: fchmodat2 => it.pass(m, Machine::change_mode);
    Full: chown => m.change_owner(it.path()?, it.get()?, it.get()?, Flags(0));
    Full: lchown => m.change_owner(it.path()?, it.get()?, it.get()?, Flags(AT_SYMLINK_NOFOLLOW));
    Full: fchown => m.change_owner(it.file()?, it.get()?, it.get()?, Flags(AT_EMPTY_PATH));
    Full: fchownat => it.pass(m, Machine::change_owner);
    Full: utime => m.change_times(it.path()?, it.get()?, Flags(0), TimeFormat::Seconds);
    Full: utimes => m.change_times(it.path()?, it.get()?, Flags(0), TimeFormat::Microseconds);
    Full: futimesat => m.change_times(it.get()?, it.get()?, Flags(0), TimeFormat::Microseconds);
    Full: utimensat => m.change_times(it.get()?, it.get()?, it.get()?, TimeFormat::Nanoseconds);
    Partial("fails as on a file system without extended attributes"): getxattr setxattr listxattr removexattr
        => m.extended_attribute(it.path()?, Flags(0));
    Partial("fails as on a file system without extended attributes"): lgetxattr lsetxattr llistxattr lremovexattr
        => m.extended_attribute(it.path()?, Flags(AT_SYMLINK_NOFOLLOW));
    Partial("fails as on a file system without extended attributes"): fgetxattr fsetxattr flistxattr fremovexattr
        => m.extended_attribute(it.file()?, Flags(AT_EMPTY_PATH));
    Full: umask => Ok(std::mem::replace(&mut m.task().umask, it.get::<u32>()? & 0o777).into());

    Partial("has no namespaces"): clone => it.pass(m, Machine::clone_task);
    Full: fork => m.fork(0);
    Full: vfork => m.fork(CLONE_VM | CLONE_VFORK);
    Full: execve => it.pass(m, Machine::execve);
    Full: exit => it.pass(m, Machine::exit_thread);
    Full: exit_group => it.pass(m, Machine::exit_group);
    Full: wait4 => it.pass(m, Machine::wait4);
    Full: waitid => it.pass(m, Machine::waitid);
    Full: getpid => Ok(m.thread().process.into());
    Full: gettid => Ok(m.current.into());
    Full: getppid => Ok(m.task().family.parent.into());
    Full: getpgrp => m.getpgid(0);
    Full: getpgid => it.pass(m, Machine::getpgid);
    Full: setpgid => it.pass(m, Machine::setpgid);
    Full: getsid => it.pass(m, Machine::getsid);
    Full: setsid => m.setsid();

    Full: set_tid_address => Ok(m.set_tid_address(it.all[0]));
    Full: set_robust_list => Ok(m.set_robust_list(it.all[0]));
    Full: get_robust_list => it.pass(m, Machine::get_robust_list);
    Full: arch_prctl => it.pass(m, Machine::arch_prctl);
    Partial("has no priorities"): futex => it.pass(m, Machine::futex);
    Full: nanosleep => it.pass(m, Machine::nanosleep);
    Full: clock_nanosleep => it.pass(m, Machine::clock_nanosleep);
    Full: sched_yield => m.sched_yield();

    Full: kill => it.pass(m, Machine::kill_call);
    Full: tkill => it.pass(m, Machine::tkill);
    Full: tgkill => it.pass(m, Machine::tgkill);
    Full: rt_sigqueueinfo => it.pass(m, Machine::sigqueueinfo);
    Full: rt_tgsigqueueinfo => it.pass(m, Machine::tgsigqueueinfo);
    Full: rt_sigaction => it.pass(m, Machine::sigaction);
    Full: rt_sigprocmask => it.pass(m, Machine::sigprocmask);
    Full: rt_sigpending => it.pass(m, Machine::sigpending);
    Full: rt_sigsuspend => it.pass(m, Machine::sigsuspend);
    Full: pause => m.sigsuspend(0);
    Full: rt_sigtimedwait => it.pass(m, Machine::sigtimedwait);
    Full: rt_sigreturn => m.sigreturn();
    Full: sigaltstack => it.pass(m, Machine::sigaltstack);
    Full: signalfd => m.signalfd(it.get()?, it.get()?, it.get()?, Flags(0));
    Full: signalfd4 => it.pass(m, Machine::signalfd);

    Full: alarm => it.pass(m, Machine::alarm);
    Full: getitimer => it.pass(m, Machine::getitimer);
    Full: setitimer => it.pass(m, Machine::setitimer);
    Full: timer_create => it.pass(m, Machine::timer_create);
    Full: timer_settime => it.pass(m, Machine::timer_settime);
    Full: timer_gettime => it.pass(m, Machine::timer_gettime);
    Full: timer_getoverrun => it.pass(m, Machine::timer_getoverrun);
    Full: timer_delete => it.pass(m, Machine::timer_delete);
    Full: timerfd_create => it.pass(m, Machine::timerfd_create);
    Full: timerfd_settime => it.pass(m, Machine::timerfd_settime);
    Full: timerfd_gettime => it.pass(m, Machine::timerfd_gettime);
    Full: clock_gettime => it.pass(m, Machine::clock_gettime);
    Full: clock_getres => it.pass(m, Machine::clock_getres);
    Full: gettimeofday => it.pass(m, Machine::gettimeofday);
    Full: time => it.pass(m, Machine::time);
    Partial("only reads"): adjtimex => m.clock_state(libc::CLOCK_REALTIME, it.get()?);
    Partial("only reads"): clock_adjtime => it.pass(m, Machine::clock_state);
    Full: getrusage => it.pass(m, Machine::getrusage);
    Full: times => it.pass(m, Machine::times);

    Full: brk => Ok(m.brk(it.all[0]));
    Partial("has no huge pages"): mmap => it.pass(m, Machine::mmap);
    Full: munmap => it.pass(m, Machine::munmap);
    Full: mremap => it.pass(m, Machine::mremap);
    Partial("frees memory, and ignores hints"): madvise => it.pass(m, Machine::madvise);
    Full: mincore => it.pass(m, Machine::mincore);
    Partial("syncs the whole file"): msync => it.pass(m, Machine::msync);
    Full: memfd_create => it.pass(m, Machine::memfd_create);
    Full: shmget => it.pass(m, Machine::shmget);
    Full: shmat => it.pass(m, Machine::shmat);
    Full: shmdt => it.pass(m, Machine::shmdt);
    Full: shmctl => it.pass(m, Machine::shmctl);
    // One thread runs at a time, and nothing is swapped out. The query lists the global and the private barriers.
    Ignored: membarrier => Ok(if it.get::<i32>()? == 0 { 0x7F } else { 0 });
    Ignored: mlock mlock2 munlock mlockall munlockall => Ok(0);

    Full: close_range => it.pass(m, Machine::close_range);
    Full: dup => m.duplicate(it.all[0] as i32, 0, false);
    Full: dup2 => it.pass(m, Machine::dup2);
    Full: dup3 => it.pass(m, Machine::dup3);
    Partial("has no leases, seals or notices"): fcntl => it.pass(m, Machine::fcntl);
    Partial("knows no devices, and no terminal but standard output"): ioctl => m.ioctl(it.all[0] as i32, it.all[1] & 0xFFFF_FFFF, it.all[2]);
    Full: pipe => m.pipe(it.all[0], Flags(0));
    Full: pipe2 => it.pass(m, Machine::pipe);
    Full: eventfd => m.eventfd(it.all[0] as u32, Flags(0));
    Full: eventfd2 => it.pass(m, Machine::eventfd);

    Full: epoll_create => if it.get::<i32>()? > 0 { m.epoll_create(Flags(0)) } else { Err(Errno::INVAL.into()) };
    Full: epoll_create1 => it.pass(m, Machine::epoll_create);
    Full: epoll_ctl => it.pass(m, Machine::epoll_control);
    Full: epoll_wait => it.pass(m, Machine::epoll_wait);
    Full: epoll_pwait => it.pass(m, Machine::epoll_pwait);
    Full: epoll_pwait2 => it.pass(m, Machine::epoll_pwait2);
    Full: poll => it.pass(m, Machine::poll);
    Full: ppoll => it.pass(m, Machine::ppoll);
    Full: select => it.pass(m, Machine::select);
    Full: pselect6 => it.pass(m, Machine::pselect);

    Full: getuid => Ok(m.ids(User).real.into());
    Full: geteuid => Ok(m.ids(User).effective.into());
    Full: getresuid => m.report_ids(User, &it.all);
    Full: setuid => m.set_id(User, it.get()?);
    Full: setreuid => m.set_two_ids(User, it.get()?, it.get()?);
    Full: setresuid => m.set_three_ids(User, [it.get()?, it.get()?, it.get()?]);
    Full: setfsuid => Ok(m.set_id_for_files(User, it.get()?));
    Full: getgid => Ok(m.ids(Group).real.into());
    Full: getegid => Ok(m.ids(Group).effective.into());
    Full: getresgid => m.report_ids(Group, &it.all);
    Full: setgid => m.set_id(Group, it.get()?);
    Full: setregid => m.set_two_ids(Group, it.get()?, it.get()?);
    Full: setresgid => m.set_three_ids(Group, [it.get()?, it.get()?, it.get()?]);
    Full: setfsgid => Ok(m.set_id_for_files(Group, it.get()?));
    Full: getgroups => it.pass(m, Machine::getgroups);
    Full: setgroups => it.pass(m, Machine::setgroups);
    Full: capset => it.pass(m, Machine::capset);
    Full: capget => it.pass(m, Machine::capget);
    Full: getrandom => it.pass(m, Machine::getrandom);
    Full: uname => it.pass(m, Machine::uname);
    Full: sysinfo => it.pass(m, Machine::sysinfo);
    Partial("has names, subreapers, capabilities, the signal for orphans and a few settings"): prctl => it.pass(m, Machine::prctl);
    Partial("enforces the limits on descriptors and on the stack"): prlimit64 => it.pass(m, Machine::prlimit);
    Full: getrlimit => m.prlimit(0, it.all[0] as u32, 0, it.all[1]);
    Partial("enforces the limits on descriptors and on the stack"): setrlimit
        => m.prlimit(0, it.all[0] as u32, it.all[1], 0);
    Full: getpriority => Ok((20 - m.task().niceness).into());
    Ignored: setpriority => it.pass(m, Machine::setpriority);
    Full: getcpu => m.report_each(&it.all[..2], 0);
    Full: sched_getaffinity => it.pass(m, Machine::sched_getaffinity);
    Ignored: sched_setscheduler => it.pass(m, Machine::sched_setscheduler);
    Ignored: sched_setaffinity => it.pass(m, Machine::sched_setaffinity);
    Full: sched_getscheduler => it.pass(m, Machine::sched_getscheduler);
    Full: sched_getparam => it.pass(m, Machine::sched_getparam);
    Ignored: sched_setparam => it.pass(m, Machine::sched_setparam);
    Full: sched_rr_get_interval => it.pass(m, Machine::sched_rr_get_interval);
    Full: sched_get_priority_min => Machine::priority_bound(it.all[0] as i32, 1);
    Full: sched_get_priority_max => Machine::priority_bound(it.all[0] as i32, 99);
    Ignored: personality => Ok(0);

    // The loader's filter passes it to Linux.
    Full: mprotect => refused("");
    Replaced: clone3 rseq pkey_alloc pidfd_open => Err(Errno::NOSYS.into());
    Missing: io_uring_setup io_uring_enter io_uring_register inotify_init inotify_init1 fanotify_init
        userfaultfd perf_event_open bpf seccomp landlock_create_ruleset memfd_secret mbind get_mempolicy
        set_mempolicy move_pages migrate_pages add_key request_key keyctl semget msgget mq_open
        process_vm_readv process_vm_writev process_madvise kcmp pidfd_send_signal pidfd_getfd
        futex_waitv name_to_handle_at execveat sched_getattr sched_setattr ioprio_get ioprio_set
        quotactl pkey_mprotect cachestat semop semctl semtimedop msgsnd msgrcv msgctl mq_unlink mq_timedsend
        mq_timedreceive mq_notify mq_getsetattr inotify_add_watch inotify_rm_watch fanotify_mark open_by_handle_at
        pkey_free io_pgetevents quotactl_fd landlock_add_rule landlock_restrict_self process_mrelease
        set_mempolicy_home_node map_shadow_stack futex_wake futex_wait futex_requeue statmount listmount
        lsm_get_self_attr lsm_set_self_attr lsm_list_modules mseal setxattrat getxattrat listxattrat removexattrat
        open_tree open_tree_attr uretprobe remap_file_pages uselib ustat sysfs _sysctl create_module get_kernel_syms
        query_module nfsservctl getpmsg putpmsg afs_syscall tuxcall security vserver set_thread_area get_thread_area
        lookup_dcookie epoll_ctl_old epoll_wait_old
        => m.missing(&format!("`{name}`"));
    Privileged: mount umount2 pivot_root unshare setns ptrace reboot settimeofday clock_settime
        sethostname setdomainname swapon swapoff syslog vhangup acct iopl ioperm init_module finit_module
        delete_module kexec_load kexec_file_load move_mount fsopen fsconfig fsmount fspick mount_setattr
        => Err(Errno::PERM.into());
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};
    use std::fmt::Write;

    #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
    pub(super) enum Support {
        Full,
        Partial(&'static str),
        Ignored,
        Missing,
        Replaced,
        Privileged,
    }

    const HEAD: &str = "# System calls\n\n\
        This page is generated from `servers/src/kernel/calls/table.rs`. [The model of Linux](../reference/linux.md) describes the behaviour.\n\
        Any other call of Linux is refused: the run stops, and vopr names the call.\n\n\
        | support | calls |\n| --- | --- |\n";

    #[test]
    fn the_manual_lists_each_system_call() {
        let mut levels = BTreeMap::<_, BTreeSet<_>>::new();
        for (support, calls) in super::CALLS {
            levels.entry(*support).or_default().extend(calls.iter().map(|call| format!("`{call}`")));
        }
        let mut page = HEAD.to_string();
        for (support, calls) in levels {
            let words = match support {
                Support::Full => "simulated",
                Support::Partial(note) => &format!("in part: {note}"),
                Support::Ignored => "succeeds, and has no effect on the run",
                Support::Missing => "`ENOSYS`, as on a Linux that is built without it; named once in the timeline",
                Support::Replaced => "`ENOSYS`; libraries then use an older call",
                Support::Privileged => "`EPERM`, also for root, as in a container",
            };
            writeln!(page, "| {words} | {} |", Vec::from_iter(calls).join(", ")).unwrap();
        }
        let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/internals/system-calls.md");
        if std::env::var_os("VOPR_WRITE_DOCS").is_some() {
            std::fs::write(path, &page).unwrap();
        }
        assert_eq!(std::fs::read_to_string(path).unwrap(), page, "run this test with VOPR_WRITE_DOCS=1");
    }
}
