// The way of a request: a call at the client's node, a task at the leader, and the answer back.
#include "calls.h"
#include "canary.h"
#include "network.h"
#include "raft.h"
#include "timers.h"

enum { TASKS_MAX = NODES * CALLS_MAX };

// A write waits for its entry. A read waits until a follower confirms the leader in a later round.
struct task {
    bool is_open;
    long origin;
    long ticket;
    long deadline;
    struct request request;
    long term;
    long index;
    long round;
};

static struct task tasks[TASKS_MAX];

long execute(struct registers *registers, const struct request *request) {
    long key = request->key;
    bool matches = registers->has_value[key] && registers->value[key] == request->expected;
    if (request->kind == REQUEST_COMPARE_AND_SET && !matches) {
        return STATUS_MISMATCH;
    }
    if (request->kind != REQUEST_READ) {
        registers->has_value[key] = true;
        registers->value[key] = request->value;
    }
    return STATUS_OK;
}

void handle_forward_reply(const struct message *message) {
    // The slot has another call by now if the first one has timed out.
    struct call *call = &calls[message->call.ticket % CALLS_MAX];
    bool is_late = call->ticket != message->call.ticket;
    CANARY("late_reply_to_next_call", call->is_open, is_late, message->call.status == STATUS_OK,
           call->request.kind != REQUEST_WRITE);
    if (call->is_open && (!is_late || BUG("late_reply_to_next_call"))) {
        call_answer(call, message->call.status, &message->call.value, message->count);
    }
}

static void answer(struct task *task, long status) {
    long key = task->request.key;
    struct message reply = {
        .kind = FORWARD_REPLY,
        .count = task->request.kind == REQUEST_READ && node.registers.has_value[key],
        .call = {.ticket = task->ticket, .status = status, .value = node.registers.value[key]},
    };
    task->is_open = false;
    if (task->origin == node.self) {
        handle_forward_reply(&reply);
    } else {
        send_message(task->origin, reply);
    }
}

void apply_entry(long index) {
    const struct entry *entry = entry_at(index);
    long status = execute(&node.registers, &entry->request);
    for (struct task *task = tasks; task < tasks + TASKS_MAX; task++) {
        if (task->is_open && task->index == index) {
            bool is_replaced = task->term != entry->term;
            CANARY("replaced_write_acknowledged", is_replaced, status == STATUS_OK, now < task->deadline);
            answer(task, is_replaced && !BUG("replaced_write_acknowledged") ? STATUS_REFUSED : status);
        }
    }
}

void handle_forward(const struct message *message) {
    struct task task = {
        .is_open = true,
        .origin = message->from,
        .ticket = message->call.ticket,
        .deadline = now + REQUEST_TIMEOUT,
        .request = message->call.request,
        .term = node.term,
        .round = node.round,
    };
    struct task *slot = tasks;
    while (slot < tasks + TASKS_MAX && slot->is_open && now < slot->deadline) {
        slot++;
    }
    if (node.role != LEADER || slot == tasks + TASKS_MAX) {
        answer(&task, STATUS_REFUSED);
        return;
    }
    *slot = task;
    if (task.request.kind == REQUEST_READ) {
        broadcast_appends();
    } else {
        slot->index = last_index() + 1;
        propose(&task.request);
    }
}

static void serve_read(struct task *task) {
    if (node.role != LEADER || node.term != task->term) {
        answer(task, STATUS_REFUSED);
        return;
    }
    bool is_confirmed = false;
    for (long peer = 0; peer < NODES; peer++) {
        is_confirmed |= node.progress[peer].round > task->round;
    }
    // Until an entry of this term is committed, any entry of an earlier one may have been acknowledged.
    struct registers inherited = node.registers;
    for (long index = node.commit + 1; index <= last_index() && term_at(index) < node.term; index++) {
        execute(&inherited, &entry_at(index)->request);
    }
    long key = task->request.key;
    CANARY("read_before_first_commit", is_confirmed, inherited.value[key] != node.registers.value[key]);
    if (is_confirmed && (term_at(node.commit) == node.term || BUG("read_before_first_commit"))) {
        answer(task, STATUS_OK);
    }
}

// A call is sent once, since a second copy of a write could take effect, too.
static void forward(struct call *call) {
    struct message message = {.kind = FORWARD, .from = node.self, .call = {call->ticket, call->request}};
    call->is_sent = true;
    if (node.leader == node.self) {
        handle_forward(&message);
    } else {
        send_message(node.leader, message);
    }
}

void requests_tick(void) {
    calls_expire();
    for (struct call *call = calls; call < calls + CALLS_MAX; call++) {
        if (call->is_open && !call->is_sent && node.leader != NOBODY) {
            forward(call);
        }
    }
    for (struct task *task = tasks; task < tasks + TASKS_MAX; task++) {
        if (task->is_open && task->request.kind == REQUEST_READ) {
            serve_read(task);
        }
    }
}

void handle_request(long connection, const struct request *request) {
    bool is_known = request->kind >= REQUEST_READ && request->kind <= REQUEST_COMPARE_AND_SET;
    if (is_known && request->key >= 0 && request->key < KEYS) {
        call_open(connection, request, REQUEST_TIMEOUT);
    } else {
        network_reply(connection, STATUS_REFUSED, NULL, 0);
    }
}
