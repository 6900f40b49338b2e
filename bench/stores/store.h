/* This header holds the server loop, table and record format of every store.
 * One thread runs one request at a time and answers only after store_append
 * returns. Any storage error ends the process, so no sync is ever retried.
 *
 * What recovery reads may exist only in the cache, even after a new fsync.
 * A correct store therefore writes it to a new file before serving anything.
 * The stores assume that a rename is atomic and that a torn write does not
 * damage bytes which it was not changing. */
#ifndef STORE_H
#define STORE_H
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <unistd.h>

enum {
    MAX_KEY = 64,
    MAX_KEYS = 1000,
    MAX_VALUE = 70000,
    MAX_LINE = MAX_KEY + MAX_VALUE + 6,
    MAX_CLIENTS = 1000,
    COMPACT_AFTER = 20,
    BLOCK = 4096
};

struct buffer {
    char *data;
    size_t size;
};

/* Each store defines these. It runs inside the data directory. */
static void store_recover(void);
static void store_append(struct buffer record);
static void store_compact(void);

static int directory;
static int log_fd = -1;
static off_t log_end;        /* The server advances this after each append. */
static int control_fd = -1;  /* This optional listener reports the key count. */
static size_t alignment = 1; /* Records are padded to a multiple of this. */
static uint64_t epoch;       /* Records of any other epoch are stale. */

#define MUST(call) must((call), #call)

static inline long must(long result, const char *what) {
    if (result < 0) {
        perror(what);
        exit(1);
    }
    return result;
}

static inline void require(bool condition, const char *complaint) {
    if (!condition) {
        fprintf(stderr, "%s\n", complaint);
        exit(1);
    }
}

static inline size_t round_up(size_t size, size_t unit) {
    return (size + unit - 1) / unit * unit;
}

/* Adds zeroed bytes to a buffer and returns their address. */
static inline char *grow(struct buffer *buffer, size_t size) {
    buffer->data = realloc(buffer->data, buffer->size + size + 1);
    require(buffer->data != NULL, "out of memory");
    char *added = buffer->data + buffer->size;
    buffer->size += size;
    return memset(added, 0, size + 1);
}

static inline void add(struct buffer *buffer, const void *data, size_t size) {
    memcpy(grow(buffer, size), data, size);
}

static inline void consume(struct buffer *buffer, size_t size) {
    buffer->size -= size;
    memmove(buffer->data, buffer->data + size, buffer->size);
}

/* The table. */

static struct entry {
    char key[MAX_KEY + 1];
    char *value;
    off_t offset; /* These two locate the latest record of the key. */
    size_t size;
} table[MAX_KEYS];
static int key_count;

static inline struct entry *find(const char *key) {
    for (int i = 0; i < key_count; i++) {
        if (strcmp(table[i].key, key) == 0)
            return &table[i];
    }
    return NULL;
}

/* A null value deletes the key. */
static inline void apply(const char *key, const char *value, off_t offset, size_t size) {
    struct entry *entry = find(key);
    if (entry) {
        free(entry->value);
        key_count--;
        *entry = table[key_count];
    }
    if (!value)
        return;
    require(key_count < MAX_KEYS, "too many keys");
    entry = &table[key_count++];
    strcpy(entry->key, key);
    entry->value = strdup(value);
    require(entry->value != NULL, "out of memory");
    entry->offset = offset;
    entry->size = size;
}

/* A record is this header, a key, a NUL, a value, a NUL and padding. */
struct header {
    uint64_t checksum;
    uint64_t epoch;
    uint32_t size;
    uint32_t has_value;
};

static inline uint64_t checksum(const char *record, size_t size) {
    uint64_t hash = 14695981039346656037ULL;
    for (size_t i = sizeof hash; i < size; i++)
        hash = (hash ^ (unsigned char)record[i]) * 1099511628211ULL;
    return hash;
}

static inline void encode(struct buffer *out, const char *key, const char *value) {
    struct header header = {.epoch = epoch, .has_value = value != NULL};
    const char *text = value ? value : "";
    header.size = round_up(sizeof header + strlen(key) + strlen(text) + 2, alignment);
    char *record = grow(out, header.size);
    memcpy(record, &header, sizeof header);
    strcpy(record + sizeof header, key);
    strcpy(record + sizeof header + strlen(key) + 1, text);
    header.checksum = checksum(record, header.size);
    memcpy(record, &header, sizeof header);
}

