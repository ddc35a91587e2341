import { HEALTH_CONDITION, RESTART_POLICY, WAIT_FOR } from "@sagong/addons/annotations";
import { PODS, REPLICA_SETS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { expect, it } from "vitest";
import { NODE, object, ownerMetadata, sentencesOf } from "../testing/given-objects.ts";
import { explainFirstObject } from "../testing/why-of.ts";

const containers = [{ name: "db", image: "db" }];
const db = (state: object, conditions: readonly object[] = []): Pod =>
  object(PODS, "db-1", {
    metadata: {
      labels: { app: "db" },
      annotations: { [RESTART_POLICY]: "no" },
      ...ownerMetadata("db"),
    },
    spec: { nodeName: "a", containers },
    status: {
      phase: "Running",
      conditions,
      containerStatuses: [{ name: "db", ready: false, restartCount: 0, state }],
    },
  });
const web = object(PODS, "web-1", {
  metadata: { annotations: { [WAIT_FOR]: "db=ready" } },
  spec: { containers, schedulingGates: [{ name: WAIT_FOR }] },
});

it("says that a pod will not start because its dependency has failed", () => {
  const objects = [web, db({ terminated: { exitCode: 3 } }), NODE];
  expect(sentencesOf(explainFirstObject(PODS, { objects }))).toEqual([
    "pod/web-1 will not start: it depends on db, which exited with code 3",
    "pod/db-1 has failed and does not restart: its container ended with exit code 3",
  ]);
});

it("shows the output of a dependency's failed health check", () => {
  const condition = {
    type: HEALTH_CONDITION,
    status: "False",
    reason: "Unhealthy",
    message: "refused",
  };
  const answer = explainFirstObject(PODS, {
    objects: [web, db({ running: {} }, [condition]), NODE],
  });
  expect(sentencesOf(answer)).toEqual([
    "pod/web-1 will not start: it depends on db, which is unhealthy",
    "pod/db-1 is unhealthy: it fails the HEALTHCHECK of its image",
  ]);
  expect(answer.causes?.[0]?.evidence).toEqual(["refused"]);
});

it("sees no problem in a service that has finished with exit code 0", () => {
  const objects = [object(REPLICA_SETS, "db"), db({ terminated: { exitCode: 0 } }), NODE];
  expect(explainFirstObject(REPLICA_SETS, { objects })).toMatchObject({
    isWell: true,
    text: "has finished with exit code 0",
  });
});
