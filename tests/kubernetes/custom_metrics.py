"""A custom metrics API that reads a gauge straight from the pods: `custom_metrics.py HOST PORT`.

It stands in for Prometheus and its adapter, so that the real autoscaler acts on the nodes' real metric.
"""

import json
import re
import ssl
import subprocess
import sys
from datetime import UTC, datetime
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs, urlsplit
from urllib.request import urlopen

VERSION = "custom.metrics.k8s.io/v1beta2"


def values(namespace, selector, metric):
    command = ["kubectl", "get", "pods", "--namespace", namespace, "--selector", selector, "--output", "json"]
    for pod in json.loads(subprocess.check_output(command))["items"]:
        try:
            page = urlopen(f"http://{pod['status']['podIP']}:8081/metrics", timeout=2).read().decode()
        except (KeyError, OSError):
            continue
        for value in re.findall(rf"^{metric} (\S+)$", page, re.MULTILINE):
            yield {
                "describedObject": {"kind": "Pod", "namespace": namespace, "name": pod["metadata"]["name"]},
                "metric": {"name": metric},
                "timestamp": datetime.now(UTC).isoformat(timespec="seconds"),
                "value": value,
            }


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        url = urlsplit(self.path)
        if asked := re.fullmatch(rf"/apis/{VERSION}/namespaces/(.+)/pods/.+/(\w+)", url.path):
            items = values(asked[1], parse_qs(url.query)["labelSelector"][0], asked[2])
            answer = {"kind": "MetricValueList", "apiVersion": VERSION, "items": list(items)}
        elif url.path == f"/apis/{VERSION}":
            gauges = {"name": "pods/gauges", "namespaced": True, "kind": "MetricValueList", "verbs": ["get"]}
            answer = {"kind": "APIResourceList", "apiVersion": "v1", "groupVersion": VERSION, "resources": [gauges]}
        else:
            self.send_error(404)
            return
        body = json.dumps(answer).encode()
        self.send_response(200)
        self.send_header("content-type", "application/json")
        self.send_header("content-length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


server = ThreadingHTTPServer((sys.argv[1], int(sys.argv[2])), Handler)
tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
tls.load_cert_chain("certificate.pem", "key.pem")
server.socket = tls.wrap_socket(server.socket, server_side=True)
server.serve_forever()
