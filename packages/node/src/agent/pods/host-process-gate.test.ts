import { ApiError, type Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { asStored } from "@sagong/api/testing";
import { silentLogger, VirtualClock } from "@sagong/base";
import { describe, expect, it, vi } from "vitest";
import { HostProcessGate } from "./host-process-gate.ts";
import { RECHECK_MS, stopForbiddenProcesses } from "./stop-forbidden-processes.ts";

const pod = (uid: string): Stored<Pod> =>
  asStored({
    metadata: { namespace: "shop", name: uid, uid },
    spec: { containers: [{ name: "main", image: "host" }] },
  });
const FORBIDDEN = 'pods "sagong-host-process-check-x7k2p" is forbidden: ';
const VIOLATION = `${FORBIDDEN}violates PodSecurity "restricted:latest": host namespaces (hostPID=true)`;

/** A gate whose dry runs fail with `server.refusal`, if that is set. */
function createGate() {
  const clock = new VirtualClock();
  const server: { refusal?: string; calls: number } = { calls: 0 };
  const gate = new HostProcessGate("allow", {
    clock,
    signal: new AbortController().signal,
    node: async () => ({ metadata: { name: "node-1", uid: "1" } }),
    client: {
      create: async (_, object) => {
        server.calls++;
        if (server.refusal !== undefined) throw new ApiError("Forbidden", server.refusal);
        return asStored(object);
      },
    },
  });
  return { clock, server, gate };
}

describe("HostProcessGate", () => {
  it.each([
    [VIOLATION, "forbidden"],
    [
      `${FORBIDDEN}exceeded quota: all, requested: pods=1, used: pods=1, limited: pods=1`,
      "allowed",
    ],
    [`${FORBIDDEN}ValidatingAdmissionPolicy 'a' with binding 'a' denied request: no`, "allowed"],
    [`${FORBIDDEN}maximum cpu usage per Pod is 1, but limit is 2`, "unknown"],
    [`admission webhook "a.example" denied the request: ${FORBIDDEN}exceeded quota: a`, "unknown"],
    ['pods is forbidden: User "ada" cannot create resource "pods"', "unknown"],
  ])("interprets the server's response %s as %s", async (refusal, kind) => {
    const { server, gate } = createGate();
    server.refusal = refusal;
    expect(await gate.check(pod("a"))).toMatchObject({ kind });
  });

  it("allows only previously allowed pods if the server does not respond", async () => {
    const { server, gate } = createGate();
    const kinds = async (refusal: string, uid: string) => {
      server.refusal = refusal;
      return (await gate.check(pod(uid))).kind;
    };
    await gate.check(pod("a"));
    expect([await kinds("down", "a"), await kinds("down", "b")]).toEqual(["allowed", "unknown"]);
    expect([await kinds(VIOLATION, "a"), await kinds("down", "a")]).toEqual([
      "forbidden",
      "unknown",
    ]);
  });
});

it("stopForbiddenProcesses() checks a namespace once, and stops its pods when a label forbids them", async () => {
  const { clock, server, gate } = createGate();
  const closing = new AbortController();
  const stopped: (string | undefined)[] = [];
  const ended = stopForbiddenProcesses(
    {
      clock,
      logger: silentLogger,
      pods: async () => [pod("a"), pod("b")],
      judge: (one) => gate.check(one),
      evict: ({ metadata }) => stopped.push(metadata.name),
    },
    closing.signal,
  );
  await vi.waitFor(() => expect(clock.nextAtMs()).toBe(RECHECK_MS));
  expect([server.calls, stopped]).toEqual([1, []]);
  server.refusal = VIOLATION;
  clock.advance(RECHECK_MS);
  await vi.waitFor(() => expect(stopped).toEqual(["a", "b"]));
  closing.abort();
  await ended;
});
