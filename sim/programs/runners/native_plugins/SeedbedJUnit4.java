import java.lang.reflect.Constructor;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import junit.framework.TestCase;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.runner.Computer;
import org.junit.runner.Description;
import org.junit.runner.JUnitCore;
import org.junit.runner.Request;
import org.junit.runner.RunWith;
import org.junit.runner.Runner;
import org.junit.runner.manipulation.Filter;
import org.junit.runner.notification.Failure;
import org.junit.runner.notification.RunListener;

/** Discovers and runs the tests of JUnit 4. Under Maven, Surefire says which of them count. */
final class SeedbedJUnit4 extends SeedbedSuite<SeedbedJUnit4.Case> {
  /** A test, and the class in which it was found, with its runner. */
  static final class Case {
    private final Class<?> type;
    private final Runner runner;
    private final Description description;

    Case(Class<?> type, Runner runner, Description description) {
      this.type = type;
      this.runner = runner;
      this.description = description;
    }
  }

  private static final String PARALLEL_BUILDER = "junitcore.pc.ParallelComputerBuilder";

  private Filter categories; // null under Gradle

  public static void main(String[] arguments) throws Exception {
    new SeedbedJUnit4().run(Paths.get(arguments[0]));
  }

  @Override
  void discover(List<String> classes) throws Exception {
    boolean hasSurefire = !setting("providerConfiguration").isEmpty();
    if (hasSurefire && !(setting("groups") + setting("excludegroups")).isEmpty()) {
      Properties groups = new Properties();
      groups.put("groups", setting("groups"));
      groups.put("excludegroups", setting("excludegroups"));
      Object factory = create("common.junit48.FilterFactory");
      categories = (Filter) factory.getClass().getMethod("createGroupFilter", Map.class)
          .invoke(factory, groups);
    }
    Object checker = hasSurefire ? create("common.junit4.JUnit4TestChecker") : null;
    for (String name : classes) {
      Class<?> type = Class.forName(name, false, ClassLoader.getSystemClassLoader());
      boolean isTest = checker == null ? hasTests(type)
          : (Boolean) checker.getClass().getMethod("accept", Class.class).invoke(checker, type);
      if (isTest) {
        Runner runner = Request.aClass(type).getRunner();
        addTests(type, runner, runner.getDescription());
      }
    }
  }

  /** Gradle's rule. The runner of an enclosing class is in charge of the classes within it. */
  private static boolean hasTests(Class<?> type) {
    Class<?> enclosing = type.getEnclosingClass();
    if (Modifier.isAbstract(type.getModifiers()) || type.isAnonymousClass()
        || enclosing != null && enclosing.isAnnotationPresent(RunWith.class)) {
      return false;
    }
    return type.isAnnotationPresent(RunWith.class) || TestCase.class.isAssignableFrom(type)
        || Arrays.stream(type.getMethods())
               .anyMatch(method -> method.isAnnotationPresent(Test.class));
  }

  private static Object create(String name) throws ReflectiveOperationException {
    return surefireClass(name).getConstructor(ClassLoader.class)
        .newInstance(ClassLoader.getSystemClassLoader());
  }

  private void addTests(Class<?> type, Runner runner, Description node) throws Exception {
    for (Description child : node.getChildren()) {
      addTests(type, runner, child);
    }
    if (node.isTest() && isInCategories(node)) {
      String name = node.getMethodName() == null ? "(all tests)" : node.getMethodName();
      add(node.getClassName(), name, name, new Case(type, runner, node));
    }
  }

  private boolean isInCategories(Description test) throws ClassNotFoundException {
    if (categories != null) {
      return categories.shouldRun(test);
    }
    return (setting("groups").isEmpty() || hasCategory(test, setting("groups")))
        && (setting("excludegroups").isEmpty() || !hasCategory(test, setting("excludegroups")));
  }

  private static boolean hasCategory(Description test, String names) throws ClassNotFoundException {
    Category ofClass =
        test.getTestClass() == null ? null : test.getTestClass().getAnnotation(Category.class);
    for (Category category : new Category[] {test.getAnnotation(Category.class), ofClass}) {
      for (String name : category == null ? new String[0] : names.split(",")) {
        if (Arrays.stream(category.value()).anyMatch(Class.forName(name)::isAssignableFrom)) {
          return true;
        }
      }
    }
    return false;
  }

