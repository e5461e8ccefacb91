// A client of etcd for the register workload, which speaks gRPC on one connection: client ADDRESS [serializable].
//     cc -O2 client.c -o target/client
#include "../client.h"

// HTTP/2 (RFC 9113): the types of frames, their flags, and the limits.
enum { DATA = 0, HEADERS = 1, RST_STREAM = 3, SETTINGS = 4, PING = 6, GOAWAY = 7, WINDOW_UPDATE = 8 };
enum { END_STREAM = 1, ACK = 1, END_HEADERS = 4, PADDED = 8 };
enum { INITIAL_WINDOW_SIZE = 4, DEFAULT_WINDOW = 65535, LARGE_WINDOW = 1 << 30, FRAME_MAX = 16384 };
// The numbers of fields and of enum values in etcd's rpc.proto and kv.proto.
enum { RANGE_KEY = 1, RANGE_SERIALIZABLE = 7, RANGE_KVS = 2, KV_VALUE = 5, PUT_KEY = 1, PUT_VALUE = 2 };
enum { TXN_COMPARE = 1, TXN_SUCCESS = 2, TXN_SUCCEEDED = 2, OPERATION_PUT = 2 };
enum { COMPARE_RESULT = 1, COMPARE_TARGET = 2, COMPARE_KEY = 3, COMPARE_VALUE = 7, GREATER = 1, LESS = 2, VALUE = 3 };
// How protobuf encodes a field. etcd's answers have no other kinds.
enum { VARINT = 0, DELIMITED = 2 };

static const char *address;
static bool is_serializable;

static struct Session {
    uint32_t stream;
    // How many bytes the server accepts: on the connection, on a new stream, and on the current stream.
    long window, initial_window, stream_window;
    // The bytes that have arrived since the last WINDOW_UPDATE.
    long received;
} session;
// The frames that are not sent yet, and the body of the current answer.
static Bytes frames, answer;

static void append_integer(Bytes *bytes, uint32_t value, int width) {
    while (width--) *extend(bytes, 1) = value >> 8 * width;
}

static uint32_t integer(const char *at, int width) {
    uint32_t value = 0;
    while (width--) value = value << 8 | (uint8_t)*at++;
    return value;
}

// Appends the head of a frame. The caller appends its body.
static Bytes *frame(int type, int flags, uint32_t stream, size_t length) {
    append_integer(&frames, length, 3);
    append_integer(&frames, type << 8 | flags, 2);
    append_integer(&frames, stream, 4);
    return &frames;
}

