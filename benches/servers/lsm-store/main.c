// Starts the threads, and shuts the store down at SIGTERM.
#include <signal.h>

#include "canary.h"
#include "logging.h"
#include "store.h"

struct store store = {
    .lock = PTHREAD_MUTEX_INITIALIZER,
    .changed = PTHREAD_COND_INITIALIZER,
    .scans_ended = PTHREAD_COND_INITIALIZER,
    .manifest_lock = PTHREAD_MUTEX_INITIALIZER,
};

static pthread_t start_thread(void *(*run)(void *), void *argument) {
    pthread_t thread;
    if (pthread_create(&thread, NULL, run, argument) != 0) {
        fatal("cannot start a thread");
    }
    return thread;
}

// The flusher ends the flush that it is in, but starts no other.
static void stop_background_work(pthread_t flusher, pthread_t compactor) {
    pthread_mutex_lock(&store.lock);
    store.is_stopping = true;
    pthread_cond_broadcast(&store.changed);
    pthread_mutex_unlock(&store.lock);
    pthread_join(flusher, NULL);
    pthread_join(compactor, NULL);
}

// Spares the next start the replay. If this fails, the logs stay.
static void flush_remaining_tables(void) {
    struct buffer table = {0};
    buffer_append(&table, store.active.bytes, store.active.size);
    CANARY("shutdown_forgets_frozen_table", store.frozen.size > 0);
    if (!BUG("shutdown_forgets_frozen_table")) {
        buffer_append(&table, store.frozen.bytes, store.frozen.size);
    }
    long number = take_number();
    flush_table(&table, number, number + 1);
    buffer_free(&table);
}

int main(int count, char **arguments) {
    if (count != 2) {
        fatal("usage: lsm-store ADDRESS");
    }
    bug_select();
    sigset_t signals;
    sigemptyset(&signals);
    sigaddset(&signals, SIGTERM);
    pthread_sigmask(SIG_BLOCK, &signals, NULL);

    recover();
    pthread_t committer = start_thread(run_committer, NULL);
    pthread_t flusher = start_thread(run_flusher, NULL);
    pthread_t compactor = start_thread(run_compactor, NULL);
    start_thread(run_listener, arguments[1]);

    sigwait(&signals, &(int){0});
    log_line("shutting down");
    stop_committer();
    stop_background_work(flusher, compactor);
    pthread_join(committer, NULL);
    flush_remaining_tables();
    log_line("shut down");
    return 0;
}
