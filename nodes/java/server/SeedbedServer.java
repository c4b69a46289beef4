import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * The base of an adapter for Seedbed's kit for servers. An object is a connection to one node.
 *
 * <p>Override close() and the operations of your workloads, and call {@code serve(Adapter::new)}.
 * One thread calls an object, and no operation may send a request twice. An exception leaves the
 * outcome unknown, and ends the connection. Any operation may answer failed(). In a burst, up to 32
 * objects work at once.
 *
 * <p>The operations of counters, banks, locks, ids and logs are in interfaces, which an adapter
 * implements. Their names therefore do not collide with the methods of other adapters.
 */
public abstract class SeedbedServer {
  /** The operation took effect. */
  public static final Answer OK = new Answer("ok");
  /** The key does not exist. */
  public static final Answer MISSING = new Answer("missing");
  /** The queue is empty. */
  public static final Answer EMPTY = new Answer("empty");
  /** A cas or an unlock found another value or none, and changed nothing. */
  public static final Answer MISMATCH = new Answer("mismatch");
  /** The lock has another holder, and the request does not wait for it. */
  public static final Answer LOCK_BUSY = new Answer("lock_busy");

  /** What the server has said. */
  public static final class Answer {
    private final String line;

    private Answer(String line) {
      this.line = line;
    }
  }

  /** A part of a transaction. Its kind is "read", "write" or "append"; a read has no value. */
  public record Step(String kind, String key, String value) {}

  /** Connects to the node with an IP address. */
  public interface Connector {
    SeedbedServer connect(String address) throws Exception;
  }

  /** For the workload counter. */
  public interface CounterOperations {
    /** Adds 1, and returns OK. */
    Answer increment(String key) throws Exception;

    /** Returns the number as a value(), or MISSING. */
    Answer count(String key) throws Exception;
  }

  /** For the workload bank. */
  public interface BankOperations {
    /** Returns OK. */
    Answer transfer(String from, String to, long amount) throws Exception;

    /** Returns a list() with a value() or MISSING for each account. */
    Answer balances(List<String> accounts) throws Exception;
  }

  /** For the workload lock, if a lock expires. */
  public interface LeaseOperations {
    /** Returns the fencing token as a value(), or OK if there is none, or LOCK_BUSY. */
    Answer lease(String key, String holder, long ttlMs) throws Exception;

    /** Returns OK, or MISMATCH if the holder does not have the lock. */
    Answer unlock(String key, String holder) throws Exception;
  }

  /** For the workload lock, if a lock ends with its connection. */
  public interface LockOperations {
    /** Returns the fencing token as a value(), or OK if there is none, or LOCK_BUSY. */
    Answer lock(String key, String holder) throws Exception;

    /** Returns OK, or MISMATCH if the holder does not have the lock. */
    Answer unlock(String key, String holder) throws Exception;
  }

  /** For the workload unique-ids. */
  public interface IdOperations {
    /** Returns a new id as a value(). */
    Answer generate(String key) throws Exception;
  }

  /** For the workload log. */
  public interface LogOperations {
    /** Appends the value, and returns its offset as a value(). */
    Answer publish(String key, String value) throws Exception;

    /** Returns values(): the offset and the value of each entry after that offset. */
    Answer fetch(String key, String after) throws Exception;
  }

  /** For an adapter that offers an operator's commands. */
  public interface OperatorCommands {
    /** Returns their names, which are single words. */
    List<String> commands();

    /** Gets one of those names and the IP address of any node. Returns OK or failed(). */
    Answer operate(String command, String target) throws Exception;
  }

  /** The operation had no effect, and never will have. After a timeout that is not known. */
  public static Answer failed(Object reason) {
    return new Answer("failed " + oneLine(reason));
  }

  /** A value that was read. The kit refuses null. */
  public static Answer value(String text) {
    return text == null ? null : new Answer("=" + text.replaceAll("[^!-~]", "?"));
  }

  /** The members of a set. */
  public static Answer values(Collection<String> texts) {
    return list(texts.stream().map(SeedbedServer::value).toList());
  }

  /** The answers to the steps of a committed transaction, or the balances of accounts. */
  public static Answer list(List<Answer> answers) {
    StringBuilder line = new StringBuilder("list");
    for (Answer answer : answers) {
      line.append(' ').append(lineOf(answer));
    }
    return new Answer(line.toString());
  }