static void greet(void) {
    session = (struct Session){.stream = 1, .window = DEFAULT_WINDOW, .initial_window = DEFAULT_WINDOW};
    format(cleared(&frames), "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
    append_integer(frame(SETTINGS, 0, 0, 6), INITIAL_WINDOW_SIZE, 2);
    append_integer(&frames, LARGE_WINDOW, 4);
    append_integer(frame(WINDOW_UPDATE, 0, 0, 4), LARGE_WINDOW, 4);
}

// Handles the server's next frame, and says whether it has ended the answer.
static bool receive_frame(void) {
    static Bytes head, body;
    receive(cleared(&head), 9);
    receive(cleared(&body), integer(head.data, 3));
    uint32_t type = integer(head.data + 3, 1), flags = integer(head.data + 4, 1), stream = integer(head.data + 5, 4);
    bool is_current = stream == session.stream;
    if (type == GOAWAY || (type == RST_STREAM && is_current)) fail(UNKNOWN, "the server has ended the stream");
    if (type == PING && !(flags & ACK)) append(frame(PING, ACK, 0, body.length), body.data, body.length);
    if (type == SETTINGS && !(flags & ACK)) {
        for (size_t at = 0; at + 6 <= body.length; at += 6) {
            if (integer(body.data + at, 2) != INITIAL_WINDOW_SIZE) continue;
            long window = integer(body.data + at + 2, 4);
            session.stream_window += window - session.initial_window;
            session.initial_window = window;
        }
        frame(SETTINGS, ACK, 0, 0);
    }
    if (type == WINDOW_UPDATE && body.length == 4) {
        if (stream == 0) session.window += integer(body.data, 4);
        if (is_current) session.stream_window += integer(body.data, 4);
    }
    if (type == DATA) {
        if (flags & PADDED) fail(UNKNOWN, "a padded frame");
        if (is_current) append(&answer, body.data, body.length);
        if ((session.received += body.length) > LARGE_WINDOW / 2) {
            append_integer(frame(WINDOW_UPDATE, 0, 0, 4), session.received, 4);
            session.received = 0;
        }
    }
    return is_current && (type == DATA || type == HEADERS) && flags & END_STREAM;
}

// Appends a header as a literal that HPACK (RFC 7541) neither indexes nor compresses.
static void header(Bytes *headers, const char *name, const char *value) {
    format(headers, "%c%c%s%c%s", 0, (int)strlen(name), name, (int)strlen(value), value);
}

// A part of an answer.
typedef struct {
    const char *start, *end;
} Span;

// Calls a method, and returns the message of its answer.
static Span call(const char *method, const Bytes *message) {
    static Bytes headers, body;
    if (connect_once(address, 2379)) greet();
    else session.stream += 2;
    session.stream_window = session.initial_window;
    header(cleared(&headers), ":method", "POST");
    header(&headers, ":scheme", "http");
    header(&headers, ":path", method);
    header(&headers, ":authority", address);
    header(&headers, "content-type", "application/grpc");
    header(&headers, "te", "trailers");
    append(frame(HEADERS, END_HEADERS, session.stream, headers.length), headers.data, headers.length);
    append_integer(cleared(&body), 0, 1);
    append_integer(&body, message->length, 4);
    append(&body, message->data, message->length);
    cleared(&answer);

    size_t sent = 0;
    do {
        while (sent < body.length && session.window > 0 && session.stream_window > 0) {
            long part = body.length - sent < FRAME_MAX ? body.length - sent : FRAME_MAX;
            if (part > session.window) part = session.window;
            if (part > session.stream_window) part = session.stream_window;
            int flags = sent + part == body.length ? END_STREAM : 0;
            append(frame(DATA, flags, session.stream, part), body.data + sent, part);
            sent += part;
            session.window -= part;
            session.stream_window -= part;
        }
        transmit(&frames);
    } while (!receive_frame());

    // gRPC sends a message only if the call has succeeded, so the status in the trailers need not be decoded.
    // After an error, such as a timeout or a change of the leader, a write may still be committed.
    if (answer.length < 5 || answer.data[0] || integer(answer.data + 1, 4) != answer.length - 5) {
        fail(UNKNOWN, "the call has failed");
    }
    return (Span){answer.data + 5, answer.data + answer.length};
}

static void append_varint(Bytes *message, uint64_t value) {
    for (; value > 127; value >>= 7) *extend(message, 1) = value | 128;
    *extend(message, 1) = value;
}

static void put_number(Bytes *message, int tag, uint64_t value) {
    append_varint(message, tag << 3 | VARINT);
    append_varint(message, value);
}

static void put_bytes(Bytes *message, int tag, const Bytes *value) {
    append_varint(message, tag << 3 | DELIMITED);
    append_varint(message, value->length);
    append(message, value->data, value->length);
}

static uint64_t take_varint(Span *span) {
    uint64_t value = 0;
    for (int shift = 0; shift < 64 && span->start < span->end; shift += 7) {
        value |= (uint64_t)(*span->start & 127) << shift;
        if (!(*span->start++ & 128)) return value;
    }
    fail(UNKNOWN, "a malformed answer");
}

// Finds a field of a message. protobuf leaves out a field that is false or empty.
static bool find(Span message, uint64_t tag, Span *found) {
    while (message.start < message.end) {
        uint64_t key = take_varint(&message), value = take_varint(&message);
        uint64_t kind = key & 7, length = kind == DELIMITED ? value : 0;
        if ((kind != VARINT && kind != DELIMITED) || length > (size_t)(message.end - message.start)) {
            fail(UNKNOWN, "a malformed answer");
        }
        *found = (Span){message.start, message.start + length};
        if (key >> 3 == tag) return true;
        message.start += length;
    }
    return false;
}

static const Bytes *put_request(const Bytes *key, long value, long size) {
    static Bytes put, stored;
    put_bytes(cleared(&put), PUT_KEY, key);
    put_bytes(&put, PUT_VALUE, pad(&stored, value, size));
    return &put;
}

static void compare(Bytes *transaction, const Bytes *key, int result, const Bytes *bound) {
    static Bytes comparison;
    put_number(cleared(&comparison), COMPARE_RESULT, result);
    put_number(&comparison, COMPARE_TARGET, VALUE);
    put_bytes(&comparison, COMPARE_KEY, key);
    put_bytes(&comparison, COMPARE_VALUE, bound);
    put_bytes(transaction, TXN_COMPARE, &comparison);
}

static void carry_out(const char *request) {
    static Bytes key, message, part;
    format(cleared(&key), "%ld", number(request, "key"));
    cleared(&message);
    Span entry, value;
    if (has_type(request, "read")) {
        put_bytes(&message, RANGE_KEY, &key);
        if (is_serializable) put_number(&message, RANGE_SERIALIZABLE, true);
        if (find(call("/etcdserverpb.KV/Range", &message), RANGE_KVS, &entry)) {
            long read = find(entry, KV_VALUE, &value) ? unpad(value.start, value.end - value.start) : DAMAGED;
            printf("{\"type\":\"read_ok\",\"value\":%ld}\n", read);
        } else {
            puts("{\"type\":\"read_ok\",\"value\":null}");
        }
    } else if (has_type(request, "write")) {
        call("/etcdserverpb.KV/Put", put_request(&key, number(request, "value"), number(request, "size")));
        puts("{\"type\":\"write_ok\"}");
    } else if (has_type(request, "cas")) {
        // The size of the old value is not known. Of all stored values, only 17 with any padding lies between
        // "16~" and "17!".
        format(cleared(&part), "%ld~", number(request, "from"));
        part.data[part.length - 2]--;
        compare(&message, &key, GREATER, &part);
        compare(&message, &key, LESS, format(cleared(&part), "%ld!", number(request, "from")));
        put_bytes(cleared(&part), OPERATION_PUT, put_request(&key, number(request, "to"), number(request, "size")));
        put_bytes(&message, TXN_SUCCESS, &part);
        if (find(call("/etcdserverpb.KV/Txn", &message), TXN_SUCCEEDED, &value)) puts("{\"type\":\"cas_ok\"}");
        else printf("{\"type\":\"error\",\"code\":%d}\n", OTHER_VALUE);
    } else {
        fail(UNAVAILABLE, "this client has only read, write and cas");
    }
}

int main(int count, char **arguments) {
    is_serializable = count == 3 && !strcmp(arguments[2], "serializable");
    if (count != 2 && !is_serializable) return fputs("usage: client ADDRESS [serializable]\n", stderr), 2;
    address = arguments[1];
    return serve(carry_out);
}
