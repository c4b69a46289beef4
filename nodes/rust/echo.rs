mod seedbed;
use seedbed::*;

fn main() {
    let mut node = Node::new(());
    node.on("echo", |node, request| {
        node.reply(&request, json!({"echo": request.body["echo"]}))
    });
    node.run();
}
