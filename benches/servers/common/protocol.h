// What the client and a server say to each other. A connection has one request in progress at a time.
#pragma once

enum { CLIENT_PORT = 7000 };

enum request_kind {
    REQUEST_READ,  // The reply has the value of the key, or no value.
    REQUEST_WRITE,
    REQUEST_COMPARE_AND_SET,
    REQUEST_ADD,
    REQUEST_SCAN,  // The reply has all elements.
    REQUEST_SEND,  // The reply has the offset.
    REQUEST_POLL,  // The value is the first offset. The reply has pairs of an offset and a message.
};

struct request {
    long kind;
    long key;
    long value;
    long expected;
};

// These are Maelstrom's error codes.
enum status {
    STATUS_OK = 0,
    STATUS_REFUSED = 11,  // The request has had no effect, and never will.
    STATUS_UNKNOWN = 13,
    STATUS_MISMATCH = 22,
};

// `count` values of the type `long` follow.
struct reply {
    long status;
    long count;
};
