#!/usr/bin/python3
"""slips-applications.py run DIRECTORY: applications write to the topic "orders", and print what happens to each write.
slips-applications.py backdate BOOTSTRAP TOPIC DAYS COUNT: writes so many messages of that age to partition 0.

DIRECTORY/list has a line "USER SOURCE BOOTSTRAP" for each application, and may change. SOURCE is the address that it connects from.
BOOTSTRAP is a list of addresses, or the Secret of a KafkaAccess. DIRECTORY/secrets is the list of all Secrets, as JSON. The user's
Secret decides how it logs in, and the user "anonymous" has none. An application keeps its credentials when their Secret is deleted.

A line of the output is "TIME USER SOURCE BOOTSTRAP PARTITION OUTCOME WHY". The outcomes are:

  served    Kafka has acknowledged the write
  refused   Kafka has rejected the login or the write, its certificate is wrong, or the leader lacks the listener
  failed    a connection has failed, or the partition cannot take writes
  slow      a timeout, which a busy machine also causes

Kafka's own clients would retry in silence, and hide which of these happened. So this program speaks the protocol itself.
"""
import base64
import hashlib
import hmac
import json
import os
import random
import socket
import ssl
import struct
import sys
import threading
import time

PRODUCE, METADATA, SASL_HANDSHAKE, SASL_AUTHENTICATE = (0, 7), (3, 7), (17, 1), (36, 0)
REFUSALS = {29: "TOPIC_AUTHORIZATION_FAILED", 31: "CLUSTER_AUTHORIZATION_FAILED", 58: "SASL_AUTHENTICATION_FAILED", 72: "LISTENER_NOT_FOUND"}
REQUEST_TIMED_OUT = 7
# Kafka checks a login only on a new connection, and a TLS handshake is expensive for a broker.
CONNECTION_SECONDS = 12


class Refused(Exception):
    pass


def check(code):
    if code in REFUSALS:
        raise Refused(REFUSALS[code])
    if code:
        raise (TimeoutError if code == REQUEST_TIMED_OUT else OSError)(f"Kafka's error {code}")


def string(text):
    return struct.pack(">h", len(text)) + text.encode()


def sized(data):
    return struct.pack(">i", len(data)) + data


def crc32c(data):
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x82F63B78 * (crc & 1)
    return crc ^ 0xFFFFFFFF


def batch(seconds):
    """One record with the value "x" and this timestamp."""
    millis = int(seconds * 1000)
    checked = struct.pack(">hiqqqhii", 0, 0, millis, millis, -1, -1, -1, 1) + b"\x0e\0\0\0\x01\x02x\0"
    return struct.pack(">q", 0) + sized(struct.pack(">ibI", -1, 2, crc32c(checked)) + checked)


class Answer:
    def __init__(self, data):
        self.data = data

    def take(self, size):
        taken, self.data = self.data[:size], self.data[size:]
        return taken

    def number(self, size=4):
        return int.from_bytes(self.take(size), "big", signed=True)

    def string(self, size=2):
        return self.take(max(self.number(size), 0)).decode()


class Connection:
    def __init__(self, address, source, context):
        host, port = address.rsplit(":", 1)
        self.opened = time.monotonic()
        self.socket = socket.create_connection((host, int(port)), 10, (source, 0))
        if context:
            # The certificate of a node port's broker does not name the other machines.
            context.check_hostname = not host[0].isdigit()
            self.socket = context.wrap_socket(self.socket, server_hostname=host)

    def read(self, size):
        data = b""
        while len(data) < size:
            more = self.socket.recv(min(size - len(data), 65536))
            if not more:
                raise OSError("the broker has closed the connection")
            data += more
        return data

    def ask(self, api, body):
        self.socket.sendall(sized(struct.pack(">hhi", *api, 0) + string("application") + body))
        return Answer(self.read(int.from_bytes(self.read(4), "big"))[4:])

    def authenticate(self, text):
        answer = self.ask(SASL_AUTHENTICATE, sized(text.encode()))
        check(answer.number(2))
        answer.string()
        return answer.string(4)

    def log_in(self, user, password):
        check(self.ask(SASL_HANDSHAKE, string("SCRAM-SHA-512")).number(2))
        first = f"n={user},r={os.urandom(12).hex()}"
        challenge = self.authenticate(f"n,,{first}")
        fields = dict(field.split("=", 1) for field in challenge.split(","))
        salted = hashlib.pbkdf2_hmac("sha512", password, base64.b64decode(fields["s"]), int(fields["i"]))
        key, final = hmac.digest(salted, b"Client Key", "sha512"), f"c=biws,r={fields['r']}"
        signature = hmac.digest(hashlib.sha512(key).digest(), f"{first},{challenge},{final}".encode(), "sha512")
        self.authenticate(f"{final},p={base64.b64encode(bytes(a ^ signature[i] for i, a in enumerate(key))).decode()}")

    def leader(self, topic, partition):
        answer, brokers = self.ask(METADATA, struct.pack(">i", 1) + string(topic) + b"\0"), {}
        answer.number()  # the throttle
        for _ in range(answer.number()):
            broker = answer.number()
            brokers[broker] = f"{answer.string()}:{answer.number()}"
            answer.string()  # the rack
        answer.string()  # the cluster's id
        answer.take(8)  # the controller, and the number of topics
        check(answer.number(2))
        answer.take(len(string(topic)) + 1)
        for _ in range(answer.number()):
            code, index, leader, _epoch = answer.number(2), answer.number(), answer.number(), answer.number()
            for _ in ("replicas", "in sync", "offline"):
                answer.take(4 * answer.number())
            if index == partition and leader in brokers:
                return brokers[leader]
            if index == partition:
                check(code)
        raise OSError("the partition has no leader")

    def write(self, topic, partition, seconds):
        place = struct.pack(">i", 1) + string(topic) + struct.pack(">ii", 1, partition)
        answer = self.ask(PRODUCE, struct.pack(">hhi", -1, -1, 8000) + place + sized(batch(seconds)))
        answer.take(len(place))
        check(answer.number(2))


