import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { findKubeconfig } from "./find-kubeconfig.ts";

const startFolder = process.cwd();
let home: string;
const config = (name: string, user: object = { token: "t" }, cluster: object = {}): string =>
  JSON.stringify({
    "current-context": name,
    contexts: [{ name, context: { cluster: name, user: name } }],
    clusters: [{ name, cluster: { server: `https://${name}`, ...cluster } }],
    users: [{ name, user }],
  });

const SSH = { extensions: [{ name: "sagong.dev/ssh", extension: { servers: ["a"] } }] };

beforeAll(() => {
  home = mkdtempSync(`${tmpdir()}/sagong-home-`);
  // `npm start` may have left a cluster in the checkout's ./.sagong.
  process.chdir(home);
  mkdirSync(`${home}/.kube`);
  for (const name of ["a", "b"]) writeFileSync(`${home}/${name}`, config(name));
  writeFileSync(`${home}/.kube/config`, config("home"));
});
afterAll(() => {
  process.chdir(startFolder);
  rmSync(home, { recursive: true });
});

const serverOf = (choice: { kubeconfig?: string; context?: string; KUBECONFIG?: string }): string =>
  findKubeconfig({
    kubeconfig: choice.kubeconfig,
    context: choice.context,
    env: { HOME: home, KUBECONFIG: choice.KUBECONFIG },
  }).server;

describe("findKubeconfig()", () => {
  it("prefers the flag, then the environment, then the home folder", () => {
    expect(serverOf({ kubeconfig: `${home}/a`, KUBECONFIG: `${home}/b` })).toBe("https://a");
    expect(serverOf({ KUBECONFIG: `${home}/b` })).toBe("https://b");
    expect(serverOf({})).toBe("https://home");
  });

  it("merges the listed files that exist, and uses the first current context", () => {
    const KUBECONFIG = `${home}/none:${home}/a:${home}/b`;
    expect(serverOf({ KUBECONFIG })).toBe("https://a");
    expect(serverOf({ KUBECONFIG, context: "b" })).toBe("https://b");
  });

  it("fails when the current context is unusable, although a later file is usable", () => {
    writeFileSync("cloud", config("cloud", { exec: { command: "sign-in" } }));
    expect(() => serverOf({ KUBECONFIG: "cloud:a" })).toThrow(
      'kubeconfig cloud: context "cloud": exec.apiVersion is ""',
    );
    expect(serverOf({ KUBECONFIG: "a:cloud" })).toBe("https://a");
  });

  it("combines entries of several files, and resolves paths from each entry's file", () => {
    mkdirSync("team");
    writeFileSync("team/users", "users: [{name: b, user: {tokenFile: token}}]");
    writeFileSync("current", "current-context: b");
    const env = { KUBECONFIG: "current:team/users:a:b" };
    expect(findKubeconfig({ kubeconfig: undefined, context: undefined, env })).toMatchObject({
      path: "b",
      server: "https://b",
      token: undefined,
      tokenFile: `${process.cwd()}/team/token`,
    });
  });

  it("fails when the kubeconfig of this folder's cluster is unreadable", () => {
    mkdirSync(".sagong");
    onTestFinished(() => rmSync(".sagong", { recursive: true }));
    symlinkSync("kubeconfig", ".sagong/kubeconfig"); // Unlike missing permissions, a loop also stops root.
    expect(() => serverOf({})).toThrow("Cannot use kubeconfig .sagong/kubeconfig: ELOOP");
  });

  it.each([
    ["exec", { exec: { apiVersion: "client.authentication.k8s.io/v1beta1", command: "a" } }, {}],
    ["tokenFile", { tokenFile: "token" }, {}],
    ["proxy-url", {}, { "proxy-url": "http://proxy" }],
    ["sagong.dev/ssh", {}, SSH],
  ])("accepts %s in this folder's file only if the user names the file", (field, user, cluster) => {
    mkdirSync(".sagong");
    onTestFinished(() => rmSync(".sagong", { recursive: true }));
    writeFileSync(".sagong/kubeconfig", config("cloned", user, cluster));
    expect(() => serverOf({})).toThrow(`context "cloned" has ${field}, which is allowed only`);
    expect(serverOf({ kubeconfig: ".sagong/kubeconfig" })).toBe("https://cloned");
    expect(serverOf({ KUBECONFIG: ".sagong/kubeconfig" })).toBe("https://cloned");
  });

  it("uses HTTPS_PROXY, except for loopback and ssh tunnels", () => {
    writeFileSync("local", config("localhost"));
    writeFileSync("closed", config("closed", {}, SSH));
    const choice = { context: undefined, env: { HTTPS_PROXY: "proxy:3128" } };
    const proxyOf = (kubeconfig: string) => findKubeconfig({ ...choice, kubeconfig }).proxyUrl;
    expect(["a", "local", "closed"].map(proxyOf)).toEqual([
      "http://proxy:3128/",
      undefined,
      undefined,
    ]);
  });

  it("falls back to the pod's service account, and reads its token per request", () => {
    const accountFolder = `${home}/account`;
    mkdirSync(accountFolder);
    const find = (env: Readonly<Record<string, string>>) =>
      findKubeconfig({ kubeconfig: undefined, context: undefined, env, accountFolder });
    const env = { KUBERNETES_SERVICE_HOST: "fd00::1", KUBERNETES_SERVICE_PORT: "443" };
    expect(() => find(env)).toThrow("Cannot find a kubeconfig");
    const files = { token: "t", namespace: "shop", "ca.crt": "authority" };
    for (const [name, text] of Object.entries(files)) {
      writeFileSync(`${accountFolder}/${name}`, text);
    }
    expect(find(env)).toMatchObject({
      server: "https://[fd00::1]:443",
      namespace: "shop",
      caData: "authority",
      token: undefined,
      tokenFile: `${accountFolder}/token`,
    });
    expect(find({ ...env, HOME: home }).server).toBe("https://home");
    expect(() => find({})).toThrow("Cannot find a kubeconfig");
  });

  it("names the kubeconfig of a project's servers, but never chooses it", () => {
    const find = () => findKubeconfig({ kubeconfig: undefined, context: undefined, env: {} });
    expect(find).toThrow(/or ~\/\.kube\/config$/);
    mkdirSync(`${home}/.sagong-deploy`);
    writeFileSync(`${home}/.sagong-deploy/kubeconfig`, config("production"));
    expect(find).toThrow(
      'add --kubeconfig .sagong-deploy/kubeconfig, or first run: export KUBECONFIG="$PWD/.sagong-deploy/kubeconfig"',
    );
    expect(serverOf({})).toBe("https://home");
  });

  it("names the file and the error", () => {
    expect(() => serverOf({ KUBECONFIG: `${home}/none` })).toThrow(
      `Cannot use kubeconfig ${home}/none: ENOENT`,
    );
    expect(() => serverOf({ context: "x" })).toThrow(
      `Cannot use kubeconfig ${home}/.kube/config: contexts has no "x"`,
    );
    expect(() => findKubeconfig({ kubeconfig: undefined, context: undefined, env: {} })).toThrow(
      "Cannot find a kubeconfig: expected the path of one",
    );
  });
});
