import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;

/** Connects to one node, and performs single operations. Seedbed's kit does the rest. */
public final class Adapter extends SeedbedServer {
  private final Socket peer;
  private final BufferedReader replies;

  Adapter(String address) throws IOException {
    peer = new Socket(address, 7000);
    replies = new BufferedReader(new InputStreamReader(peer.getInputStream()));
  }

  private String ask(String request) throws IOException {
    peer.getOutputStream().write((request + ";\n").getBytes());
    String reply = replies.readLine();
    if (reply == null || !reply.endsWith(";")) {
      throw new IOException("the server has closed the connection");
    }
    return reply.replace(";", "");
  }

  @Override
  public Answer read(String key) throws IOException {
    String reply = ask("get " + key);
    return reply.equals("none") ? MISSING : value(reply.replace("value ", ""));
  }

  @Override
  public Answer write(String key, String value) throws IOException {
    ask("put " + key + " " + value); // an exception makes the outcome unknown
    return OK;
  }

  @Override
  public void close() throws IOException {
    peer.close();
  }

  public static void main(String[] arguments) throws Exception {
    serve(Adapter::new);
  }
}
