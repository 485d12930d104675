"""Writes the API reference in Markdown, from the OpenAPI document."""

import posixpath
import re
from collections.abc import Iterable, Iterator
from typing import Any

CONTRACT = "api/src/main/resources/io/ashlar/api/openapi.yaml"
METHODS = ("get", "post", "put", "patch", "delete")

INTRODUCTION = f"""# API reference

[The HTTP API]({posixpath.relpath("docs/api.md", posixpath.dirname(CONTRACT))}) explains authentication, paths, retries,
dry runs and errors. An error's body is a [Failure](#failure).

`?name` is a query parameter. In a type, `T?` may be absent or null, `T[]` is a list, and `{{T}}` is a map from strings
to `T`. Byte counts are integers. A response has status 200 unless another is named. "CLI" lists the `ashlar` commands
that use an operation."""

Node = dict[str, Any]


class Reference:
    def __init__(self, contract: Node) -> None:
        self._contract = contract

    def text(self) -> str:
        return "\n\n".join(block for block in self._blocks() if block) + "\n"

    def _blocks(self) -> Iterator[str]:
        components = self._contract["components"]
        yield INTRODUCTION
        yield "## Shared query parameters"
        yield _parameters(filter(_is_listed, components["parameters"].values()))
        for tag in self._contract["tags"]:
            yield f"## {tag['description']}"
            for name, path in self._contract["paths"].items():
                for method in METHODS:
                    if method in path and path[method]["tags"][0] == tag["name"]:
                        yield f"### {method.upper()} {name}"
                        yield from self._operation(path, method)
        yield "## Objects"
        for name, schema in components["schemas"].items():
            yield f"### {name}"
            yield from _object(schema)

    def _operation(self, path: Node, method: str) -> Iterator[str]:
        operation = path[method]
        parameters = path.get("parameters", []) + operation.get("parameters", [])
        query = [each for each in parameters if _is_listed(self._resolve(each))]
        yield f"{operation['summary']} {operation.get('description', '')}".strip()
        yield _parameters(each for each in query if "$ref" not in each)

        facts = []
        if shared := _codes(self._resolve(each)["name"] for each in query if "$ref" in each):
            facts.append(f"[Query](#shared-query-parameters): {shared}")
        if "requestBody" in operation:
            facts.append(f"Request: {_content(operation['requestBody'])}")
        facts += [_response(str(code), each) for code, each in operation["responses"].items() if code != "default"]
        if method != "get":
            names = {self._resolve(each)["name"] for each in parameters}
            lacking = {"dryRun": "No dry run", "Idempotency-Key": "No idempotency key"}
            facts += [fact for name, fact in lacking.items() if name not in names]
        projects = " (also projects)" if operation.get("x-ashlar-projects") else ""
        facts.append(f"Role: {operation['x-ashlar-role']}{projects}")
        if verbs := _codes(operation.get("x-ashlar-verbs", [])):
            facts.append(f"CLI: {verbs}")
        yield ". ".join(facts) + "."

    def _resolve(self, node: Node) -> Node:
        if "$ref" not in node:
            return node
        target = self._contract
        for key in node["$ref"].split("/")[1:]:
            target = target[key]
        return target


def _is_listed(parameter: Node) -> bool:
    """docs/api.md explains path parameters, headers and dry runs once for all operations."""
    return bool(parameter["in"] == "query" and parameter["name"] != "dryRun")


def _parameters(parameters: Iterable[Node]) -> str:
    return "\n".join(
        _item([f"?{each['name']}"], _type(each["schema"]) + ("; required" if each.get("required") else ""), each)
        for each in parameters)


def _response(status: str, response: Node) -> str:
    content = _content(response)
    text = " ".join(part for part in ("Returns", "" if status == "200" else status, content) if part)
    return text if _repeats(response["description"], content) else f"{text}: {response['description']}"


def _repeats(description: str, content: str) -> bool:
    """Whether a description has only words of the type's name, as "The report" has for HealthReport."""
    words = re.split(r"\W+", re.sub("(?<=[a-z])(?=[A-Z])", " ", content).lower())
    return all(
        word in words or re.sub("ies$", "y", word).removesuffix("s") in words
        for word in description.lower().removeprefix("the ").split())


def _object(schema: Node) -> Iterator[str]:
    if "enum" in schema:
        yield f"One of {_codes(schema['enum'])}."
        return
    yield schema.get("description", "")
    # Fields without a description share an item with the others of their type.
    fields = schema.get("properties", {})
    groups: dict[tuple[str, str], list[str]] = {}
    for name, field in fields.items():
        groups.setdefault((_type(field), name if "description" in field else ""), []).append(name)
    yield "\n".join(_item(names, kind, fields[names[0]]) for (kind, _), names in groups.items())


def _item(names: list[str], kind: str, node: Node) -> str:
    return f"- {_codes(names)} ({kind})" + (f": {node['description']}" if "description" in node else "")


def _content(carrier: Node) -> str:
    return next((_type(media["schema"]) for media in carrier.get("content", {}).values()), "")


def _type(schema: Node) -> str:
    if "$ref" in schema:
        name = posixpath.basename(schema["$ref"])
        return f"[{name}](#{name.lower()})"
    if "anyOf" in schema:
        return _type(schema["anyOf"][0]) + "?"
    kind = schema.get("type", "")
    if isinstance(kind, list):
        return _type(schema | {"type": kind[0]}) + "?"
    if kind == "array":
        return _type(schema["items"]) + "[]"
    if isinstance(schema.get("additionalProperties"), dict):
        return "{" + _type(schema["additionalProperties"]) + "}"
    return _codes(schema["enum"]) if "enum" in schema else str(kind)


def _codes(values: Iterable[object]) -> str:
    return ", ".join(f"`{value}`" for value in values if value is not None)
