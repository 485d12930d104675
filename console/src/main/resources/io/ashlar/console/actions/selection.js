// The fields with which a policy or a schedule selects its volumes.

/** @import { Answer, Values } from "../components/form.js" */
import { sideBySide, textField, volumesField } from "../components/fields.js";
import { ApiError } from "../core/api.js";
import { parseList } from "../core/parse.js";

/** @param {{ volumes: string[], labels?: string[] | null, project?: string | null }} [selection] */
export async function selectionFields(selection) {
  return [
    await volumesField(selection?.volumes),
    sideBySide(
      textField("And those with labels", "labels", {
        value: selection?.labels?.join(", "),
        isOptional: true,
        hint: "KEY or KEY=VALUE; all must match.",
      }),
      textField("Of project", "project", { value: selection?.project, isOptional: true }),
    ),
  ];
}

/** @param {Values} values */
export function parseSelection({ volumes, labels, project }) {
  if (!volumes && parseList(labels).length === 0 && !project) {
    throw new ApiError("invalid", "no volume is selected", "select one, or enter labels or a project");
  }
  return { volumes: parseList(volumes), labels: parseList(labels), project };
}

/** @param {{ volumes: string[], selectedVolumes?: string[] | null }} selection */
export function volumesOf({ volumes, selectedVolumes }) {
  return [...volumes, ...(selectedVolumes ?? [])];
}

/** @param {Answer} saved */
export function emptySelectionWarning({ volumes, selectedVolumes }) {
  return [volumes ?? [], selectedVolumes ?? []].flat().length === 0
    ? "it protects nothing yet, because no volume matches its labels and project"
    : undefined;
}
