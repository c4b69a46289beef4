import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.DelayQueue;
import java.util.concurrent.Delayed;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.zip.CRC32;

/**
 * A node for Seedbed, in one file. Time is virtual, and a run repeats exactly with its seed.
 *
 * <pre>
 * Node node = new Node();
 * node.on("echo", request -> node.reply(request, Map.of("echo", request.get("echo"))));
 * node.run();
 * </pre>
 *
 * A client takes turns, and records its operations:
 *
 * <pre>
 * node.onTurn(turn -> {
 *   Node.Operation op = node.invoke("echo", "hi");
 *   node.rpc("n1", Map.of("type", "echo", "echo", "hi"), 100, reply -> {
 *     if (reply.ok()) op.ok(reply.get("echo")); else op.unknown(reply.get("text"));
 *     turn.end();
 *   });
 * });
 * </pre>
 *
 * One callback runs at a time. Use no threads and no clocks. Print to System.err: stdout carries
 * the messages. JSON arrives as Map, List, String, Long, Double, Boolean and null.
 *
 * <p>In a scenario with protocol "servers", a node sends no messages. Sockets, threads and clocks
 * are simulated there, so a handler may block, and any thread may record:
 *
 * <pre>
 * node.onTurn(turn -> {
 *   Node.Operation op = node.invoke("read", null, "x");
 *   try {
 *     op.ok(get(node.addresses("store").get(0), "x"));
 *   } catch (IOException error) {
 *     op.unknown(error);
 *   }
 *   turn.end();
 * });
 * </pre>
 */
public final class Node {
  public static final long TIMEOUT = 0; // the request may have taken effect, or not
  public static final long NOT_SUPPORTED = 10;
  public static final long UNAVAILABLE = 11; // it had no effect; the client tries another node
  public static final long KEY_DOES_NOT_EXIST = 20;
  public static final long PRECONDITION_FAILED = 22;

  /** What a message says, and who sent it. */
  public record Message(String src, Map<String, Object> body) {
    public <T> T get(String field) {
      return cast(body.get(field));
    }

    public boolean ok() {
      return !"error".equals(body.get("type"));
    }
  }

  /** A client's turn. The next one comes only after end(). */
  public final class Turn {
    public final long number;
    public final boolean isFinal; // all faults have ended
    // With workload.vary, some runs ask for more than one operation at once, or for an operator's
    // command. A client may ignore both.
    public final long burst;
    public final boolean isForOperator;
    private Message request; // null once the turn has ended

    private Turn(Message request) {
      this.request = request;
      number = request.get("number");
      isFinal = request.get("final");
      Long operations = request.get("burst");
      burst = operations == null ? 1 : operations;
      isForOperator = Boolean.TRUE.equals(request.get("operator"));
    }

    /** Further calls do nothing. */
    public synchronized void end() {
      if (request != null && servers != null) servers.after(0, () -> servers.busy = false);
      if (request != null && servers == null) reply(request, Map.of());
      request = null;
    }
  }

  /** An operation that has begun. End it once, with one of these methods. */
  public final class Operation {
    private final long number = operations.incrementAndGet();

    private Operation() {}

    /** It happened, and its result is the value of invoke(). */
    public void ok() {
      sendRecord("ok", "id", number);
    }

    /** It happened, with this result. A read that found nothing has the result null. */
    public void ok(Object result) {
      sendRecord("ok", "id", number, "value", result);
    }

    /** It did not happen, and never will. */
    public void fail(Object error) {
      sendRecord("fail", "id", number, "error", error);
    }

    /** It may have happened, or may still happen, as after a timeout. */
    public void unknown(Object error) {
      sendRecord("unknown", "id", number, "error", error);
    }
  }

  /**
   * The keys, values and operations that `workload { vary: true }` has drawn for this run. The
   * methods use `random`, so call them in the handler of a turn.
   */
  public final class Workload {
    public final List<String> keys = new ArrayList<>(); // all of them, for final reads
    public final int maxValueBytes;
    private final int omitted;
    private final List<String> reported = new ArrayList<>();

