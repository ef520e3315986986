#!/usr/bin/python3
"""Runs Debian's python3-etcd3 under faults, with those commands of GroupWorker that the drill uses."""

import itertools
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
    """The threads of one client, which each make one call at a time."""

    def __init__(self, name, value_bytes, endpoints):
        self.client = connect(endpoints)
        self.name = name
        self.value = "v" * value_bytes
        self.writes = itertools.count()
        self.stopping = threading.Event()
        self.threads = []
        self.calls = []

    def call(self, operation):
        """Returns the id of the member that responded, with a sign as in Java."""
        if operation == "WRITE":
            response = self.client.put(f"writes/{self.name}/{next(self.writes)}", self.value)
        else:
            response = self.client.get_response(f"shared/{len(self.value)}")
        return int.from_bytes(response.header.member_id.to_bytes(8, "big"), "big", signed=True)

    def start(self, operation, threads, pause_nanos):
        for _ in range(threads):
            self.threads.append(threading.Thread(target=self.repeat, args=(operation, pause_nanos / 1e9), daemon=True))
            self.threads[-1].start()

    def repeat(self, operation, pause):
        while not self.stopping.wait(pause):
            begin = time.monotonic_ns()
            try:
                member = self.call(operation)
            except Exception:
                member = 0
            self.calls.append(f"{operation} {begin} {time.monotonic_ns()} {member}")

    def stop(self):
        self.stopping.set()
        for thread in self.threads:
            thread.join()
        return self.calls


def main():
    sys.stdout.reconfigure(line_buffering=True)
    print("ready")
    for command in sys.stdin:
        lines = []
        match command.split():
            case ["clock"]:
                lines = [time.monotonic_ns()]
            case ["open", name, "1", value_bytes, endpoints, "-", "-", "-"]:
                callers = Callers(name, int(value_bytes), endpoints)
            case ["connect", _]:
                lines = [callers.call("READ")]
            case ["call", _, operation, threads, pause_nanos]:
                callers.start(operation, int(threads), int(pause_nanos))
            case ["stop", _]:
                lines = callers.stop()
            case _:
                sys.exit(f"unknown command {command}")
        print(len(lines), *lines, sep="\n")


if __name__ == "__main__":
    main()
