// A client of Redis that pads its values: large ADDRESS SIZE. SIZE is for the writes that name no size.
//     cc -O2 large.c -o target/large
#include "../client.h"

static const char *address;
static long default_size;

// Appends a word of a command.
static void word(Bytes *command, const Bytes *text) { format(command, "$%zu\r\n%s\r\n", text->length, text->data); }

static void carry_out(const char *request) {
    static Bytes key, stored, command, line;
    connect_once(address, 6379);
    format(cleared(&key), "%ld", number(request, "key"));
    if (has_type(request, "write")) {
        long size = field(request, "size") ? number(request, "size") : default_size;
        word(format(cleared(&command), "*3\r\n$3\r\nSET\r\n"), &key);
        word(&command, pad(&stored, number(request, "value"), size));
        transmit(&command);
        if (*receive_line(&line) != '+') fail(UNKNOWN, "SET has failed");
        puts("{\"type\":\"write_ok\"}");
    } else if (has_type(request, "read")) {
        word(format(cleared(&command), "*2\r\n$3\r\nGET\r\n"), &key);
        transmit(&command);
        if (*receive_line(&line) != '$') fail(UNKNOWN, "GET has failed");
        long length = atol(line.data + 1);
        if (length >= 0) receive(cleared(&stored), length + strlen("\r\n"));
        if (length >= 0) printf("{\"type\":\"read_ok\",\"value\":%ld}\n", unpad(stored.data, length));
        else puts("{\"type\":\"read_ok\",\"value\":null}");
    } else {
        fail(UNAVAILABLE, "this client has only read and write");
    }
}

int main(int count, char **arguments) {
    if (count != 3) return fputs("usage: large ADDRESS SIZE\n", stderr), 2;
    address = arguments[1];
    default_size = atol(arguments[2]);
    return serve(carry_out);
}
