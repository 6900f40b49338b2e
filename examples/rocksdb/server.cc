// A small server around RocksDB. Each request is a line: "GET key", "SET key value" or "DEL key".
// Usage: server primary|secondary FOLDER PORT
#include <netinet/in.h>
#include <rocksdb/db.h>
#include <rocksdb/table.h>
#include <unistd.h>

#include <atomic>
#include <cstdio>
#include <mutex>
#include <string>
#include <thread>

using rocksdb::DB;
using rocksdb::Status;
using std::string;

// As in the table of hazards, a few writes fill a memtable. RocksDB's own limit cannot be set below 64 KiB.
constexpr size_t MEMTABLE_BYTES = 384;

static DB *db;
static bool is_primary;
static std::atomic<size_t> unflushed_bytes;

// Prints RocksDB's warnings, so that they appear in the timeline, and the nodes share no log file.
struct WarningLogger : rocksdb::Logger {
  WarningLogger() : Logger(rocksdb::WARN_LEVEL) {}
  using Logger::Logv;
  void LogHeader(const char *, va_list) override {}
  void Logv(const char *format, va_list values) override {
    char line[400];
    vsnprintf(line, sizeof line, format, values);
    fprintf(stderr, "%s\n", line);
  }
};

static bool report(const char *action, const Status &status) {
  if (!status.ok()) fprintf(stderr, "cannot %s: %s\n", action, status.ToString().c_str());
  return status.ok();
}

static Status open_database(const string &folder) {
  rocksdb::Options options;
  options.create_if_missing = true;
  options.info_log = std::make_shared<WarningLogger>();
  options.level0_file_num_compaction_trigger = 2;
  // RocksDB asks this of a secondary: a table that is kept open stays readable on a local disk after its deletion.
  options.max_open_files = -1;
  options.max_file_opening_threads = 1;
  // The little data of a run would fit into any cache, and no read would reach a table.
  rocksdb::BlockBasedTableOptions tables;
  tables.no_block_cache = true;
  options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(tables));
  return is_primary ? DB::Open(options, folder, &db) : DB::OpenAsSecondary(options, folder, folder, &db);
}

static string read_key(const string &key) {
  if (!is_primary) {
    static std::mutex catching_up;
    std::lock_guard lock(catching_up);
    // If this fails, the secondary answers from what it had before.
    report("catch up", db->TryCatchUpWithPrimary());
  }
  string value;
  Status status = db->Get({}, key, &value);
  if (status.ok()) return "VALUE " + value;
  return status.IsNotFound() ? "NONE" : "ERROR " + status.ToString();
}

static string commit(rocksdb::WriteBatch &batch) {
  if (!is_primary) return "READONLY";
  rocksdb::WriteOptions synced;
  synced.sync = true;
  // After a failed write, only a recovery can tell what the log holds.
  if (!report("write", db->Write(synced, &batch))) _exit(1);
  unflushed_bytes += batch.GetDataSize();
  return "OK";
}

static string answer(const string &request) {
  string command = request.substr(0, 4);
  string rest = request.substr(command.size());
  size_t space = rest.find(' ');
  rocksdb::WriteBatch batch;
  if (command == "GET ") return read_key(rest);
  if (command == "DEL ") batch.Delete(rest);
  if (command == "SET " && space != string::npos) batch.Put(rest.substr(0, space), rest.substr(space + 1));
  return batch.Count() > 0 ? commit(batch) : "ERROR use GET key, SET key value or DEL key";
}

static void flush_if_full() {
  if (unflushed_bytes < MEMTABLE_BYTES) return;
  unflushed_bytes = 0;
  rocksdb::FlushOptions in_background;
  in_background.wait = false;
  report("flush", db->Flush(in_background));
}

static void serve(int client) {
  FILE *requests = fdopen(client, "r");
  char *line = nullptr;
  size_t capacity = 0;
  // A line without its end is the rest of a broken connection, and must not be stored.
  for (ssize_t length; (length = getline(&line, &capacity, requests)) > 0 && line[length - 1] == '\n';) {
    string reply = answer(string(line, length - 1)) + "\n";
    send(client, reply.data(), reply.size(), MSG_NOSIGNAL);
    flush_if_full();
  }
  free(line);
  fclose(requests);
}

int main(int count, char **args) {
  if (count != 4) {
    fprintf(stderr, "usage: %s primary|secondary FOLDER PORT\n", args[0]);
    return 2;
  }
  is_primary = string(args[1]) == "primary";
  // A secondary waits until the primary has created the database, and a second primary until it gets the lock.
  for (Status status; !report("open", status = open_database(args[2])); usleep(100'000))
    if (is_primary && !status.IsIOError()) return 1;

  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(atoi(args[3]));
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  int on = 1;
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (bind(listener, reinterpret_cast<sockaddr *>(&address), sizeof address) != 0 || listen(listener, 64) != 0) {
    perror("cannot listen");
    return 1;
  }
  for (;;)
    if (int client = accept(listener, nullptr, nullptr); client >= 0) std::thread(serve, client).detach();
}
