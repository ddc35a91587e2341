/** `sagong kv role …`: manages roles and the keys that they may read and write. */
import { decodeUtf8, EMPTY_BYTES, encodeUtf8 } from "@sagong/base";
import { AuthService, Permission, PermissionType } from "@sagong/kv/client";
import type { Command as Program } from "commander";
import { refuseArguments } from "../kv-error.ts";
import { isOpenEnd } from "../printers/simple-administration.ts";
import { type KeyRange, prefixRange } from "../requests/key-range.ts";
import type { Session, WithSession } from "../session.ts";
import { addCommand, addGroup, expectWords, requireOneWord } from "./add-command.ts";

const EXAMPLES: readonly string[] = [
  "role add reader",
  "role grant-permission reader read /app/ --prefix",
  "role get reader",
  "role revoke-permission reader /app/ --prefix",
];

const { methods } = AuthService;

export function addRoleCommands(program: Program, withSession: WithSession): void {
  const role = addGroup(program, {
    name: "role",
    description: "Manage roles: the permissions to read and write keys.",
    examples: EXAMPLES,
  });
  const examples = EXAMPLES;
  const addRoleNameCommand = (
    name: "add" | "delete" | "get",
    description: string,
    run: (session: Session, role: string) => Promise<void>,
  ): void => {
    const otherwise = `role ${name} command requires role name as its argument`;
    addCommand(role, withSession, {
      name,
      description,
      usage: "<role>",
      examples,
      run: (session, words) => run(session, requireOneWord(words, otherwise)),
    });
  };
  addRoleNameCommand("add", "Create a role without permissions.", (session, name) =>
    session.do(`Role ${name} created`, methods.roleAdd, { name }),
  );
  addRoleNameCommand("delete", "Delete a role, and revoke it from all users.", (session, name) => {
    return session.do(`Role ${name} deleted`, methods.roleDelete, { role: name });
  });
  addRoleNameCommand("get", "Show the permissions of a role.", async (session, name) => {
    const print = session.printer("role get");
    print({ name, response: await session.call(methods.roleGet, { role: name }) });
  });
  addCommand(role, withSession, {
    name: "list",
    description: "List all roles.",
    examples: ["role list"],
    run: async (session, words) => {
      expectWords(words, 0, "role list command requires no arguments");
      const print = session.printer("role list");
      print(await session.call(methods.roleList, {}));
    },
  });
  addCommand<RangeFlags>(role, withSession, {
    name: "grant-permission",
    description:
      "Grant a role permission to read, write or both (readwrite) a key or a range of keys.",
    usage: "<role> <read|write|readwrite> <key> [range_end]",
    examples,
    addFlags: addRangeFlags,
    run: grant,
  });
  addCommand<RangeFlags>(role, withSession, {
    name: "revoke-permission",
    description:
      "Revoke a role's permission for a key or a range of keys. The range must be the same as in the grant.",
    usage: "<role> <key> [range_end]",
    examples,
    addFlags: addRangeFlags,
    run: revoke,
  });
}

interface RangeFlags {
  readonly prefix?: boolean;
  readonly fromKey?: boolean;
}

function addRangeFlags(command: Program): Program {
  return command
    .option("--prefix", "use all keys that start with the given key")
    .option("--from-key", "use all keys from the given key on, in byte order");
}

async function grant(session: Session, words: readonly string[], flags: RangeFlags): Promise<void> {
  const [name, type = "", key, ...ends] = words;
  if (name === undefined || key === undefined) {
    refuseArguments(
      "role grant command requires role name, permission type, and key [endkey] as its argument",
    );
  }
  const permType = TYPES[type.toUpperCase()] ?? refuseArguments(`invalid permission type: ${type}`);
  const perm = Permission.create({ permType, ...permittedRange([key, ...ends], flags) });
  await session.do(`Role ${name} updated`, methods.roleGrantPermission, { name, perm });
}

const TYPES: Readonly<Record<string, number>> = PermissionType;

async function revoke(
  session: Session,
  words: readonly string[],
  flags: RangeFlags,
): Promise<void> {
  const [role, key, ...ends] = words;
  if (role === undefined || key === undefined) {
    refuseArguments(
      "role revoke-permission command requires role name and key [endkey] as its argument",
    );
  }
  const range = permittedRange([key, ...ends], flags);
  const end = decodeUtf8(range.rangeEnd);
  const what =
    end === ""
      ? `key ${key}`
      : `range [${key}, ${isOpenEnd(range.rangeEnd) ? "<open ended>" : `${end})`}`;
  const sentence = `Permission of ${what} is revoked from role ${role}`;
  await session.do(sentence, methods.roleRevokePermission, { role, ...range });
}

/** The key range of a permission. Throws `KvError` if arguments and flags contradict each other. */
function permittedRange(
  [first = "", end]: readonly string[],
  { prefix = false, fromKey = false }: RangeFlags,
): KeyRange {
  if (prefix && fromKey) refuseArguments("--from-key and --prefix flags are mutually exclusive");
  if (end !== undefined) {
    if (prefix) refuseArguments("unexpected endkey argument with --prefix flag");
    if (fromKey) refuseArguments("unexpected endkey argument with --from-key flag");
    if (first !== "") return { key: encodeUtf8(first), rangeEnd: encodeUtf8(end) };
    if (end !== "") refuseArguments("unexpected endkey argument with an empty key");
  }
  // Permissions cannot contain an empty key, so use the smallest possible key instead. The range
  // ends after the last key.
  const all = prefixRange(EMPTY_BYTES);
  if (first === "") return { ...all, ...(prefix || fromKey ? {} : { rangeEnd: EMPTY_BYTES }) };
  const key = encodeUtf8(first);
  if (prefix) return prefixRange(key);
  return { key, rangeEnd: fromKey ? all.rangeEnd : EMPTY_BYTES };
}
