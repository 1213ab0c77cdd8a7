"""definition.py OPENAPI GROUP KIND: prints a CustomResourceDefinition with the schema that OpenShift publishes for a kind."""
import json
import sys

path, group, kind = sys.argv[1:]
with open(path, encoding="utf-8") as file:
    definitions = json.load(file)["definitions"]
PLAIN = {"ObjectMeta": {"type": "object"}, "Time": {"type": "string"}, "Quantity": {"x-kubernetes-int-or-string": True}}


def schema(source):
    if "$ref" in source:
        name = source["$ref"].split("/")[-1]
        return PLAIN.get(name.split(".")[-1]) or schema(definitions[name])
    result = {key: source[key] for key in ("type", "required", "enum") if key in source}
    result.update({key: schema(source[key]) for key in ("items", "additionalProperties") if key in source})
    if "properties" in source:
        result["properties"] = {key: schema(value) for key, value in source["properties"].items()}
    return result


plural = kind.lower() + "s"
version = {"name": "v1", "served": True, "storage": True, "subresources": {"status": {}},
           "schema": {"openAPIV3Schema": schema(definitions[f"com.github.openshift.api.{group}.v1.{kind}"])}}
json.dump({"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
           "metadata": {"name": f"{plural}.{group}.openshift.io"},
           "spec": {"group": f"{group}.openshift.io", "scope": "Namespaced", "names": {"kind": kind, "plural": plural},
                    "versions": [version]}}, sys.stdout)
