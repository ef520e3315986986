"""Kills the leader in the middle of a test. Arguments: the URL of the console, and its token."""
import json
import sys
import time
from urllib.request import Request, urlopen

console, token = sys.argv[1:]


def post(url, **body):
    return json.load(urlopen(Request(url, json.dumps(body).encode(), {"Authorization": f"Bearer {token}"})))


def leader():
    while not (found := [member for member in json.load(urlopen(f"{console}/members")) if member["leader"]]):
        time.sleep(0.1)
    return found[0]["endpoint"]


post(f"{leader()}/v3/kv/put", key="b3JkZXI=", value="cGFpZA==")
killed = post(f"{console}/members/leader/kill")["name"]
assert post(f"{leader()}/v3/kv/range", key="b3JkZXI=", serializable=True)["kvs"][0]["value"] == "cGFpZA=="
post(f"{console}/members/{killed}/restart")
print(f"the order survived the death of {killed}")
