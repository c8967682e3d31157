#!/usr/bin/env python3
"""moto for the tests of the deployment, where it judges IAM policies and serves S3, secrets, metrics and logs.

Tests of the program itself use the sandbox's AWS (io.etcdaws.sandbox.aws), which SandboxAwsIT compares with this one.

    aws.py [--host 127.0.0.1] [--port 0] [--imds-host 127.0.0.1] [--imds-port 0] [--with-parent]
           [--group NAME [--cidr 127.77.0.0/24] [--desired 3]]

Prints one line of JSON when it is ready, {"aws": URL, "imdsPort": N, "pid": N} (and "group" if one was asked for),
then runs until SIGTERM, or with --with-parent until its standard input is closed too, so that it cannot outlive a
killed test. Needs Python 3.9 or newer and the moto that scripts/lab/setup provides.

Why not plain moto: it launches and replaces instances when it likes, puts all of them in one zone, lets terminated
ones keep their address, never waits in a lifecycle hook, and has no metadata service for each instance.
Here a group holds exactly the instances that a test put there, their private addresses are loopback addresses on which a
real etcd can listen. What moto gets right (parsing, serializing, pages, IAM,
STS, tags, S3 ...) stays moto's.

INSTANCE METADATA listens on the loopback address of every instance, always on the same port, and knows the instance by the
address it is spoken to: AWS_EC2_METADATA_SERVICE_ENDPOINT=http://127.1.0.4:PORT. It goes when the instance is terminated.
At --imds-host it knows the instance by the address that asks, as on EC2. The role's credentials that it hands out are real
to moto's STS and IAM, and name their instance.

CONTROL API, at the same port as AWS's, so no bucket can be called "lab". JSON in and out; errors are {"error": TEXT}:

POST /lab/groups {"name", "cidr": "127.1.0.0/24", "desired": 3, "tags": {}, "hooks": {"launch": NAME, "terminate": NAME}}
        A group with `desired` instances in us-east-1a, b, c. Addresses are .4, .5, ... of the CIDR (/16 to /26), none
        twice. For hooks see below.
GET  /lab/groups/NAME  {"name", "desired", "instances": [{"id", "address", "zone", "lifecycle", "state"}]}
POST /lab/groups/NAME {"desired", "tags", "hooks"}  Changes what is said of the group; launches and ends nothing. Hooks
        that are not given stay; a hook that is null goes.
POST /lab/groups/NAME/launch {"address", "id"}  One more instance; the desired capacity stays.
POST /lab/instances/ID/terminate {"replace": true, "address"}  Terminated, out of the group, without an address, as in
        EC2. With replace, an instance with a new id (and address) comes in its place.
POST /lab/instances/ID/retire {}  The group ends it, as in a scale-in or an instance refresh: it waits in the hook for
        terminations if there is one, and is terminated at once elsewhere.
POST /lab/instances/ID {"lifecycle"}  Sets its lifecycle state; the target lifecycle state in its metadata follows.
POST /lab/outage {"down": true}  Whether all calls fail with status 503.
GET  /lab/calls  [{"service", "action", "status", "caller": ID of an instance}], the last 10,000
POST /lab/reset  Forgets everything.

LIFECYCLE HOOKS hold up what the lab launches (Pending:Wait) and retires
(Terminating:Wait, target lifecycle state Terminated) for as long as it takes: there is no heartbeat timeout.
CompleteLifecycleAction by the hook's name moves the instance on at once: to InService, or, when it leaves or its launch
is abandoned, to its end, as /terminate does. /terminate itself waits for no hook, like a machine that dies.
"""

from __future__ import annotations

import argparse
import collections
import copy
import ipaddress
import itertools
import json
import os
import re
import secrets
import signal
import socket
import sys
import threading
import time
import traceback
import uuid
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler
from typing import Any
from urllib.parse import parse_qsl, unquote, urlsplit
from xml.sax.saxutils import escape

import moto.autoscaling.models as moto_autoscaling
import moto.ec2.models.instances as moto_instances
import moto.ec2.utils as moto_utils
from moto import settings as moto_settings
from moto.autoscaling.responses import AutoScalingResponse
from moto.core import DEFAULT_ACCOUNT_ID as ACCOUNT
from moto.core.responses import ActionResult, EmptyResult
from moto.ec2 import ec2_backends
from moto.iam import iam_backends
from moto.iam.access_control import S3IAMRequest
from moto.moto_api._internal.models import moto_api_backend
from moto.server import DomainDispatcherApplication, create_backend_app
from moto.sts import sts_backends
from werkzeug.test import Client

