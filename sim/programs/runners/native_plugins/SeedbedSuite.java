import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.regex.Pattern;

/**
 * The plugin of `seedbed exec --suite` for JUnit. It runs inside the simulation, in the place of
 * Surefire or Gradle's worker, and with its settings. After the discovery it asks Seedbed for a
 * test, runs that one, and reports how it ended. If Seedbed names none, it reports the list of
 * tests. With SEEDBED_TEST_ORDER, it runs several tests, and reports the result of each. With
 * SEEDBED_TEST_FORK=I/N, it is one of N JVMs that take the classes in turn.
 *
 * @param <T> what the version of JUnit knows a test by
 */
abstract class SeedbedSuite<T> {
  private static final Path CHOICE_FILE = Paths.get("/proc/seedbed/test");
  private static final String ORDER = System.getenv("SEEDBED_TEST_ORDER");
  private static final String REPORT_FILE =
      ORDER == null ? "/proc/seedbed/report" : "/proc/seedbed/results";

  private final Map<String, T> tests = new LinkedHashMap<>(); // by "CLASS#NAME"
  private final Map<String, String> results = new HashMap<>(); // likewise, as JSON
  private Properties settings;
  private Object selection; // Surefire's TestListResolver for -Dtest; may be null
  private OutputStream report;
  private Throwable failure; // the first

  /** Calls add() for each test of those classes. */
  abstract void discover(List<String> classes) throws Exception;

  /** Runs those tests in JUnit's own order, unless the seed of a shuffle is not 0. */
  abstract void execute(Map<String, T> chosen, long seed) throws Exception;

  /** True if JUnit's own settings may run the tests at once, or in a random order. */
  abstract boolean varies();

  /** A sentence about a setting that the plugin cannot apply; empty as a rule. */
  String warning() {
    return "";
  }

  final Properties settings() {
    return settings;
  }

  /** The setting of Surefire with that name; empty if it has none. */
  final String setting(String name) {
    return settings.getProperty(name, "").trim();
  }

  final void add(String type, String method, String name, T test) throws Exception {
    if (selection != null) {
      Method shouldRun = selection.getClass().getMethod("shouldRun", String.class, String.class);
      if (!(Boolean) shouldRun.invoke(selection, type.replace('.', '/') + ".class", method)) {
        return;
      }
    }
    if (!matches("includePatterns", type, method, true)
        || matches("excludePatterns", type, method, false)
        || !matches("commandPatterns", type, method, true)) {
      return;
    }
    String id = type + "#" + name.replaceAll("\\p{Cntrl}", " ");
    String unique = id;
    for (int count = 2; tests.containsKey(unique); ++count) {
      unique = id + " #" + count;
    }
    tests.put(unique, test);
  }

  /** Applies one of Gradle's filters. A pattern with a capital first leaves out the package. */
  private boolean matches(String filter, String type, String method, boolean ifEmpty) {
    if (setting(filter).isEmpty()) {
      return ifEmpty;
    }
    return Arrays.stream(setting(filter).split("\n")).anyMatch(pattern -> {
      String name = Character.isUpperCase(pattern.charAt(0)) ? type.replaceAll(".*\\.", "") : type;
      String expression = Pattern.quote(pattern).replace("*", "\\E.*\\Q") + "(\\$.*|\\[.*\\])?";
      return name.matches(expression) || (name + "." + method).matches(expression);
    });
  }

  final synchronized void notePass(String id) {
    if (!results.containsKey(id)) {
      note(id, json("id", id, "outcome", "passed"));
    }
  }

  final synchronized void noteFailure(String id, Throwable cause) {
    failure = failure == null ? cause : failure;
    if (results.getOrDefault(id, "").contains("\"outcome\":\"failed\"")) {
      return;
    }
    String site = "";
    String place = "";
    for (StackTraceElement frame : cause.getStackTrace()) {
      if (site.isEmpty() && frame.getClassName().startsWith(id.split("[#$]")[0])) {
        site = frame.getFileName() + ", " + frame.getMethodName();
        place = frame.getFileName() + ":" + frame.getLineNumber();
      }
    }
    note(id,
        json("id", id, "outcome", "failed", "test", id, "exception", cause.getClass().getName(),
            "site", site, "place", place));
  }

  private void note(String id, String result) {
    results.put(id, result);
    if (ORDER != null) {
      send(result + "\n");
    }
  }

  private void send(String text) {
    try {
      report.write(text.getBytes(StandardCharsets.UTF_8));
    } catch (IOException error) {
      throw new IllegalStateException(error);
    }
  }

