// Runs one instruction of each form at a stall site, with many values and with memory that faults.
// Prints a hash of each form's effects. On stderr, it names those that took a single step.
// Compile it with -mno-red-zone.
#include <pthread.h>
#include <setjmp.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/mman.h>
#include <ucontext.h>
#include <unistd.h>

enum { kPage = 4096, kStatusFlags = 0x8d5, kHalfCarry = 0x10, kDebugTrap = 1 };

struct state {
  uint64_t rax, rcx, rdx, flags, vector[2];
};

uint64_t scratch, global;
__thread uint64_t local;
void callee(void);
void (*callee_pointer)(void) = callee;

// The instruction after an atomic one is a site of the kind `sync`.
#define SITE "xchg %%r11, scratch(%%rip);"
#define BRANCH(c) F(j##c, SITE "j" #c " 1f; not %%rdx; 1:")

// Each form has values in rax, rcx, rdx and xmm9, an address in rdi, and 2 in r9.
#define EMULATED(F)                                                                \
  F(nop, SITE "nopl 8(%%rax)")                                                     \
  F(load8, SITE "mov (%%rdi), %%al")                                               \
  F(load16, SITE "mov (%%rdi), %%ax")                                              \
  F(load32, SITE "mov (%%rdi), %%eax")                                             \
  F(load_indexed, SITE "mov -16(%%rdi,%%r9,8), %%rax")                             \
  F(store8, SITE "mov %%cl, (%%rdi)")                                              \
  F(store64, SITE "mov %%rcx, (%%rdi)")                                            \
  F(store_constant, SITE "movq $-5, (%%rdi)")                                      \
  F(wide_constant, SITE "movabs $0x8877665544332211, %%rax")                       \
  F(relative, SITE "addq $-3, global(%%rip); mov global(%%rip), %%rax")            \
  F(thread_local, SITE "xor %%rcx, %%fs:local@tpoff; mov %%fs:local@tpoff, %%rax") \
  F(zero_extend, SITE "movzwl (%%rdi), %%eax")                                     \
  F(sign_extend8, SITE "movsbl (%%rdi), %%eax")                                    \
  F(sign_extend32, SITE "movslq (%%rdi), %%rax")                                   \
  F(address, SITE "lea -7(%%rax,%%rcx,4), %%edx")                                  \
  F(add8, SITE "add %%cl, (%%rdi)")                                                \
  F(add64, SITE "lock add %%rcx, (%%rdi)")                                         \
  F(subtract, SITE "sub (%%rdi), %%ecx")                                           \
  F(compare, SITE "cmp %%rcx, (%%rdi)")                                            \
  F(compare_constant, SITE "cmpw $-1, (%%rdi)")                                    \
  F(logic_and, SITE "andq $-16, (%%rdi)")                                          \
  F(logic_or, SITE "or %%ecx, (%%rdi)")                                            \
  F(logic_xor, SITE "xor %%ecx, %%eax")                                            \
  F(logic_test, SITE "testb $0x81, (%%rdi)")                                       \
  F(increment, SITE "incl (%%rdi)")                                                \
  F(decrement, SITE "lock decq (%%rdi)")                                           \
  F(exchange, SITE "xchg %%ecx, (%%rdi)")                                          \
  F(exchange_add, SITE "lock xadd %%ecx, (%%rdi)")                                 \
  F(swap8, SITE "lock cmpxchg %%dl, (%%rdi)")                                      \
  F(swap32, SITE "lock cmpxchg %%edx, (%%rdi)")                                    \
  F(swap64, SITE "lock cmpxchg %%rdx, (%%rdi)")                                    \
  F(push, SITE "push (%%rdi); pop %%rdx")                                          \
  F(pop, "push %%rcx;" SITE "pop %%rdx")                                           \
  F(call, SITE "call callee")                                                      \
  F(call_indirect, SITE "call *callee_pointer(%%rip)")                             \
  F(jump, SITE "jmp 1f; not %%rdx; 1:")                                            \
  F(set, SITE "setle %%al")                                                        \
  F(vector_load, SITE "movups (%%rdi), %%xmm9")                                    \
  F(vector_store, SITE "movdqu %%xmm9, (%%rdi)")                                   \
  F(vector_aligned, SITE "movaps %%xmm9, (%%rdi)")                                 \
  F(double_load, SITE "movsd (%%rdi), %%xmm9")                                     \
  F(float_store, SITE "movss %%xmm9, (%%rdi)")                                     \
  F(vector_word, SITE "movd (%%rdi), %%xmm9")                                      \
  BRANCH(o) BRANCH(b) BRANCH(ne) BRANCH(a) BRANCH(s) BRANCH(np) BRANCH(l) BRANCH(g)

