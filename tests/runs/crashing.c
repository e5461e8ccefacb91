/* The example of vopr.h, which crashes at its first request in the way that the variable CRASH names. */
#include <assert.h>

#define vopr_system(...) example(__VA_ARGS__)
#include "example/primary_backup.c"
#undef vopr_system

#ifdef MOVED
/* Gives all functions below other lines and addresses. */
int moved(int number)
{
    return number * 7;
}
#endif

/* The compiler must not know what these hold. */
static char *volatile nowhere;
static void (*volatile no_function)(void);
static volatile char sink;

static void read_entry(void)
{
    sink = *nowhere;
}

static void copy_entry(const void *command, size_t length)
{
    memcpy(nowhere, command, length);
}

static void call_back(void)
{
    no_function();
}

static void free_twice(void)
{
    nowhere = malloc(4000);
    free(nowhere);
    free(nowhere);
}

static void fail(struct vopr *v, const char *way, const void *command, size_t length)
{
    if (strcmp(way, "read") == 0)
        read_entry();
    if (strcmp(way, "copy") == 0)
        copy_entry(command, length);
    if (strcmp(way, "call") == 0)
        call_back();
    if (strcmp(way, "send") == 0)
        v->write(v, nowhere + 8, length, 1);
    if (strcmp(way, "free") == 0)
        free_twice();
    assert(length < 1);
}

static void crashing_request(void *replica, struct vopr *v, const void *command, size_t length)
{
    fail(v, getenv("CRASH"), command, length);
    request(replica, v, command, length);
}

const struct vopr_system *vopr_system(void)
{
    static struct vopr_system system;

    system = *example();
    system.request = crashing_request;
    return &system;
}
