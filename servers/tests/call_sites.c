// Makes many calls at each form of call site, and prints which sites have become jumps.
#include <assert.h>
#include <signal.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

extern const unsigned char plain_site[], go_site[];
long keeps_state(long marker), as_in_go(long number, long first, long second, long third), at_entry(void);

// `keeps_state` adds up the marker from a general register, a vector register and the red zone, and the carry flag.
asm(".intel_syntax noprefix; .text;"
    "keeps_state: movq xmm3, rdi; mov r9, rdi; mov [rsp - 8], rdi; stc;"
    "plain_site: mov eax, 39; syscall; movq rax, xmm3; adc rax, r9; add rax, [rsp - 8]; ret;"
    "as_in_go: push rbx; mov rax, rdi; mov rbx, rsi; mov rdi, rcx; mov rcx, rdx; mov r10, rsi; mov rdx, rdi;"
    "go_site: mov rsi, rcx; mov rdi, rbx; syscall; pop rbx; ret;"
    ".globl at_entry; .type at_entry, @function;"
    "at_entry: .cfi_startproc; mov eax, 39; syscall; .nops 64; ret; .cfi_endproc; .size at_entry, . - at_entry;"
    ".att_syntax");

static int ends[2];

static void feed(int signal) { assert(write(ends[1], &signal, 1) == 1); }

int main(void) {
    for (long round = 0; round < 500; round++) {
        assert(keeps_state(round) == 3 * round + 1);
        assert(as_in_go(SYS_getpid, 0, 0, 0) == at_entry());
    }
    char *page = mmap(0, 4096, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    assert(as_in_go(SYS_mprotect, (long)page, 4096, PROT_READ | PROT_WRITE) == 0 && pipe(ends) == 0);
    sigaction(SIGALRM, &(struct sigaction){.sa_handler = feed, .sa_flags = SA_RESTART}, 0);
    ualarm(10000, 0);
    assert(as_in_go(SYS_read, ends[0], (long)page, 1) == 1 && *page == SIGALRM);
    assert(as_in_go(SYS_madvise, (long)page, 4096, MADV_DONTNEED) == 0 && *page == 0);
    printf("rewritten: %d %d %d\n", *plain_site == 0xE9, *go_site == 0xE9, *(unsigned char *)at_entry == 0xE9);
}
