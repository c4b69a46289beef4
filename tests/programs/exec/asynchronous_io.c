// Two threads write, sync and read the file that the argument names, through io_submit(2).
// Exits with 77 if the kernel lacks that call.
#include <errno.h>
#include <fcntl.h>
#include <linux/aio_abi.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/syscall.h>
#include <unistd.h>

static int file;

static void expect(int holds, const char* what) {
  if (holds) return;
  perror(what);
  exit(1);
}

static void* transfer(void* text) {
  aio_context_t context = 0;
  if (syscall(SYS_io_setup, 8, &context) != 0) exit(77);
  struct iocb put = {.aio_data = 7,
                     .aio_lio_opcode = IOCB_CMD_PWRITE,
                     .aio_fildes = file,
                     .aio_buf = (uintptr_t)text,
                     .aio_nbytes = 4,
                     .aio_offset = *(unsigned char*)text,
                     .aio_flags = IOCB_FLAG_RESFD,
                     .aio_resfd = eventfd(0, 0)};
  struct iocb flush = {.aio_lio_opcode = IOCB_CMD_FDSYNC, .aio_fildes = file};
  struct iocb closed = {.aio_fildes = 999};
  struct iocb* requests[] = {&put, &flush, &closed};
  struct io_event events[3];
  eventfd_t count = 0;
  expect(syscall(SYS_io_submit, context, 3L, requests) == 2, "a batch ends at its bad request");
  expect(syscall(SYS_io_submit, context, 1L, requests + 2) < 0 && errno == EBADF, "a bad request");
  expect(eventfd_read((int)put.aio_resfd, &count) == 0 && count == 1, "the counter");
  expect(syscall(SYS_io_getevents, context, 2L, 3L, events, NULL) == 2, "two events");
  expect(events[0].data == 7 && events[0].res == 4 && events[1].res == 0, "their results");

  char copy[5] = "";
  struct timespec timeout = {.tv_nsec = 1000000};
  put.aio_lio_opcode = IOCB_CMD_PREAD;
  put.aio_buf = (uintptr_t)copy;
  expect(syscall(SYS_io_submit, context, 1L, requests) == 1, "a read");
  expect(syscall(SYS_io_getevents, context, 2L, 3L, events, &timeout) == 1, "too few events");
  expect(strcmp(copy, text) == 0, "the bytes");
  expect(syscall(SYS_io_getevents, context, 1L, 3L, events, &timeout) == 0, "no event");
  expect(syscall(SYS_io_destroy, context) == 0, "the end of the context");
  expect(syscall(SYS_io_submit, context, 1L, requests) < 0 && errno == EINVAL, "no context");
  return NULL;
}

int main(int count, char** arguments) {
  file = open(arguments[count - 1], O_RDWR | O_CREAT, 0600);
  pthread_t thread;
  pthread_create(&thread, NULL, transfer, "left");
  transfer("back");
  return pthread_join(thread, NULL);
}
