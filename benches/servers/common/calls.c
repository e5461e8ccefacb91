#include "calls.h"

#include "logging.h"
#include "network.h"
#include "numbers.h"
#include "timers.h"

struct call calls[CALLS_MAX];

void call_open(long connection, const struct request *request, long timeout) {
    static long serial;
    if (serial == 0) {
        serial = random_below(1L << 52);
    }
    for (int slot = 0; slot < CALLS_MAX; slot++) {
        if (!calls[slot].is_open) {
            serial++;
            calls[slot] = (struct call){
                .is_open = true,
                .ticket = serial * CALLS_MAX + slot,
                .connection = connection,
                .deadline = deadline_after(timeout),
                .request = *request,
            };
            return;
        }
    }
    network_reply(connection, STATUS_REFUSED, NULL, 0);
}

void call_answer(struct call *call, long status, const long *values, long count) {
    call->is_open = false;
    network_reply(call->connection, status, values, count);
}

void calls_expire(void) {
    for (struct call *call = calls; call < calls + CALLS_MAX; call++) {
        if (call->is_open && is_due(call->deadline)) {
            log_line("a request timed out");
            call_answer(call, call->is_sent ? STATUS_UNKNOWN : STATUS_REFUSED, NULL, 0);
        }
    }
}
