// The primary appends messages, answers fetches, moves the watermark, and proposes which brokers are in sync.
#include "canary.h"
#include "cluster.h"
#include "logging.h"
#include "numbers.h"
#include "timers.h"

// What the primary knows of another broker in this epoch.
struct peer {
    // How many entries it has durably; -1 until its first fetch that fits this log.
    long length;
    // The length of this log at its last fetch. If it reaches that with the next one, it keeps up.
    long goal;
    long lagging_at;
    // A fetch waits here until there are new entries. A new watermark waits for the next answer.
    bool is_waiting;
    long waiting_until;
    struct message fetch;
    // The connection of its last PRODUCE, and the length of the log when that connection was first used.
    long connection;
    long connected_at_length;
};

static struct peer peers[BROKERS];
static long epoch_start;
// The proposal stays until the version of the view changes, since the coordinator may accept it at any time before.
static long wanted_in_sync;

void primary_start(void) {
    for (long peer = 0; peer < BROKERS; peer++) {
        peers[peer] = (struct peer){.length = -1, .lagging_at = deadline_after(LAG_MAX)};
    }
    epoch_start = log_length();
    primary_adopt_view();
}

void primary_adopt_view(void) {
    wanted_in_sync = broker.view.in_sync;
}

long primary_wanted_in_sync(void) {
    return wanted_in_sync;
}

static void answer_producer(const struct entry *entry, long status, long offset) {
    struct message message = {.kind = PRODUCED, .entry = *entry, .offset = offset, .status = status};
    send_message(entry->origin, message);
}

// While a proposal is open, the coordinator may appoint a broker of either set.
static void advance_watermark(void) {
    long committed = log_length();
    for (long peer = 0; peer < BROKERS; peer++) {
        if (peer != broker.self && ((broker.view.in_sync | wanted_in_sync) & BIT(peer))) {
            committed = MIN(committed, peers[peer].length);
        }
    }
    broker.serves_polls |= committed >= epoch_start;
    while (broker.watermark < committed) {
        long offset = broker.watermark;
        broker.watermark++;
        // The origins of older entries ask again if they still wait.
        if (offset >= epoch_start) {
            answer_producer(entry_at(offset), STATUS_OK, offset);
        }
    }
}

static void propose_in_sync(void) {
    if (wanted_in_sync != broker.view.in_sync) {
        return;
    }
    for (long peer = 0; peer < BROKERS; peer++) {
        if (peer == broker.self) {
            continue;
        }
        // Any entry of an earlier epoch may be committed, even above this primary's watermark.
        if (is_due(peers[peer].lagging_at)) {
            wanted_in_sync &= ~BIT(peer);
        } else if (peers[peer].length >= MAX(broker.watermark, epoch_start)) {
            wanted_in_sync |= BIT(peer);
        }
    }
    if (wanted_in_sync != broker.view.in_sync) {
        log_line("proposing %#lx as the brokers in sync", wanted_in_sync);
        send_heartbeat();
    }
}

static void answer_fetches(void) {
    for (struct peer *peer = peers; peer < peers + BROKERS; peer++) {
        const struct message *fetch = &peer->fetch;
        if (!peer->is_waiting || (fetch->length == log_length() && !is_due(peer->waiting_until))) {
            continue;
        }
        struct message answer = {.kind = ENTRIES, .length = fetch->length};
        answer.count = MIN(BATCH_MAX, log_length() - fetch->length);
        for (long position = 0; position < answer.count; position++) {
            answer.entries[position] = *entry_at(fetch->length + position);
        }
        peer->is_waiting = false;
        send_message(fetch->from, answer);
    }
}

void primary_tick(void) {
    propose_in_sync();
    advance_watermark();
    answer_fetches();
}

static void answer_diverged(const struct message *fetch) {
    // The backup has an entry that this broker lost in its restart, and another message has taken its offset.
    CANARY("epoch_kept_after_restart", fetch->entry.epoch >= broker.view.first_epoch, fetch->length <= log_length(),
           fetch->length <= log_length() && entry_at(fetch->length - 1)->ticket != fetch->entry.ticket);
    struct message answer = {.kind = DIVERGED, .length = fetch->length, .entry = fetch->entry};
    answer.offset = end_of_epoch(fetch->entry.epoch);
    answer.offset_epoch = answer.offset > 0 ? entry_at(answer.offset - 1)->epoch : 0;
    send_message(fetch->from, answer);
}

void handle_fetch(const struct message *message) {
    long length = message->length;
    if (length > log_length() || (length > 0 && entry_at(length - 1)->epoch != message->entry.epoch)) {
        answer_diverged(message);
        return;
    }
    struct peer *peer = &peers[message->from];
    peer->length = MAX(peer->length, length);
    if (length >= peer->goal) {
        peer->lagging_at = deadline_after(LAG_MAX);
    }
    peer->goal = log_length();
    peer->is_waiting = true;
    peer->waiting_until = deadline_after(FETCH_WAIT_MAX);
    peer->fetch = *message;
}

// Returns the offset of an earlier copy of the message, or -1.
static long find_copy(const struct entry *entry) {
    long offset = log_length() - 1;
    while (offset >= 0 && (entry_at(offset)->ticket != entry->ticket || entry_at(offset)->origin != entry->origin)) {
        offset--;
    }
    bool is_inherited = (offset >= 0) & (offset < epoch_start);
    bool is_from_old_connection = (offset >= epoch_start) & (offset < peers[entry->origin].connected_at_length);
    CANARY("retry_unknown_after_failover", is_inherited);
    CANARY("retry_unknown_after_reconnect", is_from_old_connection);
    if (BUG("retry_unknown_after_failover") && is_inherited) {
        return -1;
    }
    if (BUG("retry_unknown_after_reconnect") && is_from_old_connection) {
        return -1;
    }
    return offset;
}

// The backups get the entry while the primary syncs it. The watermark moves only afterwards.
static void append_message(struct entry entry) {
    entry.epoch = broker.view.epoch;
    log_append(&entry);
    answer_fetches();
    if (log_sync()) {
        return;
    }
    log_line("cannot append to the log: %m");
    // The entry may live on at a backup, or in the page cache.
    CANARY("failed_sync_reported_as_refusal", true);
    answer_producer(&entry, BUG("failed_sync_reported_as_refusal") ? STATUS_REFUSED : STATUS_UNKNOWN, 0);
    fatal("the log is in doubt");
}

void handle_produce(long connection, const struct message *message) {
    struct peer *peer = &peers[message->from];
    if (connection != peer->connection) {
        peer->connection = connection;
        peer->connected_at_length = log_length();
    }
    long offset = find_copy(&message->entry);
    if (offset < 0) {
        append_message(message->entry);
    } else if (offset < broker.watermark) {
        answer_producer(&message->entry, STATUS_OK, offset);
    }
}
