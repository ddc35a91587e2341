/**
 * A guestbook from a user's point of view: `kubectl apply`, a page under a name in the browser, an
 * entry that still exists after a reload, and a new version of the page without a lost request. Its
 * components find each other by name.
 */
import { get } from "node:http";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { Browser } from "./support/browser.ts";
import { LocalCluster } from "../support/local-cluster.ts";
import { hasMachines } from "../support/machines.ts";
import { repositoryRoot } from "../support/repository-root.ts";
import { findTool } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";

const PORT_OFFSET = 6_000;
const PAGE = `http://guestbook.localhost:${10_080 + PORT_OFFSET}/`;
const WAIT_MS = 60_000;
const CLIENTS = 2;
const PAUSE_MS = 10;

const hasAll = findTool("kubectl") !== undefined && hasMachines();

describe.skipIf(!hasAll)("a guestbook", () => {
  const cluster = new LocalCluster(PORT_OFFSET, ["--single", "--members=1"]);

  beforeAll(async () => {
    await cluster.start();
    await kubectlOrThrow("apply", "-k", `${repositoryRoot()}/test/kubernetes/guestbook`);
    for (const name of ["database", "api", "front"]) {
      await kubectlOrThrow("rollout", "status", `deployment/${name}`, "--timeout=60s");
    }
    await retryUntil("the page is there", WAIT_MS, () => sendRequest(PAGE));
  });
  afterAll(() => cluster.stop());

  async function kubectlOrThrow(...args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await cluster.kubectl(args);
    if (code !== 0) throw new Error(`kubectl ${args.join(" ")}: ${stderr}${stdout}`);
    return stdout.trim();
  }

  it.skipIf(findTool("chromium") === undefined)(
    "shows an entry that was written in the browser, also after a reload",
    async () => {
      const entry = `Hello & <b>welcome</b>, ${Date.now()}`;
      const browser = await Browser.open();
      const waitUntilShown = (what: string, expected: unknown): Promise<void> =>
        retryUntil(`the browser shows ${what}`, WAIT_MS, async () =>
          expect(await browser.evaluate(what)).toEqual(expected),
        );
      const last = "[...document.querySelectorAll('li')].at(-1)?.innerText";
      try {
        await browser.visit(PAGE);
        await waitUntilShown("[document.title, document.readyState]", ["Guestbook", "complete"]);
        await browser.evaluate(`document.querySelector('input').value = '${entry}'`);
        await browser.evaluate("document.querySelector('button').click()");
        await waitUntilShown(last, entry);
        await browser.visit("about:blank");
        await browser.visit(PAGE);
        await waitUntilShown(last, entry);
      } finally {
        await browser.close();
      }
    },
  );

  it("loses no request during a frontend rollout, through the ingress or the service", async () => {
    const ip = await kubectlOrThrow("get", "service", "front", "-o", "jsonpath={.spec.clusterIP}");
    const places = [`${PAGE}version`, `http://${ip}/version`];
    const stop = new AbortController();
    const counts = Promise.all(
      places.flatMap((place) =>
        Array.from({ length: CLIENTS }, () => sendContinuously(place, stop.signal)),
      ),
    );
    await kubectlOrThrow("set", "env", "deployment/front", "VERSION=second");
    await kubectlOrThrow("rollout", "status", "deployment/front", "--timeout=60s");
    for (const place of places) {
      await retryUntil(`${place} is the second version`, WAIT_MS, async () =>
        expect(await sendRequest(place)).toBe("second"),
      );
    }
    await retryUntil("the first version's pods are gone", WAIT_MS, async () =>
      expect(
        (await kubectlOrThrow("get", "pods", "-l", "app=front", "-o", "name")).split("\n").length,
      ).toBe(3),
    );
    stop.abort();
    for (const { answers, faults } of await counts) {
      expect(faults).toEqual([]);
      expect([...answers.keys()].toSorted()).toEqual(["first", "second"]);
    }
  });
});

interface CollectedAnswers {
  /** Number of responses by content. */
  readonly answers: ReadonlyMap<string, number>;
  readonly faults: readonly string[];
}

/** Sends one request after another, each over a new connection. */
async function sendContinuously(place: string, signal: AbortSignal): Promise<CollectedAnswers> {
  const answers = new Map<string, number>();
  const faults: string[] = [];
  while (!signal.aborted) {
    try {
      const answer = await sendRequest(place);
      answers.set(answer, (answers.get(answer) ?? 0) + 1);
    } catch (error) {
      faults.push(`${new Date().toISOString()} ${place}: ${String(error)}`);
    }
    await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
  }
  return { answers, faults };
}

/** Resolves every name below `localhost` to this machine, like curl and browsers. */
function sendRequest(place: string): Promise<string> {
  const { hostname, host, port, pathname } = new URL(place);
  const isHere = hostname.endsWith(".localhost");
  return new Promise((resolve, reject) => {
    const request = get(
      {
        host: isHere ? "127.0.0.1" : hostname,
        port: port || 80,
        path: pathname,
        headers: { host },
        agent: false,
      },
      (response) => {
        text(response).then((body) => {
          if (response.statusCode === 200) resolve(body);
          else reject(new Error(`${response.statusCode}: ${body}`));
        }, reject);
      },
    );
    request.on("error", reject);
  });
}
