import java.io.BufferedReader;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jgroups.JChannel;
import org.jgroups.protocols.raft.RaftLeaderException;
import org.jgroups.raft.RaftHandle;
import org.jgroups.raft.StateMachine;

/** Serves replicated registers. The arguments are the protocol stack and the first members. */
public final class Member implements StateMachine {
  private final Map<String, String> registers = new ConcurrentHashMap<>();
  private RaftHandle raft;

  @Override
  public byte[] apply(byte[] data, int offset, int length, boolean wantsAnswer) {
    String[] words = new String(data, offset, length).split(" ");
    if (words[0].equals("write")) {
      registers.put(words[1], words[2]);
      return "ok".getBytes();
    }
    if (words[0].equals("cas")) {
      return (registers.replace(words[1], words[2], words[3]) ? "ok" : "mismatch").getBytes();
    }
    return registers.getOrDefault(words[1], "missing").getBytes();
  }

  @Override
  public void readContentFrom(DataInput in) throws IOException {
    registers.clear();
    for (int left = in.readInt(); left > 0; left--) {
      registers.put(in.readUTF(), in.readUTF());
    }
  }

  @Override
  public void writeContentTo(DataOutput out) throws IOException {
    out.writeInt(registers.size());
    for (Map.Entry<String, String> entry : registers.entrySet()) {
      out.writeUTF(entry.getKey());
      out.writeUTF(entry.getValue());
    }
  }

  /** "read" goes through the log, "get" is the library's read, and "peek" asks nobody. */
  private String answer(String request) throws Exception {
    String[] words = request.split(" ");
    byte[] bytes = request.getBytes();
    return switch (words[0]) {
      case "leads" -> raft.isLeader() ? "ok" : "error";
      case "add", "remove" -> {
        (words[0].equals("add") ? raft.addServer(words[1]) : raft.removeServer(words[1]))
            .get(2, TimeUnit.SECONDS);
        yield "ok";
      }
      case "peek" -> new String(apply(bytes, 0, bytes.length, true));
      case "get" -> new String(raft.get(bytes, 0, bytes.length, 2, TimeUnit.SECONDS));
      default -> new String(raft.set(bytes, 0, bytes.length, 2, TimeUnit.SECONDS));
    };
  }

  private void serve(Socket peer) {
    try (peer) {
      BufferedReader requests = new BufferedReader(new InputStreamReader(peer.getInputStream()));
      for (String line; (line = requests.readLine()) != null && line.endsWith(";"); ) {
        String reply;
        try {
          reply = answer(line.replace(";", ""));
        } catch (RaftLeaderException error) {
          reply = "error: no leader"; // so the request went nowhere
        } catch (Exception error) {
          reply = "error " + error;
        }
        peer.getOutputStream().write((reply + ";\n").getBytes());
      }
    } catch (IOException error) {
      System.err.println(error);
    }
  }

  public static void main(String[] arguments) throws Exception {
    // The threads of JGroups would keep a member alive that has failed to start.
    Thread.currentThread().setUncaughtExceptionHandler((thread, error) -> {
      error.printStackTrace();
      System.exit(1);
    });
    Member member;
    while (true) {
      member = new Member();
      JChannel channel = new JChannel(arguments[0]);
      member.raft = new RaftHandle(channel, member);
      member.raft.raft().members(List.of(arguments[1].split(",")));
      try {
        channel.name(member.raft.raftId()).connect("registers");
        break;
      } catch (SecurityException error) {
        channel.close(); // the view still has this member from before its restart
        Thread.sleep(500);
      }
    }
    Member connected = member;
    try (ServerSocket listener = new ServerSocket(7000)) {
      while (true) {
        Socket peer = listener.accept();
        new Thread(() -> connected.serve(peer)).start();
      }
    }
  }
}