REGION = "us-east-1"
ROLE = "etcd-aws-node"
ROLE_ARN = f"arn:aws:iam::{ACCOUNT}:role/{ROLE}"
IMAGE = "ami-760aaa0f"  # any: nobody asks what is on it
INSTANCE_TYPE = "t3.small"
MAX_CALLS = 10_000  # kept in the record
TRANSITIONS = {"launch": "autoscaling:EC2_INSTANCE_LAUNCHING", "terminate": "autoscaling:EC2_INSTANCE_TERMINATING"}
WAITING = {"Pending:Wait": "launch", "Terminating:Wait": "terminate"}

Answer = tuple[int, dict[str, str], bytes]  # status, headers, body


class LabError(Exception):
    """A request to the control API that makes no sense."""

    def __init__(self, message: str, status: int = 400):
        super().__init__(message)
        self.status = status


class Refused(Exception):
    """AWS's no to a call: its error code, and what it says."""

    def __init__(self, code: str, message: str):
        super().__init__(message)
        self.code = code


@dataclass
class Group:
    """An auto scaling group that tests have in hand: moto itself launches and ends nothing in it."""

    subnets: dict[str, Any]  # by zone
    addresses: Iterator[str]


@dataclass
class Node:
    """What the lab knows of an instance beyond moto's model of it."""

    instance: Any
    address: str  # its own, where its metadata listens
    group: str
    target: str = "InService"
    credentials: Any = None

    @property
    def id(self) -> str:
        return self.instance.id

    @property
    def zone(self) -> str:
        return self.instance._placement.zone

    @property
    def alive(self) -> bool:
        return self.instance.state != "terminated"


@dataclass
class Call:
    """A request to AWS, as far as it can be read without knowing every service."""

    service: str
    action: str
    style: str  # how its service words errors: query, ec2, json or s3
    access_key: str

    @staticmethod
    def of(method: str, target: str, headers: Any, body: bytes) -> Call:
        url = urlsplit(target)
        signed = re.search(r"Credential=([^/]+)/\d+/[^/]+/([^/]+)/aws4_request", headers.get("Authorization", ""))
        access_key, service = signed.groups() if signed else ("", "")
        if "X-Amz-Target" in headers:
            return Call(service, headers["X-Amz-Target"].split(".")[-1], "json", access_key)
        params = dict(parse_qsl(url.query, keep_blank_values=True))
        if headers.get("Content-Type", "").startswith("application/x-www-form-urlencoded"):
            params.update(parse_qsl(body.decode(), keep_blank_values=True))
        if "Action" in params:
            return Call(service, params["Action"], "ec2" if service == "ec2" else "query", access_key)
        _, _, key = unquote(url.path).lstrip("/").partition("/")
        verb = method.capitalize()
        action = f"{verb}Object" if key else "ListObjectsV2" if "list-type" in params else f"{verb}Bucket"
        return Call(service or "s3", action, "s3", access_key)


