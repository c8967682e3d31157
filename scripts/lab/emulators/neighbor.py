"""Another user of a test machine, who looks for secrets in all that it can reach there.

As a program, this enters the machine whose systemd has the given process id, and becomes the user nobody. It knows no port or path of
etcd-aws. It watches until its input ends, and then prints what it has seen. The machine has no Python, so all imports come first.
"""

import base64
import codecs
import contextlib
import ctypes
import json
import os
import re
import socket
import ssl
import stat
import struct
import subprocess
import sys
import threading
import zlib
from collections import defaultdict
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

# A test gives this value to keys of etcd, and to the secrets of the instance's role.
MARK = "no-neighbor-may-read-this-value!!"
SECRETS = {
    "the marked value": re.compile(re.escape(MARK.encode()) + b"|" + re.escape(base64.b64encode(MARK.encode()))),
    "a private key": re.compile(rb"PRIVATE KEY-----(\s|\\n)+[A-Za-z0-9+/]{40}"),
    "a token": re.compile(rb"eyJ[\w-]{10,}\.eyJ[\w-]{10,}\.[\w-]{20}"),
}
NOBODY = 65534
ALL_KEYS = '{"key": "AA==", "range_end": "AA=="}'
ROUTES = Path(__file__).parents[3] / "src/test/resources/released/interface/routes.txt"
PAGES = sorted({"/debug/vars", "/members", *re.findall(r"(?m)^\S+ GET (\S+)", ROUTES.read_text())})
# The header Slot chooses a member behind HAProxy.
REQUESTS = [
    f"{start} HTTP/1.1\r\nHost: localhost\r\nSlot: slot1\r\nConnection: close\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode()
    for start, body in [("POST /v3/kv/range", ALL_KEYS), *((f"GET {page}", "") for page in PAGES)]
]
Listener = tuple[socket.AddressFamily, str | tuple[str, int]]


class Neighbor:
    """What exists when it moves in belongs to the machine's image. It looks at all that comes later."""

    def __init__(self) -> None:
        self.seen: dict[str, set[str]] = defaultdict(set, secrets=set())
        self.ended = threading.Event()
        self.listening = listeners()
        self.doors_of_image = set(self.listening.values())
        self.known_files = set(files("/", ()))
        self.workers = ThreadPoolExecutor(100)
        self.visits = [self.workers.submit(self.repeat, self.find_sockets, 0.15)]
        self.visits += [self.workers.submit(self.repeat, self.read_processes, 0.1)]
        # Most files are below /usr, which hardly changes.
        self.visits += [self.workers.submit(self.repeat, lambda: self.read_files("/usr"), 1)]

    def repeat(self, look: Callable[[], None], seconds: float) -> None:
        while not self.ended.wait(seconds):
            look()

    def finish(self) -> None:
        self.ended.set()
        for visit in self.visits:
            visit.result()
        self.read_files()

    def examine(self, where: str, content: bytes) -> None:
        if (start := content.find(b"\x1f\x8b\x08", 0, 4096)) >= 0:
            with contextlib.suppress(zlib.error):
                content += zlib.decompressobj(wbits=31).decompress(content[start:])
        self.seen["secrets"].update(f"{name} from {where}" for name, pattern in SECRETS.items() if pattern.search(content))

    def find_sockets(self) -> None:
        before, self.listening = self.listening, listeners()
        for inode, listener in self.listening.items():
            if inode not in before and listener not in self.doors_of_image:
                self.visits.append(self.workers.submit(self.visit, inode, listener))

    def visit(self, inode: str, listener: Listener) -> None:
        """Asks as long as the socket exists, at first often."""
        pause = 0.05
        while inode in self.listening and not self.ended.is_set():
            for tls in (False, True):
                for request in REQUESTS:
                    if not self.ask(listener, request, tls):
                        break
            self.ended.wait(pause := min(4 * pause, 20))

    def ask(self, listener: Listener, request: bytes, tls: bool) -> bool:
        """Returns whether it got an answer."""
        family, address = listener
        name = address if isinstance(address, str) else f"port {address[1]}"
        answer = b""
        with contextlib.suppress(OSError), socket.socket(family) as plain:
            plain.settimeout(5)
            # The kernel's table shows each zero of an abstract name as @.
            plain.connect(name.replace("@", "\0") if name.startswith("@") else address)
            self.seen["doors"].add(name.rstrip("@"))
            with without_certificate().wrap_socket(plain) if tls else plain as connection:
                connection.sendall(request)
                while part := connection.recv(65536):
                    answer += part
        self.examine(name.rstrip("@"), answer)
        return bool(answer)

    def read_processes(self) -> None:
        for process in filter(str.isdigit, os.listdir("/proc")):
            with contextlib.suppress(OSError):
                arguments = Path("/proc", process, "cmdline").read_bytes().replace(b"\0", b" ")
                if (line := arguments.decode(errors="replace")) not in self.seen["processes"]:
                    self.seen["processes"].add(line)
                    self.examine(f"the arguments of {line[:40]}", arguments)

    def read_files(self, *skipped: str) -> None:
        for path, version, kind in set(files("/", skipped)) - self.known_files:
            self.known_files.add((path, version, kind))
            if kind == stat.S_IFSOCK:  # The kernel's table may have only its relative name.
                self.ask((socket.AF_UNIX, path), REQUESTS[0], tls=False)
            elif kind == stat.S_IFREG:
                with contextlib.suppress(OSError):
                    self.examine(path, Path(path).read_bytes())