    private Workload(Map<String, Long> shape) {
      for (int i = 0; i < shape.getOrDefault("keys", 5L); i++) {
        keys.add("k".concat(Integer.toString(i))); // the first `+` would slow each start of a JVM
      }
      maxValueBytes = shape.getOrDefault("max_value_bytes", 0L).intValue();
      omitted = shape.getOrDefault("omitted_operations", 0L).intValue();
    }

    public String key() {
      return keys.get(random.nextInt(keys.size()));
    }

    /** One of the names; repeat a name to raise its odds. A run may leave out any but the first. */
    public String choose(String first, String... others) {
      List<String> kept = new ArrayList<>(List.of(first));
      List<String> distinct = new ArrayList<>(kept);
      for (String name : others) {
        if (!distinct.contains(name)) distinct.add(name);
        if (name.equals(first) || (omitted >>> distinct.indexOf(name) & 1) == 0) {
          kept.add(name);
        } else if (!reported.contains(name)) {
          reported.add(name);
          observe("omitted operation", name);
        }
      }
      return kept.get(random.nextInt(kept.size()));
    }

    /** The text, padded with letters to a drawn size. With mayBeEmpty, one value in 16 is "". */
    public String value(String text, boolean mayBeEmpty) {
      Random dice = new Random(random.nextLong()); // later draws do not depend on the size
      if (dice.nextInt(16) == 0 && mayBeEmpty && maxValueBytes > 0) return "";
      int size = dice.nextInt(maxValueBytes + 1) >> dice.nextInt(8);
      StringBuilder value = new StringBuilder(text);
      while (value.length() < size) value.append((char) ('a' + dice.nextInt(26)));
      return value.toString();
    }

    /** What a history holds of a value, or null. Past 64 bytes, that is "PREFIX#LENGTH#CRC32". */
    public String digest(String value) {
      byte[] bytes = value == null ? new byte[0] : value.getBytes(UTF_8);
      if (bytes.length <= 64) return value;
      CRC32 crc = new CRC32();
      crc.update(bytes);
      StringBuilder prefix = new StringBuilder();
      for (int i = 0; i < 12; i++) prefix.append(bytes[i] < 0 ? '?' : (char) bytes[i]);
      return String.format("%s#%s#%08x", prefix, bytes.length, crc.getValue());
    }
  }

  public final String id;
  public final List<String> ids; // of all nodes
  public final List<String> peers; // of the others
  public final String role; // its role in the scenario, or ""
  public final Map<String, List<String>> roles; // the ids of each role's nodes
  public final Random random; // by the seed of the run
  public final Workload workload;
  public long nowMs; // never goes back
  public long wallMs; // the time of day, which may jump

  private final Iterator<String> input =
      new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines().iterator();
  private final Map<Object, Consumer<Message>> handlers = new HashMap<>();
  private final Map<Object, Consumer<Message>> calls = new HashMap<>();
  private Supplier<Map<String, ?>> describeState;
  private final Message init;
  private long nextId;
  private static final AtomicLong operations = new AtomicLong();
  private final RealServers servers = RealServers.join(); // null in other scenarios

  /** Waits until Seedbed has told the node its name. */
  public Node() {
    init = servers == null ? receive() : servers.describeNode();
    id = init.get("node_id");
    ids = init.get("node_ids");
    peers = new ArrayList<>(ids);
    peers.remove(id);
    role = cast(init.body.getOrDefault("role", ""));
    roles = cast(init.body.getOrDefault("roles", Map.of()));
    workload = new Workload(cast(init.body.getOrDefault("workload", Map.of())));
    if (servers != null) {
      random = new Random(servers.seed);
      wallMs = System.currentTimeMillis();
      // The processes of a node share the file of records.
      operations.compareAndSet(0, ProcessHandle.current().pid() * 1_000_000_000);
      return;
    }
    Map<String, Long> sim = init.get("sim");
    nextId = sim.get("first_msg_id");
    random = new Random(sim.get("seed"));
    send("sim", Map.of("type", "hello", "sim", Map.of("v", 1)));
  }

  /** The body of a reply that says what went wrong. */
  public static Map<String, Object> error(long code, String text) {
    return Map.of("type", "error", "code", code, "text", text);
  }

