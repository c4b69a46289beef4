import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/** A broken lock whose window lies thousands of instructions behind the last system call. */
public final class DistantRace {
  private static final AtomicBoolean IS_TAKEN = new AtomicBoolean();
  private static volatile boolean wasTakenTwice;
  private static volatile long total;

  private DistantRace() {}

  private static void compute(int steps) {
    for (int step = 0; step < steps; step++) {
      total += step;
    }
  }

  private static void compete() {
    for (int round = 0; round < 100; round++) {
      LockSupport.parkNanos(1_000_000);
      compute(2000);
      if (!IS_TAKEN.get()) {
        compute(200);
        if (IS_TAKEN.getAndSet(true)) {
          wasTakenTwice = true;
        }
        compute(200);
        IS_TAKEN.set(false);
      }
    }
  }

  /** Exits with 1 if two threads have held the lock at once. */
  public static void main(String[] arguments) throws InterruptedException {
    Thread[] competitors = new Thread[4];
    for (int i = 0; i < competitors.length; i++) {
      competitors[i] = new Thread(DistantRace::compete);
      competitors[i].start();
    }
    for (Thread competitor : competitors) {
      competitor.join();
    }
    System.exit(wasTakenTwice ? 1 : 0);
  }
}