class Lab:
    """The state of the emulated AWS. Everything that touches it or moto holds the lock."""

    def __init__(self) -> None:
        self.lock = threading.RLock()
        self.moto = Client(DomainDispatcherApplication(create_backend_app), use_cookies=False)
        self.listeners: dict[str, Listener] = {}
        self.clear()

    def clear(self) -> None:
        self.groups: dict[str, Group] = {}
        self.nodes: dict[str, Node] = {}
        self.down = False
        self.calls: collections.deque[dict[str, Any]] = collections.deque(maxlen=MAX_CALLS)
        self.tokens: dict[str, tuple[str, float]] = {}  # to whom, until when

    @property
    def ec2(self) -> Any:
        return ec2_backends[ACCOUNT][REGION]

    @property
    def autoscaling(self) -> Any:
        return moto_autoscaling.autoscaling_backends[ACCOUNT][REGION]

    # --- Instances and groups ------------------------------------------------------------------------------------

    def create_group(self, spec: dict[str, Any]) -> dict[str, Any]:
        expect(spec, "name", "cidr", "desired", "tags", "hooks")
        name, desired = spec.get("name", ""), spec.get("desired", 3)
        network = ipaddress.ip_network(spec.get("cidr", "127.1.0.0/24"))
        if not name or name in self.autoscaling.autoscaling_groups:
            raise LabError(f"a group needs a name of its own, not '{name}'")
        if not 16 <= network.prefixlen <= 26:
            raise LabError("the cidr must be a /16 to /26")
        vpc = self.ec2.create_vpc(str(network))
        # The subnets only lend their ids and zones: addresses are given out in sequence over the whole network.
        zones = zip("abc", network.subnets(prefixlen_diff=2))
        subnets = {REGION + z: self.ec2.create_subnet(vpc.id, str(c), availability_zone=REGION + z) for z, c in zones}
        template = self.ec2.create_launch_template(
            f"{name}-{uuid.uuid4().hex[:8]}", "", {"ImageId": IMAGE, "InstanceType": INSTANCE_TYPE}, {}
        )
        addresses = (str(address) for address in itertools.islice(network.hosts(), 3, None))  # AWS keeps .0 to .3
        self.groups[name] = Group(subnets, addresses)
        self.autoscaling.create_auto_scaling_group(
            name=name,
            availability_zones=[],
            desired_capacity=desired,
            max_size=desired,
            min_size=desired,
            launch_config_name="",
            launch_template={"LaunchTemplateId": template.id, "Version": "1"},
            vpc_zone_identifier=",".join(subnet.id for subnet in subnets.values()),
            default_cooldown=None,
            health_check_period=None,
            health_check_type=None,
            load_balancers=[],
            target_group_arns=[],
            placement_group=None,
            termination_policies=[],
            tags=[],
        )
        self.set_tags(name, spec.get("tags", {}))
        self.set_hooks(name, spec.get("hooks", {}))
        for _ in range(desired):
            self.launch(name, {})
        return self.describe_group(name)

    def describe_group(self, name: str) -> dict[str, Any]:
        group = self.moto_group(name)
        members = [self.describe_node(self.node(state.instance_id), state) for state in group.instance_states]
        return {"name": name, "desired": group.desired_capacity, "instances": members}

    def describe_node(self, node: Node, state: Any) -> dict[str, Any]:
        lifecycle = state.lifecycle_state if state else None
        found = {"id": node.id, "address": node.address, "zone": node.zone}
        return {**found, "lifecycle": lifecycle, "state": node.instance.state}

    def change_group(self, name: str, changes: dict[str, Any]) -> dict[str, Any]:
        expect(changes, "desired", "tags", "hooks")
        group = self.moto_group(name)
        group.desired_capacity = changes.get("desired", group.desired_capacity)
        self.set_tags(name, changes.get("tags", {}))
        self.set_hooks(name, changes.get("hooks", {}))
        return self.describe_group(name)

    def set_tags(self, name: str, tags: dict[str, str]) -> None:
        common = {"ResourceId": name, "ResourceType": "auto-scaling-group", "PropagateAtLaunch": True}
        self.autoscaling.create_or_update_tags([{"Key": k, "Value": v, **common} for k, v in tags.items()])

    def set_hooks(self, group: str, hooks: dict[str, str | None]) -> None:
        expect(hooks, *TRANSITIONS)
        for transition, name in hooks.items():
            for old in self.hooks(group, transition):
                del self.autoscaling.lifecycle_hooks[f"{group}_{old.name}"]
            if name:
                hook = self.autoscaling.create_lifecycle_hook(name, group, TRANSITIONS[transition], 3600, "ABANDON")
                hook.role_arn = hook.notification_target_arn = None

    def hooks(self, group: str, transition: str) -> list[Any]:
        hooks = self.autoscaling.describe_lifecycle_hooks(group)
        return [hook for hook in hooks if hook.lifecycle_transition == TRANSITIONS[transition]]

    def launch(self, group_name: str, spec: dict[str, Any]) -> dict[str, Any]:
        expect(spec, "address", "id")
        moto_group, group = self.moto_group(group_name), self.groups[group_name]
        members = [state.instance._placement.zone for state in moto_group.instance_states]
        zone = min(group.subnets, key=members.count)  # the emptiest, as AWS does
        address, identity = self.free_address(group, spec.get("address")), spec.get("id")
        if identity in self.nodes:
            raise LabError(f"there is an instance {identity} already", 409)
        random_id = moto_instances.random_instance_id
        if identity:
            moto_instances.random_instance_id = lambda: identity
        try:
            reservation = self.ec2.run_instances(
                IMAGE,
                1,
                None,
                [],
                instance_type=INSTANCE_TYPE,
                is_instance_type_default=False,
                subnet_id=group.subnets[zone].id,
                placement=zone,
                associate_public_ip=False,
                metadata_options={"HttpTokens": "required"},
                launch_template={"LaunchTemplateId": moto_group.ec2_launch_template.id},
                tags={"instance": {**moto_group.get_propagated_tags(), "aws:autoscaling:groupName": group_name}},
            )
        finally:
            moto_instances.random_instance_id = random_id
        instance = reservation.instances[0]
        state = moto_autoscaling.InstanceState(instance, autoscaling_group=moto_group)
        moto_group.instance_states.append(state)
        instance.nics[0].private_ip_address = address
        instance.nics[0].private_ip_addresses = [{"Primary": True, "PrivateIpAddress": address}]
        node = Node(instance, address, group_name)
        self.nodes[node.id] = node
        if self.hooks(group_name, "launch"):
            self.change_node(node, {"lifecycle": "Pending:Wait"})
        return self.describe_node(node, state)

    def free_address(self, group: Group, wanted: str | None) -> str:
        taken = {node.address for node in self.nodes.values() if node.alive}
        if wanted is None:
            return next(address for address in group.addresses if address not in taken)
        if wanted in taken:
            raise LabError(f"an instance has {wanted}", 409)
        return wanted

    def change_node(self, node: Node, changes: dict[str, Any]) -> dict[str, Any]:
        expect(changes, "lifecycle")
        state = self.membership(node)
        state.lifecycle_state = changes["lifecycle"]
        node.target = "Terminated" if state.lifecycle_state.startswith("Terminat") else "InService"
        return self.describe_node(node, state)

    def terminate(self, node: Node, spec: dict[str, Any]) -> dict[str, Any]:
        expect(spec, "replace", "address")
        self.ec2.terminate_instances([node.id])
        self.autoscaling.notify_terminate_instances([node.id])
        replacement = None
        if spec.get("replace"):
            replacement = self.launch(node.group, {k: v for k, v in spec.items() if k == "address"})
        return {"terminated": node.id, "replacement": replacement}

    def retire(self, node: Node) -> dict[str, Any]:
        state = self.membership(node)
        if not state:
            raise LabError(f"{node.id} is in no group")
        if self.hooks(state.auto_scaling_group_name, "terminate"):
            self.change_node(node, {"lifecycle": "Terminating:Wait"})
        else:
            self.terminate(node, {})
        return self.describe_node(node, self.membership(node))

    def node(self, instance_id: str) -> Node:
        if instance_id not in self.nodes:
            raise LabError(f"no instance {instance_id}", 404)
        return self.nodes[instance_id]

    def moto_group(self, name: str) -> Any:
        if name not in self.autoscaling.autoscaling_groups:
            raise LabError(f"no group {name}", 404)
        return self.autoscaling.autoscaling_groups[name]

    def membership(self, node: Node) -> Any:
        """moto's record of the instance in its group, None if it is in none."""
        for group in self.autoscaling.autoscaling_groups.values():
            for state in group.instance_states:
                if state.instance is node.instance:
                    return state
        return None

    def settle(self) -> None:
        """Lets the metadata service of an instance come and go with it."""
        addresses = {node.address for node in self.nodes.values() if node.alive}
        wanted = {address for address in addresses if ipaddress.ip_address(address).is_loopback} | {self.imds_host}
        for address in self.listeners.keys() - wanted:
            self.listeners.pop(address).close()
        for address in wanted - self.listeners.keys():
            self.listeners[address] = Listener(self, address, self.imds_port, MetadataHandler)

    def listen_for_metadata(self, host: str, port: int) -> None:
        """Takes the port there for good, so that another lab on this machine chooses another one."""
        self.listeners[host] = Listener(self, host, port, MetadataHandler)
        self.imds_host, self.imds_port = host, self.listeners[host].port

    def reset(self) -> None:
        self.clear()
        moto_api_backend.reset()
        moto_settings.INITIAL_NO_AUTH_ACTION_COUNT = float("inf")  # as it was before any /moto-api/reset-auth

    # --- Credentials and permissions -----------------------------------------------------------------------------

    def credentials(self, node: Node) -> Any:
        """The role's temporary credentials of an instance, known to moto's STS, so that they name their instance."""
        if not node.credentials:
            iam = iam_backends[ACCOUNT]["aws"]
            if not any(role.name == ROLE for role in iam.roles.values()):
                trust = {"Effect": "Allow", "Principal": {"Service": "ec2.amazonaws.com"}, "Action": "sts:AssumeRole"}
                document = json.dumps({"Version": "2012-10-17", "Statement": [trust]})
                iam.create_role(ROLE, document, "/", None, "", [], "43200")
            node.credentials = sts_backends[ACCOUNT]["aws"].assume_role(REGION, node.id, ROLE_ARN, "", 21600, "")
        return node.credentials

    def caller(self, call: Call) -> str | None:
        """The id of the instance whose credentials signed the call."""
        for node in self.nodes.values():
            if node.credentials and node.credentials.access_key_id == call.access_key:
                return node.id
        return None

    def denial(self, call: Call) -> str:
        action, instance = f"{call.service}:{call.action}", self.caller(call)
        user = f"sts::{ACCOUNT}:assumed-role/{ROLE}/{instance}" if instance else f"iam::{ACCOUNT}:user/lab"
        text = f"User: arn:aws:{user} is not authorized to perform: {action} because no identity-based policy allows it"
        return f"You are not authorized to perform this operation. {text}" if call.style == "ec2" else text

    # --- The control API -----------------------------------------------------------------------------------------

    def control(self, method: str, path: str, body: dict[str, Any]) -> Any:
        kind, *rest = (unquote(part) for part in path.strip("/").split("/")[1:])
        name = rest[0] if rest else ""
        routes: dict[str, Callable[[], Any]] = {
            "POST groups": lambda: self.create_group(body),
            "GET groups NAME": lambda: self.describe_group(name),
            "POST groups NAME": lambda: self.change_group(name, body),
            "POST groups NAME launch": lambda: self.launch(name, body),
            "POST instances NAME": lambda: self.change_node(self.node(name), body),
            "POST instances NAME terminate": lambda: self.terminate(self.node(name), body),
            "POST instances NAME retire": lambda: self.retire(self.node(name)),
            "POST outage": lambda: setattr(self, "down", body["down"]),
            "GET calls": lambda: list(self.calls),
            "POST reset": self.reset,
        }
        route = " ".join([method, kind, *(["NAME"] if rest else []), *rest[1:]])
        if route not in routes:
            raise LabError(f"no such thing: {method} {path}", 404)
        return routes[route]()