  /** With real servers: the IP addresses of a role's nodes. `roles` has their host names. */
  public List<String> addresses(String role) {
    if (servers == null) {
      misuse("addresses() needs a scenario with protocol \"servers\": use roles and rpc()");
    }
    if (!roles.containsKey(role)) misuse("there is no role " + role + ", only " + roles.keySet());
    return servers.ofEachNode(role, "address");
  }

  public void on(String type, Consumer<Message> handler) {
    requireMessages();
    handlers.put(type, handler);
  }

  /** Wants no reply. It may be lost, delayed or duplicated. */
  public void send(String dest, Map<String, ?> body) {
    write(dest, body, 0);
  }

  /** Without a type, the body gets the request's with "_ok". */
  public void reply(Message request, Map<String, ?> body) {
    if (!request.body.containsKey("msg_id")) return;
    Map<String, Object> reply = new HashMap<>(body);
    reply.putIfAbsent("type", request.body.get("type") + "_ok");
    reply.put("in_reply_to", request.get("msg_id"));
    send(request.src, reply);
  }

  /** Calls back with the reply, which after timeoutMs is the error TIMEOUT; 0 waits for good. */
  public void rpc(String dest, Map<String, ?> body, long timeoutMs, Consumer<Message> then) {
    Map<String, Object> request = new HashMap<>(body);
    request.put("msg_id", nextId);
    calls.put(nextId++, then);
    write(dest, request, timeoutMs);
  }

  /** Calls back once so much virtual time has passed. */
  public void after(long ms, Runnable then) {
    if (servers != null) {
      servers.after(ms, then);
      return;
    }
    rpc("sim", Map.of("type", "sleep", "ms", ms), 0, reply -> then.run());
  }

  /**
   * Sets what a client does in a turn. The handler, or one of its callbacks, must call end().
   * `random` is seeded anew for each turn, so that the shrinker can remove the other turns.
   */
  public void onTurn(Consumer<Turn> handler) {
    if (Thread.getDefaultUncaughtExceptionHandler() == null) {
      Thread.setDefaultUncaughtExceptionHandler(Node::haltOnFailedAssertion);
    }
    if (servers != null) {
      servers.onTurn = handler;
      return;
    }
    on("turn", request -> {
      random.setSeed(request.<Long>get("seed"));
      handler.accept(new Turn(request));
    });
  }

  /** Records that the operation f begins. One that never ends counts as unknown. */
  public Operation invoke(String f, Object value, Object key) {
    Operation operation = new Operation();
    sendRecord("invoke", "id", operation.number, "f", f, "value", value, "key", key);
    return operation;
  }

  public Operation invoke(String f, Object value) {
    return invoke(f, value, null);
  }

  /**
   * The run fails if the condition is false, and the report shows the details. The node goes on.
   * Keep the name constant, and put what varies into the details.
   */
  public void always(boolean condition, String name, Object details) {
    sendRecord("assert", "kind", "always", "name", name, "holds", condition,
        "details", condition ? null : details, "place", condition ? null : callerPlace());
  }

  public void always(boolean condition, String name) {
    always(condition, name, null);
  }

  /** A hunt has a gap in its coverage unless the condition is true at least once. */
  public void sometimes(boolean condition, String name, Object details) {
    sometimes(condition, name);
  }

  public void sometimes(boolean condition, String name) {
    sendRecord("assert", "kind", "sometimes", "name", name, "holds", condition);
  }

  /** Hunts count the runs that get here. After declare(), one of them must. */
  public void reachable(String name, Object details) {
    reachable(name);
  }

  public void reachable(String name) {
    sendRecord("assert", "kind", "reachable", "name", name);
  }

  /** The run fails if it gets here. The node goes on. */
  public void unreachable(String name, Object details) {
    sendRecord("assert", "kind", "unreachable", "name", name,
        "details", details, "place", callerPlace());
  }

  public void unreachable(String name) {
    unreachable(name, null);
  }

  /**
   * Announces an assertion, so that a hunt that never reaches it has a gap. The kind is "always",
   * "sometimes", "reachable" or "unreachable".
   */
  public void declare(String name, String kind) {
    if (!List.of("always", "sometimes", "reachable", "unreachable").contains(kind)) {
      misuse("\"" + kind + "\" is no kind of assertion: call declare(name, kind), where the kind "
          + "is always, sometimes, reachable or unreachable");
    }
    sendRecord("declare", "kind", kind, "name", name);
  }

