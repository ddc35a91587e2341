/** The URLs at which a browser reaches an Ingress. */
import { ENDPOINT_SLICES, type KubeObject } from "@sagong/api";
import type { Ingress } from "@sagong/api/gen/networking-v1";
import { SERVICE_LABEL } from "@sagong/api/kinds";
import { browserPortOf } from "@sagong/base";
import type { ObjectSession } from "@sagong/client/objects";
import { SAGONG_INGRESS } from "../why/services/blocked-connections.ts";
import { listVisible } from "./partial-survey.ts";

/** The ports of Sagong's ingress at localhost, by scheme. */
export type LocalPorts = ReadonlyMap<string | undefined, number | undefined>;

const LOCAL_HOST = /(?:^|\.)localhost$/;

export function ingressUrl({ spec }: Ingress, host: string, localPorts: LocalPorts): string {
  const scheme = spec?.tls?.some(({ hosts }) => hosts?.includes(host)) ? "https" : "http";
  const port = LOCAL_HOST.test(host) ? localPorts.get(scheme) : undefined;
  return `${scheme}://${host}${port === undefined ? "" : `:${browserPortOf(port)}`}`;
}

/** Empty if no object has a name of localhost, or if the user may not read the ingress's endpoints. */
export async function readLocalPorts(
  session: ObjectSession,
  objects: readonly KubeObject[],
): Promise<LocalPorts> {
  const ingresses = objects.filter((object): object is Ingress => object.kind === "Ingress");
  const rules = ingresses.flatMap(({ spec }) => spec?.rules ?? []);
  if (!rules.some(({ host = "" }) => LOCAL_HOST.test(host))) return new Map();
  const slices = await listVisible(session, ENDPOINT_SLICES, SAGONG_INGRESS.namespace);
  const own = slices.find(
    ({ metadata }) => metadata.labels?.[SERVICE_LABEL] === SAGONG_INGRESS.name,
  );
  return new Map(own?.ports?.map(({ name, port }) => [name, port]));
}
