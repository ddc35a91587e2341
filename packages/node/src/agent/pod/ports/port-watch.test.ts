import type { Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { asStored } from "@sagong/api/testing";
import { createLogger, VirtualClock } from "@sagong/base";
import { advanceClock } from "@sagong/insight/fork";
import { expect, it } from "vitest";
import type { ContainerRuntime } from "../../runtime/runtime.ts";
import { PortWatch } from "./port-watch.ts";

const MINUTE_MS = 60_000;

it("PortWatch reports a lasting conflict again before its event expires", async () => {
  const clock = new VirtualClock();
  const pod: Stored<Pod> = asStored({
    metadata: { namespace: "shop", name: "web", uid: "web" },
    spec: { containers: [{ name: "main", ports: [{ containerPort: 80 }] }] },
  });
  const holder = { address: "0.0.0.0", pod: { uid: "hog", namespace: "shop", name: "hog" } };
  const findPortHolders = (places: readonly unknown[]) =>
    Promise.resolve(places.map(() => [holder]));
  const toldMs: number[] = [];
  const changed: string[] = [];
  const watch = new PortWatch({
    clock,
    logger: createLogger("error", () => {}),
    runtime: { findPortHolders } as unknown as ContainerRuntime,
    pods: () => [{ pod, sandbox: { id: "s", ip: "127.64.0.2" }, containers: ["c"] }],
    services: () => [],
    event: (_pod, { reason }) => {
      expect(reason).toBe("PortConflict");
      toldMs.push(clock.monotonicMs());
    },
    onChange: (uid) => changed.push(uid),
  });
  const startMs = clock.monotonicMs();
  watch.wake();
  await advanceClock(clock, 65 * MINUTE_MS);
  await watch.close();
  expect(toldMs.map((ms) => Math.floor((ms - startMs) / MINUTE_MS))).toEqual([0, 30, 60]);
  expect(changed).toEqual(["web"]);
});
