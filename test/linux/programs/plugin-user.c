// Prints its own path, and a number from each plugin that its arguments name.
#include <dlfcn.h>
#include <stdio.h>

int main(int count, char **args) {
  puts(args[0]);
  for (int i = 1; i < count; i++) {
    void *plugin = dlopen(args[i], RTLD_NOW);
    if (plugin == NULL) puts("missing");
    else printf("%d\n", *(int *)dlsym(plugin, "answer"));
  }
}
