"""A model of S3 with versions, from its API reference. It has usual delays, counts its requests, and checks no signature."""

from __future__ import annotations

import asyncio
import bisect
import re
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from email.utils import formatdate
from urllib.parse import parse_qsl, unquote, urlsplit

REQUEST_SECONDS = 0.030
SECONDS_PER_NAME = 0.0001
BYTES_PER_SECOND = 85e6
PIECE_BYTES = 512 * 1024
BUCKET = "backups"

Content = bytes | memoryview


@dataclass(slots=True)
class File:
    """One content for each name. It is computed when it is read, so a bucket can have months of them."""

    written: float
    content: Callable[[], Content]
    deleted: float | None = None


@dataclass
class Answer:
    status: int = 200
    body: Content = b""
    headers: dict[str, str] = field(default_factory=dict)
    names: int = 0


def xml(root: str, content: str, status: int = 200, names: int = 0) -> Answer:
    return Answer(status, f"<{root}>{content}</{root}>".encode(), {"Content-Type": "application/xml"}, names)


def error(status: int, code: str) -> Answer:
    return xml("Error", f"<Code>{code}</Code>", status)


def stamp(moment: float) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%S.000Z", time.gmtime(moment))


def etag(file: File) -> str:
    return f'"{id(file):032x}"'


