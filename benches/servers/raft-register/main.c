// Starts a node, and passes each message to its handler.
#include <stdlib.h>

#include "canary.h"
#include "logging.h"
#include "network.h"
#include "raft.h"

struct node node = {.leader = NOBODY, .vote = NOBODY};

void send_message(long peer, struct message message) {
    message.from = node.self;
    message.term = node.term;
    network_send(peer, &message);
}

static void handle_message(long connection, const void *bytes) {
    static void (*const handlers[])(const struct message *) = {
        [VOTE] = handle_vote,       [VOTE_REPLY] = handle_vote_reply,
        [APPEND] = handle_append,   [APPEND_REPLY] = handle_append_reply,
        [CHUNK] = handle_chunk,     [CHUNK_REPLY] = handle_chunk_reply,
        [FORWARD] = handle_forward, [FORWARD_REPLY] = handle_forward_reply,
    };
    (void)connection;
    const struct message *message = bytes;
    if (message->term > node.term) {
        follow(message->term, NOBODY);
    }
    if (message->term == node.term || message->kind == FORWARD || message->kind == FORWARD_REPLY) {
        handlers[message->kind](message);
    } else if (message->kind == APPEND || message->kind == CHUNK) {
        // The reply tells a deposed leader the new term. It has no round, since it must not confirm a read.
        send_message(message->from, (struct message){.kind = APPEND_REPLY});
    }
}

int main(int count, char **arguments) {
    if (count != 3) {
        fatal("usage: raft-register ID ADDRESS,ADDRESS,ADDRESS");
    }
    bug_select();
    node.self = atol(arguments[1]);
    snapshot_recover();
    wal_recover();
    struct handlers handlers = {handle_request, handle_message, sizeof(struct message)};
    network_start(node.self, arguments[2], NODES, handlers);
    follow(node.term, NOBODY);
    for (;;) {
        network_wait();
        election_tick();
        requests_tick();
        snapshot_take_if_due();
    }
}
