/**
 * Translates values that may differ between two servers into common names. Revisions are relative
 * to the start of the program. Generated ids of leases and members are numbered in order of
 * appearance. Fields that identify the server are removed. Each run of a program on a server has
 * its own instance.
 */

/** Generated ids are always much larger. Smaller ids were chosen by the program. */
const DRAWN_ID_MIN = 1_000n;
/** Common id of the first generated lease. */
export const FIRST_DRAWN_LEASE: bigint = 101n;
/**
 * Common id of the first member. Lease ids never reach it. The order of two generated ids is
 * random.
 */
const FIRST_MEMBER = 201n;
const REVISIONS: ReadonlySet<string> = new Set([
  "revision",
  "createRevision",
  "modRevision",
  "minCreateRevision",
  "maxCreateRevision",
  "minModRevision",
  "maxModRevision",
  "startRevision",
  "compactRevision",
  "rev",
]);
const IDS: ReadonlySet<string> = new Set(["id", "lease", "targetId"]);
const URLS: ReadonlySet<string> = new Set(["peerUrls", "clientUrls"]);
/** Fields that identify the server or the session, or that a run does not reset. */
const OWN: ReadonlySet<string> = new Set(["clusterId", "raftTerm", "token", "authRevision"]);
/** Names for reachable peers that never answer, as used in programs. */
export const PEERS = ["http://first", "http://second"] as const;
const OWN_URL = "its own";

export class IdTranslator {
  /** The server's revision that corresponds to revision 0 of the program. */
  readonly #base: number;
  /** Real URLs of `PEERS`. */
  readonly #peerUrls: readonly string[];
  #leases: bigint[] = [];
  #members: bigint[] = [];
  #hasPutDrawnLease = false;
  /** Added to the revisions of requests, so that they follow the store (see `PRESENT_REVISION`). */
  shift = 0;

  constructor(base: number, peerUrls: readonly string[]) {
    this.#base = base;
    this.#peerUrls = peerUrls;
  }

  /** Converts a server revision to the program's revision. */
  revisionOf(revision: number): number {
    return revision - this.#base;
  }

  serverRevisionOf(revision: number): number {
    return revision + this.#base;
  }

  /** Whether a put has named a generated lease. The server's hashes may then depend on that id. */
  get hasPutDrawnLease(): boolean {
    return this.#hasPutDrawnLease;
  }

  /** Gives a new member the name of the member that it has replaced. */
  replaceMember(old: bigint, id: bigint): void {
    this.#members = this.#members.map((known) => (known === old ? id : known));
  }

  /** Takes over the generated lease ids of a server whose data this server has imported. */
  adoptLeases(other: IdTranslator): void {
    this.#leases = [...other.#leases];
  }

  /** Translates a request of the program for this server. */
  toServer<Message>(message: Message): Message {
    // The type stays the same, because only values change.
    return this.#translate(message, "", {
      revision: (revision) => revision + this.#base + this.shift,
      id: (name) =>
        this.#leases[Number(name - FIRST_DRAWN_LEASE)] ??
        this.#members[Number(name - FIRST_MEMBER)] ??
        name,
      url: (url) => this.#peerUrls[PEERS.findIndex((peer) => peer === url)] ?? url,
    }) as Message;
  }

  /** Translates a response for the program. Bytes become text. */
  fromServer(message: unknown): unknown {
    return this.#translate(message, "", {
      revision: (revision) => revision - this.#base,
      id: (id, isMember) =>
        isMember
          ? nameOf(id, this.#members, FIRST_MEMBER)
          : nameOf(id, this.#leases, FIRST_DRAWN_LEASE),
      url: (url) => PEERS[this.#peerUrls.indexOf(url)] ?? OWN_URL,
      bytes: (bytes) =>
        Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("latin1"),
    });
  }

  #translate(value: unknown, name: string, by: Mapping, isMember = false): unknown {
    if (typeof value === "number") {
      return REVISIONS.has(name) && value > 0 ? by.revision(value) : value;
    }
    if (typeof value === "bigint") return IDS.has(name) ? by.id(value, isMember) : value;
    if (typeof value === "string") return URLS.has(name) ? by.url(value) : value;
    if (value instanceof Uint8Array) return by.bytes?.(value) ?? value;
    if (Array.isArray(value)) return value.map((item) => this.#translate(item, name, by));
    if (typeof value !== "object" || value === null) return value;
    // A union's `kind` determines the meaning of its value.
    const kind = "kind" in value && typeof value.kind === "string" ? value.kind : "";
    if (
      "lease" in value &&
      "ignoreLease" in value &&
      this.#leases[Number(value.lease) - Number(FIRST_DRAWN_LEASE)]
    ) {
      this.#hasPutDrawnLease = true;
    }
    const isMembers = "peerUrls" in value;
    const mapped: Record<string, unknown> = {};
    for (const [field, item] of Object.entries(value)) {
      if (OWN.has(field) || (name === "header" && field === "memberId")) continue;
      mapped[field] = this.#translate(
        item,
        field === "value" && kind !== "" ? kind : field,
        by,
        isMembers,
      );
    }
    return mapped;
  }
}

interface Mapping {
  readonly revision: (revision: number) => number;
  readonly id: (id: bigint, isMember: boolean) => bigint;
  readonly url: (url: string) => string;
  readonly bytes?: (bytes: Uint8Array) => string;
}

function nameOf(id: bigint, drawn: bigint[], first: bigint): bigint {
  if (id < DRAWN_ID_MIN) return id;
  const known = drawn.indexOf(id);
  return first + BigInt(known === -1 ? drawn.push(id) - 1 : known);
}
