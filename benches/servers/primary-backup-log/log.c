// A broker's entries, in memory and in one file. The file only grows: a truncation is a record, too.
#include <fcntl.h>
#include <unistd.h>

#include "canary.h"
#include "cluster.h"
#include "files.h"
#include "logging.h"

enum record_kind { RECORD_ENTRY, RECORD_TRUNCATION };

struct record {
    long kind;
    long length;
    struct entry entry;
};

static int log_file;
static struct buffer unwritten;

long log_length(void) {
    return broker.entries.size / sizeof(struct entry);
}

struct entry *entry_at(long offset) {
    if (offset < 0 || offset >= log_length()) {
        fatal("offset %ld is outside of the log", offset);
    }
    return (struct entry *)broker.entries.bytes + offset;
}

// The number of entries of this epoch and of all earlier ones.
long end_of_epoch(long epoch) {
    long length = log_length();
    while (length > 0 && entry_at(length - 1)->epoch > epoch) {
        length--;
    }
    return length;
}

void log_append(const struct entry *entry) {
    buffer_append(&broker.entries, entry, sizeof *entry);
    record_append(&unwritten, &(struct record){.kind = RECORD_ENTRY, .entry = *entry}, sizeof(struct record));
}

void log_truncate(long length) {
    log_line("truncating the log from %ld to %ld entries", log_length(), length);
    broker.entries.size = length * sizeof(struct entry);
    record_append(&unwritten, &(struct record){.kind = RECORD_TRUNCATION, .length = length}, sizeof(struct record));
}

// Writes and syncs the changes so far. After a result of false, the broker has to exit.
bool log_sync(void) {
    bool is_synced = file_write_all(log_file, &unwritten) && fdatasync(log_file) == 0;
    unwritten.size = 0;
    return is_synced;
}

static void replay(const struct buffer *content) {
    size_t position = 0;
    struct record record;
    bool has_truncated = false;
    while (record_read(content, &position, &record, sizeof record)) {
        // The backup would drop a stale end again, but not stale entries in the middle.
        CANARY("truncation_lost_in_replay", has_truncated, record.kind == RECORD_ENTRY);
        has_truncated |= record.kind == RECORD_TRUNCATION;
        if (record.kind == RECORD_ENTRY) {
            buffer_append(&broker.entries, &record.entry, sizeof record.entry);
        } else if (!BUG("truncation_lost_in_replay")) {
            broker.entries.size = record.length * sizeof record.entry;
        }
    }
    if (position < content->size) {
        log_line("dropped a torn record at the end of the log");
    }
}

void log_recover(void) {
    struct buffer content = {0};
    file_read("log", &content);
    replay(&content);
    // After a kill or a failed sync, the page cache shows records that the disk lacks. Only a new file is safe.
    content.size = 0;
    for (long offset = 0; offset < log_length(); offset++) {
        struct record record = {.kind = RECORD_ENTRY, .entry = *entry_at(offset)};
        record_append(&content, &record, sizeof record);
    }
    if (!file_replace("log.new", "log", &content)) {
        fatal("cannot rewrite the log: %m");
    }
    buffer_free(&content);
    log_file = open("log", O_WRONLY | O_APPEND);
    log_line("recovered %ld entries", log_length());
}
