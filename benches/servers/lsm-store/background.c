// The flusher and the compactor. Each writes a segment without a lock, and then changes the manifest.
#include <unistd.h>

#include "canary.h"
#include "files.h"
#include "logging.h"
#include "store.h"

// Puts the table into a segment, in the place of the frozen table and of all logs before `next_log`.
bool flush_table(const struct buffer *table, long number, long next_log) {
    struct file segment = {number, FILE_FLUSHED};
    if (!segment_save(segment, table)) {
        return false;
    }
    pthread_mutex_lock(&store.manifest_lock);
    struct manifest manifest = store.manifest;
    bool is_saved = false;
    if (manifest.count < SEGMENTS_MAX) {
        manifest.first_log = next_log;
        manifest.segments[manifest.count] = segment;
        manifest.count++;
        is_saved = manifest_save(&manifest, segment);
    }
    if (is_saved) {
        pthread_mutex_lock(&store.lock);
        store.manifest = manifest;
        buffer_free(&store.frozen);
        store.frozen_segment = 0;
        pthread_cond_broadcast(&store.changed);
        pthread_mutex_unlock(&store.lock);
    }
    pthread_mutex_unlock(&store.manifest_lock);
    if (is_saved) {
        log_line("flushed a table to %s", path_of(segment).text);
        remove_logs_before(next_log);
    }
    return is_saved;
}

void *run_flusher(void *unused) {
    for (;;) {
        pthread_mutex_lock(&store.lock);
        while (store.frozen.size == 0 && !store.is_stopping) {
            pthread_cond_wait(&store.changed, &store.lock);
        }
        bool is_stopping = store.is_stopping;
        pthread_mutex_unlock(&store.lock);
        if (is_stopping) {
            return unused;
        }
        // No other thread changes a frozen table.
        if (!flush_table(&store.frozen, store.frozen_segment, store.log_after_frozen)) {
            usleep(RETRY_MICROSECONDS);
        }
    }
}

// The inputs are the oldest segments. Those behind them were flushed during the merge.
static bool replace_inputs(const struct manifest *inputs, struct file output) {
    pthread_mutex_lock(&store.manifest_lock);
    struct manifest manifest = {.first_log = store.manifest.first_log, .count = 1, .segments = {output}};
    long kept = BUG("compaction_drops_new_segment") ? 0 : store.manifest.count - inputs->count;
    memcpy(&manifest.segments[1], &store.manifest.segments[inputs->count], kept * sizeof output);
    manifest.count += kept;
    bool is_saved = manifest_save(&manifest, output);
    CANARY("compaction_drops_new_segment", is_saved, store.manifest.count > inputs->count);
    if (is_saved) {
        pthread_mutex_lock(&store.lock);
        store.manifest = manifest;
        pthread_mutex_unlock(&store.lock);
    }
    pthread_mutex_unlock(&store.manifest_lock);
    return is_saved;
}

static bool save_output(const struct manifest *inputs, struct file output, const struct buffer *table) {
    if (BUG("manifest_before_segment")) {
        struct buffer content = {0};
        segment_encode(&content, table);
        int file = file_create(path_of(output).text);
        bool is_saved = file_write_all(file, &content) && replace_inputs(inputs, output);
        fsync(file);
        close(file);
        buffer_free(&content);
        return is_saved;
    }
    if (!segment_save(output, table)) {
        unlink(path_of(output).text);
        return false;
    }
    return replace_inputs(inputs, output);
}

static bool compact(const struct manifest *inputs) {
    struct file output = {take_number(), FILE_MERGED};
    log_line("merging %ld segments", inputs->count);
    struct buffer table = {0};
    segments_load(inputs, &table);
    bool is_saved = save_output(inputs, output, &table);
    buffer_free(&table);
    if (is_saved) {
        log_line("merged the segments into %s", path_of(output).text);
        remove_unused_segments();
    }
    return is_saved;
}

void *run_compactor(void *unused) {
    for (;;) {
        pthread_mutex_lock(&store.lock);
        while (store.manifest.count < COMPACTION_SEGMENTS_MIN && !store.is_stopping) {
            pthread_cond_wait(&store.changed, &store.lock);
        }
        bool is_stopping = store.is_stopping;
        struct manifest inputs = store.manifest;
        pthread_mutex_unlock(&store.lock);
        if (is_stopping) {
            return unused;
        }
        if (!compact(&inputs)) {
            usleep(RETRY_MICROSECONDS);
        }
    }
}
