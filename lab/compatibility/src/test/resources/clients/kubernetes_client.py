"""What users of the Python client do, done in a new $NAMESPACE of the cluster that $KUBECONFIG names. Reports in TAP."""

import json
import os
import socket
import sys
import tempfile
import threading
import time
import traceback

from kubernetes import client, config, dynamic, utils, watch
from kubernetes.client.rest import ApiException
from kubernetes.leaderelection import electionconfig, leaderelection
from kubernetes.leaderelection.resourcelock.configmaplock import ConfigMapLock
from kubernetes.stream import portforward, stream

# What a program in a pod does that asks the API with the pod's own account.
WITHIN = """
from kubernetes import client, config
config.load_incluster_config()
core = client.CoreV1Api()
print([found.metadata.name for found in core.list_namespaced_config_map("%s").items])
try:
    core.list_namespaced_secret("%s")
except client.rest.ApiException as refusal:
    print(refusal.reason)
"""

HERE = os.environ["NAMESPACE"]
GROUP = HERE + ".example.com"
CHECKS = []


class Skip(Exception):
    """This machine does not have what something needs."""


def check(function):
    """Marks one thing to try; its documentation is its name."""
    CHECKS.append(function)
    return function


def eventually(condition, seconds=30):
    """Waits for what the cluster does by itself, and returns it."""
    end = time.monotonic() + seconds
    while True:
        found = condition()
        if found:
            return found
        assert time.monotonic() < end, "in vain for %s s" % seconds
        time.sleep(0.05)


def refused(call, *arguments, **options):
    """The status that the cluster refuses a call with."""
    try:
        call(*arguments, **options)
    except ApiException as refusal:
        return json.loads(refusal.body)
    raise AssertionError("was not refused")


def config_map(name, **data):
    return {"metadata": {"name": name, "labels": {"app": "map"}}, "data": data}


def run(core, name, script):
    """A pod that is a process, once it runs."""
    container = {"name": "main", "image": "none", "command": ["sh", "-c", script]}
    core.create_namespaced_pod(HERE, {"metadata": {"name": name}, "spec": {
        "terminationGracePeriodSeconds": 1, "containers": [container]}})
    eventually(lambda: core.read_namespaced_pod(name, HERE).status.phase == "Running")


@check
def versions():
    """the version and every group of the API are told"""
    assert client.VersionApi().get_code().major == "1"
    groups = [group.name for group in client.ApisApi().get_api_versions().groups]
    assert "apps" in groups and "apiextensions.k8s.io" in groups, groups


@check
def objects():
    """an object is created, read, replaced, patched and deleted"""
    core = client.CoreV1Api()
    made = core.create_namespaced_config_map(HERE, config_map("one", a="1"))
    made.data["b"] = "2"
    replaced = core.replace_namespaced_config_map("one", HERE, made)
    assert int(replaced.metadata.resource_version) > int(made.metadata.resource_version)
    assert refused(core.replace_namespaced_config_map, "one", HERE, made)["reason"] == "Conflict"
    core.patch_namespaced_config_map("one", HERE, {"data": {"a": None, "c": "3"}})
    patched = core.patch_namespaced_config_map("one", HERE, [{"op": "replace", "path": "/data/c", "value": "4"}])
    assert patched.data == {"b": "2", "c": "4"}, patched.data
    assert core.delete_namespaced_config_map("one", HERE).status == "Success"
    assert refused(core.read_namespaced_config_map, "one", HERE)["reason"] == "NotFound"


@check
def mistakes():
    """a mistake is told with its place"""
    core = client.CoreV1Api()
    wrong = {"metadata": {"name": "Wrong"}, "spec": {"containers": [{"name": "main"}]}}
    status = refused(core.create_namespaced_pod, HERE, wrong)
    fields = {cause["field"] for cause in status["details"]["causes"]}
    assert status["code"] == 422 and fields == {"metadata.name", "spec.containers[0].image"}, status


@check
def pages():
    """a long list comes in pages"""
    core = client.CoreV1Api()
    for number in range(5):
        core.create_namespaced_config_map(HERE, config_map("page-%d" % number))
    names, more = [], None
    while True:
        page = core.list_namespaced_config_map(HERE, label_selector="app=map", limit=2, _continue=more)
        names += [item.metadata.name for item in page.items]
        more = page.metadata._continue
        if not more:
            break
    assert names == ["page-%d" % number for number in range(5)], names
    core.delete_collection_namespaced_config_map(HERE, label_selector="app=map")
    assert not core.list_namespaced_config_map(HERE, label_selector="app=map").items


