#!/usr/bin/env python3
"""many.py versions|accepts SERVER PKI FILE... : hundreds of documents to an API server over one connection; a process
for each request would take a quarter of an hour.

Prints a line "NAME<tab>WHY-NOT" for each test, WHY-NOT empty when all is well.

  versions  each document of ours is written through one version of its kind, read, changed and written through
            another, and nothing is lost
  accepts   the server would apply each document as it stands (a dry run with strict validation)
"""

import http.client
import json
import os
import re
import ssl
import sys
import urllib.parse
from functools import partial

import yaml

GROUP = "kafka.strimzi.io"


class Refused(Exception):
    pass


class Server:
    """One connection of an administrator."""

    def __init__(self, url, pki):
        context = ssl.create_default_context(cafile=f"{pki}/ca.crt")
        context.load_cert_chain(f"{pki}/admin.crt", f"{pki}/admin.key")
        where = urllib.parse.urlparse(url)
        self.connection = http.client.HTTPSConnection(where.hostname, where.port, context=context, timeout=60)
        self.kinds = {}
        self.spaces = {"default"}

    def ask(self, method, path, body=None, form="application/json"):
        text = body if body is None or isinstance(body, str) else json.dumps(body)
        self.connection.request(method, path, text and text.encode(), {"Content-Type": form})
        answer = self.connection.getresponse()
        content = answer.read()
        if answer.status >= 300:
            raise Refused(f"{method} {path}: {json.loads(content).get('message', content)}")
        return json.loads(content)

    def collection(self, version, kind, space):
        """The path of all objects of a kind, in a namespace if they live in one, which is made first."""
        root = f"/apis/{version}" if "/" in version else f"/api/{version}"
        if version not in self.kinds:
            found = self.ask("GET", root)["resources"]
            self.kinds[version] = {kind["kind"]: kind for kind in found if "/" not in kind["name"]}
        kind = self.kinds[version][kind]
        if not kind["namespaced"]:
            return f"{root}/{kind['name']}"
        if space not in self.spaces:
            self.make_space(space)
        return f"{root}/namespaces/{space}/{kind['name']}"

    def make_space(self, name):
        try:
            self.ask("POST", "/api/v1/namespaces", {"metadata": {"name": name}})
        except Refused as refused:
            if "already exists" not in str(refused):
                raise
        self.spaces.add(name)


# --- versions


class Plain(yaml.CSafeLoader):
    """Dates stay text, as they do for Kubernetes."""


Plain.yaml_implicit_resolvers = {
    first: [(tag, pattern) for tag, pattern in all if tag != "tag:yaml.org,2002:timestamp"]
    for first, all in yaml.CSafeLoader.yaml_implicit_resolvers.items()
}


def documents(path):
    """Those of a file that are ours."""
    with open(path, encoding="utf-8") as file:
        for document in yaml.load_all(file, Plain):
            for item in document["items"] if document and document["kind"] == "List" else [document]:
                if item and item["apiVersion"].startswith(GROUP):
                    yield item


def bare(document):
    given = ("managedFields", "uid", "resourceVersion", "creationTimestamp", "generation")
    metadata = {key: value for key, value in document["metadata"].items() if key not in given}
    return {**{key: value for key, value in document.items() if key not in ("apiVersion", "status")}, "metadata": metadata}


def survives(server, version, other, document):
    if document["kind"] == "KafkaMirrorMaker":
        version = other = "v1beta2"  # its only one
    metadata = document["metadata"]
    space = metadata.setdefault("namespace", "default")
    here, there = (server.collection(f"{GROUP}/{each}", document["kind"], space) for each in (version, other))
    name = metadata["name"]
    server.ask("POST", f"{here}?fieldValidation=Strict", {**document, "apiVersion": f"{GROUP}/{version}"})
    try:
        found = server.ask("GET", f"{there}/{name}")
        found["metadata"].setdefault("annotations", {})["seen"] = "yes"
        server.ask("PUT", f"{there}/{name}?fieldValidation=Strict", found)
        after = bare(server.ask("GET", f"{here}/{name}"))
    finally:
        server.ask("DELETE", f"{here}/{name}")
    metadata["annotations"] = {**(metadata.get("annotations") or {}), "seen": "yes"}
    before = bare(document)
    if before != after:
        raise Refused(f"{json.dumps(before, sort_keys=True)} came back as {json.dumps(after, sort_keys=True)}")


def versions(server, path):
    name = os.path.basename(path)
    ways = [("", "v1beta2", "v1"), ("", "v1", "v1beta2"), ("users of ", "v1beta1", "v1"), ("users of ", "v1alpha1", "v1")]
    for who, version, other in ways:
        ours = [each for each in documents(path) if not who or each["kind"] == "KafkaUser"]
        if ours or not who:
            yield f"{who}{name}, {version} and back", partial(survives, server, version, other), ours


# --- accepts

# What is asked of a server once need not be asked again: most objects of two specs are the same.
accepted = set()


def field(text, name):
    found = re.search(rf"^{name}: [\"']?([^\"'\n]*)", text, re.MULTILINE)
    return found and found[1]


def apply(server, text):
    if text in accepted:
        return

    metadata = text[text.index("\nmetadata:") :]
    space = field(metadata, "  namespace") or "default"
    path = server.collection(field(text, "apiVersion"), field(text, "kind"), space)
    name = urllib.parse.quote(field(metadata, "  name"))
    if field(text, "kind") == "Pod":  # the server admits it only if its account exists
        account = field(text, "  serviceAccountName")
        server.ask("PATCH", f"/api/v1/namespaces/{space}/serviceaccounts/{account}?fieldManager=tests",
                   f"apiVersion: v1\nkind: ServiceAccount\nmetadata: {{name: {account}}}\n", "application/apply-patch+yaml")
    options = "dryRun=All&fieldValidation=Strict&fieldManager=tests&force=true"
    server.ask("PATCH", f"{path}/{name}?{options}", text, "application/apply-patch+yaml")
    accepted.add(text)


def accepts(server, path):
    with open(path, encoding="utf-8") as file:
        texts = [text for text in re.split(r"^---\n", file.read(), flags=re.MULTILINE) if re.search("^kind: ", text, re.MULTILINE)]
    yield os.path.basename(path), partial(apply, server), texts


def main():
    what = {"versions": versions, "accepts": accepts}[sys.argv[1]]
    server = Server(*sys.argv[2:4])
    for path in sys.argv[4:]:
        for name, test, each in what(server, path):
            why = "" if each else "there is no document"
            try:
                for document in each:
                    test(document)
            except Refused as refused:
                why = str(refused).replace("\n", " ").replace("\t", " ")
            print(f"{name}\t{why}", flush=True)


main()
