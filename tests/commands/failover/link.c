// A counter behind a port, and applications that each have one mistake of a kind that client libraries have had.
// link server | link app MISTAKE [SECONDS]
#include <errno.h>
#include <netdb.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const char *mistake;
static double patience = 3;
static int has(const char *name) { return !strcmp(mistake, name); }

// Greets each connection with one byte. Then it adds each number that it gets, and replies with the sum.
static void server(void) {
    int listener = socket(AF_INET, SOCK_STREAM, 0), sum = 0;
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    bind(listener, (void *)&(struct sockaddr_in){AF_INET, htons(7000)}, sizeof(struct sockaddr_in));
    listen(listener, 1000);
    struct pollfd all[1000] = {{listener, POLLIN}};
    for (int count = 1; poll(all, count, -1);)
        for (int i = count - 1; i >= 0; i--) {
            int delta;
            if (!all[i].revents) continue;
            if (i == 0) {
                all[count] = (struct pollfd){accept(listener, 0, 0), POLLIN};
                setsockopt(all[count].fd, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){1}, sizeof(struct timeval));
                write(all[count++].fd, "+", 1);
            } else if (recv(all[i].fd, &delta, sizeof delta, MSG_WAITALL) == sizeof delta) {
                sum += delta;
                write(all[i].fd, &sum, sizeof sum);
            } else {
                close(all[i].fd), all[i] = all[--count];
            }
        }
}

static int wire = -1, has_given_up;
static int hang_up(void) { return close(wire), wire = -1; }

// The sum, or -1 if the outcome is unknown. A new connection goes to the next of so many servers.
static int add(int delta, int servers) {
    static struct addrinfo *found;
    static int turn;
    int sum, length;
    if (has_given_up) return -1;
    if (wire < 0) {
        char name[] = {'n', '0' + turn++ % servers, 0}, greeting;
        if (!(has("old-address") && found) && getaddrinfo(name, "7000", &(struct addrinfo){.ai_family = AF_INET}, &found)) return -1;
        struct timeval limit = {patience, (long)(patience * 1e6) % 1000000};
        wire = socket(AF_INET, SOCK_STREAM, 0);
        setsockopt(wire, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
        setsockopt(wire, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
        if (connect(wire, found->ai_addr, found->ai_addrlen)) {
            turn -= has("retries-refusals") && errno == ECONNREFUSED;
            return hang_up();
        }
        if ((length = read(wire, &greeting, 1)) < 1) {
            has_given_up = has("late-greeting") && length < 0 && errno == EAGAIN;
            turn -= has("awaits-greeting") && length < 0 && errno == EAGAIN;
            return hang_up();
        }
    }
    write(wire, &delta, sizeof delta);
    if ((length = recv(wire, &sum, sizeof sum, MSG_WAITALL)) == sizeof sum) return sum;
    if (has("clings") && length < 0 && errno == EAGAIN) return -1;
    turn -= has("retries-refusals") || has("awaits-greeting");
    if (has("sulks")) return has_given_up = 1, -1;
    has_given_up = has("gives-up");
    if (has("dawdles")) hang_up(), sleep(100);
    return hang_up();
}

int main(int count, char **words) {
    signal(SIGPIPE, SIG_IGN);
    if (!strcmp(words[1], "server")) server();
    mistake = words[2];
    if (count > 3) patience = atof(words[3]);
    for (;; usleep(100000))
        fputs(add(1, atoi(getenv("SERVERS") ?: "1")) < 0 ? "no reply\n" : "vopr always 1 the service replies\n", stderr);
}
