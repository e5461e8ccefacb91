// The requests of this node's clients that wait for an answer, mostly from another node.
#pragma once

#include <stdbool.h>

#include "protocol.h"

enum { CALLS_MAX = 32 };

struct call {
    bool is_open;
    // Whether the request has left, and so may take effect.
    bool is_sent;
    // No other call has this number, not even after a restart. Modulo CALLS_MAX, it is the slot in `calls`.
    long ticket;
    long connection;
    long deadline;
    long retry_at;
    struct request request;
};

extern struct call calls[CALLS_MAX];

// Refuses the request if all slots are taken.
void call_open(long connection, const struct request *request, long timeout);
void call_answer(struct call *call, long status, const long *values, long count);
// Answers the calls whose time is over.
void calls_expire(void);
