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
 * Runs before each JVM that Maven's Surefire starts, outside of the simulation. It writes down a
 * command of SeedbedSuite with the same options and settings, as CallRecorder expects it, and takes
 * the tests out of Surefire's own settings.
 *
 * <p>Arguments: the folder of the call, a folder for files that the command needs, and Surefire's
 * command. That ends with a folder, the name of a dump, and two files of properties in the folder.
 * Before Surefire 2.20, it ends with the whole paths of those two files.
 */
public final class SeedbedRecorder {
  private SeedbedRecorder() {}

  public static void main(String[] arguments) throws IOException {
    Path call = Paths.get(arguments[0]);
    Path kept = Paths.get(arguments[1]);
    List<String> command = Arrays.asList(arguments).subList(2, arguments.length);
    // The tail follows the jar or the class of Surefire's booter.
    int tail = command.size() - (new File(command.get(command.size() - 1)).isAbsolute() ? 2 : 4);
    Path folder = Paths.get(command.get(tail));
    Path settingsFile = folder.resolve(command.get(command.size() - 2));
    Properties settings = SeedbedSuite.load(settingsFile);
    Files.copy(settingsFile, kept.resolve("surefire.properties"));
    Files.copy(folder.resolve(command.get(command.size() - 1)), kept.resolve("system.properties"));

    List<String> classPath = SeedbedSuite.numbered(settings, "classPathUrl.");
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
    words.addAll(Arrays.asList("-cp", joined, adapter, kept + "/surefire.properties", ""));
    Files.write(call.resolve("words"), String.join("\0", words).getBytes(StandardCharsets.UTF_8));

    settings.keySet().removeIf(key -> key.toString().matches("tc\\.\\d+|forkTestSet"));
    settings.setProperty("preferTestsFromInStream", "false");
    try (OutputStream output = Files.newOutputStream(settingsFile)) {
      settings.store(output, null);
    }
  }

  private static String adapterFor(String provider) {
    if (provider.endsWith(".JUnitPlatformProvider")) {
      return "SeedbedPlatform";
    }
    if (!provider.endsWith(".JUnit4Provider") && !provider.endsWith(".JUnitCoreProvider")) {
      System.err.println("seedbed: --suite needs JUnit 4 or later, but Surefire uses " + provider);
      System.exit(1);
    }
    return "SeedbedJUnit4";
  }
}
