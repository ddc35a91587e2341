/**
 * Generates kubeconfigs with the variables and flags that choose among them. Files share their
 * entries' names, and every value tells its origin. A third of the sets may contain mistakes.
 */
import { RandomPicker } from "@sagong/base/testing";
import type { ConnectionFlags } from "@sagong/client/session";
import { stringify } from "yaml";
import type { EchoServers } from "./echo-servers.ts";

export interface KubeconfigSet {
  /** Contents by their paths below the home folder. */
  readonly files: Readonly<Record<string, string>>;
  readonly env: Readonly<Record<string, string>>;
  readonly flags: Partial<ConnectionFlags>;
}

const NAMES = ["dev", "arn:aws:eks:eu-west-1:1:cluster/prod"];
const FOLDERS = [".kube", "a", "b/c d"];
const GROUP = "client.authentication.k8s.io";
/** Prints its first argument. Its own path, its request and a variable replace `%s` there. */
const PLUGIN = `#!/bin/sh
printf "$1" "$0 $PROFILE $(printf %s "$KUBERNETES_EXEC_INFO" | tr -d '"\\n')"
exit $2`;

export function generateSet(seed: number, home: string, servers: EchoServers): KubeconfigSet {
  return new SetGenerator(seed, servers).generate(home);
}

class SetGenerator extends RandomPicker {
  readonly #servers: EchoServers;
  readonly #hasMistakes = this.oneIn(3);
  readonly #files: Record<string, string> = { "bin/sign-in": PLUGIN };

  constructor(seed: number, servers: EchoServers) {
    super(seed);
    this.#servers = servers;
  }

