import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** A tiny server with a file for each key. A request is the line `get KEY;` or `put KEY VALUE;`. */
public final class Server {
  static final boolean SYNCS_DIRECTORY = false; // the bug: a power cut can undo the rename

  private Server() {}

  static void sync(Path path) throws IOException {
    try (FileChannel file = FileChannel.open(path)) {
      file.force(true);
    }
  }

  static synchronized String answer(Path directory, String[] words) throws IOException {
    Path path = directory.resolve(words[1]);
    if (words[0].equals("get")) {
      return Files.exists(path) ? "value " + Files.readString(path) : "none";
    }
    Path draft = Files.writeString(directory.resolve(".draft"), words[2]);
    sync(draft);
    Files.move(draft, path, StandardCopyOption.ATOMIC_MOVE);
    if (SYNCS_DIRECTORY) {
      sync(directory);
    }
    return "stored";
  }

  static void converse(Path directory, Socket peer) {
    try (peer) {
      BufferedReader lines = new BufferedReader(new InputStreamReader(peer.getInputStream()));
      // Without its semicolon, a line is the part that arrived before the connection ended.
      for (String line; (line = lines.readLine()) != null && line.endsWith(";"); ) {
        peer.getOutputStream().write((answer(directory, line.split("[ ;]")) + ";\n").getBytes());
      }
    } catch (IOException error) {
      System.out.println("loses a client: " + error);
    }
  }

  public static void main(String[] arguments) throws IOException {
    Path directory = Path.of(arguments[0]);
    sync(directory); // an earlier process may have been killed between its rename and its sync
    try (ServerSocket listener = new ServerSocket(7000)) {
      while (true) {
        Socket peer = listener.accept();
        new Thread(() -> converse(directory, peer)).start();
      }
    }
  }
}
