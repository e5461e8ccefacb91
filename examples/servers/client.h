// What the clients in C share: vopr's requests and replies, padded values, and one TCP connection.
// Each client is a single file that includes this one, and needs only the C library.
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

// Maelstrom's codes: the request has certainly failed, its outcome is unknown, the key has another value.
enum { UNAVAILABLE = 11, UNKNOWN = 13, OTHER_VALUE = 22 };
// A larger size is cut to this one. etcd refuses requests of more than 1.5 MiB.
enum { PADDED_MAX = 1 << 19 };
// What a read returns for bytes that no client has written. No workload writes this value, so vopr reports the read.
static const long DAMAGED = 999999999;

// A growing string of bytes, which a zero byte follows. Keep it static, because `fail` frees nothing.
typedef struct {
    char *data;
    size_t length, room;
} Bytes;

// Makes the string longer, and returns its new part.
static inline char *extend(Bytes *bytes, size_t length) {
    if (bytes->length + length >= bytes->room) {
        bytes->room = 2 * (bytes->length + length) + 64;
        if (!(bytes->data = realloc(bytes->data, bytes->room))) abort();
    }
    bytes->length += length;
    bytes->data[bytes->length] = 0;
    return bytes->data + bytes->length - length;
}

static inline Bytes *cleared(Bytes *bytes) {
    bytes->length = 0;
    extend(bytes, 0);
    return bytes;
}

static inline void append(Bytes *bytes, const void *data, size_t length) {
    memcpy(extend(bytes, length), data, length);
}

__attribute__((format(printf, 2, 3))) static inline Bytes *format(Bytes *bytes, const char *pattern, ...) {
    va_list values;
    va_start(values, pattern);
    size_t length = vsnprintf(NULL, 0, pattern, values);
    va_end(values);
    va_start(values, pattern);
    vsnprintf(extend(bytes, length), length + 1, pattern, values);
    va_end(values);
    return bytes;
}

// Where the value of a field begins in a JSON text, after its quote if it has one; NULL if there is no such field.
static inline const char *field(const char *json, const char *name) {
    size_t length = strlen(name);
    for (const char *at = json; (at = strchr(at, '"')); at++) {
        if (strncmp(at + 1, name, length) || strncmp(at + 1 + length, "\":", 2)) continue;
        at += length + 3;
        at += strspn(at, " ");
        return at + (*at == '"');
    }
    return NULL;
}

// The number in a field; 0 if there is no such field.
static inline long number(const char *json, const char *name) {
    const char *value = field(json, name);
    return value ? atol(value) : 0;
}

static inline bool has_type(const char *request, const char *type) {
    const char *value = field(request, "type");
    return value && !strncmp(value, type, strlen(type)) && value[strlen(type)] == '"';
}

// A value as the server stores it: "7" for a size of 0, and otherwise such as "7 12 kqzbfme".
// The letters follow from the value, so that a read can check each byte.
static inline Bytes *pad(Bytes *stored, long value, long size) {
    format(cleared(stored), "%ld", value);
    if (size <= (long)stored->length) return stored;
    if (size > PADDED_MAX) size = PADDED_MAX;
    format(stored, " %ld ", size);
    size_t missing = size > (long)stored->length ? size - stored->length : 0;
    char *letters = extend(stored, missing);
    uint32_t state = value;
    for (size_t i = 0; i < missing; i++) {
        state = state * 1664525 + 1013904223;
        letters[i] = 'a' + (state >> 28);
    }
    return stored;
}

// The value in stored bytes.
static inline long unpad(const char *stored, size_t length) {
    static Bytes expected;
    char head[48] = {0}, *rest;
    memcpy(head, stored, length < sizeof head ? length : sizeof head - 1);
    long value = strtol(head, &rest, 10);
    pad(&expected, value, strtol(rest, NULL, 10));
    if (expected.length == length && !memcmp(expected.data, stored, length)) return value;
    fprintf(stderr, "no client has written these %zu bytes, which begin like the value %ld\n", length, value);
    return DAMAGED;
}

static struct {
    bool is_open;
    int socket;
    // The bytes that have arrived and are not read yet.
    char buffer[1 << 16];
    size_t start, end;
    jmp_buf next_request;
} connection;

// Ends the request with an error, and never repeats it. The next request gets a new connection, so it cannot take a
// late answer for its own.
static inline _Noreturn void fail(int code, const char *text) {
    printf("{\"type\":\"error\",\"code\":%d,\"text\":\"%s\"}\n", code, text);
    if (connection.is_open) close(connection.socket);
    connection.is_open = false;
    longjmp(connection.next_request, 1);
}

// Connects unless there is a connection, and says whether the connection is new. Call it before the request is sent:
// only here is it certain that a failed request has had no effect.
static inline bool connect_once(const char *address, int port) {
    if (connection.is_open) return false;
    struct sockaddr_in server = {.sin_family = AF_INET, .sin_port = htons(port)};
    if (inet_pton(AF_INET, address, &server.sin_addr) != 1) {
        fprintf(stderr, "error: %s is not an IPv4 address\n", address);
        exit(2);
    }
    connection.socket = socket(AF_INET, SOCK_STREAM, 0);
    connection.is_open = connection.socket >= 0;
    connection.start = connection.end = 0;
    if (connect(connection.socket, (struct sockaddr *)&server, sizeof server)) fail(UNAVAILABLE, "cannot connect");
    setsockopt(connection.socket, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    return true;
}

// Sends the bytes, and clears them.
static inline void transmit(Bytes *bytes) {
    for (size_t done = 0; done < bytes->length;) {
        ssize_t sent = send(connection.socket, bytes->data + done, bytes->length - done, MSG_NOSIGNAL);
        if (sent < 0) fail(UNKNOWN, "the connection has ended");
        done += sent;
    }
    cleared(bytes);
}

// Appends the next bytes from the server.
static inline Bytes *receive(Bytes *bytes, size_t length) {
    while (length) {
        if (connection.start == connection.end) {
            ssize_t count = recv(connection.socket, connection.buffer, sizeof connection.buffer, 0);
            if (count <= 0) fail(UNKNOWN, "the connection has ended");
            connection.start = 0;
            connection.end = count;
        }
        size_t part = connection.end - connection.start < length ? connection.end - connection.start : length;
        append(bytes, connection.buffer + connection.start, part);
        connection.start += part;
        length -= part;
    }
    return bytes;
}

// The next line from the server, with its end.
static inline const char *receive_line(Bytes *line) {
    receive(cleared(line), 1);
    while (line->data[line->length - 1] != '\n') receive(line, 1);
    return line->data;
}

// Carries out each request on the standard input. Nothing is opened before the first, so vopr can copy the process.
static inline int serve(void (*carry_out)(const char *request)) {
    static char *line;
    static size_t room;
    setvbuf(stdout, NULL, _IOLBF, 0);
    setjmp(connection.next_request);
    while (getline(&line, &room, stdin) > 0) carry_out(line);
    return 0;
}