@check
def watching():
    """a watch tells what happens, and ends when asked"""
    core = client.CoreV1Api()
    since = core.list_namespaced_config_map(HERE).metadata.resource_version
    core.create_namespaced_config_map(HERE, config_map("seen", a="1"))
    core.patch_namespaced_config_map("seen", HERE, {"data": {"a": "2"}})
    core.delete_namespaced_config_map("seen", HERE)
    told = []
    for event in watch.Watch().stream(core.list_namespaced_config_map, HERE, resource_version=since,
                                      label_selector="app=map", timeout_seconds=1):
        told.append((event["type"], event["object"].data["a"]))
    assert told == [("ADDED", "1"), ("MODIFIED", "2"), ("DELETED", "2")], told


@check
def deployments():
    """a deployment from YAML becomes available, is scaled, and takes its pods with it"""
    apps = client.AppsV1Api()
    template = {"metadata": {"labels": {"app": "web"}}, "spec": {
        "terminationGracePeriodSeconds": 1,
        "containers": [{"name": "main", "image": "none", "command": ["sleep", "1000"]}]}}
    utils.create_from_yaml(client.ApiClient(), namespace=HERE, yaml_objects=[{
        "apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"},
        "spec": {"replicas": 1, "selector": {"matchLabels": {"app": "web"}}, "template": template}}])
    eventually(lambda: apps.read_namespaced_deployment("web", HERE).status.available_replicas == 1)
    apps.patch_namespaced_deployment_scale("web", HERE, {"spec": {"replicas": 2}})
    eventually(lambda: apps.read_namespaced_deployment_scale("web", HERE).status.replicas == 2)
    apps.delete_namespaced_deployment("web", HERE, propagation_policy="Foreground")
    eventually(lambda: not client.CoreV1Api().list_namespaced_pod(HERE, label_selector="app=web").items)


@check
def pods():
    """a pod's log is read and followed, commands run in it, and a port of it is reached"""
    core = client.CoreV1Api()
    run(core, "talker", "echo one; echo two; while true; do sleep 1; done")
    assert core.read_namespaced_pod_log("talker", HERE, tail_lines=1) == "two\n"
    follower = watch.Watch()
    for line in follower.stream(core.read_namespaced_pod_log, name="talker", namespace=HERE):
        assert line == "one", line
        follower.stop()

    said = stream(core.connect_get_namespaced_pod_exec, "talker", HERE, command=["echo", "hello"], stdout=True)
    assert said == "hello\n", said
    shell = stream(core.connect_get_namespaced_pod_exec, "talker", HERE, command=["sh"], stdin=True, stdout=True,
                   stderr=True, _preload_content=False)
    shell.write_stdin("echo aside >&2; exit 3\n")
    shell.run_forever(timeout=30)
    assert shell.read_stderr() == "aside\n" and shell.returncode == 3

    with socket.create_server(("127.0.0.1", 0)) as server:
        port = server.getsockname()[1]
        threading.Thread(target=lambda: server.accept()[0].sendall(b"from inside"), daemon=True).start()
        forward = portforward(core.connect_get_namespaced_pod_portforward, "talker", HERE, ports=str(port))
        visitor = forward.socket(port)
        visitor.settimeout(30)
        assert visitor.recv(100) == b"from inside"
        visitor.close()


@check
def within():
    """a program in a pod asks the API with the pod's own account, and may do what its role says"""
    core = client.CoreV1Api()
    client.RbacAuthorizationV1Api().create_namespaced_role_binding(HERE, {
        "metadata": {"name": "viewer"},
        "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "view"},
        "subjects": [{"kind": "ServiceAccount", "name": "default", "namespace": HERE}]})
    program = {"name": "main", "image": "none", "command": [sys.executable, "-c", WITHIN % (HERE, HERE)]}
    core.create_namespaced_pod(HERE, {"metadata": {"name": "within"}, "spec": {
        "restartPolicy": "Never", "containers": [program]}})
    pod = eventually(lambda: ended(core.read_namespaced_pod("within", HERE)))
    unable = [condition for condition in pod.status.conditions + core.read_node(pod.spec.node_name).status.conditions
              if condition.type.startswith("highlander.") and condition.status == "False"]
    if pod.status.phase == "Failed" and unable:
        raise Skip(unable[0].message)
    said = core.read_namespaced_pod_log("within", HERE)
    assert said == "['kube-root-ca.crt']\nForbidden\n", said


