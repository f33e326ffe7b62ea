"""AWS for the tests: moto's API at 127.0.0.1:4566, and the public addresses of its instances.

Usage, in a new network namespace: cloud.py FOLDER CALLER

A connection to an instance is passed to the Unix socket FOLDER/<instance id>-<port>, if a security group lets the
address CALLER in. Each line on standard input is a request in JSON, see `answer`. Each line on standard output is an
answer, or reports a call that has changed something; both come with all instances.
"""

import contextlib
import io
import ipaddress
import itertools
import json
import logging
import os
import socket
import subprocess
import sys
import threading
from urllib.parse import parse_qs

import boto3
from moto.core import DEFAULT_ACCOUNT_ID
from moto.ec2 import ec2_backends
from moto.ec2.exceptions import EC2ClientError
from moto.ec2.models import elastic_network_interfaces, instances, security_groups, subnets
from moto.moto_server.werkzeug_app import DomainDispatcherApplication, create_backend_app
from moto.ssm.models import SimpleSystemManagerBackend
from werkzeug.serving import make_server

FOLDER, CALLER = sys.argv[1], ipaddress.ip_address(sys.argv[2])
REGION = os.environ["AWS_DEFAULT_REGION"]
PORTS = (22, 80, 8080)

ec2 = ec2_backends[DEFAULT_ACCOUNT_ID][REGION]
moto = DomainDispatcherApplication(create_backend_app)
# moto isn't made for concurrent requests.
lock = threading.RLock()
# Ids of instances whose operating system is shutting down.
halting = set()


def around(owner, name):
    """Replaces a method of moto by a function that gets the original as its first argument."""
    original = getattr(owner, name)
    return lambda change: setattr(owner, name, lambda *args, **more: change(original, *args, **more))


numbers = itertools.count(1)
elastic_network_interfaces.random_public_ip = lambda: str(ipaddress.ip_address("127.200.0.0") + next(numbers))


@around(subnets.Subnet, "get_available_subnet_ip")
def unused_address(original, subnet, instance):
    """moto gives the next instance the address of a terminated one, which AWS rarely does."""
    subnet._unused_ips.clear()
    return original(subnet, instance)


@around(security_groups.SecurityGroupRule, "__init__")
def rule_without_ports(original, rule, backend, protocol, group, first, last, *args, **more):
    """moto fails on protocols without ports, such as ESP."""
    original(rule, backend, protocol, group, first or -1, last or -1, *args, **more)
    if first is None:
        rule.from_port = rule.to_port = None


# moto forgets the description of a rule that refers to a group.
security_groups.SecurityGroupRule.description = property(
    lambda rule: (rule.ip_range or rule.source_group).get("Description")
)


@around(SimpleSystemManagerBackend, "get_parameter")
def debian_image(original, backend, name):
    """Nobody can write below /aws, so tests publish Debian's images under another name."""
    return original(backend, "/debian" if name.startswith("/aws/service/debian/release/") else name)


@around(instances.Instance, "start")
def start_unless_stopping(original, instance):
    if instance._state.name == "stopping":
        raise EC2ClientError("IncorrectInstanceState", f"The instance '{instance.id}' can't be started in its state.")
    return instance._state if instance.is_running() else original(instance)


@around(instances.Instance, "terminate")
def delete_own_interface(original, instance):
    """AWS deletes the interface that it has created for an instance, unless told otherwise."""
    instance.nics[0].delete_on_termination = instance._state.name != "terminated"
    return original(instance)


def continue_halting():
    """An instance that shuts down is seen as running once more, then as stopping: a caller meets each state."""
    for instance in map(ec2.get_instance, list(halting)):
        if instance.is_running():
            instance._state.name, instance._state.code = "stopping", 64
        else:
            instance.stop()
            halting.remove(instance.id)
        report()


def described(instance):
    keys = ec2.key_pairs
    return {
        "id": instance.id,
        "name": ec2.tags.get(instance.id, {}).get("Name"),
        "state": instance._state.name,
        "image": instance.image_id,
        "privateAddress": instance.private_ip,
        "publicAddress": instance.public_ip,
        "userData": instance.user_data.decode(),
        "loginKey": keys[instance.key_name].material_public.decode() if instance.key_name in keys else "",
    }


def report(**line):
    with lock:
        print(json.dumps({**line, "instances": list(map(described, ec2.all_instances()))}, default=str), flush=True)


def api(environ, start_response):
    body = environ["wsgi.input"].read(int(environ.get("CONTENT_LENGTH") or 0))
    environ["wsgi.input"] = io.BytesIO(body)
    named = parse_qs(body.decode()).get("Action", [environ.get("HTTP_X_AMZ_TARGET", "").split(".")[-1]])[0]
    action = named or f"{environ['REQUEST_METHOD']} {environ['PATH_INFO']}"

    def respond(status, *more):
        # After a 500, Terraform's provider would try again for many minutes.
        return start_response("400 Bad Request" if status.startswith("5") else status, *more)

    with lock:
        response = list(moto(environ, respond))
        if action == "DescribeInstances":
            continue_halting()
        elif not action.lower().startswith(("describe", "get", "list")):
            report(call=action)
    return response


def lets_in(instance, port):
    groups = [*instance.security_groups, *instance.nics[0].group_set]
    return any(
        rule.ip_protocol == "tcp" and rule.from_port <= port <= rule.to_port and CALLER in ipaddress.ip_network(rule.cidr_ipv4)
        for group in groups
        for rule in ec2.get_security_group_from_id(group.id).ingress_rules
        if rule.cidr_ipv4
    )


def copy(source, target):
    with contextlib.suppress(OSError):
        while data := source.recv(65536):
            target.sendall(data)
    with contextlib.suppress(OSError):
        target.shutdown(socket.SHUT_RDWR)


def forward(client):
    address, port = client.getsockname()
    with lock:
        found = [one for one in ec2.all_instances() if one.public_ip == address and lets_in(one, port)]
    with client, socket.socket(socket.AF_UNIX) as machine, contextlib.suppress(OSError):
        client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        # Without an instance or a rule, AWS never answers.
        while not found:
            if not client.recv(65536):
                return
        machine.connect(f"{FOLDER}/{found[0].id}-{port}")
        in_background(copy, client, machine)
        copy(machine, client)


def accept(listener):
    while True:
        in_background(forward, listener.accept()[0])


def in_background(function, *args):
    threading.Thread(target=function, args=args, daemon=True).start()


clients = {}


def answer(request):
    """A request is {"halt": instance id}, or a call of boto3: {"service", "operation", "parameters"}."""
    if "halt" in request:
        with lock:
            return halting.add(request["halt"])
    service = request["service"]
    if service not in clients:
        clients[service] = boto3.client(service)
    return getattr(clients[service], request["operation"])(**request["parameters"])


def main():
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    logging.getLogger("werkzeug").setLevel(logging.ERROR)
    in_background(make_server("127.0.0.1", 4566, api, threaded=True).serve_forever)
    for port in PORTS:
        in_background(accept, socket.create_server(("", port)))
    for line in sys.stdin:
        try:
            report(answer=answer(json.loads(line)))
        except Exception as error:
            report(answer=None, error=str(error))


main()
