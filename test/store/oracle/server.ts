/**
 * One of the compared servers from a program's point of view. It is reset and then receives step
 * after step. Its answers contain the program's common names.
 */
import { encodeUtf8, equalBytes } from "@sagong/base";
import {
  type AlarmRequest,
  AuthenticateRequest,
  AuthService,
  ClusterService,
  DeleteRangeRequest,
  KvService,
  LeaseService,
  MaintenanceService,
  type Member,
  PutRequest,
  StatusRequest,
  type WatchCreateRequest,
} from "@sagong/kv/testing";
import { type CallOptions, type Channel, type MethodDescriptor, RpcError } from "@sagong/rpc";
import { AlarmHistory } from "./alarm-history.ts";
import { deletionOp, type KeyRange, putOp } from "./kv-steps.ts";
import { IdTranslator, PEERS } from "./names.ts";
import { disarmAlarms, getOnlyMember, restoreMembers } from "./restore-cluster.ts";
import {
  answerOf,
  type CallStep,
  isObjectOrArray,
  PASSWORD,
  type RequestStep,
  valueText,
  type WatchStep,
} from "./step.ts";
import { WatchStream, type WriteRevisions } from "./watch-stream.ts";

const TIMEOUT_MS = 20_000;
export const EVERYTHING: KeyRange = { key: encodeUtf8("\u0000"), rangeEnd: encodeUtf8("\u0000") };
/** A key that no program uses. */
const MARK = encodeUtf8("mark");
/**
 * A compaction closes the streams if they have more watches than this, so that long programs stay
 * fast.
 */
const WATCHES_MAX = 6;
export const ROOT = "root";
const OPTIONS: CallOptions = { timeoutMs: TIMEOUT_MS };

export class OracleServer {
  #channel: Channel;
  readonly #streams = new Map<number, WatchStream>();
  /** Tokens of the users that have sent requests in this program. */
  readonly #tokens = new Map<string, string | undefined>();
  /** The token of the run itself. A change of users may make it invalid. */
  #rootToken: Promise<string | undefined> | undefined;
  /**
   * Whether the program has changed users. Authentication may be enabled and must be removed at the
   * end.
   */
  #hasUsers = false;
  /** Undefined if the program has not used alarms. */
  #alarms: AlarmHistory | undefined;
  #hasMembers = false;
  #member: Member | undefined;
  readonly #peerUrls: readonly string[];
  #programs = 0;
  #names: IdTranslator;
  #revision = 1;

  /**
   * `peerUrls` are URLs for members that never start. They contain one set of `PEERS` per program,
   * for several programs.
   */
  constructor(channel: Channel, peerUrls: readonly string[]) {
    this.#channel = channel;
    this.#peerUrls = peerUrls;
    this.#names = new IdTranslator(0, peerUrls);
  }

  get channel(): Channel {
    return this.#channel;
  }

  get names(): IdTranslator {
    return this.#names;
  }

  /** The latest revision of the program that an answer has shown. */
  get revision(): number {
    return this.#revision;
  }

  get alarms(): AlarmHistory | undefined {
    return this.#alarms;
  }

  /** Minor release of etcd 3, for example 4 for 3.4.23. */
  async minorRelease(): Promise<number> {
    const { status } = MaintenanceService.methods;
    const { version } = await this.#channel.unary(status, StatusRequest.create(), OPTIONS);
    return Number(version.split(".")[1]);
  }

