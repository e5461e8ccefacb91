// Keeps the view on its disk, replaces a silent primary, and changes the set of brokers in sync when the primary asks.
#include <unistd.h>

#include "canary.h"
#include "cluster.h"
#include "files.h"
#include "logging.h"
#include "network.h"
#include "numbers.h"
#include "timers.h"

// What the last heartbeat of a broker said. The session is 0 until the first one, and after the broker has left.
struct member {
    long session;
    long silent_at;
    long length;
};

static struct view view = {.in_sync = BIT(BROKERS) - 1};
static struct member members[BROKERS];
static long watermark;

static void save_view(void) {
    struct buffer content = {0};
    record_append(&content, &view, sizeof view);
    int file = file_create("view.new");
    bool is_written = file_write_all(file, &content);
    CANARY("failed_write_replaces_view", file >= 0, !is_written);
    bool is_usable = is_written || BUG("failed_write_replaces_view");
    if (!is_usable || fsync(file) != 0 || rename("view.new", "view") != 0 || !directory_sync()) {
        fatal("cannot save the view: %m");
    }
    close(file);
    buffer_free(&content);
}

static void recover_view(void) {
    struct buffer content = {0};
    if (file_read("view", &content) && !record_read(&content, &(size_t){0}, &view, sizeof view)) {
        fatal("the view is corrupt");
    }
    // A start saves the same view again. Any other content is a change that was interrupted.
    struct buffer interrupted = {0};
    struct view next = view;
    file_read("view.new", &interrupted);
    record_read(&interrupted, &(size_t){0}, &next, sizeof next);
    CANARY("view_announced_before_sync", next.version > view.version);
    buffer_free(&interrupted);
    buffer_free(&content);
    // The page cache may show a view that the disk lacks.
    save_view();
    log_line("recovered version %ld of the view", view.version);
}

static void send_view(long peer) {
    struct message message = {
        .kind = VIEW,
        .from = COORDINATOR,
        .session = members[peer].session,
        .view = view,
        .watermark = watermark,
    };
    network_send(peer, &message);
}

static void publish_view(void) {
    view.version++;
    if (!BUG("view_announced_before_sync")) {
        save_view();
    }
    for (long peer = 0; peer < BROKERS; peer++) {
        send_view(peer);
    }
    if (BUG("view_announced_before_sync")) {
        save_view();
    }
}

static bool is_alive(long peer) {
    return members[peer].session != 0 && !is_due(members[peer].silent_at);
}

static void appoint(long peer) {
    // A primary that has restarted may have lost entries that backups have, so it needs a new epoch, too.
    if (peer != view.primary || view.epoch == 0) {
        view.in_sync = (view.in_sync & ~BIT(view.primary)) | BIT(peer);
        view.epoch++;
        view.first_epoch = view.epoch;
    } else if (!BUG("epoch_kept_after_restart")) {
        view.epoch++;
    }
    view.primary = peer;
    view.primary_session = members[peer].session;
    log_line("appointing broker %ld for epoch %ld", peer, view.epoch);
    publish_view();
}

static void replace_silent_primary(void) {
    if (!is_due(members[view.primary].silent_at)) {
        return;
    }
    for (long peer = 0; peer < BROKERS; peer++) {
        if (is_alive(peer) && (view.in_sync & BIT(peer))) {
            appoint(peer);
            return;
        }
    }
    // The log is unavailable until a broker that is in sync comes back.
    for (long peer = 0; peer < BROKERS; peer++) {
        if (is_alive(peer)) {
            CANARY("stale_broker_appointed", members[peer].length < watermark);
            if (BUG("stale_broker_appointed")) {
                appoint(peer);
            }
            return;
        }
    }
}

static void handle_heartbeat(const struct message *message) {
    long peer = message->from;
    if (message->view.version > view.version) {
        fatal("a broker has a newer view than the coordinator");
    }
    members[peer] = (struct member){message->session, deadline_after(SILENCE_MAX), message->length};
    watermark = MAX(watermark, message->watermark);
    bool may_lead = peer == view.primary && (view.in_sync & BIT(peer));
    if (may_lead && message->session != view.primary_session) {
        appoint(peer);
    } else if (may_lead && message->view.version == view.version && message->view.in_sync != view.in_sync) {
        view.in_sync = message->view.in_sync;
        log_line("the brokers in sync are now %#lx", view.in_sync);
        publish_view();
    } else if (message->view.version < view.version) {
        send_view(peer);
    }
}

// A broker that shuts down says so, and the others need not wait for its silence.
static void handle_leave(const struct message *message) {
    long peer = message->from;
    if (message->session != members[peer].session) {
        return;
    }
    log_line("broker %ld leaves", peer);
    members[peer] = (struct member){0};
    CANARY("last_broker_leaves_sync", view.in_sync == BIT(peer));
    bool is_removed = peer != view.primary || (view.in_sync == BIT(peer) && BUG("last_broker_leaves_sync"));
    if (is_removed && (view.in_sync & BIT(peer))) {
        view.in_sync &= ~BIT(peer);
        publish_view();
    }
}

static void handle_message(long connection, const void *bytes) {
    (void)connection;
    const struct message *message = bytes;
    if (message->kind == HEARTBEAT) {
        handle_heartbeat(message);
    } else if (message->kind == LEAVE) {
        handle_leave(message);
    }
}

static void refuse_request(long connection, const struct request *request) {
    (void)request;
    network_reply(connection, STATUS_REFUSED, NULL, 0);
}

void run_coordinator(char *addresses) {
    recover_view();
    struct handlers handlers = {refuse_request, handle_message, sizeof(struct message)};
    network_start(COORDINATOR, addresses, BROKERS + 1, handlers);
    members[view.primary].silent_at = deadline_after(SILENCE_MAX);
    for (;;) {
        network_wait();
        replace_silent_primary();
    }
}
