/** Past values of Secrets, for users who may read and write the present ones. */
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import type { Answer } from "../fixture.ts";
import { ControlPlane } from "../rebuild/control-plane.ts";

const SECRETS = "/api/v1/namespaces/shop/secrets";
const RBAC = "/apis/rbac.authorization.k8s.io/v1/namespaces/shop";
const MARKER = "crimson-9";
const SHOWN = new RegExp(`${MARKER}|${btoa(MARKER)}`);
let plane: ControlPlane;
let then: string;

/** The user `ann` is the administrator. */
function send(user: string, method: string, path: string, body?: unknown): Promise<Answer> {
  const [server] = plane.servers;
  if (!server) throw new Error("no server is running");
  const as = user === "ann" ? {} : { "impersonate-user": user };
  const headers = { ...as, "content-type": "application/json" };
  return server.http.send({ method, path, body, headers });
}

async function grant(name: string, resources: readonly string[]): Promise<void> {
  const metadata = { name };
  const rules = [{ apiGroups: [""], resources, verbs: ["*"] }];
  await send("ann", "POST", `${RBAC}/roles`, { metadata, rules });
  const binding = { metadata, roleRef: { kind: "Role", name }, subjects: [{ kind: "User", name }] };
  await send("ann", "POST", `${RBAC}/rolebindings`, binding);
  await vi.waitFor(async () => expect((await send(name, "GET", SECRETS)).status).toBe(200));
}

/** The Secret as the user reads it in the past, ready to be created again. */
async function readFormer(user: string): Promise<object> {
  const { text } = await send(user, "GET", `/sagong/at/${then}${SECRETS}/login`);
  const { data, metadata } = JSON.parse(text);
  return { metadata: { name: "login", annotations: metadata.annotations }, data };
}

beforeAll(async () => {
  plane = await ControlPlane.open();
  await send("ann", "POST", "/api/v1/namespaces", { metadata: { name: "shop" } });
  await grant("deleter", ["secrets"]);
  const stringData = { word: MARKER };
  await send("ann", "POST", SECRETS, { metadata: { name: "kept" }, stringData: { word: "same" } });
  const metadata = { name: "login", annotations: { applied: JSON.stringify({ stringData }) } };
  const made = await send("ann", "POST", SECRETS, { metadata, stringData });
  then = JSON.parse(made.text).metadata.resourceVersion;
  await send("deleter", "DELETE", `${SECRETS}/login`);
  await grant("colleague", ["secrets"]);
  await grant("auditor", ["secrets", "secrets/history"]);
});
afterAll(() => plane.close());

it.each([
  `/sagong/at/THEN${SECRETS}/login`,
  `/sagong/at/THEN${SECRETS}`,
  `/sagong/history${SECRETS}/login`,
  `${SECRETS}?resourceVersion=THEN&resourceVersionMatch=Exact`,
  `${SECRETS}?resourceVersion=THEN&watch=true&timeoutSeconds=1`,
])("%s shows a deleted value only with the right secrets/history", async (pattern) => {
  const path = pattern.replace("THEN", then);
  expect((await send("colleague", "GET", path)).text).not.toMatch(SHOWN);
  expect((await send("auditor", "GET", path)).text).toMatch(SHOWN);
});

it("the past shows the values that a Secret still has", async () => {
  const { text } = await send("colleague", "GET", `/sagong/at/${then}${SECRETS}/kept`);
  expect(text).toContain(btoa("same"));
});

it("a hidden value is restored only by the user who has removed it, and never in a dry run", async () => {
  const refused = await send("colleague", "POST", SECRETS, await readFormer("colleague"));
  expect([refused.status, refused.text]).toEqual([403, expect.stringContaining("secrets/history")]);
  const body = await readFormer("deleter");
  const requests = [{ method: "POST", path: SECRETS, body }];
  for (const { status, text } of [
    await send("deleter", "POST", `${SECRETS}?dryRun=All`, body),
    await send("deleter", "POST", "/sagong/transaction?dryRun=All", { requests }),
  ]) {
    expect(status).toBeLessThan(300);
    expect(text + JSON.stringify(body)).not.toMatch(SHOWN);
  }
  await send("deleter", "POST", SECRETS, body);
  expect((await send("ann", "GET", `${SECRETS}/login`)).json()).toMatchObject({
    data: { word: btoa(MARKER) },
    metadata: { annotations: { applied: expect.stringContaining(MARKER) } },
  });
});
