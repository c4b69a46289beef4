import pathlib
import socket

pathlib.Path("/run/shop/web.sock").unlink(missing_ok=True)
server = socket.create_server("/run/shop/web.sock", family=socket.AF_UNIX)
while True:
    with server.accept()[0] as one:
        one.recv(4096)
        one.sendall(b"HTTP/1.0 200 OK\r\n\r\nhello\n")