class Application:
    def __init__(self, directory, secrets, line):
        self.directory, self.secrets, self.line = directory, secrets, line
        self.user, self.source, self.bootstrap = line.split()
        self.connections = {}

    def secret(self, name, key):
        if key not in self.secrets.get(name, {}):
            raise OSError(f"the Secret {name} has no {key}")
        return base64.b64decode(self.secrets[name][key])

    def tls(self):
        context = ssl.create_default_context(cadata=self.secret("my-cluster-cluster-ca-cert", "ca.crt").decode())
        path = f"{self.directory}/{threading.get_ident()}.pem"
        with open(path, "wb") as file:
            file.write(self.secret(self.user, "user.key") + self.secret(self.user, "user.crt"))
        context.load_cert_chain(path)
        return context

    def connect(self, address):
        has_certificate = "user.crt" in self.secrets.get(self.user, {})
        connection = Connection(address, self.source, self.tls() if has_certificate else None)
        if not has_certificate and self.user != "anonymous":
            connection.log_in(self.user, self.secret(self.user, "password"))
        return connection

    def connection(self, addresses):
        """To any address of the list."""
        known = self.connections.get(addresses)
        if known and time.monotonic() - known.opened < CONNECTION_SECONDS:
            return known
        left = addresses.split(",")
        random.shuffle(left)
        while True:
            try:
                self.connections[addresses] = self.connect(left.pop())
                return self.connections[addresses]
            except ConnectionRefusedError:
                if not left:
                    raise

    def write(self, partition):
        address = "the bootstrap address"
        try:
            servers = self.bootstrap if ":" in self.bootstrap else self.secret(self.bootstrap, "bootstrap.servers").decode()
            address = self.connection(servers).leader("orders", partition)
            self.connection(address).write("orders", partition, time.time())
            return "served"
        except (Refused, OSError) as error:
            self.connections.clear()
            is_refusal = isinstance(error, (Refused, ssl.SSLCertVerificationError)) or "_ALERT_" in str(error)
            return f"{'refused' if is_refusal else 'slow' if isinstance(error, (TimeoutError, socket.timeout)) else 'failed'} at {address}: {error}"

    def run(self, listed):
        partition = 0
        while self.line in listed():
            began, partition = int(time.time()), (partition + 1) % 3
            outcome = self.write(partition)
            os.write(1, f"{began} {self.line} {partition} {outcome}\n".encode())
            time.sleep(1 if outcome == "served" else 2)


def run(directory):
    secrets, threads, lines = {}, {}, []
    while True:
        with open(f"{directory}/secrets") as file:
            secrets.update({item["metadata"]["name"]: item.get("data", {}) for item in json.load(file)["items"]})
        with open(f"{directory}/list") as file:
            lines[:] = file.read().splitlines()
        for line in lines:
            if line not in threads or not threads[line].is_alive():
                threads[line] = threading.Thread(target=Application(directory, secrets, line).run, args=(lambda: lines,), daemon=True)
                threads[line].start()
        time.sleep(1)


def backdate(bootstrap, topic, days, count):
    application = Application(None, {}, f"anonymous 0.0.0.0 {bootstrap}")
    leader = application.connection(application.connection(bootstrap).leader(topic, 0))
    for _ in range(int(count)):
        leader.write(topic, 0, time.time() - 86400 * int(days))


if __name__ == "__main__":
    {"run": run, "backdate": backdate}[sys.argv[1]](*sys.argv[2:])
