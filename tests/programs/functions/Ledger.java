import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** See ledger.c. The monitor needs the object's lock, which appendEntry() takes on entry. */
public final class Ledger {
  private static final Path ACCOUNTS = Path.of("/data/accounts");

  private volatile boolean leads = true;
  private volatile int left;
  private volatile int right;
  private long last = System.nanoTime();

  private static void always(boolean holds, String name) throws IOException {
    StringBuilder line = new StringBuilder("{\"type\":\"assert\",\"kind\":\"always\",\"name\":\"");
    line.append(name).append("\",\"holds\":").append(holds).append("}\n");
    try (FileOutputStream records = new FileOutputStream(System.getenv("SEEDBED_RECORDS"), true)) {
      records.write(line.toString().getBytes());
    }
  }

  private synchronized void appendEntry() throws IOException {
    always(leads, "only a leader appends");
  }

  private void credit() {
    right += 1;
  }

  private void work() throws IOException {
    if (leads) {
      appendEntry();
    }
    left -= 1;
    credit();
  }

  private void monitor() throws IOException {
    synchronized (this) {
      leads = System.nanoTime() - last < 300_000_000;
      last = System.nanoTime();
    }
    Path saved = Files.writeString(Path.of("/data/new"), String.valueOf(left + right));
    Files.move(saved, ACCOUNTS, StandardCopyOption.ATOMIC_MOVE);
  }

  public static void main(String[] words) throws Exception {
    if (Files.exists(ACCOUNTS)) {
      always(!Files.readString(ACCOUNTS).startsWith("-"), "the accounts add up");
    }
    Ledger ledger = new Ledger();
    new Thread(() -> {
      try {
        for (; ; Thread.sleep(100)) {
          synchronized (words.length > 0 ? ACCOUNTS : new Object()) {
            ledger.monitor();
          }
        }
      } catch (IOException | InterruptedException error) {
        throw new IllegalStateException(error);
      }
    }).start();
    for (; ; Thread.sleep(70)) {
      synchronized (words.length > 0 ? ACCOUNTS : new Object()) {
        ledger.work();
      }
    }
  }
}