/* Encodes the whole table, noting where each record lies in the result. */
static inline struct buffer snapshot(void) {
    struct buffer image = {0};
    for (int i = 0; i < key_count; i++) {
        table[i].offset = image.size;
        encode(&image, table[i].key, table[i].value);
        table[i].size = image.size - table[i].offset;
    }
    return image;
}

/* Applies records up to the first invalid one and returns its offset. */
static inline size_t replay(struct buffer file, size_t offset) {
    struct header header;
    while (offset + sizeof header <= file.size) {
        const char *record = file.data + offset;
        memcpy(&header, record, sizeof header);
        if (header.size < sizeof header + 2 || header.size > file.size - offset)
            break;
        if (header.epoch != epoch || header.checksum != checksum(record, header.size))
            break;
        const char *key = record + sizeof header;
        apply(key, header.has_value ? key + strlen(key) + 1 : NULL, offset, header.size);
        offset += header.size;
    }
    return offset;
}

/* Files. A missing file reads as an empty one. */

static inline struct buffer read_file(const char *name) {
    struct buffer file = {0};
    int fd = openat(directory, name, O_RDONLY);
    if (fd < 0 && errno == ENOENT)
        return file;
    must(fd, name);
    char chunk[65536];
    ssize_t count;
    while ((count = MUST(read(fd, chunk, sizeof chunk))) > 0)
        add(&file, chunk, count);
    MUST(close(fd));
    return file;
}

static inline size_t load(const char *name) {
    struct buffer file = read_file(name);
    size_t end = replay(file, 0);
    free(file.data);
    return end;
}

static inline void write_at(int fd, struct buffer bytes, off_t offset) {
    size_t done = 0;
    while (done < bytes.size)
        done += MUST(pwrite(fd, bytes.data + done, bytes.size - done, offset + done));
}

static inline size_t write_snapshot(int fd, off_t offset) {
    struct buffer image = snapshot();
    write_at(fd, image, offset);
    free(image.data);
    return image.size;
}

static inline void discard(const char *name) {
    if (unlinkat(directory, name, 0) < 0 && errno != ENOENT)
        must(-1, name);
}

/* Never reuses an inode, which the disk might still know by another name. */
static inline int create_fresh(const char *name, int flags) {
    discard(name);
    return MUST(openat(directory, name, O_RDWR | O_CREAT | O_EXCL | flags, 0600));
}

static inline void publish(const char *from, const char *to) {
    MUST(renameat(directory, from, directory, to));
    MUST(fsync(directory));
}

static inline void switch_log(int fd) {
    if (log_fd >= 0)
        MUST(close(log_fd));
    log_fd = fd;
}

/* Returns false if the file system does not support the mode. */
static inline bool allocate(int fd, int mode, off_t offset, off_t size) {
    int result = fallocate(fd, mode, offset, size);
    if (result < 0 && errno == EOPNOTSUPP)
        return false;
    must(result, "fallocate");
    return true;
}

/* Returns the highest N among files named log.N, or zero if there is none.
 * Unless keep is zero, it removes all of them but that one. */
static inline long scan_logs(long keep) {
    DIR *listing = opendir(".");
    require(listing != NULL, "cannot open the directory");
    long highest = 0;
    for (;;) {
        errno = 0;
        struct dirent *item = readdir(listing);
        if (!item)
            break;
        long number;
        if (sscanf(item->d_name, "log.%ld", &number) != 1)
            continue;
        if (number > highest)
            highest = number;
        if (keep && number != keep)
            discard(item->d_name);
    }
    require(errno == 0, "cannot read the directory");
    MUST(closedir(listing));
    return highest;
}

static inline const char *log_name(long number) {
    static char name[32];
    snprintf(name, sizeof name, "log.%ld", number);
    return name;
}

/* The server. */

struct client {
    int fd;
    struct buffer input;
    struct buffer output;
};

static void change(const char *key, const char *value) {
    static int changes;
    struct buffer record = {0};
    encode(&record, key, value);
    store_append(record);
    apply(key, value, log_end, record.size);
    log_end += record.size;
    free(record.data);
    changes = (changes + 1) % COMPACT_AFTER;
    if (changes == 0)
        store_compact();
}

