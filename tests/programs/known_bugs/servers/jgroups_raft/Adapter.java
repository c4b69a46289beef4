import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;

/** Connects to a Member. The argument is its request for reads: read, get or peek. */
public final class Adapter extends SeedbedServer {
  private final Socket peer;
  private final BufferedReader replies;
  private final String read;

  Adapter(String address, String read) throws IOException {
    this.read = read;
    peer = new Socket(address, 7000);
    replies = new BufferedReader(new InputStreamReader(peer.getInputStream()));
  }

  private Answer ask(String... words) throws IOException {
    peer.getOutputStream().write(String.join(" ", words).concat(";\n").getBytes());
    String reply = replies.readLine();
    if (reply == null || !reply.endsWith(";") || reply.startsWith("error ")) {
      throw new IOException(reply);
    }
    return switch (reply) {
      case "ok;" -> OK;
      case "missing;" -> MISSING;
      case "mismatch;" -> MISMATCH;
      case "error: no leader;" -> failed(reply);
      default -> value(reply.replace(";", ""));
    };
  }

  @Override
  public Answer read(String key) throws IOException {
    return ask(read, key);
  }

  @Override
  public Answer write(String key, String value) throws IOException {
    return ask("write", key, value);
  }

  @Override
  public Answer cas(String key, String expected, String value) throws IOException {
    return ask("cas", key, expected, value);
  }

  @Override
  public void close() throws IOException {
    peer.close();
  }

  public static void main(String[] arguments) throws Exception {
    serve(address -> new Adapter(address, arguments[0]));
  }
}
