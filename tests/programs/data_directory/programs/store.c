// A register in /data that records its own operations. At each start it reads the register, and
// then it writes it a few times. The argument says how a write is made durable, or fails to be.
#include <linux/aio_abi.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>

#include "common.h"

static const char* method;
static int records;

static int is(const char* name) { return strcmp(method, name) == 0; }

static void require(int succeeded) {
  if (succeeded) return;
  perror(method);
  exit(1);
}

static void sync_directory(const char* path) {
  const int directory = open(path, O_RDONLY);
  require(fsync(directory) == 0);
  close(directory);
}

static void replace(long value) {
  const int file = open("new", O_WRONLY | O_CREAT | O_TRUNC, 0644);
  require(write(file, &value, sizeof(value)) == sizeof(value));
  if (!is("replace_without_file_sync")) require(fsync(file) == 0);
  close(file);
  require(rename("new", "value") == 0);
  if (is("replace_with_wrong_directory")) sync_directory("..");
  if (is("replace") || is("replace_without_file_sync")) sync_directory(".");
}

static void overwrite(long value) {
  const int flags = is("O_SYNC") ? O_SYNC : is("O_DSYNC") ? O_DSYNC : 0;
  const int file = open("value", O_RDWR | O_CREAT | flags, 0644);
  require(file >= 0);
  if (!is("create_without_directory_sync")) sync_directory(".");
  if (strstr(method, "mmap") != NULL) {
    require(ftruncate(file, sizeof(value)) == 0);
    long* const mapped = mmap(NULL, sizeof(value), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    require(mapped != MAP_FAILED);
    *mapped = value;
    require(msync(mapped, sizeof(value), is("mmap_msync") ? MS_SYNC : MS_ASYNC) == 0);
    munmap(mapped, sizeof(value));
  } else if (strstr(method, "io_submit") != NULL) {
    static aio_context_t context;
    require(context != 0 || syscall(SYS_io_setup, 1, &context) == 0);
    struct iocb request = {.aio_rw_flags = is("io_submit_dsync") ? RWF_DSYNC : 0,
                           .aio_lio_opcode = IOCB_CMD_PWRITE,
                           .aio_fildes = file,
                           .aio_buf = (unsigned long)&value,
                           .aio_nbytes = sizeof(value)};
    struct iocb* requests[] = {&request};
    struct io_event event;
    require(syscall(SYS_io_submit, context, 1L, requests) == 1);
    require(syscall(SYS_io_getevents, context, 1L, 1L, &event, NULL) == 1 && event.res > 0);
  } else {
    require(write(file, &value, sizeof(value)) == sizeof(value));
  }
  if (is("fsync") || is("mmap_fsync") || is("create_without_directory_sync"))
    require(fsync(file) == 0);
  if (is("fdatasync")) require(fdatasync(file) == 0);
  if (is("syncfs")) require(syncfs(file) == 0);
  if (is("sync")) sync();
  if (is("sync_file_range")) sync_file_range(file, 0, 0, 7);  // all three flags
  close(file);
}

// Writes with O_DIRECT through io_submit(2), and syncs in the same way.
static void overwrite_directly(long value) {
  static _Alignas(512) long sector[64];
  static aio_context_t context;
  static long pending;
  struct io_event events[2];
  require(context != 0 || syscall(SYS_io_setup, 2, &context) == 0);
  require(syscall(SYS_io_getevents, context, pending, 2L, events, NULL) == pending);
  const int file = open("value", O_RDWR | O_CREAT | O_DIRECT, 0644);
  sync_directory(".");
  sector[0] = value;
  const int answers_early = is("direct_early_answer");
  struct iocb put = {.aio_rw_flags = answers_early || is("direct_dsync") ? RWF_DSYNC : 0,
                     .aio_lio_opcode = IOCB_CMD_PWRITE,
                     .aio_fildes = file,
                     .aio_buf = (unsigned long)sector,
                     .aio_nbytes = sizeof(sector)};
  struct iocb flush = {.aio_lio_opcode = IOCB_CMD_FDSYNC, .aio_fildes = file};
  struct iocb* requests[] = {&put, &flush};
  const long count = is("direct_early_sync") ? 2 : 1;
  require(syscall(SYS_io_submit, context, count, requests) == count);
  pending = answers_early;
  if (!answers_early) require(syscall(SYS_io_getevents, context, count, 2L, events, NULL) == count);
  if (is("direct_sync")) {
    require(syscall(SYS_io_submit, context, 1L, requests + 1) == 1);
    require(syscall(SYS_io_getevents, context, 1L, 1L, events, NULL) == 1 && events[0].res == 0);
  }
  close(file);
}

int main(int count, char** arguments) {
  const char* const records_path = getenv("SEEDBED_RECORDS");
  if (count < 2 || records_path == NULL) return 2;
  method = arguments[1];
  records = open(records_path, O_WRONLY | O_APPEND);
  require(mkdir("/data/db", 0755) == 0 || errno == EEXIST);
  sync_directory("/data");
  require(chdir("/data/db") == 0);

  long value = 0;
  dprintf(records, "{\"type\":\"invoke\",\"id\":0,\"f\":\"read\"}\n");
  const int file = open("value", O_RDONLY);
  require(file < 0 || read(file, &value, sizeof(value)) >= 0);
  dprintf(records, "{\"type\":\"ok\",\"id\":0,\"value\":%ld}\n", value);
  for (int id = 1; id <= 3; ++id) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    value = now.tv_sec % 1000 * 1000000 + now.tv_nsec / 1000;
    dprintf(records, "{\"type\":\"invoke\",\"id\":%d,\"f\":\"write\",\"value\":%ld}\n", id, value);
    if (strncmp(method, "direct_", strlen("direct_")) == 0) {
      overwrite_directly(value);
    } else {
      (strstr(method, "replace") != NULL ? replace : overwrite)(value);
    }
    dprintf(records, "{\"type\":\"ok\",\"id\":%d}\n", id);
  }
  pause();
}