static const char *execute(char *rest) {
    static char reply[MAX_LINE];
    const char *verb = strsep(&rest, " ");
    const char *key = strsep(&rest, " ");
    if (!key || !*key || strlen(key) > MAX_KEY)
        return "ERR bad key\n";
    struct entry *entry = find(key);
    if (strcmp(verb, "GET") == 0 && !rest) {
        if (!entry)
            return "NONE\n";
        snprintf(reply, sizeof reply, "VALUE %s\n", entry->value);
        return reply;
    }
    if (strcmp(verb, rest ? "SET" : "DEL") != 0)
        return "ERR bad request\n";
    if (rest && (strlen(rest) > MAX_VALUE || (!entry && key_count == MAX_KEYS)))
        return "ERR over the limit\n";
    change(key, rest);
    return "OK\n";
}

/* Makes progress without blocking; returns false when the client is done. */
static bool serve(struct client *client) {
    struct buffer *in = &client->input;
    struct buffer *out = &client->output;
    if (out->size == 0) {
        char chunk[16384];
        ssize_t count = recv(client->fd, chunk, sizeof chunk, 0);
        if (count <= 0)
            return count < 0 && (errno == EAGAIN || errno == EINTR);
        add(in, chunk, count);
    }
    for (;;) {
        while (out->size > 0) {
            ssize_t count = send(client->fd, out->data, out->size, MSG_NOSIGNAL);
            if (count < 0)
                return errno == EAGAIN || errno == EINTR;
            consume(out, count);
        }
        char *end = memchr(in->data, '\n', in->size);
        if (!end)
            return in->size < MAX_LINE;
        *end = '\0';
        const char *reply = execute(in->data);
        add(out, reply, strlen(reply));
        consume(in, end + 1 - in->data);
    }
}

static void report_status(void) {
    int fd = accept4(control_fd, NULL, NULL, SOCK_NONBLOCK);
    if (fd < 0)
        return;
    char text[32];
    int size = snprintf(text, sizeof text, "KEYS %d\n", key_count);
    send(fd, text, size, MSG_NOSIGNAL);
    close(fd);
}

static int listen_on(int port) {
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(port)};
    const char *host = getenv("BIND");
    if (host)
        require(inet_pton(AF_INET, host, &address.sin_addr) == 1, "BIND is not an IPv4 address");
    int fd = MUST(socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0));
    int on = 1;
    MUST(setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on));
    MUST(bind(fd, (struct sockaddr *)&address, sizeof address));
    MUST(listen(fd, MAX_CLIENTS));
    return fd;
}

int main(int argc, char **argv) {
    static struct client clients[MAX_CLIENTS];
    static struct pollfd waits[MAX_CLIENTS + 2];
    int count = 0;
    require(argc == 3, "usage: store PORT DATA_DIRECTORY");
    MUST(chdir(argv[2]));
    directory = MUST(open(".", O_RDONLY | O_DIRECTORY));
    /* A killed predecessor may have left directory changes unsynced. */
    MUST(fsync(directory));
    store_recover();
    int listener = listen_on(atoi(argv[1]));
    for (;;) {
        waits[0] = (struct pollfd){listener, count < MAX_CLIENTS ? POLLIN : 0, 0};
        waits[1] = (struct pollfd){control_fd, POLLIN, 0};
        for (int i = 0; i < count; i++) {
            waits[i + 2].fd = clients[i].fd;
            waits[i + 2].events = clients[i].output.size ? POLLOUT : POLLIN;
        }
        if (poll(waits, count + 2, -1) < 0) {
            require(errno == EINTR, "poll failed");
            continue;
        }
        for (int i = count - 1; i >= 0; i--) {
            if (!waits[i + 2].revents || serve(&clients[i]))
                continue;
            close(clients[i].fd);
            free(clients[i].input.data);
            free(clients[i].output.data);
            count--;
            clients[i] = clients[count];
        }
        if (waits[1].revents & POLLIN)
            report_status();
        if (waits[0].revents & POLLIN) {
            int fd = accept4(listener, NULL, NULL, SOCK_NONBLOCK);
            if (fd >= 0)
                clients[count++] = (struct client){.fd = fd};
        }
    }
}
#endif
