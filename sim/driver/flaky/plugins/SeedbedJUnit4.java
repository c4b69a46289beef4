import java.lang.reflect.Method;
import java.nio.file.Paths;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.runner.Description;
import org.junit.runner.JUnitCore;
import org.junit.runner.Request;
import org.junit.runner.Runner;
import org.junit.runner.manipulation.Filter;
import org.junit.runner.notification.Failure;
import org.junit.runner.notification.RunListener;

/** Discovers and runs the tests of JUnit 4. Surefire's own classes say which of them count. */
final class SeedbedJUnit4 extends SeedbedSuite {
  private Filter categories = Filter.ALL;

  public static void main(String[] arguments) throws Exception {
    new SeedbedJUnit4().run(Paths.get(arguments[0]));
  }

  @Override
  void discover(List<String> classes) throws Exception {
    if (!(setting("groups") + setting("excludegroups")).isEmpty()) {
      Properties groups = new Properties();
      groups.put("groups", setting("groups"));
      groups.put("excludegroups", setting("excludegroups"));
      Object factory = create("common.junit48.FilterFactory");
      categories = (Filter) factory.getClass().getMethod("createGroupFilter", Map.class)
          .invoke(factory, groups);
    }
    Object checker = create("common.junit4.JUnit4TestChecker");
    Method hasTests = checker.getClass().getMethod("accept", Class.class);
    for (String name : classes) {
      Class<?> type = Class.forName(name, false, ClassLoader.getSystemClassLoader());
      if ((Boolean) hasTests.invoke(checker, type)) {
        Runner runner = Request.aClass(type).getRunner();
        addTests(runner, runner.getDescription());
      }
    }
  }

  private static Object create(String name) throws ReflectiveOperationException {
    return surefireClass(name).getConstructor(ClassLoader.class)
        .newInstance(ClassLoader.getSystemClassLoader());
  }

  private void addTests(Runner runner, Description node) throws Exception {
    for (Description child : node.getChildren()) {
      addTests(runner, child);
    }
    if (node.isTest() && categories.shouldRun(node)) {
      String name = node.getMethodName() == null ? "(all tests)" : node.getMethodName();
      add(node.getClassName(), name, name, () -> runAlone(runner, node));
    }
  }

  private void runAlone(Runner runner, Description test) {
    JUnitCore core = new JUnitCore();
    core.addListener(new RunListener() {
      private boolean isAbandoned;

      @Override
      public void testFailure(Failure failure) {
        noteFailure(failure.getException());
      }

      @Override
      public void testAssumptionFailure(Failure failure) {
        isAbandoned = true;
      }

      @Override
      public void testFinished(Description finished) {
        if (!isAbandoned) {
          notePass();
        }
      }
    });
    core.run(Request.runner(runner).filterWith(test));
  }
}
