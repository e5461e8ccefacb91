// Counts in a file, and checks at each start that no count was lost. Its arguments name its mistakes.
#include <fcntl.h>
#include <setjmp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

static char **mistakes, *volatile nothing;
static sigjmp_buf probe;

static int has(const char *name) {
    for (char **it = mistakes; *it; it++)
        if (!strcmp(*it, name)) return 1;
    return 0;
}

static void on_fault(int number) {
    if (has("probe")) siglongjmp(probe, 1);
    if (has("raise")) signal(number, SIG_DFL), raise(number);
    else fputs("ERROR: a fatal signal has arrived\n", stderr), _exit(1);
}

static void follow_null(void) { *nothing = 1; }
static void close_null(void) { fclose((FILE *)nothing); }
static void call_null(void) { ((void (*)(void))nothing)(); }
static void free_twice(void) { nothing = malloc(8), free(nothing), free(nothing); }

static void give_up(void) {
    if (has("follow")) follow_null();
    if (has("close")) close_null();
    if (has("call")) call_null();
    if (has("free")) free_twice();
    if (has("abort")) abort();
    if (has("probe") && !sigsetjmp(probe, 1)) follow_null();
    exit(1);
}

int main(int count, char **arguments) {
    mistakes = arguments + 1;
    prctl(12345);
    if (has("handler")) signal(SIGSEGV, on_fault);
    int data = open(has("renamed") ? "records" : "data", O_RDWR | O_CREAT | O_APPEND, 0644);
    int promises = open("promises", O_RDWR | O_CREAT | O_APPEND, 0644);
    if (data < 0 || promises < 0 || fsync(open(".", O_RDONLY))) exit(1);
    int holds = lseek(data, 0, SEEK_END) >= lseek(promises, 0, SEEK_END);
    for (int round = 0;; round++, usleep(100000)) {
        fprintf(stderr, "vopr always %d no count is lost\n", holds);
        if (has("idle")) continue;
        if (!has("forgets") && write(data, "+", 1) != 1 && !has("ignores")) give_up();
        if (!has("no-sync") && fsync(data)) exit(1);
        if (write(promises, "+", 1) != 1 || fsync(promises)) exit(1);
        if (has("broken") && round == 5) holds = 0;
    }
}
