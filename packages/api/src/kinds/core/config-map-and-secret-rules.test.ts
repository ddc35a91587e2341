import { describe, expect, it } from "vitest";
import type { ConfigMap, Secret } from "../../gen/core-v1.ts";
import { errorsOf } from "../../testing/kind-errors.ts";
import { CONFIG_MAP } from "./config-map.ts";
import { SECRET } from "./secret.ts";

const metadata = { name: "x", namespace: "default" };
const STAYS = "Forbidden: field is immutable when `immutable` is set";

const secret = (more: Partial<Secret>): Secret => ({ metadata, type: "Opaque", ...more });

describe("a secret", () => {
  it.each([
    ["kubernetes.io/tls", ["data[tls.crt]: Required value", "data[tls.key]: Required value"]],
    ["kubernetes.io/ssh-auth", ["data[ssh-privatekey]: Required value"]],
    ["kubernetes.io/dockercfg", ["data[.dockercfg]: Required value"]],
    ["kubernetes.io/dockerconfigjson", ["data[.dockerconfigjson]: Required value"]],
    [
      "kubernetes.io/basic-auth",
      ["data[username]: Required value", "data[password]: Required value"],
    ],
    [
      "kubernetes.io/service-account-token",
      ["metadata.annotations[kubernetes.io/service-account.name]: Required value"],
    ],
    ["example.com/own", []],
  ])("of type %s must have that type's required keys", (type, errors) => {
    expect(errorsOf(SECRET, secret({ type, data: { other: "eA==" } }))).toEqual(errors);
  });

  it("with registry credentials must be JSON, and errors do not show its value", () => {
    const type = "kubernetes.io/dockerconfigjson";
    const data = { ".dockerconfigjson": Buffer.from("{oh").toString("base64") };
    expect(errorsOf(SECRET, secret({ type, data }))).toEqual([
      'data[.dockerconfigjson]: Invalid value: "<secret contents redacted>": expected JSON',
    ]);
    const good = { ".dockerconfigjson": Buffer.from('{"auths":{}}').toString("base64") };
    expect(errorsOf(SECRET, secret({ type, data: good }))).toEqual([]);
  });

  it("holds at most 1 MiB, counted in decoded bytes", () => {
    const of = (bytes: number) => secret({ data: { a: Buffer.alloc(bytes).toString("base64") } });
    expect(errorsOf(SECRET, of(1024 * 1024))).toEqual([]);
    expect(errorsOf(SECRET, of(1024 * 1024 + 1))).toEqual([
      "data: Too long: may not be more than 1048576 bytes",
    ]);
  });

  it("that is immutable cannot be changed or made mutable", () => {
    const before = secret({ immutable: true, data: { a: "eA==" } });
    expect(errorsOf(SECRET, secret({ data: { a: "eQ==" } }), before)).toEqual([
      `immutable: ${STAYS}`,
      `data: ${STAYS}`,
    ]);
    const labelled = { ...before, metadata: { ...metadata, labels: { a: "b" } } };
    expect(errorsOf(SECRET, labelled, before)).toEqual([]);
  });
});

describe("a config map", () => {
  const map = (more: Partial<ConfigMap>): ConfigMap => ({ metadata, ...more });

  it("that is immutable cannot be changed or made mutable", () => {
    const before = map({ immutable: true, data: { a: "b" } });
    expect(errorsOf(CONFIG_MAP, map({ data: { a: "b" } }), before)).toEqual([
      `immutable: ${STAYS}`,
    ]);
    const changed = map({ immutable: true, data: { a: "c" }, binaryData: { b: "eA==" } });
    expect(errorsOf(CONFIG_MAP, changed, before)).toEqual([
      `data: ${STAYS}`,
      `binaryData: ${STAYS}`,
    ]);
  });

  it.each([
    [".", "must not be '.'"],
    ["..", "must not be '..'"],
    ["..a", "must not start with '..'"],
  ])("must not have the key %s", (key, why) => {
    expect(errorsOf(CONFIG_MAP, map({ data: { [key]: "x" } }))).toEqual([
      `data[${key}]: Invalid value: "${key}": ${why}`,
    ]);
    expect(errorsOf(SECRET, secret({ data: { [key]: "eA==" } }))).toEqual([
      `data[${key}]: Invalid value: "${key}": ${why}`,
    ]);
  });

  it("holds at most 1 MiB, counted in bytes rather than characters or base64", () => {
    const binary = Buffer.alloc(900 * 1024).toString("base64");
    expect(errorsOf(CONFIG_MAP, map({ binaryData: { a: binary } }))).toEqual([]);
    const text = "é".repeat(700_000);
    expect(errorsOf(CONFIG_MAP, map({ data: { a: text } }))).toEqual([
      ": Too long: may not be more than 1048576 bytes",
    ]);
  });

  it("must not have duplicate keys", () => {
    const both = map({ data: { a: "b" }, binaryData: { a: "eA==" } });
    expect(errorsOf(CONFIG_MAP, both)).toEqual([
      'data[a]: Invalid value: "a": duplicate of key present in binaryData',
    ]);
  });
});
