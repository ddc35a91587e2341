/**
 * The database records of users, roles and the auth state, with a checksum that detects lost
 * records. If a role were missing on a single member, that member would accept users that the other
 * members reject.
 */
import { crc32c, encodeUtf8 } from "@sagong/base";
import { Role, User } from "../gen/auth.ts";
import { AuthState } from "../gen/store.ts";
import { type Backend, SPACE_AUTH } from "../mvcc/backend.ts";
import { toBinaryString } from "../mvcc/binary-string.ts";
import { decodeWithChecksum, sealValue } from "../mvcc/checksummed-value.ts";

/** The second byte of the key. */
const USER = 0x75; // "u": name → authpb.User
const ROLE = 0x72; // "r": name → authpb.Role
const STATE = 0x73; // "s" → sagong.store.AuthState

type AuthRecord =
  | { readonly kind: "user"; readonly value: User }
  | { readonly kind: "role"; readonly value: Role }
  | { readonly kind: "state"; readonly value: AuthState };

export class AuthRecords {
  readonly #backend: Pick<Backend, "put" | "delete">;
  /** Checksum of each record, indexed by the record's key as text. */
  #sums = new Map<string, number>();
  #sum = 0;

  constructor(backend: Pick<Backend, "put" | "delete">) {
    this.#backend = backend;
  }

  /** 0 if there has never been a record. */
  get check(): number {
    return this.#sums.size === 0 ? 0 : this.#sum || 1;
  }

  putUser(user: User): void {
    this.#put(keyOf(USER, user.name), User.encode(user));
  }

  putRole(role: Role): void {
    this.#put(keyOf(ROLE, role.name), Role.encode(role));
  }

  putState(state: AuthState): void {
    this.#put(Uint8Array.of(SPACE_AUTH, STATE), AuthState.encode(state));
  }

  deleteUser(name: string): void {
    this.#delete(keyOf(USER, encodeUtf8(name)));
  }

  deleteRole(name: string): void {
    this.#delete(keyOf(ROLE, encodeUtf8(name)));
  }

  /** Yields the auth records among `pairs`. Throws `DamagedDatabaseError`. */
  *load(
    pairs: Iterable<readonly [key: Uint8Array, value: Uint8Array]>,
  ): Generator<AuthRecord, void, undefined> {
    for (const pair of pairs) {
      const [key] = pair;
      if (key[0] !== SPACE_AUTH) continue;
      const record = read(pair);
      this.#count(key, encodeRecord(record));
      yield record;
    }
  }

  adopt(other: AuthRecords): void {
    this.#sums = other.#sums;
    this.#sum = other.#sum;
  }

  #put(key: Uint8Array, message: Uint8Array): void {
    this.#backend.put(key, sealValue(key, message));
    this.#count(key, message);
  }

  #delete(key: Uint8Array): void {
    this.#backend.delete(key);
    const name = toBinaryString(key);
    this.#sum = (this.#sum ^ (this.#sums.get(name) ?? 0)) >>> 0;
    this.#sums.delete(name);
  }

  #count(key: Uint8Array, message: Uint8Array): void {
    const name = toBinaryString(key);
    const sum = crc32c(message, crc32c(key));
    this.#sum = (this.#sum ^ (this.#sums.get(name) ?? 0) ^ sum) >>> 0;
    this.#sums.set(name, sum);
  }
}

function keyOf(kind: number, name: Uint8Array): Uint8Array {
  const key = new Uint8Array(2 + name.length);
  key[0] = SPACE_AUTH;
  key[1] = kind;
  key.set(name, 2);
  return key;
}

function read(pair: readonly [key: Uint8Array, value: Uint8Array]): AuthRecord {
  switch (pair[0][1]) {
    case USER:
      return { kind: "user", value: decodeWithChecksum(pair, () => "a user", User) };
    case ROLE:
      return { kind: "role", value: decodeWithChecksum(pair, () => "a role", Role) };
    default:
      return {
        kind: "state",
        value: decodeWithChecksum(pair, () => "the state of users", AuthState),
      };
  }
}

function encodeRecord({ kind, value }: AuthRecord): Uint8Array {
  switch (kind) {
    case "user":
      return User.encode(value);
    case "role":
      return Role.encode(value);
    case "state":
      return AuthState.encode(value);
  }
}
