"""Runs a cluster's compose file without a container runtime: python3 cluster.py PROGRAM FILE

Each service has a network of its own and is found by its name, as in containers; to be run by
`unshare --mount --net`, which keeps all of it apart from the machine.
"""

import json
import os
import signal
import subprocess
import sys
import tempfile
import time

from compose import command, environment, nodes

HERE = os.path.dirname(os.path.abspath(__file__))
DATABASE = "10.78.0.1"
SERVES_WITHIN_S = 60


def run(line, **options):
    return subprocess.run(line.split(), check=True, capture_output=True, text=True, **options).stdout


def lay_out(folder, names):
    """A bridge with the database's address, and a network for each name."""
    run("mount -t tmpfs tmpfs /run")
    run("ip link set lo up")
    run("ip link add br0 type bridge")
    run(f"ip addr add {DATABASE}/24 dev br0")
    run("ip link set br0 up")
    hosts = ["127.0.0.1 localhost", f"{DATABASE} database"]
    for number, name in enumerate(names):
        address = f"10.78.0.{10 + number}"
        hosts.append(f"{address} {name}")
        run(f"ip netns add {name}")
        run(f"ip link add p{number} type veth peer name eth0 netns {name}")
        run(f"ip link set p{number} master br0 up")
        run(f"ip -n {name} addr add {address}/24 dev eth0")
        run(f"ip -n {name} link set eth0 up")
        run(f"ip -n {name} link set lo up")
    with open(os.path.join(folder, "hosts"), "w", encoding="utf-8") as file:
        file.write("\n".join(hosts) + "\n")
    run(f"mount --bind {folder}/hosts /etc/hosts")


def start_database(folder):
    """Returns its password."""
    place = os.path.join(folder, "postgres")
    url = run(f"{HERE}/../postgres start {place} 5432", env=os.environ | {"HUBBUB_POSTGRES_ALSO": DATABASE}).strip()
    subprocess.run(["psql", "--quiet", "--command", "create database hubbub", url], check=True)
    with open(os.path.join(place, "password"), encoding="utf-8") as password:
        return password.read()


class Node:
    """A running service."""

    def __init__(self, name, service, folder, variables):
        self.name, self.service, self.variables = name, service, variables
        self.data = os.path.join(folder, name, "hubbub")
        os.makedirs(self.data)
        os.symlink(os.path.join(folder, "token"), os.path.join(folder, name, "hubbub-cluster"))
        self.environment = {
            "PATH": f"{folder}/bin:{os.environ['PATH']}",
            "HUBBUB_DATA_DIR": self.data,
            "HUBBUB__LISTEN__PUBLIC": "0.0.0.0:8080",
            **environment(service, variables),
            "HUBBUB__FILES__URL": os.path.join(folder, "files"),
        }
        self.log = os.path.join(folder, f"{name}.log")
        self.start()

    def start(self):
        """Runs it until its health check says that it serves."""
        inside = ["ip", "netns", "exec", self.name]
        with open(self.log, "w", encoding="utf-8") as log:
            words = inside + command(self.service, self.variables)
            self.process = subprocess.Popen(words, cwd=self.data, env=self.environment, stdout=log, stderr=log)
        check, until = self.service["healthcheck"]["test"][1:], time.monotonic() + SERVES_WITHIN_S
        while subprocess.run(check, env=self.environment, capture_output=True, check=False).returncode != 0:
            if self.process.poll() is not None or time.monotonic() > until:
                self.fail("does not serve")
            time.sleep(0.1)

    def members(self):
        listed = subprocess.run(
            ["hubbub", "node", "list", "--json"], env=self.environment, capture_output=True, check=True
        )
        return sorted(member["name"] for member in json.loads(listed.stdout))

    def stop(self):
        self.process.send_signal(signal.SIGTERM)
        if self.process.wait() != 0:
            self.fail(f"ended with exit code {self.process.returncode}")

    def said(self):
        with open(self.log, encoding="utf-8") as log:
            return log.read()

    def fail(self, why):
        sys.exit(f"{self.name} {why}; it said:\n{self.said()}")


def main(program, file):
    services = nodes(file)
    with tempfile.TemporaryDirectory() as folder:
        os.chmod(folder, 0o755)
        os.mkdir(os.path.join(folder, "token"))
        os.mkdir(os.path.join(folder, "bin"))
        os.symlink(os.path.abspath(program), os.path.join(folder, "bin", "hubbub"))
        lay_out(folder, services)
        variables = {"HUBBUB_DB_PASSWORD": start_database(folder)}
        running = []
        try:
            for name, service in services.items():
                running.append(Node(name, service, folder, variables))
            # The token is not needed again.
            os.remove(os.path.join(folder, "token", "token"))
            last = running[-1]
            last.stop()
            last.start()
            for node in running:
                assert node.members() == sorted(services), f"{node.name} knows {node.members()}"
        finally:
            for node in running:
                node.process.kill()
                node.process.wait()
            run(f"{HERE}/../postgres stop {folder}/postgres immediate")


if __name__ == "__main__":
    main(*sys.argv[1:])
