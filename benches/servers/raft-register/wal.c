// The write-ahead log: one file with a base record, and then terms, votes and entries. An entry replaces all earlier
// ones from its index on. The node exits if it cannot write or sync this file.
#include <fcntl.h>
#include <unistd.h>

#include "canary.h"
#include "files.h"
#include "logging.h"
#include "raft.h"

enum record_kind { RECORD_BASE, RECORD_TERM, RECORD_ENTRY };

struct record {
    long kind;
    long index;
    long term;
    long vote;
    struct request request;
};

static int wal = -1;

static void encode_term(struct buffer *content) {
    struct record record = {.kind = RECORD_TERM, .term = node.term, .vote = node.vote};
    record_append(content, &record, sizeof record);
}

static void encode_entries(struct buffer *content, long first) {
    for (long index = first; index <= last_index(); index++) {
        const struct entry *entry = entry_at(index);
        struct record record = {.kind = RECORD_ENTRY, .index = index, .term = entry->term, .request = entry->request};
        record_append(content, &record, sizeof record);
    }
}

// Frees the content.
static void append(struct buffer *content) {
    ssize_t written = write(wal, content->bytes, content->size);
    if (written < 0) {
        fatal("cannot append to the log: %m");
    }
    buffer_drop_front(content, written);
    CANARY("short_write_ignored", content->size > 0);
    if (!BUG("short_write_ignored") && !file_write_all(wal, content)) {
        fatal("cannot append to the log: %m");
    }
    buffer_free(content);
}

static void sync_log(void) {
    if (fdatasync(wal) != 0) {
        fatal("cannot sync the log: %m");
    }
}

void wal_save_term(void) {
    struct buffer content = {0};
    encode_term(&content);
    append(&content);
    sync_log();
}

void wal_save_vote(void) {
    struct buffer content = {0};
    encode_term(&content);
    append(&content);
    if (!BUG("vote_not_synced")) {
        sync_log();
    }
}

void wal_save_entries(long first) {
    struct buffer content = {0};
    encode_entries(&content, first);
    append(&content);
    sync_log();
}

static void rewrite(const char *temporary) {
    struct buffer content = {0};
    struct record base = {.kind = RECORD_BASE, .index = node.base_index, .term = node.base_term};
    record_append(&content, &base, sizeof base);
    encode_term(&content);
    encode_entries(&content, node.base_index + 1);
    if (!file_replace(temporary, "wal", &content)) {
        fatal("cannot rewrite the log: %m");
    }
    buffer_free(&content);
    if (wal >= 0) {
        close(wal);
    }
    wal = open("wal", O_WRONLY | O_APPEND);
}

void wal_compact(void) {
    rewrite("wal.compacted");
    log_line("compacted the log up to index %ld", node.base_index);
}

static void replay(const struct buffer *content) {
    size_t position = 0;
    struct record record;
    if (!record_read(content, &position, &record, sizeof record) || record.kind != RECORD_BASE) {
        fatal("the log has no base record");
    }
    log_start_behind(record.index, record.term);
    while (record_read(content, &position, &record, sizeof record)) {
        if (record.kind == RECORD_TERM) {
            node.term = record.term;
            node.vote = record.vote;
        } else {
            log_put(record.index, &(struct entry){record.term, record.request});
        }
    }
    // A rewritten log has the term in its second record.
    bool is_appended = position > 2 * (sizeof record + CHECKSUM_SIZE);
    bool ends_with_vote = (record.kind == RECORD_TERM) & is_appended & (node.vote != NOBODY);
    node.trailing_vote_term = ends_with_vote * node.term;
    if (position < content->size) {
        log_line("dropped a torn record at the end of the log");
    }
}

// A crash may have come between a new snapshot and the compaction of the log.
static void align_with_snapshot(void) {
    long index = node.snapshot.index;
    if (node.base_index > index) {
        fatal("the entries between the snapshot and the log are missing");
    }
    bool is_in_log = has_entry(index, node.snapshot.term);
    CANARY("log_cut_before_snapshot", is_in_log, node.base_index < index);
    CANARY("old_log_kept_after_install", index > last_index());
    if (is_in_log || !BUG("old_log_kept_after_install")) {
        log_start_behind(index, node.snapshot.term);
    }
    if (node.commit > last_index()) {
        fatal("the commit index is beyond the log");
    }
}

void wal_recover(void) {
    struct buffer content = {0};
    bool has_log = file_read("wal", &content);
    if (has_log) {
        replay(&content);
    }
    align_with_snapshot();

    content.size = 0;
    bool was_interrupted = file_read("wal.recovered", &content);
    CANARY("log_repaired_in_place", has_log, was_interrupted, content.size == 0);
    buffer_free(&content);
    // After a kill or a failed sync, the page cache shows records that the disk lacks. Only a new file is safe.
    rewrite(BUG("log_repaired_in_place") ? "wal" : "wal.recovered");
    log_line("recovered term %ld and the entries up to index %ld", node.term, last_index());
}
