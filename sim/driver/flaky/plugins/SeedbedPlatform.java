import java.io.StringReader;
import java.nio.file.Paths;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Function;
import org.junit.platform.engine.Filter;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Discovers and runs the tests of JUnit 5 and later, through the launcher of its platform. */
final class SeedbedPlatform extends SeedbedSuite implements TestExecutionListener {
  private final Map<String, String> parameters = new HashMap<>();
  private Launcher launcher;

  public static void main(String[] arguments) throws Exception {
    new SeedbedPlatform().run(Paths.get(arguments[0]));
  }

  @Override
  void discover(List<String> classes) throws Exception {
    Properties given = new Properties();
    given.load(new StringReader(setting("configurationParameters")));
    given.forEach((name, value) -> parameters.put(name.toString(), value.toString()));
    LauncherDiscoveryRequestBuilder request = request();
    for (String name : classes) {
      request.selectors(DiscoverySelectors.selectClass(name));
    }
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
    add(type, method, name, () -> launcher.execute(
        request().selectors(DiscoverySelectors.selectUniqueId(node.getUniqueId())).build(), this));
  }

  @Override
  public void executionFinished(TestIdentifier node, TestExecutionResult result) {
    if (result.getStatus() == TestExecutionResult.Status.FAILED) {
      noteFailure(result.getThrowable().orElse(new AssertionError(node.getDisplayName())));
    } else if (node.isTest() && result.getStatus() == TestExecutionResult.Status.SUCCESSFUL) {
      notePass();
    }
  }
}
