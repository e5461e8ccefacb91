// Files in the working directory, and the records in them. A record is its bytes, followed by their checksum.
// After a result of false or -1, `errno` has the reason.
#pragma once

#include <stdbool.h>

#include "buffer.h"

enum { CHECKSUM_SIZE = 8 };

void record_append(struct buffer *content, const void *record, size_t size);
// Reads the record at the position, and moves behind it. Returns false at the end, and at a torn record.
bool record_read(const struct buffer *content, size_t *position, void *record, size_t size);
// Whether the content is exactly one intact record.
bool record_is_whole(const struct buffer *content);

// Appends the file to the content. Returns false if there is no such file.
bool file_read(const char *path, struct buffer *content);
// Returns the descriptor of an empty file, for appends.
int file_create(const char *path);
// Goes on after short writes. Returns the number of bytes written, which is less than the size only after an error.
size_t file_write(int file, const void *bytes, size_t size);
bool file_write_all(int file, const struct buffer *content);
// Creates, writes and syncs a file. Its name is not durable yet.
bool file_save(const char *path, const struct buffer *content);
// Saves the content under the temporary name, renames it, and syncs the directory.
bool file_replace(const char *temporary, const char *path, const struct buffer *content);
bool file_sync(const char *path);
bool directory_sync(void);
