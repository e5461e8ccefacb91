// Moves the elements of the logs into a segment before the store serves. After a kill or a failed sync, the page cache
// shows records that the disk lacks, so only a new file makes them safe to read.
#include <unistd.h>

#include "canary.h"
#include "files.h"
#include "logging.h"
#include "numbers.h"
#include "store.h"

static void replay_log(struct file log, struct buffer *table) {
    struct buffer content = {0};
    file_read(path_of(log).text, &content);
    size_t position = 0;
    long element;
    while (record_read(&content, &position, &element, sizeof element)) {
        buffer_append(table, &element, sizeof element);
    }
    if (position < content.size) {
        log_line("dropped a torn record at the end of %s", path_of(log).text);
    }
    buffer_free(&content);
}

// Replays the logs, and notes the highest number of each kind among the intact files.
static void read_files(struct buffer *table, long newest[FILE_KINDS]) {
    struct buffer listing = {0};
    list_files(&listing);
    const struct file *files = listing.bytes;
    store.next_number = store.manifest.first_log + 1;
    for (size_t position = 0; position < listing.size / sizeof *files; position++) {
        struct file file = files[position];
        store.next_number = MAX(store.next_number, file.number + 1);
        if (file.kind == FILE_LOG && file.number >= store.manifest.first_log) {
            replay_log(file, table);
        }
        if (file.kind == FILE_LOG || segment_is_whole(file)) {
            newest[file.kind] = MAX(newest[file.kind], file.number);
        }
    }
    buffer_free(&listing);
}

// The new segment has all elements, so that a series of restarts cannot fill the manifest.
static void save_table(const struct buffer *table) {
    struct file segment = {take_number(), FILE_FLUSHED};
    struct manifest manifest = {.first_log = segment.number + 1, .count = 1, .segments = {segment}};
    if (!segment_save(segment, table)) {
        fatal("cannot save the recovered elements");
    }
    if (BUG("recovery_removes_logs_early")) {
        remove_logs_before(manifest.first_log);
    }
    if (!manifest_save(&manifest, segment)) {
        fatal("cannot save the recovered elements");
    }
    store.manifest = manifest;
    remove_logs_before(manifest.first_log);
    remove_unused_segments();
}

void recover(void) {
    manifest_recover();
    struct buffer table = {0};
    long newest[FILE_KINDS] = {0};
    read_files(&table, newest);
    size_t replayed = table.size / sizeof(long);
    CANARY("log_not_synced", replayed > 0);
    // The output of a merge comes first in its manifest, so this one was written but not committed.
    CANARY("manifest_before_segment", newest[FILE_MERGED] > store.manifest.segments[0].number);
    // Only a recovery or a shutdown writes a segment with a higher number than all logs.
    CANARY("recovery_removes_logs_early", replayed > 0, newest[FILE_FLUSHED] > newest[FILE_LOG]);

    segments_load(&store.manifest, &table);
    save_table(&table);
    buffer_free(&table);
    log_line("recovered %zu elements from the logs", replayed);
}
