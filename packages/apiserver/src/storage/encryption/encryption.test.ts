import { createDecipheriv } from "node:crypto";
import { servedKinds } from "@sagong/api";
import { isReview } from "@sagong/api/kinds";
import { describe, expect, it } from "vitest";
import { ObjectCodec } from "../object-codec.ts";
import { Encryption } from "./encryption.ts";
import { parseEncryptionConfiguration } from "./encryption-configuration.ts";

const KEY = "/secrets/default/password";
const SECRET = {
  metadata: { name: "password", namespace: "default" },
  data: { word: "c3dvcmRmaXNo" },
};

const first = key("key1", 1);
const second = key("key2", 2);

describe("Encryption", () => {
  it("stores a secret like kube-apiserver: AES-GCM, bound to its storage key", async () => {
    const stored = Buffer.from((await codecOf(`aesgcm: { keys: [${first}] }`)).encode(KEY, SECRET));
    const prefix = "k8s:enc:aesgcm:v1:key1:";
    expect(stored.toString("latin1")).toMatch(prefix);
    expect(stored.includes("c3dvcmRmaXNo")).toBe(false);
    const sealed = stored.subarray(prefix.length);
    const decipher = createDecipheriv("aes-256-gcm", Buffer.alloc(32, 1), sealed.subarray(0, 12))
      .setAAD(Buffer.from("/registry/secrets/default/password"))
      .setAuthTag(sealed.subarray(-16));
    const plain = `${decipher.update(sealed.subarray(12, -16), undefined, "utf8")}${decipher.final("utf8")}`;
    expect(JSON.parse(plain)).toEqual({ kind: "Secret", apiVersion: "v1", ...SECRET });
  });

  it.each(["aesgcm", "aescbc", "secretbox"])(
    "%s decrypts what it has encrypted",
    async (provider) => {
      const codec = await codecOf(`${provider}: { keys: [${first}] }`);
      const stored = codec.encode(KEY, SECRET);
      expect(codec.decode(KEY, stored)).toMatchObject(SECRET);
      expect(codec.isStale(KEY, stored)).toBe(false);
      expect(codec.encode(KEY, SECRET)).not.toEqual(stored);
    },
  );

  it("decrypts NaCl's example secretbox", async () => {
    const { createSecretboxCipher } = await import("./value-cipher.ts");
    const hex = (text: string): Buffer => Buffer.from(text, "hex");
    const cipher = await createSecretboxCipher(
      hex("1b27556473e985d462cd51197a9a46c76009549eac6474f206c4ee0844f68389"),
    );
    // Test vector from "Cryptography in NaCl", section 10.
    const start = hex("be075fc53c81f2d5cf141316ebeb0c7b5228c52a4c62cbd44b66849b64244ffc");
    const nonce = hex("69696ee955b62b73cd62bda875fc73d68219e0036b7a0b37");
    const box = hex(
      "f3ffc7703f9400e52a7dfb4b3d3305d98e993b9f48681273c29650ba32fc76ce48332ea7164d96a4476fb8c531a1186ac0dfc17c98dce87b4da7f011ec48c97271d2c20f9b928fe2270d6fb863d51738b48eeee314a7cc8ab932164548e526ae90224368517acfeabd6bb3732bc0e9da99832b61ca01b6de56244a9e88d5f9b37973f622a43d14a6599b1f654cb45a74e355a5",
    );
    const message = Buffer.from(cipher.open(Buffer.concat([nonce, box]), ""));
    expect(message.subarray(0, start.length)).toEqual(start);
  });

  it("keeps all data readable at each step of a key rotation", async () => {
    const old = await codecOf(`aesgcm: { keys: [${first}] }`);
    const stored = old.encode(KEY, SECRET);
    const rotated = await codecOf(`aesgcm: { keys: [${second}, ${first}] }`);
    expect(rotated.decode(KEY, stored)).toMatchObject(SECRET);
    expect(rotated.isStale(KEY, stored)).toBe(true);
    const rewritten = rotated.encode(KEY, SECRET);
    const latest = await codecOf(`aesgcm: { keys: [${second}] }`);
    expect(latest.decode(KEY, rewritten)).toMatchObject(SECRET);
    expect(() => latest.decode(KEY, stored)).toThrow(
      'unable to transform key "/registry/secrets/default/password": no matching prefix found',
    );
  });

  it("reads unencrypted data only if the identity provider is configured", async () => {
    const plain = new ObjectCodec().encode(KEY, SECRET);
    const moving = await codecOf(`aesgcm: { keys: [${first}] } }, { identity: {}`);
    expect(moving.decode(KEY, plain)).toMatchObject(SECRET);
    expect(moving.isStale(KEY, plain)).toBe(true);
    const strict = await codecOf(`aesgcm: { keys: [${first}] }`);
    expect(() => strict.decode(KEY, plain)).toThrow("no matching prefix found");
  });

  async function encryptEverything() {
    const rules = await parseEncryptionConfiguration(`
      kind: EncryptionConfiguration
      apiVersion: apiserver.config.k8s.io/v1
      resources: [{ resources: ["*.*"], providers: [{ aesgcm: { keys: [${first}] } }] }]`);
    return new Encryption(rules);
  }

  it("applies the rule *.* to every kind that can be served", async () => {
    const encryption = await encryptEverything();
    const folders = servedKinds("api/all=true").flatMap((kind) =>
      isReview(kind) || kind.storage.isComputed ? [] : kind.storage.folder,
    );
    expect(folders).toContain("leasecandidates");
    expect(folders.filter((folder) => !encryption.encrypt(`/${folder}/a`, SECRET))).toEqual([]);
  });

  it("reads the plain values of kinds that an earlier release did not encrypt", async () => {
    const encryption = await encryptEverything();
    const bytes = Buffer.from("{}");
    for (const path of ["/devicetaintrules/a", "/leasecandidates/default/a"])
      expect(encryption.open(path, bytes)).toEqual({ bytes, isStale: true });
    expect(() => encryption.open("/secrets/devicetaintrules/a", bytes)).toThrow("no matching");
  });

  it("rejects a value that was modified or moved to another key", async () => {
    const codec = await codecOf(`aesgcm: { keys: [${first}] }`);
    const stored = codec.encode(KEY, SECRET);
    expect(() => codec.decode("/secrets/default/other", stored)).toThrow("unable to transform");
    stored[stored.length - 20] = (stored.at(-20) ?? 0) ^ 1;
    expect(() => codec.decode(KEY, stored)).toThrow("unable to transform");
  });

  it("a server without the configuration reports what is missing", async () => {
    const stored = (await codecOf(`aescbc: { keys: [${first}] }`)).encode(KEY, SECRET);
    expect(() => new ObjectCodec().decode(KEY, stored)).toThrow(
      "it is encrypted, and the server was started without --encryption-provider-config",
    );
  });

  it.each([
    ["secrets", "/secrets/default/a", true],
    ["secrets", "/configmaps/default/a", false],
    ["'*.'", "/configmaps/default/a", true],
    ["'*.'", "/deployments/default/a", false],
    ["'*.apps'", "/deployments/default/a", true],
    ["'*.*'", "/services/specs/default/a", true],
    ["widgets.example.com", "/example.com/widgets/default/a", true],
    ["widgets.example.com", "/example.com/gadgets/default/a", false],
  ])(
    "decides whether the resources [%s] cover the key %s: %s",
    async (resource, key, isEncrypted) => {
      const codec = await codecOf(`aesgcm: { keys: [${first}] }`, resource);
      const stored = Buffer.from(codec.encode(key, { metadata: {} })).toString("latin1");
      expect(stored.startsWith("k8s:enc:")).toBe(isEncrypted);
    },
  );
});

