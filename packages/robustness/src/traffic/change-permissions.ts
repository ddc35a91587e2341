/**
 * Changes permissions while all clients work (the fault "auth-change"). An administrator grants a
 * guest a key range and revokes it again, in three different ways. Guests use the range constantly.
 * All other clients are root and are not affected.
 *
 * Verified: (1) A guest request never succeeds if it began and ended while the guest had no
 * permission. (2) A guest write is never applied between two administrator writes from such a
 * period, whenever it was requested. (3) A write that was requested before a user was deleted is
 * never applied for a new user with the same name (etcd: "revision of auth store is old").
 *
 * Not verified: serializable reads from a lagging member.
 */
import { encodeUtf8 } from "@sagong/base";
import { isEtcdError } from "@sagong/kv/client";
import {
  AuthRoleGrantPermissionRequest,
  AuthService,
  AuthUserAddRequest,
  PermissionType,
} from "@sagong/kv/testing";
import { type MethodDescriptor, RpcError } from "@sagong/rpc";
import type { KvRequest } from "../history/history.ts";
import { GUEST, ROOT } from "../network/client-certificate.ts";
import { randomBetween, randomChance, oneOf } from "./random-choices.ts";
import { TrafficClient } from "./traffic-client.ts";
import type { TrafficRun } from "./traffic-run.ts";

const methods = AuthService.methods;
const GUESTS = 3;
const [FROM, TO] = [encodeUtf8("rights/"), encodeUtf8("rights0")];
const GUEST_KEYS = ["rights/a", "rights/b"] as const;
const FENCE = "rights/fence";
const TIMEOUT_MS = 3_000;
const RETRY_MS = 100;
const OPEN_MS: readonly [number, number] = [100, 500];
const CLOSED_MS: readonly [number, number] = [50, 400];
/** Time after which no earlier request is in progress any more. */
const FORGOTTEN_MS = 20_000;

/** A successful request of a guest. */
interface GuestRequest {
  readonly fromMs: number;
  readonly toMs: number;
  /** The revision of a write; undefined for a read. */
  readonly revision: number | undefined;
  readonly text: string;
}

/**
 * A period in which the guest had no permission. The times and revisions come from the
 * administrator's own requests.
 */
interface RevokedPeriod {
  readonly fromMs: number;
  readonly toMs: number;
  readonly fromRevision: number;
  readonly toRevision: number;
}

/**
 * The deletion of the guest user. Requests made before it belong to the old user; requests applied
 * after this revision belong to the new user.
 */
interface GuestDeletion {
  readonly atMs: number;
  readonly revision: number;
}

/** Resolves when authentication is disabled again. */
export async function changePermissions(
  run: TrafficRun,
  { name, durationMs }: { readonly name: string; readonly durationMs: number },
): Promise<void> {
  if (run.hasUsers) return; // Only one administrator at a time.
  run.hasUsers = true;
  const administrator = new Administrator(new TrafficClient(name, run));
  const untilMs = run.nowMs + durationMs;
  await administrator.begin();
  const isOver = (): boolean => run.nowMs >= untilMs || run.isStopping;
  const done: GuestRequest[] = [];
  const guests = Array.from({ length: GUESTS }, (_, i) =>
    runGuestClient(new TrafficClient(`${GUEST}${name}.${i}`, run), { isOver, done }),
  );
  const closed: RevokedPeriod[] = [];
  while (!isOver()) {
    const one = await administrator.revokeAndRegrant();
    if (one) closed.push(one);
  }
  await Promise.all(guests);
  await administrator.end();
  const fault = ({ text, toMs: atMs }: GuestRequest, why: string): number =>
    run.violations.push({ guarantee: "rights-kept", text: `${text} succeeded: ${why}`, atMs });
  for (const one of done) {
    const without = closed.find((time) => isWithin(one, time));
    if (without) fault(one, `the guest had no right to it since ${Math.round(without.fromMs)} ms`);
    const former = administrator.deleted.find((deleted) => isFromDeletedUser(one, deleted));
    if (former) fault(one, `whoever asked for it was deleted at ${Math.round(former.atMs)} ms`);
  }
  run.hasUsers = false;
}

function isWithin({ fromMs, toMs, revision }: GuestRequest, closed: RevokedPeriod): boolean {
  if (fromMs >= closed.fromMs && toMs <= closed.toMs) return true;
  return revision !== undefined && revision > closed.fromRevision && revision < closed.toRevision;
}

function isFromDeletedUser({ fromMs, revision }: GuestRequest, deleted: GuestDeletion): boolean {
  return revision !== undefined && fromMs < deleted.atMs && revision > deleted.revision;
}

