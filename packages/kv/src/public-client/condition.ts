/**
 * Transaction conditions on a key, written as plain data or built with `key()`. Also converts them
 * to etcd's messages.
 */
import { Compare, CompareResult, CompareTarget } from "../client/index.ts";
import { type Codec, encodeWith, text } from "./codec.ts";
import { encodeKey } from "./key-range.ts";

/** Comparison operator of a condition. */
export type Comparison = "=" | "!=" | "<" | ">";

/**
 * A condition on a key. For example, `["lock", "version", "=", 0]` means that the key does not
 * exist. A missing key has version 0, revisions 0 and lease 0, and no value to compare. The methods
 * of `key()` build the same conditions.
 */
export type Condition<Value = string> =
  | readonly [
      key: string,
      what: "version" | "createRevision" | "modRevision",
      is: Comparison,
      number: number,
    ]
  | readonly [key: string, what: "lease", is: Comparison, id: bigint]
  | readonly [key: string, what: "value", is: Comparison, value: Value | Uint8Array];

/** Conditions on one key, created by `key()`. */
export interface KeyConditions {
  /** The key exists. */
  exists(): Condition<never>;
  /** The key does not exist. */
  isMissing(): Condition<never>;
  /**
   * The key was neither written nor deleted since it was read. Pass the entry or its `modRevision`,
   * or `undefined` if the key was missing.
   */
  isUnchangedSince(read: { readonly modRevision: number } | number | undefined): Condition<never>;
  /** The key has this value. */
  is<Value>(value: Value): Condition<Value>;
  /** The key exists and has a different value. */
  isNot<Value>(value: Value): Condition<Value>;
  /** The key is attached to this lease. */
  endsWith(lease: { readonly id: bigint }): Condition<never>;
}

/** Conditions for a transaction's `if`: `if: [key("users/ada").isMissing(), key("colour").is("red")]`. */
export function key(name: string): KeyConditions {
  return {
    exists: () => [name, "version", ">", 0],
    isMissing: () => [name, "version", "=", 0],
    isUnchangedSince: (read) => [
      name,
      "modRevision",
      "=",
      typeof read === "number" ? read : (read?.modRevision ?? 0),
    ],
    is: (value) => [name, "value", "=", value],
    isNot: (value) => [name, "value", "!=", value],
    endsWith: ({ id }) => [name, "lease", "=", id],
  };
}

const COMPARISONS: Readonly<Record<Comparison, number>> = {
  "=": CompareResult.EQUAL,
  "!=": CompareResult.NOT_EQUAL,
  "<": CompareResult.LESS,
  ">": CompareResult.GREATER,
};

export function compareOf<Value>(condition: Condition<Value>, codec: Codec<Value>): Compare {
  const given: unknown = condition; // JavaScript callers have no type check.
  if (!Array.isArray(given)) {
    throw new TypeError(
      `"if" has an item of type ${typeof given}, expected a list of conditions such as [isHeld]`,
    );
  }
  const [name, what, is] = condition;
  if (!Object.hasOwn(COMPARISONS, is)) {
    throw new TypeError(`Cannot compare by "${is}": expected one of =, !=, <, >`);
  }
  return Compare.create({
    key: encodeKey("the key of a condition", name),
    result: COMPARISONS[is],
    ...targetOf(what, condition, codec),
  });
}

function targetOf<Value>(
  what: Condition[1],
  condition: Condition<Value>,
  codec: Codec<Value>,
): Pick<Compare, "target" | "targetUnion"> {
  const value: unknown = condition[3]; // JavaScript callers have no type check.
  const fault = (expected: string): TypeError =>
    new TypeError(`Cannot compare ${what} with ${String(value)}: expected ${expected}`);
  switch (what) {
    case "version":
    case "createRevision":
    case "modRevision": {
      if (typeof value !== "number") throw fault("a number");
      const { VERSION, CREATE, MOD } = CompareTarget;
      const target = { version: VERSION, createRevision: CREATE, modRevision: MOD }[what];
      return { target, targetUnion: { kind: what, value } };
    }
    case "lease":
      if (typeof value !== "bigint") throw fault("the id of a lease, a bigint");
      return { target: CompareTarget.LEASE, targetUnion: { kind: "lease", value } };
    case "value": {
      const isText = typeof value === "string" || value instanceof Uint8Array;
      if (!isText && (codec as unknown) === text) throw fault("text or bytes");
      const encoded = encodeWith(codec, value as Value | Uint8Array); // The type of `Condition` guarantees this.
      return { target: CompareTarget.VALUE, targetUnion: { kind: "value", value: encoded } };
    }
    default:
      throw new TypeError(
        `Cannot compare "${String(what)}": expected version, createRevision, modRevision, lease or value`,
      );
  }
}
