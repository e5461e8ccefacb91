// A set on a changing group of nodes, with the tools of its operator: depot COMMAND [NUMBER]
// An element is stored on a majority of the members. The variable DEFECT plants a bug.
#include <arpa/inet.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

// No trial run stores MANY elements.
enum { NODES = 3, EVERYONE = 7, ELEMENTS = 1 << 15, MANY = 30, LOADING_MS = 300 };

// A request has the same form: a node adds its members and its elements to those that it has.
typedef struct {
    int members, version, is_loading, has_new_member;
    unsigned char bits[ELEMENTS / 8];
} State;

static const State NOTHING;
static int me;

static int has(const char *defect) { return !strcmp(getenv("DEFECT"), defect); }
static int exists(const char *name) { return !access(name, F_OK); }
static int contains(const State *state, int element) { return state->bits[element / 8] >> element % 8 & 1; }

static void fail_if(int condition, const char *words) {
    if (condition) puts(words), exit(1);
}

static int count(const State *state) {
    int sum = 0;
    for (int place = 0; place < ELEMENTS / 8; place++) sum += __builtin_popcount(state->bits[place]);
    return sum;
}

static void merge(State *into, const State *other) {
    into->members |= other->members, into->has_new_member |= other->has_new_member;
    for (int place = 0; place < ELEMENTS / 8; place++) into->bits[place] |= other->bits[place];
}

static State load(const char *name) {
    State state = {.members = EVERYONE};
    FILE *file = fopen(name, "r");
    if (file) fread(&state, sizeof state, 1, file), fclose(file);
    return state;
}

static void store(const char *name, const State *state) {
    char draft[64];
    sprintf(draft, "%s.new", name);
    int file = creat(draft, 0600);
    write(file, state, sizeof *state), fsync(file), close(file), rename(draft, name), sync();
}

