// Uses io_submit(2) on a file with O_DIRECT. The arguments are a case and the file.
// Exits with 77 if the kernel or the file system lacks either.
#include <linux/aio_abi.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <sys/eventfd.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include "common.h"

enum { kBlockBytes = 4096, kBlocks = 16, kSkipped = 77 };

static const char* path;
static _Alignas(kBlockBytes) char blocks[2][kBlocks][kBlockBytes];

static void expect(int holds, const char* what) {
  if (holds) return;
  printf("wrong: %s\n", what);
  exit(1);
}

static int open_file(void) {
  const int file = open(path, O_RDWR | O_CREAT | O_DIRECT, 0600);
  if (file < 0) exit(kSkipped);
  return file;
}

static aio_context_t new_context(void) {
  aio_context_t context = 0;
  if (syscall(SYS_io_setup, kBlocks, &context) != 0) exit(kSkipped);
  return context;
}

static void fill(char* block, int value) {
  for (int at = 0; at < kBlockBytes; ++at) block[at] = (char)value;
}

static struct iocb transfer(int operation, int file, const char* block, long number) {
  return (struct iocb){.aio_data = number,
                       .aio_lio_opcode = operation,
                       .aio_fildes = file,
                       .aio_buf = (uintptr_t)block,
                       .aio_nbytes = kBlockBytes,
                       .aio_offset = number * kBlockBytes};
}

static void submit(aio_context_t context, struct iocb* request) {
  expect(syscall(SYS_io_submit, context, 1L, &request) == 1, "the submission");
}

static struct io_event next_event(aio_context_t context) {
  struct io_event event = {0};
  expect(syscall(SYS_io_getevents, context, 1L, 1L, &event, NULL) == 1, "an event");
  return event;
}

static int first_byte_of_file(void) {
  expect(pread(open_file(), blocks[1][0], kBlockBytes, 0) == kBlockBytes, "the size of the file");
  return blocks[1][0][0];
}

// Begins to write the byte `value` to the first block.
static aio_context_t begin_write(int value) {
  static struct iocb request;
  const aio_context_t context = new_context();
  fill(blocks[0][0], value);
  request = transfer(IOCB_CMD_PWRITE, open_file(), blocks[0][0], 0);
  submit(context, &request);
  return context;
}

// Writes and reads the half of the file that `first_block` begins, and prints the order of the
// writes of the first half.
static void* copy_half(void* first_block) {
  const long first = *(long*)first_block;
  const aio_context_t context = new_context();
  const int counter = eventfd(0, 0);
  char order[kBlocks + 1] = "";
  for (int reads = 0; reads <= 1; ++reads) {
    const int file = open_file();
    for (int i = 0; i < kBlocks; ++i) {
      char* const block = blocks[first / kBlocks][i];
      fill(block, reads ? 0 : 'a' + i);
      struct iocb request =
          transfer(reads ? IOCB_CMD_PREAD : IOCB_CMD_PWRITE, file, block, first + i);
      request.aio_flags = IOCB_FLAG_RESFD;
      request.aio_resfd = counter;
      submit(context, &request);
    }
    if (!reads) expect(fdatasync(file) == 0, "a sync beside the requests");
    close(file);
    for (eventfd_t total = 0, count = 0; total < kBlocks; total += count)
      expect(eventfd_read(counter, &count) == 0, "the counter");
    struct io_event events[kBlocks];
    expect(syscall(SYS_io_getevents, context, 0L, (long)kBlocks, events, NULL) == kBlocks,
           "an event for each count");
    for (int i = 0; i < kBlocks; ++i) {
      expect(events[i].res == kBlockBytes, "a result");
      expect(blocks[first / kBlocks][i][kBlockBytes - 1] == 'a' + i, "the bytes");
      if (!reads) order[i] = (char)('a' + events[i].data - first);
    }
  }
  if (first == 0) puts(order);
  return NULL;
}

static void copy_in_two_threads(void) {
  long firsts[] = {0, kBlocks};
  pthread_t thread;
  // After so many calls, `seedbed exec` takes a snapshot at the first thread. It has pending reads.
  for (int i = 0; i < 2000; ++i) close(-1);
  static _Alignas(kBlockBytes) char early_block[kBlockBytes];
  const aio_context_t context = new_context();
  struct iocb request = transfer(IOCB_CMD_PREAD, open_file(), early_block, 0);
  for (int i = 0; i < kBlocks; ++i) submit(context, &request);
  pthread_create(&thread, NULL, copy_half, &firsts[1]);
  copy_half(&firsts[0]);
  pthread_join(thread, NULL);
  for (int i = 0; i < kBlocks; ++i) expect(next_event(context).res == kBlockBytes, "an early read");
}

static void check_errors(void) {
  const aio_context_t context = new_context();
  struct iocb request = transfer(IOCB_CMD_PWRITE, open_file(), blocks[0][0], 0);
  struct io_event event;
  submit(context, &request);
  expect(syscall(SYS_io_cancel, context, &request, &event) < 0 && errno == EINVAL, "io_cancel");
  expect(next_event(context).res == kBlockBytes, "the write that was not cancelled");
  request.aio_offset = 1;
  submit(context, &request);
  expect(next_event(context).res == -EINVAL, "an offset within a sector");
}

// Each of these ends of a context waits for its write.
static void check_ends(void) {
  expect(syscall(SYS_io_destroy, begin_write('d')) == 0, "io_destroy");
  expect(first_byte_of_file() == 'd', "the write of a destroyed context");
  for (const char* end = "qkx"; *end != '\0'; ++end) {
    if (fork() == 0) {
      begin_write(*end);
      if (*end == 'k') kill(getpid(), SIGKILL);
      if (*end == 'x') execl("/bin/true", "true", NULL);
      _exit(0);
    }
    wait(NULL);
    expect(first_byte_of_file() == *end, "the write of a process that has ended");
  }
}

static void reuse_buffer(void) {
  const aio_context_t context = begin_write('a');
  usleep(200);
  fill(blocks[0][0], 'b');
  next_event(context);
  expect(first_byte_of_file() == 'a', "the buffer was reused too early");
}

int main(int count, char** arguments) {
  if (count != 3) return 2;
  path = arguments[2];
  if (strcmp(arguments[1], "reuse") == 0) {
    reuse_buffer();
    return 0;
  }
  check_errors();
  check_ends();
  copy_in_two_threads();
  return 0;
}
