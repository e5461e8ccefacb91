// The entries in memory.
#include "logging.h"
#include "raft.h"

long last_index(void) {
    return node.base_index + node.entries.size / sizeof(struct entry);
}

struct entry *entry_at(long index) {
    if (index <= node.base_index || index > last_index()) {
        fatal("entry %ld is outside of the log", index);
    }
    return (struct entry *)node.entries.bytes + (index - node.base_index - 1);
}

long term_at(long index) {
    return index == node.base_index ? node.base_term : entry_at(index)->term;
}

bool has_entry(long index, long term) {
    return index >= node.base_index && index <= last_index() && term_at(index) == term;
}

// Drops the entries from this index on, and appends the new one.
void log_put(long index, const struct entry *entry) {
    if (index <= node.base_index || index > last_index() + 1) {
        fatal("entry %ld does not fit the log", index);
    }
    node.entries.size = (index - node.base_index - 1) * sizeof *entry;
    buffer_append(&node.entries, entry, sizeof *entry);
}

// Later entries stay only if they follow this very entry.
void log_start_behind(long index, long term) {
    size_t size = has_entry(index, term) ? (index - node.base_index) * sizeof(struct entry) : node.entries.size;
    buffer_drop_front(&node.entries, size);
    node.base_index = index;
    node.base_term = term;
}
