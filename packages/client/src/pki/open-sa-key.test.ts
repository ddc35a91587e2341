import { mkdtemp, rm, stat, writeFile } from "node:fs/promises";
import { generateKeyPairSync, type KeyObject } from "node:crypto";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { readToken, signToken, type TokenClaims } from "./json-web-token.ts";
import { serviceAccountKeyOf } from "./service-account-keys.ts";
import { openServiceAccountKey } from "./open-sa-key.ts";

let dir: string;
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), "sagong-token-key-"));
});
afterEach(() => rm(dir, { recursive: true }));

const CLAIMS: TokenClaims = {
  iss: "i",
  sub: "s",
  aud: ["a"],
  exp: 2,
  iat: 1,
  nbf: 1,
  jti: "j",
  "kubernetes.io": { namespace: "n", serviceaccount: { name: "a", uid: "u" } },
};

const keysOf = (key: KeyObject) => [serviceAccountKeyOf(key)];

it("openServiceAccountKey() shares one private key among the servers of a folder", async () => {
  const token = signToken(CLAIMS, serviceAccountKeyOf(openServiceAccountKey(dir)));
  expect(readToken(token, keysOf(openServiceAccountKey(dir)))).toEqual(CLAIMS);
  expect((await stat(join(dir, "sa.key"))).mode & 0o777).toBe(0o600);
});

it("openServiceAccountKey() accepts an RSA key from kubeadm", async () => {
  const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2_048 });
  await writeFile(join(dir, "sa.key"), privateKey.export({ type: "pkcs1", format: "pem" }));
  const token = signToken(CLAIMS, serviceAccountKeyOf(openServiceAccountKey(dir)));
  expect(readToken(token, keysOf(openServiceAccountKey(dir)))).toEqual(CLAIMS);
  expect(
    readToken(token, keysOf(generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey)),
  ).toBeUndefined();
});

it("openServiceAccountKey() reports an empty key file by name", async () => {
  await writeFile(join(dir, "sa.key"), "");
  expect(() => openServiceAccountKey(dir)).toThrow(
    `Cannot read ${join(dir, "sa.key")}: expected a private key in PEM`,
  );
});
