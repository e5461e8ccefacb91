// The client of all three servers, for the workloads `register`, `set` and `log`. It reads one request of vopr in each
// line, and prints the reply. It connects at its first request, so that vopr can copy the process.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "logging.h"
#include "protocol.h"
#include "sockets.h"

static const char *address;
static int server = -1;

// The values of the last reply.
static const long *values;
static long value_count;

static bool receive_reply(struct reply *reply) {
    static struct buffer input;
    input.size = 0;
    if (!socket_receive_until(server, &input, sizeof *reply)) {
        return false;
    }
    memcpy(reply, input.bytes, sizeof *reply);
    if (!socket_receive_until(server, &input, sizeof *reply + reply->count * sizeof *values)) {
        return false;
    }
    values = (const long *)((struct reply *)input.bytes + 1);
    value_count = reply->count;
    return true;
}

static long exchange(const struct request *request) {
    if (server < 0) {
        server = socket_connect(address, CLIENT_PORT, 0);
    }
    if (server < 0) {
        return STATUS_REFUSED;
    }
    struct reply reply;
    if (socket_send_all(server, request, sizeof *request) && receive_reply(&reply)) {
        return reply.status;
    }
    close(server);
    server = -1;
    return STATUS_UNKNOWN;
}

// Prints the error, if there is one.
static bool succeeds(struct request request) {
    long status = exchange(&request);
    if (status != STATUS_OK) {
        printf("{\"type\":\"error\",\"code\":%ld}\n", status);
    }
    return status == STATUS_OK;
}

// The number behind a name such as "key", which may be in quotes; 0 if there is none.
static long field(const char *line, const char *name) {
    const char *place = strstr(line, name);
    if (place == NULL) {
        return 0;
    }
    place += strlen(name);
    return strtol(place + strspn(place, "\": "), NULL, 10);
}

static void read_register(long key) {
    if (!succeeds((struct request){.kind = REQUEST_READ, .key = key})) {
        return;
    }
    if (value_count == 0) {
        puts("{\"type\":\"read_ok\",\"value\":null}");
    } else {
        printf("{\"type\":\"read_ok\",\"value\":%ld}\n", values[0]);
    }
}

static void read_set(void) {
    if (!succeeds((struct request){.kind = REQUEST_SCAN})) {
        return;
    }
    printf("{\"type\":\"read_ok\",\"value\":[");
    for (long position = 0; position < value_count; position++) {
        printf("%s%ld", position > 0 ? "," : "", values[position]);
    }
    puts("]}");
}

// Asks for one key of `{"1":4,"2":0}` after the other. Nothing is printed until all have succeeded.
static void poll_log(const char *offsets) {
    char *text;
    size_t size;
    FILE *messages = open_memstream(&text, &size);
    struct request request = {.kind = REQUEST_POLL};
    bool is_complete = true;
    const char *separator = "";
    int length;
    while (is_complete && sscanf(offsets, "%*[{,] \"%ld\" : %ld%n", &request.key, &request.value, &length) == 2) {
        offsets += length;
        is_complete = succeeds(request);
        fprintf(messages, "%s\"%ld\":[", separator, request.key);
        for (long position = 0; is_complete && position < value_count; position += 2) {
            fprintf(messages, "%s[%ld,%ld]", position > 0 ? "," : "", values[position], values[position + 1]);
        }
        fputs("]", messages);
        separator = ",";
    }
    fclose(messages);
    if (is_complete) {
        printf("{\"type\":\"poll_ok\",\"msgs\":{%s}}\n", text);
    }
    free(text);
}

static void carry_out(const char *line) {
    long key = field(line, "\"key\"");
    if (strstr(line, "\"read\"") && strstr(line, "\"key\"")) {
        read_register(key);
    } else if (strstr(line, "\"read\"")) {
        read_set();
    } else if (strstr(line, "\"poll\"")) {
        poll_log(strchr(strstr(line, "\"offsets\""), '{'));
    } else if (strstr(line, "\"write\"")) {
        if (succeeds((struct request){REQUEST_WRITE, key, field(line, "\"value\""), 0})) {
            puts("{\"type\":\"write_ok\"}");
        }
    } else if (strstr(line, "\"cas\"")) {
        if (succeeds((struct request){REQUEST_COMPARE_AND_SET, key, field(line, "\"to\""), field(line, "\"from\"")})) {
            puts("{\"type\":\"cas_ok\"}");
        }
    } else if (strstr(line, "\"add\"")) {
        if (succeeds((struct request){REQUEST_ADD, 0, field(line, "\"element\""), 0})) {
            puts("{\"type\":\"add_ok\"}");
        }
    } else if (strstr(line, "\"send\"")) {
        if (succeeds((struct request){REQUEST_SEND, key, field(line, "\"msg\""), 0})) {
            printf("{\"type\":\"send_ok\",\"offset\":%ld}\n", values[0]);
        }
    } else {
        fatal("unknown request: %s", line);
    }
}

int main(int count, char **arguments) {
    if (count != 2) {
        fatal("usage: client ADDRESS");
    }
    address = arguments[1];
    char line[1024];
    while (fgets(line, sizeof line, stdin) != NULL) {
        carry_out(line);
        fflush(stdout);
    }
    return 0;
}
