#include "logging.h"

#include <stdarg.h>
#include <stdio.h>
#include <unistd.h>

// One call writes the whole line, so that the lines of two threads do not mix.
static void print_line(const char *prefix, const char *format, va_list arguments) {
    char text[256];
    vsnprintf(text, sizeof text, format, arguments);
    fprintf(stderr, "%s%s\n", prefix, text);
}

void log_line(const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    print_line("", format, arguments);
    va_end(arguments);
}

void fatal(const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    print_line("fatal error: ", format, arguments);
    va_end(arguments);
    _exit(1);
}
