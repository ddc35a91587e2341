import { gzipSync } from "node:zlib";
import { expect, it } from "vitest";
import { CredentialFilter } from "./credential-filter.js";

const KUBECONFIG = "kind: Config\nusers:\n- user: { exec: { args: [canary] } }";
const hide = (value: unknown): string =>
  JSON.stringify(new CredentialFilter().hideInAnswer({ value }));

it.each([
  KUBECONFIG,
  btoa(KUBECONFIG),
  gzipSync("a record of Helm").toString("base64"),
  "kind: Secret\nstringData: { a: canary }",
  "-----BEGIN EC PRIVATE KEY-----\ncanary",
  '{"auths": {"registry": {"auth": "canary"}}}',
  "eyJhbGciOiJSUzI1NiJ9.eyJhdWQiOlsi.canary",
])("CredentialFilter hides all of %j", (text) => {
  expect(hide(text)).toBe('{"value":"***hidden-1***"}');
});

it.each<unknown>([
  "postgres://app:canary@db/app",
  "Authorization: Bearer canary-0123456789",
  "URL=https://host/?user=a&api-key=canary",
  'db.password = "a canary"',
  "db:\n  password: a canary",
  '{"clientSecret":"a\\"canary"}',
  '{"env":[{"name":"DB_PASS","value":"canary"}]}',
  { args: ["--password", "canary"] },
  { env: [{ name: "DB_PASSWORD", value: "canary" }] },
  { field: "spec.containers[a].env[TOKEN].value", before: "canary", after: "canary2" },
  { spec: { values: { adminPassword: "canary" } } },
  { annotations: { "kubectl.kubernetes.io/last-applied-configuration": "canary" } },
])("CredentialFilter hides the credential in %j", (value) => {
  expect(hide(value)).not.toContain("canary");
});

it.each<unknown>([
  "failed to fetch token: connection refused",
  "kubectl create secret generic db --from-literal=password=…",
  "--password=$(PASSWORD)",
  "data.password: changed",
  { secret: { secretName: "db" }, labels: { token: "a" } },
  { "nginx.ingress.kubernetes.io/auth-secret": "users" },
])("CredentialFilter keeps %j", (value) => {
  expect(hide(value)).toBe(JSON.stringify({ value }));
});
