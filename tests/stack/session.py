"""session.py HOST:PORT USER: logs in with SCRAM-SHA-512 and the password on standard input, and without TLS.

It prints the milliseconds after which the broker wants a new login. 0 means never.
"""
import base64
import hashlib
import hmac
import socket
import struct
import sys

from brokers import read_frame

address, user = sys.argv[1:]
with socket.create_connection(address.split(":"), 60) as broker, broker.makefile("rb") as answers:
    def call(api, body):
        broker.sendall(struct.pack(">ihhih", len(body) + 10, api, 1, 0, -1) + body)
        answer = read_frame(answers)[8:]
        if answer[:2] != b"\0\0":
            sys.exit(f"the broker refuses the login: {answer!r}")
        return answer

    def authenticate(text):
        answer = call(36, struct.pack(">i", len(text)) + text.encode())
        return answer[8 + max(0, *struct.unpack_from(">h", answer, 2)):-8].decode(), int.from_bytes(answer[-8:], "big")

    call(17, b"\0\x0dSCRAM-SHA-512")
    first = f"n={user},r=nonce"
    challenge, _ = authenticate("n,," + first)
    fields = dict(field.split("=", 1) for field in challenge.split(","))
    salted = hashlib.pbkdf2_hmac("sha512", sys.stdin.buffer.read(), base64.b64decode(fields["s"]), int(fields["i"]))
    key = hmac.digest(salted, b"Client Key", "sha512")
    final = f"c=biws,r={fields['r']}"
    signature = hmac.digest(hashlib.sha512(key).digest(), f"{first},{challenge},{final}".encode(), "sha512")
    print(authenticate(f"{final},p={base64.b64encode(bytes(a ^ b for a, b in zip(key, signature, strict=True))).decode()}")[1])
