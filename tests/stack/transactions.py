"""transactions.py hang|busy|abort HOST:PORT TOPIC

Transactional producers for partition 0 of a topic, whose leader is at that address. All their records are dated 2001.

hang   writes one record and does not tell the coordinator, like a write that arrives after its transaction has ended.
       The broker needs transaction.partition.verification.enable=false, which is how Kafka before 3.6 behaves.
busy   commits overlapping transactions until it is killed, so that one is always open. It prints a line for each.
abort  writes one record, and aborts its transaction.
"""
import itertools
import socket
import struct
import sys
import time

from brokers import read_frame


def text(value):
    return struct.pack(">h", len(value)) + value.encode()


def crc32c(data):
    crc = 0xffffffff
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x82f63b78 * (crc & 1)
    return crc ^ 0xffffffff


def call(address, api, version, body, error_at):
    """Returns the body of the response. It retries, because a coordinator may be loading or finishing a transaction."""
    for _ in range(300):
        with socket.create_connection(address.split(":"), 60) as broker, broker.makefile("rb") as answers:
            broker.sendall(struct.pack(">ihhih", len(body) + 10, api, version, 0, -1) + body)
            answer = read_frame(answers)[8:]
        error, = struct.unpack_from(">h", answer, error_at)
        if not error:
            return answer
        time.sleep(.2)
    raise RuntimeError(f"request {api} gets the error {error}")


class Producer:
    def __init__(self, leader, name, timeout_ms=15000):
        self.leader, self.name, self.sequence = leader, text(name), 0
        found = call(leader, 10, 1, self.name + b"\1", 4)
        host_at = 14 + max(0, *struct.unpack_from(">h", found, 6))
        self.coordinator = f"{found[host_at:-4].decode()}:{int.from_bytes(found[-4:], 'big')}"
        self.id_and_epoch = call(self.coordinator, 22, 1, self.name + struct.pack(">i", timeout_ms), 4)[6:]

    @staticmethod
    def partition(topic):
        return struct.pack(">i", 1) + text(topic) + struct.pack(">ii", 1, 0)

    def add(self, topic):
        call(self.coordinator, 24, 1, self.name + self.id_and_epoch + self.partition(topic), -2)

    def write(self, topic):
        """The value is "t"."""
        records = (struct.pack(">hiqq", 0x10, 0, 10 ** 12, 10 ** 12) + self.id_and_epoch + struct.pack(">ii", self.sequence, 1) +
                   b"\x0e\0\0\0\x01\x02t\0")
        batch = struct.pack(">qiibI", 0, len(records) + 9, -1, 2, crc32c(records)) + records
        call(self.leader, 0, 7, self.name + struct.pack(">hi", -1, 30000) + self.partition(topic) + struct.pack(">i", len(batch)) + batch,
             -30)
        self.sequence += 1

    def end(self, commits):
        call(self.coordinator, 26, 1, self.name + self.id_and_epoch + bytes([commits]), 4)


def main(mode, leader, topic):
    if mode == "hang":
        Producer(leader, topic).write(topic)
        return
    if mode == "abort":
        producer = Producer(leader, topic)
        producer.add(topic)
        producer.write(topic)
        producer.end(commits=False)
        return
    for producer in itertools.cycle([Producer(leader, f"{topic}-{number}") for number in (1, 2)]):
        if producer.sequence:
            producer.end(commits=True)
            print("committed", flush=True)
        producer.add(topic)
        producer.write(topic)
        time.sleep(1)


if __name__ == "__main__":
    main(*sys.argv[1:])
