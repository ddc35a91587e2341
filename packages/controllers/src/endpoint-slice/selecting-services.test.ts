import type { Service } from "@sagong/api/gen/core-v1";
import { expect, it } from "vitest";
import { BY_SELECTOR, servicesSelecting } from "./selecting-services.ts";

it("servicesSelecting() reads only the services that share a label with the pod", () => {
  const selectors = [
    { app: "web" },
    { app: "web", tier: "back" },
    {},
    ...Array.from({ length: 1_000 }, (_, i) => ({ app: `other-${i}` })),
  ];
  const services: Service[] = selectors.map((selector, i) => ({
    metadata: { namespace: "shop", name: `service-${i}` },
    spec: { selector },
  }));
  const read: Service[] = [];
  const get = (key: string): Service[] => {
    const found = services.filter((one) => BY_SELECTOR.keysOf(one).includes(key));
    read.push(...found);
    return found;
  };
  const pod = { metadata: { namespace: "shop", labels: { tier: "front", app: "web" } } };
  expect(servicesSelecting({ get }, pod)).toEqual([services[0]]);
  expect(read).toHaveLength(2);
});
