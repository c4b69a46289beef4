"""Builds container images from the host's own files."""

import functools
import hashlib
import io
import json
import pathlib
import re
import shutil
import subprocess
import tarfile


def entry(name, content=b"", kind=tarfile.REGTYPE, mode=0o644, **fields):
    info = tarfile.TarInfo(name)
    content = content.encode() if isinstance(content, str) else content
    info.type, info.mode, info.size = kind, mode, len(content)
    for field, value in fields.items():
        setattr(info, field, value)
    return info, content


def folder(name, mode=0o755, **fields):
    return entry(name, kind=tarfile.DIRTYPE, mode=mode, **fields)


def symlink(name, target):
    return entry(name, kind=tarfile.SYMTYPE, mode=0o777, linkname=target)


def hard_link(name, target):
    return entry(name, kind=tarfile.LNKTYPE, linkname=target)


def program(name, content):
    return entry(name, content, mode=0o755)


def tar(*entries):
    stream = io.BytesIO()
    with tarfile.open(fileobj=stream, mode="w") as archive:
        for info, content in entries:
            archive.addfile(info, io.BytesIO(content))
    return stream.getvalue()


@functools.cache
def host_programs(*names):
    """A layer with those programs in /bin, and with their loader and libraries."""
    paths = [shutil.which(name) for name in names]
    listing = subprocess.run(["ldd", *paths], capture_output=True, text=True, check=True).stdout
    files = {f"bin/{name}": path for name, path in zip(names, paths, strict=True)}
    files |= {path[1:]: path for path in re.findall(r"(/\S+) \(0x", listing)}
    return tar(*(program(name, pathlib.Path(path).read_bytes()) for name, path in files.items()))


def digest(data):
    return "sha256:" + hashlib.sha256(data).hexdigest()


def configuration(layers, architecture="amd64", **settings):
    return json.dumps({"os": "linux", "architecture": architecture, "config": settings,
                       "rootfs": {"diff_ids": [digest(layer) for layer in layers]}}).encode()


def layout(layers, compress=bytes, **settings):
    """The files of an OCI layout, by name. Its index leads to an index of two platforms."""
    files = {"oci-layout": b'{"imageLayoutVersion": "1.0.0"}'}

    def blob(data):
        data = data if isinstance(data, bytes) else json.dumps(data).encode()
        files["blobs/" + digest(data).replace(":", "/")] = data
        return {"digest": digest(data), "size": len(data)}

    manifest = blob({"config": blob(configuration(layers, **settings)),
                     "layers": [blob(compress(layer)) for layer in layers]})
    platforms = blob({"manifests": [
        {"digest": digest(b"absent"), "platform": {"os": "linux", "architecture": "arm64"}},
        manifest | {"platform": {"os": "linux", "architecture": "amd64"}}]})
    return files | {"index.json": json.dumps({"manifests": [platforms]}).encode()}


def saved(layers, **settings):
    """The files that `docker save` writes, by name."""
    config = configuration(layers, **settings)
    config_name = digest(config).removeprefix("sha256:") + ".json"
    files = {f"{number}/layer.tar": layer for number, layer in enumerate(layers)}
    manifest = json.dumps([{"Config": config_name, "Layers": list(files)}]).encode()
    return files | {config_name: config, "manifest.json": manifest}


def archive(files):
    return tar(*(entry(name, content) for name, content in files.items()))
