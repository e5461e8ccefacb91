// Takes snapshots, and sends them to followers in chunks, one at a time.
#include <string.h>

#include "canary.h"
#include "files.h"
#include "logging.h"
#include "numbers.h"
#include "raft.h"

// The snapshot that this follower is receiving.
static long incoming_index;
static struct buffer incoming;

static void restore(const struct snapshot *snapshot) {
    node.snapshot = *snapshot;
    node.registers = snapshot->registers;
    node.commit = snapshot->index;
}

static struct snapshot decode(const struct buffer *content) {
    struct snapshot snapshot;
    if (!record_read(content, &(size_t){0}, &snapshot, sizeof snapshot)) {
        fatal("the snapshot is corrupt");
    }
    return snapshot;
}

void snapshot_recover(void) {
    struct buffer content = {0};
    if (file_read("snapshot", &content)) {
        struct snapshot snapshot = decode(&content);
        restore(&snapshot);
        log_line("loaded the snapshot at index %ld", snapshot.index);
    }
    buffer_free(&content);
}

// A failure before the rename leaves the old snapshot in force. After it, nobody knows which one is.
static bool save(const struct snapshot *snapshot) {
    struct buffer content = {0};
    record_append(&content, snapshot, sizeof *snapshot);
    bool is_saved = file_save("snapshot.new", &content);
    if (!is_saved) {
        log_line("cannot save a snapshot: %m");
    } else if (rename("snapshot.new", "snapshot") != 0 || !directory_sync()) {
        fatal("cannot replace the snapshot: %m");
    }
    buffer_free(&content);
    return is_saved;
}

static void compact_log(const struct snapshot *snapshot) {
    log_start_behind(snapshot->index, snapshot->term);
    wal_compact();
}

void snapshot_take_if_due(void) {
    static long tried_at;
    if (node.commit < node.snapshot.index + SNAPSHOT_INTERVAL || node.commit == tried_at) {
        return;
    }
    tried_at = node.commit;
    struct snapshot snapshot = {node.commit, term_at(node.commit), node.registers};
    if (BUG("log_cut_before_snapshot")) {
        compact_log(&snapshot);
    }
    if (!save(&snapshot)) {
        return;
    }
    node.snapshot = snapshot;
    log_line("saved a snapshot at index %ld", snapshot.index);
    if (!BUG("log_cut_before_snapshot")) {
        compact_log(&snapshot);
    }
}

void send_chunk(long peer) {
    struct progress *progress = &node.progress[peer];
    if (progress->transfer_index != node.snapshot.index) {
        progress->transfer_index = node.snapshot.index;
        progress->transfer_offset = 0;
        log_line("sending the snapshot at index %ld to node %ld", node.snapshot.index, peer);
    }
    struct buffer content = {0};
    record_append(&content, &node.snapshot, sizeof node.snapshot);
    node.round++;
    struct message message = {
        .kind = CHUNK,
        .index = node.snapshot.index,
        .index_term = node.snapshot.term,
        .round = node.round,
        .count = MIN(CHUNK_SIZE, (long)content.size - progress->transfer_offset),
        .chunk = {.offset = progress->transfer_offset, .total = content.size},
    };
    memcpy(message.chunk.bytes, (char *)content.bytes + message.chunk.offset, message.count);
    buffer_free(&content);
    send_message(peer, message);
}

static void install(const struct message *message) {
    struct snapshot snapshot = decode(&incoming);
    // After a failure, the leader's next copy of the last chunk brings another attempt.
    bool is_saved = save(&snapshot);
    if (is_saved) {
        incoming.size = 0;
        restore(&snapshot);
        compact_log(&snapshot);
        log_line("installed the snapshot at index %ld", snapshot.index);
    }
    CANARY("failed_install_acknowledged", !is_saved, snapshot.index > last_index());
    if (is_saved || BUG("failed_install_acknowledged")) {
        reply_to_append(message, true, snapshot.index);
    }
}

void handle_chunk(const struct message *message) {
    follow(message->term, message->from);
    if (message->index <= node.commit || has_entry(message->index, message->index_term)) {
        reply_to_append(message, true, message->index);
        return;
    }
    if (message->index != incoming_index) {
        incoming_index = message->index;
        incoming.size = 0;
        log_line("receiving the snapshot at index %ld", message->index);
    }
    // The earlier chunks are gone if this node has restarted.
    long offset = message->chunk.offset;
    CANARY("chunk_gap_unchecked", offset > (long)incoming.size);
    while (BUG("chunk_gap_unchecked") && offset > (long)incoming.size) {
        buffer_append(&incoming, "", 1);
    }
    if (offset == (long)incoming.size) {
        buffer_append(&incoming, message->chunk.bytes, message->count);
    }
    if ((long)incoming.size == message->chunk.total) {
        install(message);
        return;
    }
    struct message reply = {.kind = CHUNK_REPLY, .index = message->index, .round = message->round};
    reply.chunk.offset = incoming.size;
    send_message(message->from, reply);
}

void handle_chunk_reply(const struct message *message) {
    struct progress *progress = &node.progress[message->from];
    if (node.role != LEADER) {
        return;
    }
    progress->round = MAX(progress->round, message->round);
    bool is_current = progress->next <= node.base_index && message->index == progress->transfer_index;
    if (is_current && message->chunk.offset != progress->transfer_offset) {
        progress->transfer_offset = message->chunk.offset;
        send_chunk(message->from);
    }
}
