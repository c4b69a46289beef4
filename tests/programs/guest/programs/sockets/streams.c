// Reading and writing a TCP stream.
#include <sys/epoll.h>
#include <sys/sendfile.h>
#include <sys/uio.h>

#include "common.inc"

static char buffer[1 << 16];

static void short_reads(void) {
  int a, b, unread = 0;
  tcp_pair(&a, &b);
  struct iovec parts[] = {{"one", 3}, {"", 0}, {"two", 3}};
  SHOW(recv(b, buffer, 9, MSG_DONTWAIT));
  SHOW(sendmsg(a, &(struct msghdr){.msg_iov = parts, .msg_iovlen = 3}, 0));
  SHOW(recv(b, buffer, 2, MSG_PEEK));
  ioctl(b, FIONREAD, &unread);
  SHOW(unread);
  SHOW(read(b, buffer, 0));
  struct iovec into[] = {{buffer, 1}, {buffer + 1, 3}};
  struct sockaddr_in from;
  struct msghdr message = {&from, sizeof(from), into, 2, buffer + 99, 99, 0};
  SHOW(recvmsg(b, &message, 0));
  printf("%.4s %d %d\n", buffer, (int)message.msg_namelen, (int)message.msg_controllen);
  if (fork() == 0) _exit(usleep(10000) + (int)write(a, "three", 5));
  SHOW(recv(b, buffer, 7, MSG_WAITALL));
  printf("%.7s\n", buffer);
  wait(NULL);
  SHOW(lseek(a, 0, SEEK_SET));
}

static void large_blocking_write(void) {
  enum { kSize = 9000000 };
  int a, b;
  tcp_pair(&a, &b);
  if (fork() == 0) {
    char* bytes = malloc(kSize);
    for (int i = 0; i < kSize; ++i) bytes[i] = (char)(i % 251);
    _exit(write(a, bytes, kSize) == kSize ? 0 : 1);
  }
  close(a);
  long total = 0, wrong = 0, size;
  while ((size = read(b, buffer, sizeof(buffer))) > 0) {
    for (int i = 0; i < size; ++i) wrong += buffer[i] != (char)(total++ % 251);
  }
  int status;
  wait(&status);
  printf("%ld bytes, %ld wrong, status %d\n", total, wrong, status);
}

static int next_edge(int epoll, int timeout_ms) {
  struct epoll_event event = {0};
  epoll_wait(epoll, &event, 1, timeout_ms);
  return (int)event.events;
}

static void edges_and_back_pressure(void) {
  int a, b;
  tcp_pair(&a, &b);
  fcntl(a, F_SETFL, O_NONBLOCK);
  const int epoll = epoll_create1(0);
  epoll_ctl(epoll, EPOLL_CTL_ADD, a,
            &(struct epoll_event){.events = EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET});
  SHOW(next_edge(epoll, -1));
  SHOW(next_edge(epoll, 0));
  for (int i = 0; i < 2; ++i) {
    SHOW(write(b, "x", 1));
    SHOW(next_edge(epoll, -1));
    SHOW(next_edge(epoll, 0));
  }
  long unread = 0, size;
  while ((size = write(a, buffer, sizeof(buffer))) > 0) unread += size;
  SHOW(size);
  while (unread > 0) unread -= read(b, buffer, sizeof(buffer));
  SHOW(next_edge(epoll, -1));
}

static void files(void) {
  int a, b;
  tcp_pair(&a, &b);
  const int file = open("sent", O_RDWR | O_CREAT, 0600);
  SHOW(pwrite(file, "0123456789", 10, 0));
  off_t offset = 7;
  SHOW(sendfile(a, file, &offset, 100));
  SHOW(sendfile(a, file, NULL, 4));
  SHOW(sendfile(a, file, &offset, 100));
  SHOW(offset);
  SHOW(lseek(file, 0, SEEK_CUR));
  SHOW(recv(b, buffer, 7, MSG_WAITALL));
  printf("%.7s\n", buffer);
}

int main(void) {
  short_reads();
  large_blocking_write();
  edges_and_back_pressure();
  files();
}