  final void run(Path settingsFile) throws Exception {
    applySettings(settingsFile);
    long seed = ORDER == null ? 0 : Long.parseUnsignedLong(ORDER);
    discover(classesInOrder(seed));
    keepClassesOfFork();
    PrintStream output = System.out;
    report = new FileOutputStream(REPORT_FILE);
    while (!Files.exists(CHOICE_FILE)) {
      Thread.sleep(3);
    }
    String choice = new String(Files.readAllBytes(CHOICE_FILE), StandardCharsets.UTF_8);
    Map<String, T> chosen = new LinkedHashMap<>(tests);
    if (ORDER == null || !choice.isEmpty()) {
      chosen.keySet().retainAll(Arrays.asList(choice.split("\n")));
    }
    if (!chosen.isEmpty()) {
      execute(chosen, seed);
    }
    for (String id : chosen.keySet()) {
      if (!results.containsKey(id)) {
        note(id, json("id", id, "outcome", "skipped"));
      }
    }
    if (ORDER != null) {
      send("{}\n");
    } else {
      send(
          choice.isEmpty() ? listTests() : results.getOrDefault(choice, json("outcome", "absent")));
    }
    if (failure != null) {
      failure.printStackTrace(output);
      output.println("FAILED: " + failure);
    }
    output.flush();
    Runtime.getRuntime().halt(failure == null ? 0 : 1);
  }

  private List<String> classesInOrder(long seed) {
    List<String> classes = numbered(settings, "tc.");
    String only = System.getenv("SEEDBED_TEST_CLASS");
    classes.removeIf(name -> only != null && !outermost(name).equals(only));
    if (seed != 0 || setting("runOrder").equals("random")) {
      Collections.shuffle(classes, seed != 0 ? new Random(spread(seed)) : new Random());
    } else if (setting("runOrder").endsWith("alphabetical")) {
      classes.sort(setting("runOrder").startsWith("reverse") ? Collections.reverseOrder() : null);
    }
    return classes;
  }

  private void keepClassesOfFork() {
    String[] fork = System.getenv().getOrDefault("SEEDBED_TEST_FORK", "0/1").split("/");
    Map<String, Integer> positions = new HashMap<>();
    tests.keySet().forEach(id -> positions.putIfAbsent(outermost(id), positions.size()));
    int own = Integer.parseInt(fork[0]);
    int forks = Integer.parseInt(fork[1]);
    tests.keySet().removeIf(id -> positions.get(outermost(id)) % forks != own);
  }

  /** The first numbers of a Random hardly differ for seeds that are close. */
  static long spread(long seed) {
    return new SplittableRandom(seed).nextLong();
  }

  private static String outermost(String name) {
    return name.split("[#$]")[0];
  }

  private void applySettings(Path file) throws IOException, ReflectiveOperationException {
    settings = load(file);
    System.getProperties().putAll(load(file.resolveSibling("system.properties")));
    ClassLoader.getSystemClassLoader()
        .setDefaultAssertionStatus(!setting("enableAssertions").equals("false"));
    if (!setting("requestedTestMethod").isEmpty()) {
      throw new IllegalStateException("-Dtest=CLASS#METHOD needs Surefire 2.19 or later");
    }
    // Surefire has already applied the parts that name classes.
    if (setting("requestedTest").contains("#")) {
      selection = surefireClass("testset.TestListResolver").getConstructor(String.class)
          .newInstance(setting("requestedTest"));
    }
  }

  /** Surefire 3 has moved some of its classes. */
  static Class<?> surefireClass(String name) throws ClassNotFoundException {
    try {
      return Class.forName("org.apache.maven.surefire.api." + name);
    } catch (ClassNotFoundException absent) {
      return Class.forName("org.apache.maven.surefire." + name);
    }
  }

  private String listTests() {
    boolean forksForEachClass =
        !setting("forkTestSet").isEmpty() || setting("forksForEachClass").equals("true");
    List<String> entries = new ArrayList<>();
    for (String id : tests.keySet()) {
      String[] parts = id.split("#", 2);
      entries.add(json("group", parts[0], "name", parts[1], "id", id, "batch",
          forksForEachClass ? outermost(id) : ""));
    }
    return "{\"tests\":[" + String.join(",", entries)
        + "],\"isFork\":" + setting("preferTestsFromInStream").equals("true")
        + ",\"warning\":\"" + warning()
        + "\",\"varies\":" + (varies() || setting("runOrder").equals("random")) + "}";
  }

  /** An object with those names and values, which have no control characters. */
  private static String json(String... fields) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < fields.length; ++i) {
      text.append(i == 0 ? '{' : i % 2 == 0 ? ',' : ':').append('"')
          .append(fields[i].replace("\\", "\\\\").replace("\"", "\\\"")).append('"');
    }
    return text.append('}').toString();
  }

  static Properties load(Path file) throws IOException {
    Properties properties = new Properties();
    try (InputStream input = Files.newInputStream(file)) {
      properties.load(input);
    }
    return properties;
  }

  /** The values of PREFIX0, PREFIX1, and so on. */
  static List<String> numbered(Properties properties, String prefix) {
    List<String> values = new ArrayList<>();
    while (properties.containsKey(prefix + values.size())) {
      values.add(properties.getProperty(prefix + values.size()));
    }
    return values;
  }
}
