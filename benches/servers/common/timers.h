// Deadlines for a server with one thread, in milliseconds. The event loop sleeps until the earliest deadline that was
// made or tested since it last woke.
#pragma once

#include <stdbool.h>

// The monotonic time at which the event loop last woke.
extern long now;

void timers_read_clock(void);
long deadline_after(long duration);
bool is_due(long deadline);
long timers_sleep_duration(void);
