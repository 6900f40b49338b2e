import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.zip.CRC32;

/**
 * An ordinary server on one node, which logs each change before it answers. Replace it with your own.
 * Each request is a line: "GET key", "SET key value" or "DEL key".
 */
public class Store {
  // A run writes little, so only a small limit lets it test the compaction.
  private static final int MAX_APPENDED = 32;

  private final Map<String, String> data = new ConcurrentHashMap<>();
  private final Path folder;
  private FileOutputStream log;
  private int appended;

  public static void main(String[] args) throws IOException {
    int port = args.length > 0 ? Integer.parseInt(args[0]) : 8080;
    Store store = new Store(Path.of(args.length > 1 ? args[1] : "."));
    System.out.println("recovered " + store.data.size() + " keys");
    Runtime.getRuntime().addShutdownHook(new Thread(store::stop));
    ExecutorService threads = Executors.newCachedThreadPool();
    try (ServerSocket listener = new ServerSocket(port)) {
      while (true) {
        Socket client = listener.accept();
        threads.execute(() -> store.serve(client));
      }
    }
  }

  private Store(Path folder) throws IOException {
    this.folder = folder;
    recover();
    // After a failed sync, the recovered records may be only in the page cache, so they are written again.
    compact();
  }

  private void serve(Socket client) {
    try (client) {
      InputStream requests = new BufferedInputStream(client.getInputStream());
      for (String request = readLine(requests); request != null; request = readLine(requests)) {
        client.getOutputStream().write((answer(request) + "\n").getBytes(ISO_8859_1));
      }
    } catch (IOException error) {
      System.out.println("lost a client: " + error.getMessage());
    }
  }

  /** A line without its end is the rest of a broken connection, and must not be stored. */
  private static String readLine(InputStream input) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = input.read(); next != '\n'; next = input.read()) {
      if (next < 0) return null;
      line.write(next);
    }
    return line.toString(ISO_8859_1);
  }

  private String answer(String request) {
    String[] words = request.split(" ", 3);
    if (words[0].equals("GET") && words.length == 2) {
      String value = data.get(words[1]);
      return value == null ? "NONE" : "VALUE " + value;
    }
    if ((words[0].equals("SET") && words.length == 3) || (words[0].equals("DEL") && words.length == 2)) {
      commit(request);
      return "OK";
    }
    return "ERROR use GET key, SET key value or DEL key";
  }

  private synchronized void commit(String change) {
    try {
      if (appended == MAX_APPENDED) compact();
      log.write(encode(change));
      log.getFD().sync(); // BREAK ME: remove this line
    } catch (IOException error) {
      // After an error of the disk, only a recovery can tell what the log holds.
      System.err.println("cannot write the log: " + error.getMessage());
      Runtime.getRuntime().halt(1);
    }
    appended++;
    apply(change);
  }

  /** The JVM ends when this returns, so the current change can finish. */
  private synchronized void stop() {
    System.out.println("stopped with " + data.size() + " keys");
  }

  private void apply(String change) {
    String[] words = change.split(" ", 3);
    if (words[0].equals("SET")) data.put(words[1], words[2]);
    else data.remove(words[1]);
  }

  private void recover() throws IOException {
    String content;
    try {
      content = Files.readString(folder.resolve("log"), ISO_8859_1);
    } catch (NoSuchFileException firstStart) {
      return;
    }
    for (String line : content.split("\n")) {
      String change = line.substring(line.indexOf(' ') + 1);
      // A crash may have torn the last record, which was not acknowledged.
      if (!line.equals(addChecksum(change))) break;
      apply(change);
    }
  }

  /** Replaces the log by one that has only the current values. */
  private void compact() throws IOException {
    ByteArrayOutputStream records = new ByteArrayOutputStream();
    for (Map.Entry<String, String> pair : data.entrySet()) {
      records.write(encode("SET " + pair.getKey() + " " + pair.getValue()));
    }
    FileOutputStream next = new FileOutputStream(folder.resolve("log.new").toFile());
    records.writeTo(next);
    next.getFD().sync();
    Files.move(folder.resolve("log.new"), folder.resolve("log"), StandardCopyOption.ATOMIC_MOVE);
    // A new name survives a power loss only if its folder is synced too.
    try (FileChannel names = FileChannel.open(folder)) {
      names.force(true);
    }
    if (log != null) log.close();
    log = next;
    appended = 0;
  }

  private static byte[] encode(String change) {
    return (addChecksum(change) + "\n").getBytes(ISO_8859_1);
  }

  private static String addChecksum(String change) {
    CRC32 checksum = new CRC32();
    checksum.update(change.getBytes(ISO_8859_1));
    return Long.toHexString(checksum.getValue()) + " " + change;
  }
}
