#include "timers.h"

#include <time.h>

#include "numbers.h"

enum { SLEEP_MAX = 1000 };

long now;
static long wake_at;

void timers_read_clock(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    now = time.tv_sec * 1000 + time.tv_nsec / 1000000;
    wake_at = now + SLEEP_MAX;
}

long deadline_after(long duration) {
    wake_at = MIN(wake_at, now + duration);
    return now + duration;
}

bool is_due(long deadline) {
    if (deadline > now) {
        wake_at = MIN(wake_at, deadline);
    }
    return deadline <= now;
}

long timers_sleep_duration(void) {
    return wake_at - now;
}
