import { ApiError, badRequest } from "@sagong/api";
import { expect, it } from "vitest";
import type { RunningProject } from "./project-pods.ts";
import { showLogs } from "./show-logs.ts";

const POD = {
  metadata: { namespace: "shop", name: "migrate-1", uid: "1" },
  spec: { containers: [{ name: "migrate" }] },
  status: {
    containerStatuses: [
      {
        name: "migrate",
        containerID: "a",
        restartCount: 0,
        state: { terminated: { exitCode: 0 } },
      },
    ],
  },
};

it.each([
  { refusal: badRequest("its logs no longer exist"), word: "Warning", exitCode: 0 },
  {
    refusal: new ApiError("ServiceUnavailable", "the node does not answer"),
    word: "error",
    exitCode: 1,
  },
])(
  "showLogs() ends with $exitCode after: $refusal.message",
  async ({ refusal, word, exitCode }) => {
    let said = "";
    const session = {
      namespace: "shop",
      signal: new AbortController().signal,
      io: { env: {}, err: (text: string) => void (said += text) },
      calls: {
        list: async () => ({ items: [POD], metadata: {} }),
        stream: () => Promise.reject(refusal),
      },
    };
    const apps = [{ service: "migrate", namespace: "shop", hasPod: () => true }];
    const project = { session, apps, label: "shop", isDeployed: true } as unknown as RunningProject;
    const options = { follow: false, timestamps: false, logPrefix: true, color: false };
    expect(await showLogs(project, [], options)).toBe(exitCode);
    expect(said).toBe(`${word}: ${refusal.message}\n`);
  },
);
