/**
 * Tests a typical third-party operator (`support/operator`). It is installed as a platform team
 * would install it: two replicas with the rights of their service account, a definition with two
 * versions, and webhooks for both versions.
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { LocalCluster } from "../support/local-cluster.ts";
import { writeSelfSignedCertificate } from "../support/self-signed.ts";
import { findModule, findTool } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";

const FOLDER = fileURLToPath(new URL("support/operator/", import.meta.url));
const SERVICE = "operator.sites-system.svc";
const LIMIT_MS = 100_000;
const PATIENCE = `--timeout=${LIMIT_MS / 1_000}s`;
const clientNode = findModule("client-node");
const hasTools =
  clientNode !== undefined &&
  findTool("openssl") !== undefined &&
  findTool("kubectl") !== undefined;

describe.skipIf(!hasTools)("an operator on @kubernetes/client-node", () => {
  const cluster = new LocalCluster(6_000, ["--single", "--members=1"]);
  /** Output of kubectl, whether it succeeds or fails. */
  const kubectl = async (args: string, input?: string): Promise<string> => {
    const { stdout, stderr } = await cluster.kubectl(
      args.split(" "),
      input === undefined ? {} : { input },
    );
    return stdout + stderr;
  };
  const site = (name: string, text: string): string =>
    JSON.stringify({
      apiVersion: "sites.example.com/v1alpha1",
      kind: "Website",
      metadata: { name },
      spec: { text },
    });
  const leader = (): Promise<string> =>
    kubectl("-n sites-system get lease sites-operator -o jsonpath={.spec.holderIdentity}");

  beforeAll(() => cluster.start());
  afterAll(() => cluster.stop());

  it("is installed from its manifests alone", async () => {
    const installed = await kubectl("apply --server-side -f -", await manifests());
    expect(installed).toContain("websites serverside-applied");
    const rollout = "-n sites-system rollout status deploy/operator";
    expect(await kubectl(`${rollout} ${PATIENCE}`)).toContain("successfully rolled out");
  });

  it("reconciles a site in either API version", async () => {
    expect(await kubectl("apply -f -", site("home", "hello"))).toContain("home created");
    expect(await kubectl(`wait site/home --for=condition=Ready ${PATIENCE}`)).toContain("met");
    const spec = (version: string): Promise<string> =>
      kubectl(`get websites.${version}.sites.example.com home -o jsonpath={.spec}`);
    expect(await spec("v1alpha1")).toContain('{"text":"hello"}');
    expect(await spec("v1")).toBe('{"language":"en","pages":{"index":"hello"}}');
    const text = (): Promise<string> => kubectl("get configmap home-pages -o jsonpath={.data}");
    expect(await text()).toBe('{"index":"hello"}');
    // The operator reverts changes that others make to its objects.
    await kubectl(`patch configmap home-pages -p {"data":{"index":"mine"}}`);
    await retryUntil("the page is as the site has it", LIMIT_MS, async () =>
      expect(await text()).toBe('{"index":"hello"}'),
    );
  });

  it("validates a site through its webhook, in the API version that the webhook supports", async () => {
    expect(await kubectl("apply -f -", site("rude", "damn"))).toContain(
      'admission webhook "pages.sites.example.com" denied the request: page index is rude',
    );
  });

  it("has only the permissions of its roles", async () => {
    const account = "system:serviceaccount:sites-system:operator";
    expect(await kubectl(`get websites -o name --as=${account}`)).toBe(
      "website.sites.example.com/home\n",
    );
    expect(await kubectl(`delete site home --as=${account}`)).toContain(
      `User "${account}" cannot delete resource "websites" in API group "sites.example.com" in the namespace "default"`,
    );
    expect(await kubectl(`-n sites-system get secrets --as=${account}`)).toContain(
      `User "${account}" cannot list resource "secrets" in API group "" in the namespace "sites-system"`,
    );
  });

  it("fails over to its other replica when the leader is deleted", async () => {
    const first = await leader();
    await kubectl(`-n sites-system delete pod ${first} --wait=false`);
    await retryUntil("another replica leads", LIMIT_MS, async () =>
      expect(["", first]).not.toContain(await leader()),
    );
    await retryUntil("the webhooks answer", LIMIT_MS, async () =>
      expect(await kubectl("apply -f -", site("second", "too"))).toContain("website"),
    );
    expect(await kubectl(`wait site/second --for=condition=Ready ${PATIENCE}`)).toContain("met");
  });

  it("cleans up before a site is deleted, and the site's dependents are deleted too", async () => {
    const readSiteList = (): Promise<string> =>
      kubectl("-n sites-system get configmap sites -o jsonpath={.data}");
    expect(await readSiteList()).toBe('{"default.home":"en","default.second":"en"}');
    expect(await kubectl(`delete site home ${PATIENCE}`)).toContain("deleted");
    expect(await readSiteList()).toBe('{"default.second":"en"}');
    await retryUntil("its pages are gone", LIMIT_MS, async () =>
      expect(await kubectl("get configmap home-pages")).toContain("not found"),
    );
    // The definition is deleted only after the operator has released the last site.
    const definition = "crd/websites.sites.example.com";
    expect(await kubectl(`delete ${definition} ${PATIENCE}`)).toContain("deleted");
    expect(await kubectl(`get ${definition}`)).toContain("not found");
  });
});

/**
 * `install.yaml` with the certificate of the webhooks and the path of the program on this machine.
 */
async function manifests(): Promise<string> {
  const folder = mkdtempSync(`${tmpdir()}/sagong-operator-`);
  const { cert, key } = await writeSelfSignedCertificate(folder, "operator", `DNS:${SERVICE}`);
  const [CA_BUNDLE, KEY] = [cert, key].map((file) => readFileSync(file, "base64"));
  rmSync(folder, { recursive: true });
  const values = new Map(
    Object.entries({ CA_BUNDLE, KEY, PROGRAM: `${FOLDER}operator.mjs`, CLIENT_NODE: clientNode }),
  );
  return readFileSync(`${FOLDER}install.yaml`, "utf8").replaceAll(
    /\$\{(\w+)\}/g,
    (_, word: string) => values.get(word) ?? "",
  );
}
