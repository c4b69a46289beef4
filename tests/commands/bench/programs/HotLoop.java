/** A loop that is short once the JVM's compiler threads have had their turn, and long before. */
public final class HotLoop {
  private HotLoop() {}

  private static long mix(long hash) {
    return Long.rotateRight(hash * 37 + 11, 7);
  }

  /** Prints the result, so that the loop cannot be left out. */
  public static void main(String[] arguments) {
    long hash = 1;
    for (int i = 0; i < 60_000_000; i++) {
      hash = mix(hash);
    }
    System.out.println(hash);
  }
}
