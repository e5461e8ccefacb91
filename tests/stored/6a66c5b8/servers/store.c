// The program in report/packed/root-0.tar. It fails at a write after a close, unless it gets an argument.
// It needs no C library, so that the archive is small:
//
//     cc -Os -static -nostdlib -fno-stack-protector -fno-asynchronous-unwind-tables -Wl,-z,noseparate-code \
//         -Wl,--build-id=none store.c -o store

enum { READ = 0, WRITE = 1, OPEN = 2, CLOSE = 3, FSYNC = 74, EXIT = 231 };

static long call(long number, long a, long b, long c) {
    __asm__ volatile("syscall" : "+a"(number) : "D"(a), "S"(b), "d"(c) : "rcx", "r11", "memory");
    return number;
}

#define SAY(text) call(WRITE, 1, (long)"vopr " text "\n", sizeof "vopr " text)

// The value of VOPR_STEP.
static const char *step_file(char **variables) {
    for (;; variables++) {
        const char *name = "VOPR_STEP=", *text = *variables;
        while (*name && *name == *text) name++, text++;
        if (!*name) return text;
    }
}

__attribute__((noipa)) void save(void) {
    long file = call(OPEN, (long)"log", 0102 /* O_CREAT | O_RDWR */, 0600);
    call(WRITE, file, (long)".", 1);
    call(FSYNC, file, 0, 0);
    call(CLOSE, file, 0, 0);
}

void run(long *stack) {
    const char *path = step_file((char **)stack + stack[0] + 2);
    for (int is_closed = 0;;) {
        unsigned char step[64];
        long file = call(OPEN, (long)path, 0, 0);
        if (call(READ, file, (long)step, sizeof step) <= 0) call(EXIT, 0, 0, 0);
        call(CLOSE, file, 0, 0);
        if (step[0] % 2) {
            SAY("step close");
            is_closed = stack[0] == 1;
        } else {
            SAY("step write");
            save();
            is_closed ? SAY("always 0 no write follows a close") : SAY("always 1 no write follows a close");
        }
    }
}

__asm__(".globl _start\n_start: mov %rsp, %rdi\ncall run");