  @Override
  boolean varies() {
    return !setting("parallel").matches("(?i)|none");
  }

  @Override
  String warning() {
    return !varies() || hasParallelBuilder()
        ? ""
        : "--suite applies `parallel` only from Surefire 2.17 and JUnit 4.7 on";
  }

  private static boolean hasParallelBuilder() {
    try {
      surefireClass(PARALLEL_BUILDER);
      return true;
    } catch (ClassNotFoundException absent) {
      return false;
    }
  }

  /** Surefire's own scheduler, which knows its numbers of threads and `@NotThreadSafe`. */
  private Computer parallelComputer() throws ReflectiveOperationException {
    Object parameters =
        surefireClass("junitcore.JUnitCoreParameters").getConstructors()[0].newInstance(settings());
    Constructor<?> builder = surefireClass(PARALLEL_BUILDER).getConstructors()[0];
    Object silentLog = Proxy.newProxyInstance(ClassLoader.getSystemClassLoader(),
        new Class<?>[] {builder.getParameterTypes()[0]},
        (log, method, arguments) -> method.getReturnType() == boolean.class ? false : null);
    return (Computer) builder.getDeclaringClass()
        .getMethod("buildComputer")
        .invoke(builder.newInstance(silentLog, parameters));
  }

  @Override
  void execute(Map<String, Case> chosen, long seed) throws ReflectiveOperationException {
    if (chosen.size() > 1 && varies() && hasParallelBuilder()) {
      Map<Description, String> ids = new HashMap<>();
      chosen.forEach((id, test) -> ids.put(test.description, id));
      Class<?>[] types =
          chosen.values().stream().map(test -> test.type).distinct().toArray(Class<?>[]::new);
      runRequest(Request.classes(parallelComputer(), types), ids, seed);
      return;
    }
    Map<Runner, Map<Description, String>> classes = new LinkedHashMap<>();
    chosen.forEach((id, test)
                       -> classes.computeIfAbsent(test.runner, key -> new HashMap<>())
                              .put(test.description, id));
    classes.forEach((runner, ids) -> runRequest(Request.runner(runner), ids, seed));
  }

  private void runRequest(Request all, Map<Description, String> ids, long seed) {
    Request request = all.filterWith(new Chosen(ids.keySet()));
    if (seed != 0) {
      request = request.sortWith(Comparator.comparingLong(
          test -> new Random(spread(seed + test.getDisplayName().hashCode())).nextLong()));
    }
    JUnitCore core = new JUnitCore();
    core.addListener(new Listener(ids));
    core.run(request);
  }

  private static final class Chosen extends Filter {
    private final Set<Description> tests;

    Chosen(Set<Description> tests) {
      this.tests = tests;
    }

    @Override
    public boolean shouldRun(Description node) {
      return tests.contains(node) || node.getChildren().stream().anyMatch(this::shouldRun);
    }

    @Override
    public String describe() {
      return "the tests that Seedbed has chosen";
    }
  }

  private final class Listener extends RunListener {
    private final Map<Description, String> ids;
    private final Set<Description> abandoned = new HashSet<>();

    Listener(Map<Description, String> ids) {
      this.ids = ids;
    }

    /** A node that is no chosen test is a class around them, or a case that one has made. */
    private List<String> idsOf(Description node) {
      if (ids.containsKey(node)) {
        return Collections.singletonList(ids.get(node));
      }
      Map<Description, String> ofClass = new HashMap<>(ids);
      ofClass.keySet().removeIf(test -> !test.getClassName().equals(node.getClassName()));
      return new ArrayList<>((ofClass.isEmpty() ? ids : ofClass).values());
    }

    @Override
    public void testFailure(Failure failure) {
      idsOf(failure.getDescription()).forEach(id -> noteFailure(id, failure.getException()));
    }

    @Override
    public void testAssumptionFailure(Failure failure) {
      abandoned.add(failure.getDescription());
    }

    @Override
    public void testFinished(Description finished) {
      if (!abandoned.contains(finished)) {
        idsOf(finished).forEach(SeedbedJUnit4.this::notePass);
      }
    }
  }
}