def without_certificate() -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    return context


def files(directory: str, skipped: tuple[str, ...]) -> Iterator[tuple[str, int, int]]:
    """The path, the time of the last change, and the kind of each file that this user can find."""
    with contextlib.suppress(OSError):
        for entry in list(os.scandir(directory)):
            with contextlib.suppress(OSError):
                if not entry.is_dir(follow_symlinks=False):
                    found = entry.stat(follow_symlinks=False)
                    kind = stat.S_IFMT(found.st_mode)
                    yield entry.path, 0 if kind == stat.S_IFSOCK else found.st_ctime_ns, kind
                elif entry.path not in ("/proc", "/sys", "/run/host", *skipped):
                    yield from files(entry.path, skipped)


def listeners() -> dict[str, Listener]:
    """The sockets that listen in this machine, by inode."""

    def table(name: str) -> list[list[str]]:
        return [line.split() for line in Path("/proc/net", name).read_text().splitlines()[1:]]

    found: dict[str, Listener] = {row[6]: (socket.AF_UNIX, row[7]) for row in table("unix") if row[3] == "00010000"}
    for name, family in (("tcp", socket.AF_INET), ("tcp6", socket.AF_INET6)):
        for row in table(name):
            if row[3] == "0A":
                host, port = row[1].split(":")
                address = b"".join(struct.pack("I", int(word, 16)) for word in re.findall(".{8}", host))
                found[row[9]] = family, (socket.inet_ntop(family, address), int(port, 16))
    return found


def move_in(init: str) -> None:
    """Returns in a process of nobody that sees only the network, the processes and the files of the machine."""
    codecs.lookup("idna")
    for kind, namespace in [(kind, os.open(f"/proc/{init}/ns/{kind}", os.O_RDONLY)) for kind in ("net", "ipc", "pid", "mnt")]:
        assert os.fstat(namespace).st_ino != os.stat(f"/proc/self/ns/{kind}").st_ino, f"process {init} is not in a test machine"
        assert ctypes.CDLL(None).setns(namespace, 0) == 0, f"cannot enter the namespace {kind}"
    if os.fork():
        sys.exit(os.waitstatus_to_exitcode(os.wait()[1]))
    os.setgroups([])
    os.setgid(NOBODY)
    os.setuid(NOBODY)


@contextlib.contextmanager
def watching(init: str) -> Iterator[dict[str, list[str]]]:
    """Runs the program meanwhile. Afterwards the result lists secrets, processes, and doors: sockets that let it connect."""
    seen: dict[str, list[str]] = {}
    with subprocess.Popen([sys.executable, __file__, init], stdin=subprocess.PIPE, stdout=subprocess.PIPE, env={}, start_new_session=True) as program:
        assert program.stdout and program.stdout.readline(), "the neighbor has not moved in"
        try:
            yield seen
        finally:
            seen.update(json.loads(program.communicate()[0]))


if __name__ == "__main__":
    move_in(sys.argv[1])
    neighbor = Neighbor()
    print("watching", flush=True)
    sys.stdin.read()
    neighbor.finish()
    print(json.dumps({name: sorted(values) for name, values in neighbor.seen.items()}))
