#!/usr/bin/env python3
"""One replica of an operator of which all replicas act. Usage: operator.py NAME

It greets: config maps with data.name get data.greeting. It knows nothing of the other replicas, only its own label. Needs kubectl and nothing else.
"""
import ctypes
import datetime
import json
import os
import re
import signal
import subprocess
import sys
import threading
import time
import urllib.error
import urllib.request

REPLICA = sys.argv[1]
CONFIG = "greetings"
SHARD, DRAIN = f"shard.io/shard-{CONFIG}", f"shard.io/drain-{CONFIG}"
LEASES = "/apis/coordination.k8s.io/v1/namespaces/default/leases"
MAPS = "/api/v1/namespaces/default/configmaps"
SECONDS = 10  # this replica is given up when it was silent for so long, and has stopped by itself before

proxy = subprocess.Popen(["kubectl", "proxy", "--port=0"], stdout=subprocess.PIPE, text=True,
                         preexec_fn=lambda: ctypes.CDLL(None).prctl(1, signal.SIGTERM))  # it ends with this process
SERVER = "http://" + re.search(r"127\.0\.0\.1:\d+", proxy.stdout.readline()).group()
working = threading.Lock()  # held while an object is in work, and by whoever ends this process
deadline = 0.0


def call(method, path, body=None, kind="application/json", timeout=SECONDS / 3):
    request = urllib.request.Request(SERVER + path, method=method, headers={"Content-Type": kind},
                                     data=None if body is None else json.dumps(body).encode())
    return urllib.request.urlopen(request, timeout=timeout)


def stop(why, code=1):
    print(f"{REPLICA}: {why}", flush=True)
    proxy.kill()
    os._exit(code)


def lease(version=None):
    metadata = {"name": REPLICA, "labels": {"shard.io/config": CONFIG}}
    if version:
        metadata["resourceVersion"] = version
    now = datetime.datetime.now(datetime.timezone.utc).isoformat(timespec="microseconds").replace("+00:00", "Z")
    return {"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": metadata,
            "spec": {"holderIdentity": REPLICA, "leaseDurationSeconds": SECONDS, "renewTime": now}}


def join():
    """Creates the Lease. If there is one, the last process of this name may be at work still: it is waited for."""
    global deadline
    while True:
        sent = time.monotonic()
        try:
            version = json.load(call("POST", LEASES, lease()))["metadata"]["resourceVersion"]
            deadline = sent + SECONDS * 0.9
            return version
        except urllib.error.HTTPError as e:
            if e.code != 409:
                raise
            time.sleep(1)


def renew(version):
    """Renews the Lease that join() has created, and no other. When that fails for too long, nothing may be done any more."""
    global deadline
    while True:
        time.sleep(SECONDS / 3)
        sent = time.monotonic()
        try:
            version = json.load(call("PUT", f"{LEASES}/{REPLICA}", lease(version)))["metadata"]["resourceVersion"]
            deadline = sent + SECONDS * 0.9
        except urllib.error.HTTPError as e:
            if e.code in (404, 409):
                stop("was taken for dead")
        except OSError:
            pass
        if time.monotonic() > deadline:
            stop("cannot renew its lease")


def leave(*_):
    """Ends when nothing is in work, and says so: others take over at once."""
    def end():
        with working:
            if time.monotonic() < deadline:
                call("PATCH", f"{LEASES}/{REPLICA}", {"spec": {"holderIdentity": ""}}, "application/merge-patch+json")
            stop("has left", 0)
    threading.Thread(target=end).start()


def look_at(config_map):
    metadata, data = config_map["metadata"], config_map.get("data", {})
    path = f"{MAPS}/{metadata['name']}"
    if DRAIN in metadata["labels"]:  # nothing is in work here, so it is free
        call("PATCH", path, {"metadata": {"labels": {SHARD: None, DRAIN: None}}}, "application/merge-patch+json")
        return
    greeting = f"Hello {data.get('name')}, says {REPLICA}"
    if data.get("greeting") == greeting:
        return
    if time.monotonic() > deadline:
        stop("stood still for too long")
    # With the version that was read: if the object was given to another replica meanwhile, this is refused.
    change = {"metadata": {"resourceVersion": metadata["resourceVersion"]}, "data": {"greeting": greeting}}
    try:
        call("PATCH", path, change, "application/merge-patch+json")
        print(f"{REPLICA}: greeted {data.get('name')}", flush=True)
    except urllib.error.HTTPError as e:
        if e.code not in (404, 409):
            raise


def main():
    threading.Thread(target=renew, args=[join()], daemon=True).start()
    signal.signal(signal.SIGTERM, leave)
    signal.signal(signal.SIGINT, leave)
    print(f"{REPLICA}: has joined", flush=True)
    mine = f"?labelSelector={SHARD.replace('/', '%2F')}%3D{REPLICA}"
    while True:
        listed = json.load(call("GET", MAPS + mine))
        for item in listed["items"]:
            with working:
                look_at(item)
        try:
            since = f"&watch=true&timeoutSeconds=300&resourceVersion={listed['metadata']['resourceVersion']}"
            for line in call("GET", MAPS + mine + since, timeout=320):
                event = json.loads(line)
                if event["type"] == "ERROR":
                    break
                if event["type"] != "DELETED":
                    with working:
                        look_at(event["object"])
        except OSError:
            time.sleep(1)


main()
