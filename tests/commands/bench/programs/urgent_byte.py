"""Sends an urgent byte over loopback TCP, and waits for it as an exceptional condition."""

import select
import socket

listener = socket.create_server(("127.0.0.1", 0))
sender, receiver = socket.create_connection(listener.getsockname()), listener.accept()[0]
sender.send(b"!", socket.MSG_OOB)
select.select([], [], [receiver], 1)
assert receiver.recv(1, socket.MSG_OOB) == b"!"