async function runGuestClient(
  client: TrafficClient,
  { isOver, done }: { readonly isOver: () => boolean; readonly done: GuestRequest[] },
): Promise<void> {
  const { run, random } = client;
  while (!isOver()) {
    const key = oneOf(random, GUEST_KEYS);
    const request: KvRequest = randomChance(random, 0.6)
      ? { kind: "put", key, value: run.uniqueValue(client.name) }
      : { kind: "range", key };
    const fromMs = run.nowMs;
    const outcome = await client.perform(request);
    if (outcome.kind === "answered") {
      const revision = request.kind === "put" ? outcome.response.revision : undefined;
      const text = `${request.kind} ${key} of ${client.name} on ${client.member}`;
      done.push({ fromMs, toMs: run.nowMs, revision, text });
    }
    await run.sleep(randomBetween(random, [1, 30]));
  }
  await client.close();
}

class Administrator {
  readonly deleted: GuestDeletion[] = [];
  readonly #client: TrafficClient;
  /** Until this time, a pending request to grant a permission may still be executed. */
  #doubtUntilMs = 0;

  constructor(client: TrafficClient) {
    this.#client = client;
  }

  async begin(): Promise<void> {
    await this.#addUser(ROOT);
    await this.#call(methods.userGrantRole, { user: ROOT, role: ROOT });
    await this.#call(methods.roleAdd, { name: GUEST });
    await this.#addUser(GUEST);
    await this.#open();
    await this.#call(methods.authEnable, {});
  }

  async end(): Promise<void> {
    await this.#call(methods.authDisable, {});
    await this.#client.close();
  }

  /**
   * Revokes the permission and grants it again. Returns undefined if the beginning or the end of
   * the period is unknown.
   */
  async revokeAndRegrant(): Promise<RevokedPeriod | undefined> {
    const { run, random } = this.#client;
    await run.sleep(randomBetween(random, OPEN_MS));
    const atMs = run.nowMs;
    const way = randomBetween(random, [0, 2]);
    switch (way) {
      case 0:
        await this.#call(methods.roleRevokePermission, { role: GUEST, key: FROM, rangeEnd: TO });
        break;
      case 1:
        await this.#call(methods.userRevokeRole, { name: GUEST, role: GUEST });
        break;
      default:
        await this.#call(methods.userDelete, { name: GUEST });
    }
    const fromMs = run.nowMs;
    const fromRevision = await this.#write();
    await run.sleep(randomBetween(random, CLOSED_MS));
    const toRevision = await this.#write();
    const toMs = run.nowMs;
    const isCertain = toMs >= this.#doubtUntilMs;
    if (way === 2 && fromRevision !== undefined)
      this.deleted.push({ atMs, revision: fromRevision });
    await this.#addUser(GUEST);
    await this.#open();
    if (!isCertain || fromRevision === undefined || toRevision === undefined) return undefined;
    return { fromMs, toMs, fromRevision, toRevision };
  }

  async #open(): Promise<void> {
    const perm = { permType: PermissionType.READWRITE, key: FROM, rangeEnd: TO };
    const permission = AuthRoleGrantPermissionRequest.create({ name: GUEST, perm });
    await this.#call(methods.roleGrantPermission, permission);
    await this.#call(methods.userGrantRole, { user: GUEST, role: GUEST });
  }

  async #addUser(name: string): Promise<void> {
    const request = AuthUserAddRequest.create({ name, options: { noPassword: true } });
    await this.#call(methods.userAdd, request);
  }

  async #write(): Promise<number | undefined> {
    const value = this.#client.run.uniqueValue(this.#client.name);
    const outcome = await this.#client.perform({ kind: "put", key: FENCE, value });
    return outcome.kind === "answered" ? outcome.response.revision : undefined;
  }

  /** Retries the call until a member confirms that the change is made. */
  async #call<Request, Response>(
    method: MethodDescriptor<Request, Response, "unary">,
    request: Request,
  ): Promise<void> {
    const { run } = this.#client;
    for (;;) {
      try {
        await this.#client.channel().unary(method, request, { timeoutMs: TIMEOUT_MS });
        return;
      } catch (error) {
        if (!(error instanceof RpcError)) throw error;
        if (isEtcdError(error, ...IS_SO)) return;
        this.#doubtUntilMs = run.nowMs + FORGOTTEN_MS;
        this.#client.switchMember();
        await run.sleep(RETRY_MS);
      }
    }
  }
}

/** These errors mean that an earlier attempt made the change, but its answer was lost. */
const IS_SO = [
  "userExists",
  "roleExists",
  "userNotFound",
  "roleNotGranted",
  "permissionNotGranted",
  "authNotEnabled",
] as const;
