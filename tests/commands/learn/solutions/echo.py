from seedbed import Node

node = Node()


@node.on("echo")
def on_echo(request):
    return {"echo": request["echo"]}


node.run()