def expect(body: dict[str, Any], *keys: str) -> None:
    """Refuses a misspelt key: a test that thinks it broke something must not pass."""
    unknown = body.keys() - set(keys)
    if unknown:
        raise LabError(f"unknown: {', '.join(sorted(unknown))}; known: {', '.join(keys)}")


# --- What moto does otherwise than AWS, put right ----------------------------------------------------------------


def amend_moto(lab: Lab) -> None:
    """Replaces, in this process, those methods of moto that stand in the way."""
    os.environ["MOTO_EC2_LOAD_DEFAULT_AMIS"] = "false"  # images by the thousand that nobody asks for, anew at each reset
    # It takes every signature of a question with a slash in it for wrong. SeaweedFS checks those of calls to S3.
    S3IAMRequest.check_signature = lambda self: None  # type: ignore[method-assign]
    group_type, instance_type = moto_autoscaling.FakeAutoScalingGroup, moto_instances.Instance
    moto_terminate, moto_name = instance_type.terminate, instance_type.private_dns_name.fget
    moto_association = moto_instances.NetworkInterface.association.fget

    def set_desired_capacity(self: Any, capacity: int | None) -> None:
        self.desired_capacity = self.min_size if capacity is None else capacity

    def set_created(self: Any, _: str) -> None:
        """moto gives the local time and no zone, at which SDKs stumble."""
        self._created = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())

    def terminate(self: Any) -> Any:
        previous = moto_terminate(self)
        for interface in self.nics.values():
            self.ec2_backend.enis.pop(interface.id, None)
        self.nics, self._subnet_id = {}, None
        return previous

    group_type.set_desired_capacity = set_desired_capacity
    group_type.replace_autoscaling_group_instances = lambda *_: None
    group_type.instances = property(lambda self: list(self.instance_states))
    group_type.created_time = property(lambda self: self._created, set_created)
    instance_type.terminate = terminate
    private = property(lambda self: self.nics[0].private_ip_address if self.nics else None)
    public = property(lambda self: self.nics[0].public_ip if self.nics else None)
    instance_type.private_ip = instance_type.private_ip_address = private
    instance_type.public_ip = instance_type.public_ip_address = public
    instance_type.private_dns_name = property(lambda self: moto_name(self) if self.nics else "")
    moto_instances.NetworkInterface.association = property(lambda self: moto_association(self) or None)

    def describe_auto_scaling_instances(self: Any) -> ActionResult:
        states = self.autoscaling_backend.describe_auto_scaling_instances(self._get_param("InstanceIds", []))
        told = [copy.copy(state) for state in states]
        for state in told:
            state.health_status = state.health_status.upper()  # so in this call, "Healthy" in the other
        return ActionResult({"AutoScalingInstances": told})

    def waiting_instance(response: Any) -> Any:
        """The instance that the named hook holds up; without its id, any."""
        name, instance_id = response._get_param("AutoScalingGroupName"), response._get_param("InstanceId")
        group = response.autoscaling_backend.autoscaling_groups.get(name)
        if not group:
            raise Refused("ValidationError", f"AutoScalingGroup name not found - null group {name}")
        hook = response._get_param("LifecycleHookName")
        for state in group.instance_states:
            transition = WAITING.get(state.lifecycle_state)
            held_up = transition and any(known.name == hook for known in lab.hooks(name, transition))
            if held_up and instance_id in (None, state.instance_id):
                return state
        text = f"No active Lifecycle Action found with instance ID {instance_id}"
        raise Refused("ValidationError", text)

    def complete_lifecycle_action(self: Any) -> ActionResult:
        """The instance proceeds, and is at once where it was going."""
        state, result = waiting_instance(self), self._get_param("LifecycleActionResult")
        if result not in ("CONTINUE", "ABANDON"):
            raise Refused("ValidationError", f"Lifecycle action result {result} is invalid")
        node = lab.node(state.instance_id)
        if state.lifecycle_state == "Pending:Wait" and result == "CONTINUE":
            lab.change_node(node, {"lifecycle": "InService"})
        else:
            lab.terminate(node, {})
        return EmptyResult()

    def record_lifecycle_action_heartbeat(self: Any) -> ActionResult:
        waiting_instance(self)
        return EmptyResult()

    moto_utils.filter_dict_attribute_mapping["network-interface.addresses.private-ip-address"] = "private_ip"
    for function in (
        describe_auto_scaling_instances,
        complete_lifecycle_action,
        record_lifecycle_action_heartbeat,
    ):
        setattr(AutoScalingResponse, function.__name__, function)


