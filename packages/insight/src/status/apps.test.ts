import type { Stored } from "@sagong/api";
import { expect, it } from "vitest";
import { groupApps } from "./apps.ts";

const BALANCED = { loadBalancer: { ingress: [{ ip: "198.18.0.2" }] } };

it.each([
  [BALANCED, 30_080, false, ["198.18.0.2:8080"]],
  [{}, 30_080, false, ["node port 30080"]],
  [BALANCED, 30_080, true, ["localhost:30080"]],
  [{}, 30_080, true, ["localhost:30080"]],
  [BALANCED, undefined, true, []],
])(
  "a service has only addresses that the machine reaches: %#",
  (status, nodePort, isLocal, texts) => {
    const metadata = { namespace: "shop", name: "web" };
    const objects = [
      { kind: "Deployment", metadata },
      { kind: "Service", metadata, spec: { ports: [{ port: 8080, nodePort }] }, status },
    ].map((object) => ({ type: object.kind, object: object as unknown as Stored }));
    const [app] = groupApps(objects, [], new Map(), { ports: new Map(), hasNodePorts: isLocal });
    expect(app?.addresses.map(({ text }) => text)).toEqual(texts);
  },
);
