/* Go cannot call a pointer to a C function, so each one of struct vopr has a function here. */
#include "vopr.h"

static inline uint64_t call_random(struct vopr *v) { return v->random(v); }
static inline void call_set_timer(struct vopr *v, uint32_t timer, uint64_t span) { v->set_timer(v, timer, span); }
static inline void call_send(struct vopr *v, uint32_t to, enum vopr_kind kind, void *bytes, size_t n)
{
    v->send(v, to, kind, bytes, n);
}
static inline void call_write(struct vopr *v, void *record, size_t n, uint64_t token) { v->write(v, record, n, token); }
static inline void call_replace(struct vopr *v, void *record, size_t n, uint64_t token) { v->replace(v, record, n, token); }
static inline void call_sync(struct vopr *v) { v->sync(v); }
static inline void call_appended(struct vopr *v, uint64_t op, uint64_t view, void *entry, size_t n)
{
    v->appended(v, op, view, entry, n);
}
static inline void call_truncated(struct vopr *v, uint64_t op) { v->truncated(v, op); }
static inline void call_recovered(struct vopr *v, uint64_t view) { v->recovered(v, view); }
static inline void call_acknowledged(struct vopr *v, uint64_t view, uint64_t op) { v->acknowledged(v, view, op); }
static inline void call_committed(struct vopr *v, uint64_t op, void *command, size_t n) { v->committed(v, op, command, n); }
static inline void call_view_change(struct vopr *v, uint64_t view) { v->view_change(v, view); }
static inline void call_voted(struct vopr *v, uint64_t view) { v->voted(v, view); }
static inline void call_voted_for(struct vopr *v, uint64_t view, uint32_t candidate) { v->voted_for(v, view, candidate); }
static inline void call_view_started(struct vopr *v, uint64_t view, _Bool primary) { v->view_started(v, view, primary); }
static inline void call_abdicated(struct vopr *v, uint64_t view) { v->abdicated(v, view); }
static inline struct vopr_bytes call_state(struct vopr *v) { return v->state(v); }
static inline void call_checkpointed(struct vopr *v, uint64_t op, void *state, size_t n, uint64_t dropped)
{
    v->checkpointed(v, op, state, n, dropped);
}
static inline void call_transfer_started(struct vopr *v) { v->transfer_started(v); }
static inline void call_installed(struct vopr *v, uint64_t op, void *state, size_t n) { v->installed(v, op, state, n); }
static inline void call_change_started(struct vopr *v, uint32_t members) { v->change_started(v, members); }
static inline void call_change_refused(struct vopr *v, uint32_t members) { v->change_refused(v, members); }
static inline void call_reconfigured(struct vopr *v, uint64_t op, uint32_t old, uint32_t members)
{
    v->reconfigured(v, op, old, members);
}
static inline void call_panic(struct vopr *v, char *message) { v->panic(v, message); }
