/** Converts objects to text for an editor, and back. Pure. */
import type { KubeObject } from "@sagong/api";
import { escapeLine } from "@sagong/base";
import { type Manifest, ObjectError, parseManifests, yamlText } from "@sagong/client/objects";

const HEADER = [
  "Please edit the object below. Lines beginning with a '#' will be ignored,",
  "and an empty file will abort the edit. If an error occurs while saving this file will be",
  "reopened with the relevant failures.",
  "",
];

/** The objects as YAML: a single object, or a list. */
export function editableText(objects: readonly KubeObject[]): string {
  const isOne = objects.length === 1;
  return yamlText(isOne ? objects[0] : { apiVersion: "v1", kind: "List", items: objects });
}

/** Adds comments with instructions and with the errors of the last attempt. */
export function withComments(text: string, failures: readonly string[]): string {
  const reasons = failures.flatMap((failure) => [...failure.split("\n"), ""]);
  return (
    [...HEADER, ...reasons].map((line) => `# ${escapeLine(line)}`.trimEnd()).join("\n") +
    `\n${text}`
  );
}

/** Removes the comments at the top. Comments further down are kept as part of the text. */
export function withoutComments(text: string): string {
  return text.replaceAll(/\r\n?/g, "\n").replace(/^(#.*\n|\s*\n)*/, "");
}

/** Throws `ObjectError` if the text is not a valid object. */
export function parseEditedObjects(text: string): readonly Manifest[] {
  return parseManifests(text, "the edited file").map((parsed) => {
    if (parsed instanceof ObjectError) throw parsed;
    return parsed;
  });
}
