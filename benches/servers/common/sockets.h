// TCP sockets over IPv4.
#pragma once

#include <stdbool.h>

#include "buffer.h"

// `flags` is 0 or SOCK_NONBLOCK.
int socket_listen(const char *address, int port, int flags);
// Returns -1 after an error. With SOCK_NONBLOCK, the connection may still be on its way.
int socket_connect(const char *address, int port, int flags);

// These two are for blocking sockets, and return false if the connection has ended.
bool socket_send_all(int socket, const void *bytes, size_t size);
bool socket_receive_until(int socket, struct buffer *input, size_t size);

// Appends a `struct reply` and its values.
void reply_append(struct buffer *output, long status, const long *values, long count);
