import { gzipSync } from "node:zlib";
import { expect, it } from "vitest";
import { CredentialFilter } from "./credential-filter.ts";

const KUBECONFIG = "kind: Config\nusers:\n- user: { exec: { args: [canary] } }";
const hide = (value: unknown): string =>
  JSON.stringify(new CredentialFilter().hideInAnswer({ object: value }));

it.each([
  KUBECONFIG,
  btoa(KUBECONFIG),
  gzipSync("a record of Helm").toString("base64"),
  "kind: Secret\nstringData: { a: canary }",
  "-----BEGIN EC PRIVATE KEY-----\ncanary",
  '{"auths": {"registry": {"auth": "canary"}}}',
  "eyJhbGciOiJSUzI1NiJ9.eyJhdWQiOlsi.canary",
])("CredentialFilter hides all of %j", (text) => {
  expect(hide(text)).toBe('{"object":"***hidden-1***"}');
});

it.each<unknown>([
  "postgres://app:canary@db/app",
  "Authorization: Bearer canary-0123456789",
  "URL=https://host/?user=a&api-key=canary",
  'db.password = "a canary"',
  "db:\n  password: a canary",
  '{"clientSecret":"a\\"canary"}',
  '{"env":[{"name":"DB_PASS","value":"canary"}]}',
  "password  = canary",
  "<password>canary</password>",
  "<password>\ncanary\ncanary\n</password>",
  "port 6379\nrequirepass canary",
  'sh -c "tool --password canary"',
  "tool --password \\\n canary",
  "canary is the password",
  "token: |\n  canary\n\n  canary\nport: 1",
  "tokens:\n- canary\n- canary",
  'secret = """\ncanary\ncanary\n"""',
  "- value: canary\n  name: DB_PASSWORD",
  "password: new canary",
  "CREATE USER a IDENTIFIED BY 'canary'",
  { untrustedLogLines: ["the password is:", "Password:", "canary"] },
  { args: ["--requirepass", "canary"] },
  { data: { "password.txt": "canary" } },
  { args: ["--password", "canary"] },
  { env: [{ name: "DB_PASSWORD", value: "canary" }] },
  { field: "spec.containers[a].env[TOKEN].value", before: "canary", after: "canary2" },
  { spec: { values: { adminPassword: "canary" } } },
  { annotations: { "kubectl.kubernetes.io/last-applied-configuration": "canary" } },
])("CredentialFilter hides the credential in %j", (value) => {
  expect(hide(value)).not.toContain("canary");
});

it.each<unknown>([
  'secret "db" not found',
  "couldn't find key password in Secret default/db",
  'FATAL: password authentication failed for user "app"',
  "quay.io/external-secrets/token-server:v1",
  "--password=$(PASSWORD)",
  "data.password: changed",
  { secret: { secretName: "db" }, labels: { token: "a" } },
  { "nginx.ingress.kubernetes.io/auth-secret": "users" },
])("CredentialFilter keeps %j", (value) => {
  expect(hide(value)).toBe(JSON.stringify({ object: value }));
});

it("CredentialFilter keeps the lines around a block", () => {
  expect(hide("port: 1\ntoken: |\n  a\nhost: b")).toMatch(/port: 1\\ntoken: \*.*\*\\nhost: b/);
});

it.each([
  "kubectl create secret generic db --from-literal=password=…",
  "secret/db has no key password",
])("CredentialFilter keeps Sagong's sentence %j", (text) => {
  expect(new CredentialFilter().hideInAnswer({ text })).toEqual({ text });
});
