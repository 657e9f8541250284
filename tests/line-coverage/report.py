"""Prints the line coverage of each crate and of the web client, and fails if any is too low: `report.py FOLDER PART...`.

FOLDER has the lcov files that tests/coverage has written. Test code is not counted.
"""

import json
import os
import re
import subprocess
import sys
from collections import defaultdict
from pathlib import Path

PERCENT_MIN = 80
TEST_CODE = re.compile(r"(^|[/_])(tests?|testing|conformance|samples|benches)(/|\.rs$)|\.test\.tsx?$")
INLINE_TESTS = re.compile(r"^#\[cfg\(test\)\]\n(#.*\n)*(pub\S* )?mod \w+ \{", re.MULTILINE)
WEB = ["web/packages/sdk", "web/src"]


def read_lcov(report, base=""):
    """Whether each line has run, by file."""
    files = defaultdict(lambda: defaultdict(bool))
    for record in report.read_text().splitlines():
        kind, _, value = record.partition(":")
        if kind == "SF":
            lines = files[os.path.relpath(Path(base, value))]
        elif kind == "DA":
            line, count = value.split(",")[:2]
            lines[int(line)] |= int(count) > 0
    return files


def rust(folder):
    metadata = json.loads(subprocess.check_output(["cargo", "metadata", "--no-deps", "--format-version", "1"]))
    crates = [os.path.relpath(Path(package["manifest_path"]).parent) for package in metadata["packages"]]
    return sorted(crate for crate in crates if not TEST_CODE.search(f"{crate}/")), read_lcov(folder / "rust.lcov")


def web(folder):
    # The unit tests' report lists every line, also of files that they never load.
    files, journeys = read_lcov(folder / "web/lcov.info", "web"), read_lcov(folder / "journeys.lcov", "web")
    for path, lines in files.items():
        for line in lines:
            lines[line] |= journeys[path][line]
    return WEB, files


def counted(path, lines):
    text = Path(path).read_text()
    tests = INLINE_TESTS.search(text)
    last = text.count("\n", 0, tests.start() if tests else None)
    return [has_run for line, has_run in lines.items() if line <= last]


def main(folder, parts):
    too_low = []
    print(f"{'':26}{'lines':>7}{'covered':>9}")
    for part in parts:
        names, files = {"rust": rust, "web": web}[part](folder)
        by_name = {name: [] for name in names}
        for path, lines in files.items():
            owners = [name for name in names if path.startswith(f"{name}/")]
            if owners and not TEST_CODE.search(path):
                by_name[max(owners, key=len)] += counted(path, lines)
        for name, lines in by_name.items():
            # A crate that is missing from the report fails too.
            percent = 100 * sum(lines) / max(len(lines), 1)
            print(f"{name:26}{len(lines):7}{percent:7.1f} %")
            if percent < PERCENT_MIN:
                too_low.append(name)
    if too_low:
        sys.exit(f"under {PERCENT_MIN} % of lines: {', '.join(too_low)}; the lcov files in {folder} list them")


main(Path(sys.argv[1]), sys.argv[2:])
