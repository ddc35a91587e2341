/** Flags for the diagnostics of a member: its log, its metrics and its profiles. */
import { LOG_LEVELS, type LogLevel } from "@sagong/base";
import { ConfigError, type FlagGroup } from "../flag-group.ts";
import {
  EXACT_DURATION,
  type FlagKind,
  INTEGER,
  NAMES,
  oneOf,
  SWITCH,
  TEXT,
} from "../flag-kinds.ts";
import { DEFAULT_ROTATION, type LogRotation, parseRotation } from "../log-rotation.ts";

export interface LoggingFlags {
  readonly "log-level": LogLevel;
  readonly "log-format": "console" | "json";
  readonly "log-outputs": readonly string[];
  readonly "enable-log-rotation": boolean;
  readonly "log-rotation-config-json": LogRotation;
  readonly logger: string;
  readonly metrics: string;
  readonly "enable-pprof": boolean;
  readonly "warning-apply-duration": number;
  readonly "warning-unary-request-duration": number;
}

export interface LoggingConfig {
  readonly logLevel: LogLevel;
  /** Format of the log: readable lines (default), or etcd's JSON. */
  readonly logFormat?: "console" | "json" | undefined;
  /** `stderr`, `stdout` and files. Default: standard error. */
  readonly logOutputs?: readonly string[] | undefined;
  /** Rotation settings for the single log file. If unset, the file grows without limit. */
  readonly logRotation?: LogRotation | undefined;
  /** `basic` omits the histograms of call durations. */
  readonly metrics?: "basic" | "extensive" | undefined;
  /** Whether `/debug/pprof/` serves Node's CPU and memory profiles. */
  readonly enablePprof?: boolean | undefined;
  /** Applying a request is logged if it takes longer. Default: never. */
  readonly warningApplyMs?: number | undefined;
  /** A unary call is logged if it takes longer. Default: never. */
  readonly warningUnaryRequestMs?: number | undefined;
}

/** etcd's names for standard error. systemd writes it to its journal. */
const STANDARD_ERROR: ReadonlySet<string> = new Set(["default", "stderr", "systemd/journal"]);

/**
 * Treats etcd's levels `panic` and `fatal` as `error`. In etcd, these levels determine how the
 * process exits. Sagong exits the same way without them.
 */
const LEVEL: FlagKind<LogLevel> = {
  parse: (text) =>
    text === "panic" || text === "fatal"
      ? { ok: true, value: "error" }
      : oneOf<LogLevel>(LOG_LEVELS).parse(text),
};

/** etcd uses its default if the flag is 0. */
const WARNING_UNARY_REQUEST_MS = 300;

const NO_TRACES = "no traces are sent; /metrics has the times of every method";

export const LOGGING: FlagGroup<LoggingFlags, LoggingConfig> = {
  title: "Logging and monitoring",
  flags: {
    "log-level": {
      kind: LEVEL,
      default: "info",
      help: "Minimum level to log: debug, info, warn or error.",
    },
    "log-format": {
      kind: oneOf(["console", "json"]),
      default: "console",
      help: "'console' for readable lines, or 'json' with etcd's fields. Under the name etcd, the default is json.",
    },
    "log-outputs": {
      kind: NAMES,
      default: "default",
      formerly: "log-output",
      help: "Comma-separated outputs: stderr (same as default), stdout and files.",
    },
    "enable-log-rotation": {
      kind: SWITCH,
      default: "false",
      help: "Start a new file when the log file is full. --log-outputs must name one file.",
    },
    "log-rotation-config-json": {
      kind: { parse: parseRotation },
      default: JSON.stringify(DEFAULT_ROTATION),
      help: "File size in MB (maxsize), number of old files (maxbackups), and their maximum age in days (maxage).",
    },
    logger: {
      kind: {
        parse: (text) =>
          text === "zap" || text === "capnslog"
            ? { ok: true, value: text }
            : { ok: false, error: `unknown logger option "${text}", expected zap` },
      },
      default: "zap",
      help: "'zap', or 'capnslog' of etcd 3.4. Both log as --log-format says.",
    },
    metrics: {
      kind: TEXT,
      default: "extensive",
      help: "'extensive', or 'basic' without the histograms of call times.",
      caveat: (text) =>
        text === "basic" || text === "extensive"
          ? undefined
          : "expected basic or extensive, so that basic is used",
    },
    "enable-pprof": {
      kind: SWITCH,
      default: "false",
      help: "Serve /debug/pprof/profile and /debug/pprof/heap to clients, in the format of Node's own tools.",
    },
    "warning-apply-duration": {
      kind: EXACT_DURATION,
      default: "100ms",
      formerly: "experimental-warning-apply-duration",
      help: "Log a warning if applying a request of the log takes longer than this.",
    },
    "warning-unary-request-duration": {
      kind: EXACT_DURATION,
      default: "300ms",
      formerly: "experimental-warning-unary-request-duration",
      help: "Log a warning if a client waits longer than this for an answer.",
    },
  },
  unused: {
    "enable-distributed-tracing": {
      kind: SWITCH,
      default: "false",
      formerly: "experimental-enable-distributed-tracing",
      why: NO_TRACES,
    },
    "distributed-tracing-address": {
      kind: TEXT,
      default: "localhost:4317",
      formerly: "experimental-distributed-tracing-address",
      why: NO_TRACES,
    },
    "distributed-tracing-service-name": {
      kind: TEXT,
      default: "etcd",
      formerly: "experimental-distributed-tracing-service-name",
      why: NO_TRACES,
    },
    "distributed-tracing-instance-id": {
      kind: TEXT,
      default: "",
      formerly: "experimental-distributed-tracing-instance-id",
      why: NO_TRACES,
    },
    "distributed-tracing-sampling-rate": {
      kind: INTEGER,
      default: "0",
      formerly: "experimental-distributed-tracing-sampling-rate",
      why: NO_TRACES,
    },
  },
  read(flags) {
    const outputs = flags["log-outputs"];
    if (outputs.length > 1 && outputs.includes("default")) {
      throw new ConfigError('multi logoutput for "default" is not supported yet');
    }
    const named = outputs.map((output) => (STANDARD_ERROR.has(output) ? "stderr" : output));
    const files = named.filter((output) => output !== "stderr" && output !== "stdout");
    if (flags["enable-log-rotation"] && files.length !== 1) {
      throw new ConfigError(
        "--log-outputs requires a single file path when --log-rotate-config-json is defined",
      );
    }
    return {
      logLevel: flags["log-level"],
      logFormat: flags["log-format"],
      logOutputs: named,
      logRotation: flags["enable-log-rotation"] ? flags["log-rotation-config-json"] : undefined,
      metrics: flags.metrics === "extensive" ? "extensive" : "basic",
      enablePprof: flags["enable-pprof"],
      warningApplyMs: flags["warning-apply-duration"],
      warningUnaryRequestMs: flags["warning-unary-request-duration"] || WARNING_UNARY_REQUEST_MS,
    };
  },
};
