// The log of a process, on its standard error.
#pragma once

void log_line(const char *format, ...) __attribute__((format(printf, 1, 2)));

// Logs why the process cannot go on, and exits with 1.
_Noreturn void fatal(const char *format, ...) __attribute__((format(printf, 1, 2)));