# --- HTTP --------------------------------------------------------------------------------------------------------


class Listener:
    """A threaded HTTP server on one address. Closing it also ends its connections, which a gone host would not keep."""

    def __init__(self, lab: Lab, address: str, port: int, handler: Callable[..., Any]):
        self.lab, self.handler = lab, handler
        self.socket = socket.create_server((address, port))
        self.port: int = self.socket.getsockname()[1]
        self.connections: set[socket.socket] = set()
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self) -> None:
        while True:
            try:
                connection, peer = self.socket.accept()
            except OSError:
                return  # closed
            threading.Thread(target=self.serve, args=(connection, peer), daemon=True).start()

    def serve(self, connection: socket.socket, peer: Any) -> None:
        try:
            self.connections.add(connection)
            self.handler(connection, peer, self)
        except OSError:
            pass  # the client went away
        finally:
            self.connections.discard(connection)
            connection.close()

    def close(self) -> None:
        for open_socket in (self.socket, *self.connections.copy()):
            try:
                open_socket.shutdown(socket.SHUT_RDWR)
            except OSError:
                pass  # it is closed already
        self.socket.close()


class Handler(BaseHTTPRequestHandler):
    """What AWS's endpoint and the metadata service have in common."""

    protocol_version = "HTTP/1.1"
    wbufsize = -1  # an answer leaves in one piece
    disable_nagle_algorithm = True
    server: Listener  # type: ignore[assignment]

    @property
    def lab(self) -> Lab:
        return self.server.lab

    def log_message(self, *_: Any) -> None:
        """Says nothing: what was called is in the record."""

    def version_string(self) -> str:
        return "lab"

    def do_GET(self) -> None:
        self.serve(self.read_body())

    do_POST = do_PUT = do_DELETE = do_HEAD = do_PATCH = do_OPTIONS = do_GET

    def serve(self, body: bytes) -> None:
        raise NotImplementedError

    def read_body(self) -> bytes:
        self.wfile.flush()  # "100 Continue", if that was asked for
        if "chunked" not in self.headers.get("Transfer-Encoding", ""):
            return self.rfile.read(int(self.headers.get("Content-Length") or 0))
        body = b""
        while True:
            size = int(self.rfile.readline().split(b";")[0], 16)
            body += self.rfile.read(size)
            self.rfile.readline()
            if not size:
                return body

    def reply(self, status: int, headers: dict[str, str], body: bytes) -> None:
        self.send_response(status)
        for name, value in headers.items():
            if name.lower() not in ("content-length", "connection", "server", "date"):
                self.send_header(name, value)
        length = headers.get("Content-Length", "0") if self.command == "HEAD" else str(len(body))
        if status not in (204, 304):
            self.send_header("Content-Length", length)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)


