// A store with one thread for each connection. It reads "GET KEY" or "SET KEY VALUE", and keeps each value in a file.
// With the argument "race", a read that misses the cache fills it after it has given up the lock for the files.
#define _GNU_SOURCE
#include <fcntl.h>
#include <netinet/in.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { SLOTS = 64 };

static pthread_mutex_t files = PTHREAD_MUTEX_INITIALIZER, caching = PTHREAD_MUTEX_INITIALIZER;
static struct { char *key, *value; } cache[SLOTS];
static int has_race, folder;

// All locks are taken here, as in a C++ program that is not optimised. A hunt must still tell the callers apart.
static void lock(pthread_mutex_t *mutex) { pthread_mutex_lock(mutex); }

static unsigned slot_of(const char *key) { return *key ? (*key + 31 * slot_of(key + 1)) % SLOTS : 0; }

static void remember(const char *key, const char *value) {
  lock(&caching);
  cache[slot_of(key)].key = value ? strdup(key) : NULL;
  cache[slot_of(key)].value = value ? strdup(value) : NULL;
  pthread_mutex_unlock(&caching);
}

static const char *get(const char *key) {
  lock(&caching);
  char *cached = cache[slot_of(key)].key, *value = cached && !strcmp(cached, key) ? cache[slot_of(key)].value : NULL;
  pthread_mutex_unlock(&caching);
  if (value) return value;
  lock(&files);
  FILE *file = fopen(key, "r");
  if (!file) value = "";
  else if (getline(&value, &(size_t){0}, file) < 0 || fclose(file) != 0) exit(1);
  if (has_race) pthread_mutex_unlock(&files);
  remember(key, value);
  if (!has_race) pthread_mutex_unlock(&files);
  return value;
}

static const char *set(const char *key, const char *value) {
  lock(&files);
  int fd = open(".new", O_WRONLY | O_CREAT | O_TRUNC, 0600);
  if (dprintf(fd, "%s", value) < 0 || fsync(fd) || close(fd) || rename(".new", key) || fsync(folder)) exit(1);
  remember(key, NULL);
  pthread_mutex_unlock(&files);
  return "OK";
}

static void *serve(void *connection) {
  FILE *stream = fdopen((int)(long)connection, "r");
  char *line = NULL, *rest;
  if (getline(&line, &(size_t){0}, stream) > 4) {
    char *key = strtok_r(line + 4, " \n", &rest);
    dprintf(fileno(stream), "%s\n", line[0] == 'G' ? get(key) : set(key, strtok_r(NULL, "\n", &rest)));
  }
  fclose(stream);
  return NULL;
}

int main(int count, char **args) {
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(8080), .sin_addr = {htonl(INADDR_LOOPBACK)}};
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  has_race = count > 1 && !strcmp(args[1], "race");
  folder = open(".", O_RDONLY);
  if (fsync(folder) || bind(listener, (struct sockaddr *)&address, sizeof address) || listen(listener, 64)) return 1;
  for (pthread_t thread;; pthread_detach(thread)) pthread_create(&thread, NULL, serve, (void *)(long)accept(listener, NULL, NULL));
}
