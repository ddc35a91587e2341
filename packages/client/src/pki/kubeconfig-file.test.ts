import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { loadKubeconfig } from "../rest/kubeconfig.ts";
import { renewKubeconfig } from "./kubeconfig-file.ts";

let folder: string;
let path: string;
let said: string[];
const fileOf = (port: number) => ({
  server: `https://127.0.0.1:${port}`,
  ca: "ca",
  user: "kubernetes-admin",
  pair: { cert: `cert-${port}`, key: `key-${port}` },
});
const renew = (port: number): void =>
  renewKubeconfig(path, fileOf(port), { say: (sentence) => said.push(sentence) });
const load = (context?: string) =>
  loadKubeconfig({ path, context, readFile: (file) => readFileSync(file, "utf8") });

beforeEach(() => {
  folder = mkdtempSync(`${tmpdir()}/sagong-kubeconfig-`);
  path = `${folder}/kubeconfig`;
  said = [];
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

describe("renewKubeconfig()", () => {
  it("keeps the user's namespace, and updates the server's port", () => {
    renew(1);
    const text = readFileSync(path, "utf8");
    writeFileSync(
      path,
      text.replace("      user: kube", "      namespace: shop\n      user: kube"),
    );
    renew(2);
    expect(load()).toMatchObject({
      server: "https://127.0.0.1:2",
      namespace: "shop",
      certData: "cert-2",
      keyData: "key-2",
    });
    expect(statSync(path).mode & 0o777).toBe(0o600);
    expect(said).toEqual([]);
  });

  it("sets the namespace that the caller names", () => {
    renew(1);
    renewKubeconfig(path, { ...fileOf(1), namespace: "shop" }, { say: () => {} });
    expect(load().namespace).toBe("shop");
  });

  it("keeps the user's own contexts, users and current context unchanged", () => {
    const own = `apiVersion: v1
clusters:
  - name: work
    cluster:
      server: https://work.example
      insecure-skip-tls-verify: true
contexts:
  - name: work
    context: { cluster: work, user: me }
current-context: work # not the local one
users:
  - name: me
    user:
      token: 0123456789012345678901
`;
    writeFileSync(path, own);
    renew(1);
    const text = readFileSync(path, "utf8");
    for (const line of own.split("\n")) expect(text).toContain(line);
    expect(() => load()).toThrow("users[0].user.token: expected a text"); // YAML reads a number.
    expect(load("sagong").server).toBe("https://127.0.0.1:1");
    renew(1);
    expect(readFileSync(path, "utf8")).toBe(text);
  });

  it("keeps a current context that another file defines", () => {
    writeFileSync(path, "current-context: staging\n");
    renew(1);
    expect(parse(readFileSync(path, "utf8"))["current-context"]).toBe("staging");
  });

  it("keeps the settings in a file with CR line endings", () => {
    writeFileSync(path, "clusters: []\rpreferences: {colors: true}\r");
    renew(1);
    expect(said).toEqual([]);
    expect(parse(readFileSync(path, "utf8")).preferences).toEqual({ colors: true });
  });

  it("restores the entries in a file that kubectl has emptied", () => {
    writeFileSync(path, 'clusters: []\ncontexts: null\ncurrent-context: ""\nusers: []\n');
    renew(1);
    expect(load().server).toBe("https://127.0.0.1:1");
    expect(parse(readFileSync(path, "utf8")).contexts).toHaveLength(1);
  });

  it.each(["clusters: [", "", "- a list", "users: me", "contexts: [sagong]"])(
    "replaces a damaged file, and reports where the old text is saved: %j",
    (text) => {
      writeFileSync(path, text);
      renew(1);
      expect(load().server).toBe("https://127.0.0.1:1");
      expect(readFileSync(`${path}.damaged`, "utf8")).toBe(text);
      expect(said).toEqual([expect.stringContaining(`${path} was not a valid kubeconfig (`)]);
    },
  );
});