describe("parseEncryptionConfiguration()", () => {
  it.each([
    ["kms: { name: vault }", "resources[0].providers[0].kms: KMS providers are not in Sagong"],
    ["aesgcm: { keys: [] }", "resources[0].providers[0].aesgcm.keys: at least one"],
    ["aesgcm: { keys: [{ name: a, secret: c2hvcnQ= }] }", "expected length, got 5"],
    ["aesgcm: { keys: [{ name: a, secret: '%%' }] }", "secrets must be base64 encoded"],
    [`aesgcm: { keys: [${first}] }, identity: {}`, "more than one provider"],
    ["rot13: {}", "does not contain any of the expected providers"],
  ])("refuses %s", async (provider, message) => {
    await expect(rulesOf(provider)).rejects.toThrow(message);
  });

  it.each([
    ["'*'", "use '*.' to encrypt all"],
    ["Secrets", "capital letters"],
    ["'pods.*'", "across groups"],
    ["secrets, '*.'", "overlapping"],
  ])("refuses the resources %s", async (resources, message) => {
    await expect(rulesOf("identity: {}", resources)).rejects.toThrow(message);
  });

  it("does not reveal secrets in the error for invalid YAML", async () => {
    const text = "resources:\n  - secret: swordfish\n bad: [";
    await expect(parseEncryptionConfiguration(text)).rejects.toThrow(/^(?!.*swordfish)/s);
  });
});

function key(name: string, byte: number): string {
  return `{ name: ${name}, secret: ${Buffer.alloc(32, byte).toString("base64")} }`;
}

function rulesOf(
  providers: string,
  resources = "secrets",
): ReturnType<typeof parseEncryptionConfiguration> {
  return parseEncryptionConfiguration(`
kind: EncryptionConfiguration
apiVersion: apiserver.config.k8s.io/v1
resources:
  - resources: [${resources}]
    providers: [{ ${providers} }]
`);
}

async function codecOf(providers: string, resources?: string): Promise<ObjectCodec> {
  return new ObjectCodec({ encryption: new Encryption(await rulesOf(providers, resources)) });
}