#define STEPPED(F)                                  \
  F(high_byte, SITE "mov (%%rdi), %%ah")            \
  F(short_address, SITE "lea (%%eax,%%ecx), %%rdx") \
  F(short_push, SITE "pushw (%%rdi); popw %%dx")    \
  F(counted_jump, SITE "jrcxz 1f; not %%rdx; 1:")   \
  F(with_carry, SITE "adc %%rcx, (%%rdi)")

// The only form that always faults.
#define INVALID(F) F(invalid_call, "movabs $1 << 62, %%rdx;" SITE "call *%%rdx")

#define F(name, code)                                                             \
  static void form_##name(struct state* s, void* memory) {                        \
    __asm__ volatile("mov $2, %%r9d; movups (%%rsi), %%xmm9; push %3; popf;" code \
                     "; pushf; pop %3; movups %%xmm9, (%%rsi)"                    \
                     : "+a"(s->rax), "+c"(s->rcx), "+d"(s->rdx), "+b"(s->flags)   \
                     : "D"(memory), "S"(s->vector)                                \
                     : "r9", "r11", "xmm9", "cc", "memory");                      \
  }
EMULATED(F)
STEPPED(F) INVALID(F)
#undef F

    __asm__(".text; callee: .cfi_startproc; inc %rdx; xchg %r11, scratch(%rip); ret; .cfi_endproc");

static const struct form {
  const char* name;
  void (*run)(struct state*, void*);
  int leaves_half_carry_undefined;
} forms[] = {
#define F(name, code) {#name, form_##name, __builtin_strncmp(#name, "logic", 5) == 0},
    EMULATED(F) STEPPED(F) INVALID(F)};

static sigjmp_buf after_fault;
static const struct form* current;
static uint64_t hash;
static volatile greg_t last_trap;

static void add_to_hash(uint64_t value) {
  hash = (hash ^ value) * 0x9e3779b97f4a7c15;
  hash ^= hash >> 29;
}

static void on_signal(int number, siginfo_t* info, void* context) {
  const greg_t* registers = ((ucontext_t*)context)->uc_mcontext.gregs;
  last_trap = registers[REG_TRAPNO];
  if (number == SIGUSR1) return;
  add_to_hash(registers[REG_RIP] - (uintptr_t)current->run);
  add_to_hash(registers[REG_RAX] + 3 * registers[REG_RCX] + info->si_code);
  siglongjmp(after_fault, 1);
}

static void run_form(struct state s, void* memory, const uint64_t* watched) {
  if (sigsetjmp(after_fault, 1) == 0) {
    current->run(&s, memory);
    add_to_hash(s.flags & kStatusFlags & ~(current->leaves_half_carry_undefined ? kHalfCarry : 0));
    const uint64_t results[] = {s.rax, s.rcx, s.rdx, s.vector[0], s.vector[1]};
    for (int i = 0; i < 5; ++i) add_to_hash(results[i]);
  }
  add_to_hash(watched[0]);
  add_to_hash(watched[1]);
}

static void* idle(void* argument) {
  for (;;) pause();
  return argument;
}

int main(void) {
  // The value in memory, that in rax and rcx, and the flags.
  static const uint64_t cases[][3] = {{0, 0, 0},
                                      {1, ~0ULL, 0x8d5},
                                      {~0ULL, 1, 0x1},
                                      {0x7fffffffffffffff, 1, 0x40},
                                      {0x8000000000000000, 0x7f, 0x80},
                                      {0x111111117fffffff, 0x222222227fffffff, 0x800},
                                      {0x80008080, 0xf00000008000807f, 0x884},
                                      {0x123456789abcdef8, 0x123456789abcdef8, 0x14}};
  pthread_t thread;
  pthread_create(&thread, NULL, idle, NULL);
  const struct sigaction action = {.sa_sigaction = on_signal, .sa_flags = SA_SIGINFO};
  sigaction(SIGSEGV, &action, NULL);
  sigaction(SIGUSR1, &action, NULL);
  char* page = mmap(NULL, (size_t)2 * kPage, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  mprotect(page, kPage, PROT_READ | PROT_WRITE);
  char* read_only = page + kPage;
  uint64_t* memory = (uint64_t*)read_only - 2;
  for (current = forms; current < forms + sizeof(forms) / sizeof(*forms); ++current) {
    struct state s = {0};
    hash = 0;
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); ++i) {
      const uint64_t* values = cases[i];
      s = (struct state){values[1], values[1], 0x5555555555555555 + i, values[2], {~i, i + 9}};
      memory[0] = values[0];
      memory[1] = ~values[0];
      run_form(s, memory, memory);
    }
    // Linux tells a handler the number of the thread's last trap.
    raise(SIGUSR1);
    if (last_trap == kDebugTrap) fprintf(stderr, "%s\n", current->name);
    void* const unusual[] = {(char*)memory - 3, read_only - 1, read_only, NULL};
    for (int i = 0; i < 4; ++i) run_form(s, unusual[i], memory);
    printf("%s %016lx\n", current->name, hash);
  }
  return 0;
}
