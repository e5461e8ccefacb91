// Group commit: one thread appends the elements of all waiting writers to the log, and syncs once for them.
#include <unistd.h>

#include "canary.h"
#include "files.h"
#include "logging.h"
#include "protocol.h"
#include "store.h"

struct writer {
    long element;
    bool is_done;
    long status;
    struct writer *next;
};

// `store.lock` guards the queue and its writers.
static struct writer *queue;
static bool is_closed;
static pthread_cond_t queued = PTHREAD_COND_INITIALIZER;
static pthread_cond_t committed = PTHREAD_COND_INITIALIZER;

// It is -1 if the next group needs a new log.
static int log_file = -1;
// Whether the last append that failed has left a part of a record behind.
static bool has_torn_record;

long add_element(long element) {
    struct writer writer = {.element = element, .status = STATUS_REFUSED};
    pthread_mutex_lock(&store.lock);
    if (!is_closed) {
        writer.next = queue;
        queue = &writer;
        pthread_cond_signal(&queued);
        while (!writer.is_done) {
            pthread_cond_wait(&committed, &store.lock);
        }
    }
    pthread_mutex_unlock(&store.lock);
    return writer.status;
}

void stop_committer(void) {
    pthread_mutex_lock(&store.lock);
    is_closed = true;
    pthread_cond_signal(&queued);
    pthread_mutex_unlock(&store.lock);
}

static void close_log(void) {
    if (log_file >= 0) {
        close(log_file);
    }
    log_file = -1;
}

// Returns the number of the log, or 0 after an error.
static long start_log(void) {
    close_log();
    struct file file = {take_number(), FILE_LOG};
    log_file = file_create(path_of(file).text);
    if (log_file < 0 || !directory_sync()) {
        log_line("cannot start a log: %m");
        close_log();
        return 0;
    }
    log_line("started the log %s", path_of(file).text);
    return file.number;
}

// While the flusher is busy, the active table just grows.
static void freeze_table_if_full(void) {
    pthread_mutex_lock(&store.lock);
    bool is_due = store.active.size >= TABLE_ELEMENTS_MAX * sizeof(long) && store.frozen.size == 0;
    pthread_mutex_unlock(&store.lock);
    if (!is_due) {
        return;
    }
    long segment = take_number();
    long next_log = start_log();
    if (next_log == 0) {
        return;
    }
    pthread_mutex_lock(&store.lock);
    store.frozen = store.active;
    store.active = (struct buffer){0};
    store.frozen_segment = segment;
    store.log_after_frozen = next_log;
    pthread_cond_broadcast(&store.changed);
    pthread_mutex_unlock(&store.lock);
}

// A replay stops at the first bad record, so a log takes no more records after an error.
static long append_group(const struct writer *group) {
    if (log_file < 0 && start_log() == 0) {
        return STATUS_REFUSED;
    }
    struct buffer content = {0};
    for (const struct writer *writer = group; writer != NULL; writer = writer->next) {
        record_append(&content, &writer->element, sizeof writer->element);
    }
    size_t written = file_write(log_file, content.bytes, content.size);
    bool is_written = written == content.size;
    buffer_free(&content);
    if (is_written && (BUG("log_not_synced") || fdatasync(log_file) == 0)) {
        CANARY("append_behind_torn_record", has_torn_record);
        return STATUS_OK;
    }
    log_line("cannot append to the log: %m");
    has_torn_record = written % (sizeof(long) + CHECKSUM_SIZE) != 0;
    if (is_written || !BUG("append_behind_torn_record")) {
        close_log();
    }
    return STATUS_UNKNOWN;
}

static void finish_group(struct writer *group, long status) {
    CANARY("group_error_reaches_one_writer", status != STATUS_OK, group->next != NULL);
    pthread_mutex_lock(&store.lock);
    for (struct writer *writer = group; writer != NULL; writer = writer->next) {
        if (status == STATUS_OK) {
            buffer_append(&store.active, &writer->element, sizeof writer->element);
        }
        writer->status = writer != group && BUG("group_error_reaches_one_writer") ? STATUS_OK : status;
        writer->is_done = true;
    }
    pthread_cond_broadcast(&committed);
    pthread_mutex_unlock(&store.lock);
}

// Returns NULL once the queue is closed and empty.
static struct writer *take_group(void) {
    pthread_mutex_lock(&store.lock);
    while (queue == NULL && !is_closed) {
        pthread_cond_wait(&queued, &store.lock);
    }
    struct writer *group = queue;
    queue = NULL;
    pthread_mutex_unlock(&store.lock);
    return group;
}

void *run_committer(void *unused) {
    for (struct writer *group = take_group(); group != NULL; group = take_group()) {
        finish_group(group, append_group(group));
        freeze_table_if_full();
    }
    return unused;
}
