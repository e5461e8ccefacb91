#include "files.h"

#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "logging.h"

// FNV-1a. It is not zero for a run of zeros, which is what a lost sector reads as.
static uint64_t checksum(const void *bytes, size_t size) {
    uint64_t hash = 0xcbf29ce484222325;
    for (size_t position = 0; position < size; position++) {
        hash = (hash ^ ((const unsigned char *)bytes)[position]) * 0x100000001b3;
    }
    return hash;
}

static bool is_intact(const char *record, size_t size) {
    uint64_t expected = checksum(record, size);
    return memcmp(record + size, &expected, sizeof expected) == 0;
}

void record_append(struct buffer *content, const void *record, size_t size) {
    uint64_t sum = checksum(record, size);
    buffer_append(content, record, size);
    buffer_append(content, &sum, sizeof sum);
}

bool record_read(const struct buffer *content, size_t *position, void *record, size_t size) {
    size_t end = *position + size + CHECKSUM_SIZE;
    if (end > content->size || !is_intact((char *)content->bytes + *position, size)) {
        return false;
    }
    memcpy(record, (char *)content->bytes + *position, size);
    *position = end;
    return true;
}

bool record_is_whole(const struct buffer *content) {
    return content->size >= CHECKSUM_SIZE && is_intact(content->bytes, content->size - CHECKSUM_SIZE);
}

bool file_read(const char *path, struct buffer *content) {
    int file = open(path, O_RDONLY);
    if (file < 0 && errno == ENOENT) {
        return false;
    }
    char block[4096];
    ssize_t size;
    while ((size = read(file, block, sizeof block)) > 0) {
        buffer_append(content, block, size);
    }
    if (size < 0) {
        fatal("cannot read %s: %m", path);
    }
    close(file);
    return true;
}

int file_create(const char *path) {
    return open(path, O_WRONLY | O_CREAT | O_TRUNC | O_APPEND, 0644);
}

size_t file_write(int file, const void *bytes, size_t size) {
    size_t done = 0;
    while (done < size) {
        ssize_t written = write(file, (const char *)bytes + done, size - done);
        if (written <= 0) {
            break;
        }
        done += written;
    }
    return done;
}

bool file_write_all(int file, const struct buffer *content) {
    return file_write(file, content->bytes, content->size) == content->size;
}

bool file_save(const char *path, const struct buffer *content) {
    int file = file_create(path);
    if (file < 0) {
        return false;
    }
    bool is_saved = file_write_all(file, content) && fsync(file) == 0;
    close(file);
    return is_saved;
}

bool file_replace(const char *temporary, const char *path, const struct buffer *content) {
    return file_save(temporary, content) && rename(temporary, path) == 0 && directory_sync();
}

bool file_sync(const char *path) {
    int file = open(path, O_RDONLY);
    if (file < 0) {
        return false;
    }
    bool is_synced = fsync(file) == 0;
    close(file);
    return is_synced;
}

bool directory_sync(void) {
    return file_sync(".");
}
