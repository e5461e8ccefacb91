// A backup fetches from the primary. Each fetch also acknowledges all entries before it, so they have to be durable.
#include "canary.h"
#include "cluster.h"
#include "logging.h"
#include "numbers.h"
#include "timers.h"

static long fetch_at;

static void fetch(void) {
    struct message message = {.kind = FETCH, .length = log_length()};
    if (message.length > 0) {
        message.entry = *entry_at(message.length - 1);
    }
    send_message(broker.view.primary, message);
    fetch_at = deadline_after(FETCH_TIMEOUT);
}

static void sync_or_exit(void) {
    if (!log_sync()) {
        fatal("cannot append to the log: %m");
    }
}

// A backup learns the watermark late, so entries above its own may be committed. Only the primary can tell.
void backup_start(void) {
    broker.awaits_entries = true;
    if (BUG("truncation_to_watermark") && broker.watermark < log_length()) {
        log_truncate(broker.watermark);
        sync_or_exit();
    }
    fetch();
}

void backup_tick(void) {
    if (is_due(fetch_at)) {
        fetch();
    }
}

void handle_entries(const struct message *message) {
    // A fetch that was repeated after its timeout can have two answers.
    bool is_late = message->length != log_length();
    CANARY("late_answer_appended", is_late, message->count > 0);
    if (is_late && !BUG("late_answer_appended")) {
        return;
    }
    for (long position = 0; position < message->count; position++) {
        log_append(&message->entries[position]);
    }
    if (message->count > 0) {
        sync_or_exit();
    }
    broker.awaits_entries = false;
    broker.watermark = MAX(broker.watermark, MIN(message->watermark, log_length()));
    broker.serves_polls |= broker.watermark >= message->watermark;
    fetch();
}

// Each answer removes at least one entry, and the next fetch checks the rest.
void handle_diverged(const struct message *message) {
    if (message->length != log_length() || message->entry.epoch != entry_at(log_length() - 1)->epoch) {
        return;
    }
    long length = MIN(message->offset, end_of_epoch(message->offset_epoch));
    if (length < broker.watermark) {
        fatal("the primary lacks committed entries");
    }
    log_truncate(length);
    sync_or_exit();
    fetch();
}
