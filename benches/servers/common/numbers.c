#include "numbers.h"

#include <sys/random.h>

#include "logging.h"

// A generator in memory would repeat its numbers in every run that starts from a copy of the process.
long random_below(long bound) {
    unsigned long number;
    if (getrandom(&number, sizeof number, 0) != sizeof number) {
        fatal("cannot get random bytes: %m");
    }
    return number % bound;
}