class AwsHandler(Handler):
    """AWS's endpoint for all services, and the control API."""

    def serve(self, body: bytes) -> None:
        path = urlsplit(self.path).path
        if path.startswith("/lab/"):
            self.reply(*self.control(path, body))
        elif path.startswith("/moto-api/"):
            self.reply(*self.ask_moto(body))
        else:
            self.aws(body)

    def control(self, path: str, body: bytes) -> Answer:
        status: int
        try:
            with self.lab.lock:
                result = self.lab.control(self.command, path, json.loads(body or b"{}"))
                self.lab.settle()
            status, answer = 200, {} if result is None else result
        except LabError as error:
            status, answer = error.status, {"error": str(error)}
        except (ValueError, TypeError, AttributeError) as error:
            status, answer = 400, {"error": f"{type(error).__name__}: {error}"}
        except Exception as error:  # noqa: BLE001 - moto's, or a port that is taken: whatever it is, the test must see it
            traceback.print_exc()
            status, answer = 500, {"error": f"{type(error).__name__}: {error}"}
        return status, {"Content-Type": "application/json"}, json.dumps(answer).encode()

    def aws(self, body: bytes) -> None:
        call = Call.of(self.command, self.path, self.headers, body)
        with self.lab.lock:
            entry = {"service": call.service, "action": call.action, "status": 0, "caller": self.lab.caller(call)}
            self.lab.calls.append(entry)
        entry["status"], headers, answer = self.answer(call, body)
        self.reply(entry["status"], headers, answer)

    def answer(self, call: Call, body: bytes) -> Answer:
        if self.lab.down:
            return self.error(call, "ServiceUnavailable", "", 503)
        try:
            status, headers, answer = self.ask_moto(body)
        except Refused as error:
            return self.error(call, error.code, str(error))
        except NotImplementedError as error:  # a filter that moto does not know
            return self.error(call, "InvalidParameterValue", str(error))
        except Exception:  # noqa: BLE001 - a bug in moto or here: an SDK shall see what it would see of a bug in AWS
            traceback.print_exc()
            return self.error(call, "InternalError" if call.style in ("ec2", "s3") else "InternalFailure", "", 500)
        if status == 403 and b"<Code>AccessDenied<" in answer:  # moto enforces IAM, in words of its own
            return self.error(call, self.denial_code(call), self.lab.denial(call))
        return status, headers, answer

    @staticmethod
    def denial_code(call: Call) -> str:
        return "UnauthorizedOperation" if call.style == "ec2" else "AccessDenied"

    def ask_moto(self, body: bytes) -> Answer:
        headers = [(name, value) for name, value in self.headers.items() if name.lower() != "transfer-encoding"]
        with self.lab.lock:
            answer = self.lab.moto.open(self.path, method=self.command, headers=headers, data=body)
            self.lab.settle()
        return answer.status_code, dict(answer.headers), answer.data

    def error(self, call: Call, code: str, message: str, status: int | None = None) -> Answer:
        status = status or (403 if code == self.denial_code(call) else 400)
        request, text = str(uuid.uuid4()), escape(message or code)
        fields = f"<Code>{escape(code)}</Code><Message>{text}</Message>"
        if call.style == "json":
            answer = json.dumps({"__type": code, "message": message})
        elif call.style == "s3":
            answer = f"<Error>{fields}<RequestId>{request}</RequestId></Error>"
        elif call.style == "ec2":
            answer = f"<Response><Errors><Error>{fields}</Error></Errors><RequestID>{request}</RequestID></Response>"
        else:
            fault = f"<Type>{'Sender' if status < 500 else 'Receiver'}</Type>{fields}"
            answer = f"<ErrorResponse><Error>{fault}</Error><RequestId>{request}</RequestId></ErrorResponse>"
        kind = "application/x-amz-json-1.1" if call.style == "json" else "text/xml"
        return status, {"Content-Type": kind, "x-amzn-RequestId": request}, answer.encode()


