import type { KubeObject } from "@sagong/api";
import { podOf } from "@sagong/scheduler/testing";
import { expect, it } from "vitest";
import { explainGivenPod } from "../testing/why-of.ts";

const reason = "HostProcessForbidden";
const message = "The pod may not run as processes of the machine: its namespace forbids it";
const node = {
  kind: "Node",
  metadata: { name: "a" },
  status: {
    conditions: [{ type: "Ready", status: "True" }],
    nodeInfo: { containerRuntimeVersion: "process://v24.0.0" },
  },
};

function waitingPod(image: string, state: object): KubeObject {
  const pod = podOf("web", { spec: { nodeName: "a", containers: [{ name: "c", image }] } });
  const containerStatuses = [{ name: "c", image, restartCount: 0, state: { waiting: state } }];
  return { ...pod, status: { phase: "Pending", containerStatuses } } as KubeObject;
}

it("explains a container that is not allowed to run as a host process", () => {
  expect(explainGivenPod([waitingPod("host", { reason, message }), node])).toMatchObject({
    text: `cannot start its container: ${message}`,
    help: [
      "replace the image host by one that contains the program",
      "node/a cannot run images: to see what it lacks, run sagong doctor on its machine",
      "or use a namespace and a node that allow host processes",
    ],
  });
});
