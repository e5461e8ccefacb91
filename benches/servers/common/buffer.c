#include "buffer.h"

#include <stdlib.h>
#include <string.h>

#include "logging.h"

void buffer_append(struct buffer *buffer, const void *bytes, size_t size) {
    if (size == 0) {
        return;
    }
    if (buffer->size + size > buffer->capacity) {
        buffer->capacity = 2 * (buffer->size + size);
        buffer->bytes = realloc(buffer->bytes, buffer->capacity);
        if (buffer->bytes == NULL) {
            fatal("out of memory");
        }
    }
    memcpy((char *)buffer->bytes + buffer->size, bytes, size);
    buffer->size += size;
}

void buffer_drop_front(struct buffer *buffer, size_t size) {
    buffer->size -= size;
    if (buffer->size > 0) {
        memmove(buffer->bytes, (char *)buffer->bytes + size, buffer->size);
    }
}

void buffer_free(struct buffer *buffer) {
    free(buffer->bytes);
    *buffer = (struct buffer){0};
}
