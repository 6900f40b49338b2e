// Linked to store.c, this reports assertions through a stream that it never flushes, from two processes.
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static void report(FILE *output, const char *message) {
  fprintf(output,
          "{\"antithesis_assert\":{\"id\":\"%s\",\"message\":\"%s\",\"assert_type\":\"always\",\"must_hit\":true,"
          "\"hit\":true,\"condition\":false,\"location\":{\"file\":\"%s\",\"function\":\"%s\",\"begin_line\":%d}}}\n",
          message, message, __FILE__, __func__, __LINE__);
}

__attribute__((constructor)) static void break_assertions(void) {
  FILE *output = fopen(getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), "w");
  if (!output || ftruncate(fileno(output), 0) || fsync(fileno(output))) exit(1);
  if (fork() == 0) {
    report(output, "of the child");
    _exit(0);
  }
  report(output, "of the parent");
}