  /** Removes everything that a program has left. Returns the revision. */
  async removeEverything(): Promise<number> {
    this.#closeStreams();
    this.#member ??= await getOnlyMember(this.#channel, OPTIONS);
    await this.#disarmAlarms();
    if (this.#hasUsers) await this.#removeUsers();
    this.#forgetLogins();
    await this.removeOtherMembers();
    const { leaseLeases, leaseRevoke } = LeaseService.methods;
    const { leases } = await this.callAsRoot(leaseLeases, {});
    await Promise.all(leases.map(({ id }) => this.callAsRoot(leaseRevoke, { id })));
    const { header } = await this.callAsRoot(KvService.methods.deleteRange, EVERYTHING);
    return header?.revision ?? 0;
  }

  /**
   * Prepares an empty server for a program, as at revision 1. Both servers get the same `revision`,
   * so that their hashes can be compared.
   */
  async begin(own: number, revision: number): Promise<void> {
    for (let at = own; at < revision; at++)
      await this.callAsRoot(KvService.methods.put, { key: MARK });
    const first = await this.compactAll();
    this.#programs++;
    const firstPeer = (this.#programs * PEERS.length) % this.#peerUrls.length;
    const peerUrls = this.#peerUrls.slice(firstPeer, firstPeer + PEERS.length);
    this.#names = new IdTranslator(first - 1, peerUrls);
    this.#revision = 1;
  }

  /**
   * Compacts at a new revision, and returns that revision. The revision contains one deletion, so
   * watches that start there return the same events on both servers, regardless of earlier
   * revisions.
   */
  async compactAll(): Promise<number> {
    const { deleted: revision } = await this.#putAndDelete([MARK]);
    await this.callAsRoot(KvService.methods.compact, { revision, physical: true });
    return revision;
  }

  /** Runs a step. Returns the response, or the code and text of a refusal. */
  async run(step: RequestStep): Promise<unknown> {
    return step.kind === "call" ? await this.#call(step) : await this.#watch(step);
  }

  async #call(step: CallStep): Promise<unknown> {
    const isCompaction = step.path === KvService.methods.compact.path;
    // A compaction removes events that slow watches have not received yet, so they are read first.
    const told = isCompaction ? await this.#collectWatchEvents() : [];
    if (isCompaction && this.#requests.length > WATCHES_MAX) this.#closeStreams();
    if (step.path.startsWith(`/${AuthService.name}/`)) {
      this.#hasUsers = true;
      this.#rootToken = undefined;
    }
    if (step.path.startsWith(`/${ClusterService.name}/`)) this.#hasMembers = true;
    const options = await this.#optionsOf(step.user);
    const response = await answerOf(step.send(this.#channel, this.#names, options));
    if (step.path === MaintenanceService.methods.alarm.path) {
      this.#alarms ??= new AlarmHistory();
      if (typeof response !== "string") this.#alarms.add(step.request as AlarmRequest);
    }
    if (isObjectOrArray(response)) this.#recordRevision(response);
    const answer = normalizeResponse(this.#names.fromServer(response));
    return told.length === 0 || typeof answer === "string" ? answer : { told, answer };
  }

  async #watch(step: WatchStep): Promise<unknown> {
    const known = this.#streams.get(step.stream);
    const stream = known ?? (await this.openStream(step.user));
    this.#streams.set(step.stream, stream);
    const told = step.kind === "watch" ? [] : await this.#collectWatchEvents();
    const answer =
      step.kind === "watch"
        ? await stream.create(this.#names.toServer(step.request))
        : await (step.kind === "watch-progress"
            ? stream.requestProgress()
            : stream.cancel(step.watchId));
    return { told, answer: this.#names.fromServer(answer) };
  }

  /** Ends watches, alarms and logins. Returns the remaining events of the watches. */
  async pause(): Promise<unknown> {
    const told = await this.#collectWatchEvents();
    this.#closeStreams();
    await this.#disarmAlarms();
    this.#forgetLogins();
    return { told };
  }

  /** Removes the members that the program has added, and restores the URLs of the real one. */
  async removeOtherMembers(): Promise<void> {
    if (!this.#hasMembers || !this.#member) return;
    await restoreMembers(this.#channel, this.#member, await this.rootOptions());
    this.#hasMembers = false;
  }

  /** Continues with another process, which does not know the tokens of the old one. */
  reconnect(channel: Channel): void {
    this.#channel = channel;
    this.#forgetLogins();
  }

  /**
   * Called when the only member has been replaced by a member with a different id and different
   * URLs.
   */
  async adoptMember(): Promise<void> {
    const member = await getOnlyMember(this.#channel, await this.rootOptions());
    this.#names.replaceMember(this.#member?.id ?? 0n, member.id);
    this.#member = member;
  }

  /** Called when this server has imported the data of the other one. */
  adoptStateOf(other: OracleServer): void {
    this.#names.adoptLeases(other.#names);
    this.#revision = other.#revision;
  }

  /** Sends a request of the run itself, with the server's own revisions and ids. */
  async callAsRoot<Request, Response>(
    method: MethodDescriptor<Request, Response, "unary">,
    fields: Partial<Request>,
  ): Promise<Response> {
    const options = await this.rootOptions();
    const response = await this.#channel.unary(method, method.request.create(fields), options);
    if (isObjectOrArray(response)) this.#recordRevision(response);
    return response;
  }

  /** Options for requests of the run itself. */
  async rootOptions(): Promise<CallOptions> {
    if (!this.#hasUsers) return OPTIONS;
    this.#rootToken ??= this.#logIn(ROOT);
    const token = await this.#rootToken;
    return token === undefined ? OPTIONS : { ...OPTIONS, metadata: { token } };
  }

  /** Streams have no timeout, because they last as long as the program. */
  async openStream(user: string | undefined): Promise<WatchStream> {
    const { metadata } = await (user === ROOT ? this.rootOptions() : this.#optionsOf(user));
    return new WatchStream(this.#channel, metadata === undefined ? {} : { metadata });
  }

  get #requests(): readonly WatchCreateRequest[] {
    return [...this.#streams.values()].flatMap((stream) => stream.requests);
  }

  #closeStreams(): void {
    for (const stream of this.#streams.values()) stream.close();
    this.#streams.clear();
  }

  #recordRevision({ header }: Readonly<Record<string, unknown>>): void {
    const revision = isObjectOrArray(header) ? Number(header["revision"]) : 0;
    if (revision > 0) this.#revision = Math.max(this.#revision, this.#names.revisionOf(revision));
  }

  /**
   * Returns all events since the last call. Two writes under each watched key show when the watches
   * are up to date.
   */
  async #collectWatchEvents(): Promise<readonly unknown[]> {
    const streams = [...this.#streams.values()];
    const requests = this.#requests;
    if (requests.length > 0) {
      // A watch of an empty key watches etcd's first key.
      const named = requests.map(({ key }) => (key.length === 0 ? EVERYTHING.key : key));
      const keys = named.filter((key, i) => named.findIndex((one) => equalBytes(one, key)) === i);
      // An alarm would refuse the writes.
      await this.#disarmAlarms();
      // Some watches start at a future revision, so the store must reach it.
      const start = Math.max(...requests.map(({ startRevision }) => startRevision));
      let written = await this.#putAndDelete(keys);
      while (written.put < start) written = await this.#putAndDelete(keys);
      const writes = keys.map((key) => ({ key, ...written }));
      await Promise.all(streams.map((stream) => stream.waitUntilCaughtUp(writes)));
    }
    return streams.map((stream) => this.#names.fromServer(stream.takeEvents()));
  }

  /** Puts the keys in one revision, and deletes them in the next one. */
  async #putAndDelete(keys: readonly Uint8Array[]): Promise<Omit<WriteRevisions, "key">> {
    const { txn } = KvService.methods;
    const puts = keys.map((key) => putOp(PutRequest.create({ key })));
    const deletions = keys.map((key) => deletionOp(DeleteRangeRequest.create({ key })));
    const first = await this.callAsRoot(txn, { success: puts });
    const second = await this.callAsRoot(txn, { success: deletions });
    return { put: first.header?.revision ?? 0, deleted: second.header?.revision ?? 0 };
  }

  async #disarmAlarms(): Promise<void> {
    if (!this.#alarms) return;
    await disarmAlarms(this.#channel, await this.rootOptions());
    this.#alarms = undefined;
  }

  /** Options with the token of `user`, if the user can log in. */
  async #optionsOf(user: string | undefined): Promise<CallOptions> {
    if (user === undefined) return OPTIONS;
    if (!this.#tokens.has(user)) this.#tokens.set(user, await this.#logIn(user));
    const token = this.#tokens.get(user);
    return token === undefined ? OPTIONS : { ...OPTIONS, metadata: { token } };
  }

  #forgetLogins(): void {
    this.#tokens.clear();
    this.#rootToken = undefined;
  }

  async #logIn(name: string): Promise<string | undefined> {
    const request = AuthenticateRequest.create({ name, password: PASSWORD });
    try {
      const { authenticate } = AuthService.methods;
      return (await this.#channel.unary(authenticate, request, OPTIONS)).token;
    } catch (error) {
      // The user does not exist or authentication is disabled, so the request has no token.
      if (error instanceof RpcError) return undefined;
      throw error;
    }
  }

  async #removeUsers(): Promise<void> {
    const { authDisable, userList, userDelete, roleList, roleDelete } = AuthService.methods;
    await this.callAsRoot(authDisable, {});
    this.#forgetLogins();
    this.#hasUsers = false;
    const [{ users }, { roles }] = await Promise.all([
      this.callAsRoot(userList, {}),
      this.callAsRoot(roleList, {}),
    ]);
    for (const name of users) await this.callAsRoot(userDelete, { name });
    for (const role of roles) await this.callAsRoot(roleDelete, { role });
  }
}

/**
 * Sorts lists without a defined order. The remaining time of a lease is reduced to whether it is
 * above zero.
 */
export function normalizeResponse(response: unknown): unknown {
  if (typeof response !== "object" || response === null) return response;
  const { leases, keys, ttl, grantedTtl, perm } = response as Readonly<Record<string, unknown>>;
  if (Array.isArray(leases)) {
    return {
      ...response,
      leases: leases.map((lease: { id: bigint }) => String(lease.id)).toSorted(),
    };
  }
  if (Array.isArray(perm)) {
    return { ...response, perm: perm.map(permissionText).toSorted() };
  }
  if (grantedTtl !== undefined && Array.isArray(keys)) {
    return { ...response, ttl: Number(ttl) > 0, keys: keys.map(String).toSorted() };
  }
  return response;
}

function permissionText({ key, rangeEnd, permType }: Readonly<Record<string, unknown>>): string {
  return `${valueText([key, rangeEnd])}: ${String(permType)}`;
}
