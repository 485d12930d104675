"""The API reference says what the OpenAPI document says."""

import unittest

from sitegen.reference import Reference


def ref(kind, name):
    return {"$ref": f"#/components/{kind}/{name}"}


def json_of(schema):
    return {"content": {"application/json": {"schema": schema}}}


def query(name, **more):
    return {"name": name, "in": "query", "schema": {"type": "boolean"}} | more


CONTRACT = {
    "tags": [{"name": "volumes", "description": "Volumes"}],
    "paths": {
        "/v1/volumes/{name}": {
            "parameters": [{"name": "name", "in": "path"}],
            "put": {
                "tags": ["volumes"],
                "summary": "Set a volume.",
                "description": "Online.",
                "parameters": [ref("parameters", "dryRun"), ref("parameters", "force"), query("now", required=True)],
                "requestBody": json_of(ref("schemas", "Volume")),
                "responses": {"204": {"description": "Set"}, "default": {"description": "A failure"}},
                "x-ashlar-role": "operator",
                "x-ashlar-projects": True,
                "x-ashlar-verbs": ["volume set"],
            },
            "get": {
                "tags": ["volumes"],
                "summary": "One volume.",
                "responses": {"200": {"description": "The volume"} | json_of(ref("schemas", "Volume"))},
                "x-ashlar-role": "viewer",
            },
        },
    },
    "components": {
        "parameters": {"dryRun": query("dryRun"), "force": query("force", description="Do it anyway.")},
        "schemas": {
            "Volume": {
                "properties": {
                    "name": {"type": "string"},
                    "note": {"type": "string", "description": "Free text"},
                    "pool": {"type": "string"},
                    "labels": {"type": "object", "additionalProperties": {"type": "string"}},
                    "nodes": {"type": ["array", "null"], "items": {"type": "integer"}},
                    "state": {"anyOf": [ref("schemas", "State"), {"type": "null"}]},
                },
            },
            "State": {"enum": ["UP", "DOWN", None]},
        },
    },
}


class ReferenceTest(unittest.TestCase):
    text = Reference(CONTRACT).text()

    def test_a_change_has_its_parameters_role_and_verbs(self):
        self.assertIn(
            "### PUT /v1/volumes/{name}\n\nSet a volume. Online.\n\n- `?now` (boolean; required)\n\n"
            "[Query](#shared-query-parameters): `force`. Request: [Volume](#volume). Returns 204: Set."
            " No idempotency key. Role: operator (also projects). CLI: `volume set`.\n",
            self.text)

    def test_a_response_does_not_repeat_its_type(self):
        self.assertIn("One volume.\n\nReturns [Volume](#volume). Role: viewer.\n", self.text)

    def test_shared_parameters_are_described_once(self):
        self.assertIn("parameters\n\n- `?force` (boolean): Do it anyway.\n\n## Volumes", self.text)

    def test_objects_list_all_fields(self):
        self.assertIn(
            "### Volume\n\n- `name`, `pool` (string)\n- `note` (string): Free text\n- `labels` ({string})\n"
            "- `nodes` (integer[]?)\n- `state` ([State](#state)?)\n\n### State\n\nOne of `UP`, `DOWN`.\n",
            self.text)
