"""Validates compose files' settings with the program: python3 compose.py PROGRAM FILE...

Of each service that runs Hubbub the variables go through `hubbub config check`, and every command line of its first
start is parsed.
"""

import os
import re
import subprocess
import sys
import tempfile

from ruamel.yaml import YAML


def filled(value, variables):
    """The value with variables expanded; an unset required variable becomes `x`."""

    def one(found):
        name, unless = found[1], found[2]
        given = variables.get(name) or (unless[2:] if unless and unless.startswith(":-") else "x")
        return given

    value = re.sub(r"(?<!\$)\$\{(\w+)(:[-?][^}]*)?\}", one, str(value))
    return value.replace("$$", "$")


def nodes(file):
    """The services of a compose file that run Hubbub."""
    with open(file, encoding="utf-8") as text:
        services = YAML(typ="safe").load(text)["services"]
    return {name: service for name, service in services.items() if "HUBBUB_IMAGE" in service["image"]}


def environment(service, variables):
    return {name: filled(value, variables) for name, value in service.get("environment", {}).items()}


def command(service, variables):
    """What the image runs for a service."""
    words = [*service.get("entrypoint", ["hubbub"]), *service.get("command", ["serve"])]
    return [filled(word, variables) for word in words]


def judge(program, service):
    with tempfile.TemporaryDirectory() as folder:
        data, cluster, bin_folder = (os.path.join(folder, name) for name in ("hubbub", "hubbub-cluster", "bin"))
        for made in (data, cluster, bin_folder):
            os.mkdir(made)
        with open(os.path.join(cluster, "token"), "w", encoding="utf-8") as token:
            token.write("a token")
        # Help is printed only if all preceding arguments parse.
        stand_in = os.path.join(bin_folder, "hubbub")
        with open(stand_in, "w", encoding="utf-8") as script:
            script.write(f'#!/bin/sh\nexec "{program}" "$@" --help\n')
        os.chmod(stand_in, 0o755)
        surroundings = environment(service, {}) | {"PATH": f"{bin_folder}:{os.environ['PATH']}"}
        for words in ([program, "config", "check"], command(service, {})):
            done = subprocess.run(words, cwd=data, env=surroundings, capture_output=True, text=True, check=False)
            if done.returncode != 0 or "warning" in done.stderr:
                yield f"{' '.join(words)}: {done.stderr or done.stdout}"


def main(program, *files):
    found = [(file, name, service) for file in files for name, service in nodes(file).items()]
    problems = [
        f"{file}: {name}: {problem}" for file, name, service in found for problem in judge(program, service)
    ]
    print("\n".join(problems), end="", file=sys.stderr)
    return 1 if problems or not found else 0


if __name__ == "__main__":
    sys.exit(main(os.path.abspath(sys.argv[1]), *sys.argv[2:]))
