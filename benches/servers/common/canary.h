// Planted bugs and their canaries. README.md has the convention.
#pragma once

#include <stdatomic.h>
#include <stdio.h>
#include <string.h>

// The value of the variable BUG, or an empty string.
extern const char *bug_name;

// Whether the server really has this bug.
#define BUG(name) (strcmp(bug_name, name) == 0)

// Reports that the bug would have struck, if all of up to five conditions hold. Each name has one CANARY.
// All conditions are evaluated, and nothing is called before the report, so the macro shows no near miss.
#define CANARY(name, ...)                                                                                              \
    do {                                                                                                               \
        static atomic_flag is_reported = ATOMIC_FLAG_INIT;                                                             \
        if (ALL_OF(__VA_ARGS__, 1, 1, 1, 1, 1) && !atomic_flag_test_and_set(&is_reported)) {                           \
            fputs("vopr reachable 1 canary " name "\n", stderr);                                                       \
        }                                                                                                              \
    } while (0)

#define ALL_OF(first, second, third, fourth, fifth, ...) (!!(first) & !!(second) & !!(third) & !!(fourth) & !!(fifth))

// Reads the variable BUG. Call it first.
void bug_select(void);
