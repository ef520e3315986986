#!/usr/bin/python3
"""Runs Debian's python3-etcd3 under faults, with the commands of FaultWorker. Without TLS."""

import sys
import threading
import time

import etcd3

TIMEOUT_SECONDS = 10


def connect(endpoints):
    # The client takes one host and port. gRPC reads this pair as a list of all members.
    hosts, last_port = endpoints.replace("http://", "").rsplit(":", 1)
    return etcd3.client("ipv4:" + hosts, last_port, timeout=TIMEOUT_SECONDS)


class Callers:
    """Readers and writers that each make one call at a time."""

    def __init__(self, client, prefix, readers, writers, pause_millis):
        self.pause = pause_millis / 1000
        self.stopping = threading.Event()
        self.threads = []
        self.calls = []
        self.answering = set()
        self.failures = {}
        for number in range(readers):
            self.start("READ", number, lambda _: client.get_response(f"{prefix}/read"))
        for number in range(writers):
            self.start("WRITE", number, lambda own: client.put(f"{prefix}/{own}", "value"))

    def start(self, *arguments):
        self.threads.append(threading.Thread(target=self.repeat, args=arguments, daemon=True))
        self.threads[-1].start()

    def repeat(self, operation, number, call):
        while not self.stopping.wait(self.pause):
            begin = time.monotonic_ns()
            try:
                unsigned = call(number).header.member_id.to_bytes(8, "big")
                member, result = int.from_bytes(unsigned, "big", signed=True), "SUCCEEDED"
                self.answering.add(member)
            except Exception as failure:
                member, result = 0, "FAILED"
                self.failures[operation] = type(failure).__name__
            self.calls.append(f"{operation} {number} {begin} {time.monotonic_ns()} {member} {result}")

    def take_answering(self):
        members, self.answering = self.answering, set()
        return list(members)

    def stop(self):
        self.stopping.set()
        for thread in self.threads:
            thread.join()
        return self.calls


def main():
    sys.stdout.reconfigure(line_buffering=True)
    client = connect(sys.argv[1])
    print("ready")
    for command in sys.stdin:
        match command.split():
            case ["clock"]:
                print(time.monotonic_ns())
            case ["start", prefix, *numbers]:
                callers = Callers(client, prefix, *map(int, numbers))
                print("started")
            case ["answering"]:
                print(*callers.take_answering())
            case ["failures"]:
                print(callers.failures)
            case ["stop"]:
                calls = callers.stop()
                print(len(calls), *calls, sep="\n")


if __name__ == "__main__":
    main()
