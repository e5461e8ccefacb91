// Copies entries to the followers, and commits them. A reply that shows progress brings the next batch, and a
// heartbeat repeats the last one.
#include "canary.h"
#include "logging.h"
#include "numbers.h"
#include "raft.h"
#include "timers.h"

// How far this node would have committed if it had taken each leader's commit index for its whole log.
static long unchecked_commit;

static void send_append(long peer) {
    struct progress *progress = &node.progress[peer];
    progress->heartbeat_at = deadline_after(HEARTBEAT_INTERVAL);
    if (progress->next <= node.base_index) {
        send_chunk(peer);
        return;
    }
    node.round++;
    struct message message = {
        .kind = APPEND,
        .index = progress->next - 1,
        .index_term = term_at(progress->next - 1),
        .commit = node.commit,
        .acknowledged = progress->match,
        .round = node.round,
        .count = MIN(BATCH_MAX, last_index() + 1 - progress->next),
    };
    for (long position = 0; position < message.count; position++) {
        message.entries[position] = *entry_at(progress->next + position);
    }
    send_message(peer, message);
}

void broadcast_appends(void) {
    for (long peer = 0; peer < NODES; peer++) {
        if (peer != node.self) {
            send_append(peer);
        }
    }
}

void send_heartbeats(void) {
    for (long peer = 0; peer < NODES; peer++) {
        if (peer != node.self && is_due(node.progress[peer].heartbeat_at)) {
            send_append(peer);
        }
    }
}

// The leader syncs while the entry travels. It reads no reply before its sync has ended.
void propose(const struct request *request) {
    log_put(last_index() + 1, &(struct entry){node.term, *request});
    for (long peer = 0; peer < NODES; peer++) {
        if (peer != node.self && node.progress[peer].next == last_index()) {
            send_append(peer);
        }
    }
    wal_save_entries(last_index());
}

static void commit_up_to(long index) {
    while (node.commit < index) {
        node.commit++;
        apply_entry(node.commit);
    }
}

void reply_to_append(const struct message *message, bool is_accepted, long index) {
    struct message reply = {.kind = APPEND_REPLY, .is_accepted = is_accepted, .index = index, .round = message->round};
    send_message(message->from, reply);
}

static void drop_conflicting_entries(long index) {
    CANARY("commit_beyond_match", index <= unchecked_commit);
    if (index <= node.commit) {
        fatal("the leader contradicts a committed entry");
    }
    log_line("truncating the log at index %ld", index);
}

static void store_entries(const struct message *message) {
    long first_new = 0;
    for (long position = 0; position < message->count; position++) {
        long index = message->index + 1 + position;
        if (has_entry(index, message->entries[position].term)) {
            continue;
        }
        if (index <= last_index()) {
            drop_conflicting_entries(index);
        }
        log_put(index, &message->entries[position]);
        first_new = first_new == 0 ? index : first_new;
    }
    if (first_new != 0) {
        wal_save_entries(first_new);
    }
}

void handle_append(const struct message *message) {
    follow(message->term, message->from);
    if (message->acknowledged > last_index()) {
        fatal("the log lacks entries that this node has acknowledged");
    }
    if (!has_entry(message->index, message->index_term)) {
        // Committed entries are the same everywhere, so the leader can go on behind them.
        reply_to_append(message, message->index < node.base_index, node.commit);
        return;
    }
    store_entries(message);
    // Entries behind this batch may be those of a deposed leader.
    long match = message->index + message->count;
    unchecked_commit = MAX(unchecked_commit, MIN(message->commit, last_index()));
    commit_up_to(MIN(message->commit, BUG("commit_beyond_match") ? last_index() : match));
    reply_to_append(message, true, match);
}

void handle_append_reply(const struct message *message) {
    struct progress *progress = &node.progress[message->from];
    if (node.role != LEADER || message->round == 0) {
        return;
    }
    progress->round = MAX(progress->round, message->round);
    if (message->is_accepted) {
        progress->match = MAX(progress->match, message->index);
        // One follower and the leader are a majority.
        if (progress->match > node.commit && term_at(progress->match) == node.term) {
            commit_up_to(progress->match);
        }
    }
    long next = MAX(progress->match, message->index) + 1;
    if (next != progress->next) {
        progress->next = next;
        if (next <= last_index()) {
            send_append(message->from);
        }
    }
}
