/* The node n0 passes each request to n1 from a new UDP socket. n1 keeps the data, and applies a write each time it arrives.
   A request is "KEY" or "KEY VALUE", and a reply is "=" and the value. */
#include <arpa/inet.h>
#include <netdb.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { TCP_PORT = 8080, UDP_PORT = 9000, PATIENCE_MS = 100, MOST_WRITES = 10000 };
static char text[1 << 16], reply[1 << 16];

static int open_bound(int type, int port) {
  int fd = socket(AF_INET, type, 0);
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(port)};
  return bind(fd, (void *)&address, sizeof address) == 0 ? fd : -1;
}

static void store(void) {
  static char *keys[MOST_WRITES], *values[MOST_WRITES];
  for (int fd = open_bound(SOCK_DGRAM, UDP_PORT), count = 0; count < MOST_WRITES;) {
    struct sockaddr_in from;
    socklen_t size = sizeof from;
    ssize_t length = recvfrom(fd, text, sizeof text - 1, 0, (void *)&from, &size);
    if (length < 0) continue;
    text[length] = 0;
    char *value = text, *key = strsep(&value, " "), *found = "";
    if (value != NULL) keys[count] = strdup(key), values[count++] = strdup(value);
    else for (int at = 0; at < count; at++) if (strcmp(keys[at], key) == 0) found = values[at];
    sendto(fd, reply, sprintf(reply, "=%s\n", found), 0, (void *)&from, size);
  }
}

static void relay(void) {
  struct in_addr ip = *(struct in_addr *)gethostbyname("n1")->h_addr;
  struct sockaddr_in peer = {.sin_family = AF_INET, .sin_port = htons(UDP_PORT), .sin_addr = ip};
  int listener = open_bound(SOCK_STREAM, TCP_PORT);
  for (listen(listener, 64);;) {
    FILE *client = fdopen(accept(listener, NULL, NULL), "r");
    struct pollfd asked = {.fd = socket(AF_INET, SOCK_DGRAM, 0), .events = POLLIN};
    if (fgets(text, sizeof text, client) != NULL) {
      sendto(asked.fd, text, strcspn(text, "\n"), 0, (void *)&peer, sizeof peer);
      ssize_t length = poll(&asked, 1, PATIENCE_MS) > 0 ? recv(asked.fd, reply, sizeof reply, 0) : 0;
      dprintf(fileno(client), "%.*s", (int)length, reply);
    }
    close(asked.fd);
    fclose(client);
  }
}

int main(int argc, char **argv) {
  signal(SIGPIPE, SIG_IGN);
  if (argc > 1 && strcmp(argv[1], "n1") == 0) store();
  else relay();
}
