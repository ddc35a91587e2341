/** Symptoms that users see with kubectl and curl. They never ask `sagong why`. */
import { get } from "node:http";
import type { ContainerStatus } from "@sagong/api/gen/core-v1";
import type { Symptom } from "./failure.ts";

const INGRESS_PORT = 10_080;

const hasContainer =
  (app: string, matches: (status: ContainerStatus) => boolean): Symptom =>
  async (site) =>
    (await site.pods(app)).some((pod) => pod.status?.containerStatuses?.some(matches));

export const waits = (app: string, reason: RegExp): Symptom =>
  hasContainer(app, ({ state }) => reason.test(state?.waiting?.reason ?? ""));

export const crashes = (app: string): Symptom => waits(app, /CrashLoopBackOff/);

export const restarts = (app: string): Symptom =>
  hasContainer(app, ({ restartCount }) => restartCount > 0);

export const hasEvent =
  (pattern: RegExp): Symptom =>
  async ({ client, namespace }) =>
    (await client.events.list({ namespace })).some(({ reason, message }) =>
      pattern.test(`${reason}: ${message}`),
    );

export const isUnschedulable: Symptom = hasEvent(/^FailedScheduling/);
export const createsNoPod: Symptom = hasEvent(/^FailedCreate/);

/** The last line that a container of the app has printed matches. */
export const prints =
  (app: string, pattern: RegExp, container: string = app): Symptom =>
  async (site) => {
    const [pod] = await site.pods(app);
    if (!pod) return false;
    const { namespace } = site;
    const log = await site.client.logs(`pod/${pod.metadata.name}`, { namespace, container });
    return pattern.test(log.trimEnd().split("\n").at(-1) ?? "");
  };

/** The object's JSON matches. */
export const shows =
  ([apiVersion, kind, name]: readonly [string, string, string], pattern: RegExp): Symptom =>
  async (site) => {
    const found = await site.kind(apiVersion, kind).get(name, { namespace: site.namespace });
    return pattern.test(JSON.stringify(found));
  };

export const both =
  (one: Symptom, other: Symptom): Symptom =>
  async (site) =>
    (await one(site)) && other(site);

/** The ingress proxy answers with this status for the host `NAMESPACE.example.com`. */
export const ingressAnswers =
  (status: number): Symptom =>
  ({ namespace }) =>
    new Promise((resolve, reject) => {
      const headers = { host: `${namespace}.example.com` };
      get({ host: "127.0.0.1", port: INGRESS_PORT, headers, agent: false }, (response) => {
        response.resume();
        resolve(response.statusCode === status);
      }).on("error", reject);
    });
