"""Stands in for the Central Portal, which cannot be run locally: portal.py PORT DIRECTORY KEYRING

It checks a bundle against Central's documented requirements, and serves the published bundles as a Maven repository.
The accepted token is in CENTRAL_TOKEN.
"""

import base64
import functools
import hashlib
import io
import json
import os
import shutil
import subprocess
import sys
import uuid
import zipfile
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qsl, urlsplit
from xml.etree import ElementTree

PORT, DIRECTORY, KEYRING = int(sys.argv[1]), Path(sys.argv[2]), sys.argv[3]
REPOSITORY = DIRECTORY / "repository"
AUTHORIZATION = "Bearer " + base64.b64encode(os.environ["CENTRAL_TOKEN"].encode()).decode()
API = "/api/v1/publisher/"
NAMESPACES = {"": "http://maven.apache.org/POM/4.0.0"}
REQUIRED = """groupId artifactId version name description url licenses/license/name licenses/license/url
    developers/developer/name scm/connection scm/url""".split()

states = {}
polled = set()


def pom_errors(file):
    pom = ElementTree.parse(file)
    for path in REQUIRED:
        values = [element.text for element in pom.findall(path, NAMESPACES)]
        if len(values) != 1 or not values[0] or "${" in values[0]:
            yield f"needs one {path}"
    for dependency in pom.findall(".//dependency", NAMESPACES):
        if dependency.findtext("version", "SNAPSHOT", NAMESPACES).endswith("SNAPSHOT"):
            yield "has a dependency without a released version"
    if pom.findtext("packaging", "jar", NAMESPACES) == "jar":
        for ending in ".jar", "-sources.jar", "-javadoc.jar":
            if not file.with_name(file.stem + ending).exists():
                yield f"has no {ending}"


def file_errors(bundle, file):
    if (REPOSITORY / file.relative_to(bundle)).exists():
        yield "already exists"
    for algorithm in "md5", "sha1":
        checksum = Path(f"{file}.{algorithm}")
        if not checksum.exists() or checksum.read_text() != hashlib.new(algorithm, file.read_bytes()).hexdigest():
            yield f"has no valid {algorithm} checksum"
    if subprocess.run(["gpgv", "--keyring", KEYRING, f"{file}.asc", file], capture_output=True).returncode:
        yield "has no valid signature"
    if file.suffix == ".pom":
        yield from pom_errors(file)


def status(deployment):
    """Advances a deployment only after a client has seen its state, so that the client has to wait."""
    bundle, reported = DIRECTORY / deployment, states[deployment]
    if reported["deploymentState"] == "VALIDATING":
        files = [file for file in bundle.rglob("*") if file.is_file() and file.suffix not in (".asc", ".md5", ".sha1")]
        errors = [f"{file.name} {error}" for file in files for error in file_errors(bundle, file)]
        states[deployment] = {"deploymentState": "FAILED" if errors else "VALIDATED", "errors": errors}
    elif reported["deploymentState"] == "PUBLISHING":
        shutil.copytree(bundle, REPOSITORY, dirs_exist_ok=True)
        states[deployment] = {"deploymentState": "PUBLISHED"}
    return json.dumps(reported)


class Portal(SimpleHTTPRequestHandler):
    def do_GET(self):
        if self.path.startswith(API):
            self.respond()
        else:
            super().do_GET()

    def respond(self):
        code, text = self.call(self.rfile.read(int(self.headers.get("Content-Length", 0))))
        self.send_response(code)
        self.end_headers()
        self.wfile.write(text.encode())

    do_POST = do_DELETE = respond

    def call(self, body):
        if self.headers["Authorization"] != AUTHORIZATION:
            return 401, "invalid token"
        url = urlsplit(self.path)
        query = dict(parse_qsl(url.query))
        match self.command, *url.path.removeprefix(API).split("/"):
            case "GET", "published":
                path = REPOSITORY / query["namespace"].replace(".", "/") / query["name"] / query["version"]
                return 200, json.dumps({"published": path.exists()})
            case "POST", "upload" if query["publishingType"] == "USER_MANAGED":
                deployment = str(uuid.uuid4())
                part = body.split(b'name="bundle"', 1)[1].split(b"\r\n\r\n", 1)[1].rsplit(b"\r\n--", 1)[0]
                zipfile.ZipFile(io.BytesIO(part)).extractall(DIRECTORY / deployment)
                states[deployment] = {"deploymentState": "VALIDATING"}
                return 201, deployment
            case "POST", "status" if query["id"] not in polled:
                polled.add(query["id"])
                return 503, "the first status request fails, so that the client has to retry"
            case "POST", "status" if query["id"] in states:
                return 200, status(query["id"])
            case "POST", "deployment", deployment if states.get(deployment, {}).get("deploymentState") == "VALIDATED":
                states[deployment] = {"deploymentState": "PUBLISHING"}
                return 204, ""
            case "DELETE", "deployment", deployment if deployment in states:
                del states[deployment]
                return 204, ""
        return 400, "unknown request or deployment, or a deployment in another state"


REPOSITORY.mkdir(parents=True, exist_ok=True)
ThreadingHTTPServer(("127.0.0.1", PORT), functools.partial(Portal, directory=REPOSITORY)).serve_forever()