  /** Records a fact for the scenario's checker. */
  public void observe(String name, Object value) {
    sendRecord("observe", "name", name, "value", value);
  }

  /**
   * Shows the fields that `describe` returns in `seedbed play`, after each step of the node.
   * `describe` must change nothing. It is called only if the scenario sets show_state.
   */
  public void showState(Supplier<Map<String, ?>> describe) {
    if (servers != null) misuse("with protocol \"servers\", use observe(\"state\", ...)");
    Map<String, Object> sim = init.get("sim");
    if (Boolean.TRUE.equals(sim.get("show_state"))) describeState = describe;
  }

  /** Tells guided hunts how far the node is from something rare: smaller is nearer. */
  public void nearMiss(String name, double distance) {
    sendRecord("near_miss", "name", name, "distance", distance);
  }

  /** Serves for good. A client of real servers exits after its last turn and its last timer. */
  public void run() {
    ready();
    runWhenReady();
  }

  /** Lets requests in. */
  public void ready() {
    if (servers != null) servers.after(0, () -> servers.ready = true);
    reply(init, Map.of());
  }

  /** As run(), but requests wait until a callback calls ready(): after recovery, say. */
  public void runWhenReady() {
    if (servers != null) runWithRealServers();
    while (true) {
      if (describeState != null) {
        sendRecord("observe", "name", "state", "value", describeState.get(), "page_only", true);
      }
      send("sim", Map.of("type", "done"));
      Message message = receive();
      Object call = message.get("in_reply_to");
      var handler = call == null ? handlers.get(message.get("type")) : calls.remove(call);
      if (handler != null) {
        handler.accept(message);
      } else if (call == null) {
        reply(message, error(NOT_SUPPORTED, "no handler"));
      }
    }
  }

  /** Does not return. A turn is requested only between callbacks. */
  private void runWithRealServers() {
    try {
      while (!servers.finished || !servers.callbacks.isEmpty()) {
        if (servers.ready && servers.onTurn != null && !servers.busy) requestTurn();
        Runnable callback = servers.callbacks.take().then;
        nowMs = (System.nanoTime() - servers.startNanos) / 1_000_000;
        wallMs = System.currentTimeMillis();
        callback.run();
      }
    } catch (Throwable failure) { // a library's threads would keep the program alive
      failure.printStackTrace();
      System.err.println("seedbed: a callback threw " + failure);
      Runtime.getRuntime().halt(1);
    }
    System.exit(0);
  }

  private void requestTurn() {
    servers.busy = true;
    sendRecord("turn", "kinds", true);
    Thread reader = new Thread(() -> {
      String line = input.hasNext() ? input.next() : null;
      servers.after(0, () -> beginTurn(line));
    });
    reader.setDaemon(true);
    reader.start();
  }

  private void beginTurn(String line) {
    servers.finished = line == null;
    if (servers.finished) return;
    String[] words = line.split(" ");
    random.setSeed(Long.parseLong(words[2]));
    String kind = words.length > 3 ? words[3] : "";
    Long burst = kind.startsWith("burst=") ? Long.parseLong(kind.split("=")[1]) : 1;
    Map<String, Object> turn =
        Map.of("number", Long.valueOf(words[0]), "final", words[1].equals("final"),
            "burst", burst, "operator", kind.equals("operator"));
    servers.onTurn.accept(new Turn(new Message("sim", turn)));
  }

  private void requireMessages() {
    if (servers == null) return;
    misuse("a scenario with protocol \"servers\" has no messages between nodes: instead of on(), "
        + "send() and rpc(), use files, and sockets to addresses(role)");
  }

  /** Ends the program. An exception could be caught, and the run would then pass. */
  private static void misuse(String what) {
    System.err.println("seedbed: " + callerPlace() + ": " + what);
    Runtime.getRuntime().halt(2);
  }

  /** Java only prints what a thread throws. A fault may end a library's thread in other ways. */
  private static void haltOnFailedAssertion(Thread thread, Throwable failure) {
    System.err.print("Exception in thread \"" + thread.getName() + "\" ");
    failure.printStackTrace();
    if (failure instanceof AssertionError) Runtime.getRuntime().halt(1);
  }

