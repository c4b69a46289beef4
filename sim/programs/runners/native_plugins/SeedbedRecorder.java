import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import javax.tools.ToolProvider;

/**
 * An agent for each JVM of a native build. In one that Maven's Surefire has started, it writes down
 * a command of SeedbedSuite with the same options and settings, as CallRecorder expects it, and
 * takes the tests out of Surefire's own settings.
 *
 * <p>Surefire's command ends with a folder, the name of a dump, and two files of properties in the
 * folder. Before Surefire 2.20, it ends with the whole paths of those two files.
 */
public final class SeedbedRecorder {
  private static final String BOOTER = "(?s).*(surefirebooter[^/]*\\.jar|\\.ForkedBooter)( .*)?";

  private SeedbedRecorder() {}

  /** The file `kept` in the folder `calls` names a folder for the files that the command needs. */
  public static void premain(String calls) throws IOException {
    if (!System.getProperty("sun.java.command", "").matches(BOOTER)) {
      return;
    }
    List<String> command = Arrays.asList(read(Paths.get("/proc/self/cmdline")).split("\0"));
    // The tail follows the jar or the class of Surefire's booter.
    int tail = command.size() - (new File(command.get(command.size() - 1)).isAbsolute() ? 2 : 4);
    Path settingsFile = Paths.get(command.get(tail)).resolve(command.get(command.size() - 2));
    Properties settings = SeedbedSuite.load(settingsFile);
    // Surefire may start a JVM for each class, and each of those knows all classes.
    int module =
        (System.getProperty("user.dir") + SeedbedSuite.numbered(settings, "tc.")).hashCode();
    boolean isFork = "true".equals(settings.getProperty("preferTestsFromInStream"));
    if (isFork || new File(calls, "module" + module).createNewFile()) {
      record(command, tail, settings, Files.createTempDirectory(Paths.get(calls), "call-"));
    }
    settings.keySet().removeIf(key -> key.toString().matches("tc\\.\\d+|forkTestSet"));
    settings.setProperty("preferTestsFromInStream", "false");
    try (OutputStream output = Files.newOutputStream(settingsFile)) {
      settings.store(output, null);
    }
  }

  private static List<String> variablesWithoutAgent() {
    List<String> variables = new ArrayList<>();
    System.getenv().forEach((name, value) -> variables.add(name + "=" + value));
    variables.replaceAll(text -> text.replaceAll(" ?\"-javaagent:[^\"]*/recorder.jar=[^\"]*\"", ""));
    variables.remove("JAVA_TOOL_OPTIONS=");
    return variables;
  }

  private static void record(List<String> command, int tail, Properties settings, Path call)
      throws IOException {
    Path kept = Files.createTempDirectory(Paths.get(read(call.resolveSibling("kept"))), "binary-");
    write(call.resolve("variables"), variablesWithoutAgent());
    Path folder = Paths.get(command.get(tail));
    Files.copy(
        folder.resolve(command.get(command.size() - 2)), kept.resolve("surefire.properties"));
    Files.copy(folder.resolve(command.get(command.size() - 1)), kept.resolve("system.properties"));

    List<String> classPath = new ArrayList<>();
    // For the module path, one file of arguments stands in the place of the booter.
    if (System.getProperty("jdk.module.path") != null) {
      classPath.add(settings.getProperty("testClassesDirectory"));
      classPath.add(System.getProperty("jdk.module.path"));
    }
    classPath.addAll(SeedbedSuite.numbered(settings, "classPathUrl."));
    classPath.addAll(SeedbedSuite.numbered(settings, "surefireClassPathUrl."));
    classPath.add(kept.toString());
    String joined = String.join(File.pathSeparator, classPath);
    String adapter = adapterFor(settings.getProperty("providerConfiguration"));
    int status = ToolProvider.getSystemJavaCompiler().run(null, System.err, System.err,
        "-proc:none", "-nowarn", "-cp", joined, "-d", kept.toString(),
        call.resolveSibling("SeedbedSuite.java").toString(),
        call.resolveSibling(adapter + ".java").toString());
    if (status != 0) {
      System.exit(status);
    }
    // This fails in a project without Jupiter, which does not need it.
    ToolProvider.getSystemJavaCompiler().run(null, System.err, new ByteArrayOutputStream(),
        "-proc:none", "-cp", joined, "-d", kept.toString(),
        call.resolveSibling("SeedbedWarmUp.java").toString());

    List<String> words = new ArrayList<>();
    words.add(System.getProperty("user.dir"));
    words.addAll(command.subList(0, command.get(tail - 2).equals("-jar") ? tail - 2 : tail - 1));
    words.addAll(Arrays.asList("-cp", joined, adapter, kept + "/surefire.properties"));
    write(call.resolve("words"), words);
  }

  private static String adapterFor(String provider) {
    if (provider.endsWith(".JUnitPlatformProvider")) {
      return "SeedbedPlatform";
    }
    if (!provider.endsWith(".JUnit4Provider") && !provider.endsWith(".JUnitCoreProvider")) {
      refuse("JUnit 4 or later, but Surefire uses " + provider);
    }
    return "SeedbedJUnit4";
  }

  private static void refuse(String need) {
    System.err.println("seedbed: --suite needs " + need);
    System.exit(1);
  }

  private static String read(Path file) throws IOException {
    return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
  }

  private static void write(Path file, List<String> words) throws IOException {
    Files.write(file, (String.join("\0", words) + "\0").getBytes(StandardCharsets.UTF_8));
  }
}
