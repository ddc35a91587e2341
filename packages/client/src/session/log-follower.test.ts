import { Readable } from "node:stream";
import type { Pod } from "@sagong/api/gen/core-v1";
import { expect, it } from "vitest";
import type { ObjectSession } from "../objects/object-session.ts";
import { LogFollower } from "./log-follower.ts";

const podWith = (name: string, ...runs: readonly string[]): Pod => ({
  metadata: { name, namespace: "shop", uid: name },
  spec: { containers: [{ name: "app" }] },
  status: {
    containerStatuses: runs.map((containerID) => ({
      name: "app",
      containerID,
      ready: true,
      restartCount: 0,
      image: "",
      imageID: "",
      state: { running: {} },
    })),
  },
});

/** Creates a follower. `answer` returns the log for each request, and each log ends at once. */
function followLogs(answer: (path: string) => string) {
  const shown: string[] = [];
  const errors: unknown[] = [];
  const calls = {
    stream: (path: string) => Promise.resolve(Readable.from([Buffer.from(answer(path))])),
  } as unknown as ObjectSession["calls"];
  const follower = new LogFollower(
    { calls },
    {
      signal: new AbortController().signal,
      query: { tailLines: 1 },
      show: ({ pod }, line) => shown.push(`${pod}: ${line}`),
      onError: (error) => errors.push(error),
    },
  );
  return { follower, shown, errors };
}

it("LogFollower shows each container run once, including those of new pods", async () => {
  const { follower, shown, errors } = followLogs((path) => `${path.split("?")[1]}\n`);
  follower.update([podWith("a", "run-1"), podWith("waiting")]);
  follower.update([podWith("a", "run-1")]);
  await follower.waitForEnd();
  expect(shown).toEqual(["a: container=app&follow=true&tailLines=1"]);
  // The second run has ended before its log was read.
  follower.update([podWith("a", "run-2"), podWith("b", "run-1")]);
  follower.update([podWith("a", "run-3")]);
  await follower.waitForEnd();
  expect(shown.slice(1).toSorted()).toEqual([
    "a: container=app&follow=true",
    "a: container=app&previous=true",
    "b: container=app&follow=true",
  ]);
  expect(errors).toEqual([]);
});

it("LogFollower continues with the other logs if one cannot be read", async () => {
  const { follower, shown, errors } = followLogs((path) => {
    if (path.includes("/pods/a/")) throw new Error("gone");
    return "fine\n";
  });
  follower.update([podWith("a", "run-1"), podWith("b", "run-1")]);
  await follower.waitForEnd();
  expect({ shown, errors }).toEqual({ shown: ["b: fine"], errors: [new Error("gone")] });
});
