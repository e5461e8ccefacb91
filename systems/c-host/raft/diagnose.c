/*
 * Recognizes the wrong steps of known bugs, so that a later violation has the bug as its diagnosis.
 * The numbers are those of results/findings/c-raft.md.
 */
#include <string.h>

#include "replica.h"

/* So many refused pre-votes mean a deadlock, not a slow election. */
enum { REFUSALS = 10 };
/* So many useless snapshots in a row mean a loop, not a duplicated message. */
enum { OLD_SNAPSHOTS = 3 };

/* Whether a candidate's log is newer than this replica's. */
static bool is_newer(struct replica *r, const struct raft_request_vote *request)
{
    raft_term term = term_at(r, r->last);
    return request->last_log_term != term ? request->last_log_term > term : request->last_log_index > r->last;
}

/* Counts a refused pre-vote. Returns how many in a row its sender has asked for with the same term. */
static unsigned count_refusal(struct replica *r, const struct raft_message *request)
{
    struct refused *refused = &r->refused[request->server_id - 1];

    if (refused->term != request->request_vote.term)
        *refused = (struct refused){.term = request->request_vote.term};
    return ++refused->count;
}

/* The library is about to send a message. */
void diagnose_answer(struct replica *r, const struct raft_message *answer, bool acknowledges)
{
    const struct raft_message *m = r->handles;

    if (r->raft.state == RAFT_LEADER || (r->raft.state == RAFT_FOLLOWER && r->raft.follower_state.current_leader.id != 0))
        memset(r->refused, 0, sizeof r->refused);
    if (m == NULL)
        return;
    /* Finding 13. The invariant for this step misses it if a sync of earlier entries begins at the same moment. */
    if (m->type == RAFT_IO_INSTALL_SNAPSHOT && acknowledges && answer->append_entries_result.last_log_index > r->raft.last_stored)
        r->v->suspect(r->v, "a follower answers a snapshot with entries that it is still writing");
    /* Finding 17. */
    if (m->type == RAFT_IO_REQUEST_VOTE && answer->type == RAFT_IO_REQUEST_VOTE_RESULT &&
        answer->request_vote_result.term < r->term && is_newer(r, &m->request_vote) && count_refusal(r, m) >= REFUSALS)
        r->v->suspect(r->v, "a pre-candidate with a newer log is refused for its term, and is not told the later one");
    /* Finding 19. */
    if (m->type == RAFT_IO_APPEND_ENTRIES && acknowledges)
        r->old_snapshots = 0;
    if (m->type == RAFT_IO_INSTALL_SNAPSHOT && acknowledges && m->install_snapshot.last_index <= r->dropped &&
        ++r->old_snapshots >= OLD_SNAPSHOTS)
        r->v->suspect(r->v, "a follower keeps getting a snapshot whose last entry it has compacted");
}

/* The index of the last configuration in the log, or 0. */
static raft_index last_change(struct replica *r)
{
    for (raft_index i = r->last; i > r->dropped; i--)
        if (entry_at(r, i)->type == RAFT_CHANGE)
            return i;
    return 0;
}

/* Whether the library uses the configuration at this index. Successive configurations differ in their size or their voters. */
static bool is_in_use(struct replica *r, raft_index index)
{
    const struct raft_configuration *c = &r->raft.configuration;
    const struct raft_entry *entry = entry_at(r, index);
    uint32_t members = 0;
    uint64_t n;

    memcpy(&n, (const char *)entry->buf.base + 1, sizeof n);
    for (unsigned i = 0; i < c->n; i++)
        if (c->servers[i].role == RAFT_VOTER)
            members |= 1u << (c->servers[i].id - 1);
    return n == c->n && members == voters(entry);
}

/* The library has loaded its log. */
void diagnose_loaded(struct replica *r)
{
    r->loaded_change = last_change(r);
}

/* The library has started. */
void diagnose_started(struct replica *r)
{
    /* Finding 5. Only another server can hold an entry that the leader has sent and then lost in the crash. */
    if (r->raft.state == RAFT_LEADER && r->raft.configuration.n > 1)
        r->v->suspect(r->v, "the only voter of several servers restarts as the leader of its old term");
}

/* The library is about to remove the entries from this index on, and should have rolled their configuration back. */
void diagnose_truncation(struct replica *r, raft_index index)
{
    if (r->loaded_change < index)
        return;
    /* Finding 4. */
    if (r->loaded_change > r->dropped && r->loaded_change <= r->last && entry_at(r, r->loaded_change)->type == RAFT_CHANGE &&
        is_in_use(r, r->loaded_change))
        r->v->suspect(r->v, "a restarted follower keeps the configuration of an entry that it removes");
    r->loaded_change = 0;
}

/* The library is about to hear that these entries of its log are durable. */
void diagnose_written(struct replica *r, raft_index first, raft_index last)
{
    raft_index change = r->raft.state == RAFT_CANDIDATE || r->raft.state == RAFT_LEADER ? last_change(r) : 0;

    /* Finding 18. */
    if (first <= change && change <= last && !is_in_use(r, change))
        r->v->suspect(r->v, "a candidate ignores a configuration that it was writing as a follower");
}
