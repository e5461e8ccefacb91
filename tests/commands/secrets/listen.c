// Logs its arguments and what it receives. It answers OK, but REFUSED once it has been restarted.
#include <arpa/inet.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

int main(int count, char **arguments) {
    for (int at = 1; at < count; at++) fprintf(stderr, "argument %d is %s\n", at, arguments[at]);
    if (getenv("POSTGRES_PASSWORD")) fprintf(stderr, "CREATE ROLE app LOGIN '%s'\n", getenv("POSTGRES_PASSWORD"));
    const char *answer = access("started", F_OK) ? "OK\n" : "REFUSED\n";
    close(creat("started", 0644));
    sync();
    int listener = socket(AF_INET, SOCK_STREAM, 0), on = 1;
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7000)};
    if (bind(listener, (struct sockaddr *)&address, sizeof address) || listen(listener, 8)) return 2;
    for (;;) {
        int peer = accept(listener, NULL, NULL);
        char request[256];
        for (ssize_t length; (length = read(peer, request, sizeof request)) > 0;) {
            if (request[0] == 'A') fprintf(stderr, "received %.*s", (int)length, request);
            send(peer, answer, strlen(answer), MSG_NOSIGNAL);
        }
        close(peer);
    }
}
