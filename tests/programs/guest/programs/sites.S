// For code_table_test.cc; never run. `site KINDS` states the kinds of the next byte: s for kSync,
// m for kMemory, b for kBlock, f for kFunction, and _ for no site.
.macro site kinds
site.\kinds\().\@:
.endm
.macro function name
  .cfi_endproc
\name:
  .cfi_startproc
.endm

  .text
  .globl main
main:
  .cfi_startproc
  site bf; nop
  site m;  mov (%rdi), %eax
  site m;  mov %eax, variable(%rip)
  site m;  mov 8(%rbp), %eax
  site _;  mov 8(%rsp), %eax
  site _;  mov %fs:40, %rax
  site _;  mov cases(%rip), %eax
  site _;  mov environ@GOTPCREL(%rip), %rax
  site _;  lea 8(%rdi), %rax
  site _;  nopl 8(%rdi)
  site _;  prefetcht0 (%rdi)
  site _;  xchg %rcx, %rdx
  site sm; xchg %eax, (%rdi)
  site s;  nop
.irp instruction, int3, syscall, pushf, popf, "rep movsb", cpuid, rdtsc
  site sm; lock incl (%rdi)
  site _;  \instruction
.endr
  site _;  je 1f
  site smb; lock
1:site _;  cmpxchg %ecx, (%rdi)
  site s;  ret

function with_frame_pointer
  mov %rsp, %rbp
  .cfi_def_cfa_register rbp
  site _;  mov -8(%rbp), %eax
  ret

function calls
  nop
  site s;  call pthread_mutex_lock@PLT
  site sb; nop
  site s;  call *sem_post@GOTPCREL(%rip)
  mov sem_wait@GOTPCREL(%rip), %rbx
  site s;  call *%rbx
  nop
  site m;  call free@PLT
  site b;  nop
  site s;  jmp pthread_mutex_unlock@PLT

function with_switch
  lea cases(%rip), %rdx
  jmp *%rax
case0: site b; ret
  site _;  incl (%rdi)
case1: site b; ret

function with_computed_goto
  lea labels(%rip), %rdx
  lea label1(%rip), %rax
  jmp *%rax
label0: site b; ret
label1: site b; ret

function with_landing_pad
  .cfi_lsda 0x1b, exceptions
  call main
  ret
pad: site b; ret

// From here on, `incl` stands for data that looks like an instruction.
function data_after_jumps
  site bf; jmp 1f
  site _;  incl (%rdi)
1:site b;  call abort@PLT
  site _;  incl (%rdi)

function data_that_is_read
  mov 1f+1(%rip), %al
  call main
1:site _;  incl (%rdi)

function data_of_another_function
  call main
  site _;  incl (%rdi)
1:site _;  incl (%rdi)
function points_into_data
  site bf; lea 1b(%rip), %rax
  ret

function data_behind_a_pointer
  call main
pointee: site _; incl (%rdi)

function data_as_argument
  call pops_return_address
  site _;  incl (%rdi)
function pops_return_address
  pop %rsi
  ret

function text_after_call
  call main
  site _;  .ascii "0000 hello"

function overlapping_instructions
  je 1f+1
1:mov $0xb0, %al
  site _;  incl (%rdi)
  ret
  .cfi_endproc
  site _;  incl (%rdi)

  .section .rodata
cases: .long case0 - cases, case1 - cases, 0
exceptions: .byte 0xff, 0xff, 1, 4, 0, 5, pad - with_landing_pad, 0

  .data
  .balign 8
labels: .quad label0, label1, 0
variable: .quad pointee

  .section .note.GNU-stack
