import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

/** Runs before the snapshot, so that each test need not load the classes of Jupiter again. */
final class SeedbedWarmUp {
  @Test
  void loadClasses() {
    Assertions.assertTrue(true);
  }
}
