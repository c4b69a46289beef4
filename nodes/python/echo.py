#!/usr/bin/env python3
from seedbed import Node

node = Node()


@node.on("echo")
def echo(request):
    return {"echo": request["echo"]}


node.run()