def ended(pod):
    return pod if pod.status.phase in ("Succeeded", "Failed") else None


@check
def evictions():
    """an evicted pod goes"""
    core = client.CoreV1Api()
    run(core, "leaves", "sleep 1000")
    core.create_namespaced_pod_eviction("leaves", HERE, client.V1Eviction(
        metadata=client.V1ObjectMeta(name="leaves", namespace=HERE)))
    eventually(lambda: "leaves" not in [pod.metadata.name for pod in core.list_namespaced_pod(HERE).items])


@check
def own_kinds():
    """a kind of one's own is defined, found by discovery, applied, patched and watched"""
    schema = {"type": "object", "properties": {
        "spec": {"type": "object", "properties": {"pages": {"type": "integer", "minimum": 1}}},
        "status": {"type": "object", "properties": {"lent": {"type": "boolean"}}}}}
    client.ApiextensionsV1Api().create_custom_resource_definition({
        "metadata": {"name": "books." + GROUP},
        "spec": {"group": GROUP, "scope": "Namespaced",
                 "names": {"kind": "Book", "plural": "books"},
                 "versions": [{"name": "v1", "served": True, "storage": True, "subresources": {"status": {}},
                               "schema": {"openAPIV3Schema": schema}}]}})
    with tempfile.TemporaryDirectory() as folder:
        finder = dynamic.DynamicClient(client.ApiClient(), cache_file=os.path.join(folder, "discovery"))
        eventually(lambda: finder.resources.search(api_version=GROUP + "/v1", kind="Book"))
        books = finder.resources.get(api_version=GROUP + "/v1", kind="Book")
        book = {"apiVersion": GROUP + "/v1", "kind": "Book", "metadata": {"name": "long"}}
        # This version takes what it applies as text.
        made = books.server_side_apply(json.dumps(dict(book, spec={"pages": 900})), name="long", namespace=HERE,
                                       field_manager="author")
        assert made.metadata.managedFields[0].operation == "Apply"
        books.status.patch({"status": {"lent": True}}, name="long", namespace=HERE,
                           content_type="application/merge-patch+json")
        for event in books.watch(namespace=HERE, resource_version=made.metadata.resourceVersion, timeout=30):
            assert event["type"] == "MODIFIED" and event["object"].status.lent
            break
    own = client.CustomObjectsApi()
    where = (GROUP, "v1", HERE, "books")
    assert refused(own.patch_namespaced_custom_object, *where, "long", {"spec": {"pages": 0}})["code"] == 422
    assert own.list_namespaced_custom_object(*where)["items"][0]["spec"] == {"pages": 900}
    own.delete_namespaced_custom_object(*where, "long")


@check
def elections():
    """one candidate is elected"""
    elected = threading.Event()
    lock = ConfigMapLock("election", HERE, "the-one")
    settings = electionconfig.Config(lock, lease_duration=15, renew_deadline=10, retry_period=2,
                                     onstarted_leading=elected.set, onstopped_leading=None)
    threading.Thread(target=leaderelection.LeaderElection(settings).run, daemon=True).start()
    assert elected.wait(30)
    record = client.CoreV1Api().read_namespaced_config_map("election", HERE).metadata.annotations
    assert "the-one" in record["control-plane.alpha.kubernetes.io/leader"]


@check
def rights():
    """who may do what is told"""
    review = client.AuthorizationV1Api().create_self_subject_access_review(client.V1SelfSubjectAccessReview(
        spec=client.V1SelfSubjectAccessReviewSpec(resource_attributes=client.V1ResourceAttributes(
            verb="delete", resource="nodes"))))
    assert review.status.allowed


def main():
    config.load_kube_config()
    core = client.CoreV1Api()
    core.create_namespace({"metadata": {"name": HERE}})
    eventually(lambda: core.list_namespaced_service_account(HERE).items)
    for number, function in enumerate(CHECKS, 1):
        try:
            function()
            print("ok %d - %s" % (number, function.__doc__), flush=True)
        except Skip as reason:
            print("ok %d - %s # SKIP %s" % (number, function.__doc__, reason), flush=True)
        except Exception:  # each is told, and the others are tried all the same
            trace = traceback.format_exc().strip().replace("\n", "\n# ")
            print("not ok %d - %s\n# %s" % (number, function.__doc__, trace), flush=True)
    print("1..%d" % len(CHECKS), flush=True)


main()
