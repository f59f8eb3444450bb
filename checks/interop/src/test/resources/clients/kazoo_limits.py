"""A client of a server that reaches its limits; RefusalsTest describes the steps. Arguments: the server and a name."""
import sys
import threading

from kazoo.client import KazooClient
from kazoo.exceptions import ZookeeperError
from kazoo.security import ACL, Id, Permissions


def perform(verb, path, size):
    if verb == "create":
        client.create(path, bytes(size), ephemeral=True, sequence=True)
    elif verb == "watch":
        client.exists(path, lambda event: None)
    elif verb == "protect":
        client.set_acls(path, [ACL(Permissions.ALL, Id("auth", str(i))) for i in range(size)])
    else:
        signalled.wait()


client = KazooClient(sys.argv[1], timeout=60, auth_data=[("digest", "u" * 900 + ":secret")])
client.start(60)
changes = []
client.add_listener(changes.append)
signalled = threading.Event()
client.create("/held/" + sys.argv[2], ephemeral=True)
client.exists("/signal", lambda event: signalled.set())
print("ready", flush=True)
for line in sys.stdin:
    step, verb, path, size = line.split()
    try:
        perform(verb, path, int(size))
        outcome = "accepted"
    except ZookeeperError:
        outcome = "refused"
    print(f"{step} {outcome} after {len(changes)} changes of state", flush=True)
