#!/usr/bin/python3
"""readers.py PID KIND READERS: the work of readers.sh, in its directory.

Prints the daemon's peak memory in MiB while a number of clients stall or read slowly, and while the resources keep changing.
"""
import http.client
import json
import socket
import sys

PID, KIND, READERS = sys.argv[1], sys.argv[2], int(sys.argv[3])
MAPS = "/api/v1/namespaces/default/configmaps"
TARGET = {"watches": f"{MAPS}?watch=true", "lists": MAPS, "metrics": "/metrics"}[KIND.split("-")[1]]
SIP = 16384 if KIND.startswith("slow") else 0
N_MAPS, MAP_BYTES, ROUNDS = 4, 100_000, 6


def connect():
    connection = socket.socket(socket.AF_UNIX)
    connection.connect("api.sock")
    return connection


def write(number, edition):
    client = http.client.HTTPConnection("localhost")
    client.sock = connect()
    body = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": f"m{number}"}, "data": {"a": str(edition % 10) * MAP_BYTES}}
    client.request("PATCH" if edition else "POST", f"{MAPS}/m{number}" if edition else MAPS, json.dumps(body),
                   {"Content-Type": "application/merge-patch+json" if edition else "application/json"})
    answer = client.getresponse()
    if answer.status >= 300:
        sys.exit(f"a write fails beside the readers: {answer.read()[:300]}")
    answer.read()
    client.close()


def sip(reader):
    try:
        reader.recv(SIP, socket.MSG_DONTWAIT)
    except (BlockingIOError, ConnectionResetError):
        pass


for i in range(N_MAPS):
    write(i, 0)
readers = [connect() for _ in range(READERS)]
for one in readers:
    one.sendall(f"GET {TARGET} HTTP/1.1\r\nHost: localhost\r\n\r\n".encode())
for i in range(N_MAPS * ROUNDS):
    write(i % N_MAPS, 1 + i // N_MAPS)
    for one in readers if SIP else ():
        sip(one)
with open(f"/proc/{PID}/status", encoding="utf-8") as status:
    print(next(int(line.split()[1]) // 1024 for line in status if line.startswith("VmHWM")))
