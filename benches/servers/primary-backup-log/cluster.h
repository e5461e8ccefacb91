// A message log on three brokers. A coordinator names the primary and the brokers that are in sync. Backups fetch from
// the primary, and an entry is committed once all brokers in sync have it. Each broker takes messages from clients, and
// repeats them to the primary until they are committed. Left out: retention, and a replicated coordinator.
#pragma once

#include <stdbool.h>

#include "buffer.h"
#include "protocol.h"

enum { BROKERS = 3, COORDINATOR = BROKERS, BATCH_MAX = 4 };
enum { HEARTBEAT_INTERVAL = 60, SILENCE_MAX = 220, LAG_MAX = 250 };
enum { FETCH_WAIT_MAX = 80, FETCH_TIMEOUT = 160, RETRY_INTERVAL = 100, REQUEST_TIMEOUT = 900 };

#define BIT(broker) (1L << (broker))

struct view {
    // It grows with each change, and the epoch with each new process that is the primary.
    long version;
    long epoch;
    long primary;
    long primary_session;
    // The first epoch in which this broker was the primary, without another one since.
    long first_epoch;
    long in_sync;
};

// The origin and its ticket identify a message.
struct entry {
    long epoch;
    long origin;
    long ticket;
    long key;
    long value;
};

enum message_kind { HEARTBEAT, LEAVE, VIEW, FETCH, ENTRIES, DIVERGED, PRODUCE, PRODUCED };

// Offsets count from 0, and the watermark is the number of committed entries.
struct message {
    long kind;
    long from;
    // A random number for each process of a broker: the sender's, or in a VIEW the receiver's.
    long session;
    // The sender's view. A primary's HEARTBEAT has the brokers that it wants to be in sync.
    struct view view;
    long watermark;
    // The length of the sender's log in a HEARTBEAT and a FETCH, and that of the FETCH in its answer.
    long length;
    // The last entry in a FETCH and its answer, or the message of a PRODUCE and its answer.
    struct entry entry;
    // In DIVERGED: the primary has this many entries up to the end of this epoch. PRODUCED has the entry's offset.
    long offset;
    long offset_epoch;
    long status;
    long count;
    struct entry entries[BATCH_MAX];
};

struct broker {
    long self;
    long session;
    struct view view;
    struct buffer entries;
    long watermark;
    bool serves_polls;
    // Whether it has begun to follow a primary, and has had no ENTRIES from it.
    bool awaits_entries;
};

extern struct broker broker;

// coordinator.c
_Noreturn void run_coordinator(char *addresses);

// broker.c
_Noreturn void run_broker(long self, char *addresses);
bool is_primary(void);
void send_message(long peer, struct message message);
void send_heartbeat(void);

// log.c
long log_length(void);
struct entry *entry_at(long offset);
long end_of_epoch(long epoch);
void log_append(const struct entry *entry);
void log_truncate(long length);
bool log_sync(void);
void log_recover(void);

// primary.c
void primary_start(void);
void primary_adopt_view(void);
long primary_wanted_in_sync(void);
void primary_tick(void);
void handle_fetch(const struct message *message);
void handle_produce(long connection, const struct message *message);

// backup.c
void backup_start(void);
void backup_tick(void);
void handle_entries(const struct message *message);
void handle_diverged(const struct message *message);

// gateway.c
void gateway_retry_now(void);
void gateway_tick(void);
void handle_request(long connection, const struct request *request);
void handle_produced(const struct message *message);
