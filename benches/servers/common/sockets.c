#include "sockets.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include "logging.h"
#include "protocol.h"

static struct sockaddr_in parse_address(const char *address, int port) {
    struct sockaddr_in parsed = {.sin_family = AF_INET, .sin_port = htons(port)};
    if (inet_pton(AF_INET, address, &parsed.sin_addr) != 1) {
        fatal("%s is no IPv4 address", address);
    }
    return parsed;
}

int socket_listen(const char *address, int port, int flags) {
    struct sockaddr_in own = parse_address(address, port);
    int listener = socket(AF_INET, SOCK_STREAM | flags, 0);
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    if (bind(listener, (struct sockaddr *)&own, sizeof own) != 0 || listen(listener, 64) != 0) {
        fatal("cannot listen on port %d: %m", port);
    }
    return listener;
}

int socket_connect(const char *address, int port, int flags) {
    struct sockaddr_in target = parse_address(address, port);
    int connection = socket(AF_INET, SOCK_STREAM | flags, 0);
    if (connection < 0) {
        return -1;
    }
    setsockopt(connection, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    if (connect(connection, (struct sockaddr *)&target, sizeof target) != 0 && errno != EINPROGRESS) {
        close(connection);
        return -1;
    }
    return connection;
}

bool socket_send_all(int socket, const void *bytes, size_t size) {
    for (size_t done = 0; done < size;) {
        ssize_t sent = send(socket, (const char *)bytes + done, size - done, MSG_NOSIGNAL);
        if (sent <= 0) {
            return false;
        }
        done += sent;
    }
    return true;
}

bool socket_receive_until(int socket, struct buffer *input, size_t size) {
    while (input->size < size) {
        char block[4096];
        ssize_t received = recv(socket, block, sizeof block, 0);
        if (received <= 0) {
            return false;
        }
        buffer_append(input, block, received);
    }
    return true;
}

void reply_append(struct buffer *output, long status, const long *values, long count) {
    struct reply reply = {.status = status, .count = count};
    buffer_append(output, &reply, sizeof reply);
    buffer_append(output, values, count * sizeof *values);
}
