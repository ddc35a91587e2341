import type { Stored } from "@sagong/api";
import type { ControllerRevision } from "@sagong/api/gen/apps-v1";
import type { PodTemplateSpec } from "@sagong/api/gen/core-v1";
import { asStored } from "@sagong/api/testing";
import { describe, expect, it } from "vitest";
import {
  equalTemplates,
  templatePatchOf,
  planRevision,
  revisionHash,
  surplusRevisions,
  type RevisionedWorkload,
  templateOf,
} from "./controller-revisions.ts";

const template = (image: string): PodTemplateSpec => ({
  spec: { containers: [{ name: "c", image }] },
});
const owner = (image: string, revisionHistoryLimit?: number): RevisionedWorkload => ({
  metadata: { name: "o" },
  spec: { selector: {}, template: template(image), revisionHistoryLimit },
});
const revision = (number: number, image: string): Stored<ControllerRevision> =>
  asStored({
    metadata: { name: `${image}@${number}` },
    data: templatePatchOf(template(image)),
    revision: number,
  });

describe("planRevision()", () => {
  const [a, b] = [revision(1, "a"), revision(2, "b")];
  it.each([
    ["the first template", "a", [], { kind: "create", number: 1 }],
    ["a new template", "c", [b, a], { kind: "create", number: 3 }],
    ["the same template", "b", [b, a], { kind: "keep", revision: b }],
    ["a template that is used again", "a", [b, a], { kind: "renew", revision: a, number: 3 }],
  ])("chooses the revision number for %s", (_what, image, revisions, expected) => {
    expect(planRevision(owner(image), revisions)).toEqual(expected);
  });

  const withClaim = (metadata?: object): PodTemplateSpec => ({
    metadata: { labels: { a: "b" } },
    spec: {
      containers: [{ name: "c", image: "i" }],
      volumes: [{ name: "v", ephemeral: { volumeClaimTemplate: { metadata, spec: {} } } }],
    },
  });
  const now: RevisionedWorkload = {
    metadata: { name: "o" },
    spec: { selector: {}, template: withClaim({}) },
  };
  it.each([
    ["kube-controller-manager before 1.34", { creationTimestamp: null }],
    ["an earlier Sagong", undefined],
  ])("reuses a revision written by %s", (_who, metadata) => {
    const template = withClaim(metadata);
    const written = {
      ...template,
      metadata: { ...template.metadata, ...metadata },
      $patch: "replace",
    };
    const before = asStored({ ...revision(1, "i"), data: { spec: { template: written } } });
    expect(planRevision(now, [before])).toEqual({ kind: "keep", revision: before });
  });
});

describe("surplusRevisions()", () => {
  it("returns the oldest revisions beyond the limit, except those in use", () => {
    const revisions = [4, 2, 1, 3].map((number) => revision(number, "i"));
    const live = new Set(["i@1", "i@4"]);
    const names = (limit?: number): (string | undefined)[] =>
      surplusRevisions(owner("i", limit), { revisions, live }).map(({ metadata }) => metadata.name);
    expect([names(), names(1), names(0)]).toEqual([[], ["i@2"], ["i@2", "i@3"]]);
  });
});

describe("templatePatchOf()", () => {
  it("returns a patch that restores the template, and matches kubectl's text byte for byte", () => {
    const data = templatePatchOf({
      spec: { containers: [{ name: "c", image: "i" }] },
      metadata: {},
    });
    expect(JSON.stringify(data)).toBe(
      '{"spec":{"template":{"$patch":"replace","metadata":{},"spec":{"containers":[{"image":"i","name":"c"}]}}}}',
    );
    expect(templateOf({ ...revision(1, "i"), data })).toEqual({ ...template("i"), metadata: {} });
  });
});

describe("revisionHash()", () => {
  // FNV-1 hash of the data as JSON and the collision count. kube-controller-manager names the
  // revisions of stateful sets in this way.
  it.each([
    [undefined, "79dff7f55b"],
    [1, "79dff7f55c"],
  ])("matches Kubernetes after %s collisions", (collisions, expected) => {
    const data = templatePatchOf({
      metadata: {},
      spec: { containers: [{ name: "c", command: ["a && b"] }] },
    });
    expect(revisionHash(data, collisions)).toBe(expected);
  });
});

it("a revision of Sagong 0.3.0 with an image volume still equals its template", () => {
  const withImage = (image: object): PodTemplateSpec => ({
    spec: { containers: [], volumes: [{ name: "v", image: { reference: "a", ...image } }] },
  });
  const stored = withImage({ defaultPullPolicy: "Always" });
  expect(equalTemplates(stored, withImage({ pullPolicy: "Always" }))).toBe(true);
});