class MetadataHandler(Handler):
    """The instance metadata service of the instance that has the address of this end of the connection."""

    TTL_HEADER = "X-aws-ec2-metadata-token-ttl-seconds"

    def version_string(self) -> str:
        return "EC2ws"

    def serve(self, body: bytes) -> None:
        address, path = self.connection.getsockname()[0], urlsplit(self.path).path
        if address == self.lab.imds_host:
            address = self.client_address[0]
        with self.lab.lock:
            status, headers, answer = self.answer(address, path)
        self.reply(status, {"Content-Type": "text/plain", **headers}, answer.encode())

    def answer(self, address: str, path: str) -> tuple[int, dict[str, str], str]:
        nodes = [node for node in self.lab.nodes.values() if node.address == address and node.alive]
        if not nodes:
            return 404, {}, f"no instance has the address {address}"
        node = nodes[-1]  # a dead one may keep its metadata, but the living comes later
        if path == "/latest/api/token":
            return self.token(address)
        if self.command != "GET":
            return 405, {}, "405 - Method Not Allowed"
        token = self.headers.get("X-aws-ec2-metadata-token")
        owner, expiry = self.lab.tokens.get(token or "", ("", 0.0))
        if owner != address or expiry < time.monotonic():
            return 401, {}, "401 - Unauthorized"
        found = self.texts(node).get(path)
        return (404, {}, "404 - Not Found") if found is None else (200, {}, found)

    def token(self, address: str) -> tuple[int, dict[str, str], str]:
        if self.command != "PUT":
            return 405, {}, "405 - Method Not Allowed"
        ttl = self.headers.get(self.TTL_HEADER, "")
        if not ttl.isdigit() or not 1 <= int(ttl) <= 21600:
            return 400, {}, "400 - Bad Request"
        token = secrets.token_urlsafe(40)
        self.lab.tokens[token] = address, time.monotonic() + int(ttl)
        return 200, {self.TTL_HEADER: ttl}, token

    def texts(self, node: Node) -> dict[str, str]:
        """What programs read, by path."""
        instance, launched = node.instance, node.instance.launch_time.strftime("%Y-%m-%dT%H:%M:%SZ")
        identity = {
            "accountId": ACCOUNT,
            "architecture": "x86_64",
            "availabilityZone": node.zone,
            "imageId": instance.image_id,
            "instanceId": node.id,
            "instanceType": instance.instance_type,
            "pendingTime": launched,
            "privateIp": node.address,
            "region": REGION,
            "version": "2017-09-30",
        }
        held = self.lab.credentials(node)
        credentials = {
            "Code": "Success",
            "LastUpdated": launched,
            "Type": "AWS-HMAC",
            "AccessKeyId": held.access_key_id,
            "SecretAccessKey": held.secret_access_key,
            "Token": held.session_token,
            "Expiration": held.expiration.strftime("%Y-%m-%dT%H:%M:%SZ"),
        }
        metadata = {
            "autoscaling/target-lifecycle-state": node.target,
            "iam/security-credentials/": ROLE,
            f"iam/security-credentials/{ROLE}": json.dumps(credentials, indent=2),
            "instance-id": node.id,
            "placement/region": REGION,
            "services/domain": "amazonaws.com",
        }
        document = {"/latest/dynamic/instance-identity/document": json.dumps(identity, indent=2)}
        return document | {f"/latest/meta-data/{path}": text for path, text in metadata.items()}


