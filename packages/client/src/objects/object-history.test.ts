import type { KubeObject } from "@sagong/api";
import { describe, expect, it } from "vitest";
import { describeChanges } from "./object-history.ts";

interface Workload extends KubeObject {
  readonly spec: { readonly replicas: number };
  readonly status?: object;
}

function workload(replicas: number, manager: string, ready?: string): Workload {
  const managedFields = [{ manager, operation: "Update", time: `2026-01-01T00:00:0${replicas}Z` }];
  const conditions = ready === undefined ? [] : [{ type: "Ready", status: ready, reason: "x" }];
  return { metadata: { name: "web", managedFields }, spec: { replicas }, status: { conditions } };
}

describe("describeChanges()", () => {
  it("reports each change with its type and manager, and status changes separately", () => {
    const told = describeChanges({
      changes: [
        { revision: 1, object: workload(1, "kubectl") },
        { revision: 2, object: workload(2, "helm") },
        { revision: 3, object: workload(2, "helm", "True") },
        { revision: 4 },
      ],
    });
    expect(told.map(({ what, manager }) => [what, manager])).toEqual([
      ["created", "kubectl"],
      ["changed", "helm"],
      ["changed", undefined],
      ["deleted", undefined],
    ]);
    expect(told[1]?.fields).toEqual([{ field: "spec.replicas", before: 1, after: 2 }]);
    expect(told[2]).toMatchObject({
      fields: [],
      status: [{ field: "status.conditions.Ready", after: "True" }],
    });
  });

  it("treats controllers' annotations as status", () => {
    const mark = "deployment.kubernetes.io/revision";
    const marked = (revision: string, replicas: number): KubeObject => {
      const object = workload(replicas, "kubectl");
      return {
        ...object,
        metadata: { ...object.metadata, annotations: { [mark]: revision, a: "1" } },
      };
    };
    const [told] = describeChanges({
      first: marked("1", 1),
      changes: [{ revision: 9, object: marked("2", 1) }],
    });
    const field = `metadata.annotations.${mark}`;
    expect(told).toMatchObject({ fields: [], status: [{ field, before: "1", after: "2" }] });
  });

  it("starts from the object's state at the beginning of the history", () => {
    const [told] = describeChanges({
      first: workload(1, "kubectl"),
      changes: [{ revision: 9, object: workload(3, "kubectl") }],
    });
    expect(told).toMatchObject({ what: "changed", fields: [{ before: 1, after: 3 }] });
  });

  it("names no author if the only change in managedFields is that an entry lost fields", () => {
    const entry = (fields: object): object => ({
      manager: "kubectl-client-side-apply",
      operation: "Update",
      time: "2026-01-01T00:00:00Z",
      fieldsV1: { "f:spec": fields },
    });
    const object = (fields: object): KubeObject =>
      ({ metadata: { name: "web", managedFields: [entry(fields)] } }) as KubeObject;
    const told = describeChanges({
      changes: [
        { revision: 1, object: object({ "f:a": {}, "f:b": {} }) },
        { revision: 2, object: object({ "f:a": {} }) },
        { revision: 3, object: object({ "f:a": {}, "f:c": {} }) },
      ],
    });
    const apply = "kubectl-client-side-apply";
    expect(told.map(({ manager }) => manager)).toEqual([apply, undefined, apply]);
  });
});
