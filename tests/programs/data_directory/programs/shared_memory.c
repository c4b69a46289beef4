// System V shared memory. The segment is marked for removal at once, so none can stay behind.
#include <sys/shm.h>

#include "common.h"

static long attachments(int segment) {
  struct shmid_ds status;
  return shmctl(segment, IPC_STAT, &status) == 0 ? (long)status.shm_nattch : -1;
}

int main(int count, char** arguments) {
  begin(count, arguments);
  SHOW(shmget(IPC_PRIVATE, 0, 0600));
  const int segment = shmget(IPC_PRIVATE, 56, IPC_CREAT | 0600);
  SHOW(attachments(segment));
  char* const memory = shmat(segment, NULL, 0);
  SHOW(shmctl(segment, IPC_RMID, NULL));
  IN_CHILD(SHOW(attachments(segment)), memcpy(memory, "from the child", sizeof("from the child")));
  const char* const again = shmat(segment, NULL, SHM_RDONLY);
  printf("%s, %s\n", memory, again);
  SHOW(attachments(segment));
  SHOW(shmdt(memory));
  SHOW(shmdt(memory));
  SHOW(shmdt(again));
  SHOW(attachments(segment));
}