class Bucket:
    """Names must need no escaping in XML. A listing of versions never ends between a file and its marker, as S3 may choose."""

    def __init__(self, files: dict[str, File]) -> None:
        self.files = files
        self.all = sorted(files)
        self.present = [name for name in self.all if files[name].deleted is None]
        self.requests: Counter[str] = Counter()
        # How often the beginning of each file was read.
        self.reads: Counter[str] = Counter()
        self.parts: dict[str, list[bytes]] = {}

    @contextmanager
    def serving(self, address: str) -> Iterator[str]:
        """Yields the endpoint."""
        loop = asyncio.new_event_loop()
        server = loop.run_until_complete(asyncio.start_server(self.talk, address, 0, backlog=256))
        thread = threading.Thread(target=loop.run_forever, daemon=True)
        thread.start()
        try:
            yield f"http://{address}:{server.sockets[0].getsockname()[1]}"
        finally:
            loop.call_soon_threadsafe(loop.stop)
            thread.join()
            server.close()
            for connection in asyncio.all_tasks(loop):
                connection.cancel()
            loop.run_until_complete(asyncio.sleep(0.01))
            loop.close()

    async def talk(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        try:
            while True:
                first, *lines = (await reader.readuntil(b"\r\n\r\n")).decode().strip().split("\r\n")
                method, target, _ = first.split(" ")
                headers = {name.lower(): value.strip() for name, _, value in (line.partition(":") for line in lines)}
                body = await reader.readexactly(int(headers.get("content-length", 0)))
                began = time.monotonic() + len(body) / BYTES_PER_SECOND
                await self.send(writer, self.answer(method, target, headers, body), began, with_body=method != "HEAD")
        except (asyncio.IncompleteReadError, asyncio.CancelledError, ConnectionError):
            writer.close()

    async def send(self, writer: asyncio.StreamWriter, answer: Answer, began: float, with_body: bool) -> None:
        headers = answer.headers | {"Content-Length": str(len(answer.body)), "Date": formatdate(usegmt=True), "x-amz-request-id": "1"}
        head = (f"HTTP/1.1 {answer.status} Model\r\n" + "".join(f"{name}: {value}\r\n" for name, value in headers.items()) + "\r\n").encode()
        due = began + REQUEST_SECONDS + answer.names * SECONDS_PER_NAME
        body = answer.body if with_body else b""
        for start in range(0, max(1, len(body)), PIECE_BYTES):
            piece = body[start : start + PIECE_BYTES]
            due += len(piece) / BYTES_PER_SECOND
            await asyncio.sleep(due - time.monotonic())
            writer.write(piece if start else head + piece)
            await writer.drain()

    def answer(self, method: str, target: str, headers: dict[str, str], body: bytes) -> Answer:
        url = urlsplit(target)
        query = dict(parse_qsl(url.query, keep_blank_values=True))
        name = unquote(url.path).removeprefix(f"/{BUCKET}").removeprefix("/")
        self.requests["versions" if "versions" in query else "list" if "list-type" in query else method] += 1
        if "versioning" in query:
            return xml("VersioningConfiguration", "<Status>Enabled</Status>")
        if "versions" in query or "list-type" in query:
            return self.listing(query)
        if "delete" in query:
            names = re.findall(r"<Key>(.*?)</Key>", body.decode())
            for each in names:
                self.delete(each)
            return xml("DeleteResult", "".join(f"<Deleted><Key>{each}</Key></Deleted>" for each in names), names=len(names))
        if "uploads" in query or "uploadId" in query:
            return self.multipart(method, name, body)
        if method == "PUT":
            return self.put(name, body)
        if method == "DELETE":
            self.delete(name)
            return Answer(204)
        return self.get(name, "versionId" in query, headers, counts=method == "GET")

    def get(self, name: str, of_version: bool, headers: dict[str, str], counts: bool) -> Answer:
        file = self.files.get(name)
        if file is None or (file.deleted and not of_version):
            return error(404, "NoSuchKey")
        if headers.get("if-match", etag(file)) != etag(file):
            return error(412, "PreconditionFailed")
        content, known = file.content(), {"ETag": etag(file), "Last-Modified": formatdate(file.written, usegmt=True)}
        wanted = re.fullmatch(r"bytes=(\d+)-(\d*)", headers.get("range", ""))
        first, last = (int(wanted[1]), min(int(wanted[2] or len(content)), len(content) - 1)) if wanted else (0, len(content) - 1)
        if counts and first == 0 and last > 0:
            self.reads[name] += 1
        if not wanted:
            return Answer(200, content, known)
        if first >= len(content):
            return error(416, "InvalidRange")
        return Answer(206, content[first : last + 1], known | {"Content-Range": f"bytes {first}-{last}/{len(content)}"})

    def put(self, name: str, content: bytes) -> Answer:
        if name in self.files and not self.files[name].deleted:
            return error(412, "PreconditionFailed")
        if name not in self.files:
            bisect.insort(self.all, name)
        bisect.insort(self.present, name)
        self.files[name] = File(time.time(), lambda: content)
        return Answer(headers={"ETag": etag(self.files[name])})

    def multipart(self, method: str, name: str, body: bytes) -> Answer:
        if name not in self.parts:
            self.parts[name] = []
            return xml("InitiateMultipartUploadResult", "<UploadId>1</UploadId>")
        if method == "PUT":
            self.parts[name].append(body)
            return Answer(headers={"ETag": '"part"'})
        content = b"".join(self.parts.pop(name))
        if method == "DELETE":
            return Answer(204)
        done = self.put(name, content)
        return xml("CompleteMultipartUploadResult", f"<ETag>{done.headers['ETag']}</ETag>") if done.status == 200 else done

    def delete(self, name: str) -> None:
        if name in self.files and not self.files[name].deleted:
            self.files[name].deleted = time.time()
            del self.present[bisect.bisect_left(self.present, name)]

    def listing(self, query: dict[str, str]) -> Answer:
        of_versions = "versions" in query
        names = self.all if of_versions else self.present
        prefix, most = query.get("prefix", ""), min(1000, int(query.get("max-keys", 1000)))
        after = query.get("key-marker") or query.get("continuation-token") or query.get("start-after", "")
        index, end = max(bisect.bisect_left(names, prefix), bisect.bisect_right(names, after)), bisect.bisect_left(names, prefix + "\x7f")
        entries: list[str] = []
        while index < end:
            name = names[index]
            slash = name.find("/", len(prefix)) if "delimiter" in query else -1
            more = [f"<CommonPrefixes><Prefix>{name[: slash + 1]}</Prefix></CommonPrefixes>"] if slash >= 0 else self.entries(name, of_versions)
            if entries and len(entries) + len(more) > most:
                break
            entries += more
            index = bisect.bisect_left(names, name[: slash + 1] + "\x7f") if slash >= 0 else index + 1
        marker = "NextKeyMarker" if of_versions else "NextContinuationToken"
        rest = f"<IsTruncated>true</IsTruncated><{marker}>{names[index - 1]}</{marker}>" if index < end else "<IsTruncated>false</IsTruncated>"
        return xml("ListVersionsResult" if of_versions else "ListBucketResult", rest + "".join(entries), names=len(entries))

    def entries(self, name: str, of_versions: bool) -> list[str]:
        """The size is not computed. It only matters to a reader if a name has several contents."""
        file = self.files[name]
        facts = f"<Key>{name}</Key><LastModified>{stamp(file.written)}</LastModified><ETag>{etag(file)}</ETag><Size>1</Size>"
        if not of_versions:
            return [f"<Contents>{facts}<StorageClass>STANDARD</StorageClass></Contents>"]
        version = f"<Version>{facts}<VersionId>content</VersionId><IsLatest>{'false' if file.deleted else 'true'}</IsLatest></Version>"
        if not file.deleted:
            return [version]
        marker = f"<Key>{name}</Key><VersionId>marker</VersionId><IsLatest>true</IsLatest><LastModified>{stamp(file.deleted)}</LastModified>"
        return [f"<DeleteMarker>{marker}</DeleteMarker>", version]
