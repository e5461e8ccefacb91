// The names of logs and segments, and the removal of those that are no longer needed.
#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "canary.h"
#include "logging.h"
#include "store.h"

static const char *const SUFFIXES[FILE_KINDS] = {".log", ".flushed", ".merged"};

struct path path_of(struct file file) {
    struct path path;
    snprintf(path.text, sizeof path.text, "%06ld%s", file.number, SUFFIXES[file.kind]);
    return path;
}

long take_number(void) {
    pthread_mutex_lock(&store.lock);
    long number = store.next_number;
    store.next_number++;
    pthread_mutex_unlock(&store.lock);
    return number;
}

static struct dirent *next_entry(DIR *directory) {
    errno = 0;
    struct dirent *entry = readdir(directory);
    if (entry == NULL && errno != 0) {
        fatal("cannot list the files: %m");
    }
    return entry;
}

void list_files(struct buffer *files) {
    DIR *directory = opendir(".");
    if (directory == NULL) {
        fatal("cannot list the files: %m");
    }
    for (struct dirent *entry = next_entry(directory); entry != NULL; entry = next_entry(directory)) {
        char *suffix;
        long number = strtol(entry->d_name, &suffix, 10);
        for (long kind = 0; kind < FILE_KINDS; kind++) {
            if (strcmp(suffix, SUFFIXES[kind]) == 0) {
                buffer_append(files, &(struct file){number, kind}, sizeof(struct file));
            }
        }
    }
    closedir(directory);
}

void remove_logs_before(long number) {
    struct buffer listing = {0};
    list_files(&listing);
    const struct file *files = listing.bytes;
    for (size_t position = 0; position < listing.size / sizeof *files; position++) {
        if (files[position].kind == FILE_LOG && files[position].number < number) {
            unlink(path_of(files[position]).text);
        }
    }
    buffer_free(&listing);
}

// Only the compactor and the recovery call this, so no merge is in progress. The listing comes first: a file in it
// that is unused afterwards stays unused.
void remove_unused_segments(void) {
    struct buffer listing = {0};
    list_files(&listing);
    pthread_mutex_lock(&store.lock);
    while (store.scans > 0) {
        pthread_cond_wait(&store.scans_ended, &store.lock);
    }
    struct manifest manifest = store.manifest;
    long being_flushed = store.frozen_segment;
    pthread_mutex_unlock(&store.lock);

    const struct file *files = listing.bytes;
    for (size_t position = 0; position < listing.size / sizeof *files; position++) {
        struct file file = files[position];
        if (file.kind == FILE_LOG || manifest_has(&manifest, file)) {
            continue;
        }
        CANARY("cleanup_removes_pending_segment", file.number == being_flushed);
        if (file.number != being_flushed || BUG("cleanup_removes_pending_segment")) {
            unlink(path_of(file).text);
        }
    }
    buffer_free(&listing);
}