  /** The fields are names and values in turn, because Map.of takes no null. */
  private void sendRecord(String type, Object... fields) {
    Map<String, Object> record = new TreeMap<>(Map.of("type", type));
    for (int i = 0; i < fields.length; i += 2) {
      record.put((String) fields[i], recordable(fields[i + 1]));
    }
    if (servers == null) send("sim", record);
    else servers.append(record);
  }

  /** An array becomes a list, and any other object that JSON does not have becomes its text. */
  private Object recordable(Object value) {
    // Servers return bytes for text that was written.
    if (servers != null && value instanceof byte[] bytes) return new String(bytes, UTF_8);
    if (value instanceof Map<?, ?> map) {
      Map<String, Object> fields = new TreeMap<>();
      map.forEach((key, field) -> fields.put(String.valueOf(key), recordable(field)));
      return fields;
    }
    List<Object> elements = new ArrayList<>();
    if (value instanceof Collection<?> collection) {
      for (Object element : collection) elements.add(recordable(element));
      return elements;
    }
    if (value != null && value.getClass().isArray()) {
      for (int i = 0; i < Array.getLength(value); i++) {
        elements.add(recordable(Array.get(value, i)));
      }
      return elements;
    }
    boolean isNumber = value instanceof Number number && Double.isFinite(number.doubleValue());
    return value == null || value instanceof Boolean || isNumber ? value : value.toString();
  }

  /** The file and line, such as "Main.java:12", from which this class was called. */
  private static String callerPlace() {
    for (StackTraceElement frame : new Throwable().getStackTrace()) {
      if (!frame.getClassName().equals(Node.class.getName())) {
        return sourceOf(frame) + ":" + frame.getLineNumber();
      }
    }
    return null;
  }

  /** A class knows only the base name of its source, so this tries the usual source folders. */
  private static String sourceOf(StackTraceElement frame) {
    String type = frame.getClassName();
    String folder = type.substring(0, type.lastIndexOf('.') + 1).replace('.', '/');
    for (String root : List.of("", "src/", "src/main/java/", "src/test/java/")) {
      File source = new File(root + folder + frame.getFileName());
      if (source.exists()) return source.getPath();
    }
    return frame.getFileName();
  }

  private Message receive() {
    if (!input.hasNext()) System.exit(0);
    Map<String, Object> message = cast(new Json(input.next()).value());
    nowMs = cast(message.get("now_ms"));
    wallMs = cast(message.get("wall_ms"));
    return new Message(cast(message.get("src")), cast(message.get("body")));
  }

  private void write(String dest, Map<String, ?> body, long timeoutMs) {
    requireMessages();
    Map<String, Object> message = new HashMap<>(Map.of("src", id, "dest", dest, "body", body));
    if (timeoutMs > 0) message.put("timeout_ms", timeoutMs);
    System.out.println(Json.of(message));
  }

  @SuppressWarnings("unchecked")
  private static <T> T cast(Object value) {
    return (T) value;
  }

  /**
   * A node's channel to Seedbed in a scenario with protocol "servers". Records are appended to a
   * file, and turns are lines on stdin.
   */
  private static final class RealServers {
    final DelayQueue<Callback> callbacks = new DelayQueue<>(); // run one at a time
    final long startNanos = System.nanoTime();
    final long seed; // follows from the seed of the run, as /dev/urandom does
    Consumer<Turn> onTurn;
    boolean ready;
    boolean busy; // a turn has been requested, and has not ended
    boolean finished; // Seedbed has no further turn

    private final FileOutputStream records;
    private final Map<String, Object> self;
    private final Map<String, List<Map<String, String>>> roles;

    private record Callback(long dueNanos, Runnable then) implements Delayed {
      @Override
      public long getDelay(TimeUnit unit) {
        return unit.convert(dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
      }

      @Override
      public int compareTo(Delayed other) {
        return Long.signum(dueNanos - ((Callback) other).dueNanos);
      }
    }

    static RealServers join() {
      String recordFile = System.getenv("SEEDBED_RECORDS");
      return recordFile == null || recordFile.isEmpty() ? null : new RealServers(recordFile);
    }

