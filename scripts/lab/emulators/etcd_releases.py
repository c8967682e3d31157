"""A local server with etcd's release archives, with the names and the layout that etcd publishes."""

import platform
import shutil
from pathlib import Path

from werkzeug.utils import send_from_directory

from emulators.operator_machine import ETCD_VERSION
from server import listen, serve
from support import sha256, write

THIS_SYSTEM = "linux-arm64" if platform.machine() == "aarch64" else "linux-amd64"


def serve_release(directory: Path, programs: Path, system: str = THIS_SYSTEM) -> str:
    """Packs the programs into the directory, and returns the value for ETCD_RELEASES_URL."""
    name = f"etcd-v{ETCD_VERSION}-{system}"
    shutil.copytree(programs, directory / name)
    archive = Path(shutil.make_archive(f"{directory}/v{ETCD_VERSION}/{name}", "zip" if "darwin" in system else "gztar", directory, name))
    write(archive.with_name("SHA256SUMS"), f"{'0' * 64}  etcd-v{ETCD_VERSION}-windows-amd64.zip\n{sha256(archive)}  {archive.name}\n")
    return serve(listen(lambda request: send_from_directory(directory, request.path[1:], request.environ)))
