// Registers that three nodes replicate with Raft. A follower forwards the requests of its clients to the leader, and
// reads use a read index. Left out: pre-vote, leases and changes of members.
#pragma once

#include <stdbool.h>

#include "buffer.h"
#include "protocol.h"

enum { NODES = 3, NOBODY = -1, KEYS = 8 };
// A run has only about a hundred entries, and should see several snapshots and transfers of several messages.
enum { SNAPSHOT_INTERVAL = 12, BATCH_MAX = 3, CHUNK_SIZE = 64 };
enum { HEARTBEAT_INTERVAL = 50, ELECTION_TIMEOUT_MIN = 150, ELECTION_TIMEOUT_MAX = 280, REQUEST_TIMEOUT = 400 };

// A new leader's first entry has a read, which changes nothing.
struct entry {
    long term;
    struct request request;
};

struct registers {
    long has_value[KEYS];
    long value[KEYS];
};

struct snapshot {
    long index;
    long term;
    struct registers registers;
};

enum message_kind { VOTE, VOTE_REPLY, APPEND, APPEND_REPLY, CHUNK, CHUNK_REPLY, FORWARD, FORWARD_REPLY };

struct message {
    long kind;
    long from;
    long term;
    // The candidate's last entry, the entry before those of an APPEND, or the last one of a snapshot. In an
    // APPEND_REPLY, the index up to which the follower's log is known to match.
    long index;
    long index_term;
    long is_accepted;
    long commit;
    // The highest index that the receiver has acknowledged to this leader.
    long acknowledged;
    // Numbers the leader's messages, and comes back in the replies.
    long round;
    // The number of entries, of bytes in the chunk, or of values in a FORWARD_REPLY.
    long count;
    union {
        struct entry entries[BATCH_MAX];
        struct {
            long offset;
            long total;
            char bytes[CHUNK_SIZE];
        } chunk;
        struct {
            long ticket;
            struct request request;
            long status;
            long value;
        } call;
    };
};

enum role { FOLLOWER, CANDIDATE, LEADER };

// What the leader knows of a follower.
struct progress {
    long next;
    long match;
    long round;
    long heartbeat_at;
    // The snapshot that is on its way, and how many of its bytes have arrived.
    long transfer_index;
    long transfer_offset;
};

struct node {
    long self;
    enum role role;
    long leader;
    long term;
    long vote;
    // The term of a recovered vote behind which the log had no other record; otherwise 0.
    long trailing_vote_term;
    // The log has the entries behind this one.
    long base_index;
    long base_term;
    struct buffer entries;
    // Committed entries are applied at once.
    long commit;
    struct registers registers;
    struct snapshot snapshot;
    long round;
    struct progress progress[NODES];
};

extern struct node node;

// main.c
void send_message(long peer, struct message message);

// log.c: the entries in memory.
long last_index(void);
struct entry *entry_at(long index);
long term_at(long index);
bool has_entry(long index, long term);
void log_put(long index, const struct entry *entry);
void log_start_behind(long index, long term);

// wal.c: the term, the vote and the entries on the disk.
void wal_save_term(void);
void wal_save_vote(void);
void wal_save_entries(long first);
void wal_compact(void);
void wal_recover(void);

// snapshot.c
void snapshot_recover(void);
void snapshot_take_if_due(void);
void send_chunk(long peer);
void handle_chunk(const struct message *message);
void handle_chunk_reply(const struct message *message);

// election.c
void follow(long term, long leader);
void election_tick(void);
void handle_vote(const struct message *message);
void handle_vote_reply(const struct message *message);

// replication.c
void propose(const struct request *request);
void broadcast_appends(void);
void send_heartbeats(void);
void reply_to_append(const struct message *message, bool is_accepted, long index);
void handle_append(const struct message *message);
void handle_append_reply(const struct message *message);

// requests.c
long execute(struct registers *registers, const struct request *request);
void apply_entry(long index);
void requests_tick(void);
void handle_request(long connection, const struct request *request);
void handle_forward(const struct message *message);
void handle_forward_reply(const struct message *message);
