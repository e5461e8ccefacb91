// The event loop of a broker, its heartbeats, and its changes of role.
#include <signal.h>
#include <stdlib.h>

#include "canary.h"
#include "cluster.h"
#include "logging.h"
#include "network.h"
#include "numbers.h"
#include "timers.h"

struct broker broker;

static long heartbeat_at;
static volatile sig_atomic_t is_leaving;

bool is_primary(void) {
    return broker.view.primary == broker.self && broker.view.primary_session == broker.session;
}

static bool is_backup(void) {
    return broker.view.epoch > 0 && broker.view.primary != broker.self;
}

static void handle_view(const struct message *message) {
    // A view for an earlier process may be older than one that this broker has already acted on.
    if (message->session != broker.session || message->view.version <= broker.view.version) {
        return;
    }
    bool was_primary = is_primary();
    bool is_new_epoch = message->view.epoch != broker.view.epoch;
    broker.view = message->view;
    if (is_primary() && (is_new_epoch || !was_primary)) {
        log_line("became primary in epoch %ld", broker.view.epoch);
        CANARY("truncation_to_watermark", broker.awaits_entries, broker.watermark < message->watermark);
        broker.awaits_entries = false;
        broker.watermark = MAX(broker.watermark, MIN(message->watermark, log_length()));
        primary_start();
        gateway_retry_now();
    } else if (is_primary()) {
        primary_adopt_view();
    } else if (is_backup() && is_new_epoch) {
        log_line("following broker %ld in epoch %ld", broker.view.primary, broker.view.epoch);
        backup_start();
        gateway_retry_now();
    }
}

static void handle_message(long connection, const void *bytes) {
    const struct message *message = bytes;
    bool is_current = message->view.epoch == broker.view.epoch;
    if (message->kind == VIEW) {
        handle_view(message);
    } else if (message->kind == PRODUCED) {
        handle_produced(message);
    } else if (message->kind == PRODUCE && is_primary()) {
        handle_produce(connection, message);
    } else if (message->kind == FETCH && is_primary() && is_current) {
        handle_fetch(message);
    } else if (message->kind == ENTRIES && is_backup() && is_current) {
        handle_entries(message);
    } else if (message->kind == DIVERGED && is_backup() && is_current) {
        handle_diverged(message);
    }
}

void send_message(long peer, struct message message) {
    message.from = broker.self;
    message.session = broker.session;
    message.view = broker.view;
    message.watermark = broker.watermark;
    if (message.kind == HEARTBEAT && is_primary()) {
        message.view.in_sync = primary_wanted_in_sync();
    }
    if (peer == broker.self) {
        handle_message(0, &message);
    } else {
        network_send(peer, &message);
    }
}

void send_heartbeat(void) {
    send_message(COORDINATOR, (struct message){.kind = HEARTBEAT, .length = log_length()});
    heartbeat_at = deadline_after(HEARTBEAT_INTERVAL);
}

static void note_signal(int number) {
    (void)number;
    is_leaving = true;
}

void run_broker(long self, char *addresses) {
    signal(SIGTERM, note_signal);
    broker.self = self;
    broker.session = 1 + random_below(1L << 62);
    log_recover();
    struct handlers handlers = {handle_request, handle_message, sizeof(struct message)};
    network_start(self, addresses, BROKERS + 1, handlers);
    while (!is_leaving) {
        if (is_due(heartbeat_at)) {
            send_heartbeat();
        }
        gateway_tick();
        if (is_primary()) {
            primary_tick();
        } else if (is_backup()) {
            backup_tick();
        }
        network_wait();
    }
    log_line("shutting down");
    send_message(COORDINATOR, (struct message){.kind = LEAVE});
    exit(0);
}
