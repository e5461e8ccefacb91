// Serves each client on a thread of its own.
#include <stdint.h>
#include <sys/socket.h>
#include <unistd.h>

#include "canary.h"
#include "logging.h"
#include "protocol.h"
#include "sockets.h"
#include "store.h"

enum { STACK_SIZE = 128 * 1024 };

static void copy_tables(struct buffer *elements) {
    buffer_append(elements, store.frozen.bytes, store.frozen.size);
    buffer_append(elements, store.active.bytes, store.active.size);
}

// The tables and the manifest have to be those of one moment, since a flush moves elements from one to the other.
static void scan(struct buffer *elements) {
    pthread_mutex_lock(&store.lock);
    struct manifest manifest = store.manifest;
    if (!BUG("scan_misses_flush")) {
        copy_tables(elements);
    }
    size_t from_tables = elements->size;
    store.scans++;
    pthread_mutex_unlock(&store.lock);

    segments_load(&manifest, elements);

    pthread_mutex_lock(&store.lock);
    CANARY("scan_misses_flush", from_tables > 0, store.manifest.first_log != manifest.first_log);
    if (BUG("scan_misses_flush")) {
        copy_tables(elements);
    }
    store.scans--;
    pthread_cond_signal(&store.scans_ended);
    pthread_mutex_unlock(&store.lock);
    table_sort(elements);
}

static bool serve_request(int socket, const struct request *request) {
    struct buffer elements = {0};
    long status = STATUS_REFUSED;
    if (request->kind == REQUEST_ADD) {
        status = add_element(request->value);
    } else if (request->kind == REQUEST_SCAN) {
        scan(&elements);
        status = STATUS_OK;
    }
    struct buffer output = {0};
    reply_append(&output, status, elements.bytes, elements.size / sizeof(long));
    bool is_sent = socket_send_all(socket, output.bytes, output.size);
    buffer_free(&elements);
    buffer_free(&output);
    return is_sent;
}

static void *run_connection(void *argument) {
    int socket = (intptr_t)argument;
    struct buffer input = {0};
    while (socket_receive_until(socket, &input, sizeof(struct request)) && serve_request(socket, input.bytes)) {
        buffer_drop_front(&input, sizeof(struct request));
    }
    buffer_free(&input);
    close(socket);
    return NULL;
}

void *run_listener(void *address) {
    pthread_attr_t attributes;
    pthread_attr_init(&attributes);
    pthread_attr_setdetachstate(&attributes, PTHREAD_CREATE_DETACHED);
    pthread_attr_setstacksize(&attributes, STACK_SIZE);
    int listener = socket_listen(address, CLIENT_PORT, 0);
    log_line("listening on %s", (char *)address);
    for (;;) {
        intptr_t socket = accept(listener, NULL, NULL);
        if (socket >= 0 && pthread_create(&(pthread_t){0}, &attributes, run_connection, (void *)socket) != 0) {
            close(socket);
        }
    }
}
