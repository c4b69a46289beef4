import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/** Usage: FarRaces CASE bug|fixed. Two threads race, far from any system call. */
public final class FarRaces {
  private static final ConcurrentHashMap<String, Integer> OWNERS = new ConcurrentHashMap<>();
  private static final AtomicInteger WINNERS = new AtomicInteger();
  private static final Object LOCK = new Object();
  private static final int WARM_ROUNDS = 200_000;
  private static boolean fixed;
  private static Object instance;
  private static volatile int hot;

  private int count;

  private FarRaces() {}

  private static int work() {
    int sum = 0;
    for (int i = 0; i < 2000; i++) {
      sum += i;
    }
    return sum;
  }

  private static void guarded(Runnable step) {
    if (fixed) {
      synchronized (LOCK) {
        step.run();
      }
    } else {
      step.run();
    }
  }

  private static void claim() {
    if (!OWNERS.containsKey("key")) { // map
      OWNERS.put("key", WINNERS.incrementAndGet()); // map
    }
  }

  private static void initialise() {
    if (instance == null) { // lazy
      instance = WINNERS.incrementAndGet(); // lazy
    }
  }

  private void add() {
    count++; // update
  }

  private static void addOften(int rounds) {
    for (int i = 0; i < rounds; i++) { // compiled
      hot++; // compiled
    } // compiled
  }

  private static void inTwoThreads(Runnable step) throws InterruptedException {
    Runnable task = () -> {
      work();
      guarded(step);
    };
    Thread first = new Thread(task);
    Thread second = new Thread(task);
    first.start();
    second.start();
    first.join();
    second.join();
  }

  private static boolean addsInPool() throws Exception {
    FarRaces counter = new FarRaces();
    Runnable task = () -> {
      work();
      guarded(counter::add);
    };
    ExecutorService pool = Executors.newFixedThreadPool(2);
    Future<?>[] results = new Future<?>[10];
    for (int i = 0; i < results.length; i++) {
      results[i] = pool.submit(task);
    }
    for (Future<?> result : results) {
      result.get();
    }
    return counter.count == results.length;
  }

  private static boolean passes(String name) throws Exception {
    switch (name) {
      case "map":
        inTwoThreads(FarRaces::claim);
        return WINNERS.get() == 1;
      case "lazy":
        inTwoThreads(FarRaces::initialise);
        return WINNERS.get() == 1;
      case "update":
        return addsInPool();
      default:
        for (int i = 0; i < WARM_ROUNDS / 10; i++) {
          addOften(10);
        }
        Thread.sleep(300);
        inTwoThreads(() -> addOften(WARM_ROUNDS));
        return hot == 3 * WARM_ROUNDS;
    }
  }

  public static void main(String[] arguments) throws Exception {
    fixed = arguments[1].equals("fixed");
    System.exit(passes(arguments[0]) ? 0 : 1);
  }
}
