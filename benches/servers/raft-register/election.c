// Terms, votes and the timers of the three roles.
#include "canary.h"
#include "logging.h"
#include "numbers.h"
#include "raft.h"
#include "timers.h"

static long election_timeout;
static long election_at;
// When a candidate asks again.
static long repeat_at;

static void draw_election_timeout(void) {
    election_timeout = ELECTION_TIMEOUT_MIN + random_below(ELECTION_TIMEOUT_MAX - ELECTION_TIMEOUT_MIN);
    election_at = deadline_after(election_timeout);
}

void follow(long term, long leader) {
    // A higher term alone does not put off the election, or a node with an old log could keep all others from it.
    if (node.role == LEADER || election_timeout == 0) {
        draw_election_timeout();
    }
    if (node.role == LEADER) {
        log_line("stepped down in term %ld", node.term);
    }
    node.role = FOLLOWER;
    if (term > node.term) {
        node.term = term;
        node.vote = NOBODY;
        node.leader = NOBODY;
        wal_save_term();
    }
    if (leader != NOBODY) {
        if (leader != node.leader) {
            log_line("following node %ld in term %ld", leader, term);
        }
        node.leader = leader;
        election_at = deadline_after(election_timeout);
    }
}

static void ask_for_votes(void) {
    for (long peer = 0; peer < NODES; peer++) {
        if (peer != node.self) {
            struct message message = {.kind = VOTE, .index = last_index(), .index_term = term_at(last_index())};
            send_message(peer, message);
        }
    }
    repeat_at = deadline_after(HEARTBEAT_INTERVAL);
}

static void start_election(void) {
    node.role = CANDIDATE;
    node.leader = NOBODY;
    node.term++;
    node.vote = node.self;
    log_line("starting an election for term %ld", node.term);
    wal_save_term();
    draw_election_timeout();
    ask_for_votes();
}

void election_tick(void) {
    if (node.role != LEADER && is_due(election_at)) {
        start_election();
    } else if (node.role == CANDIDATE && is_due(repeat_at)) {
        ask_for_votes();
    } else if (node.role == LEADER) {
        send_heartbeats();
    }
}

void handle_vote(const struct message *message) {
    long last_term = term_at(last_index());
    bool is_up_to_date =
        message->index_term > last_term || (message->index_term == last_term && message->index >= last_index());
    // No later sync would have saved the first vote, and a second candidate would get another one.
    CANARY("vote_not_synced", node.trailing_vote_term == node.term, node.vote != node.self, node.vote != message->from,
           is_up_to_date);
    if (is_up_to_date && node.vote == NOBODY) {
        node.vote = message->from;
        wal_save_vote();
        log_line("voted for node %ld in term %ld", node.vote, node.term);
        draw_election_timeout();
    }
    send_message(message->from, (struct message){.kind = VOTE_REPLY, .is_accepted = node.vote == message->from});
}

// Among three nodes, one vote besides the candidate's own is a majority.
void handle_vote_reply(const struct message *message) {
    if (node.role != CANDIDATE || !message->is_accepted) {
        return;
    }
    node.role = LEADER;
    node.leader = node.self;
    for (long peer = 0; peer < NODES; peer++) {
        node.progress[peer] = (struct progress){.next = last_index() + 1};
    }
    log_line("became leader at term %ld", node.term);
    propose(&(struct request){.kind = REQUEST_READ});
}
