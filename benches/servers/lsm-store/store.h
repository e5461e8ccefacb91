// A set of numbers in a log-structured store on one node. An element goes to a log and to the active table in memory.
// A full table is frozen and flushed to a segment, and compaction merges the segments. The manifest names the files
// that count. Left out: deletions, and more than two levels.
#pragma once

#include <pthread.h>
#include <stdbool.h>

#include "buffer.h"

// A run has only about a hundred additions, and should see many flushes and several compactions.
enum { TABLE_ELEMENTS_MAX = 6, COMPACTION_SEGMENTS_MIN = 3, SEGMENTS_MAX = 16 };
enum { RETRY_MICROSECONDS = 20000 };

enum file_kind { FILE_LOG, FILE_FLUSHED, FILE_MERGED, FILE_KINDS };

// All kinds of files share one sequence of numbers.
struct file {
    long number;
    long kind;
};

struct path {
    char text[32];
};

struct manifest {
    // The elements of all earlier logs are in segments.
    long first_log;
    long count;
    // The oldest comes first.
    struct file segments[SEGMENTS_MAX];
};

// A table is an array of `long`. No thread holds `lock` while it uses a file.
struct store {
    pthread_mutex_t lock;
    // For the background threads: a table was frozen, the manifest has changed, or the store stops.
    pthread_cond_t changed;
    pthread_cond_t scans_ended;
    bool is_stopping;
    long next_number;
    struct buffer active;
    struct buffer frozen;
    // While there is a frozen table: the number of its segment, and the first log with later elements.
    long frozen_segment;
    long log_after_frozen;
    // It is durable. To change it, take `manifest_lock` first, and then `lock`.
    struct manifest manifest;
    pthread_mutex_t manifest_lock;
    int scans;
};

extern struct store store;

// directory.c
struct path path_of(struct file file);
long take_number(void);
// Appends a `struct file` for each log and segment.
void list_files(struct buffer *files);
void remove_logs_before(long number);
void remove_unused_segments(void);

// segment.c
void segment_encode(struct buffer *content, const struct buffer *table);
bool segment_save(struct file segment, const struct buffer *table);
bool segment_is_whole(struct file segment);
void segments_load(const struct manifest *manifest, struct buffer *table);
void table_sort(struct buffer *table);

// manifest.c
void manifest_recover(void);
bool manifest_has(const struct manifest *manifest, struct file segment);
bool manifest_save(const struct manifest *manifest, struct file new_segment);

// commit.c
long add_element(long element);
void *run_committer(void *unused);
void stop_committer(void);

// background.c
bool flush_table(const struct buffer *table, long number, long next_log);
void *run_flusher(void *unused);
void *run_compactor(void *unused);

// recovery.c
void recover(void);

// connections.c
void *run_listener(void *address);