  generate(home: string): KubeconfigSet {
    const { secure, authority } = this.#servers;
    for (const folder of FOLDERS) this.#addFolder(folder);
    const path = () => `${home}/${this.oneIn(16) ? "missing" : this.pick(FOLDERS)}/config`;
    const list = Array.from({ length: 2 + this.below(3) }, () => (this.oneIn(12) ? "" : path()));
    const env = {
      HOME: home,
      PATH: `${home}/bin:/usr/bin:/bin`,
      PROFILE: "inherited",
      ...(!this.oneIn(8) && { KUBECONFIG: list.join(":") }),
      ...(this.oneIn(2) && { [this.pick(["HTTPS_PROXY", "https_proxy"])]: this.#proxy() }),
      ...(this.oneIn(4) && { HTTP_PROXY: this.#proxy().replace("http://", "") }),
      ...(this.oneIn(4) && { NO_PROXY: this.pick(["*", "x, 0.0.0.0", "0.0.0.0/8", "0.0.0.0:1"]) }),
      ...(this.oneIn(4) && { POD_NAMESPACE: "variable" }),
    };
    const pod = this.oneIn(5) && {
      KUBERNETES_SERVICE_HOST: this.#host(),
      KUBERNETES_SERVICE_PORT: String(secure),
      ...(this.oneIn(3) && { KUBECONFIG: `${home}/missing` }),
    };
    const flags = {
      ...(this.oneIn(8) && { kubeconfig: path() }),
      ...(this.oneIn(4) && { context: this.pick(NAMES) }),
      ...(this.oneIn(8) && { namespace: "flag" }),
      // With `--as`, kubectl does not fall back to its pod. Sagong does.
      ...(!pod && this.oneIn(5) && { as: "flag", ...(this.oneIn(3) && { asUid: "1" }) }),
      ...(this.oneIn(24) && { asGroup: ["flag"] }),
    };
    const account = { "pod/token": "pod", "pod/namespace": "pod\n", "pod/ca.crt": authority.ca };
    return { files: { ...this.#files, ...account }, env: { ...env, ...pod }, flags };
  }

  #addFolder(folder: string): void {
    const { authority } = this.#servers;
    const entries = (kind: string, make: (label: string) => object) =>
      NAMES.map((name, index) => ({ name, [kind]: make(`${folder.at(-1)}${index}`) })).filter(
        () => !this.oneIn(20),
      );
    const config = {
      ...(this.oneIn(2) && { apiVersion: "v1", kind: "Config", preferences: {}, unknown: 1 }),
      "current-context": this.pick(this.oneIn(10) ? ["", null, undefined] : NAMES),
      contexts: entries("context", (label) => ({
        cluster: this.pick(NAMES),
        user: this.oneIn(24) ? undefined : this.pick(NAMES),
        namespace: this.pick([label, label, "default", "", null, undefined]),
      })),
      clusters: entries("cluster", (label) => this.#cluster(label)),
      users: entries("user", (label) => this.#user(label)),
      ...this.#mistake(16, [
        { kind: "Pod" },
        { apiVersion: "v2" },
        { users: [{ name: "unused" }, { name: "unused" }] },
        { users: [{ name: "unused", user: { token: 1 } }] },
        { users: [null, { name: "dev", user: null }] },
        {
          clusters: [
            { name: "unused", cluster: { "certificate-authority-data": "DATA+OMITTED!" } },
          ],
        },
        { contexts: {} },
      ]),
    };
    const files = {
      config: this.oneIn(4) ? JSON.stringify(config) : stringify(config),
      ...authority.issue({ commonName: folder }),
      ca: authority.ca,
      token: `file-${folder}\n`,
      "sign-in": PLUGIN,
    };
    for (const [name, text] of Object.entries(files)) this.#files[`${folder}/${name}`] = text;
  }

  #cluster(label: string): object {
    const { secure, plain, authority } = this.#servers;
    const host = this.#host();
    const trust = [
      { "certificate-authority": "ca" },
      { "certificate-authority-data": btoa(authority.ca) },
      { "insecure-skip-tls-verify": true },
    ];
    const isPlain = this.oneIn(8);
    const proxy = !isPlain && this.oneIn(4) && `https://127.0.0.1:${this.#servers.httpsProxy}`;
    return {
      server: isPlain
        ? this.pick([`http://${host}:${plain}/${label}`, `${host}:${plain}`])
        : `https://${host}:${secure}/${label}${this.pick(["", "/"])}`,
      ...this.pick(proxy ? trust.slice(0, 2) : trust),
      ...(this.oneIn(4) && { "proxy-url": proxy || this.#proxy() }),
      ...(this.oneIn(5) && { "tls-server-name": "api.test" }),
      ...(this.oneIn(3) && { extensions: [{ name: `${GROUP}/exec`, extension: { label } }] }),
      ...this.#mistake(4, [
        ...trust,
        { server: "" },
        { "proxy-url": "ftp://127.0.0.1" },
        { "tls-server-name": "other.test" },
        { "certificate-authority": "missing" },
      ]),
    };
  }

  #user(label: string): object {
    const { cert, key } = this.#servers.authority.issue({ commonName: label });
    const idToken = `e30.${Buffer.from('{"exp":9999999999}').toString("base64url")}.${label}`;
    const issuer = `http://127.0.0.1:${this.#servers.refusing}`;
    const oidc = { "idp-issuer-url": issuer, "client-id": "c", "id-token": idToken };
    const ways = [
      { token: label, exec: null, "auth-provider": null },
      { tokenFile: "token" },
      { username: label, password: "secret" },
      { "client-certificate": "cert", "client-key": "./key" },
      { "client-certificate-data": btoa(cert), "client-key-data": btoa(key) },
      { "auth-provider": { name: "oidc", config: oidc } },
      { exec: this.#exec({ clientCertificateData: cert, clientKeyData: key }) },
      { exec: this.#exec({ token: `${label} %s` }) },
      { exec: this.#exec({ token: `${label} %s`, expirationTimestamp: "2001-01-01T00:00:00Z" }) },
    ];
    const details = { "as-uid": label, "as-groups": ["a", "b"], "as-user-extra": { "a/b": ["c"] } };
    return {
      ...this.pick<object>(ways),
      ...(this.oneIn(3) && this.pick<object>(ways)),
      ...(this.oneIn(4) && { as: label, ...(this.oneIn(2) && details) }),
      ...this.#mistake(3, [
        details,
        { "as-groups": [] },
        { tokenFile: "missing" },
        { "client-key": "missing" },
        { "client-certificate": "cert" },
        { "auth-provider": { name: "gcp" } },
      ]),
    };
  }

  #exec(status: object): object {
    const version = this.pick(["v1", "v1beta1"]);
    const apiVersion = `${GROUP}/${version}`;
    const mistake = this.#mistake(3, [
      { apiVersion: `${GROUP}/v1` },
      { apiVersion: undefined },
      { kind: undefined },
      { status: {} },
      { status: { token: "t", clientKeyData: "k" } },
      { status: { token: "t", expirationTimestamp: "soon" } },
    ]);
    const output = { apiVersion, kind: "ExecCredential", status, ...mistake };
    const format = JSON.stringify(output).replaceAll("\\", "\\\\");
    return {
      apiVersion,
      command: this.pick(["sign-in", "./sign-in"]),
      args: [format],
      env: this.pick([
        null,
        [{ name: "PROFILE", value: "own" }],
        [{ name: "PATH", value: "/bin" }],
      ]),
      interactiveMode: this.pick(["Never", version === "v1" ? "IfAvailable" : undefined]),
      provideClusterInfo: this.oneIn(2),
      ...this.#mistake(3, [
        { apiVersion: `${GROUP}/v1alpha1` },
        { command: this.pick(["", "./missing"]) },
        { args: this.pick([[format, "1"], ["text"]]) },
        { env: [{ value: "nameless" }] },
        { interactiveMode: this.pick(["Always", "never", undefined]) },
      ]),
    };
  }

  /** Linux connects 0.0.0.0 to loopback, but the proxy variables apply to it. */
  #host(): string {
    return this.pick(["127.0.0.1", "0.0.0.0"]);
  }

  #proxy(): string {
    const { httpProxy, socksProxy } = this.#servers;
    const host = this.pick(["127.0.0.1", "ann:s%3A1@127.0.0.1"]);
    return this.pick([`http://${host}:${httpProxy}`, `socks5://${host}:${socksProxy}`]);
  }

  #mistake(rarity: number, mistakes: readonly object[]): object {
    return this.#hasMistakes && this.oneIn(rarity) ? this.pick(mistakes) : {};
  }
}
