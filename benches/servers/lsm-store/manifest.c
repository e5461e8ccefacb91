// The manifest is one record, and each change replaces the whole file.
#include <unistd.h>

#include "canary.h"
#include "files.h"
#include "logging.h"
#include "store.h"

void manifest_recover(void) {
    struct buffer content = {0};
    bool exists = file_read("manifest", &content);
    if (exists && !record_read(&content, &(size_t){0}, &store.manifest, sizeof store.manifest)) {
        fatal("the manifest is corrupt");
    }
    content.size = 0;
    bool was_interrupted = file_read("manifest.new", &content);
    bool is_whole = record_is_whole(&content);
    CANARY("manifest_renamed_before_sync", was_interrupted, !is_whole);
    buffer_free(&content);
}

bool manifest_has(const struct manifest *manifest, struct file segment) {
    for (long position = 0; position < manifest->count; position++) {
        if (manifest->segments[position].number == segment.number) {
            return true;
        }
    }
    return false;
}

static bool write_and_rename(const struct buffer *content) {
    int file = file_create("manifest.new");
    bool is_done = file >= 0 && file_write_all(file, content);
    if (BUG("manifest_renamed_before_sync")) {
        is_done = is_done && rename("manifest.new", "manifest") == 0 && fsync(file) == 0;
    } else {
        is_done = is_done && fsync(file) == 0 && rename("manifest.new", "manifest") == 0;
    }
    close(file);
    return is_done;
}

// After a result of false, the old manifest is in force, and the new segment is gone.
bool manifest_save(const struct manifest *manifest, struct file new_segment) {
    struct buffer content = {0};
    record_append(&content, manifest, sizeof *manifest);
    bool is_renamed = write_and_rename(&content);
    buffer_free(&content);
    if (is_renamed && directory_sync()) {
        return true;
    }
    log_line("cannot save the manifest: %m");
    // After the rename, the next start may find either manifest, and needs the segments of both.
    CANARY("failed_commit_removes_segment", is_renamed);
    if (!is_renamed || BUG("failed_commit_removes_segment")) {
        unlink(path_of(new_segment).text);
    }
    if (is_renamed) {
        fatal("the manifest on the disk is in doubt");
    }
    return false;
}
