#define _GNU_SOURCE
#include "network.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "logging.h"
#include "sockets.h"
#include "timers.h"

enum { PEER_PORT = 7001, NODES_MAX = 8, CONNECTIONS_MAX = 64, MESSAGE_SIZE_MAX = 1024 };
// After these times, a new connection gets through sooner than TCP's next attempt would.
enum { CONNECT_TIMEOUT = 250, SEND_TIMEOUT = 300 };

enum purpose { UNUSED, FROM_CLIENT, FROM_PEER, TO_PEER };

struct connection {
    enum purpose purpose;
    long number;
    int socket;
    long peer;
    bool is_connecting;
    long active_at;
    struct buffer input;
    struct buffer output;
};

static struct connection connections[CONNECTIONS_MAX];
static long connections_opened;
static const char *node_addresses[NODES_MAX];
static struct handlers server;
static int client_listener;
static int peer_listener;

void network_start(long self, char *addresses, int count, struct handlers handlers) {
    for (int node = 0; node < count; node++) {
        node_addresses[node] = strsep(&addresses, ",");
    }
    if (node_addresses[count - 1] == NULL || addresses != NULL || self < 0 || self >= count) {
        fatal("expected %d addresses, and a number of a node below that", count);
    }
    server = handlers;
    client_listener = socket_listen(node_addresses[self], CLIENT_PORT, SOCK_NONBLOCK);
    peer_listener = socket_listen(node_addresses[self], PEER_PORT, SOCK_NONBLOCK);
    timers_read_clock();
    log_line("listening on %s", node_addresses[self]);
}

static void close_connection(struct connection *connection) {
    if (connection->purpose == TO_PEER && !connection->is_connecting) {
        log_line("lost the connection to node %ld", connection->peer);
    }
    close(connection->socket);
    buffer_free(&connection->input);
    buffer_free(&connection->output);
    *connection = (struct connection){0};
}

// A peer that lost power never closes its connection, so a full table gives up the one that was silent longest.
static struct connection *add_connection(enum purpose purpose, int socket) {
    struct connection *chosen = connections;
    for (int slot = 0; slot < CONNECTIONS_MAX && chosen->purpose != UNUSED; slot++) {
        if (connections[slot].purpose == UNUSED || connections[slot].active_at < chosen->active_at) {
            chosen = &connections[slot];
        }
    }
    if (chosen->purpose != UNUSED) {
        close_connection(chosen);
    }
    connections_opened++;
    *chosen = (struct connection){.purpose = purpose, .number = connections_opened, .socket = socket, .active_at = now};
    return chosen;
}

static struct connection *find_connection(long number) {
    for (int slot = 0; slot < CONNECTIONS_MAX; slot++) {
        if (connections[slot].number == number) {
            return &connections[slot];
        }
    }
    return NULL;
}

static void flush_output(struct connection *connection) {
    if (connection->is_connecting || connection->output.size == 0) {
        return;
    }
    ssize_t sent = send(connection->socket, connection->output.bytes, connection->output.size, MSG_NOSIGNAL);
    if (sent >= 0) {
        buffer_drop_front(&connection->output, sent);
        connection->active_at = now;
    } else if (errno != EAGAIN) {
        close_connection(connection);
    }
}

static struct connection *connection_to(long peer) {
    for (struct connection *known = connections; known < connections + CONNECTIONS_MAX; known++) {
        if (known->purpose == TO_PEER && known->peer == peer) {
            if (!known->is_connecting || now < known->active_at + CONNECT_TIMEOUT) {
                return known;
            }
            close_connection(known);
        }
    }
    int socket = socket_connect(node_addresses[peer], PEER_PORT, SOCK_NONBLOCK);
    if (socket < 0) {
        return NULL;
    }
    setsockopt(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, &(int){SEND_TIMEOUT}, sizeof(int));
    struct connection *connection = add_connection(TO_PEER, socket);
    connection->peer = peer;
    connection->is_connecting = true;
    return connection;
}

void network_send(long peer, const void *message) {
    struct connection *connection = connection_to(peer);
    if (connection != NULL) {
        buffer_append(&connection->output, message, server.message_size);
        flush_output(connection);
    }
}

void network_reply(long number, long status, const long *values, long count) {
    struct connection *connection = find_connection(number);
    if (connection != NULL) {
        reply_append(&connection->output, status, values, count);
        flush_output(connection);
    }
}

static void receive_input(struct connection *connection) {
    char block[4096];
    ssize_t received = recv(connection->socket, block, sizeof block, 0);
    if (received <= 0) {
        if (received == 0 || errno != EAGAIN) {
            close_connection(connection);
        }
        return;
    }
    buffer_append(&connection->input, block, received);
    connection->active_at = now;

    // A handler may close this connection, so it gets a copy of the message.
    long number = connection->number;
    bool is_client = connection->purpose == FROM_CLIENT;
    size_t size = is_client ? sizeof(struct request) : server.message_size;
    while (connection->number == number && connection->input.size >= size) {
        union {
            struct request request;
            char message[MESSAGE_SIZE_MAX];
        } copy;
        memcpy(&copy, connection->input.bytes, size);
        buffer_drop_front(&connection->input, size);
        if (is_client) {
            server.request(number, &copy.request);
        } else {
            server.message(number, copy.message);
        }
    }
}

static void handle_events(struct connection *connection, short events) {
    if (events & (POLLIN | POLLERR | POLLHUP)) {
        receive_input(connection);
    } else if (events & POLLOUT) {
        if (connection->is_connecting) {
            log_line("connected to node %ld", connection->peer);
        }
        connection->is_connecting = false;
        flush_output(connection);
    }
}

static void accept_connection(const struct pollfd *listener, enum purpose purpose) {
    int socket = listener->revents ? accept4(listener->fd, NULL, NULL, SOCK_NONBLOCK) : -1;
    if (socket >= 0) {
        add_connection(purpose, socket);
    }
}

void network_wait(void) {
    struct pollfd polled[2 + CONNECTIONS_MAX] = {{client_listener, POLLIN, 0}, {peer_listener, POLLIN, 0}};
    long numbers[2 + CONNECTIONS_MAX];
    int count = 2;
    for (struct connection *connection = connections; connection < connections + CONNECTIONS_MAX; connection++) {
        if (connection->purpose != UNUSED) {
            short events = connection->output.size > 0 ? POLLIN | POLLOUT : POLLIN;
            polled[count] = (struct pollfd){.fd = connection->socket, .events = events};
            numbers[count] = connection->number;
            count++;
        }
    }
    poll(polled, count, timers_sleep_duration());
    timers_read_clock();
    for (int position = 2; position < count; position++) {
        struct connection *connection = find_connection(numbers[position]);
        if (connection != NULL && polled[position].revents != 0) {
            handle_events(connection, polled[position].revents);
        }
    }
    accept_connection(&polled[0], FROM_CLIENT);
    accept_connection(&polled[1], FROM_PEER);
}
