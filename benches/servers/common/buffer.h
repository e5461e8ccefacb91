// A growing array of bytes. A zeroed one is empty.
#pragma once

#include <stddef.h>

struct buffer {
    void *bytes;
    size_t size;
    size_t capacity;
};

void buffer_append(struct buffer *buffer, const void *bytes, size_t size);
void buffer_drop_front(struct buffer *buffer, size_t size);
// Leaves the buffer empty and usable.
void buffer_free(struct buffer *buffer);