static long milliseconds(void) {
    struct timespec now;
    return clock_gettime(CLOCK_MONOTONIC, &now), now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static int impatient(int link, int limit_ms) {
    struct timeval limit = {0, limit_ms * 1000};
    setsockopt(link, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
    return setsockopt(link, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit), link;
}

static int receive(int link, State *state) { return recv(link, state, sizeof *state, MSG_WAITALL) == sizeof *state; }

static int ask(int node, const State *request, State *reply) {
    struct sockaddr_in address = {AF_INET, htons(7000), {htonl(inet_network("10.0.0.1") + node)}};
    int link = impatient(socket(AF_INET, SOCK_STREAM, 0), 150);
    int has_reply = !connect(link, (void *)&address, sizeof address) && write(link, request, sizeof *request) > 0 &&
                    receive(link, reply);
    return close(link), has_reply;
}

// Returns how many members have not answered, or -1 if the others are no majority.
static int ask_members(const State *request, int members, State *all) {
    State reply;
    int answers = 0, size = __builtin_popcount(members);
    for (int node = 0; node < NODES; node++)
        if (members >> node & 1 && ask(node, request, &reply)) answers++, merge(all, &reply);
    return 2 * answers > size ? size - answers : -1;
}

static int ask_majority(const State *request, State *all) {
    State own;
    return ask(me, &NOTHING, &own) && ask_members(request, own.members, all) >= 0;
}

static void check_start(const State *own, int version) {
    State peer;
    int upgraded_peers = 0;
    for (int node = 0; node < NODES && version > 1; node++)
        if (node != me && ask(node, &NOTHING, &peer)) {
            fail_if(has("slow") && peer.is_loading, "a peer is still loading");
            upgraded_peers += peer.version > 1;
        }
    for (int node = 0; node < NODES && has("standbys-first"); node++)
        if (!node != !me && ask(node, &NOTHING, &peer))
            fail_if(me ? peer.version > version : version > peer.version, "the primary is newer than a standby");
    fail_if(has("one-way") && version < own->version, "the data is from a later version");
    fail_if(has("format") && own->version > 1 && upgraded_peers == NODES - 1, "the final format is unreadable");
}

static void serve(int version) {
    State state = load("state"), request;
    check_start(&state, version);
    state.version = version, store("state", &state);
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    bind(listener, (void *)&(struct sockaddr_in){AF_INET, htons(7000)}, sizeof(struct sockaddr_in));
    listen(listener, 32);
    for (long started = milliseconds();;) {
        int link = impatient(accept(listener, 0, 0), 50);
        if (receive(link, &request)) {
            if (memcmp(&request, &NOTHING, sizeof request)) merge(&state, &request), store("state", &state);
            if (has("leak")) memset(malloc(1 << 17), 1, 1 << 17);
            state.is_loading = milliseconds() < started + LOADING_MS;
            write(link, &state, sizeof state);
        }
        close(link);
    }
}

// Any other member may be the only one that is left with an element.
static void join(void) {
    State peer;
    for (int node = 0; !exists("state"); node = (node + 1) % NODES, usleep(10000))
        if (node != me && ask(node, &NOTHING, &peer) && peer.members >> me & 1 &&
            !ask_members(&NOTHING, peer.members & ~(1 << me), &peer))
            store("state", &peer);
    serve(1);
}

static void client(void) {
    for (char line[256]; fgets(line, sizeof line, stdin); fflush(stdout)) {
        State request = NOTHING, all = NOTHING;
        int element = 0;
        if (strstr(line, "element")) sscanf(strstr(line, "element"), "element\":%d", &element);
        if (element) request.bits[element / 8] = 1 << element % 8;
        if (!ask_majority(&request, &all)) {
            puts("{\"type\":\"error\",\"code\":13}");
        } else if (element) {
            puts("{\"type\":\"add_ok\"}");
        } else {
            printf("{\"type\":\"read_ok\",\"value\":[");
            for (int next = 0, left = count(&all); left; next++)
                if (contains(&all, next)) printf(--left ? "%d," : "%d", next);
            puts("]}");
        }
    }
}

static void drive(void) {
    for (State all = NOTHING;; usleep(100000))
        if (ask_members(&NOTHING, EVERYONE, &all) >= 0) puts("vopr always 1 a majority answers");
}

static void back_up(void) {
    State all = NOTHING;
    fail_if(!ask_majority(&NOTHING, &all), "no majority");
    if (has("short-backup")) all.bits[0] = 0;
    fail_if(mkdir("backup", 0700), "the last backup is in the way");
    store("backup/state", &all);
}

static void restore(void) {
    State state = load("backup/state");
    fail_if(has("large-backup") && count(&state) > MANY, "the backup is too large");
    store("state", &state);
}

static void rebuild(void) {
    State state = load("state");
    fail_if(has("changed-members") && state.has_new_member, "the log has a change of the members");
    if (!has("old-members") || count(&state) <= MANY) state.members = 1 << me;
    store("state", &state);
}

static void add(int node) {
    State own, all = NOTHING;
    fail_if(!ask(me, &NOTHING, &own), "this node is away");
    fail_if(has("no-room") && count(&own) > MANY, "no room for a member");
    fail_if(ask_members(&(State){.members = 1 << node, .has_new_member = 1}, own.members & ~(1 << node), &all), "a member is away");
}

static void compact(void) {
    fail_if(has("first-node-only") && me > 0 || has("once") && exists("compacted"), "nothing to compact");
    fail_if(has("stale-lock") && exists("lock"), "a compaction is under way");
    while (has("awaited-lock") && exists("lock")) sleep(1);
    if (has("expiring-lock") && exists("lock")) sleep(12);
    store("lock", &NOTHING), usleep(200000), rename("lock", "compacted"), sync();
}

static void healthy(void) {
    State own;
    fail_if(!ask(me, &NOTHING, &own) || own.is_loading, "it is not ready");
}

int main(int length, char **words) {
    signal(SIGPIPE, SIG_IGN), me = atoi(getenv("ID"));
#define COMMAND(name, ...) if (!strcmp(words[1], #name)) name(__VA_ARGS__);
    COMMAND(serve, atoi(words[2])) COMMAND(add, atoi(words[2]))
    COMMAND(join) COMMAND(client) COMMAND(drive) COMMAND(healthy)
    COMMAND(back_up) COMMAND(restore) COMMAND(rebuild) COMMAND(compact)
}
