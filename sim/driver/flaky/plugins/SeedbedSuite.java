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
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/**
 * The plugin of `seedbed exec --suite` for JUnit. It runs inside the simulation, in the place of
 * Surefire and with its settings. After the discovery it asks Seedbed for a test, runs that one, and
 * reports how it ended. If Seedbed names none, it reports the list of tests.
 */
abstract class SeedbedSuite {
  private static final Path CHOICE_FILE = Paths.get("/proc/seedbed/test");
  private static final String REPORT_FILE = "/proc/seedbed/report";

  private final Map<String, Runnable> tests = new TreeMap<>(); // by "CLASS#NAME"
  private Properties settings;
  private Object selection; // Surefire's TestListResolver for -Dtest; may be null
  private Throwable failure;
  private boolean hasPassed;

  /** Calls add() for each test of those classes. */
  abstract void discover(List<String> classes) throws Exception;

  /** The setting of Surefire with that name; empty if it has none. */
  final String setting(String name) {
    return settings.getProperty(name, "").trim();
  }

  final void add(String type, String method, String name, Runnable test) throws Exception {
    if (selection != null) {
      Method shouldRun = selection.getClass().getMethod("shouldRun", String.class, String.class);
      if (!(Boolean) shouldRun.invoke(selection, type.replace('.', '/') + ".class", method)) {
        return;
      }
    }
    String id = type + "#" + name.replaceAll("\\p{Cntrl}", " ");
    String unique = id;
    for (int count = 2; tests.containsKey(unique); ++count) {
      unique = id + " #" + count;
    }
    tests.put(unique, test);
  }

  final synchronized void notePass() {
    hasPassed = true;
  }

  final synchronized void noteFailure(Throwable cause) {
    failure = failure == null ? cause : failure;
  }

  final void run(Path settingsFile) throws Exception {
    applySettings(settingsFile);
    discover(numbered(settings, "tc."));
    PrintStream output = System.out;
    try (OutputStream report = new FileOutputStream(REPORT_FILE)) {
      while (!Files.exists(CHOICE_FILE)) {
        Thread.sleep(3);
      }
      String id = new String(Files.readAllBytes(CHOICE_FILE), StandardCharsets.UTF_8);
      report.write((id.isEmpty() ? listTests() : runTest(id)).getBytes(StandardCharsets.UTF_8));
    }
    if (failure != null) {
      failure.printStackTrace(output);
      output.println("FAILED: " + failure);
    }
    output.flush();
    Runtime.getRuntime().halt(failure == null ? 0 : 1);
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
    List<String> entries = new ArrayList<>();
    for (String id : tests.keySet()) {
      String[] parts = id.split("#", 2);
      entries.add(json("group", parts[0], "name", parts[1], "id", id));
    }
    return "{\"tests\":[" + String.join(",", entries) + "]}";
  }

  private String runTest(String id) {
    if (!tests.containsKey(id)) {
      return json("outcome", "absent");
    }
    tests.get(id).run();
    if (failure == null) {
      return json("outcome", hasPassed ? "passed" : "skipped");
    }
    String site = "";
    String place = "";
    for (StackTraceElement frame : failure.getStackTrace()) {
      if (site.isEmpty() && frame.getClassName().startsWith(id.split("[#$]")[0])) {
        site = frame.getFileName() + ", " + frame.getMethodName();
        place = frame.getFileName() + ":" + frame.getLineNumber();
      }
    }
    return json("outcome", "failed", "test", id, "exception", failure.getClass().getName(),
        "site", site, "place", place);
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
