import java.io.StringReader;
import java.nio.file.Paths;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Function;
import org.junit.platform.engine.ConfigurationParameters;
import org.junit.platform.engine.Filter;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Discovers and runs the tests of JUnit 5 and later, through the launcher of its platform. */
final class SeedbedPlatform extends SeedbedSuite<String> implements TestExecutionListener {
  private final Map<String, String> parameters = new HashMap<>();
  private final Map<String, String> ids = new HashMap<>(); // of the chosen tests, by JUnit's ids
  private List<String> classes;
  private Launcher launcher;

  public static void main(String[] arguments) throws Exception {
    new SeedbedPlatform().run(Paths.get(arguments[0]));
  }

  @Override
  void discover(List<String> names) throws Exception {
    classes = names;
    Properties given = new Properties();
    given.load(new StringReader(setting("configurationParameters")));
    given.forEach((name, value) -> parameters.put(name.toString(), value.toString()));
    LauncherDiscoveryRequestBuilder request = requestForClasses();
    filter(request, "groups", TagFilter::includeTags);
    filter(request, "excludegroups", TagFilter::excludeTags);
    filter(request, "includejunit5engines", EngineFilter::includeEngines);
    filter(request, "excludejunit5engines", EngineFilter::excludeEngines);
    launcher = LauncherFactory.create();
    TestPlan plan = launcher.discover(request.build());
    for (TestIdentifier engine : plan.getRoots()) {
      addTests(plan, engine, engine.getDisplayName());
    }
    if (ClassLoader.getSystemResource("SeedbedWarmUp.class") != null) {
      launcher.execute(request().selectors(DiscoverySelectors.selectClass("SeedbedWarmUp"))
          .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "false")
          .build());
    }
  }

  @Override
  void execute(Map<String, String> chosen, long seed) {
    chosen.forEach((id, uniqueId) -> ids.put(uniqueId, id));
    LauncherDiscoveryRequestBuilder request = request();
    if (chosen.size() == 1) {
      request.selectors(DiscoverySelectors.selectUniqueId(chosen.values().iterator().next()));
    } else {
      PostDiscoveryFilter isChosen =
          node -> FilterResult.includedIf(ids.containsKey(node.getUniqueId().toString()));
      request = requestForClasses().filters(isChosen);
    }
    if (seed != 0) {
      request.configurationParameter(
          "junit.jupiter.testmethod.order.default", "org.junit.jupiter.api.MethodOrderer$Random");
      request.configurationParameter(
          "junit.jupiter.execution.order.random.seed", Long.toString(spread(seed)));
    }
    launcher.execute(request.build(), this);
  }

  @Override
  boolean varies() {
    ConfigurationParameters all = request().build().getConfigurationParameters();
    return all.getBoolean("junit.jupiter.execution.parallel.enabled").orElse(false)
        || all.get("junit.jupiter.testmethod.order.default").orElse("").endsWith("$Random")
        || all.get("junit.jupiter.testclass.order.default").orElse("").endsWith("$Random");
  }

  private LauncherDiscoveryRequestBuilder requestForClasses() {
    LauncherDiscoveryRequestBuilder request = request();
    for (String name : classes) {
      request.selectors(DiscoverySelectors.selectClass(name));
    }
    return request;
  }

  private LauncherDiscoveryRequestBuilder request() {
    return LauncherDiscoveryRequestBuilder.request().configurationParameters(parameters);
  }

  private void filter(LauncherDiscoveryRequestBuilder request, String name,
      Function<String[], Filter<?>> make) {
    if (!setting(name).isEmpty()) {
      request.filters(make.apply(setting(name).split("\\s*,\\s*")));
    }
  }

  /** The cases of a parameterised method exist only while it runs, and so are part of it. */
  private void addTests(TestPlan plan, TestIdentifier node, String enclosing) throws Exception {
    TestSource source = node.getSource().orElse(null);
    String type = source instanceof ClassSource ? ((ClassSource) source).getClassName() : enclosing;
    if (!node.isTest() && !(source instanceof MethodSource)) {
      for (TestIdentifier child : plan.getChildren(node)) {
        addTests(plan, child, type);
      }
      return;
    }
    String name = node.getLegacyReportingName().replace("()", "");
    String method = source instanceof MethodSource ? ((MethodSource) source).getMethodName() : name;
    add(type, method, name, node.getUniqueId());
  }

  @Override
  public void executionFinished(TestIdentifier node, TestExecutionResult result) {
    // The node is a test, one of its cases, or a class around it.
    String path = node.getUniqueId() + "/";
    ids.forEach((uniqueId, id) -> {
      if (!path.startsWith(uniqueId + "/") && !uniqueId.startsWith(path)) {
        return;
      }
      if (result.getStatus() == TestExecutionResult.Status.FAILED) {
        noteFailure(id, result.getThrowable().orElse(new AssertionError(node.getDisplayName())));
      } else if (node.isTest() && result.getStatus() == TestExecutionResult.Status.SUCCESSFUL) {
        notePass(id);
      }
    });
  }
}
