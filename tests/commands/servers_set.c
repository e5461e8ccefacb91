// A durable set for Maelstrom's `g-set`. Its argument names a call whose error it ignores: `open` or `rename`.
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static char *ignored, line[4096];
static long elements[100000], count;

static void must(int holds, const char *call) {
    if (!holds && strcmp(call, ignored)) perror(call), exit(1);
}

static char *field(const char *name) {
    char *at = strstr(line, name) + strlen(name);
    return at + strspn(at, "\": ");
}

static void save(void) {
    char name[] = "new.XXXXXX";
    int file = mkstemp(name), folder = open(".", O_RDONLY);
    must(file >= 0 && folder >= 0, "create");
    must(write(file, elements, count * 8) == count * 8 && !fsync(file) && !close(file), "write");
    must(!rename(name, "set"), "rename");
    must(!fsync(folder) && !close(folder), "sync");
}

int main(int argc, char **argv) {
    ignored = argv[argc - 1];
    int file = open("set", O_RDONLY);
    must(file >= 0 || errno == ENOENT, "open");
    long size = file < 0 ? 0 : read(file, elements, sizeof elements);
    must(size >= 0, "read");
    count = size / 8;
    save();
    while (fgets(line, sizeof line, stdin)) {
        char from[16], to[16], type[16];
        sscanf(field("\"src"), "%15[^\"]", from);
        sscanf(field("\"dest"), "%15[^\"]", to);
        sscanf(field("\"type"), "%15[^\"]", type);
        if (!strcmp(type, "add")) elements[count++] = atol(field("\"element")), save();
        printf("{\"src\":\"%s\",\"dest\":\"%s\",\"body\":{\"type\":\"%s_ok\",", to, from, type);
        printf("\"in_reply_to\":%ld,\"value\":[", atol(field("\"msg_id")));
        for (long at = 0; *type == 'r' && at < count; at++) printf(at ? ",%ld" : "%ld", elements[at]);
        puts("]}}"), fflush(stdout);
    }
}
