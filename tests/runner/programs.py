#!/usr/bin/env python3
"""programs.py BUILD: reads the names of files, and prints the test programs that they can affect.

A program is affected if it has an object that was compiled from one of the files, or that refers to such an object through any
number of others. Nearly every source affects all simulations. So it prints only those that are named like a file or its folder,
those that include a file of tests/sim itself, and the suite sim-core.
"""

import json
import os
import re
import subprocess
import sys
from collections import defaultdict


def lines_of(*command):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout.splitlines()


def sources_by_object():
    sources = defaultdict(set)
    for line in lines_of("ninja", "-t", "deps"):
        if line.startswith(" "):
            sources[next(reversed(sources))].add(line.strip())
        elif line:
            sources[line.split(":")[0]] = set()
    return {name: paths for name, paths in sources.items() if os.path.exists(name)}


def compiled_from(paths, sources):
    spellings = {path for path in set().union(*sources.values()) if os.path.normpath(path) in paths}
    return {name for name in sources if sources[name] & spellings}


def users_by_object(objects):
    defined, users = defaultdict(set), defaultdict(set)
    for line in lines_of("nm", "--portability", "--print-file-name", "--extern-only", "--quiet", *objects):
        name, symbol, kind = line.split()[:3]
        if kind == "U":
            users[symbol].add(name[:-1])
        else:
            defined[name[:-1]].add(symbol)
    # No object refers to a plugin, because it is loaded at run time.
    users["mr_plugin"] = users["dlopen"]
    return {name: {user for symbol in defined[name] for user in users[symbol]} for name in objects}


def with_all_users(objects, users):
    found, todo = set(objects), list(objects)
    while todo:
        new = users[todo.pop()] - found
        found |= new
        todo += new
    return found


def programs_of(objects):
    return {os.path.abspath(os.path.dirname(name)).removesuffix(".p") for name in objects}


def words_of(name):
    return {word.removesuffix("s") for word in re.findall("[a-z]+", name)}


def is_named_like(program, file):
    folder, name = os.path.split(file)
    return words_of(program) <= words_of(f"{os.path.basename(folder)} {name}")


def main():
    build, files = sys.argv[1], sys.stdin.read().splitlines()
    paths = {os.path.relpath(file, build) for file in files}
    os.chdir(build)
    sources = sources_by_object()
    changed = compiled_from(paths, sources)
    if not changed:
        return
    affected = programs_of(with_all_users(changed, users_by_object(sources)))
    edited = programs_of(compiled_from({path for path in paths if os.path.dirname(path).endswith("tests/sim")}, sources))
    with open("meson-info/intro-tests.json") as listing:
        tests = json.load(listing)
    for test in tests:
        suites = [suite.split(":")[1] for suite in test["suite"]]
        is_wanted = "sim-core" in suites or not suites[0].startswith("sim") or any(is_named_like(test["name"], file) for file in files)
        if os.path.realpath(test["cmd"][0]) in (affected if is_wanted else edited):
            print(test["name"])


main()
