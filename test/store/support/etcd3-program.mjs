// @ts-check
/**
 * Everyday use of the npm package `etcd3`. It prints the results as JSON and runs in its own
 * process, as in a user's program.
 *
 * Environment: `ETCD3` (the module), `ENDPOINT`, `SECURE_ENDPOINT` and `CA` (a store with TLS and
 * the file of its CA).
 */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

const { ETCD3 = "", ENDPOINT = "", SECURE_ENDPOINT = "", CA = "" } = process.env;
const { Etcd3, EtcdLockFailedError, EtcdPermissionDeniedError } = createRequire(import.meta.url)(
  ETCD3,
);
const hosts = `http://${ENDPOINT}`;
const client = new Etcd3({ hosts });

const seen = {
  values: await values(),
  ranges: await ranges(),
  watch: await watch(),
  lease: await lease(),
  lock: await lock(),
  election: await election(),
  stm: await stm(),
  transaction: await transaction(),
  namespace: await namespace(),
  tls: await tls(),
  users: await users(),
};
console.log(JSON.stringify(seen));
client.close();

async function values() {
  await client.put("greeting").value("hello");
  await client.put("number").value(42);
  const previous = await client.put("greeting").value('{"a":1}').getPrevious();
  const values = [await client.get("greeting").json(), await client.get("number").number()];
  const { deleted } = await client.delete().key("greeting");
  return [String(previous.value), ...values, deleted, await client.get("greeting").string()];
}

async function ranges() {
  for (const key of ["r/1", "r/2", "r/3"]) await client.put(key).value(key);
  const all = await client.getAll().prefix("r/").keys();
  const newest = await client.getAll().prefix("r/").sort("Mod", "Descend").limit(1).keys();
  const some = await client.getAll().inRange({ start: "r/2", end: "r/4" }).strings();
  const counted = await client.getAll().prefix("r/").count();
  await client.delete().prefix("r/");
  return [all, newest, some, counted];
}

async function watch() {
  const watcher = await client.watch().prefix("w/").withPreviousKV().create();
  /** @type {string[]} */
  const heard = [];
  watcher.on("put", (/** @type {any} */ kv) => heard.push(`put ${kv.key} ${kv.value}`));
  const deleted = once(watcher, "delete");
  await client.put("w/1").value("one");
  await client.delete().key("w/1");
  const [, before] = await deleted;
  await watcher.cancel();
  return [...heard, `was ${before.value}`];
}

async function lease() {
  const lease = client.lease(60);
  await lease.put("leased").value("yes");
  await lease.keepaliveOnce();
  const before = await client.get("leased").string();
  await lease.revoke();
  const lost = client.lease(1, { autoKeepAlive: false });
  const id = await lost.grant();
  await client.leaseClient.leaseRevoke({ ID: id });
  const refusal = await lost.put("leased").value("late").exec().catch(errorNameOf);
  return [before, await client.get("leased").string(), refusal];
}

async function lock() {
  return await client.lock("resource").do(async () => {
    const other = client.lock("resource").acquire();
    const refused = await other.catch((/** @type {unknown} */ error) => error);
    return refused instanceof EtcdLockFailedError;
  });
}

async function election() {
  const election = client.election("boss", 60);
  const observer = await election.observe();
  const first = election.campaign("ada");
  await first.wait();
  const second = election.campaign("grace");
  const elected = second.wait();
  const leaders = [await election.leader()];
  await first.proclaim("ada, busy");
  leaders.push(await election.leader());
  await first.resign();
  await elected;
  leaders.push(await election.leader());
  while (observer.leader() !== "grace") await once(observer, "change");
  await observer.cancel();
  await second.resign();
  return leaders;
}

async function stm() {
  await client.put("balance").value(0);
  const increment = () =>
    client.stm({ retries: 50 }).transact(async (/** @type {any} */ tx) => {
      await tx.put("balance").value(1 + (await tx.get("balance").number()));
    });
  await Promise.all([increment(), increment(), increment()]);
  return await client.get("balance").number();
}

async function transaction() {
  const take = () =>
    client
      .if("taken", "Create", "==", 0)
      .and("taken", "Version", "<", 1)
      .then(client.put("taken").value("mine"))
      .else(client.get("taken"))
      .commit();
  const [first, second] = [await take(), await take()];
  const found = second.responses[0].response_range.kvs[0].value;
  return [first.succeeded, second.succeeded, String(found)];
}

async function namespace() {
  const inside = client.namespace("inside/");
  const watcher = await inside.watch().key("a").create();
  const put = once(watcher, "put");
  await inside.put("a").value("1");
  const [kv] = await put;
  await watcher.cancel();
  return [await client.get("inside/a").string(), await inside.getAll().keys(), String(kv.key)];
}

async function tls() {
  const credentials = { rootCertificate: readFileSync(CA) };
  const secure = new Etcd3({ hosts: `https://${SECURE_ENDPOINT}`, credentials });
  await secure.put("secret").value("kept");
  const value = await secure.get("secret").string();
  secure.close();
  return value;
}

async function users() {
  const role = client.role("app");
  await role.create();
  await role.grant({ permission: "Readwrite", range: client.range({ prefix: "app/" }) });
  const user = await client.user("ada").create("secret");
  await user.addRole("app");
  await client.user("root").create("pass");
  await client.user("root").addRole("root");
  await client.auth.authEnable();
  const ada = new Etcd3({ hosts, auth: { username: "ada", password: "secret" } });
  const root = new Etcd3({ hosts, auth: { username: "root", password: "pass" } });
  await ada.put("app/a").value("1");
  const denied = await ada.get("other").catch((/** @type {unknown} */ error) => error);
  const stranger = await client.get("app/a").string().catch(errorNameOf);
  const names = (await root.getUsers()).map((/** @type {{ name: string }} */ { name }) => name);
  await root.auth.authDisable();
  ada.close();
  root.close();
  return [denied instanceof EtcdPermissionDeniedError, stranger, names];
}

/** @param {unknown} error */
function errorNameOf(error) {
  return error instanceof Error ? error.constructor.name : error;
}
