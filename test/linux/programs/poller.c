// Polls a socket without waiting, until its child writes after two seconds.
#include <stdio.h>
#include <sys/socket.h>
#include <unistd.h>

int main(void) {
  int ends[2];
  socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
  if (fork() == 0) {
    sleep(2);
    return write(ends[1], "x", 1) != 1;
  }
  char byte;
  while (recv(ends[0], &byte, 1, MSG_DONTWAIT) != 1) continue;
  printf("got %c\n", byte);
}
