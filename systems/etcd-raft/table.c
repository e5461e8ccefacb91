/* The table of vopr.h. C may not keep a pointer into Go's memory, so a replica is the number of a handle. */
#include "_cgo_export.h"

static void *boot(struct vopr *v, const struct vopr_start *start)
{
    return (void *)onBoot(v, (struct vopr_start *)start);
}

static void crash(void *replica)
{
    onCrash((uintptr_t)replica);
}

static void message(void *replica, struct vopr *v, uint32_t from, const void *bytes, size_t length)
{
    (void)from;
    onMessage((uintptr_t)replica, v, (void *)bytes, length);
}

static void request(void *replica, struct vopr *v, const void *command, size_t length)
{
    onRequest((uintptr_t)replica, v, (void *)command, length);
}

static void timer(void *replica, struct vopr *v, uint32_t timer)
{
    (void)timer;
    onTick((uintptr_t)replica, v);
}

static void written(void *replica, struct vopr *v, uint64_t token)
{
    (void)replica, (void)token;
    v->panic(v, "no record was written with a token");
}

static void reconfigure(void *replica, struct vopr *v, uint32_t members)
{
    onReconfigure((uintptr_t)replica, v, members);
}

static void transfer(void *replica, struct vopr *v, uint32_t to)
{
    onTransfer((uintptr_t)replica, v, to);
}

const struct vopr_system *vopr_system(void)
{
    static const struct vopr_system system = {
        sizeof system, boot, crash, message, request, timer, written, reconfigure, 1, transfer};
    return &system;
}
