"""Signs the requests of `tests/api` in as an operator, and gives them a community, a room and a message that exist."""

import json
import os
import subprocess
import urllib.error
import urllib.request
import uuid

import schemathesis

known = {}


def command(*words):
    return subprocess.run([os.environ["HUBBUB_BIN"], *words], check=True, capture_output=True, text=True).stdout.strip()


def call(path, body=None):
    headers = {"Authorization": known["authorization"], "Content-Type": "application/json"}
    request = urllib.request.Request(f"http://127.0.0.1:8080/v1/{path}", body and json.dumps(body).encode(), headers)
    with urllib.request.urlopen(request) as response:
        return json.load(response)


def begin():
    name = uuid.uuid4().hex
    command("user", "create", name, "--owner")
    known["authorization"] = f"Bearer {command('token', name)}"
    known["c"] = call("communities", {"name": name})["id"]
    known["r"] = call(f"communities/{known['c']}/rooms")["items"][0]["id"]
    known["seq"] = call(f"rooms/{known['r']}/messages", {"text": "Hello"})["seq"]
    known["user"] = known["u"] = call("users/@me")["id"]


@schemathesis.serializer("application/x-ndjson")
def lines(context, value):
    return value if isinstance(value, bytes) else str(value).encode(errors="replace")


@schemathesis.hook
def before_call(context, case, **kwargs):
    # An earlier request may have ended the session, or deleted these.
    try:
        call(f"rooms/{known['r']}/messages/{known['seq']}")
        call("admin/settings")
    except (KeyError, urllib.error.HTTPError):
        begin()
    case.headers["Authorization"] = known["authorization"]
    known["calls"] = known.get("calls", 0) + 1
    if known["calls"] % 4:
        case.path_parameters.update({name: known[name] for name in case.path_parameters if name in known})
