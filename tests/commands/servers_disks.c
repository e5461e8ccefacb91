// The node of servers_disks.rs. It repeats what its first argument names, and a second argument plants a mistake.
#define _GNU_SOURCE
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static int mistake, file;
static char page[4096];
static volatile sig_atomic_t is_stopping;

#define ALWAYS(holds) fprintf(stderr, "vopr always %d %s holds\n", !!(holds), __func__)
#define FAILS(call, error) ((call) < 0 && errno == (error))

static void must(int holds) {
    if (!holds && !mistake) exit(1);
}

static void load(void) {
    char byte = 0;
    int state = open("state", O_RDONLY);
    must(state >= 0);
    must(read(state, &byte, 1) >= 0);
    ALWAYS(byte == '1');
    close(state);
}

static void list(void) {
    DIR *folder = opendir(".");
    struct dirent *entry = readdir(folder);
    must(entry != NULL);
    ALWAYS(entry);
    closedir(folder);
}

static void lookup(void) {
    struct addrinfo *found;
    ALWAYS(getaddrinfo("localhost", NULL, NULL, &found) == 0);
    int error = getaddrinfo("n0", NULL, NULL, &found) | getaddrinfo("n1", NULL, NULL, &found);
    must(error != EAI_AGAIN);
    ALWAYS(error == 0);
}

static void zeros(void) {
    off_t length = lseek(file, 0, SEEK_END);
    ALWAYS(!memchr(page, 0, pread(file, page, sizeof page, 0)));
    if (write(file, "x", 1) == 1 && fdatasync(file) == 0) return;
    if (!mistake) must(ftruncate(file, length) == 0);
    fsync(file);
    pause();
}

static void grow(void) {
    long stated = 0;
    must(pread(file, &stated, sizeof stated, 0) >= 0);
    ALWAYS(lseek(file, 0, SEEK_END) >= stated);
    stated += sizeof page;
    must(ftruncate(file, stated) == 0);
    if (!mistake) fdatasync(file);
    must(pwrite(file, &stated, sizeof stated, 0) > 0);
    fdatasync(file);
}

// Page 0 is written, page 1 is a hole, and page 2 is allocated.
static void room(void) {
    must(pwrite(file, page, 4096, 0) == 4096 && fallocate(file, 0, 8192, 4096) == 0);
    ALWAYS(pwrite(file, page, 4096, 8192) == 4096);
    if (mkdir("probe", 0700) == 0 && rmdir("probe") == 0) return;
    ALWAYS(FAILS(pwrite(file, page, 1, 4096), ENOSPC) && pwrite(file, page, 4096, 96) == 4000);
    ALWAYS(FAILS(fallocate(file, 0, 4096, 1), ENOSPC) && fallocate(file, 0, 8192, 1) == 0);
    ALWAYS(!mistake);
}

static void read_only(void) {
    ALWAYS(close(open("state", O_RDONLY)) == 0);
    if (write(file, "x", 1) == 1) return;
    ALWAYS(errno == EROFS && FAILS(fsync(file), EROFS) && FAILS(open("state", O_RDWR), EROFS));
    ALWAYS(FAILS(rename("state", "a"), EROFS) && FAILS(link("state", "a"), EROFS) && FAILS(chmod("state", 0), EROFS));
    ALWAYS(creat("/dev/shm/a", 0600) >= 0 && !mistake);
    sleep(1);
    ALWAYS(!"restarted");
}

static void overwrite(void) {
    ALWAYS(pwrite(file, page, 1, 0) == 1);
}

static void commit(void) {
    mkdir("probe", 0700);
    int has_failed = fsync(open(".", O_RDONLY));
    ALWAYS(rmdir("probe") < 0 || !has_failed);
}

static void drain(void) {
    load();
    if (!is_stopping) return;
    sleep(25);
    exit(mistake && truncate("state", 0));
}

static void stop(int signal) {
    is_stopping = signal;
}

int main(int count, char **arguments) {
    mistake = count > 2;
    file = open("file", O_RDWR | O_CREAT, 0600);
    if (file < 0) return 1;
    if (!strcmp(arguments[1], "drain")) signal(SIGTERM, stop);
    for (;; usleep(130000)) {
#define TURN(name) if (!strcmp(arguments[1], #name)) name();
        TURN(load) TURN(list) TURN(lookup) TURN(zeros) TURN(grow)
        TURN(room) TURN(read_only) TURN(overwrite) TURN(commit) TURN(drain)
    }
}