    private RealServers(String recordFile) {
      try (var description = new FileInputStream("/proc/seedbed/node.json");
          var entropy = new FileInputStream("/dev/urandom")) {
        self = cast(new Json(new String(description.readAllBytes(), UTF_8)).value());
        roles = cast(self.get("roles"));
        byte[] bytes = new byte[Long.BYTES];
        entropy.readNBytes(bytes, 0, bytes.length);
        seed = ByteBuffer.wrap(bytes).getLong();
        records = new FileOutputStream(recordFile, true);
      } catch (IOException error) {
        throw new UncheckedIOException(error);
      }
    }

    /** The fields that the message `init` has in other scenarios. */
    Message describeNode() {
      Map<String, List<String>> names = new TreeMap<>();
      List<String> ids = new ArrayList<>();
      for (String role : roles.keySet()) {
        names.put(role, ofEachNode(role, "name"));
        ids.addAll(names.get(role));
      }
      ids.removeIf(id -> !id.startsWith("n"));
      ids.sort(Comparator.comparingInt(id -> Integer.parseInt(id.substring(1))));
      return new Message("sim", Map.of("node_id", self.get("name"), "node_ids", ids,
          "role", self.get("role"), "roles", names,
          "workload", self.getOrDefault("workload", Map.of())));
    }

    List<String> ofEachNode(String role, String field) {
      List<String> values = new ArrayList<>();
      for (Map<String, String> member : roles.get(role)) values.add(member.get(field));
      return values;
    }

    /** Writes the record in one call, so that records of different threads do not mix. */
    void append(Map<String, Object> record) {
      try {
        records.write((Json.of(record) + "\n").getBytes(UTF_8));
      } catch (IOException error) {
        throw new UncheckedIOException(error);
      }
    }

    void after(long ms, Runnable then) {
      callbacks.add(new Callback(System.nanoTime() + ms * 1_000_000, then));
    }
  }

  /** The JDK has no JSON. This reads only what Seedbed writes: valid, and without blanks. */
  private static final class Json {
    private final String text;
    private int at;

    Json(String text) {
      this.text = text;
    }

    static String of(Object value) {
      if (value instanceof Map<?, ?> map) {
        var fields = new StringJoiner(",", "{", "}");
        map.forEach((key, field) -> fields.add(of(key.toString()) + ":" + of(field)));
        return fields.toString();
      }
      if (value instanceof Iterable<?> list) {
        var elements = new StringJoiner(",", "[", "]");
        for (Object element : list) elements.add(of(element));
        return elements.toString();
      }
      if (!(value instanceof String string)) return String.valueOf(value);
      var quoted = new StringBuilder("\"");
      for (char c : string.toCharArray()) {
        boolean plain = c >= ' ' && c <= '~' && c != '"' && c != '\\';
        quoted.append(plain ? String.valueOf(c) : String.format("\\u%04x", (int) c));
      }
      return quoted.append('"').toString();
    }

    Object value() {
      if (skip("\"")) return string();
      if (skip("null")) return null;
      if (skip("true")) return true;
      if (skip("false")) return false;
      if (skip("[")) {
        List<Object> list = new ArrayList<>();
        for (; !skip("]"); skip(",")) list.add(value());
        return list;
      }
      if (!skip("{")) return number();
      Map<Object, Object> map = new TreeMap<>();
      for (; !skip("}"); skip(",")) {
        Object key = value();
        skip(":");
        map.put(key, value());
      }
      return map;
    }

    private Object number() {
      int begin = at;
      while (",]}".indexOf(text.charAt(at)) < 0) at++;
      try {
        return Long.valueOf(text.substring(begin, at));
      } catch (NumberFormatException notWhole) {
        return Double.valueOf(text.substring(begin, at));
      }
    }

    private String string() {
      var string = new StringBuilder();
      while (!skip("\"")) {
        if (skip("\\u")) {
          string.append((char) Integer.parseInt(text.substring(at, at + 4), 16));
          at += 4;
        } else if (skip("\\")) {
          string.append("\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(text.charAt(at++))));
        } else {
          string.append(text.charAt(at++));
        }
      }
      return string.toString();
    }

    private boolean skip(String word) {
      boolean found = text.startsWith(word, at);
      if (found) at += word.length();
      return found;
    }
  }
}
