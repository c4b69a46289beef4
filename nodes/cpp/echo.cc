#include "seedbed.h"

int main() {
  Node node;
  node.on("echo", [&](const Message& request) {
    node.reply(request, {{"echo", request.body["echo"]}});
  });
  node.run();
}
