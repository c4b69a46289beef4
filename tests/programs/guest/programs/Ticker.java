// A node for unique-ids whose ids depend on threads, timers, entropy and identity hashes.
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

public class Ticker {
  private static int ticks;

  // The JSON text of a field whose value is a string or a number.
  private static String field(String line, String name) {
    int begin = line.indexOf('"' + name + '"') + name.length() + 3;
    return line.substring(begin).split("[,}]")[0];
  }

  private static synchronized void reply(String request, String fields) {
    System.out.printf("{\"src\":%s,\"dest\":%s,\"body\":{\"in_reply_to\":%s,%s}}%n",
        field(request, "dest"), field(request, "src"), field(request, "msg_id"), fields);
  }

  private static synchronized void tick(int worker) {
    ticks = ticks % 100_000 * 10 + worker;
  }

  private static synchronized void generate(String request) {
    reply(request, String.format("\"type\":\"generate_ok\",\"id\":\"%d %d %s %d %d\"",
        System.currentTimeMillis(), System.nanoTime(), UUID.randomUUID(), new Object().hashCode(),
        ticks));
  }

  public static void main(String[] arguments) throws IOException {
    ScheduledExecutorService pool = Executors.newScheduledThreadPool(3);
    for (int worker : new int[] {1, 2, 3}) {
      pool.scheduleAtFixedRate(() -> tick(worker), 0, 100, TimeUnit.MILLISECONDS);
    }
    Random random = new Random();
    new BufferedReader(new InputStreamReader(System.in)).lines().forEach(line -> {
      if (field(line, "type").equals("\"init\"")) {
        reply(line, "\"type\":\"init_ok\"");
      } else {
        pool.schedule(() -> generate(line), random.nextInt(50_000), TimeUnit.MICROSECONDS);
      }
    });
  }
}
