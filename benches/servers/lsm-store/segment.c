// A segment is one record with sorted elements. It never changes.
#include <stdlib.h>

#include "files.h"
#include "logging.h"
#include "store.h"

static int compare_elements(const void *left, const void *right) {
    long first = *(const long *)left;
    long second = *(const long *)right;
    return (first > second) - (first < second);
}

// Also drops repeated elements.
void table_sort(struct buffer *table) {
    long *elements = table->bytes;
    size_t count = table->size / sizeof *elements;
    if (count == 0) {
        return;
    }
    qsort(elements, count, sizeof *elements, compare_elements);
    size_t kept = 1;
    for (size_t position = 1; position < count; position++) {
        if (elements[position] != elements[kept - 1]) {
            elements[kept] = elements[position];
            kept++;
        }
    }
    table->size = kept * sizeof *elements;
}

void segment_encode(struct buffer *content, const struct buffer *table) {
    struct buffer sorted = {0};
    buffer_append(&sorted, table->bytes, table->size);
    table_sort(&sorted);
    record_append(content, sorted.bytes, sorted.size);
    buffer_free(&sorted);
}

// The name has to be durable before a manifest has it.
bool segment_save(struct file segment, const struct buffer *table) {
    struct buffer content = {0};
    segment_encode(&content, table);
    bool is_saved = file_save(path_of(segment).text, &content) && directory_sync();
    if (!is_saved) {
        log_line("cannot save the segment %s: %m", path_of(segment).text);
    }
    buffer_free(&content);
    return is_saved;
}

bool segment_is_whole(struct file segment) {
    struct buffer content = {0};
    bool is_whole = file_read(path_of(segment).text, &content) && record_is_whole(&content);
    buffer_free(&content);
    return is_whole;
}

void segments_load(const struct manifest *manifest, struct buffer *table) {
    for (long position = 0; position < manifest->count; position++) {
        struct path path = path_of(manifest->segments[position]);
        struct buffer content = {0};
        if (!file_read(path.text, &content) || !record_is_whole(&content)) {
            fatal("the segment %s is missing or corrupt", path.text);
        }
        buffer_append(table, content.bytes, content.size - CHECKSUM_SIZE);
        buffer_free(&content);
    }
}
