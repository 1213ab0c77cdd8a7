#!/usr/bin/env python3
"""inputs.py [--list] [JOB...]: prints "JOB DIGEST" for each job, after a line for the product alone. With --list, prints "JOB FILE".

A digest covers the product's sources and the files that the job uses. A job uses its script, or its world and scenarios, and then
each file of the tests that a used file names outside of comments. A line "# uses: PATH..." adds files and folders. The manual counts
only for the jobs that name its folder.
"""

import hashlib
import os
import re
import sys
from collections import defaultdict
from functools import cache
from pathlib import Path

MANUAL = "packaging/doc"
# Only their meson.build and "uses" lead into these.
COMPILED = re.compile(r"tests/(unit|sim|fuzz|golden)/")


@cache
def files_below(path):
    if os.path.isfile(path):
        return [path]
    found = [os.path.join(folder, name) for folder, _, names in os.walk(path) if "__pycache__" not in folder for name in names]
    return sorted(name for name in found if not name.endswith(("~", ".swp")))


def product_files():
    tops = ["meson.build", "daemon", "etc", "packaging", "platforms", "plugins", "units"]
    return [name for top in tops for name in files_below(top) if not name.startswith(MANUAL + "/") and not name.endswith("/README.md")]


@cache
def paths_by_name():
    """The files of the tests, and the folders that are used as a whole."""
    paths = defaultdict(set)
    for path in files_below("tests"):
        if not COMPILED.match(path) or re.fullmatch(r"tests/\w+/[^/]+\.(sh|bash|py)", path):
            paths[os.path.basename(path)].add(path)
        folder = os.path.dirname(path)
        if re.fullmatch(r"tests/(console|specs|stack/.+)", folder):
            paths[os.path.basename(folder)].add(folder)
    return paths


def resolve(word, beside):
    """What a word of a script in the folder "beside" may stand for."""
    folder, name = os.path.split(word)
    paths = paths_by_name().get(name, set())
    if re.match(r"\$(MILLRACE_REPOSITORY|repository|scratch)/|packaging/", word):
        return paths & {word.split("/", 1)[1]}
    last = os.path.basename(folder)
    if re.fullmatch(r"[\w-]+", last):
        return {path for path in paths if path.endswith(f"/{last}/{name}")}
    if "." in name:
        return paths & {f"{beside}/{name}"} or paths
    # A bare word such as "host" is a command, and "builds" names each folder whose "build" runs.
    return {path for path in paths if "/" in word and name != "build" and path.startswith(("tests/stack/", beside + "/"))}


@cache
def named_by(path):
    text = Path(path).read_text(errors="replace")
    paths = {name for line in re.findall(r"^# uses: (.*)", text, re.MULTILINE) for name in line.split()}
    paths |= {f"tests/stack/{name}" for line in re.findall(r"^# builds: (.*)", text, re.MULTILINE) for name in line.split()}
    code = re.sub(r"(^|\s)#( .*|$)", "", text, flags=re.MULTILINE)
    words = re.findall(r"\$?[\w./$-]*[\w-](?![\w./-])", code)
    words += [f"{name}.py" for name in re.findall(r"^(?:from|import) (\w+)", code, re.MULTILINE)]
    for word in set(words):
        paths |= resolve(word, os.path.dirname(path))
    if MANUAL in code:
        paths.add(MANUAL)
    return {name for found in paths for name in files_below(found)}


def roots_of(job):
    suite, name = job.split("/", 1)
    if suite != "journeys":
        return [path for path in (f"tests/{job}.sh", f"tests/{job}") if os.path.isfile(path)][:1], ""
    row = next(line.split() for line in Path("tests/journeys").read_text().splitlines() if line.split()[:1] == [name])
    return ["tests/worlds/run", f"tests/worlds/{row[2]}.sh", *(f"tests/scenarios/{scenario}.sh" for scenario in row[4:])], " ".join(row)


def used_by(roots):
    found, todo = set(roots), list(roots)
    while todo:
        path = todo.pop()
        if path.startswith("tests/") and Path(path).suffix in ("", ".sh", ".bash", ".py") and os.path.isfile(path):
            new = named_by(path) - found - {"tests/journeys"}
            found |= new
            todo += [name for name in new if name.count("/") == 2 or not COMPILED.match(name)]
    return sorted(found)


@cache
def digest_of_file(path):
    return hashlib.sha256(Path(path).read_bytes()).hexdigest() if os.path.isfile(path) else ""


def digest_of(paths, text=""):
    return hashlib.sha256((text + "".join(f"{path} {digest_of_file(path)}\n" for path in paths)).encode()).hexdigest()[:12]


def main():
    os.chdir(Path(__file__).parents[2])
    if sys.argv[1:2] == ["--list"]:
        for job in sys.argv[2:]:
            print("\n".join(f"{job} {path}" for path in used_by(roots_of(job)[0])))
        return
    product = digest_of(product_files())
    print("product", product)
    for job in sys.argv[1:]:
        roots, row = roots_of(job)
        print(job, digest_of(used_by(roots), product + row))


main()
