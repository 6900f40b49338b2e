import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;

/** Lets two sessions sync at once, without Faultline. docs/bugs-found.md has the command, which delays and fails one fsync. */
public class FailedSync {
  static void sync(String name, Connection session) {
    try {
      session.createStatement().execute("checkpoint sync");
      System.out.println(name + " has synced");
    } catch (SQLException error) {
      System.out.println(name + " has failed");
    }
  }

  public static void main(String[] args) throws Exception {
    Connection first = DriverManager.getConnection("jdbc:h2:./store");
    Connection second = DriverManager.getConnection("jdbc:h2:./store");
    first.createStatement().execute("create table t (k int)");
    new Thread(() -> {
      // strace counts the calls of each thread, so only this thread has a second fsync.
      sync("first", first);
      try {
        second.createStatement().execute("insert into t values (1)");
      } catch (SQLException error) {
        throw new RuntimeException(error);
      }
      sync("first", first);
    }).start();
    Thread.sleep(1000);
    sync("second", second);
  }
}
