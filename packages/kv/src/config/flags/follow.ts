/** Flags of a store that copies a running etcd. etcd has no such flags. */
import { ConfigError, type FlagGroup } from "../flag-group.ts";
import { DURATION, OPTIONAL_TEXT, SWITCH, URLS } from "../flag-kinds.ts";
import { isHttps, type StoreUrl } from "../store-url.ts";

export interface FollowFlags {
  readonly follow: readonly StoreUrl[];
  readonly "follow-cacert": string | undefined;
  readonly "follow-cert": string | undefined;
  readonly "follow-key": string | undefined;
  readonly "follow-user": string | undefined;
  readonly "follow-password-file": string | undefined;
  readonly "follow-as-learner": boolean;
  readonly "follow-compare-interval": number;
}

export interface FollowConfig {
  /** The etcd that the store copies until it is promoted. Default: none. */
  readonly follow?: FollowSettings | undefined;
}

export interface FollowSettings {
  /** Client URLs of the etcd's members. */
  readonly urls: readonly string[];
  readonly caFile?: string | undefined;
  readonly certFile?: string | undefined;
  readonly keyFile?: string | undefined;
  readonly user?: string | undefined;
  readonly passwordFile?: string | undefined;
  /** Whether writes are refused with the error of etcd's learners. */
  readonly refusesAsLearner: boolean;
  /** 0 disables the regular comparison. */
  readonly compareIntervalMs: number;
}

export const FOLLOW: FlagGroup<FollowFlags, FollowConfig> = {
  title: "Following an etcd",
  flags: {
    follow: {
      kind: { parse: (text) => (text === "" ? { ok: true, value: [] } : URLS.parse(text)) },
      default: "",
      help: "Client URLs of an etcd. The store is a read-only copy of it until `sagong kv follow promote`.",
    },
    "follow-cacert": {
      kind: OPTIONAL_TEXT,
      default: "",
      help: "CA file that verifies the followed etcd.",
    },
    "follow-cert": {
      kind: OPTIONAL_TEXT,
      default: "",
      help: "Client certificate file for the followed etcd.",
    },
    "follow-key": { kind: OPTIONAL_TEXT, default: "", help: "Key file of --follow-cert." },
    "follow-user": {
      kind: OPTIONAL_TEXT,
      default: "",
      help: "User of the followed etcd. It needs the role root.",
    },
    "follow-password-file": {
      kind: OPTIONAL_TEXT,
      default: "",
      help: "File with the password of --follow-user.",
    },
    "follow-as-learner": {
      kind: SWITCH,
      default: "false",
      help: "Refuse writes with the error of etcd's learners, so that etcd's Go client retries at its next endpoint.",
    },
    "follow-compare-interval": {
      kind: DURATION,
      default: "5m",
      help: "Interval at which the store compares its keys with the followed etcd. 0 disables it.",
    },
  },
  read(flags, isGiven) {
    if (flags.follow.length === 0) {
      // The names are the keys of the table above.
      const names = Object.keys(FOLLOW.flags) as (keyof FollowFlags)[];
      const given = names.find((name) => name !== "follow" && isGiven(name));
      if (given !== undefined) throw new ConfigError(`--${given} needs --follow`);
      return {};
    }
    const follow = {
      urls: flags.follow.map(({ text }) => text),
      caFile: flags["follow-cacert"],
      certFile: flags["follow-cert"],
      keyFile: flags["follow-key"],
      user: flags["follow-user"],
      passwordFile: flags["follow-password-file"],
      refusesAsLearner: flags["follow-as-learner"],
      compareIntervalMs: flags["follow-compare-interval"],
    };
    return { follow };
  },
  check: ({ follow }) => follow && checkSettings(follow),
};

function checkSettings(follow: FollowSettings): string | undefined {
  const { urls, caFile, certFile, keyFile, user, passwordFile } = follow;
  const other = urls.find((url) => !/^https?:/.test(url));
  if (other !== undefined) return `--follow is ${other}, expected an http or https URL`;
  if ((certFile === undefined) !== (keyFile === undefined)) {
    return "--follow-cert and --follow-key must be given together";
  }
  if ((user === undefined) !== (passwordFile === undefined)) {
    return "--follow-user and --follow-password-file must be given together";
  }
  const plain = urls.find((text) => !isHttps({ text }));
  if (plain !== undefined && (caFile ?? certFile) !== undefined) {
    return `--follow is ${plain}, expected an https URL because certificates are given`;
  }
  return undefined;
}
