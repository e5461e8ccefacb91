// A node of Maelstrom's workload `g-set`, for the tests of function sites. Its argument names a mistake, or is `nosy`.
#define _GNU_SOURCE
#include <fcntl.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <ucontext.h>
#include <unistd.h>

static const char *mode;
static long elements[4096], added, applied;
static sem_t queued, done;
static int journal;

static int is(const char *name) { return strcmp(mode, name) == 0; }

static void load(const char *name) {
    FILE *file = fopen(name, "r");
    while (file != NULL && fscanf(file, "%ld", &elements[added]) == 1) {
        long first = 0;
        while (elements[first] != elements[added]) first++;
        if (first == added) applied = ++added;
    }
}

static void empty_journal(void) { ftruncate(journal, 0); }
static void publish_snapshot(void) { rename("new", "snapshot"); }

static void take_step(void (*step)(void)) {
    if (step != NULL) step();
}

// With `early`, a kill between the two steps loses the set.
static void compact(void) {
    FILE *file = fopen("new", "w");
    for (long index = 0; index < added; index++) fprintf(file, "%ld ", elements[index]);
    fclose(file);
    // No system call lies between this entry and the next.
    take_step(NULL);
    take_step(is("early") ? empty_journal : publish_snapshot);
    take_step(is("early") ? publish_snapshot : empty_journal);
}

static void apply(void) {
    applied++;
    for (int line = 0; is("nosy") && line < 4; line++) dprintf(2, "applying\n");
}

static void *applier(void *unused) {
    for (;;) sem_wait(&queued), apply(), sem_post(&done);
    return unused;
}

// With `hasty`, the reply does not wait for the thread that makes the element visible.
static void add(long element) {
    dprintf(journal, "%ld ", element);
    elements[added++] = element;
    if (added == 8) compact();
    sem_post(&queued);
    // The order of these lines and those of `apply` shows the schedule.
    for (int line = 0; is("nosy") && line < 8; line++) dprintf(2, "adding\n");
    if (!is("hasty")) sem_wait(&done);
}

static void on_signal(int signal, siginfo_t *info, void *context) {
    greg_t *registers = ((ucontext_t *)context)->uc_mcontext.gregs;
    dprintf(2, "signal %d, code %d, flags %llx\n", signal, info->si_code, registers[REG_EFL] & 0x100);
    dprintf(2, "exception %lld at %llx\n", registers[REG_TRAPNO], registers[REG_RIP]);
}

static void in_child(void) { dprintf(2, "in the child\n"); }
static void after_exec(void) { dprintf(2, "after exec\n"); }

// Prints all that a breakpoint might have changed.
static void look_around(void) {
    struct sigaction action = {.sa_sigaction = on_signal, .sa_flags = SA_SIGINFO};
    sigaction(SIGUSR1, &action, NULL), sigaction(SIGTRAP, &action, NULL);
    raise(SIGUSR1);
    __asm__ volatile("int3");
    char maps[8192];
    int file = open("/proc/self/maps", O_RDONLY);
    write(2, maps, read(file, maps, sizeof maps)), close(file);
    if (fork() == 0) in_child(), execl("/proc/self/exe", "store", "child", NULL), _exit(1);
    wait(NULL);
}

void never_called(void) { abort(); }

static char *field(char *line, const char *key) {
    char *value = strstr(line, key);
    return value == NULL ? NULL : value + strlen(key) + strspn(value + strlen(key), "\": ");
}

int main(int count, char **arguments) {
    mode = arguments[count - 1];
    if (is("child")) return after_exec(), 0;
    load("snapshot"), load("journal");
    journal = open("journal", O_WRONLY | O_CREAT | O_APPEND, 0644);
    sem_init(&queued, 0, 0), sem_init(&done, 0, 0);
    pthread_t thread;
    pthread_create(&thread, NULL, applier, NULL);
    for (char line[4096]; fgets(line, sizeof line, stdin) != NULL; fflush(stdout)) {
        char *source = field(line, "\"src\""), *type = field(line, "\"type\""), *element = field(line, "\"element\"");
        if (element != NULL) add(atol(element));
        if (element != NULL && is("nosy") && added % 4 == 1) look_around();
        printf("{\"dest\":\"%.*s\",\"body\":{\"type\":\"%.*s_ok\",\"in_reply_to\":%ld,\"value\":[", (int)strcspn(source, "\""),
               source, (int)strcspn(type, "\""), type, atol(field(line, "\"msg_id\"")));
        for (long index = 0; index < applied; index++) printf("%s%ld", index > 0 ? "," : "", elements[index]);
        printf("]}}\n");
    }
}
