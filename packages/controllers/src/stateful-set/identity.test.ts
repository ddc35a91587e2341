import type { StatefulSet } from "@sagong/api/gen/apps-v1";
import { asStored } from "@sagong/api/testing";
import { templatePatchOf } from "@sagong/client/controller";
import { describe, expect, it } from "vitest";
import { ordinalOf, podOf } from "./identity.ts";

const SET: StatefulSet = {
  metadata: { name: "db", namespace: "default" },
  spec: {
    selector: {},
    template: {},
    serviceName: "peers",
    volumeClaimTemplates: [{ metadata: { name: "data" } }],
  },
};

describe("ordinalOf()", () => {
  it.each([
    ["db-0", 0],
    ["db-12", 12],
    ["db-01", undefined],
    ["db-x", undefined],
    ["db-a-1", undefined],
    ["other-1", undefined],
  ])("parses %s", (name, expected) => {
    expect(ordinalOf(SET, asStored({ metadata: { name } }))).toBe(expected);
  });
});

describe("podOf()", () => {
  it("sets the pod's name, hostname, labels and claims", () => {
    const template = {
      metadata: { labels: { app: "db" } },
      spec: { containers: [], volumes: [{ name: "data", emptyDir: {} }, { name: "tmp" }] },
    };
    const revision = asStored({
      metadata: { name: "db-abc" },
      revision: 1,
      data: templatePatchOf(template),
    });
    expect(podOf(SET, { ordinal: 3, revision })).toEqual({
      name: "db-3",
      template: {
        metadata: {
          labels: {
            app: "db",
            "apps.kubernetes.io/pod-index": "3",
            "controller-revision-hash": "db-abc",
            "statefulset.kubernetes.io/pod-name": "db-3",
          },
        },
        spec: {
          containers: [],
          hostname: "db-3",
          subdomain: "peers",
          volumes: [
            { name: "data", persistentVolumeClaim: { claimName: "data-db-3" } },
            { name: "tmp" },
          ],
        },
      },
    });
  });
});
