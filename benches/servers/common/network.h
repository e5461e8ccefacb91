// The event loop of a server with one thread. Each node opens one connection to each peer, and only sends on it.
// Messages have one size. They are lost when a connection breaks, and those of an old connection may arrive late.
#pragma once

#include <stddef.h>

#include "protocol.h"

// No two connections of a process have the same number.
struct handlers {
    void (*request)(long connection, const struct request *request);
    void (*message)(long connection, const void *message);
    size_t message_size;
};

// `addresses` has those of all `count` nodes, with commas between them.
void network_start(long self, char *addresses, int count, struct handlers handlers);
// Sleeps until something arrives or a deadline is due, reads the clock, and calls the handlers.
void network_wait(void);
void network_send(long peer, const void *message);
// Does nothing if the client has gone.
void network_reply(long connection, long status, const long *values, long count);
