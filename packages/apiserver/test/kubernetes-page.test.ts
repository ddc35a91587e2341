/** Compares docs/reference/compatibility.md with the kinds that the server provides. */
import { readFileSync } from "node:fs";
import type { ServedDefinition } from "@sagong/api";
import { BUILT_IN_KINDS } from "@sagong/api/kinds";
import { loadSchema } from "@sagong/api/load-schema";
import { expect, it } from "vitest";

const PAGE = readFileSync(
  new URL("../../../docs/reference/compatibility.md", import.meta.url),
  "utf8",
);

it("names the kinds on which no component acts", () => {
  const idle = BUILT_IN_KINDS.filter(hasNoController).map(({ kind }) => kind);
  expect(PAGE).toContain(`acts on them:\n${idle.toSorted().join(", ")}.`);
});

it("the page's claim that no stable Kubernetes resource is missing is true", () => {
  const served = new Set(
    BUILT_IN_KINDS.flatMap((kind) => [
      pathOf(kind),
      ...kind.subresources.map(({ name }) => pathOf({ ...kind, subresource: name })),
    ]),
  );
  const stable = loadSchema().facts.resources.filter(({ version }) => /^v\d+$/.test(version));
  expect(stable.map(pathOf).filter((path) => !served.has(path))).toEqual([]);
  expect(PAGE).toContain("Nothing of the stable API is missing");
});

/** Whether no component acts on the kind. Kinds that only some nodes support do not count. */
function hasNoController(kind: ServedDefinition): boolean {
  return "unattended" in kind && Boolean(kind.unattended) && typeof kind.unattended !== "object";
}

interface ResourceReference {
  readonly group: string;
  readonly resource: string;
  readonly subresource?: string | undefined;
}

function pathOf({ group, resource, subresource }: ResourceReference): string {
  const whole = subresource === undefined ? resource : `${resource}/${subresource}`;
  return group === "" ? whole : `${whole}.${group}`;
}
