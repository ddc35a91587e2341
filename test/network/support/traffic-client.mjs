// @ts-check
/**
 * Sends HTTP requests to several places and prints which pods have answered at each:
 * `{ "cluster IP": "web-a web-b" }`, or the system's error code if there was no answer. Names are
 * resolved with `dns` if given, otherwise with the system's resolver.
 */
import { lookup, Resolver } from "node:dns/promises";
import { get } from "node:http";
import { isIP } from "node:net";

/**
 * @typedef {{ host: string, port: number, family: 4 | 6, enough?: number }} Place `enough`: number
 * of different answers after which no more requests are needed
 */

/**
 * Maximum number of requests. Endpoints answer in turn or at random. The probability of missing one
 * of three is 1 in 10 ** 10.
 */
const REQUESTS_MAX = 60;
/**
 * Number of requests when some pods must not answer. If such a pod were reachable, it would answer
 * within this many requests.
 */
const REQUESTS = 20;
const PATIENCE_MS = 5_000;

/** @type {{ places: Record<string, Place>, dns?: string }} */
const { places, dns } = JSON.parse(process.argv[2] ?? "");
/** @type {Record<string, string>} */
const answers = {};
for (const [name, place] of Object.entries(places)) answers[name] = await collectAnswers(place);
console.log(JSON.stringify(answers));

/** @param {Place} place */
async function collectAnswers({ host, port, family, enough }) {
  /** @type {Set<string>} */
  const heard = new Set();
  try {
    for (let i = 0; i < (enough ? REQUESTS_MAX : REQUESTS) && heard.size !== enough; i++) {
      heard.add(await ask({ host: await addressOf(host, family), port, family }));
    }
  } catch (error) {
    heard.add(error instanceof Error && "code" in error ? String(error.code) : String(error));
  }
  return [...heard].toSorted().join(" ");
}

/** @param {string} host @param {4 | 6} family */
async function addressOf(host, family) {
  if (isIP(host) !== 0) return host;
  const found = await (dns === undefined
    ? resolveWithSystem(host, family)
    : resolveWithServer(host, family, dns));
  // The system sorts the nearest address first, so the choice is random.
  return found[Math.floor(Math.random() * found.length)] ?? host;
}

/** @param {string} host @param {4 | 6} family */
async function resolveWithSystem(host, family) {
  return (await lookup(host, { family, all: true })).map(({ address }) => address);
}

/** @param {string} host @param {4 | 6} family @param {string} server */
function resolveWithServer(host, family, server) {
  const resolver = new Resolver();
  resolver.setServers([server]);
  return family === 4 ? resolver.resolve4(host) : resolver.resolve6(host);
}

/** @param {Place} place @returns {Promise<string>} */
function ask({ host, port, family }) {
  return new Promise((resolve, reject) => {
    const request = get({ host, port, family, agent: false, timeout: PATIENCE_MS }, (response) => {
      let text = "";
      response.on("data", (chunk) => (text += chunk));
      response.on("end", () => resolve(text));
    });
    request.on("timeout", () => {
      request.destroy(Object.assign(new Error("no answer"), { code: "NO_ANSWER" }));
    });
    request.on("error", reject);
  });
}
