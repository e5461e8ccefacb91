//! What packaged programs expect of their machine: users, the modes of folders, IPv6, and room for a sanitizer.

use std::fs;
use std::path::Path;
use std::process::Command;

use assert_cmd::assert::Assert;
use predicates::str::contains;

use crate::support::{directory, vopr};

fn shell(folder: &Path, text: &str) {
    assert!(Command::new("sh").args(["-ec", text]).current_dir(folder).status().expect("a shell").success());
}

fn baseline(folder: &Path, cluster: &str) -> Assert {
    fs::write(folder.join("cluster.toml"), cluster).expect("a file");
    vopr(folder, "run --system cluster.toml -n 1 --seed 1 --scenario baseline").assert()
}

#[test]
fn a_node_starts_as_root_and_becomes_another_user() {
    let here = directory();
    fs::write(here.path().join("users.py"), include_str!("../../servers/tests/users.py")).expect("a file");
    let cluster = "test = 'sleep 1 && [ $(id -un) = vopr ]'
        [roles.db]
        user = 'root'
        prepare = '/usr/bin/python3 -S {here}/users.py'
        node = 'mkdir store && chown daemon store && setpriv --reuid daemon --regid 1 --init-groups touch store/a && exec sleep infinity'";
    baseline(here.path(), cluster).success();
    baseline(here.path(), &cluster.replace("'root'", "'no-one'")).code(2).stderr(contains("`user` names \"no-one\""));
}

#[test]
fn a_root_has_its_own_modes_owners_and_users() {
    let here = directory();
    shell(
        here.path(),
        r"mkdir -p image/etc; mkdir -m 700 private image/own; mkdir -m 750 image/other
        programs='/bin/sh /bin/sleep /usr/bin/stat'
        cp -L --parents $programs $(ldd $programs | grep -o '/[^ ]*\.so[^ ]*' | sort -u) image
        echo shop:x:70:71::/: > image/etc/passwd; echo staff:x:71: > image/etc/group
        tar -C image --owner 0 --group 0 -cf image.tar .; tar -C image --owner 70 --group 71 -rf image.tar own",
    );
    for (keys, check) in [
        ("", "[ $(stat -c %a {here}/private) = 700 -a $(stat -c %a {here}) = 755 ]"),
        ("root = 'image'", "[ $(stat -c %a /other) = 750 -a $(stat -c %a /tmp) = 1777 ]"),
        ("root = 'image.tar'", "[ $(stat -c %a%U /own) = 700vopr ] && cd /other"),
        ("root = 'image.tar'\nuser = 'shop'", "[ $(stat -c %a%U%G /own) = 700shopstaff ] && : > /own/a && ! cd /other"),
    ] {
        baseline(here.path(), &format!("{keys}\ntest = '{check}'\nroles.db.node = 'sleep infinity'")).success();
    }
}

#[test]
fn a_socket_of_ipv6_serves_other_machines_over_ipv4() {
    let here = directory();
    let server = "from socket import *
only, both = (create_server(('::', 80 + it), family=AF_INET6, dualstack_ipv6=it) for it in (False, True))
datagrams = socket(AF_INET6, SOCK_DGRAM)
datagrams.bind(('::', 82))
while True:
    client, peer = both.accept()
    client.send(peer[0].encode() + datagrams.recv(9))";
    let test = "from socket import *
assert socket().connect_ex(('web', 80)) == 111
datagrams = socket(AF_INET, SOCK_DGRAM)
datagrams.setsockopt(SOL_SOCKET, SO_BROADCAST, 1)
datagrams.sendto(b' to all', ('10.0.0.255', 82))
assert create_connection(('web', 81)).recv(22, MSG_WAITALL) == b'::ffff:10.0.0.2 to all'";
    fs::write(here.path().join("server.py"), server).and(fs::write(here.path().join("test.py"), test)).expect("files");
    let cluster =
        "test = '/usr/bin/python3 -S {here}/test.py'\nroles.web.node = '/usr/bin/python3 -S {here}/server.py'";
    baseline(here.path(), cluster).success();
    baseline(here.path(), &format!("ipv6 = false\n{cluster}")).code(2).stderr(contains("family not supported"));
}

#[test]
fn a_build_with_a_sanitizer_runs_and_its_report_is_the_cause() {
    let here = directory();
    let source = "#include <pthread.h>\n#include <stdlib.h>\n#include <unistd.h>
        void *count(void *counter) { ++*(int *)counter; return 0; }
        int main() {
            int *counter = calloc(1, 4), has_restarted = symlink(\"a\", \"started\");
            sync();
            pthread_t other; pthread_create(&other, 0, count, counter);
            sleep(1);
            if (has_restarted) count(counter), count(counter + 1);
            pause();
        }";
    fs::write(here.path().join("main.c"), source).expect("a file");
    for (sanitizer, cause) in [
        ("address", "AddressSanitizer: heap-buffer-overflow in count"),
        ("thread", "ThreadSanitizer: data race in count"),
        ("thread -static-libtsan", "ThreadSanitizer: data race in count"),
    ] {
        shell(here.path(), &format!("cc -g -pthread -fsanitize={sanitizer} main.c"));
        baseline(here.path(), "nodes = 1\nnode = './a.out'\ntest = 'sleep 9'").success();
        let mut kills = vopr(here.path(), "run --system cluster.toml -n 1 --seed 1 --scenario kill");
        kills.assert().code(1).stdout(contains(cause));
    }
}
