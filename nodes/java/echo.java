import java.util.Map;

class Main {
  public static void main(String[] arguments) {
    Node node = new Node();
    node.on("echo", request -> node.reply(request, Map.of("echo", request.get("echo"))));
    node.run();
  }
}