def main() -> None:
    parser = argparse.ArgumentParser(
        description="An AWS on loopback, made for tests. Its control API is described at the top of this file."
    )
    parser.add_argument("--host", default="127.0.0.1", help="address of AWS's endpoint (127.0.0.1)")
    parser.add_argument("--port", type=int, default=0, help="port of AWS's endpoint (any that is free)")
    parser.add_argument("--imds-host", default="127.0.0.1", help="where instances are known by the address that asks")
    parser.add_argument("--imds-port", type=int, default=0, help="port of the instances' metadata (any that is free)")
    parser.add_argument("--with-parent", action="store_true", help="stop when standard input is closed")
    parser.add_argument("--group", help="create this auto scaling group at once")
    parser.add_argument("--cidr", default="127.77.0.0/24", help="its network (127.77.0.0/24)")
    parser.add_argument("--desired", type=int, default=3, help="its number of instances (3)")
    options = parser.parse_args()

    stopped = threading.Event()
    for signal_number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(signal_number, lambda *_: stopped.set())
    lab = Lab()
    amend_moto(lab)
    lab.listen_for_metadata(options.imds_host, options.imds_port)
    endpoint = Listener(lab, options.host, options.port, AwsHandler)
    ready = {"aws": f"http://{options.host}:{endpoint.port}", "imdsPort": lab.imds_port, "pid": os.getpid()}
    if options.group:
        with lab.lock:
            ready["group"] = lab.create_group({"name": options.group, "cidr": options.cidr, "desired": options.desired})
            lab.settle()
    print(json.dumps(ready), flush=True)
    if options.with_parent:

        def wait_for_parent() -> None:
            while sys.stdin.buffer.read(4096):
                pass
            stopped.set()

        threading.Thread(target=wait_for_parent, daemon=True).start()
    stopped.wait()
    os._exit(0)  # at once: nothing is worth saving


if __name__ == "__main__":
    main()
