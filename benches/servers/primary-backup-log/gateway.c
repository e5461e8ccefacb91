// Serves the clients of a broker. A poll reads the broker's own committed entries. A message goes to the primary until
// it is committed, and the primary recognizes its copies.
#include "calls.h"
#include "cluster.h"
#include "network.h"
#include "numbers.h"
#include "timers.h"

// All keys share the log, so the offsets of one key have gaps.
static void serve_poll(long connection, const struct request *request) {
    struct buffer pairs = {0};
    for (long offset = MAX(0, request->value); offset < broker.watermark; offset++) {
        const struct entry *entry = entry_at(offset);
        if (entry->key == request->key) {
            buffer_append(&pairs, (long[]){offset, entry->value}, 2 * sizeof(long));
        }
    }
    network_reply(connection, STATUS_OK, pairs.bytes, pairs.size / sizeof(long));
    buffer_free(&pairs);
}

void handle_request(long connection, const struct request *request) {
    if (request->kind == REQUEST_SEND) {
        call_open(connection, request, REQUEST_TIMEOUT);
    } else if (request->kind == REQUEST_POLL && broker.serves_polls) {
        serve_poll(connection, request);
    } else {
        network_reply(connection, STATUS_REFUSED, NULL, 0);
    }
}

void handle_produced(const struct message *message) {
    struct call *call = &calls[message->entry.ticket % CALLS_MAX];
    if (call->is_open && call->ticket == message->entry.ticket) {
        call_answer(call, message->status, &message->offset, 1);
    }
}

void gateway_retry_now(void) {
    for (struct call *call = calls; call < calls + CALLS_MAX; call++) {
        call->retry_at = now;
    }
}

void gateway_tick(void) {
    calls_expire();
    for (struct call *call = calls; call < calls + CALLS_MAX; call++) {
        if (call->is_open && broker.view.epoch > 0 && is_due(call->retry_at)) {
            call->is_sent = true;
            call->retry_at = deadline_after(RETRY_INTERVAL);
            struct entry entry = {0, broker.self, call->ticket, call->request.key, call->request.value};
            send_message(broker.view.primary, (struct message){.kind = PRODUCE, .entry = entry});
        }
    }
}
