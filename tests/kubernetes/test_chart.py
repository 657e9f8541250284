"""Validates the rendered chart with the program and promtool. tests/kubernetes/check runs this."""

import json
import os
import subprocess
import tempfile
import unittest
from pathlib import Path

from ruamel.yaml import YAML

CHART, PROGRAM = "deploy/helm/hubbub", os.environ["HUBBUB_BIN"]
CLUSTER = {"replicas": 3, "database": {"secret": "db"}, "files": {"bucket": "s3://chat/files", "secret": "keys"}}
EVERYTHING = CLUSTER | {
    "autoscaling": {"enabled": True},
    "backups": {"enabled": True, "secret": "backups"},
    "monitoring": {"enabled": True},
    "ingress": {"host": "chat.example", "tlsSecret": "tls"},
    "config": {
        "edge": {"trusted_proxies": ["10.0.0.0/8"], "rate_limits": False},
        "limits": {"connections": 1_000_000},
        "oidc": {"staff": {"issuer": "https://id.example", "client_id": 'a "quoted" id'}},
    },
    "secretConfig": {"oidc.staff.client_secret": {"secret": "oidc", "key": "secret"}},
}


def run(*command, **options):
    done = subprocess.run(command, capture_output=True, text=True, **options)
    if done.returncode:
        raise RuntimeError(done.stdout + done.stderr)
    return done.stdout


def render(values, chart=CHART):
    text = run("helm", "template", "chat", chart, "--kube-version", "1.34.0", "--values", "-", input=json.dumps(values))
    return [item for item in YAML(typ="safe").load_all(text) if item]


def one(kind, items):
    (found,) = (item for item in items if item["kind"] == kind)
    return found


def pod(items):
    return one("StatefulSet", items)["spec"]["template"]


class Chart(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def test_the_program_accepts_the_configuration_and_finds_every_secret(self):
        (self.folder / "secrets").mkdir()
        for values in {}, CLUSTER, EVERYTHING:
            items = render(values)
            spec = pod(items)["spec"]
            (self.folder / "hubbub.toml").write_text(one("ConfigMap", items)["data"]["hubbub.toml"])
            for source in spec["volumes"][0]["projected"]["sources"][1:]:
                (self.folder / source["secret"]["items"][0]["path"]).write_text("postgres://hubbub@db/hubbub")
            variables = {}
            for variable in spec["containers"][0]["env"]:
                value = variable.get("value", "chat-0").replace("$(HUBBUB__CLUSTER__NAME)", "chat-0")
                variables[variable["name"]] = value.replace("/etc/hubbub", str(self.folder))
            shown = run(PROGRAM, "config", "show", env=variables, cwd=self.folder)
            self.assertIn("0.0.0.0:8081", shown)
            self.assertEqual("postgres://hubbub@db" in shown, "database" in values)

    def test_wrong_values_are_refused_by_name(self):
        for values, message in [
            ({"replicas": 3}, "set database.secret"),
            ({"autoscaling": {"enabled": True}}, "set database.secret"),
            ({"replicas": 3, "database": {"secret": "db"}}, "set files.bucket"),
            ({"replicas": "three"}, "replicas"),
            ({"replicaCount": 3}, "replicaCount"),
        ]:
            self.assertRaisesRegex(RuntimeError, message, render, values)

    def test_monitoring_and_the_network_policy_fit_the_pods(self):
        items = render(EVERYTHING)
        monitor, policy = one("ServiceMonitor", items)["spec"], one("NetworkPolicy", items)["spec"]
        wanted = monitor["selector"]["matchLabels"].items()
        service = one("Service", [item for item in items if wanted <= item["metadata"]["labels"].items()])
        self.assertEqual(service["metadata"]["labels"][monitor["jobLabel"]], "hubbub")
        self.assertIn(monitor["endpoints"][0]["port"], [port["name"] for port in service["spec"]["ports"]])
        self.assertLessEqual(policy["podSelector"]["matchLabels"].items(), pod(items)["metadata"]["labels"].items())
        self.assertCountEqual(
            [(port["port"], port.get("protocol")) for rule in policy["ingress"] for port in rule["ports"]],
            [(port["containerPort"], port.get("protocol")) for port in pod(items)["spec"]["containers"][0]["ports"]],
        )
        rules = self.folder / "rules.yml"
        rules.write_text(json.dumps(one("PrometheusRule", items)["spec"]))
        self.assertRegex(run(run("tests/promtool", "path").strip(), "check", "rules", rules), r"\d\d rules found")

    def test_helm_test_runs_a_drill_with_the_secret_of_the_nodes(self):
        for values, name in ({}, "chat-hubbub-drill"), (CLUSTER | {"drill": {"secret": "own"}}, "own"):
            items = render(values)
            drill = one("Pod", items)["spec"]["containers"][-1]
            self.assertEqual(drill["args"], ["drill", "--url", "http://chat-hubbub:80"])
            run(PROGRAM, *drill["args"], "--help")
            self.assertEqual(drill["env"][0]["valueFrom"]["secretKeyRef"], {"name": name, "key": "secret"})
            mounted = {"name": name, "items": [{"key": "secret", "path": "secrets/auth.drill_secret"}]}
            self.assertIn({"secret": mounted}, pod(items)["spec"]["volumes"][0]["projected"]["sources"])
            generated = [item["metadata"]["name"] for item in items if item["kind"] == "Secret"]
            self.assertEqual(name in generated, "drill" not in values)
        self.assertNotIn("drill", json.dumps(render({"drill": {"enabled": False}})))

    def test_values_for_argo_cd_render_the_same_each_time_with_all_nodes(self):
        values = EVERYTHING | YAML(typ="safe").load(Path("deploy/helm/argo-cd.yaml"))
        items = render(values)
        self.assertEqual(items, render(values))
        self.assertEqual(one("StatefulSet", items)["spec"]["replicas"], 3)

    def test_values_for_openshift_leave_no_fixed_id(self):
        values = EVERYTHING | YAML(typ="safe").load(Path("deploy/helm/openshift.yaml"))
        self.assertNotRegex(json.dumps(render(values)), r'"(runAsUser|runAsGroup|fsGroup)": \d')

    def test_region_of_the_bucket_reaches_the_configuration(self):
        items = render({"files": {"bucket": "s3://chat", "region": "eu-north-1"}})
        self.assertIn('region = "eu-north-1"', one("ConfigMap", items)["data"]["hubbub.toml"])

    def test_own_annotations_keep_large_uploads_possible(self):
        ingress = one("Ingress", render({"ingress": {"host": "chat.example", "annotations": {"own": "one"}}}))
        self.assertEqual(ingress["metadata"]["annotations"]["nginx.ingress.kubernetes.io/proxy-body-size"], "0")

    def test_standby_region_can_be_upgraded_and_drained(self):
        items = render(CLUSTER)
        self.assertIn("region", pod(items)["spec"]["containers"][0]["readinessProbe"]["httpGet"]["path"])
        self.assertEqual(one("PodDisruptionBudget", items)["spec"]["unhealthyPodEvictionPolicy"], "AlwaysAllow")

    def test_the_image_is_that_of_the_release(self):
        version = run(PROGRAM, "--version").split()[1]
        self.assertEqual(pod(render({}))["spec"]["containers"][0]["image"], f"hubbub:{version}")
        run("deploy/chart", "registry.example/hubbub", "1.2.3", self.folder)
        published = pod(render({}, self.folder / "hubbub-1.2.3.tgz"))
        self.assertEqual(published["spec"]["containers"][0]["image"], "registry.example/hubbub:1.2.3")


unittest.main()