  /** Returns a value() or MISSING. */
  public Answer read(String key) throws Exception {
    return null;
  }

  /** Returns OK. */
  public Answer write(String key, String value) throws Exception {
    return null;
  }

  /** Returns OK or MISMATCH. A register does without it. */
  public Answer cas(String key, String expected, String value) throws Exception {
    return null;
  }

  /** Returns OK. */
  public Answer add(String key, String value) throws Exception {
    return null;
  }

  /** Returns values() or MISSING. */
  public Answer members(String key) throws Exception {
    return null;
  }

  /** Returns OK. */
  public Answer enqueue(String key, String value) throws Exception {
    return null;
  }

  /** Returns a value() or EMPTY. */
  public Answer dequeue(String key) throws Exception {
    return null;
  }

  /** Confirms the latest dequeue, and returns OK. */
  public Answer acknowledge(String key, String value) throws Exception {
    return null;
  }

  /** Returns a list() with an answer for each step. */
  public Answer transact(List<Step> steps) throws Exception {
    return null;
  }

  /** Ends the connection. */
  public abstract void close() throws Exception;

  /** Answers the kit's requests, and never returns. */
  public static void serve(Connector connector) throws IOException, InterruptedException {
    if (System.getenv("SEEDBED_RECORDS") == null) {
      System.err.println(
          "name this adapter in a scenario's options.kit, and run: seedbed hunt SCENARIO");
      System.exit(1);
    }
    PrintStream replies = System.out;
    System.setOut(System.err); // what the adapter prints goes to the log
    BufferedReader requests = new BufferedReader(new InputStreamReader(System.in));
    Map<String, Worker> workers = new HashMap<>();
    replies.println("adapter 1");
    for (String line; (line = requests.readLine()) != null; ) {
      String[] words = line.split(" ");
      if (words[0].equals("burst")) {
        List<String[]> burst = new ArrayList<>();
        while (burst.size() < Integer.parseInt(words[3])) {
          burst.add(requests.readLine().split(" "));
        }
        serveBurst(connector, burst, replies);
        continue;
      }
      if (words[0].equals("connect")) {
        workers.put(words[1], new Worker(connector));
        workers.get(words[1]).start();
      }
      String reply = workers.get(words[1]).call(words);
      if (reply.startsWith("error ")) {
        workers.remove(words[1]).requests.add(new String[0]);
      }
      replies.println(reply);
    }
    Runtime.getRuntime().halt(0);
  }

  /** Connects once for each request, and then sends them together. */
  private static void serveBurst(Connector connector, List<String[]> burst, PrintStream replies)
      throws InterruptedException {
    CountDownLatch connected = new CountDownLatch(burst.size());
    List<Callable<Void>> calls = new ArrayList<>();
    for (String[] request : burst) {
      int position = calls.size();
      calls.add(() -> {
        Worker worker = new Worker(connector);
        worker.start();
        String reply = worker.call(new String[] {"connect", request[1], request[2]});
        connected.countDown();
        connected.await();
        reply = reply.startsWith("ok") ? worker.call(request) : "failed not sent: " + reply;
        worker.requests.add(new String[0]);
        replies.println(position + " " + reply);
        return null;
      });
    }
    ExecutorService threads = Executors.newCachedThreadPool();
    threads.invokeAll(calls);
    threads.shutdown();
  }

  private static String lineOf(Answer answer) {
    return answer == null ? "<null>" : answer.line;
  }

  private static String oneLine(Object text) {
    return String.valueOf(text).replaceAll("\\s+", " ");
  }

  /** The thread of a connection. It closes the connection once no call is in progress. */
  private static final class Worker extends Thread {
    private final Connector connector;
    private final BlockingQueue<String[]> requests = new LinkedBlockingQueue<>(); // empty: close
    private final BlockingQueue<String> replies = new LinkedBlockingQueue<>();
    private SeedbedServer adapter;

    Worker(Connector connector) {
      this.connector = connector;
    }

