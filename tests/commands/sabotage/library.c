/* The example of vopr.h, broken in the way that the variable SABOTAGE names. */
#define vopr_system(...) example(__VA_ARGS__)
#include "example/primary_backup.c"
#undef vopr_system

static int has_restarted[REPLICAS_MAX];

static int is(const char *sabotage)
{
    return strcmp(getenv("SABOTAGE"), sabotage) == 0;
}

static void *broken_boot(struct vopr *v, const struct vopr_start *whole)
{
    struct vopr_start start = *whole;

    has_restarted[start.id] = start.record_count > 0;
    if (is("stores-nothing"))
        start.record_count = 0;
    if (start.record_count > 0 && (is("loses-first-write") || is("loses-last-write"))) {
        start.records += is("loses-first-write");
        start.record_count--;
    }
    return boot(v, &start);
}

static void broken_request(void *replica, struct vopr *v, const void *command, size_t length)
{
    struct replica *r = replica;

    /* vopr.h has no errors, so the request is dropped. */
    if (is("only-errors") || (is("stops-after-ten") && r->last >= 10) || (is("never-recovers") && has_restarted[r->id]))
        return;
    request(replica, v, command, length);
}

const struct vopr_system *vopr_system(void)
{
    static struct vopr_system system;

    system = *example();
    system.boot = broken_boot;
    system.request = broken_request;
    return &system;
}
