// Sellers look for a free seat before they take the lock, so two of them may sell the last one.
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <unistd.h>

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static int seats = 20;

static void* sell(void* pause_us) {
  while (seats > 0) {
    pthread_mutex_lock(&lock);
    --seats;
    pthread_mutex_unlock(&lock);
    usleep((uintptr_t)pause_us);
  }
  return NULL;
}

int main(void) {
  pthread_t first;
  pthread_t second;
  pthread_create(&first, NULL, sell, (void*)700);
  pthread_create(&second, NULL, sell, (void*)1130);
  pthread_join(first, NULL);
  pthread_join(second, NULL);
  printf("%d seats are left\n", seats);
  return seats != 0;
}
