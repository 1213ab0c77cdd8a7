#!/usr/bin/env python3
"""refuse.py SERVER PKI NAME DIRECTORY: a TLS server with the certificate NAME of PKI that passes requests on to SERVER, and answers
429 to a share of them. DIRECTORY/share has the share (0 to 1) and how long to wait; each request is a line of DIRECTORY/requests:
when, 429 or the answer of the server, method and path. The port is in DIRECTORY/port.

DIRECTORY/outage may have "503 GROUP..." or "silence GROUP...". Those API groups then behave as behind an aggregated API server that
is down or hangs: their watches end, and their requests get 503 or no answer. 403 and 404 work like 503.
With "writes GROUP...", only their writes get no answer."""
import http.client
import http.server
import random
import socket
import ssl
import sys
import threading
import time
import urllib.parse

server, pki, name, directory = sys.argv[1:]
target = urllib.parse.urlsplit(server)
trusted = ssl.create_default_context(cafile=pki + "/ca.crt")
journal = open(directory + "/requests", "a", buffering=1)
lock = threading.Lock()
HOP = {"connection", "transfer-encoding", "content-length", "keep-alive"}


def settings():
    with open(directory + "/share") as file:
        share, after = file.read().split()
    return float(share), int(after)


def outage(path, method="GET"):
    try:
        with open(directory + "/outage") as file:
            mode, *groups = file.read().split()
    except (FileNotFoundError, ValueError):
        return None
    if mode == "writes":
        mode = None if method == "GET" else "silence"
    return mode if any(path.startswith(f"/apis/{group}/") for group in groups) else None


def end_with_outage(path, connection):
    while connection.fileno() >= 0:
        if outage(path):
            connection.shutdown(socket.SHUT_RDWR)
            return
        time.sleep(0.1)


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def log_message(self, *args):
        pass

    def note(self, status):
        with lock:
            journal.write(f"{time.monotonic():.3f} {status} {self.command} {self.path}\n")

    def refuse(self, after):
        self.note(429)
        text = b'{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"TooManyRequests","message":"later","code":429}'
        self.send_response(429)
        self.send_header("Content-Type", "application/json")
        self.send_header("Retry-After", str(after))
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    def be_unavailable(self, status):
        self.note(status)
        self.send_response(status)
        self.send_header("Content-Length", "20")
        self.end_headers()
        self.wfile.write(b"service unavailable\n")

    def handle_all(self):
        body = self.rfile.read(int(self.headers.get("Content-Length") or 0))
        while outage(self.path, self.command) == "silence":
            time.sleep(0.1)
        if mode := outage(self.path):
            self.be_unavailable(int(mode) if mode.isdigit() else 503)
            return
        share, after = settings()
        if random.random() < share:
            self.refuse(after)
            return
        upstream = http.client.HTTPSConnection(target.hostname, target.port, context=trusted)
        try:
            headers = {key: value for key, value in self.headers.items() if key.lower() not in HOP}
            upstream.request(self.command, self.path, body or None, headers)
            if "watch=true" in self.path:
                threading.Thread(target=end_with_outage, args=(self.path, upstream.sock), daemon=True).start()
            self.answer(upstream.getresponse())
        except (OSError, http.client.IncompleteRead):
            self.close_connection = True
        finally:
            upstream.close()

    def answer(self, response):
        self.note(response.status)
        self.send_response(response.status)
        for key, value in response.getheaders():
            if key.lower() not in HOP:
                self.send_header(key, value)
        self.send_header("Transfer-Encoding", "chunked")
        self.end_headers()
        while block := response.read1(65536):
            self.wfile.write(b"%x\r\n%s\r\n" % (len(block), block))
            self.wfile.flush()
        self.wfile.write(b"0\r\n\r\n")

    do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = handle_all


own = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
own.load_cert_chain(f"{pki}/{name}.crt", f"{pki}/{name}.key")
listening = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
listening.daemon_threads = True
listening.socket = own.wrap_socket(listening.socket, server_side=True, do_handshake_on_connect=False)
with open(directory + "/port", "w") as file:
    file.write(str(listening.server_port))
listening.serve_forever()