    String call(String[] request) throws InterruptedException {
      requests.add(request);
      String reply = replies.poll(Long.parseLong(request[2]), TimeUnit.MILLISECONDS);
      return reply == null ? "error no answer within " + request[2] + " ms" : reply;
    }

    @Override
    public void run() {
      try {
        for (String[] request; (request = requests.take()).length > 0; ) {
          replies.add(attempt(request));
        }
        if (adapter != null) {
          adapter.close();
        }
      } catch (Exception error) {
        System.err.println("close: " + error);
      }
    }

    private String attempt(String[] request) {
      try {
        return request[0].equals("connect") ? connect(request[1]) : lineOf(perform(request));
      } catch (Throwable error) {
        if (isMistake(error)) {
          error.printStackTrace();
          System.err.println(error);
          Runtime.getRuntime().halt(1);
        }
        return "error " + oneLine(error);
      }
    }

    /** Under faults, a client library may itself meet a null or the like: that is no mistake. */
    private boolean isMistake(Throwable error) {
      StackTraceElement[] stack = error.getStackTrace();
      String own = connector.getClass().getName().split("\\$")[0];
      boolean isOwn = stack.length > 0 && stack[0].getClassName().split("\\$")[0].equals(own);
      boolean isBug = error instanceof NullPointerException || error instanceof ClassCastException;
      return error instanceof Error || isOwn && isBug;
    }

    private String connect(String address) throws Exception {
      adapter = connector.connect(address);
      TreeSet<String> operations = new TreeSet<>();
      for (Method method : SeedbedServer.class.getMethods()) {
        Method actual = adapter.getClass().getMethod(method.getName(), method.getParameterTypes());
        if (method.getReturnType() == Answer.class && !actual.equals(method)) {
          operations.add(method.getName());
        }
      }
      for (Class<?> workload : SeedbedServer.class.getClasses()) {
        if (workload != OperatorCommands.class && workload.isInstance(adapter)
            && workload != Connector.class) {
          for (Method method : workload.getMethods()) {
            operations.add(method.getName());
          }
        }
      }
      operations.add("burst");
      if (adapter instanceof OperatorCommands operator) {
        operator.commands().forEach(name -> operations.add("operate:" + name));
      }
      return "ok " + String.join(" ", operations);
    }

    private Answer perform(String[] words) throws Exception {
      return switch (words[0]) {
        case "read" -> adapter.read(words[3]);
        case "write" -> adapter.write(words[3], words[4]);
        case "cas" -> adapter.cas(words[3], words[4], words[5]);
        case "add" -> adapter.add(words[3], words[4]);
        case "members" -> adapter.members(words[3]);
        case "enqueue" -> adapter.enqueue(words[3], words[4]);
        case "dequeue" -> adapter.dequeue(words[3]);
        case "acknowledge" -> adapter.acknowledge(words[3], words[4]);
        case "increment" -> ((CounterOperations) adapter).increment(words[3]);
        case "count" -> ((CounterOperations) adapter).count(words[3]);
        case "transfer" ->
            ((BankOperations) adapter).transfer(words[3], words[4], Long.parseLong(words[5]));
        case "balances" ->
            ((BankOperations) adapter).balances(List.of(words).subList(3, words.length));
        case "lease" ->
            ((LeaseOperations) adapter).lease(words[3], words[4], Long.parseLong(words[5]));
        case "lock" -> ((LockOperations) adapter).lock(words[3], words[4]);
        case "unlock" ->
            adapter instanceof LeaseOperations leases
                ? leases.unlock(words[3], words[4])
                : ((LockOperations) adapter).unlock(words[3], words[4]);
        case "generate" -> ((IdOperations) adapter).generate(words[3]);
        case "publish" -> ((LogOperations) adapter).publish(words[3], words[4]);
        case "fetch" -> ((LogOperations) adapter).fetch(words[3], words[4]);
        case "operate" -> ((OperatorCommands) adapter).operate(words[3], words[4]);
        default -> adapter.transact(stepsIn(words));
      };
    }

    private static List<Step> stepsIn(String[] words) {
      List<Step> steps = new ArrayList<>();
      for (int i = 3; i < words.length; i += 3) {
        steps.add(new Step(words[i], words[i + 1], words[i].equals("read") ? null : words[i + 2]));
      }
      return steps;
    }
  }
}
