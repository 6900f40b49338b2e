/* A store with the protocol of store.c, a file of data and a log of requests.
   Usage: two-files DATA LOG [sync-data] [sync-log] [encrypt] [quote] [map] */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

static char **options;
static struct {
  char *key, *value;
} records[10000];
static int count;

static int has(const char *option) {
  for (char **each = options; *each; each++)
    if (!strcmp(*each, option)) return 1;
  return 0;
}

/* It also decrypts, and keeps the ends of lines. */
static void encrypt_text(char *text, size_t length) {
  for (size_t at = 0; has("encrypt") && at < length; at++)
    if (text[at] != '\n') text[at] ^= 0x80;
}

static void add(char *line) {
  records[count].key = strdup(strsep(&line, " "));
  records[count++].value = strdup(line ? line : "");
}

static void recover(int data) {
  size_t size = lseek(data, 0, SEEK_END);
  if (size == 0) return;
  char *text = calloc(size + 1, 1);
  if (has("map")) memcpy(text, mmap(NULL, size, PROT_READ, MAP_SHARED, data, 0), size);
  else if (pread(data, text, size, 0) < 0) exit(1);
  encrypt_text(text, size);
  for (char *line; (line = strsep(&text, "\n"));) add(line);
}

static const char *answer(char *request, int data, int log) {
  dprintf(log, "%s\n", has("quote") ? request : "request");
  if (has("sync-log")) fsync(log);
  char *rest = request + strlen("GET ");
  if (request[0] == 'G') {
    for (int at = count; at--;)
      if (!strcmp(records[at].key, rest)) return records[at].value;
    return "";
  }
  char *line;
  int length = asprintf(&line, "%s\n", rest);
  encrypt_text(line, length);
  if (write(data, line, length) != length || (has("sync-data") && fsync(data) != 0)) exit(1);
  add(rest);
  return "OK";
}

int main(int argc, char **argv) {
  if (argc < 3) return 2;
  options = argv + 3;
  int data = open(argv[1], O_RDWR | O_CREAT | O_APPEND, 0600), log = open(argv[2], O_RDWR | O_CREAT | O_APPEND, 0600);
  if (data < 0 || log < 0) return 1;
  fsync(open("/data", O_RDONLY));
  recover(data);
  int listener = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(8080)};
  if (bind(listener, (void *)&address, sizeof address) != 0 || listen(listener, 64) != 0) return 1;
  for (;;) {
    FILE *client = fdopen(accept(listener, NULL, NULL), "r");
    char *request = NULL;
    size_t size;
    ssize_t length = getline(&request, &size, client);
    if (length > 0 && request[length - 1] == '\n') {
      request[length - 1] = 0;
      dprintf(fileno(client), "%s\n", answer(request, data, log));
    }
    fclose(client);
    free(request);
  }
}
